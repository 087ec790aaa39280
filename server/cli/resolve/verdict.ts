/**
 * Decides whether a run of `resolve` has resolved its applies, and says so. The exit code, the closing sentence and the
 * JSON all come from this verdict. Invariant: a run is resolved only if no error remains, and no contested field is
 * open, left out or in an object that was not checked, and no data is lost unless the user has accepted that.
 */

import { verdictsOfChanges } from "../../../shared/ownership/model/finding.ts";
import { needsRelease } from "../../../shared/ownership/model/nextStep.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { formatCount, formatList } from "../../../shared/util/text.ts";
import {
  countActions,
  countDeletionGaps,
  describeOutOfScope,
  getVerdict,
  listFindings,
} from "../../applyPlan/plan/public.ts";
import type { ObjectFinding, Plan, PlanFinding, PlannedObject } from "../../applyPlan/types/public.ts";
import type { PlanRun } from "../model.ts";
import type { DisputedField } from "./choices.ts";
import { listDryRuns } from "./dryRuns.ts";
import { listUnplayedUnits } from "./joinUnits.ts";
import { findRemainingLoss } from "./remainingLoss.ts";

export interface Verdict {
  /** The number of errors that no resolution addresses. */
  readonly otherErrorCount: number;
  /** The objects that the server refuses, although their findings are ignored or downgraded. */
  readonly refusedObjects: readonly PlannedObject[];
  /** The warnings about another manager's field for which there are no resolutions. */
  readonly leftOutFields: readonly LeftOutField[];
  readonly notCheckedCount: number;
  /** The units whose result is known only once the edits of another are written. */
  readonly unplayedUnits: readonly Plan[];
  /** Whether the applies are known to succeed. An open choice need not fail them: it may be a silent overwrite. */
  readonly succeeds: boolean;
  /** Whether nothing is left to choose or to correct. The apply may still lose data. */
  readonly isDecided: boolean;
  readonly isResolved: boolean;
}

export interface LeftOutField {
  readonly plan: Plan;
  readonly finding: ObjectFinding<PlanFinding>;
}

export function judgeResult(run: PlanRun, openFields: readonly DisputedField[]): Verdict {
  const { plans, isComplete } = run;
  const otherErrorCount = listFindings(plans).filter(
    ({ severity, dispute }) => severity === "error" && dispute === undefined,
  ).length;
  const refusedObjects = plans.flatMap(({ objects }) => objects.filter(isRefusedSilently));
  const leftOutFields = plans.flatMap(listLeftOutFields);
  const { counts, doubtCount } = getVerdict(plans);
  // Unknown deletions keep the result from being certain, but they cannot hide a contested field.
  const deletionGapCount = countDeletionGaps(plans);
  const unplayedUnits = listUnplayedUnits(plans);
  const obstacleCount = otherErrorCount + refusedObjects.length + unplayedUnits.length;
  const isAccepted = isComplete && obstacleCount === 0 && plans.every(isPlanAccepted);
  const isDecided = isAccepted && doubtCount === deletionGapCount && openFields.length + leftOutFields.length === 0;
  return {
    otherErrorCount,
    refusedObjects,
    leftOutFields,
    notCheckedCount: counts.notChecked,
    unplayedUnits,
    succeeds: isAccepted && doubtCount === 0,
    isDecided,
    isResolved: isDecided && !(run.failsOnLoss && findRemainingLoss(run)),
  };
}

/** Lists the warnings about an object as a whole, such as that a controller reverts it, which may outweigh any choice. */
export function listObjectWarnings(plans: readonly Plan[]): readonly LeftOutField[] {
  return plans.flatMap((plan) =>
    plan.objects
      .flatMap(({ findings }) => findings)
      .filter(({ dispute, severity, verdict }) => dispute === undefined && severity === "warning" && verdict === "note")
      .map((finding) => ({ plan, finding })),
  );
}

function isPlanAccepted(plan: Plan): boolean {
  return plan.recipe?.isAccepted ?? countActions([plan]).fail === 0;
}

function isRefusedSilently({ action, findings }: PlannedObject): boolean {
  return action === "fail" && findings.every(({ severity, dispute }) => severity !== "error" && dispute === undefined);
}

