/**
 * Parses and prints FieldsV1, the JSON form of a field set in `metadata.managedFields`.
 * Invariant: reading never throws and is as lenient as the API server: order is free, unknown one-letter kinds of element are skipped with
 * everything below, `null` stands for `{}`. Writing is canonical: elements in order, `.` first, no white space.
 * Counterpart in Go: fieldpath `Set.FromJSON`, `Set.ToJSON` (serialize.go).
 */
import { printJsonString } from "./json.ts";
import { JsonError, JsonReader } from "./jsonReader.ts";
import { comparePathElements, type PathElement, parsePathElement, serializePathElement } from "./pathElement.ts";
import { emptySet, type FieldSet } from "./set.ts";
import { FieldSetBuilder } from "./setBuilder.ts";
import { isMap, maxNestingDepth, type Value } from "./value.ts";

export interface FieldsV1ParseResult {
  readonly set: FieldSet;
  /** The parse error, if any. The set is then empty. */
  readonly problem?: string;
}

/** Interns path elements by their text. Names and keys recur, so sharing them saves memory and time. */
export type PathElementCache = Map<string, PathElement>;

/** Parses FieldsV1 JSON text into a field set. */
export function parseFieldsV1(text: string): FieldsV1ParseResult {
  return catchJsonError(() => {
    const reader = new JsonReader(text, "float");
    const set = reader.skipNullOrEmptyObject()
      ? emptySet
      : parseFieldsV1Node(reader, { elementsByText: new Map(), lastSubtreeByElement: new Map() }, 0).set;
    reader.expectEnd();
    return set;
  });
}

/** Reads FieldsV1 that was decoded from JSON or YAML together with its object. */
export function readFieldsV1FromValue(value: Value, elementCache: PathElementCache = new Map()): FieldsV1ParseResult {
  return catchJsonError(() => decodeFieldsV1Node(value, 0, elementCache).set);
}

/** Prints a field set as canonical FieldsV1 JSON. */
export function printFieldsV1(set: FieldSet): string {
  return `{${printFieldsV1Entries(set)}}`;
}

interface FieldsV1Node {
  readonly set: FieldSet;
  readonly isMember: boolean;
}

/** A FieldsV1 node that is itself in the set and has no recognized children. */
const leafNode: FieldsV1Node = { set: emptySet, isMember: true };

/** Caches for one parse. */
interface FieldsV1ParseCache {
  readonly elementsByText: PathElementCache;
  /** The last subtree parsed below each element. List items often have identical text, so it can be reused. */
  readonly lastSubtreeByElement: Map<PathElement, { readonly text: string; readonly depth: number; readonly node: FieldsV1Node }>;
}

function parseFieldsV1Node(reader: JsonReader, cache: FieldsV1ParseCache, depth: number): FieldsV1Node {
  const builder = new FieldSetBuilder();
  let isMember = false;
  for (let key = reader.readFirstKey(); key !== undefined; key = reader.readNextKey()) {
    const element = cache.elementsByText.get(key) ?? parseAndCacheElement(key, cache.elementsByText);
    if (element === undefined) reader.readValue();
    else addNodeToFieldSet(builder, element, parseChildNode(reader, element, cache, depth + 1));
    if (key === ".") isMember = true;
  }
  return toFieldsV1Node(builder.build(), isMember);
}

function parseChildNode(reader: JsonReader, element: PathElement, cache: FieldsV1ParseCache, depth: number): FieldsV1Node {
  if (reader.skipNullOrEmptyObject()) return leafNode;
  const lastSubtree = cache.lastSubtreeByElement.get(element);
  // Reuse the cached subtree only if it was parsed at least this deep: at a greater depth, the same text could exceed the nesting limit.
  if (lastSubtree !== undefined && depth <= lastSubtree.depth && reader.skipIfNext(lastSubtree.text)) return lastSubtree.node;
  const start = reader.place;
  const node = parseFieldsV1Node(reader, cache, depth);
  cache.lastSubtreeByElement.set(element, { text: reader.textSince(start), depth, node });
  return node;
}

function decodeFieldsV1Node(value: Value, depth: number, elementCache: PathElementCache): FieldsV1Node {
  if (value === null) return leafNode;
  if (!isMap(value)) throw new JsonError("expected an object or null");
  if (depth > maxNestingDepth) throw new JsonError(`nested deeper than ${maxNestingDepth} levels`);
  if (value.size === 0) return leafNode;
  const builder = new FieldSetBuilder();
  let isMember = false;
  for (const [key, childValue] of value) {
    const element = elementCache.get(key) ?? parseAndCacheElement(key, elementCache);
    if (element !== undefined) addNodeToFieldSet(builder, element, decodeFieldsV1Node(childValue, depth + 1, elementCache));
    if (key === ".") isMember = true;
  }
  return toFieldsV1Node(builder.build(), isMember);
}

function addNodeToFieldSet(builder: FieldSetBuilder, element: PathElement, { set, isMember }: FieldsV1Node): void {
  if (isMember) builder.addMember(element);
  builder.addChild(element, set);
}

function toFieldsV1Node(set: FieldSet, isMember: boolean): FieldsV1Node {
  return set === emptySet ? leafNode : { set, isMember };
}

/** Returns undefined for "." (the node itself) and for unknown element kinds. */
function parseAndCacheElement(text: string, elementCache: PathElementCache): PathElement | undefined {
  if (text === ".") return undefined;
  const { element, problem } = parsePathElement(text);
  if (problem !== undefined) throw new JsonError(problem);
  if (element !== undefined) elementCache.set(text, element);
  return element;
}

function catchJsonError(readFieldSet: () => FieldSet): FieldsV1ParseResult {
  try {
    return { set: readFieldSet() };
  } catch (error) {
    if (error instanceof JsonError) return { set: emptySet, problem: error.message };
    throw error;
  }
}

/** Prints a set's members and children as FieldsV1 entries, interleaved in path element order. */
function printFieldsV1Entries({ members, children }: FieldSet): string {
  let text = "";
  let i = 0;
  for (const { element, set } of children) {
    let order = 1;
    for (; i < members.length; i++) {
      const member = members[i] as PathElement;
      order = comparePathElements(element, member);
      if (order <= 0) break;
      text += printFieldsV1Entry(text, member, "");
    }
    const isAlsoMember = i < members.length && order === 0;
    if (isAlsoMember) i++;
    text += printFieldsV1Entry(text, element, `${isAlsoMember ? '".":{},' : ""}${printFieldsV1Entries(set)}`);
  }
  for (; i < members.length; i++) text += printFieldsV1Entry(text, members[i] as PathElement, "");
  return text;
}

function printFieldsV1Entry(precedingText: string, element: PathElement, content: string): string {
  return `${precedingText === "" ? "" : ","}${printFieldsV1Key(element)}:{${content}}`;
}

/** Prints a path element as a FieldsV1 key. Memoized, because parsed sets share their elements and most are printed again unchanged. */
function printFieldsV1Key(element: PathElement): string {
  const cachedText = keyTextByElement.get(element);
  if (cachedText !== undefined) return cachedText;
  const text = printJsonString(serializePathElement(element), false);
  keyTextByElement.set(element, text);
  return text;
}

const keyTextByElement = new WeakMap<PathElement, string>();
