/** The object from which a controller generates another one. */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { fieldPath } from "../../../fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../fieldpath/set.ts";
import { listAt, stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import type { OriginSource, ValueOrigin } from "../../model/origin.ts";
import type { LiveObject } from "../../model/snapshot.ts";
import { hasCreatedObject, holdsMostFields } from "../roleEvidence.ts";
import type { ManagerClassification } from "../roles.ts";

export function findControllerReference(object: Value | undefined): Value | undefined {
  return listAt(object, "metadata", "ownerReferences").find((reference) => valueAt(reference, "controller") === true);
}

/**
 * Undefined unless the entry wrote both a controlling owner reference and the object itself. A controller that only
 * adopts an object does not make its values from the owner.
 */
export function readOwnerOrigin(
  live: LiveObject,
  entry: ManagedFieldsEntry,
  { role }: ManagerClassification,
): ValueOrigin | undefined {
  const { object } = live;
  const reference = findControllerReference(object);
  if (reference === undefined || role !== "controller" || lifetimeOwnerKinds.has(stringAt(reference, "kind") ?? ""))
    return undefined;
  if (!hasAtOrBelow(entry.fields, fieldPath("metadata", "ownerReferences"))) return undefined;
  if (!hasCreatedObject(entry, live) && !holdsMostFields(entry, live)) return undefined;
  const at = stringAt(object, "kind") === "Pod" ? "replacement" : "change";
  return {
    kind: "owningResource",
    entry,
    source: { ...findObjectToEdit(object, reference), isController: true },
    undo: { isCertain: at === "replacement", at },
  };
}

/** An owner of these kinds only limits an object's lifetime, as a Node does for a static pod. It has no template. */
const lifetimeOwnerKinds: ReadonlySet<string> = new Set(["Node", "Namespace", "Pod"]);

/** Returns the owner that a reference names, or the Deployment if that owner is one of its ReplicaSets. */
export function findObjectToEdit(object: Value | undefined, reference: Value): OriginSource {
  const kind = stringAt(reference, "kind") ?? "";
  const name = stringAt(reference, "name") ?? "";
  // A ReplicaSet is named `<Deployment name>-<pod-template-hash>`, so removing the hash gives the Deployment's name.
  const hashSuffix = `-${stringAt(object, "metadata", "labels", "pod-template-hash") ?? ""}`;
  return kind === "ReplicaSet" && name.endsWith(hashSuffix)
    ? { kind: "Deployment", name: name.slice(0, -hashSuffix.length) }
    : { kind, name };
}
