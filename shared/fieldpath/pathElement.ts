/**
 * The steps of a field path, their order, and their text in FieldsV1 (`f:spec`, `k:{"name":"app"}`, `v:"x"`, `i:0`).
 * Invariant: field < key < value < index; key lists are sorted by name when they are made.
 * Counterpart in Go: fieldpath `PathElement`, serialize-pe.go.
 */

import { compareLists } from "../util/collections.ts";
import { compareUtf8Strings, compareValues } from "./compare.ts";
import { internKey } from "./internKey.ts";
import { printJson, printJsonString } from "./json.ts";
import { JsonError, JsonReader, truncateForMessage } from "./jsonReader.ts";
import type { Value } from "./value.ts";

/**
 * One step of a field path. `decoded` is set on elements read from FieldsV1, whose numbers are floats and print as
 * floats. Comparison ignores it.
 */
export type PathElement =
  | { readonly kind: "field"; readonly name: string }
  /** An item of a keyed list: its merge keys, sorted bytewise by name. */
  | { readonly kind: "key"; readonly keys: readonly MergeKeyField[]; readonly decoded?: boolean }
  /** An item of a set, by its value. */
  | { readonly kind: "value"; readonly value: Value; readonly decoded?: boolean }
  /** An item of any other list, identified by its index. The index is a bigint only if it exceeds 2^53. */
  | { readonly kind: "index"; readonly index: number | bigint };

export interface MergeKeyField {
  readonly name: string;
  readonly value: Value;
}

/** The path elements from an object's root to one of its fields; `[]` is the object itself. */
export type FieldPath = readonly PathElement[];

/** Creates the path element for a struct field or map key. */
export function field(name: string): PathElement {
  return { kind: "field", name };
}

/** Creates a field path from a sequence of field names. */
export function fieldPath(...names: readonly string[]): FieldPath {
  return names.map(field);
}

/** Creates the path element for an item of a keyed list. The merge keys may be given in any order. */
export function createKeyedItemElement(keys: readonly MergeKeyField[]): PathElement {
  return { kind: "key", keys: sortMergeKeys(keys) };
}

/** Compares two path elements for sorting; 0 means that they identify the same field or item. */
export function comparePathElements(a: PathElement, b: PathElement): number {
  if (a === b) return 0;
  if (a.kind === "field" && b.kind === "field") return compareUtf8Strings(a.name, b.name);
  if (a.kind === "key" && b.kind === "key") return compareLists(a.keys, b.keys, compareMergeKeys);
  if (a.kind === "value" && b.kind === "value") return compareValues(a.value, b.value);
  if (a.kind === "index" && b.kind === "index") return a.index < b.index ? -1 : a.index > b.index ? 1 : 0;
  return sortRankByElementKind[a.kind] - sortRankByElementKind[b.kind];
}

/** Whether two paths lead to the same place. */
export function equalPaths(a: FieldPath, b: FieldPath): boolean {
  return a.length === b.length && a.every((element, i) => comparePathElements(element, b[i] as PathElement) === 0);
}

/** Whether `path` is `ancestor` or lies below it. */
export function isAtOrBelow(path: FieldPath, ancestor: FieldPath): boolean {
  return (
    path.length >= ancestor.length &&
    ancestor.every((element, i) => comparePathElements(element, path[i] as PathElement) === 0)
  );
}

/** Whether one of the paths is the other or lies below it. */
export function pathsOverlap(a: FieldPath, b: FieldPath): boolean {
  return isAtOrBelow(a, b) || isAtOrBelow(b, a);
}

/** Serializes a path element as a FieldsV1 key, such as `f:spec`. */
export function serializePathElement(element: PathElement): string {
  switch (element.kind) {
    case "field":
      return `f:${element.name}`;
    case "key":
      return `k:{${element.keys.map(({ name, value }) => `${printJsonString(name, false)}:${printJson(value, { html: true })}`).join(",")}}`;
    case "value":
      return `v:${printJson(element.value, { html: true })}`;
    case "index":
      return `i:${element.index}`;
  }
}

