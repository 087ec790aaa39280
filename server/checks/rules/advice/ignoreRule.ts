/** Decides whether a deployer's ignore rule suits a field, and words it. */

import { isSatisfiedByLive } from "../../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { isList, isMap } from "../../../../shared/fieldpath/value.ts";
import { hasEditBesideIgnoredFields } from "../../../../shared/ownership/consequences/comparison/settling.ts";
import { hasItemsToKeep } from "../../../../shared/ownership/consequences/controllers.ts";
import type { AdviceText } from "../../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findContestedField } from "../../../../shared/ownership/prediction/contestedFields.ts";
import {
  findListIgnoredForManager,
  type ListIgnoredForManager,
} from "../../../../shared/ownership/prediction/fields/hiddenListEdits.ts";
import { hasOwnChange, isEditedByUser } from "../../../../shared/ownership/prediction/history/mergeBase.ts";
import { formatOwnerNames, formatShortFieldPath, withVerbSet } from "../../../../shared/ownership/wording/words.ts";
import { pointToGuide } from "./guides.ts";

/**
 * Whether the user has an unapplied edit of this field. A deployer's ignore rule would keep that edit from being
 * applied too, so no ignore rule is advised or offered for such a field.
 */
export function hasPendingEdit(snapshot: Snapshot, path: FieldPath): boolean {
  const conflict = findContestedField(snapshot, path)?.conflict;
  if (conflict === undefined) return false;
  if (hasEditBesideIgnoredFields(snapshot, path)) return true;
  // If a controller has replaced the whole map, the live map lacks the file's keys although the user changed nothing.
  // So for such a map, require evidence that the user edited it.
  return isMap(conflict.sent) && !hasItemsToKeep(snapshot, path)
    ? isEditedByUser(snapshot, path)
    : hasOwnChange(snapshot, conflict);
}

/** Words the proposal of an ignore rule. Undefined if the deployer has no ignore rules. */
export function adviseOnIgnoreRule(snapshot: Snapshot, path: FieldPath): string | undefined {
  const advice = snapshot.policy?.advice?.ignoreField;
  if (advice === undefined) return undefined;
  const { sent = null } = findContestedField(snapshot, path)?.conflict ?? {};
  const hasItems = (isList(sent) || isMap(sent)) && !isSatisfiedByLive(sent, undefined);
  return hasItems ? `${advice}. No edit of ${formatShortFieldPath(path)} is applied from then on` : advice;
}

/** Points to the guide on narrower rules. Undefined unless a `managedFieldsManagers` rule hides an edit of this list. */
export function adviseNarrowingIgnoreRule(snapshot: Snapshot, path: FieldPath): AdviceText | undefined {
  const list = findListIgnoredForManager(snapshot, path);
  return list === undefined || list.edit === "none" ? undefined : pointToGuide("rules/ignored-edit");
}

/** Names what the managers have changed in the list, as a narrower ignore rule would. Empty if that is not known. */
export function mentionChangedParts(snapshot: Snapshot, { managers, narrowerPaths }: ListIgnoredForManager): string {
  if (narrowerPaths.length === 0) return "";
  const expressions = narrowerPaths.map((jqPath) => `'${jqPath}'`).join(", ");
  return `. What ${withVerbSet(formatOwnerNames(snapshot, managers))} is only jqPathExpressions: [${expressions}]`;
}
