/**
 * Reverts one edit in a text, and leaves the text's other edits alone. The former lines come back as they were written.
 * Invariant: a result has been parsed again, and differs from the text by that one value.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isCollection, isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import {
  type KeyPath,
  setValueInYamlText,
  valueAtKeyPath,
  withValueAtKeyPath,
} from "../../../shared/manifest/setValue.ts";
import { detectNewline } from "../../../shared/manifest/writeValues.ts";
import { getFields, type LocatedValue, listItems, locateValue } from "../../desiredState/render/public.ts";
import { type Edit, parseDocuments } from "./edits.ts";
import {
  deleteEntry,
  type Entry,
  insertEntry,
  type RemovedEntryPlace,
  replaceEntry,
  restoreGap,
} from "./entryLines.ts";

/** One version of a file, and the place of the edited value in it. */
interface Side {
  readonly text: string;
  readonly documents: readonly LocatedValue[];
  readonly path: KeyPath;
}

/** The documents that a revert must produce, and the candidate texts to check against them, best first. */
interface Attempt {
  readonly expected: Value;
  readonly candidates: readonly (() => string | undefined)[];
}

/** Returns `text` with `edit` reverted. Undefined if that edit cannot be separated from the text's other edits. */
export function revertEdit(edit: Edit, formerText: string, text: string): string | undefined {
  const newline = detectNewline(text === "" ? formerText : text);
  const formerLines = formerText.replace(/\r?\n/g, newline);
  // A non-YAML file can only be restored as a whole, so restore it only if it has a single change. `edit.range` is set
  // only in that case.
  if (edit.path.length === 0) return edit.range && formerLines;
  if (hasSeveralChanges(edit)) return undefined;
  const former = openSide(edit.file, formerLines, edit.formerPath, newline);
  const current = openSide(edit.file, text, edit.path, newline);
  if (former === undefined || current === undefined) return undefined;
  const { expected, candidates } = planRevert(edit, former, current);
  const fallbacks = [() => restoreText(toParent(former), toParent(current)), () => printParent(current, expected)];
  for (const createText of [...candidates, ...fallbacks]) {
    const newText = createText();
    const documents = newText === undefined ? undefined : parseDocuments(edit.file, newText);
    if (documents === undefined || countDuplicateKeys(documents) > countDuplicateKeys(current.documents)) continue;
    if (equalValues(toValues(documents), expected)) return newText;
  }
  return undefined;
}

/**
 * Whether the change of a multi-line string, such as embedded Helm values, spans several lines. It is then unknown
 * which of those lines causes the finding.
 */
function hasSeveralChanges({ before, after }: Edit): boolean {
  if (typeof before !== "string" || typeof after !== "string") return false;
  const { range, newText } = computeSpanningEdit(before, after);
  return newText.includes("\n") && before.slice(range.start, range.end).includes("\n");
}

function openSide(file: string, text: string, path: KeyPath, newline: string): Side | undefined {
  const wholeLines = text === "" || text.endsWith("\n") ? text : text + newline;
  const documents = parseDocuments(file, wholeLines);
  return documents && { text: wholeLines, documents, path };
}

function planRevert({ before, after }: Edit, former: Side, current: Side): Attempt {
  if (before === undefined) return planDeletion(former, current);
  // If a scalar list item is at a different index than the item that it seems to replace, treat the two as unrelated:
  // keep the new item, and reinsert the old item at its former index.
  const isOtherItem =
    typeof current.path.at(-1) === "number" && current.path.at(-1) !== former.path.at(-1) && !isCollection(before);
  if (after === undefined) return planInsertion(before, former, current);
  if (isOtherItem)
    return planInsertion(before, former, { ...current, path: [...current.path.slice(0, -1), former.path.at(-1) ?? 0] });
  return planReplacement(before, former, current);
}

function planReplacement(value: Value, former: Side, current: Side): Attempt {
  return {
    expected: withValueAtKeyPath(toValues(current.documents), current.path, value),
    candidates: [() => restoreText(former, current)],
  };
}

