/** Finds why a user might regret a fix that ends its finding. A fix with a drawback says so in its title and is listed after the others. */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { findNotationDifferences } from "../../../shared/ownership/compareValues.ts";
import { hasOwnChange, mergeWithLiveValue } from "../../../shared/ownership/mergeBase.ts";
import { getFinalApplyOutcome } from "../../../shared/ownership/outcome.ts";
import { findContestedField } from "../../../shared/ownership/predict.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/snapshot.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import type { FindingToFix, Fix, FixDrawback, OfferedFix } from "./fix.ts";
import { keepsWritingField } from "./leaveField.ts";
import { findStandingWriter, isContestedAtSecondApply } from "./nextApply.ts";
import { toForcedSnapshot } from "./simulate.ts";
import { addRemarkToTitle } from "./titles.ts";

/** The remark for each drawback, in menu order. */
const remarksByDrawback: Readonly<Record<FixDrawback, string>> = {
  reverted: "won't last",
  dropsItems: "drops others' items",
  discardsEdit: "undoes your edit",
  pinsValue: "pins a moving value",
};

/** A comparator that keeps the order of fixes without a drawback, and puts the others after them. */
export function compareByDrawback(a: Pick<Fix, "drawback">, b: Pick<Fix, "drawback">): number {
  const order: readonly (string | undefined)[] = Object.keys(remarksByDrawback);
  return order.indexOf(a.drawback) - order.indexOf(b.drawback);
}

export function addDrawbackToTitle(
  { title, shortTitle = title }: Pick<OfferedFix, "title" | "shortTitle">,
  drawback: FixDrawback | undefined,
): string {
  return drawback === undefined ? title : addRemarkToTitle([title, shortTitle], remarksByDrawback[drawback]);
}

/**
 * Whether a fix may head the menu, where it is taken unread. Pinning only postpones the conflict. Undoing an edit may come first only if the
 * server would refuse that edit even with force.
 */
export function mayComeFirst({ snapshot }: FindingToFix, { drawback }: OfferedFix): boolean {
  if (drawback === "discardsEdit") return getFinalApplyOutcome(toForcedSnapshot(snapshot)).verdict === "refused";
  return drawback !== "pinsValue";
}

/** Whether the fix leaves the field to a manager that keeps writing it. That holds at every later apply, whatever the user typed there. */
export function leavesFieldToWriter({ snapshot, path }: FindingToFix, { fieldRemovals }: OfferedFix): boolean {
  const conflict = fieldRemovals && findContestedField(snapshot, path)?.conflict;
  return conflict !== undefined && keepsWritingField(snapshot, conflict);
}

/** `after` is the snapshot after the fix. */
export function findDrawback(target: FindingToFix, offer: OfferedFix, after: Snapshot): FixDrawback | undefined {
  const { snapshot, path } = target;
  if (leavesFieldToWriter(target, offer)) return undefined;
  const writer = findStandingWriter(snapshot, path);
  const [live, sent, fixed] = [getUpToDateLiveObject(snapshot.live), snapshot.object.value, after.object.value].map((object) =>
    valueAtPath(object, path, snapshot.kind.type),
  );
  const isContested = writer !== undefined && fixed !== undefined && isContestedAtSecondApply(snapshot, after, path, writer);
  if (isContested && offer.copies === undefined && equalValues(fixed, live ?? null)) return "pinsValue";
  if (codesOfDifferingValues.includes(target.code) && live !== undefined && sent !== undefined) {
    const change = { path, live, sent };
    const keepsEdit =
      fixed !== undefined &&
      (equalValues(fixed, sent) ||
        findNotationDifferences(snapshot, path, fixed, sent) !== undefined ||
        equalValues(fixed, mergeWithLiveValue(snapshot, change) ?? sent));
    if (!keepsEdit && hasOwnChange(snapshot, change)) return "discardsEdit";
  }
  return offer.drawback ?? (isContested ? "reverted" : undefined);
}

/** Findings that the file's value and the live value differ. Other fixes correct the value, which is what the user asks of them. */
const codesOfDifferingValues = [
  ...["apply-conflict", "self-conflict", "takes-over", "replaces-list"],
  ...["immutable-field", "edited-by-hand", "image-rollback"],
];
