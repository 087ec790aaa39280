/**
 * Parses and prints FieldsV1, the JSON form of a field set in `metadata.managedFields`.
 * Invariant: reading never throws and is as lenient as the API server: order is free, unknown one-letter kinds of element are skipped with
 * everything below, `null` stands for `{}`. Writing is canonical: elements in order, `.` first, no white space.
 * Counterpart in Go: fieldpath `Set.FromJSON`, `Set.ToJSON` (serialize.go).
 */
import { printJsonString } from "./json.ts";
import { JsonError, JsonReader } from "./jsonReader.ts";
import { comparePathElements, elementFromText, elementText, type PathElement } from "./pathElement.ts";
import { emptySet, type FieldSet } from "./set.ts";
import { SetBuilder } from "./setBuilder.ts";
import { isMap, maxDepth, type Value } from "./value.ts";

export interface FieldsV1Answer {
  readonly set: FieldSet;
  /** The parse error, if any. The set is then empty. */
  readonly problem?: string;
}

/** Interns path elements by their text. Names and keys recur, so sharing them saves memory and time. */
export type ElementTable = Map<string, PathElement>;

/** Reads FieldsV1 text. */
export function parseFieldsV1(text: string): FieldsV1Answer {
  return guarded(() => {
    const reader = new JsonReader(text, "float");
    const set = reader.nothing() ? emptySet : readText(reader, { elements: new Map(), below: new Map() }, 0).set;
    reader.end();
    return set;
  });
}

/** Reads FieldsV1 that was decoded from JSON or YAML together with its object. */
export function readFieldsV1(value: Value, elements: ElementTable = new Map()): FieldsV1Answer {
  return guarded(() => readValue(value, 0, elements).set);
}

/** Canonical FieldsV1 text. */
export function printFieldsV1(set: FieldSet): string {
  return `{${printEntries(set)}}`;
}

interface Node {
  readonly set: FieldSet;
  readonly member: boolean;
}

/** A member without recognized children. */
const mereMember: Node = { set: emptySet, member: true };

/** Caches for one parse. */
interface ParseCache {
  readonly elements: ElementTable;
  /** The last subtree parsed below each element. List items often have identical text, so it can be reused. */
  readonly below: Map<PathElement, { readonly text: string; readonly depth: number; readonly node: Node }>;
}

function readText(reader: JsonReader, cached: ParseCache, depth: number): Node {
  const builder = new SetBuilder();
  let member = false;
  for (let key = reader.firstKey(); key !== undefined; key = reader.nextKey()) {
    const element = cached.elements.get(key) ?? readElement(key, cached.elements);
    if (element === undefined) reader.value();
    else addNode(builder, element, readBelow(reader, element, cached, depth + 1));
    if (key === ".") member = true;
  }
  return toNode(builder.build(), member);
}

function readBelow(reader: JsonReader, element: PathElement, cached: ParseCache, depth: number): Node {
  if (reader.nothing()) return mereMember;
  const last = cached.below.get(element);
  // At a greater depth, the same text could exceed the nesting limit.
  if (last !== undefined && depth <= last.depth && reader.repeats(last.text)) return last.node;
  const start = reader.place;
  const node = readText(reader, cached, depth);
  cached.below.set(element, { text: reader.textSince(start), depth, node });
  return node;
}

function readValue(value: Value, depth: number, elements: ElementTable): Node {
  if (value === null) return mereMember;
  if (!isMap(value)) throw new JsonError("expected an object or null");
  if (depth > maxDepth) throw new JsonError(`nested deeper than ${maxDepth} levels`);
  if (value.size === 0) return mereMember;
  const builder = new SetBuilder();
  let member = false;
  for (const [key, below] of value) {
    const element = elements.get(key) ?? readElement(key, elements);
    if (element !== undefined) addNode(builder, element, readValue(below, depth + 1, elements));
    if (key === ".") member = true;
  }
  return toNode(builder.build(), member);
}

function addNode(builder: SetBuilder, element: PathElement, { set, member }: Node): void {
  if (member) builder.member(element);
  builder.child(element, set);
}

function toNode(set: FieldSet, member: boolean): Node {
  return set === emptySet ? mereMember : { set, member };
}

/** Returns undefined for "." (the node itself) and for unknown element kinds. */
function readElement(text: string, elements: ElementTable): PathElement | undefined {
  if (text === ".") return undefined;
  const { element, problem } = elementFromText(text);
  if (problem !== undefined) throw new JsonError(problem);
  if (element !== undefined) elements.set(text, element);
  return element;
}

function guarded(read: () => FieldSet): FieldsV1Answer {
  try {
    return { set: read() };
  } catch (error) {
    if (error instanceof JsonError) return { set: emptySet, problem: error.message };
    throw error;
  }
}

/** Members and children interleaved in element order. */
function printEntries({ members, children }: FieldSet): string {
  let text = "";
  let i = 0;
  for (const { element, set } of children) {
    let order = 1;
    for (; i < members.length; i++) {
      const member = members[i] as PathElement;
      order = comparePathElements(element, member);
      if (order <= 0) break;
      text += printEntry(text, member, "");
    }
    const both = i < members.length && order === 0;
    if (both) i++;
    text += printEntry(text, element, `${both ? '".":{},' : ""}${printEntries(set)}`);
  }
  for (; i < members.length; i++) text += printEntry(text, members[i] as PathElement, "");
  return text;
}

function printEntry(before: string, element: PathElement, content: string): string {
  return `${before === "" ? "" : ","}${printKey(element)}:{${content}}`;
}

/** Memoised: sets that were read share their elements, and most are written as they were read. */
function printKey(element: PathElement): string {
  const cached = printed.get(element);
  if (cached !== undefined) return cached;
  const text = printJsonString(elementText(element), false);
  printed.set(element, text);
  return text;
}

const printed = new WeakMap<PathElement, string>();
