/**
 * The verdict of an apply, over all that it writes and deletes. The status item, the lenses, the views, the last line
 * of a report and the exit code print it, and count nothing themselves.
 */

import { isFailedRead } from "../../../shared/manifest/gapCause.ts";
import { isAcceptedLoss } from "../../../shared/ownership/consequences/data/acceptedLoss.ts";
import { type Severity, verdictsOfFailures } from "../../../shared/ownership/model/finding.ts";
import { memoize } from "../../../shared/util/collections.ts";
import type { RowEffect } from "../../checks/rules/public.ts";
import type { ChangedFile } from "../types/changedFiles.ts";
import type { PlanFinding } from "../types/findings.ts";
import type { Plan } from "../types/plan.ts";
import type { LiveStatus, PlannedObject } from "../types/plannedObject.ts";
import { type DataLoss, findDataLoss } from "./dataLoss.ts";
import { selectUncountedFiles } from "./openChanges.ts";
import { isAboutField, listRows } from "./rows.ts";
import {
  listCountedObjects,
  listFindings,
  listSentObjects,
  type SentObject,
  type Summary,
  summarize,
  willUnitFail,
} from "./summary.ts";
import { isDeferred } from "./timing.ts";

/** The answer to "does my apply work?", the worst first. */
export type ApplyResult =
  | "fails"
  /** Nothing that runs now fails, but a deferred apply will. */
  | "failsLater"
  /** The apply may fail, or something that can make it fail was not checked. */
  | "unknown"
  /** All that the apply sends was checked, but not all that it deletes. */
  | "deletionsUnknown"
  | "nothingChecked"
  /** The apply succeeds, and loses somebody's value: see `harms`. */
  | "harms"
  | "changes"
  | "unchanged";

export interface ApplyVerdict extends Summary {
  readonly result: ApplyResult;
  /** The errors other than the conflicts, which `extent` counts. */
  readonly otherErrorCount: number;
  readonly findingCounts: Readonly<Record<Severity, number>>;
  /** How many fields the apply takes from others or from the user, unless the user has silenced that. */
  readonly harms: Readonly<Record<Extract<RowEffect, "undoes" | "overwrites" | "not-arriving">, number>>;
  /** What the deployer leaves in the cluster after the failure, as a sentence. */
  readonly afterFailure: string | undefined;
  readonly loss: DataLoss | undefined;
  /** Whether an object fails for certain, and the user has not ignored or downgraded the reason. */
  readonly hasUnwaivedFailure: boolean;
  /** The objects, gaps and changed files that were not checked. */
  readonly uncheckedCount: number;
  /** Whether some input could not be read, or does not parse. */
  readonly hasInvalidInput: boolean;
  /** Whether the cluster refused a read that the result depends on, or did not answer it. */
  readonly hasFailedRead: boolean;
  readonly dryRuns: Readonly<Record<"isAnyRefused" | "isAnyMissing" | "isAnyUnanswered", boolean>>;
}

/** Plans, and what their caller knows of the inputs that are in none of them. */
interface JudgedRun {
  readonly plans: readonly Plan[];
  readonly changedFiles?: readonly ChangedFile[];
  /** False if some input could not be read. */
  readonly isComplete?: boolean;
}

/** Returns the verdict of a run, which is computed at the first call. */
export const getRunVerdict: (run: JudgedRun) => ApplyVerdict = memoize(judge);

const getVerdictOfOne = memoize((plan: Plan) => judge({ plans: [plan] }));
const getVerdictOfMany = memoize((plans: readonly Plan[]) => judge({ plans }));

/** Returns the verdict of one apply, or of several together. It is computed at the first call. */
export function getVerdict(plans: readonly Plan[]): ApplyVerdict {
  const [plan] = plans;
  return plan !== undefined && plans.length === 1 ? getVerdictOfOne(plan) : getVerdictOfMany(plans);
}

function judge({ plans, changedFiles, isComplete = true }: JudgedRun): ApplyVerdict {
  const summary = summarize(plans);
  const findings = listFindings(plans).filter((finding) => !isAcceptedLoss(finding));
  const sentObjects = listSentObjects(plans).filter(isInScope);
  const uncheckedFileCount = selectUncountedFiles(changedFiles).length;
  const dryRuns = judgeDryRuns(sentObjects);
  const verdict = {
    ...summary,
    ...(dryRuns.isAnyRefused && { outcome: "fail" as const }),
    isConclusive: summary.isConclusive && !dryRuns.isAnyRefused && isComplete && uncheckedFileCount === 0,
    otherErrorCount: plans.reduce((count, plan) => count + countOtherErrorsOf(plan), 0),
    findingCounts: countBySeverity(findings),
    harms: countHarms(plans),
    afterFailure: findAfterFailure(plans),
    loss: findDataLoss(plans, findings),
    hasUnwaivedFailure: plans.some(({ objects }) =>
      objects.some(({ action, isFailureWaived }) => action === "fail" && !isFailureWaived),
    ),
    uncheckedCount: summary.counts.notChecked + uncheckedFileCount,
    hasInvalidInput: !isComplete || plans.some(({ leftOut }) => leftOut.some(({ broken }) => broken)),
    hasFailedRead:
      sentObjects.some(({ live }) => isLiveReadUnanswered(live)) ||
      plans.some(({ gaps }) => gaps.some(({ cause }) => isFailedRead(cause))),
    dryRuns,
  };
  const mayFail = !isComplete || uncheckedFileCount > 0 || findings.some(isPossibleFailure);
  return { ...verdict, result: chooseResult(plans, verdict, mayFail) };
}

