/** What other groups may use of this folder: the quick fixes of one object, and their simulation. */

export { exportFixLink, removeServerSetFields } from "./cleanExport.ts";
export { addDrawbackToTitle, compareByDrawback } from "./drawbacks.ts";
export type { FindingToFix, Fix, OfferedFix, SavedFile } from "./fix.ts";
export { fixAll } from "./fixAll.ts";
export { listHoverLinkFixes, listPreferredFixes, listSimulatedFixes } from "./fixes.ts";
export { composeForcedKubectlApply } from "./force.ts";
export { type LiveField, type OmittedField, selectLiveFields } from "./keepLive/liveFields.ts";
export { isPathNamed } from "./keepLive/namedPaths.ts";
export {
  buildLiveValueEdits,
  type FieldChange,
  hasLiveValue,
  holdsMaskedValue,
  listItemKeys,
  listWrittenChanges,
  toWrittenPath,
  withLiveValue,
} from "./keepLive/writeLiveValue.ts";
export {
  type FieldToLeave,
  findResetPrevention,
  getInitialReplicas,
  keepsLiveValue,
  keepsWritingField,
  listSameFields,
  mayKeepWritingField,
  needsIgnoreRule,
  withoutManifestFields,
} from "./leaveField.ts";
export { leaveFieldId } from "./preferredResolution.ts";
export { breaksObjectCreation, causesNewError, causesNewFailure, hasError, simulateEdits } from "./simulate.ts";
export { computeTextEdits } from "./textEdits.ts";
export { addRemarkToTitle, fitFieldIntoTitle, fitTextIntoTitle, maxTitleLength } from "./titles.ts";
export { isExportedFromCluster } from "./unowned/candidates.ts";
export {
  describeWhatNewClusterLacks,
  findUnownedFields,
  ownEditReason,
  type UnownedField,
} from "./unowned/unownedFields.ts";
