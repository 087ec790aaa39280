/**
 * Edits the text of a YAML map or list, leaf by leaf, until it has a wanted value.
 *
 * Invariant: no map, list or item that stays is printed again, unless an alias has to be written out.
 */

import { equalValues } from "../fieldpath/compare.ts";
import { isCollection, isList, isMap, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import { getOrCompute } from "../util/collections.ts";
import {
  type CollectionEntry,
  type CollectionNode,
  isBlockScalar,
  type ListNode,
  type MapNode,
  resolveAlias,
  type YamlNode,
} from "../yaml/node.ts";
import { buildBlockScalarEdit } from "./blockScalars.ts";
import { buildEntryRemovalEdits } from "./dropFields.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import type { TextEdit } from "./model.ts";
import { pairEditedItems } from "./pairEditedItems.ts";
import { isJsonText } from "./printYaml.ts";
import {
  buildAppendEdit,
  buildInsertionEdit,
  buildReorderEdit,
  printFlowOrJson,
  printIndentedBlock,
  printInQuoteStyle,
  type YamlSource,
} from "./writeValues.ts";

export interface EditStyle {
  /**
   * Whether a new value may span several lines. That can be unsafe, since a block scalar would absorb the comments and
   * blank lines below it.
   */
  readonly allowsBlocks: boolean;
  /**
   * Whether a value that an anchor shares is edited at the anchor, for all its uses. Otherwise the anchor stays, and a
   * map overrides the key that its merge key (`<<`) brings.
   */
  readonly editsAnchors: boolean;
  /** Whether one use of an anchor may get a value of its own, by a merge key or by being written out. */
  readonly editsAliases: boolean;
}

interface EditedSource extends YamlSource, EditStyle {}

export function hasEntries(node: YamlNode): node is CollectionNode {
  return "entries" in node && node.entries.length > 0;
}

/**
 * Lists the next round of edits that bring a node closer to the `wanted` value. Returns undefined if the node or that
 * value has no entries to edit, so that the one replaces the other.
 *
 * The caller applies the edits, parses the text again, and repeats until the text has that value. Separate rounds keep
 * edits from overlapping: a collection's children are changed first, then entries are added, then entries are removed,
 * and last items are moved.
 */
export function listNextEdits(source: EditedSource, node: YamlNode, wanted: Value): readonly TextEdit[] | undefined {
  if (!hasEntries(node)) return undefined;
  if (node.kind === "map") return isMap(wanted) && wanted.size > 0 ? listMapEdits(source, node, wanted) : undefined;
  return isList(wanted) && wanted.length > 0 ? listItemEdits(source, node, wanted) : undefined;
}

function listMapEdits(source: EditedSource, map: MapNode, wanted: ValueMap): readonly TextEdit[] {
  const entriesByName = new Map(map.entries.map((entry) => [entry.name, entry]));
  const differences = [...wanted].filter(([name, value]) => {
    const current = map.value?.get(name);
    return current === undefined || !equalValues(current, value);
  });
  const changes = differences.flatMap(([name, value]) => {
    const entry = entriesByName.get(name);
    return entry === undefined ? [] : editEntry(source, map, entry, value);
  });
  if (differences.some(([name]) => entriesByName.has(name))) return changes;
  // To override a merged map or list would copy all of it out of its anchor.
  const mayOverride = (merged: Value | undefined): boolean =>
    source.editsAliases ||
    (source.editsAnchors ? !map.entries.some(({ merge }) => merge) : merged === undefined || !isCollection(merged));
  const additions = differences.flatMap(([name, value]) =>
    mayOverride(map.value?.get(name)) ? { name, value: asPrintable(source, value) } : [],
  );
  if (additions.length > 0) return [buildAppendEdit(source, map, additions) ?? []].flat();
  const removedEntries = map.entries.filter(({ name }) => name !== undefined && !wanted.has(name));
  return buildEntryRemovalEdits(source.text, map, new Set(removedEntries));
}

function listItemEdits(source: EditedSource, list: ListNode, wanted: ValueList): readonly TextEdit[] {
  const items = list.value ?? [];
  const pairs = pairEditedItems(items, wanted);
  const changedPairs = [...pairs].filter(
    ([index, wantedIndex]) => !equalValues(items[index] ?? null, wanted[wantedIndex] ?? null),
  );
  if (changedPairs.length > 0)
    return changedPairs.flatMap(([index, wantedIndex]) => {
      const entry = list.entries[index];
      return entry === undefined ? [] : editEntry(source, list, entry, wanted[wantedIndex] ?? null);
    });
  const indexesByWanted = new Map([...pairs].map(([index, wantedIndex]) => [wantedIndex, index]));
  if (pairs.size < wanted.length) return listInsertions(source, list, wanted, indexesByWanted);
  if (pairs.size < items.length)
    return buildEntryRemovalEdits(source.text, list, new Set(list.entries.filter((_, index) => !pairs.has(index))));
  const order = wanted.map((_, wantedIndex) => indexesByWanted.get(wantedIndex) ?? 0);
  return [buildReorderEdit(source.text, list, order) ?? []].flat();
}

/** Each new item goes before the item that follows it in `wanted`. */
function listInsertions(
  source: EditedSource,
  list: ListNode,
  wanted: ValueList,
  indexesByWanted: ReadonlyMap<number, number>,
): readonly TextEdit[] {
  const itemsByNextIndex = new Map<number, Value[]>();
  let nextIndex = list.entries.length;
  for (const [wantedIndex, item] of [...wanted.entries()].reverse()) {
    nextIndex = indexesByWanted.get(wantedIndex) ?? nextIndex;
    if (!indexesByWanted.has(wantedIndex))
      getOrCompute(itemsByNextIndex, nextIndex, () => []).push(asPrintable(source, item));
  }
  return [...itemsByNextIndex].flatMap(
    ([index, items]) => buildInsertionEdit(source, list, index, items.reverse()) ?? [],
  );
}

function editEntry(
  source: EditedSource,
  parent: CollectionNode,
  entry: CollectionEntry,
  value: Value,
): readonly TextEdit[] {
  if (entry.value.kind === "alias") return source.editsAliases ? [replaceAlias(source, parent, entry, value)] : [];
  if (entry.value.uses.length > 0 && !source.editsAnchors) return [];
  const lineEdit = source.allowsBlocks ? buildBlockScalarEdit(source.text, entry.value, value) : undefined;
  if (lineEdit !== undefined) return [lineEdit];
  return listNextEdits(source, entry.value, value) ?? [replaceValue(source, parent, entry, value)];
}

/** A map keeps following its anchor by a merge key, and the next round adds the keys that differ. A merge removes none. */
function replaceAlias(source: EditedSource, parent: CollectionNode, entry: CollectionEntry, value: Value): TextEdit {
  const { text } = source;
  const { key, value: alias } = entry;
  const shared = resolveAlias(alias);
  const sharedKeys = shared.kind === "map" ? [...(shared.value?.keys() ?? [])] : [];
  if (!isMap(value) || sharedKeys.length === 0 || !sharedKeys.every((name) => value.has(name)))
    return replaceValue(source, parent, entry, value);
  const merge = `<<: ${text.slice(alias.start, alias.end)}`;
  if (parent.flow || key === undefined) return { range: alias, newText: parent.flow ? `{${merge}}` : merge };
  const end = endOfLine(text, alias.end);
  const lines = printBlockValue(source, entry, new Map([["merge", true]])).replace("merge: true", () => merge);
  return { range: { start: text.indexOf(":", key.end) + 1, end }, newText: text.slice(alias.end, end) + lines };
}

/** Replaces an entry's value. Its key, its anchor and the comment on its first line stay. */
function replaceValue(source: EditedSource, parent: CollectionNode, entry: CollectionEntry, value: Value): TextEdit {
  const { text } = source;
  const { key, value: oldNode } = entry;
  const isBlock = source.allowsBlocks && !parent.flow && (isCollection(value) || String(value).includes("\n"));
  const style = oldNode.kind === "scalar" ? oldNode.style : undefined;
  const keepsQuotes = (style === "single" || style === "double") && !isCollection(value) && !isJsonText(text);
  const inlineText = keepsQuotes ? printInQuoteStyle(style, value) : printFlowOrJson(text, undefined, value);
  const properties = /^(?:[&!]\S*(?:\s+|$))*/.exec(text.slice(oldNode.start, oldNode.end))?.[0] ?? "";
  const wasBlock = isBlockScalar(oldNode) || (hasEntries(oldNode) && !oldNode.flow);
  if (!isBlock && !wasBlock && style !== "absent")
    return { range: { start: oldNode.start + properties.length, end: oldNode.end }, newText: inlineText };
  if (parent.flow)
    return {
      range: { start: key?.end ?? entry.start, end: Math.max(oldNode.end, key?.end ?? 0) },
      newText: `: ${inlineText}`,
    };
  const start = key === undefined ? entry.start + 1 : text.indexOf(":", key.end) + 1;
  const valueEnd = style === "absent" && properties === "" ? start : oldNode.end;
  const end = endOfLine(text, valueEnd);
  const headerComment = wasBlock && !(key === undefined && hasEntries(oldNode)) ? readComment(text, start) : "";
  const lines = isBlock ? printBlockValue(source, entry, value) : ` ${inlineText}`;
  const firstLineEnd = endOfLine(lines, 0);
  const head = (properties === "" ? "" : ` ${properties.trimEnd()}`) + lines.slice(0, firstLineEnd);
  return {
    range: { start, end },
    newText: head + (headerComment || text.slice(valueEnd, end)) + lines.slice(firstLineEnd),
  };
}

/** The comment of a line that has no scalar after `start`, with the spaces before it. */
function readComment(text: string, start: number): string {
  const line = text.slice(start, endOfLine(text, start));
  const offset = line.search(/\s#/);
  return offset < 0 ? "" : line.slice(line.slice(0, offset).trimEnd().length);
}

/** Prints what follows an entry's colon or dash. */
function printBlockValue(source: EditedSource, { start, key }: CollectionEntry, value: Value): string {
  const indent = start - startOfLine(source.text, start);
  return key === undefined
    ? printIndentedBlock(source, [value], indent).slice(indent + "-".length)
    : printIndentedBlock(source, new Map([["x", value]]), indent).slice(indent + "x:".length);
}

/**
 * Returns null in place of a collection or multi-line string if block style is not allowed. The entry is then added
 * empty, and the next round of edits writes its value on one line.
 */
function asPrintable({ allowsBlocks }: EditedSource, value: Value): Value {
  return allowsBlocks || !(isCollection(value) || String(value).includes("\n")) ? value : null;
}
