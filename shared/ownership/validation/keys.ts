/** The keys of labels, annotations, ConfigMaps and Secrets. Counterpart in Go: apimachinery's IsQualifiedName and IsConfigMapKey. */
import { field } from "../../fieldpath/pathElement.ts";
import { isMap, type ValueMap, valueAt } from "../../fieldpath/value.ts";
import { isSubdomain } from "./formats.ts";
import type { InvalidField, Node } from "./model.ts";

interface KeyFormat {
  readonly noun: string;
  readonly format: string;
  isValid(key: string): boolean;
}

function isQualifiedName(key: string): boolean {
  const [name = "", prefix, ...more] = key.split("/").reverse();
  const isValidName = name.length <= 63 && /^[\w.-]+$/.test(name) && !/^[_.-]|[_.-]$/.test(name);
  return isValidName && more.length === 0 && (prefix === undefined || (prefix.length <= 253 && isSubdomain(prefix)));
}

const qualifiedName = 'up to 63 letters and digits, with "-", "_" or "." between them, after an optional prefix like example.com/';
const labelKey: KeyFormat = { noun: "label key", format: qualifiedName, isValid: isQualifiedName };
const annotationKey: KeyFormat = { noun: "annotation key", format: qualifiedName, isValid: (key) => isQualifiedName(key.toLowerCase()) };
const dataKey: KeyFormat = {
  noun: "key",
  format: 'up to 253 letters, digits, "-", "_" and "."',
  isValid: (key) => key.length <= 253 && /^[\w.-]+$/.test(key),
};

function* validateKeys(node: Node, struct: ValueMap, mapName: string, { noun, format, isValid }: KeyFormat): Iterable<InvalidField> {
  const map = struct.get(mapName);
  for (const key of isMap(map) ? map.keys() : []) {
    if (isValid(key) || valueAt(node.live, mapName, key) !== undefined) continue;
    const problem = { kind: "invalidName", value: key, noun, format } as const;
    yield { path: [...node.path, field(mapName), field(key)], name: `${node.name}.${mapName}[${key}]`, problem, serverError: "" };
  }
}

/** The server validates the metadata of an object and of a pod template, but not that of other templates. */
export function* validateMetadataKeys(node: Node, metadata: ValueMap): Iterable<InvalidField> {
  if (node.name !== "metadata" && !node.name.endsWith(".template.metadata")) return;
  yield* validateKeys(node, metadata, "labels", labelKey);
  yield* validateKeys(node, metadata, "annotations", annotationKey);
}

export function* validateDataKeys(node: Node, object: ValueMap): Iterable<InvalidField> {
  for (const mapName of ["data", "binaryData", "stringData"]) yield* validateKeys(node, object, mapName, dataKey);
}
