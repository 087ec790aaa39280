/** Changes that the API server rejects because of the state of the live object. */
import { requiresResourceVersion } from "../../../apply/unconditionalUpdate.ts";
import { type FieldPath, field, fieldPath } from "../../../fieldpath/pathElement.ts";
import { stringAt, stringsAt } from "../../../fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../manifest/placeholders.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../model/snapshot.ts";
import { readLastAppliedObject } from "../../owners/owners.ts";
import { isCrdType, listCrdVersions } from "../crdMerging.ts";

/** The versions that a CRD manifest drops although objects may still be stored at them. */
export function findRemovedStoredVersions({ object, live, kind, applier }: Snapshot): readonly string[] {
  if (!isCrdType(object) || live.state !== "live" || (!applier.decided && !applier.ask)) return [];
  const manifestVersions = listCrdVersions(object.value);
  if (
    manifestVersions.length === 0 ||
    manifestVersions.some(({ path }) => hasPlaceholderAtOrBelow(object, [...path, field("name")], kind.type))
  )
    return [];
  return stringsAt(getUpToDateLiveObject(live), "status", "storedVersions").filter(
    (storedVersion) => !manifestVersions.some(({ name }) => name === storedVersion),
  );
}

/** The finalizers that the manifest adds to an object that is being deleted. */
export function findFinalizersAddedWhileDeleting({
  object,
  live,
  kind,
}: Snapshot): readonly { readonly name: string; readonly path: FieldPath }[] {
  const liveObject = getUpToDateLiveObject(live);
  if (stringAt(liveObject, "metadata", "deletionTimestamp") === undefined) return [];
  const liveFinalizers = stringsAt(liveObject, "metadata", "finalizers");
  return stringsAt(object.value, "metadata", "finalizers").flatMap((name) => {
    const path: FieldPath = [...fieldPath("metadata", "finalizers"), { kind: "value", value: name }];
    return liveFinalizers.includes(name) || hasPlaceholderAtOrBelow(object, path, kind.type) ? [] : [{ name, path }];
  });
}

/**
 * Whether the last-applied annotation contains a resourceVersion (as it does after applying an exported object) and the
 * kind cannot be updated without one. If the manifest then drops the field, kubectl's patch sets it to null.
 */
export function lastAppliedPinsResourceVersion({ applier, live, object }: Snapshot): boolean {
  if (!applier.decided || applier.with !== "client-side" || live.state !== "live" || live.stale !== undefined)
    return false;
  const lastAppliedVersion = stringAt(readLastAppliedObject(live.live), "metadata", "resourceVersion");
  return lastAppliedVersion !== undefined && requiresResourceVersion(object.apiVersion, object.kind);
}

export function patchClearsResourceVersion(snapshot: Snapshot): boolean {
  return lastAppliedPinsResourceVersion(snapshot) && !stringAt(snapshot.object.value, "metadata", "resourceVersion");
}
