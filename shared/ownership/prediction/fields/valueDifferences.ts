/** Lists the fields in which two versions of a value differ, at the granularity at which managers own them. */
import { equalValues } from "../../../fieldpath/compare.ts";
import { type FieldPath, serializePathElement } from "../../../fieldpath/pathElement.ts";
import { hasChildren, isCollection, isList, isMap, type Value, type ValueList } from "../../../fieldpath/value.ts";
import { pairItems } from "../../../hunks/pairItems.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { listValueChildren, type MapFieldOrListItem } from "../../../typed/atPath.ts";
import { groupBy } from "../../../util/collections.ts";
import { describeMergeStrategy, isAtomicCollection } from "../../owners/owners.ts";

/**
 * A field that differs between two versions of a value. `before` or `after` is undefined if that version lacks the
 * field.
 */
export interface DifferingField {
  readonly path: FieldPath;
  readonly before: Value | undefined;
  readonly after: Value | undefined;
  /** Set for a list item that only one version has, while the other has an item with the same key. */
  readonly isExtraCopy?: true;
}

/**
 * Splits a difference into its scalars, atomic values, and the items that only one side has. `splitsOneSided` decides
 * whether a map or list that only one side has is split too.
 */
export function* splitDifference(
  { path, before, after }: DifferingField,
  type: SchemaType | undefined,
  splitsOneSided: (path: FieldPath) => boolean,
): Generator<DifferingField> {
  if (before === undefined ? after === undefined : after !== undefined && equalValues(before, after)) return;
  const isSplit =
    before === undefined || after === undefined
      ? hasChildren(before ?? after) && path.at(-1)?.kind === "field" && splitsOneSided(path)
      : (isMap(before) && isMap(after)) || (isList(before) && isList(after));
  if (!isSplit || isOwnedAsWhole(before ?? after, type)) return yield { path, before, after };
  for (const { element, type: childType, ...pair } of pairChildren(before, after, type)) {
    const difference = { path: [...path, element], ...pair };
    if (pair.isExtraCopy) yield difference;
    else yield* splitDifference(difference, childType, splitsOneSided);
  }
}

type ChildPair = Omit<DifferingField, "path"> & Pick<MapFieldOrListItem, "element" | "type">;

/** Pairs children by their name or key, in the order of `before`. No item is left out if a list repeats its key. */
function pairChildren(
  before: Value | undefined,
  after: Value | undefined,
  type: SchemaType | undefined,
): readonly ChildPair[] {
  const childrenBefore = groupChildren(before, type);
  const childrenAfter = groupChildren(after, type);
  return [...new Map([...childrenBefore, ...childrenAfter])].flatMap(([key, [child]]) => {
    const read = (children: typeof childrenBefore): ValueList => children.get(key)?.map(({ value }) => value) ?? [];
    const pairs = pairCopies(read(childrenBefore), read(childrenAfter));
    return pairs.map((pair) => ({ element: child.element, type: child.type, ...pair }));
  });
}

/** Pairs the items of one key by their content, and the remaining ones in their order. */
function pairCopies(before: ValueList, after: ValueList): readonly Omit<DifferingField, "path">[] {
  if (before.length <= 1 && after.length <= 1) return [{ before: before[0], after: after[0] }];
  const pairs = pairItems(before, after);
  const paired = new Set(pairs.values());
  const open = after.filter((_, index) => !paired.has(index));
  const copies = before.map((copy, index) => {
    const counterpart = pairs.get(index);
    return { before: copy, after: counterpart === undefined ? open.shift() : after[counterpart] };
  });
  const isInBoth = before.length > 0 && after.length > 0;
  return [...copies, ...open.map((copy) => ({ before: undefined, after: copy }))].map((pair) =>
    isInBoth && (pair.before === undefined || pair.after === undefined) ? { ...pair, isExtraCopy: true } : pair,
  );
}

export function isOwnedAsWhole(value: Value | undefined, type: SchemaType | undefined): boolean {
  return describeMergeStrategy(type, value) === undefined ? isList(value) : isAtomicCollection(type, value);
}

function groupChildren(
  value: Value | undefined,
  type: SchemaType | undefined,
): ReadonlyMap<string, readonly [MapFieldOrListItem, ...MapFieldOrListItem[]]> {
  return groupBy(listValueChildren(value, type), ({ element }) =>
    element.kind === "field" ? element.name : serializePathElement(element),
  );
}

/**
 * Finds the keyed lists whose common items change their order. The field-by-field difference matches items by key, and
 * so misses a reordering.
 */
export function listReorderedLists(
  { path, before, after }: DifferingField,
  type: SchemaType | undefined,
): readonly DifferingField[] {
  if (!isCollection(before) || !isCollection(after) || equalValues(before, after)) return [];
  const childrenBefore = groupChildren(before, type);
  const childrenAfter = groupChildren(after, type);
  const commonChildren = [...childrenBefore].filter(
    ([key, [{ element }]]) => element.kind !== "index" && childrenAfter.has(key),
  );
  const nestedLists = commonChildren.flatMap(([key, [child]]) =>
    listReorderedLists(
      { path: [...path, child.element], before: child.value, after: childrenAfter.get(key)?.[0].value },
      child.type,
    ),
  );
  const keysAfter = [...childrenAfter.keys()].filter((key) => childrenBefore.has(key));
  const isReordered = isList(before) && commonChildren.some(([key], index) => key !== keysAfter[index]);
  return isReordered ? [{ path, before, after }, ...nestedLists] : nestedLists;
}
