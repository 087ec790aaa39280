/**
 * Writes values into a manifest's text, in place of a scalar or a list, or as new keys and items at the end of their
 * map or list. Invariants: the result is parsed again, and offered only if it contains these values; text that an
 * anchor shares is never touched.
 */

import { equalValues } from "../fieldpath/compare.ts";
import { printJson, printJsonString } from "../fieldpath/json.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value, type ValueList } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { valueAtPath } from "../typed/atPath.ts";
import { groupBy } from "../util/collections.ts";
import type { CollectionEntry, CollectionNode, ListNode, YamlNode } from "../yaml/node.ts";
import { applyEdits } from "./applyEdits.ts";
import { findEndAfterComments } from "./dropFields.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import { findFieldLocations, nodeAt, scalarAt } from "./locate.ts";
import { addMissingParents } from "./missingParents.ts";
import type { ManifestObject, TextEdit } from "./model.ts";
import { followItemsOf } from "./neighbourStyle.ts";
import { parseDocument } from "./parseDocument.ts";
import {
  isJsonText,
  printFlowStyleEntry,
  printFlowStyleYaml,
  printStyledFlowItem,
  printStyledYaml,
  printYaml,
  type YamlLayout,
} from "./printYaml.ts";

/** A value to write at a field path. */
export interface FieldValueWrite {
  readonly path: FieldPath;
  readonly value: Value;
  /** The path to verify afterwards, if different: changing a merge key changes the item's path. */
  readonly readAt?: FieldPath;
}

/** Builds the text edits that write the values into a manifest; undefined if any of them cannot be written in place. */
export function buildValueWriteEdits(
  object: ManifestObject,
  writes: readonly FieldValueWrite[],
  type: SchemaType,
): readonly TextEdit[] | undefined {
  const edits = buildUnverifiedWriteEdits(object, writes, type);
  return edits !== undefined && editsYieldIntendedValues(object, writes, edits, type) ? edits : undefined;
}

function buildUnverifiedWriteEdits(
  object: ManifestObject,
  writes: readonly FieldValueWrite[],
  type: SchemaType,
): readonly TextEdit[] | undefined {
  const edits: TextEdit[] = [];
  for (const write of addMissingParents(object, writes, type)) {
    const edit = buildValueWriteEdit(object, write, type);
    if (edit === undefined) return undefined;
    const sameRangeIndex = edits.findIndex(
      ({ range }) => range.start === edit.range.start && range.end === edit.range.end,
    );
    const existingEdit = edits[sameRangeIndex];
    if (existingEdit === undefined) edits.push(edit);
    else edits[sameRangeIndex] = { ...existingEdit, newText: existingEdit.newText + edit.newText };
  }
  return edits;
}

function buildValueWriteEdit(
  object: ManifestObject,
  { path, value }: FieldValueWrite,
  type: SchemaType,
): TextEdit | undefined {
  const existingScalar = scalarAt(object, path, type);
  if (existingScalar !== undefined) {
    const { node, isSharedByAnchor } = existingScalar;
    if (
      isSharedByAnchor ||
      isMap(value) ||
      isList(value) ||
      node.style === "absent" ||
      node.style === "literal" ||
      node.style === "folded"
    )
      return undefined;
    const newText = isJsonText(object.source.text) ? printJson(value) : printInQuoteStyle(node.style, value);
    return { range: { start: node.start, end: node.end }, newText };
  }
  // The field already exists, so inserting it would duplicate the key.
  if (findFieldLocations(object, path, type).length > 0) {
    const existingCollection = isList(value) ? collectionAt(object, path, type) : undefined;
    return existingCollection?.kind === "list" && isList(value)
      ? buildListRewriteEdit(object.source, existingCollection, value)
      : undefined;
  }
  const parent = collectionAt(object, path.slice(0, -1), type);
  return parent === undefined ? undefined : buildAppendEntryEdit(object.source, parent, path, value);
}

/** Prints a value in the original quoting style, if that style can represent it. */
export function printInQuoteStyle(style: string, value: Value): string {
  if (typeof value !== "string" || style === "plain") return printFlowStyleYaml(value);
  return style === "single" && /^[\x20-\x7e]*$/.test(value)
    ? `'${value.replaceAll("'", "''")}'`
    : JSON.stringify(value);
}

/** The YAML map or list at a path; undefined if there is none, or if an anchor shares it with other fields. */
function collectionAt(object: ManifestObject, path: FieldPath, type: SchemaType): CollectionNode | undefined {
  const target = nodeAt(object, path, type);
  return target === undefined || target.isSharedByAnchor || target.node.kind === "scalar" ? undefined : target.node;
}

