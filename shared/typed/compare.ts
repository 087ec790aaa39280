/**
 * Compares two values of one type and returns the removed, modified and added fields.
 * Invariant: a map or list that is absent on one side is itself added or removed; one that only becomes empty is not. Keyed lists and sets
 * are compared regardless of order. Both values must be valid for the type. Subtrees that both sides share by reference are skipped.
 * Counterpart in Go: typed `compareWalker`.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { field, type PathElement } from "../fieldpath/pathElement.ts";
import type { FieldSet } from "../fieldpath/set.ts";
import { FieldSetBuilder } from "../fieldpath/setBuilder.ts";
import type { Value, ValueList, ValueMap } from "../fieldpath/value.ts";
import type { ListType, MapType, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import { findValueTypeForKey, resolveTypeRef, type ScalarListOrMapType, selectTypeMatchingValue } from "../schema/resolve.ts";
import { groupItemsByPathElement } from "./listItem.ts";
import { holdsUnmergeableList, mayHoldUnmergeableList } from "./unmergeable.ts";

export interface Comparison {
  readonly removed: FieldSet;
  readonly modified: FieldSet;
  readonly added: FieldSet;
  /** False if a list has unidentifiable items, which pruning can leave behind. The API server then fails. */
  readonly isValid: boolean;
}

interface CompareContext {
  readonly schema: Schema;
  isValid: boolean;
}

/** Compares two values that fit `type`. */
export function compare(lhs: Value, rhs: Value, rootType: SchemaType): Comparison {
  const { schema, type } = rootType;
  const rootDifferences = new FieldDifferencesBuilder();
  const isValid = !mayHoldUnmergeableList(rootType) || !(holdsUnmergeableList(lhs, rootType) || holdsUnmergeableList(rhs, rootType));
  const context: CompareContext = { schema, isValid };
  compareContent(lhs, rhs, type, context, undefined, new FieldDifferencesBuilder(), rootDifferences);
  return {
    removed: rootDifferences.removed.build(),
    modified: rootDifferences.modified.build(),
    added: rootDifferences.added.build(),
    isValid: context.isValid,
  };
}

/** The differences at and below one node. */
class FieldDifferencesBuilder {
  readonly removed = new FieldSetBuilder();
  readonly modified = new FieldSetBuilder();
  readonly added = new FieldSetBuilder();

  attachChild(element: PathElement, childDifferences: FieldDifferencesBuilder): void {
    this.removed.addChild(element, childDifferences.removed.build());
    this.modified.addChild(element, childDifferences.modified.build());
    this.added.addChild(element, childDifferences.added.build());
  }
}

type OptionalValue = Value | undefined;

/** Compares a container's child at `element`, and records the result in `parentDifferences`. */
function compareChild(
  element: PathElement,
  lhs: OptionalValue,
  rhs: OptionalValue,
  ref: TypeRef,
  context: CompareContext,
  parentDifferences: FieldDifferencesBuilder,
): void {
  if (lhs === rhs) return;
  const childDifferences = new FieldDifferencesBuilder();
  compareContent(lhs, rhs, ref, context, element, parentDifferences, childDifferences);
  parentDifferences.attachChild(element, childDifferences);
}

/** If a value changes between scalar, list and map, it is compared in both shapes. */
function compareContent(
  lhs: OptionalValue,
  rhs: OptionalValue,
  ref: TypeRef,
  context: CompareContext,
  element: PathElement | undefined,
  parentDifferences: FieldDifferencesBuilder,
  childDifferences: FieldDifferencesBuilder,
): void {
  const atom = resolveTypeRef(context.schema, ref);
  if (lhs === rhs || atom === undefined) return;
  const leftShape = selectTypeMatchingValue(atom, lhs);
  const rightShape = selectTypeMatchingValue(atom, rhs);
  if (lhs !== undefined && rhs !== undefined && leftShape?.kind !== rightShape?.kind) {
    const isLeaf = leftShape === undefined || compareAsMapListOrScalar(leftShape, lhs, rhs, context, childDifferences);
    if (isLeaf) recordLeafDifference(element, lhs, rhs, parentDifferences);
  }
  const shape = rhs === undefined ? leftShape : rightShape;
  if (shape === undefined) return;
  if (compareAsMapListOrScalar(shape, lhs, rhs, context, childDifferences)) recordLeafDifference(element, lhs, rhs, parentDifferences);
  else if (element !== undefined) {
    if (lhs === undefined) parentDifferences.added.addMember(element);
    if (rhs === undefined) parentDifferences.removed.addMember(element);
  }
}

