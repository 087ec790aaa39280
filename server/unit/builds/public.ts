/** What other groups may use of this folder: rendered units, and the way back to their sources. */

export { listRenderProblems } from "./buildFailures.ts";
export { parseChartCrds } from "./chartCrds.ts";
export { chooseOverlayByCluster, compareWithRival, type UnitEvidence } from "./clusterEvidence.ts";
export { findUnitProblem, isOwnUnit, listBuilds, type UnitBuild } from "./fileUnits.ts";
export { buildOverriddenValueHover } from "./overriddenHover.ts";
export { adaptHoverToSource, findRenderedFieldAt } from "./sourceHover.ts";
export {
  listDocumentsFromFile,
  listFindingsFromFile,
  locateObjectSource,
  mapFindingToSource,
  mapLensesToSourceFile,
} from "./sourceLocations.ts";
export { createUnitFinding, listUnitFindings } from "./unitFindings.ts";
