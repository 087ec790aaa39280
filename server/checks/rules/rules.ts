import { applyFails } from "./deployment/applyFails.ts";
import { deployerOption } from "./deployment/deployerOption.ts";
import { excludedField } from "./deployment/excludedField.ts";
import { ignoredEdit } from "./deployment/ignoredEdit.ts";
import { ignoredField } from "./deployment/ignoredField.ts";
import { invalidValues } from "./deployment/invalidValues.ts";
import { randomValue } from "./deployment/randomValue.ts";
import { releaseOwnership } from "./deployment/releaseOwnership.ts";
import { sameObjectTwice } from "./deployment/sameObjectTwice.ts";
import { sharedObject } from "./deployment/sharedObject.ts";
import { staysOutOfSync } from "./deployment/staysOutOfSync.ts";
import { undeployedFile } from "./deployment/undeployedFile.ts";
import { unpatchedField } from "./deployment/unpatchedField.ts";
import { unsetVariable } from "./deployment/unsetVariable.ts";
import { crdListType } from "./lists/crdListType.ts";
import { crdOwnershipChange } from "./lists/crdOwnershipChange.ts";
import { duplicateItem } from "./lists/duplicateItem.ts";
import { lostItem } from "./lists/lostItem.ts";
import { missingMergeKey } from "./lists/missingMergeKey.ts";
import { movedItem } from "./lists/movedItem.ts";
import { partialKey } from "./lists/partialKey.ts";
import { reordersList } from "./lists/reordersList.ts";
import { replacesList } from "./lists/replacesList.ts";
import { applyConflict } from "./ownership/applyConflict.ts";
import { autoscaledReplicas } from "./ownership/autoscaledReplicas.ts";
import { contestedField } from "./ownership/contestedField.ts";
import { controlledObject } from "./ownership/controlledObject.ts";
import { editedByHand } from "./ownership/editedByHand.ts";
import { firstApply } from "./ownership/firstApply.ts";
import { imageRollback } from "./ownership/imageRollback.ts";
import { injectedPlaceholder } from "./ownership/injectedPlaceholder.ts";
import { keepsField } from "./ownership/keepsField.ts";
import { annotationTooLarge, secretInAnnotation, unreadableLastApplied } from "./ownership/lastAppliedAnnotation.ts";
import { overClaimed } from "./ownership/overClaimed.ts";
import { selfConflict } from "./ownership/selfConflict.ts";
import { sharedField } from "./ownership/sharedField.ts";
import { takesOver } from "./ownership/takesOver.ts";
import { unreadableOwners } from "./ownership/unreadableOwners.ts";
import { whoApplies } from "./ownership/whoApplies.ts";
import { leftBehind } from "./removals/leftBehind.ts";
import { losesClaims } from "./removals/losesClaims.ts";
import { recreatesObject } from "./removals/recreatesObject.ts";
import { reinstallsRelease } from "./removals/reinstallsRelease.ts";
import { removesField } from "./removals/removesField.ts";
import { removesObject } from "./removals/removesObject.ts";
import type { Rule } from "./rule.ts";
import { beingDeleted } from "./validity/beingDeleted.ts";
import { claimCannotGrow } from "./validity/claimCannotGrow.ts";
import { generateName } from "./validity/generateName.ts";
import { immutableField } from "./validity/immutableField.ts";
import { invalidField } from "./validity/invalidField.ts";
import { namespaceMismatch, namespaceMissing, namespaceRequired, namespaceTerminating } from "./validity/namespaces.ts";
import { nullValue } from "./validity/nullValue.ts";
import { podResources, podSecurity } from "./validity/podAdmission.ts";
import { serverSetField } from "./validity/serverSetField.ts";
import { serverWarning } from "./validity/serverWarning.ts";
import { spelling } from "./validity/spelling.ts";
import { staleResourceVersion } from "./validity/staleResourceVersion.ts";
import { statusIgnored } from "./validity/statusIgnored.ts";
import { textAfterDocumentEnd, yamlDuplicateKey, yamlProblem } from "./validity/textProblems.ts";
import { unknownField } from "./validity/unknownField.ts";
import { unknownKind } from "./validity/unknownKind.ts";
import { writeOnlyField } from "./validity/writeOnlyField.ts";
import { wrongType } from "./validity/wrongType.ts";
import { yamlValue } from "./validity/yamlValue.ts";

/** The rules that say that an apply fails, and then those that say what it does to a field. */
const outcomeRules: readonly Rule[] = [
  invalidValues,
  unsetVariable,
  randomValue,
  unknownKind,
  releaseOwnership,
  namespaceMismatch,
  namespaceRequired,
  namespaceMissing,
  namespaceTerminating,
  wrongType,
  yamlProblem,
  unknownField,
  duplicateItem,
  lostItem,
  missingMergeKey,
  serverSetField,
  staleResourceVersion,
  unreadableOwners,
  unreadableLastApplied,
  annotationTooLarge,
  immutableField,
  ignoredField,
  selfConflict,
  applyConflict,
  excludedField,
  invalidField,
  claimCannotGrow,
  recreatesObject,
  podSecurity,
  podResources,
  reinstallsRelease,
  takesOver,
  replacesList,
  imageRollback,
  writeOnlyField,
  removesObject,
  losesClaims,
  deployerOption,
  undeployedFile,
  ignoredEdit,
  removesField,
  keepsField,
  unpatchedField,
  leftBehind,
  contestedField,
  staysOutOfSync,
  editedByHand,
  movedItem,
];

/** These yield to a finding about what the apply does to the same field, even to one that no rule has worded. */
export const advisoryRules: readonly Rule[] = [
  reordersList,
  sameObjectTwice,
  sharedObject,
  beingDeleted,
  controlledObject,
  statusIgnored,
  partialKey,
  crdOwnershipChange,
  crdListType,
  injectedPlaceholder,
  autoscaledReplicas,
  nullValue,
  yamlValue,
  spelling,
  yamlDuplicateKey,
  textAfterDocumentEnd,
  secretInAnnotation,
  sharedField,
  overClaimed,
  firstApply,
  generateName,
  whoApplies,
  serverWarning,
  applyFails,
];

/** All rules in priority order: of equally grave findings about one field, the first wins. */
export const rules: readonly Rule[] = [...outcomeRules, ...advisoryRules];
