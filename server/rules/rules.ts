import { applyConflict } from "./applyConflict.ts";
import { applyFails } from "./applyFails.ts";
import { beingDeleted } from "./beingDeleted.ts";
import { claimCannotGrow } from "./claimCannotGrow.ts";
import { contestedField } from "./contestedField.ts";
import { controlledObject } from "./controlledObject.ts";
import { crdListType } from "./crdListType.ts";
import { crdOwnershipChange } from "./crdOwnershipChange.ts";
import { deployerOption } from "./deployerOption.ts";
import { duplicateItem } from "./duplicateItem.ts";
import { editedByHand } from "./editedByHand.ts";
import { excludedField } from "./excludedField.ts";
import { firstApply } from "./firstApply.ts";
import { generateName } from "./generateName.ts";
import { ignoredEdit } from "./ignoredEdit.ts";
import { ignoredField } from "./ignoredField.ts";
import { imageRollback } from "./imageRollback.ts";
import { immutableField } from "./immutableField.ts";
import { injectedPlaceholder } from "./injectedPlaceholder.ts";
import { invalidField } from "./invalidField.ts";
import { invalidValues } from "./invalidValues.ts";
import { keepsField } from "./keepsField.ts";
import { annotationTooLarge, secretInAnnotation, unreadableLastApplied } from "./lastAppliedAnnotation.ts";
import { leftBehind } from "./leftBehind.ts";
import { losesClaims } from "./losesClaims.ts";
import { lostItem } from "./lostItem.ts";
import { missingMergeKey } from "./missingMergeKey.ts";
import { movedItem } from "./movedItem.ts";
import { namespaceMismatch, namespaceMissing, namespaceRequired, namespaceTerminating } from "./namespaces.ts";
import { nullValue } from "./nullValue.ts";
import { overClaimed } from "./overClaimed.ts";
import { partialKey } from "./partialKey.ts";
import { randomValue } from "./randomValue.ts";
import { recreatesObject } from "./recreatesObject.ts";
import { reinstallsRelease } from "./reinstallsRelease.ts";
import { releaseOwnership } from "./releaseOwnership.ts";
import { removesField } from "./removesField.ts";
import { removesObject } from "./removesObject.ts";
import { reordersList } from "./reordersList.ts";
import { replacesList } from "./replacesList.ts";
import type { Rule } from "./rule.ts";
import { sameObjectTwice } from "./sameObjectTwice.ts";
import { selfConflict } from "./selfConflict.ts";
import { serverSetField } from "./serverSetField.ts";
import { sharedField } from "./sharedField.ts";
import { sharedObject } from "./sharedObject.ts";
import { spelling } from "./spelling.ts";
import { staleResourceVersion } from "./staleResourceVersion.ts";
import { statusIgnored } from "./statusIgnored.ts";
import { staysOutOfSync } from "./staysOutOfSync.ts";
import { takesOver } from "./takesOver.ts";
import { textAfterDocumentEnd, yamlDuplicateKey, yamlProblem } from "./textProblems.ts";
import { undeployedFile } from "./undeployedFile.ts";
import { unknownField } from "./unknownField.ts";
import { unknownKind } from "./unknownKind.ts";
import { unpatchedField } from "./unpatchedField.ts";
import { unreadableOwners } from "./unreadableOwners.ts";
import { unsetVariable } from "./unsetVariable.ts";
import { whoApplies } from "./whoApplies.ts";
import { writeOnlyField } from "./writeOnlyField.ts";
import { wrongType } from "./wrongType.ts";
import { yamlValue } from "./yamlValue.ts";

/** All rules in priority order: if several report the same field, the first wins. Failures come first, then changes, then advice. */
export const rules: readonly Rule[] = [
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
  applyFails,
];
