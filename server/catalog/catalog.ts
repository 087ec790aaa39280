/** Finds the apply units of a workspace and renders them. */
import { discoveries } from "../deployers/registry.ts";
import type { Files } from "../files/files.ts";
import { findIndexedObjects } from "../files/indexedFile.ts";
import type { SourceResolver } from "../sources/model.ts";
import { createFileRenderings } from "./fileRenderings.ts";
import { createIndirectUnits } from "./indirectUnits.ts";
import type { UnitCatalog } from "./model.ts";
import type { ChartTargets, Renderings } from "./renderings.ts";
import { createUnitFinder, type OverlayChoice } from "./unitFinder.ts";
import { createUnitRenderer } from "./unitRenderer.ts";
import { createUnindexedUnit } from "./units.ts";

export interface CatalogOptions extends OverlayChoice {
  /** The environment used to find kubectl and helm. Defaults to the process's environment. */
  readonly env?: NodeJS.ProcessEnv;
  /** Finds remote charts and bases. Without it they are not checked. */
  readonly sources?: SourceResolver;
}

/** Creates the catalog and registers the deployers with `files`. Call it before the first refresh of `files`. */
export function createCatalog(files: Files, options: CatalogOptions = {}): UnitCatalog & Renderings {
  files.configure({ deployers: discoveries });
  const unitFinder = createUnitFinder(files, options);
  let chartTargets: ChartTargets | undefined;
  const render = createUnitRenderer(files, unitFinder, options, () => chartTargets);
  const { discover, findChildUnits, withLiveUnits, withMissingSource } = createIndirectUnits(files, unitFinder, render);
  const catalog: UnitCatalog = {
    discover,
    findChildUnits,
    render,
    useChartTargets(targets) {
      chartTargets = targets;
    },
    findUnitsUsing: (file) => unitFinder.findUnitsUsing(file).map(withMissingSource),
    findUnitsReferringTo: (file) => files.index.findReferringTo(file).flatMap(unitFinder.findInstances),
    async findUnitsListedIn(file, text) {
      const units = /^kind:/m.test(text) ? [] : await catalog.findUnitsDeclaredIn(file, text);
      return units.filter(({ declaration }) => declaration?.isManifest === false);
    },
    async findUnitsDeclaredIn(file, text) {
      const objects = findIndexedObjects(text, file, discoveries);
      if (objects.length === 0 || files.index.isFragment(file) || ["template", "savedLive"].includes(files.getRole(file).kind)) return [];
      const declarations = await Promise.all(objects.map((object) => files.index.declare(object, file)));
      return withLiveUnits(declarations.flat().flatMap(unitFinder.findEditedInstances));
    },
    findUnindexedUnits() {
      const unindexedPath = files.findUnindexed();
      return unindexedPath === undefined ? [] : [createUnindexedUnit(unindexedPath, files.getScope().repositoryRoots)];
    },
  };
  return { ...catalog, ...createFileRenderings(files, unitFinder, catalog) };
}
