/** What other groups may use of this folder: the quick fixes of one object, and their simulation. */

export { describeForgetting } from "../rules/advice/lastApplied.ts";
export { exportFixName, removeServerSetFields } from "./cleanExport.ts";
export { leaveFieldId } from "./disputeFix.ts";
export { addDrawbackToTitle, compareByDrawback } from "./drawbacks.ts";
export type { FindingToFix, Fix, ObjectFix } from "./fix.ts";
export { fixAll } from "./fixAll.ts";
export { listHoverLinkFixes, listPreferredFixes, listSimulatedFixes } from "./fixes.ts";
export { composeForcedKubectlApply, type SavedFile } from "./forcedApply.ts";
export { type ChosenField, listValuesSetByHand, type OmittedField, selectLiveFields } from "./keepLive/liveFields.ts";
export { isPathNamed } from "./keepLive/namedPaths.ts";
export { composeSetLastApplied } from "./setLastApplied.ts";
export { listPossiblyAssignedFields } from "./unowned/candidates.ts";
export { listFieldsNotRecreated } from "./unowned/creation.ts";
export { listPossibleAppliers } from "./unowned/possibleAppliers.ts";
export { findUnownedFields, type UnownedField } from "./unowned/unownedFields.ts";
export { isExportedFromCluster } from "./unowned/usersContent.ts";
