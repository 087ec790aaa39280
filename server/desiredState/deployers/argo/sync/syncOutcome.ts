/** The result of the checks that decide whether an Application's sync starts, and which of its steps run. */

import type { UnitDecision } from "../../deployer.ts";
import type { ApplyStep, StepFinding } from "../../unitRun.ts";
import { isSynced } from "./syncStatus.ts";

/**
 * The decision about a sync, and which of its steps run. A step that does not run counts as stopped if the sync is
 * blocked, and otherwise as left out of the sync.
 */
export interface SyncOutcome {
  readonly decision: UnitDecision | undefined;
  readonly runs: (step: ApplyStep) => boolean;
  readonly findings?: readonly StepFinding[];
  /** Why the deletions that are predicted not to run may still happen. */
  readonly race?: string | undefined;
}

/**
 * Whether the step applies a changed object and fails. Such a step counts as having run even if the sync is blocked, so
 * that the first error does not hide the other errors.
 */
export function isRefused(step: ApplyStep): boolean {
  return step.action === "fail" && !isSynced(step);
}

export function block(
  cause: UnitDecision["cause"],
  reason: string,
  nextStep?: string,
): SyncOutcome & { readonly decision: UnitDecision } {
  return {
    decision: { action: "blocked", verdict: "blocked", cause, reason, ...(nextStep && { nextStep }) },
    runs: isRefused,
  };
}

export function startNothing(
  cause: UnitDecision["cause"],
  verdict: NonNullable<UnitDecision["verdict"]>,
  reason: string,
  nextStep?: string,
): SyncOutcome {
  return { decision: { action: "nothing", verdict, cause, reason, ...(nextStep && { nextStep }) }, runs: () => false };
}
