/**
 * Removes fields from a manifest's text.
 * Invariants: the result parses to the old value minus these fields and any emptied parents. All occurrences of a
 * duplicated field are removed. Text shared through an anchor is never edited. Other lines are unchanged, except for a
 * comma that would become trailing. Comments on removed lines, or indented below a removed entry, are removed too, and
 * so is an entry's own comment above it.
 */

import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { SchemaType } from "../schema/model.ts";
import { getOrCompute } from "../util/collections.ts";
import { type CollectionEntry, type CollectionNode, isBlockScalar, type YamlNode } from "../yaml/node.ts";
import { endOfLine, findNextLineStart, startOfLine } from "./lineIndex.ts";
import { type FieldOccurrence, findFieldOccurrences, findKeyEntries, getEntryRange } from "./locate.ts";
import type { ManifestObject, Range, TextEdit } from "./model.ts";
import { includeOwnComment } from "./ownComment.ts";

export interface FieldRemovalResult {
  /** The text edits that remove the fields, in text order and without overlaps. Computed lazily. */
  readonly edits: readonly TextEdit[];
  /** The fields that could not be removed, each with a reason phrased to end a sentence. */
  readonly refused: readonly { readonly path: FieldPath; readonly reason: string }[];
}

/** A field to remove: all its occurrences, or one duplicate list item or map key. */
export interface FieldRemoval {
  readonly path: FieldPath;
  /** The zero-based index of the occurrence to remove; undefined removes all occurrences. */
  readonly nth?: number | undefined;
}

/** The edits that take the fields at these paths out of the object's text. */
export function dropFields(object: ManifestObject, paths: readonly FieldPath[], type: SchemaType): FieldRemovalResult {
  const removals = paths.map((path) => ({ path }));
  return computeRemovalEdits(object, removals, type);
}

/** Computes the edits for all removals together, including parents that they jointly empty. */
export function computeRemovalEdits(
  object: Pick<ManifestObject, "source">,
  removals: readonly FieldRemoval[],
  type: SchemaType,
): FieldRemovalResult {
  const { root, text } = object.source;
  const removedEntries = new RemovedEntryTracker();
  const refusedRemovals: { readonly path: FieldPath; readonly reason: string }[] = [];
  for (const removal of removals) {
    try {
      for (const occurrence of listOccurrencesToRemove(root, removal, type))
        removeOccurrence(occurrence, removedEntries);
      removedEntries.commit();
    } catch (error) {
      if (!(error instanceof RemovalRefusedError)) throw error;
      removedEntries.rollBack();
      refusedRemovals.push({ path: removal.path, reason: error.message });
    }
  }
  let edits: readonly TextEdit[] | undefined;
  return {
    get edits() {
      edits ??= buildRemovalEdits(text, root, removedEntries);
      return edits;
    },
    refused: refusedRemovals,
  };
}

/** Tracks the removed entries of each collection. Additions since the last commit can be rolled back. */
class RemovedEntryTracker {
  readonly entriesByContainer = new Map<CollectionNode, Set<CollectionEntry>>();
  #uncommittedEntries: { readonly container: CollectionNode; readonly entry: CollectionEntry }[] = [];

  add(container: CollectionNode, entry: CollectionEntry): void {
    const entries = getOrCompute(this.entriesByContainer, container, () => new Set());
    if (!entries.has(entry)) this.#uncommittedEntries.push({ container, entry });
    entries.add(entry);
  }

  areAllEntriesRemoved(container: CollectionNode): boolean {
    return this.entriesByContainer.get(container)?.size === container.entries.length;
  }

  commit(): void {
    this.#uncommittedEntries = [];
  }

