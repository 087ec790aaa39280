/** The exit code of a command that planned its inputs. */

import { type ApplyVerdict, getRunVerdict } from "../applyPlan/plan/public.ts";
import type { CheckOptions } from "./flags/arguments.ts";
import { type CliEnvironment, exitCodes, type PlanRun } from "./model.ts";
import { printLine } from "./terminal/printable.ts";

const defaultFailOn = "data-loss";

export function failsOnLoss({ failOn = defaultFailOn }: Pick<CheckOptions, "failOn">): boolean {
  return failOn !== "error" && failOn !== "never";
}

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
  run: PlanRun,
  options: Pick<CheckOptions, "strict" | "live" | "base" | "failOn">,
  willFail: boolean = failsCheck(getRunVerdict(run), options.failOn ?? defaultFailOn),
): number {
  const { hasInvalidInput, uncheckedCount, hasFailedRead, dryRuns } = getRunVerdict(run);
  if (hasInvalidInput) return exitCodes.usage;
  if (willFail || (options.strict && (uncheckedCount > 0 || dryRuns.isAnyMissing))) return exitCodes.findings;
  // With `--live` or `--base`, no cluster is contacted, so no read of it can fail.
  const usesCluster = (options.live ?? options.base) === undefined;
  return (usesCluster && hasFailedRead) || dryRuns.isAnyUnanswered ? exitCodes.unreachable : exitCodes.clean;
}

const severities = ["error", "warning", "information", "hint"] as const;

function failsCheck(verdict: ApplyVerdict, failOn: NonNullable<CheckOptions["failOn"]>): boolean {
  const { dryRuns, hasUnwaivedFailure, loss, findingCounts } = verdict;
  if (dryRuns.isAnyRefused) return true;
  if (failOn === "never") return false;
  if (hasUnwaivedFailure || (loss !== undefined && failsOnLoss({ failOn }))) return true;
  if (failOn === "data-loss") return findingCounts.error > 0;
  return severities.slice(0, severities.indexOf(failOn) + 1).some((severity) => findingCounts[severity] > 0);
}
