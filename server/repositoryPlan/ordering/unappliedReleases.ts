/**
 * Handles a HelmRelease whose parent unit does not apply it in this commit. Flux still watches the release's chart, so
 * if the commit changes that chart, the release is upgraded or reinstalled with its live spec.
 */

import { isCertainFailure, isDeferred, willUnitFail } from "../../applyPlan/plan/public.ts";
import type { PredictedUnit } from "../../applyPlan/types/public.ts";
import { type PredictWithLiveSpec, withNote } from "./model.ts";
import { describeUnitByKind, type UnitOrder } from "./unitOrder.ts";

/**
 * Predicts a HelmRelease with its live spec if its parent does not apply it in this commit. Returns undefined for any
 * other unit.
 */
export async function predictUnappliedRelease(
  run: PredictedUnit,
  order: UnitOrder,
  predictWithLiveSpec: PredictWithLiveSpec,
): Promise<PredictedUnit | undefined> {
  const { unit, decision } = run;
  const isHeld = decision?.cause === "waiting" || decision?.cause === "suspended";
  const trigger =
    isHeld && unit.source.kind === "chart" && unit.source.release.identity?.isLocal
      ? order.findTrigger(run)
      : undefined;
  if (trigger?.object.live?.state !== "live" || !(isDeferred(trigger.object) || isCertainFailure(trigger.object)))
    return undefined;
  const prediction = await predictWithLiveSpec(run);
  if (
    prediction === undefined ||
    !(["upgrade", "reinstall"].includes(prediction.decision?.action ?? "") || willUnitFail(prediction))
  )
    return undefined;
  const note = `${describeUnitByKind(run)} is planned with its spec in the cluster, since ${describeUnitByKind(trigger.parent)} does not apply it now`;
  return withNote(prediction, note);
}
