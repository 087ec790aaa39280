/** What other groups may use of this folder: assembling, summarizing and wording plans. */

export { describeAcceptedLosses, listAcceptedLosses } from "./acceptedLosses.ts";
export { type ApplyVerdict, countDeletionGaps, countOtherErrors, getRunVerdict, getVerdict } from "./applyVerdict.ts";
export {
  type DataLoss,
  describeDataLoss,
  findDataLoss,
  findRestatedLosses,
  getSubject,
  listLostObjects,
  losesData,
} from "./dataLoss.ts";
export { foldProblems, maxNamedDeletions } from "./foldProblems.ts";
export { assemblePlan } from "./fragment.ts";
export { createFindingAt, createObjectFinding, markRefused, withFinding } from "./linkedObjects.ts";
export { type FindingOccurrence, listFindingsForEditor, listOccurrences } from "./listedFindings.ts";
export {
  describeFileChange,
  describeOpenChanges,
  describeUnappliedChange,
  selectListedFiles,
  selectUncountedFiles,
} from "./openChanges.ts";
export { describeOtherClusters, isForOtherCluster, setAside } from "./otherCluster.ts";
export { createUnrenderedGap, planRenderProblems } from "./planBuild.ts";
export { estimatedRemovalsNote } from "./planFile.ts";
export { planRow, planUnknownRows, replanRow } from "./planRow.ts";
export { findOldErrors, markPreexisting, mayBePreexisting, noteOldErrors, splitPreexisting } from "./preexisting.ts";
export { isAboutField, listRows } from "./rows.ts";
export { addUnpredictedGaps, isDecidedByComparison, runUnit } from "./runUnit.ts";
export { applyScope, describeOutOfScope, listOutOfScope } from "./scope.ts";
export { createDuplicateCreationCheck } from "./sharedCreations.ts";
export { explainSkippedFileRole, formatNotChecked, listSkippedDocuments } from "./skipping.ts";
export { addSourceTexts, createSourceTexts } from "./sourceTexts.ts";
export {
  type ActionCounts,
  actionLabels,
  countActions,
  countHooksToRun,
  describeDeferredChanges,
  formatActionCounts,
  getStoredKey,
  isUnitFailure,
  listCountedObjects,
  listFindings,
  listReasonsNotChecked,
  listSentObjects,
  listSkippedInputs,
  rankByUrgency,
  type SentObject,
  willUnitFail,
} from "./summary.ts";
export { createRefusalFinding, createSyntaxFinding, locateSyntaxError } from "./syntaxErrors.ts";
export { isCertainFailure, isDeferred, isUncertain, markUnknown } from "./timing.ts";
export { toPlan } from "./toPlan.ts";
export { describeUnansweredList } from "./unansweredList.ts";
export { formatUnitCounts } from "./unitCounts.ts";
export { getReferentId, mayBreakOwnReference, satisfies } from "./unitLinks.ts";
export {
  appendVerdict,
  applierQuestion,
  describeObjections,
  describeObjectVerdict,
  describeReservations,
  describeSummary,
  describeUnexpectedVerdict,
  describeUnit,
  explainUncheckedObject,
  getPlaceName,
  getUnitName,
  groupUnitsByVerdict,
  listFailures,
  listHarms,
  listPatchWarnings,
  listVerdictLines,
  needsApplierChoice,
  prefixUnitName,
} from "./verdicts.ts";
export { getViewFindingId, getViewObjectId, makeIdsUnique, toFileLocation, toLineRange, toUri } from "./viewIds.ts";
