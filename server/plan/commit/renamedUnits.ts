/** A unit that is deleted without its objects, while another one takes them over, is only renamed. Neither step needs a finding. */
import type { ObjectKey } from "../../cluster/ports.ts";
import type { Plan, PlannedObject } from "../../model/plan.ts";
import { removesObject } from "../../rules/removesObject.ts";
import { sharedObject } from "../../rules/sharedObject.ts";
import { describeUnit } from "./unitOrder.ts";

export function quietRenamedUnits(plans: readonly Plan[]): readonly Plan[] {
  const getName = ({ kind, name }: ObjectKey): string => `${kind} ${name}`;
  const deletions = plans.flatMap(({ objects }) => objects.filter(({ action, isDeferred }) => action === "delete" && !isDeferred));
  const orphaningNames = new Set(deletions.flatMap(({ object, removal }) => (removal?.cascades === false ? getName(object) : [])));
  const isAdopted = ({ sharedWith }: PlannedObject): boolean => orphaningNames.has(sharedWith ?? "");
  const adoptingPlans = plans.filter(({ objects }) => objects.some(isAdopted));
  if (adoptingPlans.length === 0) return plans;
  const formerNames = new Set(adoptingPlans.flatMap(({ objects }) => objects.filter(isAdopted).map(({ sharedWith }) => sharedWith)));
  const newNames = new Set(adoptingPlans.map(describeUnit));
  // The deletion is reported at the object that takes its place, which may also take the place of others.
  const blamedNames = new Set(
    deletions.flatMap(({ object, removal }) => (removal?.successor && !formerNames.has(getName(object)) ? getName(removal.successor) : [])),
  );
  const quiet = (object: PlannedObject): PlannedObject => {
    const name = getName(object.object);
    const isRenamed = object.removal === undefined ? newNames.has(name) && !blamedNames.has(name) : formerNames.has(name);
    const quietCode = isAdopted(object) ? sharedObject.code : isRenamed ? removesObject.code : undefined;
    return quietCode === undefined ? object : { ...object, findings: object.findings.filter(({ code }) => code !== quietCode) };
  };
  return plans.map((plan) => ({ ...plan, objects: plan.objects.map(quiet) }));
}
