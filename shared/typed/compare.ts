/**
 * Compares two values of one type and returns the removed, modified and added fields.
 * Invariant: a map or list that is absent on one side is itself added or removed; one that only becomes empty is not.
 * Keyed lists and sets are compared regardless of order. Both values must be valid for the type. Subtrees that both
 * sides share by reference are skipped. Counterpart in Go: typed `compareWalker`.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { field, type PathElement } from "../fieldpath/pathElement.ts";
import type { FieldSet } from "../fieldpath/set.ts";
import { FieldSetBuilder } from "../fieldpath/setBuilder.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import type { ListType, MapType, Schema, SchemaType, TypeRef } from "../schema/model.ts";
import {
  findValueTypeForKey,
  resolveTypeRef,
  type ScalarListOrMapType,
  selectTypeMatchingValue,
} from "../schema/resolve.ts";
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
  const isValid =
    !mayHoldUnmergeableList(rootType) || !(holdsUnmergeableList(lhs, rootType) || holdsUnmergeableList(rhs, rootType));
  const context: CompareContext = { schema, isValid };
  const { removed, modified, added } = new CompareWalker(context).compareContent(undefined, lhs, rhs, type);
  return { removed: removed.build(), modified: modified.build(), added: added.build(), isValid: context.isValid };
}

/** Collects the differences below one node. */
class CompareWalker {
  readonly removed = new FieldSetBuilder();
  readonly modified = new FieldSetBuilder();
  readonly added = new FieldSetBuilder();
  readonly #context: CompareContext;

  constructor(context: CompareContext) {
    this.#context = context;
  }

  /**
   * Records how the child at `element` itself differs, and returns the differences below it. If a value changes between
   * scalar, list and map, it is compared in both shapes.
   */
  compareContent(
    element: PathElement | undefined,
    lhs: OptionalValue,
    rhs: OptionalValue,
    ref: TypeRef,
  ): CompareWalker {
    const below = new CompareWalker(this.#context);
    const atom = resolveTypeRef(this.#context.schema, ref);
    if (lhs === rhs || atom === undefined) return below;
    const leftShape = selectTypeMatchingValue(atom, lhs);
    const rightShape = selectTypeMatchingValue(atom, rhs);
    if (lhs !== undefined && rhs !== undefined && leftShape?.kind !== rightShape?.kind)
      this.#recordDifference(element, lhs, rhs, leftShape === undefined || below.#compareAs(leftShape, lhs, rhs));
    const shape = rhs === undefined ? leftShape : rightShape;
    if (shape !== undefined) this.#recordDifference(element, lhs, rhs, below.#compareAs(shape, lhs, rhs));
    return below;
  }

  #compareChild(element: PathElement, lhs: OptionalValue, rhs: OptionalValue, ref: TypeRef): void {
    if (lhs === rhs) return;
    const below = this.compareContent(element, lhs, rhs, ref);
    this.removed.addChild(element, below.removed.build());
    this.modified.addChild(element, below.modified.build());
    this.added.addChild(element, below.added.build());
  }

  #recordDifference(element: PathElement | undefined, lhs: OptionalValue, rhs: OptionalValue, isLeaf: boolean): void {
    if (element === undefined) return;
    if (lhs === undefined) this.added.addMember(element);
    else if (rhs === undefined) this.removed.addMember(element);
    else if (isLeaf && !equalValues(lhs, rhs)) this.modified.addMember(element);
  }

  /** Compares content in one shape. Returns true if the value is a leaf. */
  #compareAs(shape: ScalarListOrMapType, lhs: OptionalValue, rhs: OptionalValue): boolean {
    if (shape.kind === "map") {
      const left = isMap(lhs) ? lhs : emptyMap;
      const right = isMap(rhs) ? rhs : emptyMap;
      if (shape.map.relationship === "atomic" || (left.size === 0 && right.size === 0)) return true;
      this.#compareMaps(left, right, shape.map);
    } else if (shape.kind === "list") {
      const left = isList(lhs) ? lhs : emptyList;
      const right = isList(rhs) ? rhs : emptyList;
      if (shape.list.relationship === "atomic" || (left.length === 0 && right.length === 0)) return true;
      this.#compareLists(left, right, shape.list);
    }
    return shape.kind === "scalar";
  }

  #compareMaps(left: ValueMap, right: ValueMap, map: MapType): void {
    for (const [key, value] of left) {
      const rightValue = right.get(key);
      if (value !== rightValue) this.#compareChild(field(key), value, rightValue, findValueTypeForKey(map, key) ?? {});
    }
    for (const [key, value] of right)
      if (!left.has(key)) this.#compareChild(field(key), undefined, value, findValueTypeForKey(map, key) ?? {});
  }

  #compareLists(left: ValueList, right: ValueList, list: ListType): void {
    const onInvalid = (): void => {
      this.#context.isValid = false;
    };
    const leftItems = groupItemsByPathElement(left, list, this.#context.schema, onInvalid);
    const rightItems = groupItemsByPathElement(right, list, this.#context.schema, onInvalid);
    for (const [id, { element, items }] of leftItems)
      this.#compareItems(element, items, rightItems.get(id)?.items ?? emptyList, list);
    for (const [id, { element, items }] of rightItems)
      if (!leftItems.has(id)) this.#compareItems(element, emptyList, items, list);
  }

  /**
   * Compares the items that have the same key in both lists. Duplicates are compared as a group; if only one side has
   * duplicates, the other side's single item counts as removed or added.
   */
  #compareItems(element: PathElement, left: ValueList, right: ValueList, list: ListType): void {
    if (left.length > 1 && right.length > 1) {
      if (!equalValues(left, right)) this.modified.addMember(element);
      return;
    }
    if (left.length > 1) this.removed.addMember(element);
    if (right.length > 1) this.added.addMember(element);
    const leftItem = left.length > 1 ? undefined : left[0];
    const rightItem = right.length > 1 ? undefined : right[0];
    this.#compareChild(element, leftItem, rightItem, list.element);
  }
}

type OptionalValue = Value | undefined;

const emptyMap: ValueMap = new Map();
const emptyList: ValueList = [];
