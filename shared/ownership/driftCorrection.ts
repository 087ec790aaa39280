/** What helm-controller does about drift while no upgrade starts: it patches the changed fields back, except the ignored ones. */
import { predictUpdate } from "../apply/predictUpdate.ts";
import { fieldSetFromPaths } from "../fieldpath/set.ts";
import type { Value } from "../fieldpath/value.ts";
import { copyFieldsFromLive, findIgnoredField, listIgnoredPaths } from "./ignoredFields.ts";
import { listOverwrittenFields } from "./predict.ts";
import type { LiveObject, Snapshot } from "./snapshot.ts";

/** Whether another manager changed a field that the deployer restores without an upgrade. */
export function hasCorrectedDrift(snapshot: Snapshot): boolean {
  if (snapshot.policy?.correctsDrift !== true || snapshot.policy.pauseReason !== "no upgrade") return false;
  return listOverwrittenFields(snapshot).some(({ path }) => findIgnoredField(snapshot, path) === undefined);
}

/** The object after the correction, given the one that an upgrade would leave. Undefined if there is no correction. */
export function predictDriftCorrection(snapshot: Snapshot, upgradedObject: Value): Omit<LiveObject, "problems"> | undefined {
  const { live, kind, applier } = snapshot;
  if (live.state !== "live" || !applier.decided || !hasCorrectedDrift(snapshot)) return undefined;
  const { type, resetFields } = kind;
  const object = copyFieldsFromLive(upgradedObject, live.live.object, fieldSetFromPaths(listIgnoredPaths(snapshot)), type);
  return {
    object,
    managedFields: predictUpdate({ live: live.live, object, type, manager: applier.manager, subresource: "", resetFields }),
  };
}