function planDeletion(former: Side, current: Side): Attempt {
  const parent = getValue(toParent(current));
  const key = current.path.at(-1);
  const rest = isMap(parent)
    ? new Map([...parent].filter(([name]) => name !== key))
    : (isList(parent) ? parent : []).filter((_, index) => index !== key);
  const formerParent = getValue(toParent(former));
  if (isEmpty(rest) && current.path.length > 2) {
    if (formerParent === undefined) return planDeletion(toParent(former), toParent(current));
    if (isEmpty(formerParent)) return planReplacement(formerParent, toParent(former), toParent(current));
  }
  const entry = findEntry(current);
  return { expected: withParent(current, rest), candidates: [() => entry && deleteEntry(entry)] };
}

function planInsertion(value: Value, former: Side, current: Side): Attempt {
  const parent = getValue(toParent(current));
  const key = current.path.at(-1) ?? 0;
  const restored =
    typeof key === "number"
      ? (isList(parent) ? parent : []).toSpliced(key, 0, value)
      : new Map(isMap(parent) ? parent : []).set(key, value);
  const entry = findEntry(former);
  const gap = findGap(former, current);
  const candidates = entry === undefined ? [] : [() => restoreGap(entry, gap), () => insertEntry(entry, gap)];
  return { expected: withParent(current, restored), candidates };
}

/**
 * Finds the place of a removed entry: after the nearest earlier one that is still there, or else at the start of its
 * parent.
 */
function findGap(former: Side, current: Side): RemovedEntryPlace {
  const parent = toParent(current);
  const key = current.path.at(-1) ?? 0;
  const findSibling = (siblingKey: string | number | undefined): Entry | undefined =>
    siblingKey === undefined ? undefined : findEntry({ ...parent, path: [...parent.path, siblingKey] });
  const formerKeys = listKeys(getValue(toParent(former)));
  const keys = new Set(listKeys(getValue(parent)));
  const previousKey =
    typeof key === "number" ? key - 1 : formerKeys.slice(0, formerKeys.indexOf(key)).findLast((name) => keys.has(name));
  const [firstKey] = keys;
  return {
    text: current.text,
    parent: findEntry(parent),
    previous: findSibling(previousKey),
    first: findSibling(firstKey),
  };
}

function restoreText(former: Side, current: Side): string | undefined {
  const formerEntry = findEntry(former);
  const entry = findEntry(current);
  return formerEntry && entry && replaceEntry(entry, formerEntry);
}

/**
 * Prints the reverted value or its parent again. This is the fallback for a flow-style collection with several edits.
 */
function printParent({ text, documents, path }: Side, expected: Value): string | undefined {
  const document = documents[Number(path[0])];
  const isItem = typeof path.at(-1) === "number";
  const valuePath = isItem || valueAtKeyPath(expected, path) === undefined ? path.slice(0, -1) : path;
  const value = valueAtKeyPath(expected, valuePath);
  if (document === undefined || value === undefined || valuePath.length < 2) return undefined;
  return setValueInYamlText(text, locateValue(document).value.start, valuePath.slice(1), value);
}

function findEntry({ text, documents, path: [index, ...keys] }: Side): Entry | undefined {
  let located = documents[Number(index)];
  for (const key of keys) located = typeof key === "number" ? listItems(located)[key] : getFields(located).get(key);
  if (located === undefined) return undefined;
  const { key, value } = locateValue(located);
  return { text, start: (key ?? value).start, end: Math.max(value.end, key?.end ?? 0), isDocument: keys.length === 0 };
}

function countDuplicateKeys(documents: readonly LocatedValue[]): number {
  return documents.flatMap(({ overriddenKeys = [] }) => overriddenKeys).length;
}

function toParent(side: Side): Side {
  return { ...side, path: side.path.slice(0, -1) };
}

function withParent({ documents, path }: Side, parent: Value): Value {
  return withValueAtKeyPath(toValues(documents), path.slice(0, -1), parent);
}

function getValue({ documents, path }: Side): Value | undefined {
  return valueAtKeyPath(toValues(documents), path);
}

function toValues(documents: readonly LocatedValue[]): Value {
  return documents.map(({ value }) => value);
}

function listKeys(value: Value | undefined): readonly (string | number)[] {
  return isMap(value) || isList(value) ? [...value.keys()] : [];
}

function isEmpty(value: Value): boolean {
  return value === null || (isCollection(value) && listKeys(value).length === 0);
}
