/**
 * Replaces a parent Application's verdict with the one in `ifChildrenRest` if none of the child Applications listed
 * there will sync. Argo CD removes empty values from a child Application only when it syncs that child, so until then
 * the parent stays Synced.
 */

import type { PredictedUnit } from "../../applyPlan/types/public.ts";
import type { UnitDecision } from "../../desiredState/deployers/public.ts";

export function settleParentsOfRestingUnits(plans: readonly PredictedUnit[]): readonly PredictedUnit[] {
  if (!plans.some(({ decision }) => decision?.ifChildrenRest)) return plans;
  const restingNames = new Set(plans.flatMap((plan) => (rests(plan.decision) ? (plan.unit.deployer?.name ?? []) : [])));
  return plans.map((plan) => {
    const { children, ...alternative } = plan.decision?.ifChildrenRest ?? {};
    if (plan.decision === undefined || !children?.every(({ name }) => restingNames.has(name))) return plan;
    return { ...plan, decision: { ...plan.decision, ...alternative } };
  });
}

/**
 * The causes that prevent a sync from being requested at all. Other causes, such as a failed dry run, end a sync that
 * has already begun.
 */
const causesWithoutRequest: readonly UnitDecision["cause"][] = ["comparison-error", "would-empty", "retries-exhausted"];

function rests(decision: UnitDecision | undefined): boolean {
  return (
    decision !== undefined &&
    (decision.action === "nothing" || decision.refusesUnit === true || causesWithoutRequest.includes(decision.cause))
  );
}
