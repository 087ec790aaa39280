/** Prints an object before and after a write as two YAML texts that differ only where the object does. */
import { lastAppliedAnnotation } from "../../../shared/apply/lastApplied.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { comparePathElements, type FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isList, isMap, type Value, type ValueMap, valueAt } from "../../../shared/fieldpath/value.ts";
import { createLineIndex, type LineIndex } from "../../../shared/manifest/lineIndex.ts";
import { printYaml } from "../../../shared/manifest/printYaml.ts";
import { describeSecretsInDiff } from "../../../shared/masking/objectDiffs.ts";
import { convertMaskedStringData } from "../../../shared/ownership/model/stringData.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import {
  getChildValue,
  listValueChildren,
  type MapFieldOrListItem,
  valueAtPath,
} from "../../../shared/typed/atPath.ts";
import { replaceUnsafeCharacters } from "../../../shared/util/text.ts";
import type { YamlNode } from "../../../shared/yaml/node.ts";
import { parseYaml } from "../../../shared/yaml/parseYaml.ts";
import { isTooLargeToPrint } from "./liveObject.ts";

/** The part of a plan's `BeforeAfterStates` that is printed. Secrets must already be masked. */
export interface ObjectBeforeAndAfter {
  readonly before: { readonly object: Value } | undefined;
  readonly after: { readonly object: Value } | undefined;
  readonly type: SchemaType;
  isUnknown?(path: FieldPath): boolean;
}

export interface PrintedObjectYaml {
  /** The object as YAML; empty if the object does not exist. */
  readonly text: string;
  /** The zero-based line of a field, or of its nearest printed ancestor. */
  findLineOfField(path: FieldPath): number;
  hasField(path: FieldPath): boolean;
}

/** Prints the object before and after the write. Returns undefined if it is too large to print. */
export function printBeforeAndAfter(
  states: ObjectBeforeAndAfter,
): Readonly<Record<"before" | "after", PrintedObjectYaml>> | undefined {
  const { type } = states;
  const objects = [states.before?.object, states.after?.object];
  if (objects.some((object) => object !== undefined && isTooLargeToPrint(object))) return undefined;
  const [before, after] = objects.map((object) => object && normalizeForDiff(object, changesStatus(states)));
  const isUnknown = (path: FieldPath): boolean => states.isUnknown?.(path) === true;
  return {
    before: printObjectYaml(before, type, (value) => redact({ value, type }, [], undefined, () => false)),
    after: printObjectYaml(after, type, (value) => redact({ value, type }, [], before, isUnknown)),
  };
}

/**
 * Whether the write changes `status`, as an apply can for kinds without a status subresource. Otherwise the diff omits
 * `status`.
 */
function changesStatus({ before, after }: ObjectBeforeAndAfter): boolean {
  const status = valueAt(after?.object, "status");
  return (
    before !== undefined && status !== undefined && !equalValues(status, valueAt(before.object, "status") ?? new Map())
  );
}

const serverSetMetadataKeys = [
  "managedFields",
  "resourceVersion",
  "generation",
  "uid",
  "creationTimestamp",
  "selfLink",
];

function normalizeForDiff(object: Value, keepsStatus: boolean): Value {
  const storedObject = convertMaskedStringData(object);
  if (!isMap(storedObject)) return storedObject;
  const sortedObject = sortKeys(storedObject, ["apiVersion", "kind", "metadata"], keepsStatus ? [] : ["status"]);
  const originalMetadata = storedObject.get("metadata");
  if (!isMap(originalMetadata)) return sortedObject;
  const metadata = sortKeys(originalMetadata, ["name", "namespace", "labels"], serverSetMetadataKeys);
  const annotations = metadata.get("annotations");
  if (isMap(annotations)) {
    const keptAnnotations = sortKeys(annotations, [], [lastAppliedAnnotation]);
    if (keptAnnotations.size > 0) metadata.set("annotations", keptAnnotations);
    else metadata.delete("annotations");
  }
  return sortedObject.set("metadata", metadata);
}

function sortKeys(
  map: ValueMap,
  firstKeys: readonly string[],
  omittedKeys: readonly string[] = [],
): Map<string, Value> {
  const remainingKeys = [...map.keys()].filter((key) => !firstKeys.includes(key) && !omittedKeys.includes(key)).sort();
  return new Map(
    [...firstKeys.filter((key) => map.has(key)), ...remainingKeys].map((key) => [
      key,
      sortKeysRecursively(map.get(key) ?? null),
    ]),
  );
}

function sortKeysRecursively(value: Value): Value {
  if (isList(value)) return value.map(sortKeysRecursively);
  return isMap(value) ? sortKeys(value, ["name"]) : value;
}

type TypedValue = Pick<MapFieldOrListItem, "value" | "type">;

/** Replaces masked Secret values, ciphertext and unknown values with placeholders. */
function redact(
  { value, type }: TypedValue,
  path: FieldPath,
  previousValue: Value | undefined,
  isUnknown: (path: FieldPath) => boolean,
): Value {
  if (isMap(value) || isList(value)) {
    const children = listValueChildren(value, type).map((child) => {
      const previousChild = previousValue === undefined ? undefined : getChildValue(previousValue, child.element, type);
      return redact(child, [...path, child.element], previousChild, isUnknown);
    });
    return isList(value) ? children : new Map([...value.keys()].map((key, index) => [key, children[index] ?? null]));
  }
  // If the text has `${…}` variables both before and after the change, show it although its final value is unknown: the
  // text around the variables shows what was edited.
  const hasVariables = [previousValue, value].every((text) => typeof text === "string" && text.includes("${"));
  if (isUnknown(path) && !(hasVariables && previousValue !== value)) return "(known after apply)";
  return typeof value === "string" ? describeSecretsInDiff(value, previousValue, path) : value;
}

function printObjectYaml(
  object: Value | undefined,
  type: SchemaType,
  redactValues: (object: Value) => Value,
): PrintedObjectYaml {
  if (object === undefined) return { text: "", findLineOfField: () => 0, hasField: () => false };
  const yaml = printYaml(redactValues(object), { indent: 2, indentSeq: true });
  let parsedYaml: { readonly root: YamlNode | undefined; readonly lines: LineIndex } | undefined;
  return {
    text: yaml.replace(/[^\n\t]+/g, replaceUnsafeCharacters),
    findLineOfField(path) {
      parsedYaml ??= { root: parseYaml(yaml, 0).root, lines: createLineIndex(yaml) };
      return parsedYaml.lines.positionAt(findFieldOffset(parsedYaml.root, { value: object, type }, path) ?? 0).line;
    },
    hasField: (path) => valueAtPath(object, path, type) !== undefined,
  };
}

/**
 * Finds a field's offset in the printed YAML. Children are matched by index, because a printed list key may be a
 * placeholder.
 */
function findFieldOffset(
  node: YamlNode | undefined,
  { value, type }: TypedValue,
  [element, ...remainingPath]: FieldPath,
): number | undefined {
  if (element === undefined || node === undefined || !("entries" in node)) return undefined;
  const children = listValueChildren(value, type);
  const index = children.findIndex((part) => comparePathElements(part.element, element) === 0);
  const part = children[index];
  const entry = node.entries[index];
  return part && entry && (findFieldOffset(entry.value, part, remainingPath) ?? entry.start);
}
