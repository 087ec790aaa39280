/**
 * Sets one value in any YAML document, such as chart values or a kustomization, and creates the maps on the way.
 * Invariant: the result is parsed again and returned only if no other value has changed.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { field } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value } from "../fieldpath/value.ts";
import { evaluate } from "../yaml/evaluate.ts";
import { type CollectionNode, type Entry, YamlError, type YamlNode } from "../yaml/node.ts";
import { applyEdits } from "./applyEdits.ts";
import { readTrees, splitDocuments } from "./documents.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import type { TextEdit } from "./model.ts";
import { printYaml } from "./printYaml.ts";
import { buildInsertion, detectNewline, printInBrackets, printLines, rewriteList, type YamlText } from "./writeValues.ts";

/** Map keys and list indexes. The length of a list appends to it. */
export type Keys = readonly (string | number)[];

/** A parsed document of a file. The offsets of its nodes are relative to `start`. */
export interface YamlSection {
  readonly start: number;
  readonly text: string;
  readonly root: YamlNode | undefined;
  readonly value: Value;
}

/** The document at an offset of a file; undefined if it does not parse. */
export function readSection(fileText: string, offset: number): YamlSection | undefined {
  const { start, text } = splitDocuments(fileText).findLast((document) => document.start <= offset) ?? { start: 0, text: fileText };
  const { roots, error } = readTrees(text);
  const [root] = roots;
  try {
    return error === undefined ? { start, text, root, value: root === undefined ? null : evaluate(root).value } : undefined;
  } catch (thrown) {
    if (thrown instanceof YamlError) return undefined;
    throw thrown;
  }
}

export function getValue(root: Value | undefined, keys: Keys): Value | undefined {
  return keys.reduce((value, key) => (isMap(value) ? value.get(String(key)) : isList(value) ? value[Number(key)] : undefined), root);
}

export function withValue(root: Value | undefined, [key, ...rest]: Keys, value: Value): Value {
  if (key === undefined) return value;
  const child = withValue(getValue(root, [key]), rest, value);
  return typeof key === "number" ? (isList(root) ? root : []).toSpliced(key, 1, child) : new Map(isMap(root) ? root : []).set(key, child);
}

/**
 * The file's text with the value set in the document at `offset`. Keys that lead into a string continue in the YAML that the string holds,
 * as in an inline patch.
 */
export function setValue(fileText: string, offset: number, keys: Keys, value: Value): string | undefined {
  const section = readSection(fileText, offset);
  if (section === undefined) return undefined;
  const depth = keys.findIndex((_, length) => length > 0 && typeof getValue(section.value, keys.slice(0, length)) === "string");
  if (depth > 0) {
    const embedded = String(getValue(section.value, keys.slice(0, depth)));
    const inner = setValue(embedded, embedded.length, keys.slice(depth), value);
    return inner === undefined ? undefined : setValue(fileText, offset, keys.slice(0, depth), inner);
  }
  const { start, text, root } = section;
  const wanted = withValue(section.value, keys, value);
  const edit = root !== undefined && hasEntries(root) ? editIn({ text, root }, root, keys, value) : fillEmpty(section, wanted);
  const edited = edit && applyEdits(text, [edit]);
  if (edited === undefined || !equalValues(readSection(edited, edited.length)?.value ?? null, wanted)) return undefined;
  return fileText.slice(0, start) + edited + fileText.slice(start + text.length);
}

function hasEntries(node: YamlNode): node is CollectionNode {
  return "entries" in node && node.entries.length > 0;
}

function fillEmpty({ text, root }: YamlSection, value: Value): TextEdit {
  const lines = printYaml(value, { indent: 2, indentSeq: true }).replaceAll("\n", detectNewline(text));
  if (root?.kind === "map") return { range: root, newText: lines.trimEnd() };
  return {
    range: { start: text.length, end: text.length },
    newText: text === "" || text.endsWith("\n") ? lines : detectNewline(text) + lines,
  };
}

function editIn(source: YamlText, parent: CollectionNode, [key, ...rest]: Keys, value: Value): TextEdit | undefined {
  if (key === undefined) return parent.kind === "list" && isList(value) ? rewriteList(source, parent, value) : undefined;
  const entry = typeof key === "number" ? parent.entries[key] : parent.entries.findLast(({ name }) => name === key);
  const nested = withValue(undefined, rest, value);
  if (entry === undefined)
    return buildInsertion(source, parent, [typeof key === "number" ? { kind: "index", index: key } : field(key)], nested);
  return hasEntries(entry.value) ? editIn(source, entry.value, rest, value) : replaceEntry(source, parent, entry, nested);
}

/** Replaces a scalar or an empty collection. A comment behind it stays on the line of the key. */
function replaceEntry(source: YamlText, parent: CollectionNode, { start, key, name = "", value: old }: Entry, value: Value): TextEdit {
  const { text } = source;
  const isBlock = !parent.flow && (isMap(value) || isList(value) || String(value).includes("\n"));
  if (key === undefined) return { range: old, newText: printInBrackets(text, undefined, value) };
  const end = start + text.slice(start, Math.max(old.end, key.end + 1)).trimEnd().length;
  if (!isBlock) return { range: { start: key.end, end }, newText: `: ${printInBrackets(text, undefined, value)}` };
  const lines = printLines(source, new Map([[name, value]]), start - startOfLine(text, start)).trimStart();
  const [firstEnd, lineEnd] = [endOfLine(lines, 0), endOfLine(text, end)];
  return { range: { start, end: lineEnd }, newText: lines.slice(0, firstEnd) + text.slice(end, lineEnd) + lines.slice(firstEnd) };
}