function listLeftOutFields(plan: Plan): readonly LeftOutField[] {
  return plan.objects.flatMap(({ applier, findings }) => {
    const isOtherManager = ({ manager }: { readonly manager: string }): boolean =>
      applier?.decided !== true || manager !== applier.manager;
    return findings
      .filter(({ dispute, severity }) => dispute === undefined && severity === "warning")
      .filter(({ verdict, managers }) => verdictsOfChanges.includes(verdict) && managers.some(isOtherManager))
      .map((finding) => ({ plan, finding }));
  });
}

/** The closing sentence of a run without any contested field. */
export function describeRunWithoutChoices({ plans }: PlanRun, verdict: Verdict): string {
  const { otherErrorCount, refusedObjects, notCheckedCount, isDecided } = verdict;
  const warningCount = listFindings(plans).filter(({ severity }) => severity === "warning").length;
  const pointer =
    warningCount === 0
      ? ""
      : `, but the apply has ${formatCount(warningCount, "warning")}: see kubectl ownership check`;
  if (isDecided) return `Nothing to resolve${describeCoverage(plans, verdict)}${pointer}`;
  const { conflicts } = getVerdict(plans).extent;
  if (otherErrorCount > 0 && conflicts > 0)
    return `The apply has ${formatCount(conflicts, "conflict")} that no edit ends: see kubectl ownership check`;
  if (otherErrorCount > 0)
    return `No field conflicts, but the apply has ${formatCount(otherErrorCount, "error")}: see kubectl ownership check`;
  if (refusedObjects.length > 0) return describeRefusal(verdict);
  const possibleFailure = listFindings(plans).find(({ verdict, advice }) => verdict === "possiblyFails" && advice);
  const nextStep =
    possibleFailure === undefined
      ? acceptGapsAdvice
      : `The apply may fail. ${possibleFailure.advice}. kubectl ownership check has the details`;
  return `Not resolved: ${notCheckedCount} not checked, where fields may conflict. ${nextStep}`;
}

/** The closing sentence once no step is left but those that were printed. */
export function describeApplyAfterSteps({ plans }: PlanRun, verdict: Verdict): string {
  const coverage = describeCoverage(plans, verdict);
  if (verdict.refusedObjects.length > 0) return describeRefusal(verdict);
  const refusedNames = listDryRuns(plans).flatMap(({ object, accepted }) =>
    accepted === false ? formatObjectKey(object) : [],
  );
  if (refusedNames.length > 0) return `The apply will still fail: the cluster refuses ${formatList(refusedNames)}`;
  if (verdict.succeeds) return `The apply will then succeed${coverage}`;
  const doubt = `Whether the apply then succeeds is not known${coverage}`;
  if (verdict.isDecided || verdict.notCheckedCount === 0) return doubt;
  const reason = lacksOnlyRelease(plans, verdict)
    ? ", since Helm's last release was not read"
    : `. ${acceptGapsAdvice}`;
  return `Nothing is left to choose. ${doubt}${reason}`;
}

/** Whether reading Helm's release closes every gap. A note has then named the flag already. */
function lacksOnlyRelease(plans: readonly Plan[], { notCheckedCount }: Verdict): boolean {
  const gaps = plans.flatMap((plan) => plan.gaps);
  return gaps.filter(({ nextStep }) => needsRelease(nextStep)).length === notCheckedCount;
}

const acceptGapsAdvice = "kubectl ownership check says why, and --out-of-scope accepts it";

function describeRefusal({ refusedObjects }: Verdict): string {
  const names = formatList(refusedObjects.map(({ object }) => formatObjectKey(object)));
  return `The apply of ${names} will fail, for a reason that your settings hide or downgrade`;
}

function describeCoverage(plans: readonly Plan[], { notCheckedCount }: Verdict): string {
  const unverifiedCount = listDryRuns(plans).filter(({ accepted }) => accepted === undefined).length;
  const parts = [
    unverifiedCount === 0 ? undefined : `${unverifiedCount} not verified`,
    notCheckedCount === 0 ? undefined : `${notCheckedCount} not checked`,
    describeOutOfScope(plans),
  ];
  const text = parts.filter((part) => part !== undefined).join(", ");
  return text === "" ? "" : ` (${text})`;
}
