/** Decides what leaving a field to a controller means for the file. */

import { equalValues } from "../../fieldpath/compare.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { hasChildren, isMap, type Value } from "../../fieldpath/value.ts";
import { valueAtPath } from "../../typed/atPath.ts";
import { getUpToDateLiveObject, type Snapshot } from "../model/snapshot.ts";
import { classifyManager, type ManagerEntry, type RoleContext } from "../owners/roles.ts";
import { isEditedByUser } from "../prediction/history/mergeBase.ts";

/** Whether there are managers, and each is known to be a controller. */
export function areControllers(context: RoleContext, managers: readonly ManagerEntry[]): boolean {
  return (
    managers.length > 0 &&
    managers
      .map((owner) => classifyManager(context, owner))
      .every(({ role, isGuess }) => role === "controller" && !isGuess)
  );
}

export function includesAutoscaler(context: RoleContext, managers: readonly ManagerEntry[]): boolean {
  return managers.some((owner) => classifyManager(context, owner).kind === "autoscaler");
}

/** Whether an autoscaler targets the object, or is among the managers of its replicas. */
export function isAutoscaled(snapshot: Snapshot, replicasManagers: readonly ManagerEntry[]): boolean {
  return snapshot.scalerName !== undefined || includesAutoscaler(snapshot, replicasManagers);
}

/**
 * Whether the list or map at `path` has items that must stay in the manifest. If the field were removed from the
 * manifest and left to its controller, a new cluster would lack those items.
 */
export function hasItemsToKeep(snapshot: Snapshot, path: FieldPath): boolean {
  const { object, live, kind } = snapshot;
  const sent = valueAtPath(object.value, path, kind.type);
  const liveValue = valueAtPath(getUpToDateLiveObject(live), path, kind.type);
  return hasChildren(sent) && (!isReplacedMap(sent, liveValue) || isEditedByUser(snapshot, path));
}

/**
 * Whether a controller has replaced a flat map of the manifest: the live map shares a key with the manifest's map, but
 * has none of its values. Flagger does this to a Service's selector.
 */
function isReplacedMap(sent: Value | undefined, live: Value | undefined): boolean {
  if (!isMap(sent) || !isMap(live) || ![...sent.keys()].some((key) => live.has(key))) return false;
  return [...sent].every(([key, value]) => !hasChildren(value) && !equalValues(value, live.get(key) ?? null));
}

/** Whether a map's key identifies one revision or instance, as the hash does that Argo Rollouts adds to a selector. */
export function isInstanceKey(key: string): boolean {
  return /hash|uid$/.test(key);
}
