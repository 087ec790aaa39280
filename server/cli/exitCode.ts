/** The exit code of a command that planned its inputs. */

import { countActions, listFindings, listSentObjects, selectUncountedFiles } from "../unit/plan/public.ts";
import type { LiveStatus, Plan, PlanFinding } from "../unit/types/public.ts";
import type { CheckOptions } from "./flags/arguments.ts";
import { type CliEnvironment, exitCodes, type PlanRun } from "./model.ts";
import { printLine } from "./terminal/printable.ts";

/** Prints the problem as an error, and returns the exit code. */
export function failWith(
  { stderr }: Pick<CliEnvironment, "stderr">,
  problem: string,
  exitCode: number = exitCodes.usage,
): number {
  printLine(stderr, `error: ${problem}`);
  return exitCode;
}

/**
 * Chooses the exit code for a run. `willFail` says whether the predicted operation fails; by default, whether an apply
 * fails or a finding reaches `--fail-on`.
 */
export function chooseExitCode(
  { plans, isComplete, changedFiles }: PlanRun,
  options: Pick<CheckOptions, "strict" | "live" | "base" | "failOn">,
  willFail: boolean = reachesFailOnSeverity(plans, options.failOn ?? "error") || hasRefusedDryRun(plans),
): number {
  if (!isComplete || plans.some(({ leftOut }) => leftOut.some(({ broken }) => broken))) return exitCodes.usage;
  const notCheckedCount = countActions(plans).notChecked + selectUncountedFiles(changedFiles).length;
  if (willFail || (options.strict && notCheckedCount > 0)) return exitCodes.findings;
  const objects = listObjectsInScope(plans);
  // A hook, or an object with a generated name, often cannot have a dry run.
  const dryRunReports = objects.flatMap(({ verified, unnamed }) => (unnamed === undefined && verified) || []);
  if (options.strict && dryRunReports.some(({ accepted }) => accepted === undefined)) return exitCodes.findings;
  // With `--live` or `--base`, no cluster is contacted, so no read of it can fail. In other runs, a denied request and
  // a missing kubeconfig also count as failed reads.
  const hasUnansweredRead =
    (options.live ?? options.base) === undefined && objects.some(({ live }) => isLiveReadUnanswered(live));
  return hasUnansweredRead || dryRunReports.some(({ unreachable }) => unreachable)
    ? exitCodes.unreachable
    : exitCodes.clean;
}

function listObjectsInScope(plans: readonly Plan[]): ReturnType<typeof listSentObjects> {
  return listSentObjects(plans).filter(
    ({ action, notChecked }) => action !== "outOfScope" && notChecked?.cause !== "other-target",
  );
}

function hasRefusedDryRun(plans: readonly Plan[]): boolean {
  return listObjectsInScope(plans).some(({ verified }) => verified?.accepted === false);
}

const severities = ["error", "warning", "information", "hint"];

function reachesFailOnSeverity(plans: readonly Plan[], failOn: NonNullable<CheckOptions["failOn"]>): boolean {
  if (failOn === "never") return false;
  const hasFailingObject = plans.some(({ objects }) =>
    objects.some(({ action, isFailureWaived }) => action === "fail" && !isFailureWaived),
  );
  const reachesThreshold = ({ severity, dataLoss }: PlanFinding): boolean =>
    failOn === "data-loss"
      ? severity === "error" || dataLoss === true
      : severities.indexOf(severity) <= severities.indexOf(failOn);
  return hasFailingObject || listFindings(plans).some(reachesThreshold);
}

function isLiveReadUnanswered({ state }: LiveStatus): boolean {
  return ["denied", "signedOut", "unreachable", "slow", "pending", "off"].includes(state);
}
