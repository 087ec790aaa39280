/**
 * A unit that is deleted without its objects, while another one takes them over, is only renamed. Neither step needs a
 * finding.
 */

import { isDeferred } from "../../applyPlan/plan/public.ts";
import type { PlannedObject, PredictedUnit } from "../../applyPlan/types/public.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { describeUnitByKind } from "./unitOrder.ts";

export function markRenamedUnits(plans: readonly PredictedUnit[]): readonly PredictedUnit[] {
  const getName = ({ kind, name }: ObjectKey): string => `${kind} ${name}`;
  const deletions = plans.flatMap(({ objects }) =>
    objects.filter((object) => object.action === "delete" && !isDeferred(object)),
  );
  const orphaningNames = new Set(
    deletions.flatMap(({ object, removal }) => (removal?.cascades === false ? getName(object) : [])),
  );
  const isAdopted = ({ sharedWith }: PlannedObject): boolean => orphaningNames.has(sharedWith ?? "");
  const adoptingPlans = plans.filter(({ objects }) => objects.some(isAdopted));
  if (adoptingPlans.length === 0) return plans;
  const formerNames = new Set(
    adoptingPlans.flatMap(({ objects }) => objects.filter(isAdopted).map(({ sharedWith }) => sharedWith)),
  );
  const newNames = new Set(adoptingPlans.map(describeUnitByKind));
  // The finding about a deleted object is attached to the object that replaces it. If a renamed object also replaces an
  // object that is really deleted, the renamed object must keep that finding.
  const blamedNames = new Set(
    deletions.flatMap(({ object, removal }) =>
      removal?.successor && !formerNames.has(getName(object)) ? getName(removal.successor) : [],
    ),
  );
  const mark = (object: PlannedObject): PlannedObject => {
    const name = getName(object.object);
    const isRenamed =
      object.removal === undefined ? newNames.has(name) && !blamedNames.has(name) : formerNames.has(name);
    const role = isAdopted(object) ? "arrives" : isRenamed ? "renamed" : undefined;
    return role === undefined ? object : { ...object, handover: { role } };
  };
  return plans.map((plan) => ({ ...plan, objects: plan.objects.map(mark) }));
}
