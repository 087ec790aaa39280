/**
 * Looks up values, types and children by field path.
 * Invariant: returns undefined if the schema does not cover the path or the value lacks it.
 * No counterpart in Go: the server never asks for one path.
 */
import { splitJsonPointer } from "../fieldpath/jsonPointer.ts";
import {
  comparePathElements,
  type FieldPath,
  field,
  type PathElement,
  serializePathElement,
} from "../fieldpath/pathElement.ts";
import { maxScannedLength } from "../fieldpath/sorted.ts";
import { isList, isMap, type Value, type ValueList } from "../fieldpath/value.ts";
import type { ListType, SchemaType } from "../schema/model.ts";
import { getFieldType, getListItemType, resolveSchemaType } from "../schema/resolve.ts";
import { memoize } from "../util/collections.ts";
import { groupItemsByPathElement, identifyListItems, listItemPathElements } from "./listItem.ts";

/** The type at a field path; undefined if the schema does not cover the path. */
export function typeAtPath(root: SchemaType, path: FieldPath): SchemaType | undefined {
  let type: SchemaType | undefined = root;
  for (const element of path) type = type && getChildType(type, element);
  return type;
}

/** The type of a direct child. */
export function getChildType(type: SchemaType, element: PathElement): SchemaType | undefined {
  return element.kind === "field" ? getFieldType(type, element.name) : getListItemType(type);
}

/** The value at a path. */
export function valueAtPath(root: Value | undefined, path: FieldPath, rootType: SchemaType): Value | undefined {
  let value = root;
  let type: SchemaType | undefined = rootType;
  let typedLength = 0;
  for (let i = 0; i < path.length && value !== undefined; i++) {
    const element = path[i] as PathElement;
    // Only a list needs its type, to identify its items. Most paths have none.
    if (element.kind !== "field")
      for (; typedLength < i; typedLength++) type = type && getChildType(type, path[typedLength] as PathElement);
    value = getChildValue(value, element, type);
  }
  return value;
}

/** The longest prefix of a path that exists in the value. */
export function findExistingPathPrefix(root: Value, path: FieldPath, type: SchemaType): FieldPath {
  let value: Value | undefined = root;
  let valueType: SchemaType | undefined = type;
  for (const [length, element] of path.entries()) {
    value = getChildValue(value, element, valueType);
    if (value === undefined) return path.slice(0, length);
    valueType = valueType && getChildType(valueType, element);
  }
  return path;
}

/** A field of a map, or an item of a list. */
export interface MapFieldOrListItem {
  readonly element: PathElement;
  readonly value: Value;
  readonly type: SchemaType | undefined;
}

/** The children of a map or list; none for scalars. Items without a key are addressed by index. */
export function listValueChildren(
  value: Value | undefined,
  type: SchemaType | undefined,
): readonly MapFieldOrListItem[] {
  if (isMap(value))
    return [...value].map(([name, child]) => ({
      element: field(name),
      value: child,
      type: type && getFieldType(type, name),
    }));
  if (!isList(value)) return [];
  const elements = listItemPathElements(value, type);
  const itemType = type && getListItemType(type);
  return value.map((item, index) => ({ element: elements[index] as PathElement, value: item, type: itemType }));
}

/** The value of a direct child. */
export function getChildValue(value: Value, element: PathElement, type: SchemaType | undefined): Value | undefined {
  if (element.kind === "field") return isMap(value) ? value.get(element.name) : undefined;
  if (!isList(value)) return undefined;
  if (element.kind === "index") return value[Number(element.index)];
  return listItemsWithKey(value, element, type)[0];
}

/** The items of a list that have this key. There are several if the list has duplicates. */
function listItemsWithKey(
  value: Value | undefined,
  element: PathElement,
  type: SchemaType | undefined,
): readonly Value[] {
  const list = type && resolveSchemaType(type)?.list;
  if (!isList(value) || type === undefined || list === undefined) return [];
  if (value.length > maxScannedLength)
    return getItemsByPathElement(value, list, type).get(getElementId(element))?.items ?? [];
  const identities = identifyListItems(value, list, type.schema);
  return value.filter((_, index) => {
    const itemElement = identities[index]?.element;
    return itemElement !== undefined && comparePathElements(itemElement, element) === 0;
  });
}

/** Every value at a path. A list that repeats the key at the path's end has several, and `valueAtPath` is the first. */
export function listCopiesAtPath(root: Value | undefined, path: FieldPath, rootType: SchemaType): readonly Value[] {
  const element = path.at(-1);
  if (element?.kind !== "key" && element?.kind !== "value") {
    const value = valueAtPath(root, path, rootType);
    return value === undefined ? [] : [value];
  }
  const listPath = path.slice(0, -1);
  return listItemsWithKey(valueAtPath(root, listPath, rootType), element, typeAtPath(rootType, listPath));
}

/** `serializePathElement` with a cache for list items, each of which is looked up in several versions of its object. */
export function getElementId(element: PathElement): string {
  return element.kind === "field" ? serializePathElement(element) : getItemId(element);
}

const getItemId = memoize(serializePathElement);

/** A key for maps. Unlike a printed path, it tells a name with a dot from two nested names. */
export function identifyPath(path: FieldPath): string {
  return path.reduce(appendToPathId, "");
}

export function appendToPathId(id: string, element: PathElement): string {
  return `${id}\0${getElementId(element)}`;
}

/** Indexes a list's items by path element. Cached, because many paths are looked up in the same list. */
function getItemsByPathElement(
  value: ValueList,
  list: ListType,
  { schema }: SchemaType,
): ReturnType<typeof groupItemsByPathElement> {
  const cached = itemIndexCache.get(value);
  if (cached?.list === list) return cached.items;
  const items = groupItemsByPathElement(value, list, schema);
  itemIndexCache.set(value, { list, items });
  return items;
}

const itemIndexCache = new WeakMap<
  ValueList,
  { readonly list: ListType; readonly items: ReturnType<typeof groupItemsByPathElement> }
>();

/** The field path of a JSON pointer. */
export function jsonPointerToFieldPath(object: Value, pointer: string, type: SchemaType): FieldPath {
  const path: FieldPath[number][] = [];
  let currentValue: Value = object;
  let currentType: SchemaType | undefined = type;
  for (const name of splitJsonPointer(pointer)) {
    const children = listValueChildren(currentValue, currentType);
    const child = isList(currentValue)
      ? children[Number(name)]
      : children.find(({ element }) => element.kind === "field" && element.name === name);
    if (child === undefined) break;
    path.push(child.element);
    [currentValue, currentType] = [child.value, child.type];
  }
  return path;
}
