/**
 * Words what an apply does after the steps of a review. `subject` starts the sentence, as in "After these edits, the
 * apply of prod".
 */

import { formatObjectKey } from "../../../../shared/ownership/wording/words.ts";
import type { VerdictAfterEdits } from "../../../../shared/protocol/review.ts";
import { formatCount, formatList } from "../../../../shared/util/text.ts";
import { describeOptionStep, type OptionText } from "../../../checks/resolutions/public.ts";
import { getVerdict } from "../../plan/applyVerdict.ts";
import { isUnitFailure, listSkippedInputs } from "../../plan/summary.ts";
import { describeSummary, describeUnexpectedVerdict, listHarms } from "../../plan/verdicts.ts";
import type { Change } from "../../types/change.ts";
import type { Plan } from "../../types/plan.ts";

/** The problems that keep a unit's apply from succeeding, or from being fully checked. */
export interface Obstacles {
  /** The fields that still conflict. */
  readonly conflicts: readonly string[];
  /** Why the apply fails, apart from conflicts. These texts, `losses` and `doubts` are phrased to end a sentence. */
  readonly failures: readonly string[];
  readonly losses: readonly string[];
  readonly doubts: readonly string[];
}

export function composeSubject({ files, commands }: Change, unitName: string | undefined): string {
  const apply = `apply${unitName === undefined ? "" : ` of ${unitName}`}`;
  if ([...commands.values()].flat().length > 0) return `After these steps, the ${apply}`;
  return files.length > 0 ? `After these edits, the ${apply}` : `The ${apply}`;
}

/** Undefined if there is no obstacle. */
export function describeObstacles(subject: string, obstacles: Obstacles): VerdictAfterEdits | undefined {
  const { conflicts, failures, losses, doubts } = obstacles;
  if (failures.length > 0) return { outcome: "fails", text: `${subject} will still fail: ${failures[0]}` };
  if (conflicts.length > 0) {
    const names = formatList([...new Set(conflicts)]);
    return {
      outcome: "fails",
      text: `${subject} will still fail with ${formatCount(conflicts.length, "conflict")}: ${names}`,
    };
  }
  if (losses.length > 0) return { outcome: "losesData", text: `${subject} may lose data: ${losses[0]}` };
  return doubts.length === 0
    ? undefined
    : { outcome: "notChecked", text: `${subject} is not fully checked: ${doubts[0]}` };
}

/** An object's reason may speak of "it", so the object is named. */
function describeUncheckedObject({ objects }: Plan): string | undefined {
  const unchecked = objects.find(({ action }) => action === "notChecked");
  return unchecked?.notChecked && `${formatObjectKey(unchecked.object)}: ${unchecked.notChecked.reason}`;
}

/** States the verdict for a plan. No other function may say that an apply "will succeed". */
export function describePlan(subject: string, plan: Plan, options: readonly OptionText[]): VerdictAfterEdits {
  const summary = getVerdict([plan]);
  if (summary.outcome === "fail" || plan.decision?.verdict === "blocked") {
    const reason =
      plan.findings.find(isUnitFailure)?.detail ?? (describeUnexpectedVerdict([plan]) || describeSummary(summary));
    return { outcome: "fails", text: `${subject} will still fail: ${reason}` };
  }
  const isSuccessKnown = summary.counts.notChecked > 0 ? summary.doubtCount === 0 : summary.isConclusive;
  if (!isSuccessKnown) {
    const reason = describeUncheckedObject(plan) ?? listSkippedInputs(plan)[0]?.reason ?? describeSummary(summary);
    return { outcome: "notChecked", text: `${subject} is not fully checked: ${reason}` };
  }
  const deletedNames = plan.objects
    .filter(({ action }) => action === "delete")
    .map(({ object }) => formatObjectKey(object));
  const steps = options.length === 0 ? [] : [`you ${options.map(describeOptionStep).join(", and ")}`];
  const conditions = [...steps, ...(plan.successConditions ?? [])];
  const condition = conditions.length === 0 ? "" : ` if ${conditions.join(", and ")}`;
  const harms = listHarms(summary);
  const effects = [...harms, ...(deletedNames.length === 0 ? [] : [`delete ${formatList(deletedNames)}`])];
  return {
    outcome: "succeeds",
    ...(harms.length > 0 && { isHarmful: true }),
    text: `${subject} will succeed${condition}${effects.length === 0 ? "" : `, and ${formatList(effects)}`}`,
  };
}