function chooseResult(plans: readonly Plan[], verdict: Omit<ApplyVerdict, "result">, mayFail: boolean): ApplyResult {
  const { counts, outcome, doubtCount, isConclusive, harms, dryRuns } = verdict;
  if (dryRuns.isAnyRefused && counts.fail === 0) return "fails";
  if (counts.fail > 0) return failsNow(plans) ? "fails" : "failsLater";
  if (mayFail) return "unknown";
  if (doubtCount > 0) return doubtCount === countDeletionGaps(plans) ? "deletionsUnknown" : "unknown";
  if (!isConclusive && counts.notChecked === 0) return "nothingChecked";
  if (Object.values(harms).some((count) => count > 0)) return "harms";
  return outcome === "unchanged" ? "unchanged" : "changes";
}

function failsNow(plans: readonly Plan[]): boolean {
  return (
    plans.some(willUnitFail) ||
    listCountedObjects(plans).some(({ planned }) => planned.action === "fail" && !isDeferred(planned))
  );
}

/** The sentence counts all objects of one apply. A unit that fails as a whole writes none of them. */
function findAfterFailure(plans: readonly Plan[]): string | undefined {
  const [plan, otherPlan] = plans;
  if (plan?.afterFailure === undefined || otherPlan !== undefined || plan.isPartial) return undefined;
  return failsNow(plans) && !willUnitFail(plan) ? plan.afterFailure : undefined;
}

function isPossibleFailure(finding: PlanFinding): boolean {
  return speaksOfThisApply(finding) && finding.verdict !== "failsLater" && verdictsOfFailures.includes(finding.verdict);
}

function speaksOfThisApply({ severity, isDeferred }: PlanFinding): boolean {
  return severity !== "hint" && !isDeferred;
}

export function countDeletionGaps(plans: readonly Plan[]): number {
  return plans.flatMap(({ gaps, objects }) => [
    ...gaps.filter(({ isAboutDeletions }) => isAboutDeletions),
    ...objects.filter(({ action, removal }) => action === "notChecked" && removal !== undefined),
  ]).length;
}

function countOtherErrorsOf({ findings, objects }: Plan): number {
  return objects.reduce((count, planned) => count + countOtherErrors(planned), findings.filter(isError).length);
}

/** Counts the errors of an object that are not on a field of its conflicts. */
export function countOtherErrors({ findings, conflictPaths = [] }: PlannedObject): number {
  return findings.filter((finding) => isError(finding) && !conflictPaths.some((path) => isAboutField(finding, path)))
    .length;
}

function isError({ severity }: PlanFinding): boolean {
  return severity === "error";
}

function countBySeverity(findings: readonly PlanFinding[]): ApplyVerdict["findingCounts"] {
  const counts = { error: 0, warning: 0, information: 0, hint: 0 };
  for (const { severity } of findings) counts[severity]++;
  return counts;
}

/** Memoized, since the editor judges a long file after each keystroke, which leaves most objects as they are. */
const listReportedRows = memoize((planned: PlannedObject) => {
  const findings = planned.findings.filter(speaksOfThisApply);
  return listRows(planned).filter(({ path }) => findings.some((finding) => isAboutField(finding, path)));
});

function countHarms(plans: readonly Plan[]): ApplyVerdict["harms"] {
  const rows = listCountedObjects(plans).flatMap(({ planned }) =>
    planned.findings.length === 0 ? [] : listReportedRows(planned),
  );
  const count = (effect: RowEffect): number => rows.filter((row) => row.effect === effect).length;
  return { undoes: count("undoes"), overwrites: count("overwrites"), "not-arriving": count("not-arriving") };
}

function judgeDryRuns(objects: readonly SentObject[]): ApplyVerdict["dryRuns"] {
  const reports = objects.flatMap(({ verified }) => verified ?? []);
  return {
    isAnyRefused: reports.some(({ accepted }) => accepted === false),
    isAnyMissing: reports.some(({ accepted }) => accepted === undefined),
    isAnyUnanswered: reports.some(({ unreachable }) => unreachable),
  };
}

function isInScope({ action, notChecked }: SentObject): boolean {
  return action !== "outOfScope" && notChecked?.cause !== "other-target";
}

/** A denied request and a missing kubeconfig also count as failed reads. */
function isLiveReadUnanswered({ state }: LiveStatus): boolean {
  return ["denied", "signedOut", "unreachable", "slow", "pending", "off"].includes(state);
}
