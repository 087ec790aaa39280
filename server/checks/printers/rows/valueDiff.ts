/** Compares two values for the diff below a row: maps by key, lists by item, and texts by line. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import {
  isCollection,
  isList,
  isMap,
  listAt,
  type Value,
  type ValueList,
  type ValueMap,
  valueAt,
} from "../../../../shared/fieldpath/value.ts";
import { alignItems, haveSameOrder } from "../../../../shared/hunks/alignItems.ts";
import { isTooLargeToSplit } from "../../../../shared/hunks/hunks.ts";
import { findIdentity } from "../../../../shared/hunks/itemIdentity.ts";
import { isMultiLineText } from "../../../../shared/hunks/lines.ts";
import { type DiffDraft, type RowLine, zipLines } from "./rowDiff.ts";
import { addTextDiff, type DiffPlace, splitLines, withoutReturn } from "./textDiff.ts";
import {
  itemNameKeys,
  printBesideKey,
  printEntry,
  printFlow,
  printHeader,
  printItem,
  printLines,
  sortKeys,
} from "./valueYaml.ts";

export interface ValueVersions {
  readonly before: Value | undefined;
  readonly after: Value | undefined;
  /** The value that was last applied, or null if there was none. Undefined if nobody is to be named as an author. */
  readonly base: Value | undefined;
}

/** An item with so few entries, such as an access rule, is never shown in part. */
const maxSmallItemLength = 5;
/** Of a longer list of words, the items that differ are shown in place of both lines. */
const maxReplacedListLength = 100;

export function draftDiff(versions: ValueVersions): DiffDraft {
  const draft: DiffDraft = { lines: [], steps: [] };
  const place = { indentation: "", context: [] };
  if (canCompareParts(versions)) addPartDiffs(draft, versions, place);
  else addReplacement(draft, versions, place, printLines);
  return draft;
}

function canCompareParts({ before, after }: ValueVersions): boolean {
  // A text has no limit here: its tokens may multiply its length, and the comparison of lines bounds its own work.
  if (typeof before === "string" && typeof after === "string") return [before, after].some(isMultiLineText);
  if (isTooLargeToSplit(before) || isTooLargeToSplit(after)) return false;
  return (isMap(before) && isMap(after)) || (isList(before) && isList(after));
}

function addPartDiffs(draft: DiffDraft, versions: ValueVersions, place: DiffPlace): void {
  const { before = null, after = null, base } = versions;
  const stepCount = draft.steps.length;
  if (isMap(before) && isMap(after)) addMapDiff(draft, before, after, base, place);
  else if (isList(before) && isList(after) && [...before, ...after].some(isCollection))
    addListDiff(draft, before, after, base, place);
  else {
    const toLines = (value: Value): readonly string[] => {
      if (typeof value === "string") return splitLines(value);
      return value === null || (isList(value) && value.length === 0) ? [] : printLines(value);
    };
    const baseLines = base === undefined ? undefined : toLines(base);
    addTextDiff(draft, { before: toLines(before), after: toLines(after), base: baseLines }, place);
  }
  if (draft.steps.length === stepCount) addNote(draft, "(only the last line break differs)", place, isTheirs(versions));
}

function addNote(draft: DiffDraft, note: string, { indentation, context }: DiffPlace, isTheirs: boolean): void {
  const line: RowLine = { sign: "~", text: indentation + note };
  draft.lines.push(line);
  draft.steps.push({ removed: [], added: [line], context, isTheirs });
}

function isTheirs({ before, base }: ValueVersions): boolean {
  return base !== undefined && !equalValues(before ?? null, base);
}

function areEqual({ before, after }: ValueVersions): boolean {
  return before === undefined || after === undefined ? before === after : equalValues(before, after);
}

/** Shows all of both sides. */
function addReplacement(
  draft: DiffDraft,
  versions: ValueVersions,
  { indentation, context }: DiffPlace,
  print: (value: Value) => readonly string[],
): void {
  const toLines = (value: Value | undefined, sign: RowLine["sign"]): readonly RowLine[] =>
    value === undefined ? [] : print(value).map((text) => ({ sign, text: indentation + withoutReturn(text) }));
  const removed = toLines(versions.before, "-");
  const added = toLines(versions.after, "+");
  for (const line of [...removed, ...added]) draft.lines.push(line);
  const isSmall = Math.max(removed.length, added.length) <= maxSmallItemLength;
  const common = { context, isTheirs: isTheirs(versions) };
  for (const pair of isSmall ? [[removed, added] as const] : zipLines(removed, added))
    draft.steps.push({ removed: pair[0], added: pair[1], ...common });
}