/**
 * Parses a FieldsV1 key. Returns a problem if it is malformed, and nothing for an unknown kind that a later version may
 * have added.
 */
export function parsePathElement(text: string): { readonly element?: PathElement; readonly problem?: string } {
  if (text.length < 2)
    return { problem: `path element ${JSON.stringify(truncateForMessage(text))} is shorter than two characters` };
  if (text.charCodeAt(0) >= 0x80 || text.charCodeAt(1) !== 0x3a)
    return { problem: `path element ${JSON.stringify(truncateForMessage(text))} has no colon as its second byte` };
  const payload = text.slice(2);
  switch (text.charAt(0)) {
    case "f":
      return { element: field(internKey(payload)) };
    case "i":
      return parseIndexElement(payload);
    case "v":
      return parseJsonElement(payload, (reader) => ({ kind: "value", value: reader.readValue(), decoded: true }));
    case "k":
      return parseJsonElement(payload, (reader) => ({ kind: "key", keys: readMergeKeys(reader), decoded: true }));
    default:
      return {};
  }
}

/** Serializes a path as an array of FieldsV1 keys, for example for the `data` of a diagnostic. */
export function serializePath(path: FieldPath): string[] {
  return path.map(serializePathElement);
}

/** The inverse of `serializePath`; undefined if an element is invalid. */
export function deserializePath(elementTexts: readonly string[]): FieldPath | undefined {
  const path = elementTexts.map((text) => parsePathElement(text).element);
  return path.every((element) => element !== undefined) ? path : undefined;
}

const sortRankByElementKind = { field: 0, key: 1, value: 2, index: 3 } as const;

/** Compares two merge keys, name before value. */
function compareMergeKeys(a: MergeKeyField, b: MergeKeyField): number {
  return compareUtf8Strings(a.name, b.name) || compareValues(a.value, b.value);
}

function sortMergeKeys(keys: readonly MergeKeyField[]): readonly MergeKeyField[] {
  return keys.length < 2 ? keys : [...keys].sort((a, b) => compareUtf8Strings(a.name, b.name));
}

function parseJsonElement(
  text: string,
  readElement: (reader: JsonReader) => PathElement,
): { readonly element?: PathElement; readonly problem?: string } {
  try {
    const reader = new JsonReader(text, "float");
    const element = readElement(reader);
    reader.expectEnd();
    return { element };
  } catch (error) {
    if (error instanceof JsonError) return { problem: `in a path element: ${error.message}` };
    throw error;
  }
}

/** Reads the merge keys of a `k:` element. A repeated key name keeps both of its values, as in Go. */
function readMergeKeys(reader: JsonReader): readonly MergeKeyField[] {
  const keys: MergeKeyField[] = [];
  if (reader.skipNull()) return keys;
  for (let name = reader.readFirstKey(); name !== undefined; name = reader.readNextKey())
    keys.push({ name, value: reader.readValue() });
  return sortMergeKeys(keys);
}

function parseIndexElement(text: string): { readonly element?: PathElement; readonly problem?: string } {
  // Limit the length, because parsing a huge BigInt is slow.
  const index = text.length < 100 && /^[+-]?\d+$/.test(text) ? BigInt(text.replace("+", "")) : undefined;
  if (index === undefined || BigInt.asIntN(64, index) !== index)
    return { problem: `index ${JSON.stringify(truncateForMessage(text))} is no integer` };
  const number = Number(index);
  return { element: { kind: "index", index: Number.isSafeInteger(number) ? number : index } };
}

/** The key that a step names. Undefined for a list item, and without a step. */
export function getFieldName(element: PathElement | undefined): string | undefined {
  return element?.kind === "field" ? element.name : undefined;
}

/** Whether the path ends in one of the keys that identify its list item. */
export function endsInMergeKey(path: FieldPath): boolean {
  const [itemElement, lastElement] = path.slice(-2);
  return (
    itemElement?.kind === "key" &&
    lastElement?.kind === "field" &&
    itemElement.keys.some((key) => key.name === lastElement.name)
  );
}