/** The edit that appends an entry to a map or list. */
export function buildAppendEntryEdit(
  source: YamlSource,
  parent: CollectionNode,
  path: FieldPath,
  value: Value,
): TextEdit | undefined {
  const { text } = source;
  const lastElement = path.at(-1);
  const [firstEntry] = parent.entries;
  const lastEntry = parent.entries.at(-1);
  if (
    lastElement === undefined ||
    firstEntry === undefined ||
    lastEntry === undefined ||
    (parent.kind === "map") !== (lastElement.kind === "field")
  )
    return undefined;
  const name = lastElement.kind === "field" ? lastElement.name : "";
  if (parent.flow) {
    const insertOffset = lastEntry.commaOffset === undefined ? lastEntry.value.end : lastEntry.commaOffset;
    const linePrefix = text.slice(startOfLine(text, lastEntry.start), lastEntry.start);
    const separator = linePrefix.trim() === "" ? `,${detectNewline(text)}${linePrefix}` : ", ";
    const entryText = parent.kind === "list" ? printFlowItem(text, parent, value) : printFlowOrJson(text, name, value);
    return { range: { start: insertOffset, end: insertOffset }, newText: `${separator}${entryText}` };
  }
  const indent = firstEntry.start - startOfLine(text, firstEntry.start);
  const valueEnd = endOfLine(text, lastEntry.value.end);
  const at = parent.kind === "map" ? skipTrailingComments(source, parent, valueEnd, indent) : valueEnd;
  const lines =
    parent.kind === "list"
      ? printBlockItem(source, parent, value, indent)
      : printIndentedBlock(source, new Map([[name, value]]), indent);
  return { range: { start: at, end: at }, newText: `${detectNewline(text)}${lines}` };
}

/**
 * Finds the end of the comments that belong above a new key of the map. They may be commented-out parts of its last
 * value, which would become a part of the new key's value once they are switched on again.
 */
function skipTrailingComments({ text, root }: YamlSource, map: CollectionNode, from: number, indent: number): number {
  // The last comments of a manifest may introduce the next document.
  const takesAll = map === root && !map.entries.some(({ name }) => name === "metadata");
  const lastValue = map.entries.at(-1)?.value;
  const listIndent = lastValue?.kind === "list" && !lastValue.flow ? indent : Number.POSITIVE_INFINITY;
  let end = from;
  for (let lineEnd = from; text.includes("\n", lineEnd); ) {
    const lineStart = text.indexOf("\n", lineEnd) + 1;
    lineEnd = endOfLine(text, lineStart);
    const line = text.slice(lineStart, lineEnd);
    if (line.trim() === "") continue;
    // `#_` marks a template action that is hidden as a comment, such as the `end` of the block that holds the map.
    const [, before, after, dash] = /^( *)#(?!_) ?( *)(- )?/.exec(line) ?? [];
    if (before === undefined || after === undefined) break;
    const column = before.length + after.length;
    if (takesAll || column > indent || (dash !== undefined && column >= listIndent)) end = lineEnd;
    else break;
  }
  return end;
}

/** Prints a new item of a flow list in the style of its neighbours. */
function printFlowItem(text: string, list: ListNode, item: Value): string {
  return isJsonText(text) ? printJson(item) : printStyledFlowItem(item, followItemsOf(text, list));
}

/** Prints a new item of a block list in the style of its neighbours, with its dash. */
function printBlockItem({ text, root }: YamlSource, list: ListNode, item: Value, indent: number): string {
  return indentLines(
    text,
    printStyledYaml([item], detectYamlIndentation(text, root), followItemsOf(text, list)),
    indent,
  );
}

export function printFlowOrJson(text: string, name: string | undefined, value: Value): string {
  if (!isJsonText(text)) return name === undefined ? printFlowStyleYaml(value) : printFlowStyleEntry(name, value);
  return `${name === undefined ? "" : `${printJsonString(name, false)}: `}${printJson(value)}`;
}

export interface YamlSource {
  readonly text: string;
  readonly root: YamlNode;
}

/** Prints a block at the given indentation, with the document's layout and line endings but no final newline. */
export function printIndentedBlock({ text, root }: YamlSource, value: Value, indent: number): string {
  return indentLines(text, printYaml(value, detectYamlIndentation(text, root)), indent);
}

function indentLines(text: string, block: string, indent: number): string {
  const lines = block.replace(/\n$/, "").split("\n");
  return lines.map((line) => (line === "" ? line : " ".repeat(indent) + line)).join(detectNewline(text));
}

export function detectNewline(text: string): string {
  return text.includes("\r\n") ? "\r\n" : "\n";
}

