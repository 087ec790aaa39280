/**
 * A failure that is caused by the live object, such as an immutable field, does not happen if another unit of the
 * commit deletes that object first.
 */

import { isCertainFailure, isDeferred, markUnknown } from "../../applyPlan/plan/public.ts";
import type { Plan, PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import { deferredApply } from "../../checks/rules/public.ts";
import { startsNothing } from "../../desiredState/deployers/public.ts";
import { createUnitOrder, describeUnitByKind, getObjectIdInPlan } from "./unitOrder.ts";

/**
 * Withdraws each predicted failure that is avoided if another unit deletes the live object first. `runs` hold the
 * deletions that really happen. Returns undefined if there is no such failure.
 */
export function markTransientFailures(
  predictions: readonly PredictedUnit[],
  runs: readonly Plan[],
): readonly PredictedUnit[] | undefined {
  const isCandidate = (object: PlannedObject): boolean =>
    isCertainFailure(object) && object.failsOnlyWhileLive === true;
  if (!runs.some(({ objects }) => objects.some(isCandidate))) return undefined;
  const order = createUnitOrder(runs);
  const marked = predictions.map((prediction, index) => {
    const run = runs[index];
    if (run === undefined || startsNothing(run.decision)) return prediction;
    const objects = prediction.objects.map((object) => {
      const entries = isCandidate(object) ? order.listEntries(getObjectIdInPlan(run, object), run) : [];
      const origin = entries.find(
        ({ unit, planned }) => unit !== run && planned.action === "delete" && !isDeferred(planned),
      )?.unit;
      if (origin === undefined) return object;
      const by = describeUnitByKind(origin);
      const reason = `it fails unless ${by} has deleted the old object by then`;
      const nextStep = "Move it and correct the failure in separate commits";
      return markUnknown(object, { when: "unknown", cause: "fails-while-live", by }, reason, nextStep);
    });
    if (objects.every((object, position) => object === prediction.objects[position])) return prediction;
    const isUnblocked = prediction.decision?.cause === "apply-error" && !objects.some(isCertainFailure);
    return isUnblocked ? withoutStop({ ...prediction, objects }) : { ...prediction, objects };
  });
  return marked.some((prediction, index) => prediction !== predictions[index]) ? marked : undefined;
}

/** Removes the decision that the sync stops at a failing object, since it is no longer known whether that fails. */
function withoutStop({ decision: _, ...unit }: PredictedUnit): PredictedUnit {
  return {
    ...unit,
    objects: unit.objects.map((object) =>
      object.timing?.cause === "sync-stopped" ? { ...object, timing: undefined } : object,
    ),
    findings: unit.findings.filter(({ code }) => code !== deferredApply.code),
  };
}
