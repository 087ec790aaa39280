/**
 * Reads and records what becomes of a predicted object. Nothing here touches a finding: `toPlan` words them from the
 * fate.
 */
import { type Fate, isChange } from "../../desiredState/deployers/public.ts";
import type { PlannedObject } from "../types/plannedObject.ts";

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

/**
 * Records an object's fate: whether and when a run of its deployer takes the predicted action. Only an object that
 * changes can be deferred to a later apply. An object that is already deferred keeps the cause that was recorded first.
 */
export function withFate(object: PlannedObject, fate: Fate | undefined): PlannedObject {
  if (fate === undefined) return object;
  if (fate.cause === "in-sync") return leaveAlone(object);
  if (fate.cause === "sync-stopped") {
    const when = isChange(object) ? "later" : "never";
    return { ...object, fate: { when, cause: fate.cause }, ...(object.action === "fail" && { isFailureWaived: true }) };
  }
  if (fate.when === "now") return { fate, ...object };
  return fate.when === "later" && (!isChange(object) || isDeferred(object)) ? object : { ...object, fate };
}

/**
 * Updates an object that the deployer considers in sync and so does not send. The object becomes unchanged, unless a
 * later apply would fail on it or would apply an edit that the deployer ignores for now.
 */
function leaveAlone(object: PlannedObject): PlannedObject {
  const fate = { when: "later", cause: "in-sync" } as const;
  if (object.action === "fail") return { ...object, fate, isFailureWaived: true };
  if (object.comparison?.hasIgnoredEdit) return { ...object, fate, ...(object.hook && { action: "unchanged" }) };
  const { restartsPods: _, ...rest } = object;
  const states = rest.states?.before && { states: { ...rest.states, after: rest.states.before } };
  const extent = { conflicts: 0, errors: 0, fields: 0 };
  return { ...rest, ...states, fate: { ...fate, when: "never" }, action: "unchanged", verdict: "unchanged", extent };
}

/** Withdraws the prediction for an object, because it rests on something that is not known. */
export function markUnknown(
  object: PlannedObject,
  fate: Extract<Fate, { when: "unknown" }>,
  reason: string,
  nextStep: string,
): PlannedObject {
  const notChecked = { cause: "unknown-input", reason, nextStep } as const;
  return {
    ...object,
    fate,
    action: "notChecked",
    verdict: "undecided",
    serverMessage: undefined,
    notJudged: [reason],
    notChecked,
  };
}
