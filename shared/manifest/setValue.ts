/**
 * Sets one value in any YAML document, such as chart values or a kustomization, creating missing parent maps.
 * Invariant: the result is parsed again and returned only if no other value has changed.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { field } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../fieldpath/value.ts";
import { type CollectionEntry, type CollectionNode, YamlError, type YamlNode } from "../yaml/node.ts";
import { applyEdits } from "./applyEdits.ts";
import { evaluateTrees, parseDocumentTrees, splitDocuments } from "./documents.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import type { TextEdit } from "./model.ts";
import { printYaml } from "./printYaml.ts";
import {
  buildAppendEntryEdit,
  buildListRewriteEdit,
  detectNewline,
  printFlowOrJson,
  printIndentedBlock,
  type YamlSource,
} from "./writeValues.ts";

/** A path of map keys and list indexes. An index equal to a list's length appends an item. */
export type KeyPath = readonly (string | number)[];

/** A parsed document of a file. The offsets of its nodes are relative to `start`. */
export interface ParsedYamlDocument {
  readonly start: number;
  readonly text: string;
  readonly root: YamlNode | undefined;
  readonly value: Value;
}

/** The document at an offset of a file; undefined if it does not parse. */
export function parseYamlDocumentAt(fileText: string, offset: number): ParsedYamlDocument | undefined {
  const { start, text } = splitDocuments(fileText).findLast((document) => document.start <= offset) ?? { start: 0, text: fileText };
  const trees = evaluateTrees(parseDocumentTrees(text));
  return trees instanceof YamlError ? undefined : { start, text, root: trees[0]?.node, value: trees[0]?.value ?? null };
}

export function valueAtKeyPath(root: Value | undefined, keys: KeyPath): Value | undefined {
  return keys.reduce((value, key) => (isMap(value) ? value.get(String(key)) : isList(value) ? value[Number(key)] : undefined), root);
}

export function withValueAtKeyPath(root: Value | undefined, [key, ...remainingKeys]: KeyPath, value: Value): Value {
  if (key === undefined) return value;
  const child = withValueAtKeyPath(valueAtKeyPath(root, [key]), remainingKeys, value);
  return typeof key === "number" ? (isList(root) ? root : []).toSpliced(key, 1, child) : new Map(isMap(root) ? root : []).set(key, child);
}

/**
 * Returns the file's text with a value set in the YAML document at `offset`. If the key path reaches a string, the remaining keys apply to
 * the YAML embedded in that string, such as an inline patch.
 */
export function setValueInYamlText(fileText: string, offset: number, keys: KeyPath, value: Value): string | undefined {
  const yamlDocument = parseYamlDocumentAt(fileText, offset);
  if (yamlDocument === undefined) return undefined;
  const embeddedYamlDepth = keys.findIndex(
    (_, length) => length > 0 && typeof valueAtKeyPath(yamlDocument.value, keys.slice(0, length)) === "string",
  );
  if (embeddedYamlDepth > 0) {
    const embeddedYaml = String(valueAtKeyPath(yamlDocument.value, keys.slice(0, embeddedYamlDepth)));
    const editedEmbeddedYaml = setValueInYamlText(embeddedYaml, embeddedYaml.length, keys.slice(embeddedYamlDepth), value);
    return editedEmbeddedYaml === undefined
      ? undefined
      : setValueInYamlText(fileText, offset, keys.slice(0, embeddedYamlDepth), editedEmbeddedYaml);
  }
  const { start, text, root } = yamlDocument;
  const expectedValue = withValueAtKeyPath(yamlDocument.value, keys, value);
  const edit =
    root !== undefined && hasEntries(root)
      ? buildEditInCollection({ text, root }, root, keys, value)
      : buildEmptyDocumentEdit(yamlDocument, expectedValue);
  const editedText = edit && applyEdits(text, [edit]);
  if (editedText === undefined || !equalValues(parseYamlDocumentAt(editedText, editedText.length)?.value ?? null, expectedValue))
    return undefined;
  return fileText.slice(0, start) + editedText + fileText.slice(start + text.length);
}

function hasEntries(node: YamlNode): node is CollectionNode {
  return "entries" in node && node.entries.length > 0;
}

function buildEmptyDocumentEdit({ text, root }: ParsedYamlDocument, value: Value): TextEdit {
  const lines = printYaml(value, { indent: 2, indentSeq: true }).replaceAll("\n", detectNewline(text));
  if (root?.kind === "map") return { range: root, newText: lines.trimEnd() };
  return {
    range: { start: text.length, end: text.length },
    newText: text === "" || text.endsWith("\n") ? lines : detectNewline(text) + lines,
  };
}

function buildEditInCollection(
  source: YamlSource,
  parent: CollectionNode,
  [key, ...remainingKeys]: KeyPath,
  value: Value,
): TextEdit | undefined {
  if (key === undefined) return parent.kind === "list" && isList(value) ? buildListRewriteEdit(source, parent, value) : undefined;
  const entry = typeof key === "number" ? parent.entries[key] : parent.entries.findLast(({ name }) => name === key);
  const nestedValue = withValueAtKeyPath(undefined, remainingKeys, value);
  if (entry === undefined)
    return buildAppendEntryEdit(source, parent, [typeof key === "number" ? { kind: "index", index: key } : field(key)], nestedValue);
  return hasEntries(entry.value)
    ? buildEditInCollection(source, entry.value, remainingKeys, value)
    : buildEntryReplacementEdit(source, parent, entry, nestedValue);
}

/** Builds the edit that replaces a scalar or an empty collection. A trailing comment stays on the key's line. */
function buildEntryReplacementEdit(
  source: YamlSource,
  parent: CollectionNode,
  { start, key, name = "", value: oldValueNode }: CollectionEntry,
  value: Value,
): TextEdit {
  const { text } = source;
  const isBlock = !parent.flow && (isMap(value) || isList(value) || String(value).includes("\n"));
  if (key === undefined) return { range: oldValueNode, newText: printFlowOrJson(text, undefined, value) };
  const end = start + text.slice(start, Math.max(oldValueNode.end, key.end + 1)).trimEnd().length;
  if (!isBlock) return { range: { start: key.end, end }, newText: `: ${printFlowOrJson(text, undefined, value)}` };
  const lines = printIndentedBlock(source, new Map([[name, value]]), start - startOfLine(text, start)).trimStart();
  const [firstLineEnd, lineEnd] = [endOfLine(lines, 0), endOfLine(text, end)];
  return { range: { start, end: lineEnd }, newText: lines.slice(0, firstLineEnd) + text.slice(end, lineEnd) + lines.slice(firstLineEnd) };
}
