/**
 * Gives a gap to a unit that starts only once a changed object of a dependency is healthy. The dependency's own plan
 * needs none: it has applied and pruned before its health checks run.
 */

import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { addUnpredictedGaps, isDeferred } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { getObjectId, isChange, mayStayUnhealthy, startsNothing } from "../../desiredState/deployers/public.ts";
import { describeUnitByKind, getObjectIdInPlan, getUnitOrdering, type UnitOrder } from "./unitOrder.ts";

export function reportAwaitedHealth(run: PredictedUnit, order: UnitOrder): PredictedUnit {
  if (startsNothing(run.decision) || !run.objects.some(isChange)) return run;
  const conditions = order.listDependencies(run).flatMap((dependency) => {
    const awaited = findAwaitedChange(dependency);
    if (awaited === undefined) return [];
    return `it starts only if ${formatObjectKey(awaited.object)} of ${describeUnitByKind(dependency)} becomes healthy`;
  });
  return addUnpredictedGaps(run, conditions);
}

function findAwaitedChange(plan: Plan): PlannedObject | undefined {
  const ordering = getUnitOrdering(plan.unit);
  const awaited = ordering?.awaitsOwnObjects ? "all" : (ordering?.awaitedObjects ?? []);
  const isAwaited = (planned: PlannedObject): boolean =>
    awaited === "all" || awaited.some((key) => getObjectId(key) === getObjectIdInPlan(plan, planned));
  return plan.objects.find((planned) => isAwaited(planned) && mayStayUnhealthy(planned) && !isDeferred(planned));
}
