/**
 * Computes the path element that identifies a list item: its merge keys in a keyed list, or its value in a set.
 * Invariant: an omitted merge key takes its field's default; if there is no default, the path element omits the key
 * too. Counterpart in Go: typed `listItemToPathElement`.
 */
import { compareUtf8Strings } from "../fieldpath/compare.ts";
import { type MergeKeyField, type PathElement, serializePathElement } from "../fieldpath/pathElement.ts";
import { quoteAsGo } from "../fieldpath/printPath.ts";
import type { Value, ValueList, ValueMap } from "../fieldpath/value.ts";
import type { ListType, Schema, SchemaType } from "../schema/model.ts";
import { resolveSchemaType, resolveTypeRef } from "../schema/resolve.ts";

export interface ListItemPathElement {
  readonly element: PathElement;
  /** A unique string for the path element, used to index long lists. */
  readonly id: string;
}

/** Why a list item has no path element, for example because it lacks all of its merge keys. */
export interface UnidentifiableListItem {
  readonly problem: string;
  readonly element?: undefined;
}

type ItemIdentity = ListItemPathElement | UnidentifiableListItem;

/** Computes the path element of an item of an associative list, or the reason why it has none. */
export function listItemToPathElement(item: Value, list: ListType, schema: Schema): ItemIdentity {
  if (list.relationship !== "associative") return { problem: "invalid indexing of non-associative list" };
  return list.keys.length > 0 ? computeKeyedItemElement(item, list, schema) : computeSetItemElement(item);
}

/** Whether `listItemToPathElement` returned a problem instead of a path element. */
export function isUnidentifiableItem(result: ItemIdentity): result is UnidentifiableListItem {
  return "problem" in result;
}

/**
 * The result of `listItemToPathElement` for each item. Cached per list, because every pass of an apply needs the
 * elements.
 */
export function identifyListItems(items: ValueList, list: ListType, schema: Schema): readonly ItemIdentity[] {
  const cachedEntry = itemElementsCache.get(items);
  if (cachedEntry?.list === list && cachedEntry.schema === schema) return cachedEntry.elements;
  const elements = items.map((item) => listItemToPathElement(item, list, schema));
  itemElementsCache.set(items, { list, schema, elements });
  return elements;
}

const itemElementsCache = new WeakMap<
  ValueList,
  { readonly list: ListType; readonly schema: Schema; readonly elements: ItemIdentity[] }
>();

interface ItemsWithSameKey {
  readonly element: PathElement;
  /** Has several entries if items have duplicate keys. */
  readonly items: Value[];
}

/**
 * Groups the items of an associative list by the id of their path element, in order of first appearance. Items without
 * a path element, which only invalid lists have, are skipped and reported to `onInvalid`.
 * Counterpart in Go: typed `compareWalker.indexListPathElements`.
 */
export function groupItemsByPathElement(
  list: ValueList,
  type: ListType,
  schema: Schema,
  onInvalid?: () => void,
): ReadonlyMap<string, ItemsWithSameKey> {
  const itemsById = new Map<string, ItemsWithSameKey>();
  for (const [itemIndex, result] of identifyListItems(list, type, schema).entries()) {
    const item = list[itemIndex] ?? null;
    if (isUnidentifiableItem(result)) {
      onInvalid?.();
      continue;
    }
    const itemsWithSameId = itemsById.get(result.id);
    if (itemsWithSameId === undefined) itemsById.set(result.id, { element: result.element, items: [item] });
    else itemsWithSameId.items.push(item);
  }
  return itemsById;
}

/**
 * The path elements of a list's items: by merge keys or value in an associative list, else by index. Cached per list.
 */
export function listItemPathElements(items: ValueList, type: SchemaType | undefined): readonly PathElement[] {
  const list = type && resolveSchemaType(type)?.list;
  const cachedEntry = pathElementsCache.get(items);
  if (cachedEntry !== undefined && cachedEntry.list === list) return cachedEntry.elements;
  const elementResults =
    type !== undefined && list?.relationship === "associative" ? identifyListItems(items, list, type.schema) : [];
  const elements = items.map((_, index): PathElement => elementResults[index]?.element ?? { kind: "index", index });
  pathElementsCache.set(items, { list, elements });
  return elements;
}

const pathElementsCache = new WeakMap<
  ValueList,
  { readonly list: ListType | undefined; readonly elements: readonly PathElement[] }
>();

function computeKeyedItemElement(item: Value, list: ListType, schema: Schema): ItemIdentity {
  if (item === null) return { problem: "associative list with keys may not have a null element" };
  if (!(item instanceof Map)) return { problem: "associative list with keys may not have non-map elements" };
  const keys: MergeKeyField[] = [];
  for (const name of list.keys) {
    const value = (item as ValueMap).get(name) ?? (item.has(name) ? null : findMergeKeyDefault(name, list, schema));
    if (value !== undefined) keys.push({ name, value });
  }
  if (keys.length === 0) {
    const names = `[${list.keys.map(quoteAsGo).join(" ")}]`;
    const problem = `associative list with keys has an element that omits all key fields ${names} (and doesn't have default values for any key fields)`;
    return { problem };
  }
  if (keys.length > 1) keys.sort((a, b) => compareUtf8Strings(a.name, b.name));
  return withElementId({ kind: "key", keys });
}

function findMergeKeyDefault(name: string, list: ListType, schema: Schema): Value | undefined {
  return resolveTypeRef(schema, list.element)?.map?.fields.get(name)?.default ?? undefined;
}

function computeSetItemElement(item: Value): ItemIdentity {
  if (item === null) return { problem: "associative list without keys has an element that's an explicit null" };
  if (item instanceof Map) return { problem: "associative list without keys has an element that's a map type" };
  if (Array.isArray(item)) return { problem: "not supported: associative list with lists as elements" };
  return withElementId({ kind: "value", value: item });
}

/** Pairs a path element with its id. The id uses 0 for −0, because the two are equal but print differently. */
function withElementId(element: PathElement): ListItemPathElement {
  return { element, id: serializePathElement(withoutNegativeZero(element)) };
}

function withoutNegativeZero(element: PathElement): PathElement {
  if (element.kind === "value" && element.value === 0) return { kind: "value", value: 0 };
  if (element.kind !== "key" || !element.keys.some((key) => key.value === 0)) return element;
  return { kind: "key", keys: element.keys.map((key) => (key.value === 0 ? { name: key.name, value: 0 } : key)) };
}
