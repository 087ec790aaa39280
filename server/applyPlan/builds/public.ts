/**
 * What other groups may use of this folder: rendered units, and the way back to their sources.
 *
 * A rendered unit is a hidden open file (`buildFiles.ts`), so every rule sees what is really applied. Its text is
 * parsed only to locate a finding (`shared/manifest/printedDocument.ts`).
 */

export { listRenderProblems } from "./buildFailures.ts";
export { parseChartCrds } from "./chartCrds.ts";
export { chooseOverlayByCluster, compareWithCompetitor, type UnitEvidence } from "./clusterEvidence.ts";
export { type FileUnit, findUnitProblem, isOwnUnit, listBuilds, listRivalBuilds, type UnitBuild } from "./fileUnits.ts";
export { buildOverriddenValueHover } from "./overriddenHover.ts";
export { adaptHoverToSource, findHoveredField } from "./sourceHover.ts";
export {
  listDocumentsFromFile,
  listFindingsFromFile,
  locateFindingInFile,
  locateObjectSource,
  mapLensesToSourceFile,
} from "./sourceLocations.ts";
export { createUnitFinding } from "./unitFindings.ts";
