/**
 * Fields that are never listed in managedFields, because every write includes them or only the server sets them.
 * Counterpart in Go: managedfields/internal stripmeta.go.
 */
import { fieldPath } from "../fieldpath/pathElement.ts";
import { createFieldSet, difference, type FieldSet } from "../fieldpath/set.ts";

/**
 * Removes apiVersion, kind and the untracked metadata fields from a field set. Descendants of the removed paths stay.
 */
export function stripMeta(set: FieldSet): FieldSet {
  return difference(set, untrackedMetaFields);
}

const untrackedMetaFields: FieldSet = createFieldSet(
  fieldPath("apiVersion"),
  fieldPath("kind"),
  fieldPath("metadata"),
  ...[
    "name",
    "namespace",
    "creationTimestamp",
    "selfLink",
    "uid",
    "clusterName",
    "generation",
    "managedFields",
    "resourceVersion",
  ].map((name) => fieldPath("metadata", name)),
);

/** The fields that name an object. No manager owns them. */
export const identityFields: FieldSet = createFieldSet(
  fieldPath("apiVersion"),
  fieldPath("kind"),
  fieldPath("metadata", "name"),
  fieldPath("metadata", "namespace"),
);
