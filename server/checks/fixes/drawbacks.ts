/**
 * Finds the drawback of a fix: a reason why the user might regret it although it resolves its finding. A fix with a
 * drawback names the drawback in its title and is listed after the other fixes.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { hasOwnChange, mergeWithLiveValue } from "../../../shared/ownership/prediction/history/mergeBase.ts";
import { isStoredAs } from "../../../shared/ownership/prediction/history/threeWayMerge.ts";
import { getFinalApplyOutcome } from "../../../shared/ownership/refusals/outcome.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { toForcedSnapshot } from "../resolutions/simulateEdits.ts";
import { addRemarkToTitle } from "../resolutions/titles.ts";
import type { FindingToFix, Fix, FixDrawback, ObjectFix } from "./fix.ts";

/** A comparator that keeps the order of fixes without a drawback, and puts the others after them. */
export function compareByDrawback(a: Pick<Fix, "drawback">, b: Pick<Fix, "drawback">): number {
  return Number(a.drawback !== undefined) - Number(b.drawback !== undefined);
}

export function addDrawbackToTitle(
  { title, bareTitle = title, shortTitle = bareTitle }: Pick<ObjectFix, "title" | "bareTitle" | "shortTitle">,
  drawback: FixDrawback | undefined,
): string {
  return drawback === undefined ? title : addRemarkToTitle([bareTitle, shortTitle], "undoes your edit");
}

/**
 * Whether a fix may be first in the menu, where users accept it without reading. A fix that undoes the user's edit may
 * be first only if the field is immutable, or if the server would refuse the apply even with force.
 */
export function mayComeFirst({ snapshot, code }: FindingToFix, { drawback }: ObjectFix): boolean {
  if (drawback === undefined) return true;
  return code === "immutable-field" || getFinalApplyOutcome(toForcedSnapshot(snapshot)).verdict === "refused";
}

/**
 * Returns `discardsEdit` if the fix undoes the user's edit, and otherwise the drawback that the fix's provider
 * declared, if any. `after` is the snapshot after the fix.
 */
export function findDrawback(target: FindingToFix, fix: ObjectFix, after: Snapshot): FixDrawback | undefined {
  return discardsOwnChange(target, after) ? "discardsEdit" : fix.drawback;
}

function discardsOwnChange({ snapshot, code, path }: FindingToFix, after: Snapshot): boolean {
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
