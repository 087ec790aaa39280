/**
 * Reads and records what becomes of a predicted object. Nothing here touches a finding: `toPlan` words them from the
 * timing.
 */
import { type ApplyTiming, isChange } from "../../desiredState/deployers/public.ts";
import type { PlannedObject } from "../types/plannedObject.ts";

/** Whether only a later apply takes the object's action. */
export function isDeferred({ timing }: PlannedObject): boolean {
  return timing?.when === "later";
}

/** Whether a race decides if the object is deleted or replaced. */
export function isUncertain({ timing }: PlannedObject): boolean {
  return timing?.when === "maybe";
}

/** Whether the object's failure is certain enough to stop other changes. */
export function isCertainFailure(object: PlannedObject): boolean {
  return object.action === "fail" && !object.isFailureWaived && !isDeferred(object);
}

/**
 * Records an object's timing: whether and when a run of its deployer takes the predicted action. Only an object that
 * changes can be deferred to a later apply. An object that is already deferred keeps the cause that was recorded first.
 */
export function withTiming(object: PlannedObject, timing: ApplyTiming | undefined): PlannedObject {
  if (timing === undefined) return object;
  if (timing.cause === "in-sync") return leaveAlone(object);
  if (timing.cause === "sync-stopped") {
    const when = isChange(object) ? "later" : "never";
    return {
      ...object,
      timing: { when, cause: timing.cause },
      ...(object.action === "fail" && { isFailureWaived: true }),
    };
  }
  if (timing.when === "now") return { timing, ...object };
  return timing.when === "later" && (!isChange(object) || isDeferred(object)) ? object : { ...object, timing };
}

/**
 * Updates an object that the deployer considers in sync and so does not send. The object becomes unchanged, unless a
 * later apply would fail on it or would apply an edit that the deployer ignores for now.
 */
function leaveAlone(object: PlannedObject): PlannedObject {
  const timing = { when: "later", cause: "in-sync" } as const;
  if (object.action === "fail") return { ...object, timing, isFailureWaived: true };
  if (object.comparison?.hasIgnoredEdit) return { ...object, timing, ...(object.hook && { action: "unchanged" }) };
  const { restartsPods: _, ...rest } = object;
  const states = rest.states?.before && { states: { ...rest.states, after: rest.states.before } };
  const extent = { conflicts: 0, errors: 0, fields: 0 };
  return {
    ...rest,
    ...states,
    timing: { ...timing, when: "never" },
    action: "unchanged",
    verdict: "unchanged",
    extent,
  };
}

/** Withdraws the prediction for an object, because it rests on something that is not known. */
export function markUnknown(
  object: PlannedObject,
  timing: Extract<ApplyTiming, { when: "unknown" }>,
  reason: string,
  nextStep: string,
): PlannedObject {
  const notChecked = { cause: "unknown-input", reason, nextStep } as const;
  return {
    ...object,
    timing,
    action: "notChecked",
    verdict: "undecided",
    serverMessage: undefined,
    notJudged: [reason],
    notChecked,
  };
}
