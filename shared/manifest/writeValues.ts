/**
 * Writes values into a manifest's text, in place of a scalar or a list, or as new keys and items at the end of their map or list.
 * Invariants: the result is parsed again, and offered only if it contains these values; text that an anchor shares is never touched; a
 * masked value of a Secret is never written.
 */

import { equalValues } from "../fieldpath/compare.ts";
import { printJson, printJsonString } from "../fieldpath/json.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value, type ValueList } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { valueAtPath } from "../typed/atPath.ts";
import type { CollectionNode, Entry, ListNode, YamlNode } from "../yaml/node.ts";
import { applyEdits } from "./applyEdits.ts";
import { findEndAfterComments } from "./dropFields.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import { locate, nodeAt, scalarAt } from "./locate.ts";
import type { ManifestObject, TextEdit } from "./model.ts";
import { parseDocument } from "./parseDocument.ts";
import { isJsonText, printFlow, printFlowEntry, printYaml, type YamlLayout } from "./printYaml.ts";

/** A value to write at a field path. */
export interface ValueWrite {
  readonly path: FieldPath;
  readonly value: Value;
  /** The path to verify afterwards, if different: changing a merge key changes the item's path. */
  readonly readAt?: FieldPath;
}

/** The edits that write the values; undefined where the text does not let them be written one by one. */
export function writeValues(object: ManifestObject, writes: readonly ValueWrite[], type: SchemaType): readonly TextEdit[] | undefined {
  const edits = buildUnverifiedEdits(object, writes, type);
  return edits !== undefined && parsesToValues(object, writes, edits, type) ? edits : undefined;
}

/**
 * Like `writeValues` but unverified, for composing larger edits. The caller must verify the combined edits with
 * `parsesToValues`.
 */
export function buildUnverifiedEdits(
  object: ManifestObject,
  writes: readonly ValueWrite[],
  type: SchemaType,
): readonly TextEdit[] | undefined {
  if (object.hidesValues && writes.some(({ value }) => containsMaskToken(value))) return undefined;
  const edits: TextEdit[] = [];
  for (const write of writes) {
    const edit = buildEdit(object, write, type);
    if (edit === undefined) return undefined;
    const same = edits.findIndex(({ range }) => range.start === edit.range.start && range.end === edit.range.end);
    const before = edits[same];
    if (before === undefined) edits.push(edit);
    else edits[same] = { ...before, newText: before.newText + edit.newText };
  }
  return edits;
}

/** Whether a value contains a mask token. Tokens start with a control character, unlike real values. */
function containsMaskToken(value: Value): boolean {
  return isMap(value) || isList(value)
    ? [...value.values()].some(containsMaskToken)
    : typeof value === "string" && value.startsWith("\u0001");
}

function buildEdit(object: ManifestObject, { path, value }: ValueWrite, type: SchemaType): TextEdit | undefined {
  const written = scalarAt(object, path, type);
  if (written !== undefined) {
    const { node, shared } = written;
    if (shared || isMap(value) || isList(value) || node.style === "absent" || node.style === "literal" || node.style === "folded")
      return undefined;
    const newText = isJsonText(object.source.text) ? printJson(value) : printLike(node.style, value);
    return { range: { start: node.start, end: node.end }, newText };
  }
  // The field already exists, so inserting it would duplicate the key.
  if (locate(object, path, type).length > 0) {
    const own = isList(value) ? collectionAt(object, path, type) : undefined;
    return own?.kind === "list" && isList(value) ? rewriteList(object.source, own, value) : undefined;
  }
  const parent = collectionAt(object, path.slice(0, -1), type);
  return parent === undefined ? undefined : buildInsertion(object.source, parent, path, value);
}

/** Prints a value in the original quoting style, if that style can represent it. */
function printLike(style: string, value: Value): string {
  if (typeof value !== "string" || style === "plain") return printFlow(value);
  return style === "single" && /^[\x20-\x7e]*$/.test(value) ? `'${value.replaceAll("'", "''")}'` : JSON.stringify(value);
}

/** The map or list at a path, undefined where there is none or the text is shared. */
function collectionAt(object: ManifestObject, path: FieldPath, type: SchemaType): CollectionNode | undefined {
  const found = nodeAt(object, path, type);
  return found === undefined || found.shared || found.node.kind === "scalar" ? undefined : found.node;
}

/** The edit that appends an entry to a map or list. */
export function buildInsertion(source: YamlText, parent: CollectionNode, path: FieldPath, value: Value): TextEdit | undefined {
  const { text } = source;
  const last = path.at(-1);
  const [first] = parent.entries;
  const previous = parent.entries.at(-1);
  if (last === undefined || first === undefined || previous === undefined || (parent.kind === "map") !== (last.kind === "field"))
    return undefined;
  if (parent.flow) {
    const at = previous.comma === undefined ? previous.value.end : previous.comma;
    const line = text.slice(startOfLine(text, previous.start), previous.start);
    const before = line.trim() === "" ? `,${detectNewline(text)}${line}` : ", ";
    return {
      range: { start: at, end: at },
      newText: `${before}${printInBrackets(text, last.kind === "field" ? last.name : undefined, value)}`,
    };
  }
  const at = endOfLine(text, previous.value.end);
  const entry = last.kind === "field" ? new Map([[last.name, value]]) : [value];
  const indent = first.start - startOfLine(text, first.start);
  return { range: { start: at, end: at }, newText: `${detectNewline(text)}${printLines(source, entry, indent)}` };
}

