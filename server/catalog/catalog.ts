/** Finds the apply units of a workspace and renders them. */
import { discoveries } from "../deployers/registry.ts";
import type { Files } from "../files/files.ts";
import { findWrittenObjects } from "../files/indexedFile.ts";
import type { SourceResolver } from "../sources/model.ts";
import { createFileRenderings } from "./fileRenderings.ts";
import { createIndirectUnits } from "./indirectUnits.ts";
import type { UnitCatalog } from "./model.ts";
import type { ChartTargets, Renderings } from "./renderings.ts";
import { createUnitFinder, type OverlayChoice } from "./unitFinder.ts";
import { createUnitRenderer } from "./unitRenderer.ts";
import { createUnindexedUnit } from "./units.ts";

export interface CatalogOptions extends OverlayChoice {
  /** The environment in which kubectl and helm are looked for; default the process's. */
  readonly env?: NodeJS.ProcessEnv;
  /** Finds remote charts and bases. Without it they are not checked. */
  readonly sources?: SourceResolver;
}

/** Registers the deployers with `files`, so it must come before their first refresh. */
export function createCatalog(files: Files, options: CatalogOptions = {}): UnitCatalog & Renderings {
  files.configure({ deployers: discoveries });
  const finder = createUnitFinder(files, options);
  let chartTargets: ChartTargets | undefined;
  const render = createUnitRenderer(files, finder, options, () => chartTargets);
  const { discover, findChildUnits, withLiveUnits, withMissingSource } = createIndirectUnits(files, finder, render);
  const catalog: UnitCatalog = {
    discover,
    findChildUnits,
    render,
    useChartTargets(targets) {
      chartTargets = targets;
    },
    findUnitsUsing: (file) => finder.findUnitsUsing(file).map(withMissingSource),
    findUnitsReferringTo: (file) => files.index.findReferringTo(file).flatMap(finder.findInstances),
    async findUnitsListedIn(file, text) {
      const units = /^kind:/m.test(text) ? [] : await catalog.findUnitsDeclaredIn(file, text);
      return units.filter(({ declaration }) => declaration?.isManifest === false);
    },
    async findUnitsDeclaredIn(file, text) {
      const objects = findWrittenObjects(text, file, discoveries);
      if (objects.length === 0 || files.index.isFragment(file) || ["template", "savedLive"].includes(files.getRole(file).kind)) return [];
      const declared = await Promise.all(objects.map((object) => files.index.declare(object, file)));
      return withLiveUnits(declared.flat().flatMap(finder.findEditedInstances));
    },
    findUnindexed: () => files.listTruncated().map((place) => createUnindexedUnit(place, files.getScope().repositoryRoots)),
  };
  return { ...catalog, ...createFileRenderings(files, finder, catalog) };
}