/** `itemLead` is set for a list item, and stands before its first key. An item keeps the entries that tell which it is. */
function addMapDiff(
  draft: DiffDraft,
  before: ValueMap,
  after: ValueMap,
  base: Value | undefined,
  place: DiffPlace,
  itemLead?: string,
): void {
  const allKeys = sortKeys([...new Set([...before.keys(), ...after.keys()])], [before, after]);
  const getVersions = (key: string): ValueVersions => ({
    before: before.get(key),
    after: after.get(key),
    base: base === undefined ? undefined : (valueAt(base, key) ?? null),
  });
  const namingKeys = new Set(itemLead === undefined ? [] : listNamingKeys(after, allKeys));
  const keys = allKeys.filter((key) => namingKeys.has(key) || !areEqual(getVersions(key)));
  // A dash on a line that only one side has would read as a new item.
  const firstKey = itemLead ? keys.find((key) => before.has(key) && after.has(key)) : undefined;
  const entries = [...new Set(firstKey === undefined ? keys : [firstKey, ...keys])].map((key, index) => {
    const lead = index === 0 ? (itemLead ?? "") : " ".repeat(itemLead?.length ?? 0);
    const versions = getVersions(key);
    const text = areEqual(versions) ? place.indentation + lead + printEntry(key, versions.after ?? null)[0] : undefined;
    const unchangedLine: RowLine | undefined = text === undefined ? undefined : { sign: " ", text };
    return { key, lead, versions, unchangedLine };
  });
  const context = [...place.context, ...entries.flatMap(({ unchangedLine }) => unchangedLine ?? [])];
  for (const { key, lead, versions, unchangedLine } of entries)
    if (unchangedLine === undefined) addEntryDiff(draft, key, lead, versions, { ...place, context });
    else draft.lines.push(unchangedLine);
}

function listNamingKeys(item: ValueMap, keys: readonly string[]): readonly string[] {
  const shortKeys = keys.filter((key) => printBesideKey(item.get(key) ?? null) !== undefined);
  if (item.size <= maxSmallItemLength) return shortKeys;
  const identityKey = findIdentity(item)?.key;
  const names = shortKeys.filter((key) => key === identityKey || itemNameKeys.includes(key));
  return names.length > 0 ? names : shortKeys.slice(0, 1);
}

function addEntryDiff(draft: DiffDraft, key: string, lead: string, versions: ValueVersions, place: DiffPlace): void {
  const { before = null, after = null } = versions;
  const padding = " ".repeat(lead.length);
  const fitsLine = (value: Value): boolean =>
    isList(value) && printBesideKey(value) !== undefined && printFlow(value, maxReplacedListLength) !== undefined;
  if (!canCompareParts(versions) || (fitsLine(before) && fitsLine(after))) {
    const print = (value: Value): readonly string[] =>
      printEntry(key, value).map((line, index) => (index === 0 ? lead : padding) + line);
    addReplacement(draft, versions, place, print);
    return;
  }
  const header: RowLine = { sign: " ", text: place.indentation + lead + printHeader(key, after) };
  draft.lines.push(header);
  addPartDiffs(draft, versions, {
    indentation: `${place.indentation}${padding}  `,
    context: [...place.context, header],
  });
}

function addListDiff(
  draft: DiffDraft,
  before: ValueList,
  after: ValueList,
  base: Value | undefined,
  place: DiffPlace,
): void {
  const baseItems = listAt(base);
  const items = alignItems(baseItems, after, before, { knowsBase: base !== undefined });
  const changedItems = [...items.filter(({ file }) => file < 0), ...items.filter(({ file }) => file >= 0)]
    .map((item) => ({
      before: before[item.live],
      after: after[item.file],
      base: base === undefined ? undefined : (baseItems[item.base] ?? null),
    }))
    .filter((versions) => !areEqual(versions));
  // The only changed item of a row needs no dash to set it apart.
  const hasDashes = changedItems.length > 1 || place.indentation !== "";
  for (const item of changedItems)
    if (isMap(item.before) && isMap(item.after))
      addMapDiff(draft, item.before, item.after, item.base, place, hasDashes ? "- " : "");
    else addReplacement(draft, item, place, hasDashes ? printItem : printLines);
  if (!haveSameOrder(items, "file", "live"))
    addNote(draft, "(new order)", place, base !== undefined && !haveSameOrder(items, "base", "live"));
}