export function printInBrackets(text: string, name: string | undefined, value: Value): string {
  if (!isJsonText(text)) return name === undefined ? printFlow(value) : printFlowEntry(name, value);
  return `${name === undefined ? "" : `${printJsonString(name, false)}: `}${printJson(value)}`;
}

export interface YamlText {
  readonly text: string;
  readonly root: YamlNode;
}

/** Prints a block at the given indentation, with the document's layout and line endings but no final newline. */
export function printLines({ text, root }: YamlText, value: Value, indent: number): string {
  const lines = printYaml(value, detectLayout(text, root)).replace(/\n$/, "").split("\n");
  return lines.map((line) => (line === "" ? line : " ".repeat(indent) + line)).join(detectNewline(text));
}

export function detectNewline(text: string): string {
  return text.includes("\r\n") ? "\r\n" : "\n";
}

/** Detects the indentation from the document's first nested map and list. Defaults to kubectl's style. */
function detectLayout(text: string, root: YamlNode): YamlLayout {
  const steps = new Map<string, number>();
  const column = ({ start }: Entry): number => start - startOfLine(text, start);
  const visit = (node: YamlNode): void => {
    if (!("entries" in node) || node.flow) return;
    for (const entry of node.entries) {
      const { value } = entry;
      const first = "entries" in value && !value.flow ? value.entries[0] : undefined;
      if (node.kind === "map" && first !== undefined && !steps.has(value.kind)) steps.set(value.kind, column(first) - column(entry));
      if (steps.size < 2) visit(value);
    }
  };
  visit(root);
  const [map = 2, list = 0] = [steps.get("map"), steps.get("list")];
  return { indent: map, indentSeq: list > 0 };
}

/** Whether the edited text parses to the intended values. */
export function parsesToValues(
  object: ManifestObject,
  writes: readonly ValueWrite[],
  edits: readonly TextEdit[],
  type: SchemaType,
): boolean {
  const text = applyEdits(object.source.text, edits);
  const after = parseDocument(text).objects.find(
    ({ kind, name, namespace }) => kind === object.kind && name === object.name && namespace === object.namespace,
  );
  if (after === undefined) return false;
  return writes.every(({ path, value, readAt = path }) => {
    const found = valueAtPath(after.value, readAt, type);
    return found !== undefined && equalValues(found, value);
  });
}

/**
 * The edit that replaces a list's items; undefined if it cannot be done item by item. Retained items keep their text and surrounding
 * comments, even when they move.
 */
export function rewriteList(source: YamlText, list: ListNode, items: ValueList): TextEdit | undefined {
  if (list.anchor !== undefined || list.tag !== undefined || list.entries.length === 0 || items.length === 0) return undefined;
  return list.flow ? rewriteFlowList(source.text, list, items) : rewriteBlockList(source, list, items);
}

function rewriteFlowList(text: string, list: ListNode, items: ValueList): TextEdit | undefined {
  const [first, second] = list.entries;
  const last = list.entries.at(-1);
  if (first === undefined || last === undefined || /(^|\s)#/.test(text.slice(list.start, list.end))) return undefined;
  const between = second === undefined ? ", " : text.slice(first.value.end, second.start);
  const getText = (entry: Entry): string => text.slice(entry.start, entry.value.end);
  const newText = arrangeItemTexts(list, items, getText, (item) => printInBrackets(text, undefined, item)).join(
    /^\s*,\s*$/.test(between) ? between : ", ",
  );
  return { range: { start: first.start, end: last.value.end }, newText };
}

/** Rewrites a block-style list. */
function rewriteBlockList(source: YamlText, list: ListNode, items: ValueList): TextEdit | undefined {
  const { text } = source;
  const start = startOfLine(text, list.entries[0]?.start ?? 0);
  const indent = (list.entries[0]?.start ?? 0) - start;
  const newline = detectNewline(text);
  if (text.slice(start, start + indent).trim() !== "") return undefined;
  const texts = new Map<Entry, string>();
  let end = start;
  for (const entry of list.entries) {
    const own = findEndAfterComments(text, entry, indent);
    texts.set(entry, text.slice(end, own).replace(/\r?\n$/, ""));
    end = own;
  }
  const getText = (entry: Entry): string => texts.get(entry) ?? "";
  const lines = arrangeItemTexts(list, items, getText, (item) => printLines(source, [item], indent)).join(newline);
  return { range: { start, end }, newText: text.slice(start, end).endsWith("\n") ? `${lines}${newline}` : lines };
}

/** The text of each item in the new order, reusing each existing item's source at most once. */
function arrangeItemTexts(
  list: ListNode,
  items: ValueList,
  getText: (entry: Entry) => string,
  printed: (item: Value) => string,
): readonly string[] {
  const left = new Map<string, Entry[]>();
  for (const [at, entry] of list.entries.entries()) {
    const text = printJson(list.value?.[at] ?? null);
    const alike = left.get(text);
    if (alike === undefined) left.set(text, [entry]);
    else alike.push(entry);
  }
  return items.map((item) => {
    const found = left.get(printJson(item))?.shift();
    return found === undefined ? printed(item) : getText(found);
  });
}
