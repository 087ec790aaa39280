/**
 * Removes the fields of a set from a value, or extracts only those fields.
 * Invariant: only granular containers are entered. A container that loses its last entry becomes null, and so does an
 * atomic or empty one that the set reaches into. Values that lose nothing are returned as they are.
 * Counterpart in Go: typed `removingWalker` (remove.go) of structured-merge-diff v6.4.2.
 */
import { type FieldPath, field, type PathElement } from "../fieldpath/pathElement.ts";
import { childAt, type FieldSet, fieldSetFromPaths, has, hasMember, iteratePaths, union } from "../fieldpath/set.ts";
import { hasChildren, isList, isMap, mapItems, mapValues, type Value } from "../fieldpath/value.ts";
import type { Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef, selectTypeMatchingValue } from "../schema/resolve.ts";
import { identifyListItems } from "./listItem.ts";
import { computeFieldSet } from "./toFieldSet.ts";

/** Returns the value without the fields in the set and their descendants. */
export function removeItems(value: Value, set: FieldSet, { schema, type }: SchemaType): Value {
  return removeOrExtract(value, set, type, schema, "remove");
}

/** Returns only the fields of the value that are in the set. With `withKeys`, list items also keep their merge keys. */
export function extractItems(value: Value, set: FieldSet, type: SchemaType, withKeys: boolean): Value {
  const fieldsToExtract = withKeys ? union(set, collectMergeKeyFields(set, computeFieldSet(value, type))) : set;
  return removeOrExtract(value, fieldsToExtract, type.type, type.schema, "extract");
}

function removeOrExtract(value: Value, set: FieldSet, ref: TypeRef, schema: Schema, mode: "remove" | "extract"): Value {
  /** Returns what remains of a map entry or list item; undefined drops it. */
  function visitChild(child: Value, element: PathElement | undefined, childRef: TypeRef): Value | undefined {
    const isMember = element !== undefined && hasMember(set, element);
    if (mode === "remove" && isMember) return undefined;
    // When extracting a map key that is a member of the set, Go descends with the parent's set rather than the child's,
    // and this code does the same. Go's callers extract only leaves, where it makes no difference.
    const childSet = isMember && element.kind === "field" ? set : element && childAt(set, element);
    if (childSet !== undefined) return removeOrExtract(child, childSet, childRef, schema, mode);
    return mode === "remove" || isMember ? child : undefined;
  }

  const atom = resolveTypeRef(schema, ref);
  const shape = atom && selectTypeMatchingValue(atom, value);
  const leafResult = mode === "extract" ? value : null;
  if (shape?.kind === "map" && isMap(value)) {
    if (value.size === 0 || shape.map.relationship === "atomic") return leafResult;
    return nullIfEmpty(
      mapValues(value, (child, key) => visitChild(child, field(key), findValueTypeForKey(shape.map, key) ?? {})),
    );
  }
  if (shape?.kind === "list" && isList(value)) {
    if (value.length === 0 || shape.list.relationship === "atomic") return leafResult;
    const identities = identifyListItems(value, shape.list, schema);
    return nullIfEmpty(
      mapItems(value, (item, index) => visitChild(item, identities[index]?.element, shape.list.element)),
    );
  }
  return shape?.kind === "scalar" ? value : null;
}

function nullIfEmpty(container: Value): Value {
  return hasChildren(container) ? container : null;
}

/** The merge key fields of every list item along the set's existing paths. */
function collectMergeKeyFields(set: FieldSet, existingFields: FieldSet): FieldSet {
  const mergeKeyPaths: FieldPath[] = [];
  for (const path of iteratePaths(set)) {
    if (!has(existingFields, path)) continue;
    for (const [depth, element] of path.entries()) {
      if (element.kind === "key")
        for (const { name } of element.keys) mergeKeyPaths.push([...path.slice(0, depth + 1), field(name)]);
    }
  }
  return fieldSetFromPaths(mergeKeyPaths);
}
