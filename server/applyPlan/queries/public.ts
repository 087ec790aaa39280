/**
 * What other groups may use of this folder: the answers and fixes that need a whole unit.
 *
 * An open file has one list of units (`FileUnit`), and one plan for each. The status, lenses and hovers read an outline
 * of these plans, which reuses the objects of unchanged documents.
 *
 * `resolutions` tries and ranks the proposals of `checks/resolutions`. `review` plans Remove Fields I Don't Own, for
 * the editor's review and for `fix --unowned`: it removes the fields that nobody contests, and writes the chosen
 * resolutions on top. `client/review` only shows its answer.
 */

export { comesBeforeChoices } from "./commandFixes.ts";
export { isRenderedPosition, noObjectHereMessage, type QueryContext } from "./context.ts";
export { type ReadObject, readDeployingUnits } from "./deployerRecords.ts";
export { maxExportLength } from "./exportFix.ts";
export { getUnitId, listScopes } from "./fileScopes.ts";
export { findFixAll, listFixesInScope, listQuickFixes } from "./fixes.ts";
export { buildLiveObjectDocument, explainNoLiveObject, previewMigration } from "./liveDocuments.ts";
export { buildLiveObjectResponse } from "./liveObjectText.ts";
export {
  findMissingObjects,
  formatNamespaces,
  listCommandSnapshots,
  searchOtherNamespaces,
} from "./otherNamespaces.ts";
export { outlineFileUnits, type PlannedFileUnit, planEnclosingUnit, planOpenFile } from "./plans.ts";
export { compareField } from "./resolutions/compareField.ts";
export { rankScopes } from "./resolutions/fieldDispute.ts";
export { type TriedField, tryField } from "./resolutions/fieldTrial.ts";
export { takeFingerprint } from "./resolutions/fingerprint.ts";
export {
  type CommandStep,
  countRemainingSteps,
  listRemainingSteps,
  type RemainingStep,
} from "./resolutions/remainingSteps.ts";
export {
  composeResolutionTitle,
  describeAuthor,
  describeCaveats,
  describeHandEdit,
  introduceRestoration,
  listRemarks,
  mentionNewCluster,
} from "./resolutions/resolutionText.ts";
export { needsDecision } from "./review/disputeChoices.ts";
export { describeNewCluster, describeWhatNewClusterLacks } from "./review/newCluster.ts";
export { getUnownedFields } from "./review/openFile.ts";
export { describeOpenChoices } from "./review/unitRemoval.ts";
export { createFailedDryRunReport } from "./sendDryRun.ts";
export { listShownFindings, listUnitFindingsIn } from "./shownFindings.ts";
export { parseRequestBody } from "./writes.ts";
export { listWrittenLinks, mayBeSameTarget, type WrittenLink } from "./writtenLinks.ts";
