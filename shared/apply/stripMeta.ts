/**
 * Fields that are never listed in managedFields, because every write includes them or only the server sets them.
 * Counterpart in Go: managedfields/internal stripmeta.go.
 */
import { fieldPath } from "../fieldpath/pathElement.ts";
import { difference, type FieldSet, setOf } from "../fieldpath/set.ts";

/** Removes exactly these paths from a field set, but not their descendants. */
export function stripMeta(set: FieldSet): FieldSet {
  return difference(set, stripped);
}

const stripped: FieldSet = setOf(
  fieldPath("apiVersion"),
  fieldPath("kind"),
  fieldPath("metadata"),
  ...["name", "namespace", "creationTimestamp", "selfLink", "uid", "clusterName", "generation", "managedFields", "resourceVersion"].map(
    (name) => fieldPath("metadata", name),
  ),
);