function recordLeafDifference(
  element: PathElement | undefined,
  lhs: OptionalValue,
  rhs: OptionalValue,
  differences: FieldDifferencesBuilder,
): void {
  if (element === undefined) return;
  if (lhs === undefined) differences.added.addMember(element);
  else if (rhs === undefined) differences.removed.addMember(element);
  else if (!equalValues(lhs, rhs)) differences.modified.addMember(element);
}

/** Compares content in one shape. Returns true if the value is a leaf. */
function compareAsMapListOrScalar(
  shape: ScalarListOrMapType,
  lhs: OptionalValue,
  rhs: OptionalValue,
  context: CompareContext,
  differences: FieldDifferencesBuilder,
): boolean {
  if (shape.kind === "map") {
    const left = lhs instanceof Map ? (lhs as ValueMap) : emptyMap;
    const right = rhs instanceof Map ? (rhs as ValueMap) : emptyMap;
    if (shape.map.relationship === "atomic" || (left.size === 0 && right.size === 0)) return true;
    compareMaps(left, right, shape.map, context, differences);
    return false;
  }
  if (shape.kind === "list") {
    const left = Array.isArray(lhs) ? (lhs as ValueList) : emptyList;
    const right = Array.isArray(rhs) ? (rhs as ValueList) : emptyList;
    if (shape.list.relationship === "atomic" || (left.length === 0 && right.length === 0)) return true;
    compareLists(left, right, shape.list, context, differences);
    return false;
  }
  return true;
}

const emptyMap: ValueMap = new Map();
const emptyList: ValueList = [];

function compareMaps(left: ValueMap, right: ValueMap, map: MapType, context: CompareContext, differences: FieldDifferencesBuilder): void {
  for (const [key, value] of left) {
    const rightValue = right.get(key);
    if (value !== rightValue) compareChild(field(key), value, rightValue, findValueTypeForKey(map, key) ?? {}, context, differences);
  }
  for (const [key, value] of right)
    if (!left.has(key)) compareChild(field(key), undefined, value, findValueTypeForKey(map, key) ?? {}, context, differences);
}

function compareLists(
  left: ValueList,
  right: ValueList,
  list: ListType,
  context: CompareContext,
  differences: FieldDifferencesBuilder,
): void {
  const onInvalid = (): void => {
    context.isValid = false;
  };
  const leftItems = groupItemsByPathElement(left, list, context.schema, onInvalid);
  const rightItems = groupItemsByPathElement(right, list, context.schema, onInvalid);
  for (const [id, { element, items }] of leftItems)
    compareItemsWithSameKey(element, items, rightItems.get(id)?.items ?? emptyList, list, context, differences);
  for (const [id, { element, items }] of rightItems)
    if (!leftItems.has(id)) compareItemsWithSameKey(element, emptyList, items, list, context, differences);
}

/**
 * Compares the items that have the same key in both lists. Duplicates are compared as a group; if only one side has duplicates, the other
 * side's single item counts as removed or added.
 */
function compareItemsWithSameKey(
  element: PathElement,
  left: ValueList,
  right: ValueList,
  list: ListType,
  context: CompareContext,
  differences: FieldDifferencesBuilder,
): void {
  if (left.length > 1 && right.length > 1) {
    if (!equalValues(left, right)) differences.modified.addMember(element);
    return;
  }
  if (left.length > 1) differences.removed.addMember(element);
  if (right.length > 1) differences.added.addMember(element);
  const leftItem = left.length > 1 ? undefined : left[0];
  const rightItem = right.length > 1 ? undefined : right[0];
  compareChild(element, leftItem, rightItem, list.element, context, differences);
}
