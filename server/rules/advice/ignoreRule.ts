/** An ignore rule stops the user's own edits of the field too, so it is never advised or offered while one is pending. */

import { isSatisfiedByLive } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isList, isMap } from "../../../shared/fieldpath/value.ts";
import { hasOwnChange } from "../../../shared/ownership/mergeBase.ts";
import { findContestedField } from "../../../shared/ownership/predict.ts";
import type { Snapshot } from "../../../shared/ownership/snapshot.ts";
import { formatShortFieldPath } from "../../../shared/ownership/words.ts";

export function hasPendingEdit(snapshot: Snapshot, path: FieldPath): boolean {
  const conflict = findContestedField(snapshot, path)?.conflict;
  return conflict !== undefined && hasOwnChange(snapshot, conflict);
}

/** Undefined if the deployer has no ignore rules. */
export function adviseOnIgnoreRule(snapshot: Snapshot, path: FieldPath): string | undefined {
  const advice = snapshot.policy?.advice?.ignoreField;
  if (advice === undefined) return undefined;
  const { sent = null } = findContestedField(snapshot, path)?.conflict ?? {};
  const hasItems = (isList(sent) || isMap(sent)) && !isSatisfiedByLive(sent, undefined);
  if (hasPendingEdit(snapshot, path))
    return `${hasItems ? "To keep both changes, merge the live one into the file" : "Let your edit be applied first"}: an ignore rule would stop your edit too`;
  return hasItems ? `${advice}. No edit of ${formatShortFieldPath(path)} is applied from then on` : advice;
}
