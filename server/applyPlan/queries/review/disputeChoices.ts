/** Decides which disputes the removal of unowned fields covers, and their resolutions if there is no review. */

import type { Finding } from "../../../../shared/ownership/model/finding.ts";
import { chooseForUnowned, identifyDispute } from "../../../checks/resolutions/public.ts";
import { findRefusedEffect } from "../../edits/judge/policy.ts";
import { listDisputes, type UnitDispute, type UnitObject } from "../../edits/unitObjects.ts";
import type { Change } from "../../types/change.ts";
import type { LocatedUnownedField } from "../../types/review.ts";
import { type ResolvedDispute, resolveDispute } from "../resolutions/resolveDispute.ts";
import type { LineRemovalOptions } from "./lineRemovals.ts";

/**
 * The maximum number of disputes to resolve. Each one costs several simulations and, in a rendered unit, a rendering.
 * Above this limit no dispute is resolved, and the unowned fields are simply removed.
 */
export const maxDisputes = 100;

/**
 * Selects the disputes to resolve. A review includes every dispute that affects the apply, even in other objects,
 * because a forced apply takes over the conflicting fields of all its objects.
 */
export function selectDisputes(
  unitObjects: readonly UnitObject[],
  options: LineRemovalOptions,
): readonly UnitDispute[] {
  const { review } = options;
  return unitObjects.flatMap(listDisputes).filter((target) => {
    const { dispute, finding } = target;
    if (review === undefined)
      return isInScope(target, options) && (dispute.kind === "conflict" || dispute.kind === "overwrite");
    if (finding.severity === "error" || dispute.kind === "conflict" || identifyDispute(dispute) === review.focus?.field)
      return true;
    return isInScope(target, options) && (needsDecision(finding) || dispute.kind === "overwrite");
  });
}

/** Whether a contested field gets a lens, and therefore a row with its choices in the review. */
export function needsDecision({ severity, verdict }: Pick<Finding, "severity" | "verdict">): boolean {
  return severity === "error" || severity === "warning" || verdict === "changes";
}

export function isInScope(
  { object: { located } }: Pick<UnitDispute, "object">,
  { objects }: LineRemovalOptions,
): boolean {
  return objects?.some(({ summary }) => summary.id === located.summary.id) ?? true;
}

/** If the disputed field is also in the list of unowned fields, `row` is its entry there. */
export async function chooseUnasked(
  unitObjects: readonly UnitObject[],
  target: UnitDispute,
  row: LocatedUnownedField | undefined,
  earlier: Change,
  { skipsCommands }: LineRemovalOptions,
): Promise<ResolvedDispute> {
  const wanted = chooseForUnowned(target.dispute, row?.isSafeToRemove === true);
  // A removal that is not made is still named with its edit, which the user may pick.
  const policy = wanted === "leave" ? "quickFix" : "unasked";
  const resolved = await resolveDispute(
    unitObjects,
    target,
    { tries: "needed", choose: () => wanted, isNamed: () => false, policy },
    earlier,
  );
  const { choice, finding } = resolved;
  const resolution = finding.dispute.resolutions.find(({ intent }) => intent === wanted);
  const isPinned = wanted === "take-theirs" && resolution?.nextApply === "contested";
  const lacksCommand = skipsCommands === true && choice?.proposal.liveChange !== undefined;
  if (!(findRefusedEffect(choice?.effects ?? [], "silent") || isPinned || lacksCommand)) return resolved;
  return { target, choice: undefined, finding: { ...finding, dispute: { ...finding.dispute, chosen: undefined } } };
}
