/** A failure that only the live object causes does not happen if another unit of the commit deletes that object first. */
import { rewordFinding } from "../../../shared/ownership/finding.ts";
import { groupBy } from "../../common/groupBy.ts";
import { startsNothing } from "../../deployers/deployer.ts";
import type { Plan, PlannedObject } from "../../model/plan.ts";
import { deferredApply } from "../../rules/deferredApply.ts";
import { deferChangesAfterFailure, isCertainFailure, markNotChecked } from "../decision.ts";
import { getObjectId, getObjectIdInPlan } from "./movedObjects.ts";
import { createUnitOrder, describeUnit } from "./unitOrder.ts";

/**
 * Turns such failures into warnings, and their objects into unchecked ones. `resolvedPlans` are the same plans with blocked units and moves
 * resolved, so they hold the deletions that really happen. Undefined if there is no such failure.
 */
export function softenTransientFailures(plans: readonly Plan[], resolvedPlans: readonly Plan[]): readonly Plan[] | undefined {
  const isCandidate = (object: PlannedObject): boolean => isCertainFailure(object) && object.failsOnlyWhileLive === true;
  if (!resolvedPlans.some(({ objects }) => objects.some(isCandidate))) return undefined;
  const order = createUnitOrder(resolvedPlans);
  const deletionsById = groupBy(
    resolvedPlans.flatMap((plan) =>
      plan.objects.flatMap(({ action, isDeferred, object }) => (action === "delete" && !isDeferred ? { plan, object } : [])),
    ),
    ({ object }) => getObjectId(object),
  );
  const softenedPlans = plans.map((plan, index) => {
    const resolvedPlan = resolvedPlans[index];
    if (resolvedPlan === undefined || startsNothing(resolvedPlan.decision)) return plan;
    const objects = plan.objects.map((object) => {
      const deletions = isCandidate(object) ? deletionsById.get(getObjectIdInPlan(plan, object)) : undefined;
      const origin = deletions?.find(({ plan: other }) => other !== resolvedPlan && order.sharesCluster(other, resolvedPlan))?.plan;
      return origin === undefined ? object : softenFailure(object, describeUnit(origin));
    });
    const isSame = objects.every((object, position) => object === plan.objects[position]);
    if (isSame) return plan;
    const isUnblocked = plan.decision?.cause === "apply-error" && !objects.some(isCertainFailure);
    return deferChangesAfterFailure({ ...(isUnblocked ? withoutDecision(plan) : plan), objects: objects.map(undoDeferral) });
  });
  return softenedPlans.some((plan, index) => plan !== plans[index]) ? softenedPlans : undefined;
}

/** Whether the sync gets past the object is not known, so the unit has no verdict. */
function withoutDecision({ decision: _, ...plan }: Plan): Plan {
  return { ...plan, findings: plan.findings.filter(({ code }) => code !== deferredApply.code) };
}

function softenFailure(object: PlannedObject, originName: string): PlannedObject {
  const findings = object.findings.map((finding) =>
    finding.severity === "error"
      ? {
          ...rewordFinding(finding, {
            verdict: "possiblyFails",
            detail: `${finding.detail}. That ends once ${originName} has deleted the old object`,
          }),
          severity: "warning" as const,
        }
      : finding,
  );
  const reason = `it fails unless ${originName} has deleted the old object by then`;
  return markNotChecked({ ...object, findings }, reason, "Move it and correct the failure in separate commits");
}

function undoDeferral({ isDeferred, ...object }: PlannedObject): PlannedObject {
  if (!isDeferred) return object;
  return { ...object, findings: object.findings.map(({ isDeferred: _, ...finding }) => rewordFinding(finding, {})) };
}
