/** What other groups may use of this folder: finding and rendering the units that use a file. */

export { type DeployerObjectInFile, listDeployerObjects } from "./builtObjects.ts";
export { type CatalogOptions, createCatalog } from "./catalog.ts";
export { findReleasesConfiguredByFile } from "./fileRenderings.ts";
export { findInnerUnits, type InnerUnit, judgeInnerUnit, type ObjectInCluster } from "./innerUnits.ts";
export { createKeptParents, haveOtherSettings } from "./keptParents.ts";
export type { ListLiveObjects, UnitCatalog, Workspace } from "./model.ts";
export { listProvidingFiles } from "./providingFiles.ts";
export {
  type ChartClusterLookup,
  hasGuessedValues,
  listKustomizationFiles,
  type OpenFileUnitQueries,
  type RenderedInnerUnit,
  type RenderedUnit,
  type UnitLookup,
} from "./renderings.ts";
export { listUnitAndAncestors, matchesOverlay } from "./unitFinder.ts";
export { createDeclaredUnit, createKustomizationUnit, createRefusedFileUnit, getUnitEntryFile, uniqueById } from "./units.ts";
