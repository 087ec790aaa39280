/** Reads and records what becomes of a predicted object. Nothing here touches a finding: `toPlan` words them from the fate. */
import type { Fate, PlannedObject } from "../model/plan.ts";

/** Whether only a later apply takes the object's action. */
export function isDeferred({ fate }: PlannedObject): boolean {
  return fate?.when === "later";
}

/** Whether a race decides if the object is deleted or replaced. */
export function isUncertain({ fate }: PlannedObject): boolean {
  return fate?.when === "maybe";
}

/** Whether the object's failure is certain enough to stop other changes. */
export function isCertainFailure(object: PlannedObject): boolean {
  return object.action === "fail" && !object.isFailureWaived && !isDeferred(object);
}

export function isChange({ action }: PlannedObject): boolean {
  return ["create", "update", "replace", "delete", "fail"].includes(action);
}

/** Leaves a change to a later apply. One that waits already keeps its cause. */
export function deferChange(object: PlannedObject, cause: Extract<Fate, { when: "later" }>["cause"]): PlannedObject {
  return isChange(object) && !isDeferred(object) ? { ...object, fate: { when: "later", cause } } : object;
}

/** Marks a deletion or replacement as one that may not happen. `condition` says on what that depends. */
export function markUncertain(object: PlannedObject, condition: string): PlannedObject {
  return { ...object, fate: { when: "maybe", cause: "race", condition } };
}

/** Withdraws the prediction for an object, because it rests on something that is not known. */
export function markUnknown(
  object: PlannedObject,
  fate: Extract<Fate, { when: "unknown" }>,
  reason: string,
  nextStep: string,
): PlannedObject {
  const notChecked = { cause: "unknown-input", reason, nextStep } as const;
  return { ...object, fate, action: "notChecked", verdict: "undecided", serverMessage: undefined, notJudged: [reason], notChecked };
}
