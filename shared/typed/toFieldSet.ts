/**
 * Computes the fields that a value sets, which are the fields that applying it would own.
 * Invariant: leaves (scalars, and atomic lists and maps) are members of the set. List items and undeclared map keys are
 * members, in addition to their descendants. A declared field that has children is not itself a member.
 * Counterpart in Go: typed `toFieldSetWalker`.
 */
import { field, type PathElement } from "../fieldpath/pathElement.ts";
import { emptySet, type FieldSet } from "../fieldpath/set.ts";
import { FieldSetBuilder } from "../fieldpath/setBuilder.ts";
import type { Value, ValueList, ValueMap } from "../fieldpath/value.ts";
import type { ListType, MapType, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef, selectTypeMatchingValue } from "../schema/resolve.ts";
import { identifyListItems, isUnidentifiableItem } from "./listItem.ts";

/** Like `toFieldSet`, but skips validation, for a value that is known to be valid for its type. */
export function computeFieldSet(value: Value, { schema, type }: SchemaType): FieldSet {
  return collectDescendantFields(value, type, schema) ?? emptySet;
}

/** The field set of a value's descendants; undefined for a leaf. */
function collectDescendantFields(value: Value, ref: TypeRef, schema: Schema): FieldSet | undefined {
  const atom = resolveTypeRef(schema, ref);
  const shape = atom && selectTypeMatchingValue(atom, value);
  if (shape?.kind === "map" && shape.map.relationship !== "atomic") {
    return value instanceof Map ? collectMapFields(value, shape.map, schema) : emptySet;
  }
  if (shape?.kind === "list" && shape.list.relationship !== "atomic") {
    return Array.isArray(value) ? collectListFields(value, shape.list, schema) : emptySet;
  }
  return undefined;
}

function collectMapFields(value: ValueMap, map: MapType, schema: Schema): FieldSet {
  const builder = new FieldSetBuilder();
  for (const [key, child] of value) {
    const element = field(key);
    const set = collectDescendantFields(child, findValueTypeForKey(map, key) ?? {}, schema);
    if (set === undefined || isNullOrEmptyMap(child) || !map.fields.has(key)) builder.addMember(element);
    if (set !== undefined) builder.addChild(element, set);
  }
  return builder.build();
}

/** A sentinel for unidentifiable items, which pruning can leave behind, so that the list does not count as empty. */
const unidentifiedItemSentinel: PathElement = { kind: "value", value: null };

/**
 * Collects the fields of an associative list. Items with duplicate keys become one member, under the second item's path
 * element, and their contents are unowned.
 */
function collectListFields(value: ValueList, list: ListType, schema: Schema): FieldSet {
  const builder = new FieldSetBuilder();
  const firstItemsById = new Map<
    string,
    { readonly element: PathElement; readonly item: Value; readonly isDuplicated: boolean }
  >();
  for (const [index, elementResult] of identifyListItems(value, list, schema).entries()) {
    if (isUnidentifiableItem(elementResult)) {
      if (list.relationship === "associative") builder.addMember(unidentifiedItemSentinel);
      continue;
    }
    const earlierItem = firstItemsById.get(elementResult.id);
    if (earlierItem === undefined)
      firstItemsById.set(elementResult.id, {
        element: elementResult.element,
        item: value[index] ?? null,
        isDuplicated: false,
      });
    else if (!earlierItem.isDuplicated)
      firstItemsById.set(elementResult.id, { ...earlierItem, element: elementResult.element, isDuplicated: true });
  }
  for (const { element, item, isDuplicated } of firstItemsById.values()) {
    builder.addMember(element);
    const set = isDuplicated ? undefined : collectDescendantFields(item, list.element, schema);
    if (set !== undefined) builder.addChild(element, set);
  }
  return builder.build();
}

function isNullOrEmptyMap(value: Value): boolean {
  return value === null || (value instanceof Map && value.size === 0);
}
