/** Lists the fields of a live object with their field managers, for blame views. */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { type FieldPath, field, fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import type { LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { renameStringDataToData } from "../../../shared/ownership/model/stringData.ts";
import { isAtomicCollection } from "../../../shared/ownership/owners/owners.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { listValueChildren, typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";

/** A leaf field with its field managers. A leaf is a scalar, or a list or map that is atomic or empty. */
export interface OwnedField {
  readonly path: FieldPath;
  readonly value: Value;
  /** The field's owners; empty for defaults and for the object's identity. */
  readonly managers: readonly ManagedFieldsEntry[];
}

/** For a path in a Secret's `stringData`, returns the path in `data` at which the server stores it. */
export function findStoredSecretPath(kind: string, path: FieldPath): FieldPath | undefined {
  return kind === "Secret" && isAtOrBelow(path, fieldPath("stringData"))
    ? [field("data"), ...path.slice(1)]
    : undefined;
}

/**
 * Renames `stringData` to `data` in a Secret's managedFields entries. The server stores the values in `data`, but
 * records their owner under the name that was sent.
 */
export function toStoredEntries(
  kind: string | undefined,
  entries: readonly ManagedFieldsEntry[],
): readonly ManagedFieldsEntry[] {
  return kind === "Secret"
    ? entries.map((entry) => ({ ...entry, fields: renameStringDataToData(entry.fields) }))
    : entries;
}

/** The fields at or below `root`, in the object's order. */
export function* listFieldOwners(
  { object, managedFields }: Pick<LiveObject, "object" | "managedFields">,
  type: SchemaType,
  root: FieldPath = [],
): Generator<OwnedField> {
  const storedEntries = toStoredEntries(stringAt(object, "kind"), managedFields);

  function* visit(path: FieldPath, value: Value, valueType: SchemaType | undefined): Generator<OwnedField> {
    const children = isAtomicCollection(valueType, value) ? [] : listValueChildren(value, valueType);
    if (children.length === 0)
      yield {
        path,
        value,
        managers: managedFields.filter((entry, index) => has((storedEntries[index] ?? entry).fields, path)),
      };
    for (const child of children) yield* visit([...path, child.element], child.value, child.type);
  }

  const value = valueAtPath(object, root, type);
  if (value !== undefined) yield* visit(root, value, typeAtPath(type, root));
}
