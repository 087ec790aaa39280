/** How far a sync gets, as the checks of an Application answer it. */

import type { UnitDecision } from "../../deployer.ts";
import type { ApplyStep, StepFinding } from "../../unitRun.ts";
import { isSynced } from "./syncStatus.ts";

/** A decision with the steps that run. The others are stopped if the sync is blocked, and otherwise left out. */
export interface SyncOutcome {
  readonly decision: UnitDecision | undefined;
  readonly runs: (step: ApplyStep) => boolean;
  readonly findings?: readonly StepFinding[];
  /** Says why the deletions that do not run may happen all the same. */
  readonly race?: string | undefined;
}

/** In a blocked sync, a changed object that fails counts as run, so that one error does not hide the next. */
export function isRefused(step: ApplyStep): boolean {
  return step.action === "fail" && !isSynced(step);
}

export function block(cause: UnitDecision["cause"], reason: string, nextStep?: string): SyncOutcome & { readonly decision: UnitDecision } {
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
