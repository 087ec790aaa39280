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
import { findKeyType, resolveRef, type Shape, selectShape } from "../schema/resolve.ts";
import { indexItems } from "./listItem.ts";
import { holdsUnmergeable, mayHoldUnmergeable } from "./unmergeable.ts";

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
  const rootDifferences = new Differences();
  const isValid = !mayHoldUnmergeable(rootType) || !(holdsUnmergeable(lhs, rootType) || holdsUnmergeable(rhs, rootType));
  const context: CompareContext = { schema, isValid };
  compareContent(lhs, rhs, type, context, undefined, new Differences(), rootDifferences);
  return {
    removed: rootDifferences.removed.build(),
    modified: rootDifferences.modified.build(),
    added: rootDifferences.added.build(),
    isValid: context.isValid,
  };
}

/** The differences at and below one node. */
class Differences {
  readonly removed = new FieldSetBuilder();
  readonly modified = new FieldSetBuilder();
  readonly added = new FieldSetBuilder();

  attachChild(element: PathElement, childDifferences: Differences): void {
    this.removed.addChild(element, childDifferences.removed.build());
    this.modified.addChild(element, childDifferences.modified.build());
    this.added.addChild(element, childDifferences.added.build());
  }
}

type OptionalValue = Value | undefined;

/** Compares a container's child at `element`, and records the result in `parentDifferences`. */
function compareAt(
  element: PathElement,
  lhs: OptionalValue,
  rhs: OptionalValue,
  ref: TypeRef,
  context: CompareContext,
  parentDifferences: Differences,
): void {
  if (lhs === rhs) return;
  const childDifferences = new Differences();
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
  parentDifferences: Differences,
  childDifferences: Differences,
): void {
  const atom = resolveRef(context.schema, ref);
  if (lhs === rhs || atom === undefined) return;
  const leftShape = selectShape(atom, lhs);
  const rightShape = selectShape(atom, rhs);
  if (lhs !== undefined && rhs !== undefined && leftShape?.kind !== rightShape?.kind) {
    const isLeaf = leftShape === undefined || compareShape(leftShape, lhs, rhs, context, childDifferences);
    if (isLeaf) recordLeafDifference(element, lhs, rhs, parentDifferences);
  }
  const shape = rhs === undefined ? leftShape : rightShape;
  if (shape === undefined) return;
  if (compareShape(shape, lhs, rhs, context, childDifferences)) recordLeafDifference(element, lhs, rhs, parentDifferences);
  else if (element !== undefined) {
    if (lhs === undefined) parentDifferences.added.addMember(element);
    if (rhs === undefined) parentDifferences.removed.addMember(element);
  }
}

function recordLeafDifference(element: PathElement | undefined, lhs: OptionalValue, rhs: OptionalValue, differences: Differences): void {
  if (element === undefined) return;
  if (lhs === undefined) differences.added.addMember(element);
  else if (rhs === undefined) differences.removed.addMember(element);
  else if (!equalValues(lhs, rhs)) differences.modified.addMember(element);
}

/** Compares content in one shape. Returns true if the value is a leaf. */
function compareShape(shape: Shape, lhs: OptionalValue, rhs: OptionalValue, context: CompareContext, differences: Differences): boolean {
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

function compareMaps(left: ValueMap, right: ValueMap, map: MapType, context: CompareContext, differences: Differences): void {
  for (const [key, value] of left) {
    const rightValue = right.get(key);
    if (value !== rightValue) compareAt(field(key), value, rightValue, findKeyType(map, key) ?? {}, context, differences);
  }
  for (const [key, value] of right)
    if (!left.has(key)) compareAt(field(key), undefined, value, findKeyType(map, key) ?? {}, context, differences);
}

function compareLists(left: ValueList, right: ValueList, list: ListType, context: CompareContext, differences: Differences): void {
  const onInvalid = (): void => {
    context.isValid = false;
  };
  const leftItems = indexItems(left, list, context.schema, onInvalid);
  const rightItems = indexItems(right, list, context.schema, onInvalid);
  for (const [id, { element, items }] of leftItems)
    compareItems(element, items, rightItems.get(id)?.items ?? emptyList, list, context, differences);
  for (const [id, { element, items }] of rightItems)
    if (!leftItems.has(id)) compareItems(element, emptyList, items, list, context, differences);
}

/**
 * Compares the items that have the same key in both lists. Duplicates are compared as a group; if only one side has duplicates, the other
 * side's single item counts as removed or added.
 */
function compareItems(
  element: PathElement,
  left: ValueList,
  right: ValueList,
  list: ListType,
  context: CompareContext,
  differences: Differences,
): void {
  if (left.length > 1 && right.length > 1) {
    if (!equalValues(left, right)) differences.modified.addMember(element);
    return;
  }
  if (left.length > 1) differences.removed.addMember(element);
  if (right.length > 1) differences.added.addMember(element);
  const leftItem = left.length > 1 ? undefined : left[0];
  const rightItem = right.length > 1 ? undefined : right[0];
  compareAt(element, leftItem, rightItem, list.element, context, differences);
}
