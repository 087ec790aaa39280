/**
 * Parses and prints FieldsV1, the JSON form of a field set in `metadata.managedFields`.
 * Invariant: reading never throws and is as lenient as the API server: order is free, unknown one-letter kinds of
 * element are skipped with everything below, `null` stands for `{}`. Writing is canonical: elements in order, `.`
 * first, no white space.
 * Counterpart in Go: fieldpath `Set.FromJSON`, `Set.ToJSON` (serialize.go).
 */
import { memoize } from "../util/collections.ts";
import { printJsonString } from "./json.ts";
import { JsonError } from "./jsonReader.ts";
import { type PathElement, parsePathElement, serializePathElement } from "./pathElement.ts";
import { emptySet, type FieldSet } from "./set.ts";
import { FieldSetBuilder } from "./setBuilder.ts";
import { mergeSorted } from "./sorted.ts";
import { isMap, maxNestingDepth, type Value } from "./value.ts";

export interface FieldsV1ParseResult {
  readonly set: FieldSet;
  /** The parse error, if any. The set is then empty. */
  readonly problem?: string;
}

/** Interns path elements by their text. Names and keys recur, so sharing them saves memory and time. */
export type PathElementCache = Map<string, PathElement>;

/** Reads FieldsV1 that was decoded from JSON or YAML together with its object. */
export function readFieldsV1FromValue(value: Value, elementCache: PathElementCache = new Map()): FieldsV1ParseResult {
  try {
    return { set: decodeFieldsV1Node(value, 0, elementCache).set };
  } catch (error) {
    if (error instanceof JsonError) return { set: emptySet, problem: error.message };
    throw error;
  }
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

function decodeFieldsV1Node(value: Value, depth: number, elementCache: PathElementCache): FieldsV1Node {
  if (value === null) return leafNode;
  if (!isMap(value)) throw new JsonError("expected an object or null");
  if (depth > maxNestingDepth) throw new JsonError(`nested deeper than ${maxNestingDepth} levels`);
  if (value.size === 0) return leafNode;
  const builder = new FieldSetBuilder();
  let isMember = false;
  for (const [key, childValue] of value) {
    const element = elementCache.get(key) ?? parseAndCacheElement(key, elementCache);
    if (key === ".") isMember = true;
    if (element === undefined) continue;
    const child = decodeFieldsV1Node(childValue, depth + 1, elementCache);
    if (child.isMember) builder.addMember(element);
    builder.addChild(element, child.set);
  }
  const set = builder.build();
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

/** Prints a set's members and children as FieldsV1 entries, interleaved in path element order. */
function printFieldsV1Entries({ members, children }: FieldSet): string {
  const entries = mergeSorted(
    members.map((element) => ({ element, content: "" })),
    children.map(({ element, set }) => ({ element, content: printFieldsV1Entries(set) })),
    ({ element }) => element,
    (_, { element, content }) => ({ element, content: `".":{},${content}` }),
  );
  return entries.map(({ element, content }) => `${printFieldsV1Key(element)}:{${content}}`).join(",");
}

/**
 * Prints a path element as a FieldsV1 key. Memoized, because parsed sets share their elements and most are printed
 * again unchanged.
 */
const printFieldsV1Key = memoize((element: PathElement): string =>
  printJsonString(serializePathElement(element), false),
);
