/**
 * Finds list items that omit one of their merge keys but match another item in all remaining keys. The API server treats the two as
 * different items.
 */
import { equalValues } from "../../fieldpath/compare.ts";
import type { FieldPath, PathElement } from "../../fieldpath/pathElement.ts";
import { isList, type Value } from "../../fieldpath/value.ts";
import type { ListType, SchemaType } from "../../schema/model.ts";
import { resolveSchemaType } from "../../schema/resolve.ts";
import { listValueChildren, type MapFieldOrListItem, valueAtPath } from "../../typed/atPath.ts";
import { getUpToDateLiveObject, type Snapshot } from "../snapshot.ts";

type KeyElement = Extract<PathElement, { kind: "key" }>;

/** A manifest list item that lacks a merge key, and the item with complete keys that it was probably meant to match. */
export interface ItemWithIncompleteMergeKey {
  readonly path: FieldPath;
  readonly missing: readonly string[];
  readonly other: KeyElement;
  /** True if the intended item is in the live object, false if it is in the manifest. */
  readonly live: boolean;
}

/** Finds the manifest's list items that have an incomplete merge key. */
export function findIncompleteMergeKeys({
  object,
  kind,
  live,
}: Pick<Snapshot, "object" | "kind" | "live">): readonly ItemWithIncompleteMergeKey[] {
  const partialKeys: ItemWithIncompleteMergeKey[] = [];
  const liveObject = getUpToDateLiveObject(live);
  const visit = (value: Value, type: SchemaType | undefined, path: FieldPath): void => {
    if (type === undefined) return;
    const children = listValueChildren(value, type);
    const listType = isList(value) ? resolveSchemaType(type)?.list : undefined;
    const manifestItems = listKeyElements(children);
    if (listType !== undefined && manifestItems.some((element) => element.keys.length < listType.keys.length)) {
      partialKeys.push(
        ...findIncompleteKeysInList(
          path,
          listType,
          manifestItems,
          listKeyElements(listValueChildren(valueAtPath(liveObject, path, kind.type), type)),
        ),
      );
    }
    for (const child of children) if (child.element.kind !== "index") visit(child.value, child.type, [...path, child.element]);
  };
  visit(object.value, kind.type, []);
  return partialKeys;
}

/** Limits the quadratic comparison of items. */
const maxComparedItems = 50;

function findIncompleteKeysInList(
  path: FieldPath,
  listType: ListType,
  manifestItems: readonly KeyElement[],
  liveItems: readonly KeyElement[],
): ItemWithIncompleteMergeKey[] {
  const incompleteItems = manifestItems.filter((element) => element.keys.length < listType.keys.length);
  return incompleteItems.slice(0, maxComparedItems).flatMap((element) => {
    if (liveItems.some((liveItem) => hasSameKeys(element, liveItem))) return [];
    const matchingLiveItem = liveItems.find((liveItem) => isStrictKeySuperset(liveItem, element));
    const intendedItem = matchingLiveItem ?? manifestItems.find((candidate) => isStrictKeySuperset(candidate, element));
    if (intendedItem === undefined) return [];
    const missingKeys = intendedItem.keys.filter(({ name }) => !element.keys.some((key) => key.name === name)).map(({ name }) => name);
    return [{ path: [...path, element], missing: missingKeys, other: intendedItem, live: matchingLiveItem !== undefined }];
  });
}

function hasSameKeys(a: KeyElement, b: KeyElement): boolean {
  return a.keys.length === b.keys.length && containsKeys(b, a);
}

function isStrictKeySuperset(longer: KeyElement, shorter: KeyElement): boolean {
  return longer.keys.length > shorter.keys.length && containsKeys(longer, shorter);
}

function containsKeys(longer: KeyElement, shorter: KeyElement): boolean {
  return shorter.keys.every(({ name, value }) => longer.keys.some((key) => key.name === name && equalValues(key.value, value)));
}

function listKeyElements(children: readonly MapFieldOrListItem[]): readonly KeyElement[] {
  return children.flatMap(({ element }) => (element.kind === "key" ? [element] : []));
}
