/**
 * Finds list items that omit one of their merge keys but match another item in all remaining keys. The API server
 * treats the two as different items.
 */
import { equalValues } from "../../../fieldpath/compare.ts";
import { type FieldPath, field, type PathElement } from "../../../fieldpath/pathElement.ts";
import { isCollection, isMap, type Value } from "../../../fieldpath/value.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { getFieldType, resolveSchemaType } from "../../../schema/resolve.ts";
import { listValueChildren, type MapFieldOrListItem, valueAtPath } from "../../../typed/atPath.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../model/snapshot.ts";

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
export function findIncompleteMergeKeys({ object, kind, live }: Snapshot): readonly ItemWithIncompleteMergeKey[] {
  const partialKeys: ItemWithIncompleteMergeKey[] = [];
  const visit = (value: Value, type: SchemaType | undefined, path: FieldPath): void => {
    if (type === undefined) return;
    if (isMap(value)) {
      value.forEach((child, name) => {
        if (isCollection(child)) visit(child, getFieldType(type, name), [...path, field(name)]);
      });
      return;
    }
    const children = listValueChildren(value, type);
    const manifestItems = listKeyElements(children);
    const incompleteItems = manifestItems.filter(
      ({ keys }) => keys.length < (resolveSchemaType(type)?.list?.keys.length ?? 0),
    );
    for (const element of incompleteItems.slice(0, maxComparedItems)) {
      const liveItems = listKeyElements(
        listValueChildren(valueAtPath(getUpToDateLiveObject(live), path, kind.type), type),
      );
      if (liveItems.some((item) => item.keys.length === element.keys.length && containsKeys(item, element))) continue;
      const other = [...liveItems, ...manifestItems].find(
        (item) => item.keys.length > element.keys.length && containsKeys(item, element),
      );
      if (other === undefined) continue;
      const missing = other.keys
        .map(({ name }) => name)
        .filter((name) => !element.keys.some((key) => key.name === name));
      partialKeys.push({ path: [...path, element], missing, other, live: liveItems.includes(other) });
    }
    for (const child of children)
      if (child.element.kind !== "index") visit(child.value, child.type, [...path, child.element]);
  };
  visit(object.value, kind.type, []);
  return partialKeys;
}

/** Limits the quadratic comparison of items. */
const maxComparedItems = 50;

function containsKeys(longer: KeyElement, shorter: KeyElement): boolean {
  return shorter.keys.every(({ name, value }) =>
    longer.keys.some((key) => key.name === name && equalValues(key.value, value)),
  );
}

function listKeyElements(children: readonly MapFieldOrListItem[]): readonly KeyElement[] {
  return children.flatMap(({ element }) => (element.kind === "key" ? [element] : []));
}
