/**
 * The keys of labels, annotations, ConfigMaps and Secrets. Counterpart in Go: apimachinery's IsQualifiedName and
 * IsConfigMapKey.
 */
import { field } from "../../../fieldpath/pathElement.ts";
import { isMap, type ValueMap, valueAt } from "../../../fieldpath/value.ts";
import { isDnsSubdomain } from "./formats.ts";
import type { FieldUnderValidation, InvalidField } from "./model.ts";

interface KeyFormat {
  readonly noun: string;
  readonly formatDescription: string;
  isValid(key: string): boolean;
}

function isQualifiedName(key: string): boolean {
  const [name = "", prefix, ...extraSegments] = key.split("/").reverse();
  const isValidName = name.length <= 63 && /^[\w.-]+$/.test(name) && !/^[_.-]|[_.-]$/.test(name);
  return (
    isValidName &&
    extraSegments.length === 0 &&
    (prefix === undefined || (prefix.length <= 253 && isDnsSubdomain(prefix)))
  );
}

const qualifiedNameDescription =
  'up to 63 letters and digits, with "-", "_" or "." between them, after an optional prefix like example.com/';
const labelKeyFormat: KeyFormat = {
  noun: "label key",
  formatDescription: qualifiedNameDescription,
  isValid: isQualifiedName,
};
const annotationKeyFormat: KeyFormat = {
  noun: "annotation key",
  formatDescription: qualifiedNameDescription,
  isValid: (key) => isQualifiedName(key.toLowerCase()),
};
const dataKeyFormat: KeyFormat = {
  noun: "key",
  formatDescription: 'up to 253 letters, digits, "-", "_" and "."',
  isValid: (key) => key.length <= 253 && /^[\w.-]+$/.test(key),
};

function* validateMapKeyFormats(
  node: FieldUnderValidation,
  struct: ValueMap,
  mapName: string,
  { noun, formatDescription, isValid }: KeyFormat,
): Iterable<InvalidField> {
  const map = struct.get(mapName);
  for (const key of isMap(map) ? map.keys() : []) {
    if (valueAt(node.live, mapName, key) !== undefined || isValid(key)) continue;
    const problem = { kind: "invalidName", value: key, noun, format: formatDescription } as const;
    yield {
      path: [...node.path, field(mapName), field(key)],
      name: `${node.name}.${mapName}[${key}]`,
      problem,
      serverError: "",
    };
  }
}

/** The server validates the metadata of an object and of a pod template, but not that of other templates. */
export function* validateMetadataKeys(node: FieldUnderValidation, metadata: ValueMap): Iterable<InvalidField> {
  if (node.name !== "metadata" && !node.name.endsWith(".template.metadata")) return;
  yield* validateMapKeyFormats(node, metadata, "labels", labelKeyFormat);
  yield* validateMapKeyFormats(node, metadata, "annotations", annotationKeyFormat);
}

export function* validateDataKeys(node: FieldUnderValidation, object: ValueMap): Iterable<InvalidField> {
  for (const mapName of ["data", "binaryData", "stringData"])
    yield* validateMapKeyFormats(node, object, mapName, dataKeyFormat);
}
