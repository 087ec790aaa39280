/**
 * Reduces a value to the part needed for pruning the fields that an applier dropped.
 * Invariant: applied fields and their ancestors always survive. Such a container therefore needs only the entries that lead to dropped
 * fields, plus one field that is sure to survive. An entry with no applied fields left is kept whole.
 * No counterpart in Go: it only makes pruning cheap for the editor.
 */
import { field, type PathElement } from "../fieldpath/pathElement.ts";
import { childAt, emptySet, type FieldSet, hasMember, isEmpty } from "../fieldpath/set.ts";
import type { Value, ValueList, ValueMap } from "../fieldpath/value.ts";
import type { ListType, MapType, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef, selectTypeMatchingValue } from "../schema/resolve.ts";
import { identifyListItems, isUnidentifiableItem } from "./listItem.ts";

/**
 * Reduces a value to the entries that matter for pruning `droppedFields`. `appliedFields`: the field set of the current manifest, all of
 * which is present in `value`.
 */
export function reduceForPruning(value: Value, droppedFields: FieldSet, appliedFields: FieldSet, { schema, type }: SchemaType): Value {
  return new PruningReducer(schema).reduceValue(value, { droppedFields, appliedFields }, type, []).value;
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

class PruningReducer {
  readonly #schema: Schema;

  constructor(schema: Schema) {
    this.#schema = schema;
  }

  /**
   * Reduces a value that is still applied. A container with no field that is sure to survive may be pruned entirely, so it is returned
   * whole.
   */
  reduceValue(value: Value, sets: DroppedAndAppliedFields, ref: TypeRef, mergeKeys: readonly string[]): ReducedValue {
    const atom = resolveTypeRef(this.#schema, ref);
    const shape = atom && selectTypeMatchingValue(atom, value);
    let reducedValue: ReducedValue = { value, survivesPruning: true };
    if (shape?.kind === "map" && shape.map.relationship !== "atomic" && value instanceof Map && value.size > 0) {
      reducedValue = this.#reduceMap(value, sets, shape.map, mergeKeys);
    } else if (shape?.kind === "list" && shape.list.relationship !== "atomic" && Array.isArray(value)) {
      reducedValue = this.#reduceList(value, sets, shape.list);
    }
    return reducedValue.survivesPruning ? reducedValue : { value, survivesPruning: false };
  }

  /** List items keep their merge keys, so that their paths stay the same. */
  #reduceMap(value: ValueMap, sets: DroppedAndAppliedFields, map: MapType, mergeKeys: readonly string[]): ReducedValue {
    const keptEntries = new Map<string, Value>();
    let survivesPruning = false;
    for (const [key, child] of value) {
      const reducedChild: ReducedValue | undefined = this.#reduceChild(
        field(key),
        child,
        sets,
        findValueTypeForKey(map, key) ?? {},
        [],
        survivesPruning,
      );
      if (reducedChild !== undefined) keptEntries.set(key, reducedChild.value);
      else if (mergeKeys.includes(key)) keptEntries.set(key, child);
      survivesPruning ||= reducedChild?.survivesPruning === true;
    }
    return { value: keptEntries, survivesPruning };
  }

  #reduceList(value: ValueList, sets: DroppedAndAppliedFields, list: ListType): ReducedValue {
    const keptItems: Value[] = [];
    let survivesPruning = false;
    for (const [index, elementResult] of identifyListItems(value, list, this.#schema).entries()) {
      if (isUnidentifiableItem(elementResult)) continue;
      const reducedItem: ReducedValue | undefined = this.#reduceChild(
        elementResult.element,
        value[index] ?? null,
        sets,
        list.element,
        list.keys,
        survivesPruning,
      );
      if (reducedItem !== undefined) keptItems.push(reducedItem.value);
      survivesPruning ||= reducedItem?.survivesPruning === true;
    }
    return { value: keptItems, survivesPruning };
  }

  /** Reduces one map entry or list item. Returns undefined if it is irrelevant to pruning. */
  #reduceChild(
    element: PathElement,
    child: Value,
    sets: DroppedAndAppliedFields,
    ref: TypeRef,
    mergeKeys: readonly string[],
    hasSurvivingSibling: boolean,
  ): ReducedValue | undefined {
    const dropped = childAt(sets.droppedFields, element) ?? emptySet;
    const applied = childAt(sets.appliedFields, element) ?? emptySet;
    const isDropped = !isEmpty(dropped) || hasMember(sets.droppedFields, element);
    const isApplied = !isEmpty(applied) || hasMember(sets.appliedFields, element);
    if (!isApplied) return isDropped ? { value: child, survivesPruning: false } : undefined;
    return isDropped || !hasSurvivingSibling
      ? this.reduceValue(child, { droppedFields: dropped, appliedFields: applied }, ref, mergeKeys)
      : undefined;
  }
}
