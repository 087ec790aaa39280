/**
 * What other groups may use of this folder: running the rules, the rules that other stages report, and their shared
 * advice.
 *
 * - A rule puts advice that needs simulations of its own in `advise`, which simulated fixes never call.
 * - `left-behind` and `edited-by-hand` report what `shared/ownership/prediction/fields/leftovers.ts` finds: the fields
 *   that the live object has and the file would not create.
 * - `retirement` plans the patch that hands a former deployer's fields over, for findings, the take-over and `migrate
 *   --retire`. Its `protectedFields.ts` lists what it leaves out.
 * - `consequences` lists and ranks what differs between an object before and after a write.
 * - `commands` simulates the effect of any command, and judges the deployer's next run after it.
 */

export { findReleaseAdopter, type ReleaseAdopter } from "./advice/adoptedRelease.ts";
export { adviseApplyingChartCrds } from "./advice/charts.ts";
export { describeDataLostByDeletion, findAbandonedClaims } from "./advice/dataLoss.ts";
export {
  adviseOnManualEdit,
  type ConflictingObject,
  findForceDamage,
  findOpenConflict,
  type OpenConflict,
} from "./advice/force.ts";
export { nameGuide } from "./advice/guides.ts";
export { adviseOnIgnoreRule, hasPendingEdit } from "./advice/ignoreRule.ts";
export { isTightenedAfterInstall, isWebhookFailurePolicy } from "./advice/installOnly.ts";
export { hasPlatformOptOut } from "./advice/platforms.ts";
export { isSecretData } from "./advice/secrets.ts";
export { createFindingUnlessSuppressed, doesAnyRuleReportFailure } from "./check.ts";
export { findCommandHarm, findMigrationHarm } from "./commands/harm.ts";
export { type Consequence, listConsequences } from "./consequences/consequences.ts";
export { describeDifference } from "./consequences/differenceText.ts";
export { applyFails } from "./deployment/applyFails.ts";
export { buildFails } from "./deployment/buildFails.ts";
export { deferredApply } from "./deployment/deferredApply.ts";
export { deployerOption } from "./deployment/deployerOption.ts";
export {
  dropsValues,
  existingHook,
  refusedFlag,
  releaseBlocked,
  releaseTooLarge,
  removedApi,
  skippedCrds,
} from "./deployment/helmRelease.ts";
export { ignoredEdit, listIgnoredEdits } from "./deployment/ignoredEdit.ts";
export { invalidValues } from "./deployment/invalidValues.ts";
export { projectRefuses } from "./deployment/projectRefuses.ts";
export { brokenReference, consequenceByUser, describeTarget, predecessorCollision } from "./deployment/references.ts";
export { releaseOwnership } from "./deployment/releaseOwnership.ts";
export { listRefusedRedefinitions, sameObjectTwice } from "./deployment/sameObjectTwice.ts";
export { describeDoublyAppliedObject, sharedObject } from "./deployment/sharedObject.ts";
export { stalePatch } from "./deployment/stalePatch.ts";
export { findDryRunOption, isSettledByDryRun, staysOutOfSync } from "./deployment/staysOutOfSync.ts";
export { findUndeployedReason, undeployedFile } from "./deployment/undeployedFile.ts";
export { unmatchedIgnoreRule } from "./deployment/unmatchedIgnoreRule.ts";
export { unusedFile } from "./deployment/unusedFile.ts";
export { unusedValue } from "./deployment/unusedValue.ts";
export { duplicateItem } from "./lists/duplicateItem.ts";
export { missingMergeKey } from "./lists/missingMergeKey.ts";
export { findItemKeyPath } from "./locateFinding.ts";
export { applyConflict } from "./ownership/applyConflict.ts";
export { describeConflict } from "./ownership/conflictMessages.ts";
export { controlledObject } from "./ownership/controlledObject.ts";
export { editedByHand } from "./ownership/editedByHand.ts";
export { describeFieldOverwrite } from "./ownership/overwriteMessages.ts";
export { takesOver } from "./ownership/takesOver.ts";
export { unreadableOwners } from "./ownership/unreadableOwners.ts";
export { mayHaveOnlyCopied } from "./removals/leftBehind.ts";
export { losesClaims } from "./removals/losesClaims.ts";
export { recreatesObject } from "./removals/recreatesObject.ts";
export { reinstallsRelease } from "./removals/reinstallsRelease.ts";
export { removesField } from "./removals/removesField.ts";
export {
  compareByDataLoss,
  deletionLosesData,
  describeDeletions,
  explainPrunedObject,
  removesObject,
} from "./removals/removesObject.ts";
export { isAnonymous, isRetirable, isStillWriting, planRetirement } from "./retirement/planRetirement.ts";
export { certificateHarm } from "./retirement/protectedFields.ts";
export {
  allManagers,
  composeRetireCommand,
  describeRetirement,
  previewRetirement,
  type RetirementPreview,
} from "./retirement/retirementText.ts";
export type { UnitRule } from "./rule.ts";
export { hasIgnoreComment } from "./suppression.ts";
export { listPlanRows, listRowsBetween, type PlanRow, type RowEffect, staysAsLive } from "./threeWayDiff/planRows.ts";
export { isLeftToItsWriter } from "./threeWayDiff/severity.ts";
export { generateName } from "./validity/generateName.ts";
export { immutableField } from "./validity/immutableField.ts";
export { invalidField } from "./validity/invalidField.ts";
export { namespaceMissing } from "./validity/namespaces.ts";
export { nullValue } from "./validity/nullValue.ts";
export { podResources, podSecurity } from "./validity/podAdmission.ts";
export { serverWarning } from "./validity/serverWarning.ts";
export { yamlProblem } from "./validity/textProblems.ts";
export { unknownField } from "./validity/unknownField.ts";
export { unknownKind } from "./validity/unknownKind.ts";
export { wrongType } from "./validity/wrongType.ts";
