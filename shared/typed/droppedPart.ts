/**
 * Reduces a value to the part that is needed to prune the fields that an applier has stopped sending.
 *
 * Invariant: fields that are still applied, and their ancestors, always survive pruning. A map or list that contains an
 * applied field therefore needs only the entries that lead to dropped fields, plus one field that is sure to survive.
 * An entry that contains no applied field is kept whole.
 *
 * No counterpart in Go: it only makes pruning cheap for the editor.
 */
import { field, type PathElement } from "../fieldpath/pathElement.ts";
import { childAt, emptySet, type FieldSet, hasMember, isEmpty } from "../fieldpath/set.ts";
import { isList, isMap, mapItems, mapValues, type Value } from "../fieldpath/value.ts";
import type { Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef, selectTypeMatchingValue } from "../schema/resolve.ts";
import { identifyListItems } from "./listItem.ts";

/**
 * Reduces a value to the entries that matter for pruning `droppedFields`. `appliedFields`: the field set of the current
 * manifest, all of which is present in `value`.
 */
export function reduceForPruning(
  value: Value,
  droppedFields: FieldSet,
  appliedFields: FieldSet,
  { schema, type }: SchemaType,
): Value {
  return reduceValue(value, { droppedFields, appliedFields }, type, schema, []).value;
}

interface ReducedValue {
  readonly value: Value;
  /** Whether the value contains an applied field that is sure to survive pruning. */
  readonly survivesPruning: boolean;
}

/** The dropped and applied subsets below a node. */
interface DroppedAndAppliedFields {
  readonly droppedFields: FieldSet;
  readonly appliedFields: FieldSet;
}

/**
 * Reduces a value that is still applied. A container with no field that is sure to survive may be pruned entirely, so
 * it is returned whole. A list item keeps its `mergeKeys`, so that its path stays the same.
 */
function reduceValue(
  value: Value,
  sets: DroppedAndAppliedFields,
  ref: TypeRef,
  schema: Schema,
  mergeKeys: readonly string[],
): ReducedValue {
  let survivesPruning = false;

  /** Reduces one map entry or list item. Returns undefined if it is irrelevant to pruning. */
  function reduceChild(
    element: PathElement,
    child: Value,
    childRef: TypeRef,
    childKeys: readonly string[],
  ): Value | undefined {
    const droppedFields = childAt(sets.droppedFields, element) ?? emptySet;
    const appliedFields = childAt(sets.appliedFields, element) ?? emptySet;
    const isDropped = !isEmpty(droppedFields) || hasMember(sets.droppedFields, element);
    const isApplied = !isEmpty(appliedFields) || hasMember(sets.appliedFields, element);
    if (!isApplied) return isDropped ? child : undefined;
    if (!isDropped && survivesPruning) return undefined;
    const reducedChild = reduceValue(child, { droppedFields, appliedFields }, childRef, schema, childKeys);
    survivesPruning ||= reducedChild.survivesPruning;
    return reducedChild.value;
  }

  const atom = resolveTypeRef(schema, ref);
  const shape = atom && selectTypeMatchingValue(atom, value);
  let keptPart: Value;
  if (shape?.kind === "map" && shape.map.relationship !== "atomic" && isMap(value) && value.size > 0) {
    keptPart = mapValues(value, (child, key) => {
      const reducedChild = reduceChild(field(key), child, findValueTypeForKey(shape.map, key) ?? {}, []);
      return reducedChild === undefined && mergeKeys.includes(key) ? child : reducedChild;
    });
  } else if (shape?.kind === "list" && shape.list.relationship !== "atomic" && isList(value)) {
    const identities = identifyListItems(value, shape.list, schema);
    keptPart = mapItems(value, (item, index) => {
      const element = identities[index]?.element;
      return element && reduceChild(element, item, shape.list.element, shape.list.keys);
    });
  } else return { value, survivesPruning: true };
  return { value: survivesPruning ? keptPart : value, survivesPruning };
}
