/** Lists the fields in which two versions of a value differ, at the granularity at which managers own them. */
import { equalValues } from "../../../fieldpath/compare.ts";
import { type FieldPath, serializePathElement } from "../../../fieldpath/pathElement.ts";
import { hasChildren, isCollection, isList, isMap, type Value } from "../../../fieldpath/value.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { listValueChildren, type MapFieldOrListItem } from "../../../typed/atPath.ts";
import { describeMergeStrategy, isAtomicCollection } from "../../owners/owners.ts";

/**
 * A field that differs between two versions of a value. `before` or `after` is undefined if that version lacks the
 * field.
 */
export interface DifferingField {
  readonly path: FieldPath;
  readonly before: Value | undefined;
  readonly after: Value | undefined;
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
  const childrenBefore = indexChildren(before, type);
  const childrenAfter = indexChildren(after, type);
  for (const [key, child] of new Map([...childrenBefore, ...childrenAfter])) {
    const difference = {
      path: [...path, child.element],
      before: childrenBefore.get(key)?.value,
      after: childrenAfter.get(key)?.value,
    };
    yield* splitDifference(difference, child.type, splitsOneSided);
  }
}

export function isOwnedAsWhole(value: Value | undefined, type: SchemaType | undefined): boolean {
  return describeMergeStrategy(type, value) === undefined ? isList(value) : isAtomicCollection(type, value);
}

function indexChildren(
  value: Value | undefined,
  type: SchemaType | undefined,
): ReadonlyMap<string, MapFieldOrListItem> {
  const toKey = ({ element }: MapFieldOrListItem): string =>
    element.kind === "field" ? element.name : serializePathElement(element);
  return new Map(listValueChildren(value, type).map((child) => [toKey(child), child]));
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
  const childrenBefore = indexChildren(before, type);
  const childrenAfter = indexChildren(after, type);
  const commonChildren = [...childrenBefore].filter(
    ([key, { element }]) => element.kind !== "index" && childrenAfter.has(key),
  );
  const nestedLists = commonChildren.flatMap(([key, child]) =>
    listReorderedLists(
      { path: [...path, child.element], before: child.value, after: childrenAfter.get(key)?.value },
      child.type,
    ),
  );
  const keysAfter = [...childrenAfter.keys()].filter((key) => childrenBefore.has(key));
  const isReordered = isList(before) && commonChildren.some(([key], index) => key !== keysAfter[index]);
  return isReordered ? [{ path, before, after }, ...nestedLists] : nestedLists;
}
