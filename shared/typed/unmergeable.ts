/**
 * Detects lists that are neither atomic nor associative. Their items have no identity, so Go cannot compare or merge
 * them unless they are empty. Only hand-written schemas have such lists, so these checks are skipped for all other
 * schemas.
 *
 * Invariant: each schema is scanned for such lists only once.
 *
 * Counterpart in Go: typed `merge.go` and `compare.go`, which do not support this list relationship.
 */

import type { Value } from "../fieldpath/value.ts";
import type { Atom, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef, selectTypeMatchingValue } from "../schema/resolve.ts";
import { memoize } from "../util/collections.ts";
import { groupItemsByPathElement } from "./listItem.ts";

/** Whether values of the type may hold unmergeable lists. */
export function mayHoldUnmergeableList({ schema, type }: SchemaType): boolean {
  return hasUnmergeableType(schema) || refDeclaresUnmergeableList(type);
}

/** Whether comparing the value would reach a non-empty, unmergeable list. */
export function holdsUnmergeableList(value: Value, { schema, type }: SchemaType): boolean {
  return containsUnmergeableList(value, type, schema);
}

const hasUnmergeableType = memoize(({ types }: Schema): boolean => [...types.values()].some(declaresUnmergeableList));

function declaresUnmergeableList({ list, map }: Atom): boolean {
  if (list?.relationship === "separable" || (list !== undefined && refDeclaresUnmergeableList(list.element)))
    return true;
  if (map === undefined) return false;
  return (
    (map.element !== undefined && refDeclaresUnmergeableList(map.element)) ||
    [...map.fields.values()].some((field) => refDeclaresUnmergeableList(field.type))
  );
}

/**
 * Whether a type reference may declare an unmergeable list. A "separable" reference can also be a map; that false
 * positive only costs time.
 */
function refDeclaresUnmergeableList({ relationship, inlined }: TypeRef): boolean {
  return relationship === "separable" || (inlined !== undefined && declaresUnmergeableList(inlined));
}

function containsUnmergeableList(value: Value, ref: TypeRef, schema: Schema): boolean {
  const atom = resolveTypeRef(schema, ref);
  const shape = atom && selectTypeMatchingValue(atom, value);
  if (shape?.kind === "map" && value instanceof Map) {
    const { map } = shape;
    return (
      map.relationship !== "atomic" &&
      [...value].some(([key, child]) => containsUnmergeableList(child, findValueTypeForKey(map, key) ?? {}, schema))
    );
  }
  if (shape?.kind !== "list" || !Array.isArray(value)) return false;
  const { list } = shape;
  if (list.relationship !== "associative") return list.relationship === "separable" && value.length > 0;
  // Items with duplicate keys are compared as a whole.
  return [...groupItemsByPathElement(value, list, schema).values()].some(
    ({ items }) => items.length === 1 && containsUnmergeableList(items[0] ?? null, list.element, schema),
  );
}