/** Detects the indentation from the document's first nested map and list. Defaults to kubectl's style. */
function detectYamlIndentation(text: string, root: YamlNode): YamlLayout {
  const indentsByNodeKind = new Map<string, number>();
  const getColumn = ({ start }: CollectionEntry): number => start - startOfLine(text, start);
  const visit = (node: YamlNode): void => {
    if (!("entries" in node) || node.flow) return;
    for (const entry of node.entries) {
      const { value } = entry;
      const firstChild = "entries" in value && !value.flow ? value.entries[0] : undefined;
      if (node.kind === "map" && firstChild !== undefined && !indentsByNodeKind.has(value.kind))
        indentsByNodeKind.set(value.kind, getColumn(firstChild) - getColumn(entry));
      if (indentsByNodeKind.size < 2) visit(value);
    }
  };
  visit(root);
  const mapIndent = indentsByNodeKind.get("map") ?? 2;
  const listIndent = indentsByNodeKind.get("list") ?? 0;
  return { indent: mapIndent, indentSeq: listIndent > 0 };
}

/** Whether the edited text parses to the intended values. */
function editsYieldIntendedValues(
  object: ManifestObject,
  writes: readonly FieldValueWrite[],
  edits: readonly TextEdit[],
  type: SchemaType,
): boolean {
  const text = applyEdits(object.source.text, edits);
  const editedObject = parseDocument(text).objects.find(
    ({ kind, name, namespace }) => kind === object.kind && name === object.name && namespace === object.namespace,
  );
  if (editedObject === undefined) return false;
  return writes.every(({ path, value, readAt = path }) => {
    const parsedValue = valueAtPath(editedObject.value, readAt, type);
    return parsedValue !== undefined && equalValues(parsedValue, value);
  });
}

/**
 * The edit that replaces a list's items; undefined if it cannot be done item by item. Retained items keep their text
 * and surrounding comments, even when they move.
 */
export function buildListRewriteEdit(source: YamlSource, list: ListNode, items: ValueList): TextEdit | undefined {
  if (list.anchor !== undefined || list.tag !== undefined || list.entries.length === 0 || items.length === 0)
    return undefined;
  return list.flow ? rewriteFlowList(source.text, list, items) : rewriteBlockList(source, list, items);
}

function rewriteFlowList(text: string, list: ListNode, items: ValueList): TextEdit | undefined {
  const [firstEntry, secondEntry] = list.entries;
  const lastEntry = list.entries.at(-1);
  if (firstEntry === undefined || lastEntry === undefined || /(^|\s)#/.test(text.slice(list.start, list.end)))
    return undefined;
  const separator = secondEntry === undefined ? ", " : text.slice(firstEntry.value.end, secondEntry.start);
  const getText = (entry: CollectionEntry): string => text.slice(entry.start, entry.value.end);
  const newText = reuseOrPrintItemTexts(list, items, getText, (item) => printFlowItem(text, list, item)).join(
    /^\s*,\s*$/.test(separator) ? separator : ", ",
  );
  return { range: { start: firstEntry.start, end: lastEntry.value.end }, newText };
}

/** Rewrites a block-style list. */
function rewriteBlockList(source: YamlSource, list: ListNode, items: ValueList): TextEdit | undefined {
  const { text } = source;
  const start = startOfLine(text, list.entries[0]?.start ?? 0);
  const indent = (list.entries[0]?.start ?? 0) - start;
  const newline = detectNewline(text);
  if (text.slice(start, start + indent).trim() !== "") return undefined;
  const textsByEntry = new Map<CollectionEntry, string>();
  let end = start;
  for (const entry of list.entries) {
    const entryEnd = findEndAfterComments(text, entry, indent);
    textsByEntry.set(entry, text.slice(end, entryEnd).replace(/\r?\n$/, ""));
    end = entryEnd;
  }
  const getText = (entry: CollectionEntry): string => textsByEntry.get(entry) ?? "";
  const lines = reuseOrPrintItemTexts(list, items, getText, (item) => printBlockItem(source, list, item, indent)).join(
    newline,
  );
  return { range: { start, end }, newText: text.slice(start, end).endsWith("\n") ? `${lines}${newline}` : lines };
}

/** The text of each item in the new order, reusing each existing item's source at most once. */
function reuseOrPrintItemTexts(
  list: ListNode,
  items: ValueList,
  getText: (entry: CollectionEntry) => string,
  printNewItem: (item: Value) => string,
): readonly string[] {
  const unusedIndexesByJson = groupBy([...list.entries.keys()], (index) => printJson(list.value?.[index] ?? null));
  return items.map((item) => {
    const existingEntry = list.entries[unusedIndexesByJson.get(printJson(item))?.shift() ?? -1];
    return existingEntry === undefined ? printNewItem(item) : getText(existingEntry);
  });
}
