/**
 * Gives a parent Application its alternative verdict if none of the listed children syncs. Argo CD removes empty values
 * from a child Application only when it syncs that child, so until then the parent stays Synced.
 */
import type { UnitDecision } from "../../repository/deployers/public.ts";
import type { PredictedUnit } from "../../unit/types/public.ts";

export function settleParentsOfRestingUnits(plans: readonly PredictedUnit[]): readonly PredictedUnit[] {
  if (!plans.some(({ decision }) => decision?.ifChildrenRest)) return plans;
  const restingNames = new Set(plans.flatMap((plan) => (rests(plan.decision) ? (plan.unit.deployer?.name ?? []) : [])));
  return plans.map((plan) => {
    const { children, ...alternative } = plan.decision?.ifChildrenRest ?? {};
    if (plan.decision === undefined || !children?.every(({ name }) => restingNames.has(name))) return plan;
    return { ...plan, decision: { ...plan.decision, ...alternative } };
  });
}

/** These causes stop a sync before it is requested. The others, such as a failed dry run, end one that has begun. */
const causesWithoutRequest: readonly UnitDecision["cause"][] = ["comparison-error", "would-empty", "retries-exhausted"];

function rests(decision: UnitDecision | undefined): boolean {
  return (
    decision !== undefined &&
    (decision.action === "nothing" || decision.refusesUnit === true || causesWithoutRequest.includes(decision.cause))
  );
}
