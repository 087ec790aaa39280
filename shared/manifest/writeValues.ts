/** Prints new values, keys and items in the style of the text around them, and places them. */

import { printJson, printJsonString } from "../fieldpath/json.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { Value } from "../fieldpath/value.ts";
import type { CollectionEntry, CollectionNode, ListNode, YamlNode } from "../yaml/node.ts";
import { findEndAfterComments } from "./dropFields.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import type { TextEdit } from "./model.ts";
import { followItemsOf } from "./neighbourStyle.ts";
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
}

/** Prints a value in the original quoting style, if that style can represent it. */
export function printInQuoteStyle(style: string, value: Value): string {
  if (typeof value !== "string" || style === "plain") return printFlowStyleYaml(value);
  return style === "single" && /^[\x20-\x7e]*$/.test(value)
    ? `'${value.replaceAll("'", "''")}'`
    : JSON.stringify(value);
}

/** A key with its value, or a list item, which has no name. */
export interface NewEntry {
  readonly name?: string;
  readonly value: Value;
}

/** The edit that appends entries to a map or list. */
export function buildAppendEdit(
  source: YamlSource,
  parent: CollectionNode,
  entries: readonly NewEntry[],
): TextEdit | undefined {
  const { text } = source;
  const [firstEntry] = parent.entries;
  const lastEntry = parent.entries.at(-1);
  if (firstEntry === undefined || lastEntry === undefined) return undefined;
  if (parent.flow) {
    const texts = entries.map(({ name, value }) =>
      parent.kind === "list" ? printFlowItem(text, parent, value) : printFlowOrJson(text, name, value),
    );
    return buildFlowAppendEdit(text, lastEntry, texts);
  }
  const indent = firstEntry.start - startOfLine(text, firstEntry.start);
  const valueEnd = endOfLine(text, lastEntry.value.end);
  const at = parent.kind === "map" ? skipTrailingComments(source, parent, valueEnd, indent) : valueEnd;
  const blocks = entries.map(({ name = "", value }) =>
    parent.kind === "list"
      ? printBlockItem(source, parent, value, indent)
      : printIndentedBlock(source, new Map([[name, value]]), indent),
  );
  return { range: { start: at, end: at }, newText: blocks.map((block) => detectNewline(text) + block).join("") };
}

/** A comment after the last entry stays beside that entry. */
function buildFlowAppendEdit(text: string, lastEntry: CollectionEntry, texts: readonly string[]): TextEdit {
  const start = lastEntry.commaOffset ?? lastEntry.value.end;
  const separator = detectFlowSeparator(text, lastEntry);
  const [ending = "", comma = "", comment = ""] =
    /^(,?)([ \t]+#.*)/.exec(text.slice(start, endOfLine(text, start))) ?? [];
  return comment === "" || !separator.includes("\n")
    ? { range: { start, end: start }, newText: separator + texts.join(separator) }
    : {
        range: { start, end: start + ending.length },
        newText: `,${comment}${separator.slice(1)}${texts.join(separator)}${comma}`,
      };
}

/** What stands between an entry of a flow collection and a new neighbour. */
function detectFlowSeparator(text: string, { start }: CollectionEntry): string {
  const linePrefix = text.slice(startOfLine(text, start), start);
  return linePrefix.trim() === "" ? `,${detectNewline(text)}${linePrefix}` : ", ";
}

/** The edit that inserts items into a list, before the one at `nextIndex`, or else at the end. */
export function buildInsertionEdit(
  source: YamlSource,
  list: ListNode,
  nextIndex: number,
  items: readonly Value[],
): TextEdit | undefined {
  const { text } = source;
  const next = list.entries[nextIndex];
  if (next === undefined)
    return buildAppendEdit(
      source,
      list,
      items.map((value) => ({ value })),
    );
  const insertAt = (start: number, newText: string): TextEdit => ({ range: { start, end: start }, newText });
  if (list.flow)
    return insertAt(
      next.start,
      items.map((item) => printFlowItem(text, list, item) + detectFlowSeparator(text, next)).join(""),
    );
  const indent = next.start - startOfLine(text, next.start);
  const lines = items.map((item) => printBlockItem(source, list, item, indent) + detectNewline(text)).join("");
  const previous = list.entries[nextIndex - 1];
  // The first item may share its line with the dash of an outer list.
  return previous === undefined
    ? insertAt(next.start, lines.trimStart() + " ".repeat(indent))
    : insertAt(findEndAfterComments(text, previous, indent), lines);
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
  for (let lineEnd = from; text.includes("\n", lineEnd);) {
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

/**
 * The edit that puts a list's items in the `order` of their present indexes. Each keeps its text and its comments.
 * Undefined for a flow list with comments, and for a list that starts on the line of an outer list's dash.
 */
export function buildReorderEdit(text: string, list: ListNode, order: readonly number[]): TextEdit | undefined {
  return list.flow ? reorderFlowList(text, list, order) : reorderBlockList(text, list, order);
}

function reorderFlowList(text: string, list: ListNode, order: readonly number[]): TextEdit | undefined {
  const [firstEntry, secondEntry] = list.entries;
  const lastEntry = list.entries.at(-1);
  if (!firstEntry || !secondEntry || !lastEntry || /\s#/.test(text.slice(list.start, list.end))) return undefined;
  const texts = list.entries.map((entry) => text.slice(entry.start, entry.value.end));
  const newText = order.map((index) => texts[index]).join(text.slice(firstEntry.value.end, secondEntry.start));
  return { range: { start: firstEntry.start, end: lastEntry.value.end }, newText };
}

function reorderBlockList(text: string, list: ListNode, order: readonly number[]): TextEdit | undefined {
  const start = startOfLine(text, list.entries[0]?.start ?? 0);
  const indent = (list.entries[0]?.start ?? 0) - start;
  const newline = detectNewline(text);
  if (text.slice(start, start + indent).trim() !== "") return undefined;
  const texts: string[] = [];
  let end = start;
  for (const entry of list.entries) {
    const entryEnd = findEndAfterComments(text, entry, indent);
    texts.push(text.slice(end, entryEnd).replace(/\r?\n$/, ""));
    end = entryEnd;
  }
  const lines = order.map((index) => texts[index]).join(newline);
  return { range: { start, end }, newText: text.slice(start, end).endsWith("\n") ? `${lines}${newline}` : lines };
}
