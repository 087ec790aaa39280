/**
 * Edits the text of a YAML map or list, entry by entry, until it has a wanted value. This preserves comments and
 * unchanged lines.
 *
 * Invariant: text that is shared through a YAML anchor is never edited.
 */
import { equalValues } from "../fieldpath/compare.ts";
import { field } from "../fieldpath/pathElement.ts";
import { isCollection, isList, isMap, type Value, type ValueList, type ValueMap } from "../fieldpath/value.ts";
import { pairItems } from "../hunks/pairItems.ts";
import type { CollectionEntry, CollectionNode, ListNode, MapNode, YamlNode } from "../yaml/node.ts";
import { buildBlockScalarEdit } from "./blockScalars.ts";
import { buildEntryRemovalEdits } from "./dropFields.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import type { TextEdit } from "./model.ts";
import { isJsonText } from "./printYaml.ts";
import {
  buildAppendEntryEdit,
  buildListRewriteEdit,
  printFlowOrJson,
  printIndentedBlock,
  printInQuoteStyle,
  type YamlSource,
} from "./writeValues.ts";

export interface EditedSource extends YamlSource {
  /**
   * Whether a new value may span several lines. That can be unsafe, since a block scalar would absorb the comments and
   * blank lines below it.
   */
  readonly allowsBlocks: boolean;
}

export function hasEntries(node: YamlNode): node is CollectionNode {
  return "entries" in node && node.entries.length > 0;
}

/**
 * Lists the next round of edits that bring a node closer to the `wanted` value. Returns undefined if the node must be
 * replaced as a whole.
 *
 * The caller applies the edits, parses the text again, and repeats until the text has that value. Separate rounds keep
 * edits from overlapping: a collection's children are changed first, then entries are added, and then entries are
 * removed.
 */
export function listNextEdits(source: EditedSource, node: YamlNode, wanted: Value): readonly TextEdit[] | undefined {
  if (!hasEntries(node)) return undefined;
  if (node.uses.length > 0) return [];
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
  if (differences.length > 0)
    return differences.flatMap(
      ([name, value]) => buildAppendEntryEdit(source, map, [field(name)], asPrintable(source, value)) ?? [],
    );
  const removedEntries = map.entries.filter(({ name }) => name !== undefined && !wanted.has(name));
  return buildEntryRemovalEdits(source.text, map, new Set(removedEntries));
}

function listItemEdits(source: EditedSource, list: ListNode, wanted: ValueList): readonly TextEdit[] | undefined {
  const items = list.value ?? [];
  const changes = [...pairItems(items, wanted, { fallsBackToPosition: true })].flatMap(([index, wantedIndex]) => {
    const entry = list.entries[index];
    const value = wanted[wantedIndex] ?? null;
    return entry === undefined || equalValues(items[index] ?? null, value) ? [] : editEntry(source, list, entry, value);
  });
  if (changes.length > 0) return changes;
  if (equalValues(items, wanted.slice(0, items.length))) {
    const path = [{ kind: "index", index: items.length } as const];
    return wanted
      .slice(items.length)
      .flatMap((item) => buildAppendEntryEdit(source, list, path, asPrintable(source, item)) ?? []);
  }
  const removedIndexes = findExtraItems(items, wanted);
  if (removedIndexes !== undefined)
    return buildEntryRemovalEdits(
      source.text,
      list,
      new Set(removedIndexes.flatMap((index) => list.entries[index] ?? [])),
    );
  const edit = buildListRewriteEdit(source, list, wanted);
  if (edit !== undefined) return [edit];
  // Reprinting the list would lose its comments.
  return /\s#/.test(source.text.slice(list.start, list.end)) ? [] : undefined;
}

/** The indexes of the items that `shorter` lacks; undefined if it differs in any other way. */
export function findExtraItems(longer: ValueList, shorter: ValueList): readonly number[] | undefined {
  const extraIndexes: number[] = [];
  for (const [index, item] of longer.entries()) {
    const expectedItem = shorter[index - extraIndexes.length];
    if (expectedItem === undefined || !equalValues(item, expectedItem)) extraIndexes.push(index);
  }
  return longer.length - extraIndexes.length === shorter.length ? extraIndexes : undefined;
}

function editEntry(
  source: EditedSource,
  parent: CollectionNode,
  entry: CollectionEntry,
  value: Value,
): readonly TextEdit[] {
  if (entry.value.uses.length > 0) return [];
  const lineEdit = source.allowsBlocks ? buildBlockScalarEdit(source.text, entry.value, value) : undefined;
  if (lineEdit !== undefined) return [lineEdit];
  return listNextEdits(source, entry.value, value) ?? replaceValue(source, parent, entry, value);
}

/** Replaces an entry's value as a whole. A trailing comment stays on the key's line. */
function replaceValue(
  source: EditedSource,
  parent: CollectionNode,
  entry: CollectionEntry,
  value: Value,
): readonly TextEdit[] {
  const { text } = source;
  const { start, key, name = "", value: oldNode } = entry;
  const isBlock = source.allowsBlocks && !parent.flow && (isCollection(value) || String(value).includes("\n"));
  const keepsQuotes =
    oldNode.kind === "scalar" &&
    ["single", "double"].includes(oldNode.style) &&
    !isCollection(value) &&
    !isJsonText(text);
  const inlineText = keepsQuotes ? printInQuoteStyle(oldNode.style, value) : printFlowOrJson(text, undefined, value);
  const end = start + text.slice(start, Math.max(oldNode.end, (key?.end ?? start) + 1)).trimEnd().length;
  if (key === undefined && parent.flow) return [{ range: oldNode, newText: inlineText }];
  if (!isBlock)
    return [{ range: { start: key?.end ?? start + 1, end }, newText: `${key === undefined ? "" : ":"} ${inlineText}` }];
  const block = key === undefined ? [value] : new Map([[name, value]]);
  const lines = printIndentedBlock(source, block, start - startOfLine(text, start)).trimStart();
  const firstLineEnd = endOfLine(lines, 0);
  const lineEnd = endOfLine(text, end);
  return [
    {
      range: { start, end: lineEnd },
      newText: lines.slice(0, firstLineEnd) + text.slice(end, lineEnd) + lines.slice(firstLineEnd),
    },
  ];
}

/**
 * Returns null in place of a collection or multi-line string if block style is not allowed. The entry is then added
 * empty, and the next round of edits writes its value on one line.
 */
function asPrintable({ allowsBlocks }: EditedSource, value: Value): Value {
  return allowsBlocks || !(isCollection(value) || String(value).includes("\n")) ? value : null;
}
