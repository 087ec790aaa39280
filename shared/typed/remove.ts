/**
 * Removes the fields of a set from a value, or extracts only those fields.
 * Invariant: only granular containers are entered. A container that loses its last entry becomes null, and so does an atomic or empty one
 * that the set reaches into. Values that lose nothing are returned as they are.
 * Counterpart in Go: typed `removingWalker` (remove.go) of structured-merge-diff v6.4.2.
 */
import { type FieldPath, field } from "../fieldpath/pathElement.ts";
import { childAt, type FieldSet, fieldSetFromPaths, has, hasMember, iteratePaths, union } from "../fieldpath/set.ts";
import type { Value, ValueList, ValueMap } from "../fieldpath/value.ts";
import type { ListType, MapType, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef, selectTypeMatchingValue } from "../schema/resolve.ts";
import { identifyListItems, isUnidentifiableItem } from "./listItem.ts";
import { computeFieldSet } from "./toFieldSet.ts";

/** Returns the value without the fields in the set and their descendants. */
export function removeItems(value: Value, set: FieldSet, { schema, type }: SchemaType): Value {
  return removeOrExtractInValue(value, set, type, schema, removalStrategy);
}

/** Returns only the fields of the value that are in the set. With `withKeys`, list items also keep their merge keys. */
export function extractItems(value: Value, set: FieldSet, type: SchemaType, withKeys: boolean): Value {
  const fieldsToExtract = withKeys ? union(set, collectMergeKeyFields(set, computeFieldSet(value, type))) : set;
  return removeOrExtractInValue(value, fieldsToExtract, type.type, type.schema, extractionStrategy);
}

/** The operations in which removal and extraction differ. Returning undefined drops the entry. */
interface RemoveOrExtractStrategy {
  /** Returns the result for an atomic or empty container if the set has paths inside it. */
  handleLeaf(value: Value): Value;
  handleListItem(item: Value, isMember: boolean, childSet: FieldSet | undefined, descend: (set: FieldSet) => Value): Value | undefined;
  handleMapEntry(
    value: Value,
    isMember: boolean,
    childSet: FieldSet | undefined,
    parentSet: FieldSet,
    descend: (set: FieldSet) => Value,
  ): Value | undefined;
}

const removalStrategy: RemoveOrExtractStrategy = {
  handleLeaf: () => null,
  handleListItem: (item, isMember, childSet, descend) => (isMember ? undefined : childSet === undefined ? item : descend(childSet)),
  handleMapEntry: (value, isMember, childSet, _parentSet, descend) =>
    isMember ? undefined : childSet === undefined ? value : descend(childSet),
};

const extractionStrategy: RemoveOrExtractStrategy = {
  handleLeaf: (value) => value,
  handleListItem: (item, isMember, childSet, descend) => (childSet !== undefined ? descend(childSet) : isMember ? item : undefined),
  // Like Go, whose callers pass only leaves, descend into a member key with the parent's set.
  handleMapEntry: (_value, isMember, childSet, parentSet, descend) =>
    isMember ? descend(parentSet) : childSet === undefined ? undefined : descend(childSet),
};

function removeOrExtractInValue(value: Value, set: FieldSet, ref: TypeRef, schema: Schema, mode: RemoveOrExtractStrategy): Value {
  const atom = resolveTypeRef(schema, ref);
  const shape = atom && selectTypeMatchingValue(atom, value);
  switch (shape?.kind) {
    case "scalar":
      return value;
    case "list":
      if (!Array.isArray(value)) return null;
      if (value.length === 0 || shape.list.relationship === "atomic") return mode.handleLeaf(value);
      return removeOrExtractInList(value, set, shape.list, schema, mode);
    case "map":
      if (!(value instanceof Map)) return null;
      if (value.size === 0 || shape.map.relationship === "atomic") return mode.handleLeaf(value);
      return removeOrExtractInMap(value, set, shape.map, schema, mode);
    default:
      return null;
  }
}

function removeOrExtractInMap(value: ValueMap, set: FieldSet, map: MapType, schema: Schema, mode: RemoveOrExtractStrategy): Value {
  const keptEntries = new Map<string, Value>();
  let isUnchanged = true;
  for (const [key, child] of value) {
    const element = field(key);
    const descend = (childSet: FieldSet): Value =>
      removeOrExtractInValue(child, childSet, findValueTypeForKey(map, key) ?? {}, schema, mode);
    const remainingChild = mode.handleMapEntry(child, hasMember(set, element), childAt(set, element), set, descend);
    if (remainingChild !== undefined) keptEntries.set(key, remainingChild);
    isUnchanged &&= remainingChild === child;
  }
  return isUnchanged ? value : keptEntries.size > 0 ? keptEntries : null;
}

function removeOrExtractInList(value: ValueList, set: FieldSet, list: ListType, schema: Schema, mode: RemoveOrExtractStrategy): Value {
  const keptItems: Value[] = [];
  let isUnchanged = true;
  for (const [index, elementResult] of identifyListItems(value, list, schema).entries()) {
    const item = value[index] ?? null;
    const element = isUnidentifiableItem(elementResult) ? undefined : elementResult.element;
    const descend = (childSet: FieldSet): Value => removeOrExtractInValue(item, childSet, list.element, schema, mode);
    const isMember = element !== undefined && hasMember(set, element);
    const remainingItem = mode.handleListItem(item, isMember, element && childAt(set, element), descend);
    if (remainingItem !== undefined) keptItems.push(remainingItem);
    isUnchanged &&= remainingItem === item;
  }
  return isUnchanged ? value : keptItems.length > 0 ? keptItems : null;
}

/** The merge key fields of every list item along the set's existing paths. */
function collectMergeKeyFields(set: FieldSet, existingFields: FieldSet): FieldSet {
  const mergeKeyPaths: FieldPath[] = [];
  for (const path of iteratePaths(set)) {
    if (!has(existingFields, path)) continue;
    for (const [depth, element] of path.entries()) {
      if (element.kind === "key") for (const { name } of element.keys) mergeKeyPaths.push([...path.slice(0, depth + 1), field(name)]);
    }
  }
  return fieldSetFromPaths(mergeKeyPaths);
}
