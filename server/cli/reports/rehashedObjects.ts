/**
 * kustomize names a generated object after its content, so an edit creates one and deletes another. A reviewer wants to
 * see the edit.
 */

import { asMap, isMap, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { groupBy } from "../../../shared/util/collections.ts";
import type { PlannedObject } from "../../applyPlan/types/public.ts";
import { getIdentityWithoutHash } from "../../desiredState/deployers/public.ts";

const trackingKeyPattern = /^(?:kustomize\.toolkit\.fluxcd\.io\/name(?:space)?|argocd\.argoproj\.io\/tracking-id)$/;

/**
 * Merges the deletion and the creation of a generated object whose name hash changed into one update. The update's diff
 * shows the old and the new name.
 */
export function mergeRehashedObjects(objects: readonly PlannedObject[]): readonly PlannedObject[] {
  const groups = groupBy(objects, ({ object }) => `${object.namespace} ${getIdentityWithoutHash(object)}`);
  return [...groups.values()].flatMap((group): readonly PlannedObject[] => {
    const created = group.find(({ action }) => action === "create");
    const deleted = group.find(({ action }) => action === "delete");
    const before = deleted?.states?.before;
    const states = created?.states;
    if (group.length > 2 || !created || !before || !states?.after || created.object.name === deleted?.object.name)
      return group;
    const toState = (object: Value) => ({ object: withoutTracking(object), managedFields: [] });
    return [
      {
        ...created,
        action: "update",
        states: { ...states, before: toState(before.object), after: toState(states.after.object) },
      },
    ];
  });
}

/** Removes Flux's and Argo CD's tracking metadata, which the deleted object has and the predicted new one lacks. */
function withoutTracking(object: Value): Value {
  const metadata = [...asMap(valueAt(object, "metadata") ?? null)]
    .map(
      ([name, value]) =>
        [name, isMap(value) ? new Map([...value].filter(([key]) => !trackingKeyPattern.test(key))) : value] as const,
    )
    .filter(([, value]) => !isMap(value) || value.size > 0);
  return new Map(asMap(object)).set("metadata", new Map(metadata));
}