  rollBack(): void {
    for (const { container, entry } of this.#uncommittedEntries.splice(0))
      this.entriesByContainer.get(container)?.delete(entry);
  }
}

/** Thrown if a field cannot be removed; always caught in this file. */
class RemovalRefusedError extends Error {}

/**
 * Lists the occurrences of a field that a removal selects. If a parent key is duplicated, only those under the parent
 * that takes effect count.
 */
function listOccurrencesToRemove(
  root: YamlNode,
  { path, nth }: FieldRemoval,
  type: SchemaType,
): readonly FieldOccurrence[] {
  const occurrences = findFieldOccurrences(root, path, type).filter(({ parent }) => parent?.effective !== false);
  const indirection = occurrences.find(({ effective }) => effective)?.indirection;
  if (indirection?.kind === "merge") throw new RemovalRefusedError("it comes through a merge key (<<)");
  if (indirection !== undefined)
    throw new RemovalRefusedError(`it comes from the anchor &${indirection.referenceNode.name}`);
  const countsByContainer = new Map<CollectionNode, number>();
  const selectedOccurrences = occurrences.filter(({ container }) => {
    const index = countsByContainer.get(container) ?? 0;
    countsByContainer.set(container, index + 1);
    return nth === undefined || index === nth;
  });
  if (selectedOccurrences.length === 0) throw new RemovalRefusedError("the text does not hold it");
  return selectedOccurrences;
}

/** Removes the entry, then every occurrence of each parent that becomes empty. */
function removeOccurrence(occurrence: FieldOccurrence, removedEntries: RemovedEntryTracker): void {
  removeEntries(occurrence, [occurrence.entry], removedEntries);
  for (let currentOccurrence = occurrence; removedEntries.areAllEntriesRemoved(currentOccurrence.container);) {
    if (currentOccurrence.parent === undefined) throw new RemovalRefusedError("nothing of the object would be left");
    currentOccurrence = currentOccurrence.parent;
    const { container, entry } = currentOccurrence;
    const entries =
      container.kind === "map" ? findKeyEntries(container, entry.name ?? "").map((match) => match.entry) : [entry];
    removeEntries(currentOccurrence, entries, removedEntries);
  }
}

function removeEntries(
  occurrence: FieldOccurrence,
  entries: readonly CollectionEntry[],
  removedEntries: RemovedEntryTracker,
): void {
  const { container, entry } = occurrence;
  for (let ancestor: FieldOccurrence | undefined = occurrence; ancestor !== undefined; ancestor = ancestor.parent) {
    const { uses, anchor } = ancestor.container;
    if (uses.length > 0) throw new RemovalRefusedError(`it stands in the anchor &${anchor}, which other fields use`);
  }
  if (container.kind === "map" && findKeyEntries(container, entry.name ?? "").some(({ merge }) => merge !== undefined))
    throw new RemovalRefusedError("a merge key (<<) would bring it back");
  for (const entryToRemove of entries) {
    const anchor = findAnchorUsedOutsideEntry(entryToRemove);
    if (anchor !== undefined) throw new RemovalRefusedError(`it holds the anchor &${anchor}, which other fields use`);
    removedEntries.add(container, entryToRemove);
  }
}

/** Finds the name of a YAML anchor that is defined within the entry and used outside of it. */
function findAnchorUsedOutsideEntry(entry: CollectionEntry): string | undefined {
  const isOutside = (use: YamlNode): boolean => use.start < entry.start || use.end > entry.value.end;
  const findInEntry = ({ key, value }: CollectionEntry): YamlNode | undefined =>
    (key && findInNode(key)) ?? findInNode(value);
  function findInNode(node: YamlNode): YamlNode | undefined {
    if (node.uses.some(isOutside)) return node;
    for (const child of "entries" in node ? node.entries : []) {
      const found = findInEntry(child);
      if (found !== undefined) return found;
    }
    return undefined;
  }
  return findInEntry(entry)?.anchor;
}

/** Builds the text edits that delete the removed entries from a YAML tree, in text order and without overlaps. */
function buildRemovalEdits(text: string, root: YamlNode, { entriesByContainer }: RemovedEntryTracker): TextEdit[] {
  const ranges: Range[] = [];
  const blockScalars: YamlNode[] = [];
  const visit = (node: YamlNode): void => {
    if (isBlockScalar(node)) blockScalars.push(node);
    if (node.kind === "scalar" || node.kind === "alias") return;
    const removed = entriesByContainer.get(node);
    const listDeletionRanges = node.flow ? listFlowStyleDeletionRanges : listBlockStyleDeletionRanges;
    if (removed !== undefined) ranges.push(...listDeletionRanges(text, node, removed));
    for (const entry of node.entries) if (!removed?.has(entry)) visit(entry.value);
  };
  visit(root);
  const deletions = includeAbsorbedLines(text, mergeRanges(ranges), blockScalars);
  return deletions.map((range) => ({ range: preserveMissingFinalNewline(text, range), newText: "" }));
}

/**
 * Extends a deletion that follows a `|+` text over the blank lines below it, which would otherwise become a part of
 * that text.
 */
function includeAbsorbedLines(text: string, ranges: readonly Range[], blockScalars: readonly YamlNode[]): Range[] {
  const keepsBlankLines = ({ start }: YamlNode): boolean =>
    /^(?:[&!]\S*\s+)*[|>]\d?\+/.test(text.slice(start, endOfLine(text, start)));
  const absorbingOffsets = new Set(blockScalars.filter(keepsBlankLines).map(({ end }) => findNextLineStart(text, end)));
  const extendedRanges = ranges.map(({ start, end }) => {
    if (!absorbingOffsets.has(start)) return { start, end };
    let lineStart = end;
    while (lineStart < text.length && isBlankText(text.slice(lineStart, endOfLine(text, lineStart))))
      lineStart = findNextLineStart(text, lineStart);
    absorbingOffsets.add(lineStart);
    return { start, end: lineStart };
  });
  return mergeRanges(extendedRanges);
}

/** Builds the text edits that delete some, but not all entries of one collection. */
export function buildEntryRemovalEdits(
  text: string,
  node: CollectionNode,
  entries: ReadonlySet<CollectionEntry>,
): readonly TextEdit[] {
  const removedEntries = new RemovedEntryTracker();
  for (const entry of entries) removedEntries.add(node, entry);
  return entries.size === 0 || entries.size === node.entries.length
    ? []
    : buildRemovalEdits(text, node, removedEntries);
}

/**
 * The text ranges to delete from a block-style collection. Each entry has its own lines, except a first entry that
 * follows its parent's dash.
 */
function listBlockStyleDeletionRanges(
  text: string,
  { entries }: CollectionNode,
  removedEntries: ReadonlySet<CollectionEntry>,
): Range[] {
  const ranges: Range[] = [];
  for (const [index, entry] of entries.entries()) {
    if (!removedEntries.has(entry)) continue;
    const lineStart = startOfLine(text, entry.start);
    const end = findEndAfterComments(text, entry, entry.start - lineStart);
    const prefix = text.slice(lineStart, entry.start);
    if (isBlankText(prefix)) {
      ranges.push(includeOwnComment(text, { start: lineStart, end }, entry.name ?? "", index < entries.length - 1));
      continue;
    }
    const nextKeptEntry = entries
      .slice(index + 1)
      .find((candidate) => !removedEntries.has(candidate)) as CollectionEntry;
    const entriesBetween = entries.slice(index + 1).filter((candidate) => candidate.start < nextKeptEntry.start);
    const canMoveNextEntryUp = isBlankText(sliceWithoutEntries(text, end, nextKeptEntry.start, entriesBetween));
    if (canMoveNextEntryUp) ranges.push({ start: entry.start, end: nextKeptEntry.start });
    else ranges.push({ start: lineStart + prefix.trimEnd().length, end: end - getLineBreakLengthBefore(text, end) });
  }
  return ranges;
}

/**
 * The text ranges to delete from a flow-style collection, so that exactly the commas between the remaining entries
 * stay.
 */
function listFlowStyleDeletionRanges(
  text: string,
  { entries }: CollectionNode,
  removedEntries: ReadonlySet<CollectionEntry>,
): Range[] {
  const ranges: Range[] = [];
  const lastKeptIndex = entries.findLastIndex((entry) => !removedEntries.has(entry));
  for (const [index, entry] of entries.entries()) {
    if (!removedEntries.has(entry)) continue;
    const end = entry.commaOffset === undefined ? getEntryRange(entry).end : entry.commaOffset + 1;
    const lineStart = startOfLine(text, entry.start);
    const nextEntry = entries[index + 1];
    if (
      isBlankText(text.slice(lineStart, entry.start)) &&
      /^[ \t]*(?:#.*)?$/.test(text.slice(end, endOfLine(text, end)))
    ) {
      const lines = { start: lineStart, end: findNextLineStart(text, end) };
      ranges.push(includeOwnComment(text, lines, entry.name ?? "", nextEntry !== undefined));
    } else if (nextEntry !== undefined) {
      ranges.push({ start: entry.start, end: isBlankText(text.slice(end, nextEntry.start)) ? nextEntry.start : end });
    } else {
      ranges.push({ start: entry.start, end });
    }
  }
  const lastKeptEntry = entries[lastKeptIndex];
  if (lastKeptEntry?.commaOffset === undefined || lastKeptIndex === entries.length - 1) return ranges;
  const firstTrailingRemoved = entries[lastKeptIndex + 1] as CollectionEntry;
  const hadTrailingComma = entries.at(-1)?.commaOffset !== undefined;
  const gap = text.slice(lastKeptEntry.commaOffset + 1, firstTrailingRemoved.start);
  const canRemoveGap =
    isBlankText(gap) &&
    !ranges.some((range) => range.start > (lastKeptEntry.commaOffset ?? 0) && range.start < firstTrailingRemoved.start);
  const removalStart = hadTrailingComma ? lastKeptEntry.commaOffset + 1 : lastKeptEntry.commaOffset;
  ranges.push({ start: removalStart, end: canRemoveGap ? firstTrailingRemoved.start : lastKeptEntry.commaOffset + 1 });
  return ranges;
}

function mergeRanges(ranges: readonly Range[]): Range[] {
  const result: Range[] = [];
  for (const range of [...ranges].sort((a, b) => a.start - b.start || a.end - b.end)) {
    const lastRange = result.at(-1);
    if (lastRange !== undefined && range.start <= lastRange.end)
      result[result.length - 1] = { start: lastRange.start, end: Math.max(lastRange.end, range.end) };
    else if (range.end > range.start) result.push(range);
  }
  return result;
}

/**
 * If a deletion removes the last line of a text that has no final newline, extends it over the preceding line break.
 */
function preserveMissingFinalNewline(text: string, { start, end }: Range): Range {
  const removesLastLine = end === text.length && !text.endsWith("\n") && start === startOfLine(text, start);
  return removesLastLine ? { start: start - getLineBreakLengthBefore(text, start), end } : { start, end };
}

/** The start of the line after the entry and the comments that are indented deeper than it. */
export function findEndAfterComments(text: string, entry: CollectionEntry, column: number): number {
  let end = findNextLineStart(text, getEntryRange(entry).end);
  for (let lineStart = end; lineStart < text.length; lineStart = findNextLineStart(text, lineStart)) {
    const content = text.slice(lineStart, endOfLine(text, lineStart));
    if (isBlankText(content)) continue;
    if (content.search(/\S/) <= column || !content.trimStart().startsWith("#")) break;
    end = findNextLineStart(text, lineStart);
  }
  return end;
}

/** The text between two offsets, without the lines of the given entries. */
function sliceWithoutEntries(text: string, from: number, to: number, entries: readonly CollectionEntry[]): string {
  let remainingText = "";
  let offset = from;
  for (const entry of entries) {
    const lineStart = startOfLine(text, entry.start);
    if (lineStart > offset) remainingText += text.slice(offset, lineStart);
    offset = Math.max(offset, findEndAfterComments(text, entry, entry.start - lineStart));
  }
  return remainingText + text.slice(Math.min(offset, to), to);
}

function isBlankText(text: string): boolean {
  return !/\S/.test(text);
}

function getLineBreakLengthBefore(text: string, offset: number): number {
  if (text.startsWith("\r\n", offset - 2)) return 2;
  return offset > 0 && startOfLine(text, offset) === offset ? 1 : 0;
}
