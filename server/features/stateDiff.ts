/** Prints an object before and after a write as two YAML texts that differ only where the object does. */
import { lastAppliedAnnotation } from "../../shared/apply/lastApplied.ts";
import { equalValues } from "../../shared/fieldpath/compare.ts";
import { comparePathElements, type FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value, type ValueMap, valueAt } from "../../shared/fieldpath/value.ts";
import { createLineIndex, type LineIndex } from "../../shared/manifest/lineIndex.ts";
import { printYaml } from "../../shared/manifest/printYaml.ts";
import { convertMaskedStringData, describeTokens } from "../../shared/ownership/secrets.ts";
import { formatCount, sanitizeText } from "../../shared/ownership/words.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { listParts, type Part, valueBelow } from "../../shared/typed/atPath.ts";
import type { YamlNode } from "../../shared/yaml/node.ts";
import { parseYaml } from "../../shared/yaml/parseYaml.ts";
import { isTooLargeToPrint } from "./liveObject.ts";

/** The part of a plan's `ObjectStates` that is printed. Secrets must already be masked. */
export interface StatePair {
  readonly before: { readonly object: Value } | undefined;
  readonly after: { readonly object: Value } | undefined;
  readonly type: SchemaType;
  isUnknown?(path: FieldPath): boolean;
}

export interface PrintedState {
  /** Empty where the object does not exist. */
  readonly text: string;
  /** The zero-based line of a field, or of its nearest printed ancestor. */
  lineOf(path: FieldPath): number;
}

/** Undefined if the object is too large to print. */
export function printStates(states: StatePair): Readonly<Record<"before" | "after", PrintedState>> | undefined {
  const { type } = states;
  const objects = [states.before?.object, states.after?.object];
  if (objects.some((object) => object !== undefined && isTooLargeToPrint(object))) return undefined;
  const [before, after] = objects.map((object) => object && normalize(object, changesStatus(states)));
  const isUnknown = (path: FieldPath): boolean => states.isUnknown?.(path) === true;
  return {
    before: printState(before, type, (value) => redact({ value, type }, [], undefined, () => false)),
    after: printState(after, type, (value) => redact({ value, type }, [], before, isUnknown)),
  };
}

/** Status is noise unless the write changes it, as an apply does for kinds without a status subresource. */
function changesStatus({ before, after }: StatePair): boolean {
  const status = valueAt(after?.object, "status");
  return before !== undefined && status !== undefined && !equalValues(status, valueAt(before.object, "status") ?? new Map());
}

const serverMetadata = ["managedFields", "resourceVersion", "generation", "uid", "creationTimestamp", "selfLink"];

function normalize(object: Value, keepsStatus: boolean): Value {
  const stored = convertMaskedStringData(object);
  if (!isMap(stored)) return stored;
  const content = sortKeys(stored, ["apiVersion", "kind", "metadata"], keepsStatus ? [] : ["status"]);
  const original = stored.get("metadata");
  if (!isMap(original)) return content;
  const metadata = sortKeys(original, ["name", "namespace", "labels"], serverMetadata);
  const annotations = metadata.get("annotations");
  if (isMap(annotations)) {
    const kept = sortKeys(annotations, [], [lastAppliedAnnotation]);
    if (kept.size > 0) metadata.set("annotations", kept);
    else metadata.delete("annotations");
  }
  return content.set("metadata", metadata);
}

function sortKeys(map: ValueMap, first: readonly string[], omitted: readonly string[] = []): Map<string, Value> {
  const rest = [...map.keys()].filter((key) => !first.includes(key) && !omitted.includes(key)).sort();
  return new Map([...first.filter((key) => map.has(key)), ...rest].map((key) => [key, sortNested(map.get(key) ?? null)]));
}

function sortNested(value: Value): Value {
  if (isList(value)) return value.map(sortNested);
  return isMap(value) ? sortKeys(value, ["name"]) : value;
}

type TypedValue = Pick<Part, "value" | "type">;

/** Replaces Secret tokens and unknown values with placeholders. `previous` reveals a changed Secret value of the same length. */
function redact({ value, type }: TypedValue, path: FieldPath, previous: Value | undefined, isUnknown: (path: FieldPath) => boolean): Value {
  if (isMap(value) || isList(value)) {
    const children = listParts(value, type).map((part) =>
      redact(part, [...path, part.element], previous === undefined ? undefined : valueBelow(previous, part.element, type), isUnknown),
    );
    return isList(value) ? children : new Map([...value.keys()].map((key, index) => [key, children[index] ?? null]));
  }
  if (isUnknown(path)) return "(known after apply)";
  if (typeof value !== "string") return value;
  // A token's trailing line break only records how the base64 text was wrapped.
  const isChanged = typeof previous === "string" && previous.trimEnd() !== value.trimEnd();
  return describeTokens(value, (bytes) => `(hidden, ${formatCount(bytes, "byte")}${isChanged ? ", changed" : ""})`);
}

function printState(object: Value | undefined, type: SchemaType, toShown: (object: Value) => Value): PrintedState {
  if (object === undefined) return { text: "", lineOf: () => 0 };
  const yaml = printYaml(toShown(object), { indent: 2, indentSeq: true });
  let parsed: { readonly root: YamlNode | undefined; readonly lines: LineIndex } | undefined;
  return {
    text: yaml.replace(/[^\n\t]+/g, sanitizeText),
    lineOf(path) {
      parsed ??= { root: parseYaml(yaml, 0).root, lines: createLineIndex(yaml) };
      return parsed.lines.positionAt(findOffset(parsed.root, { value: object, type }, path) ?? 0).line;
    },
  };
}

/** Follows the path by position, since a printed list key may be a placeholder. */
function findOffset(node: YamlNode | undefined, { value, type }: TypedValue, [element, ...rest]: FieldPath): number | undefined {
  if (element === undefined || node === undefined || !("entries" in node)) return undefined;
  const parts = listParts(value, type);
  const index = parts.findIndex((part) => comparePathElements(part.element, element) === 0);
  const [part, entry] = [parts[index], node.entries[index]];
  return part && entry && (findOffset(entry.value, part, rest) ?? entry.start);
}
