/** Words what an apply does before and after a removal. `subject` starts the sentence, as in "After these edits, the apply of prod". */
import { formatCount, formatList, formatObjectKey } from "../../../../shared/ownership/words.ts";
import type { VerdictAfterEdits } from "../../../../shared/protocol/fixes.ts";
import { isUnitFailure, listReasonsNotChecked, listSkippedInputs, summarize } from "../../plan/summary.ts";
import { describeSummary, describeUnexpectedVerdict } from "../../plan/verdicts.ts";
import type { Plan } from "../../types/plan.ts";
import type { UnitRemoval } from "../../types/unowned.ts";

/** What stands between a unit and an apply that works. */
export interface Obstacles {
  /** The fields that still conflict. */
  readonly conflicts: readonly { readonly object: string; readonly name: string }[];
  /** The other entries are phrased to end a sentence. */
  readonly failures: readonly string[];
  readonly losses: readonly string[];
  readonly doubts: readonly string[];
}

/** Undefined if there is no obstacle. */
export function describeObstacles(subject: string, obstacles: Obstacles, { resolutions }: UnitRemoval): VerdictAfterEdits | undefined {
  const { conflicts, failures, losses, doubts } = obstacles;
  if (failures.length > 0) return { outcome: "fails", text: `${subject} will still fail: ${failures[0]}` };
  if (conflicts.length > 0) {
    const isMerged = (conflict: Obstacles["conflicts"][number]): boolean =>
      resolutions.some(({ state, object, name }) => state === "ticked" && object === conflict.object && name === conflict.name);
    const names = formatList([...new Set(conflicts.map(({ name }) => name))]);
    const text =
      conflicts.every(isMerged) && losses.length === 0
        ? `${subject} must be forced once, because the merged ${names} differs from the live value`
        : `${subject} will still fail with ${formatCount(conflicts.length, "conflict")}: ${names}`;
    return { outcome: "fails", text };
  }
  if (losses.length > 0) return { outcome: "losesData", text: `${subject} may lose data: ${losses[0]}` };
  return doubts.length === 0 ? undefined : { outcome: "notChecked", text: `${subject} is not fully checked: ${doubts[0]}` };
}

/** The only source of "will succeed". */
export function describePlan(subject: string, plan: Plan): VerdictAfterEdits {
  const summary = summarize([plan]);
  if (summary.outcome === "fail" || plan.decision?.verdict === "blocked") {
    const reason = plan.findings.find(isUnitFailure)?.detail ?? (describeUnexpectedVerdict([plan]) || describeSummary(summary));
    return { outcome: "fails", text: `${subject} will still fail: ${reason}` };
  }
  if (!summary.isConclusive) {
    const [reason = describeSummary(summary)] = [...listReasonsNotChecked([plan]), ...listSkippedInputs(plan).map((input) => input.reason)];
    return { outcome: "notChecked", text: `${subject} is not fully checked: ${reason}` };
  }
  const deletedNames = plan.objects.flatMap(({ action, object }) => (action === "delete" ? formatObjectKey(object) : []));
  return {
    outcome: "succeeds",
    text: `${subject} will succeed${deletedNames.length === 0 ? "" : `, and delete ${formatList(deletedNames)}`}`,
  };
}

export function describeApplyNow(apply: string, plan: Plan): string {
  const summary = summarize([plan]);
  if (summary.outcome !== "fail") return `Now: ${describeSummary(summary)}`;
  const { conflicts } = summary.extent;
  return `Now, ${apply} fails${conflicts === 0 ? "" : ` with ${formatCount(conflicts, "conflict")}`}`;
}
