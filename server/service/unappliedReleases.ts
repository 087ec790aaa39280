/**
 * A release whose own object is not applied now still follows its chart. If the commit changes that chart, the release is upgraded or
 * reinstalled with the spec that the cluster has.
 */
import { type Value, valueAt } from "../../shared/fieldpath/value.ts";
import type { Plan } from "../model/plan.ts";
import { createUnitOrder, describeUnit } from "../plan/commit/unitOrder.ts";
import { isCertainFailure } from "../plan/decision.ts";
import { willUnitFail } from "../plan/summary.ts";

export interface LiveSpecPlanner {
  fetchLiveController(plan: Plan): Promise<Value | undefined>;
  /** Plans the unit at this position again, with another spec. */
  planWithSpec(index: number, spec: Value): Promise<Plan | undefined>;
}

/** Returns the new plans of such releases by unit ID. `plans` have their blocked units resolved. */
export async function planUnappliedReleases(plans: readonly Plan[], planner: LiveSpecPlanner): Promise<ReadonlyMap<string, Plan>> {
  const plansByUnitId = new Map<string, Plan>();
  const isCandidate = ({ unit: { source }, decision }: Plan): boolean =>
    (decision?.cause === "waiting" || decision?.cause === "suspended") &&
    source.kind === "chart" &&
    source.release.identity?.isLocal === true;
  if (!plans.some(isCandidate)) return plansByUnitId;
  const order = createUnitOrder(plans);
  for (const [index, plan] of plans.entries()) {
    const trigger = isCandidate(plan) ? order.findTrigger(plan) : undefined;
    if (trigger?.object.live?.state !== "live" || !(trigger.object.isDeferred || isCertainFailure(trigger.object))) continue;
    const spec = valueAt(await planner.fetchLiveController(plan), "spec");
    const livePlan = spec === undefined ? undefined : await planner.planWithSpec(index, spec);
    if (livePlan === undefined || !(["upgrade", "reinstall"].includes(livePlan.decision?.action ?? "") || willUnitFail(livePlan))) continue;
    const note = `${describeUnit(plan)} is planned with its spec in the cluster, since ${describeUnit(trigger.parent)} does not apply it now`;
    plansByUnitId.set(plan.unit.id, { ...livePlan, notes: [...(livePlan.notes ?? []), note] });
  }
  return plansByUnitId;
}
