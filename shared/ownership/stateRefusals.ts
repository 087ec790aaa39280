/** Changes that the API server rejects because of the state of the live object. */
import { requiresResourceVersion } from "../apply/unconditionalUpdate.ts";
import { type FieldPath, field, fieldPath } from "../fieldpath/pathElement.ts";
import { stringAt, textsAt } from "../fieldpath/value.ts";
import { touchesPlaceholder } from "../manifest/placeholders.ts";
import { isCrd, listCrdVersions } from "./crdMerging.ts";
import { readLastAppliedObject } from "./owners.ts";
import { getCurrentObject, type Snapshot } from "./snapshot.ts";

/** The versions that a CRD manifest drops although objects may still be stored at them. */
export function findRemovedStoredVersions({ object, live, kind, applier }: Snapshot): readonly string[] {
  if (!isCrd(object) || live.state !== "live" || (!applier.decided && !applier.ask)) return [];
  const sent = listCrdVersions(object.value);
  if (sent.length === 0 || sent.some(({ path }) => touchesPlaceholder(object, [...path, field("name")], kind.type))) return [];
  return textsAt(getCurrentObject(live), "status", "storedVersions").filter((stored) => !sent.some(({ name }) => name === stored));
}

/** The finalizers that the manifest adds to an object that is being deleted. */
export function findLateFinalizers({ object, live, kind }: Snapshot): readonly { readonly name: string; readonly path: FieldPath }[] {
  const current = getCurrentObject(live);
  if (stringAt(current, "metadata", "deletionTimestamp") === undefined) return [];
  const present = textsAt(current, "metadata", "finalizers");
  return textsAt(object.value, "metadata", "finalizers").flatMap((name) => {
    const path: FieldPath = [...fieldPath("metadata", "finalizers"), { kind: "value", value: name }];
    return present.includes(name) || touchesPlaceholder(object, path, kind.type) ? [] : [{ name, path }];
  });
}

/**
 * Whether the last client-side apply sent a resourceVersion, as an export has it, for a kind that can't be updated without one. Once the
 * manifest drops it, the patch sets it to null.
 */
export function isResourceVersionPinned({ applier, live, object }: Snapshot): boolean {
  if (!applier.decided || applier.with !== "client-side" || live.state !== "live" || live.stale !== undefined) return false;
  const pinned = stringAt(readLastAppliedObject(live.live), "metadata", "resourceVersion");
  return pinned !== undefined && requiresResourceVersion(object.apiVersion, object.kind);
}

export function clearsResourceVersion(snapshot: Snapshot): boolean {
  return isResourceVersionPinned(snapshot) && !stringAt(snapshot.object.value, "metadata", "resourceVersion");
}
