/** Key paths address a value by map keys and list indexes, as JSON patches and text edits do. They need no schema. */
import { comparePathElements, type FieldPath, field } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../fieldpath/value.ts";
import { deducedType } from "../schema/deduced.ts";
import type { SchemaType } from "../schema/model.ts";
import { getFieldType } from "../schema/resolve.ts";
import { listValueChildren } from "../typed/atPath.ts";
import type { YamlNode } from "../yaml/node.ts";
import { applyEdits } from "./applyEdits.ts";
import { computeRemovalEdits } from "./dropFields.ts";
import { type KeyPath, parseYamlDocumentAt, valueAtKeyPath } from "./setValue.ts";

/** The key path of a field; undefined if the value lacks the field. */
export function toKeyPath(root: Value | undefined, path: FieldPath, rootType: SchemaType): KeyPath | undefined {
  const keys: (string | number)[] = [];
  let value: Value | undefined = root;
  let type: SchemaType | undefined = rootType;
  for (const element of path) {
    if (element.kind === "field") {
      if (!isMap(value) || !value.has(element.name)) return undefined;
      keys.push(element.name);
      value = value.get(element.name);
      type = type && getFieldType(type, element.name);
      continue;
    }
    const items = listValueChildren(value, type);
    const index = items.findIndex((item) => comparePathElements(item.element, element) === 0);
    if (index < 0) return undefined;
    keys.push(index);
    value = items[index]?.value;
    type = items[index]?.type;
  }
  return keys;
}

/** Returns the key path to the map that starts at an offset, or to the scalar that contains the offset. */
export function findKeyPathAtOffset(node: YamlNode, offset: number): KeyPath {
  if (!("entries" in node) || node.start >= offset) return [];
  const index = node.entries.findLastIndex(({ value }) => value.start <= offset && offset <= value.end);
  const entry = node.entries[index];
  return entry === undefined
    ? []
    : [node.kind === "map" ? (entry.name ?? "") : index, ...findKeyPathAtOffset(entry.value, offset)];
}

/**
 * Removes the value at `keys` from the YAML document at `offset`, and returns the file's new text. The comment that
 * describes the value is removed too, and so are the parents that become empty.
 */
export function removeValueFromYamlText(fileText: string, offset: number, keys: KeyPath): string | undefined {
  const yamlDocument = parseYamlDocumentAt(fileText, offset);
  if (yamlDocument?.root?.kind !== "map") return undefined;
  const { start, text, root, value } = yamlDocument;
  const path: FieldPath = keys.map((key, depth) =>
    isList(valueAtKeyPath(value, keys.slice(0, depth))) ? { kind: "index", index: Number(key) } : field(String(key)),
  );
  const { edits, refused } = computeRemovalEdits({ source: { text, root } }, [{ path }], deducedType);
  if (refused.length > 0) return undefined;
  return fileText.slice(0, start) + applyEdits(text, edits) + fileText.slice(start + text.length);
}
