/**
 * What other groups may use of this folder: finding and rendering the units that use a file.
 *
 * - A chart without a declared unit gets its only release in the cluster (`onlyReleases.ts`).
 * - A ConfigMap or Secret that another unit generates or patches is taken from that unit's build (`builtInputs.ts`).
 * - A parent's rendering is kept for as long as the open texts allow (`keptParents.ts`), both for open files and for
 *   the plan of the user's changes. Typing does not search the disk.
 */

export { type DeployerObjectInFile, listDeployerObjects } from "./builtObjects.ts";
export { type CatalogOptions, createCatalog } from "./catalog.ts";
export { findReleasesConfiguredByFile } from "./fileRenderings.ts";
export { findInnerUnits, type InnerUnit, judgeInnerUnit, type ObjectInCluster } from "./innerUnits.ts";
export { createKeptParents, haveOtherSettings } from "./keptParents.ts";
export type { ListLiveObjects, UnitCatalog, UnitReleaseReader, Workspace } from "./model.ts";
export { listProvidingFiles } from "./providingFiles.ts";
export { createRenderCaches, type RenderCaches } from "./renderCaches.ts";
export {
  type ChartClusterLookup,
  isFullyTraced,
  listKustomizationFiles,
  type OpenFileUnitQueries,
  type RenderedInnerUnit,
  type RenderedUnit,
  type UnitLookup,
} from "./renderings.ts";
export { listUnitAndAncestors, matchesOverlay } from "./unitFinder.ts";
export {
  createDeclaredUnit,
  createKustomizationUnit,
  createRefusedFileUnit,
  getUnitEntryFile,
  uniqueById,
} from "./units.ts";
