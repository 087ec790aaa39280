/**
 * Finds the fixes that resolve their finding by undoing the user's edit. Such a fix names that drawback in its title,
 * and is listed after the others.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { hasOwnChange, mergeWithLiveValue } from "../../../shared/ownership/prediction/history/mergeBase.ts";
import { isStoredAs } from "../../../shared/ownership/prediction/history/threeWayMerge.ts";
import { getFinalApplyOutcome } from "../../../shared/ownership/refusals/outcome.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { toForcedSnapshot } from "../resolutions/simulateEdits.ts";
import { addRemarkToTitle } from "../resolutions/titles.ts";
import type { FindingToFix, Fix, ObjectFix } from "./fix.ts";

/** A comparator that keeps the order of fixes without a drawback, and puts the others after them. */
export function compareByDrawback(a: Pick<Fix, "discardsEdit">, b: Pick<Fix, "discardsEdit">): number {
  return Number(a.discardsEdit === true) - Number(b.discardsEdit === true);
}

export function addDrawbackToTitle({
  title,
  bareTitle = title,
  shortTitle = bareTitle,
}: Pick<ObjectFix, "title" | "bareTitle" | "shortTitle">): string {
  return addRemarkToTitle([bareTitle, shortTitle], "undoes your edit");
}

/**
 * Whether a fix may be first in the menu, where users accept it without reading. A fix that undoes the user's edit may
 * be first only if the field is immutable, or if the server would refuse the apply even with force.
 */
export function mayComeFirst({ snapshot, code }: FindingToFix, { discardsEdit }: ObjectFix): boolean {
  if (!discardsEdit) return true;
  return code === "immutable-field" || getFinalApplyOutcome(toForcedSnapshot(snapshot)).verdict === "refused";
}

/** `after` is the snapshot after the fix. */
export function discardsOwnChange({ snapshot, code, path }: FindingToFix, after: Snapshot): boolean {
  if (!codesOfDifferingValues.includes(code)) return false;
  const { type } = snapshot.kind;
  const live = valueAtPath(getUpToDateLiveObject(snapshot.live), path, type);
  const sent = valueAtPath(snapshot.object.value, path, type);
  if (live === undefined || sent === undefined) return false;
  const fixed = valueAtPath(after.object.value, path, type);
  const change = { path, live, sent };
  const keepsEdit =
    fixed !== undefined &&
    (isStoredAs(snapshot, path, sent, fixed) || equalValues(fixed, mergeWithLiveValue(snapshot, change) ?? sent));
  return !keepsEdit && hasOwnChange(snapshot, change);
}

/**
 * The codes of the findings, other than disputes, that report a difference between the file's value and the live value.
 * Only the fixes for these findings can undo the user's edit unexpectedly. For any other finding, such as `wrong-type`,
 * changing the value is what the user asked for.
 */
const codesOfDifferingValues = ["immutable-field", "image-rollback"];
