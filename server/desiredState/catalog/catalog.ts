/** Finds the apply units of a workspace and renders them. */

import { groupBy, memoize } from "../../../shared/util/collections.ts";
import { findIndexedObjects, type WorkspaceFiles } from "../../io/files/public.ts";
import type { RemoteSourceResolver } from "../../io/remoteSources/public.ts";
import type { ApplyUnit } from "../deployers/applyUnit.ts";
import { unitDiscoveries } from "../deployers/registry.ts";
import type { RenderContext } from "../render/renderer.ts";
import { createOpenFileUnitQueries } from "./fileRenderings.ts";
import { createIndirectUnitDiscovery } from "./indirectUnits.ts";
import type { UnitCatalog, UnitReleaseReader } from "./model.ts";
import { createOnlyReleaseFinder } from "./onlyReleases.ts";
import type { RenderCaches } from "./renderCaches.ts";
import type { ChartClusterLookup, OpenFileUnitQueries } from "./renderings.ts";
import { createUnitFinder, type OverlaySelection } from "./unitFinder.ts";
import { createUnitRenderer } from "./unitRenderer.ts";
import { createUnindexedUnit } from "./units.ts";

export interface CatalogOptions extends OverlaySelection, RenderCaches, Pick<RenderContext, "isBuiltByKubectl"> {
  /** The environment used to find kubectl and helm. Defaults to the process's environment. */
  readonly env?: NodeJS.ProcessEnv;
  /** Finds remote charts and bases. Without it they are not checked. */
  readonly sources?: RemoteSourceResolver;
}

/** Creates the catalog and registers the deployers with `files`. Call it before the first refresh of `files`. */
export function createCatalog(files: WorkspaceFiles, options: CatalogOptions = {}): UnitCatalog & OpenFileUnitQueries {
  files.configure({ deployers: unitDiscoveries });
  const unitFinder = createUnitFinder(files, options);
  let chartTargets: ChartClusterLookup | undefined;
  let readOpenRelease: UnitReleaseReader | undefined;
  const render = createUnitRenderer(files, unitFinder, options, () => chartTargets);
  const { expandGeneratorUnits, withUnfetchedSourceReason, ...discovery } = createIndirectUnitDiscovery(
    files,
    unitFinder,
    render,
  );
  const onlyReleases = createOnlyReleaseFinder(files, unitFinder, render, () => chartTargets);
  const listDeployedUnits = memoize((_revision: object): readonly ApplyUnit[] =>
    files.index
      .listUnrenderedDeclarations()
      .flatMap((declaration) =>
        declaration.deployer && !files.index.isFragment(declaration.file)
          ? unitFinder.findUnitsOfDeclaration(declaration)
          : [],
      ),
  );
  const groupByName = memoize((units: readonly ApplyUnit[]) => groupBy(units, ({ name }) => name));
  const catalog: UnitCatalog = {
    ...discovery,
    render,
    setChartClusterLookup(targets, releaseReader) {
      readOpenRelease = releaseReader;
      chartTargets = targets;
      onlyReleases.forget();
    },
    async discover(context) {
      const hasOtherUnits = await discovery.discover(context);
      return (await onlyReleases.discover(context)) || hasOtherUnits;
    },
    findOnlyRelease: onlyReleases.findOnlyRelease,
    findUnitsUsing: (file) => unitFinder.findUnitsUsing(file).map(withUnfetchedSourceReason),
    findAllUnitsUsing: unitFinder.findAllUnitsUsing,
    listDeployedUnits: () => listDeployedUnits(files.getRevisionToken()),
    findDeployedUnitsNamed: (name) => groupByName(catalog.listDeployedUnits()).get(name) ?? [],
    findUnitsReferringTo: (file) =>
      files.index.findDeclarationsReferringTo(file).flatMap(unitFinder.findUnitsOfDeclaration),
    async findUnitsListedIn(file, text) {
      const units = /^kind:/m.test(text) ? [] : await catalog.findUnitsDeclaredIn(file, text);
      return units.filter(({ declaration }) => declaration?.isManifest === false);
    },
    async findUnitsDeclaredIn(file, text) {
      const objects = findIndexedObjects(text, file, unitDiscoveries);
      if (
        objects.length === 0 ||
        files.index.isFragment(file) ||
        ["template", "savedLive"].includes(files.getRole(file).kind)
      )
        return [];
      const declarations = await Promise.all(objects.map((object) => files.index.readDeclarations(object, file)));
      return expandGeneratorUnits(declarations.flat().flatMap(unitFinder.findUnitsOfEditedDeclaration));
    },
    findUnindexedUnits() {
      const unindexedPath = files.findFirstUnindexedPath();
      return unindexedPath === undefined
        ? []
        : [createUnindexedUnit(unindexedPath, files.getWorkspaceScope().repositoryRoots)];
    },
  };
  const openFileQueries = createOpenFileUnitQueries(files, unitFinder, catalog, async (unit, release) =>
    readOpenRelease?.(unit, release),
  );
  return {
    ...catalog,
    ...openFileQueries,
    forgetRenderings() {
      openFileQueries.forgetRenderings();
      onlyReleases.forget();
    },
  };
}
