/**
 * Removes fields from a manifest's text.
 * Invariants: the result parses to the old value minus these fields and any emptied parents. All occurrences of a duplicated field are
 * removed. Text shared through an anchor is never edited. Other lines are unchanged, except for a comma that would become trailing.
 * Comments on removed lines, or indented below a removed entry, are removed too.
 */
import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { SchemaType } from "../schema/model.ts";
import type { CollectionNode, Entry, YamlNode } from "../yaml/node.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import { findKeyEntries, findOccurrences, type Occurrence } from "./locate.ts";
import type { ManifestObject, Range, TextEdit } from "./model.ts";

export interface DroppedFields {
  /** In text order, without overlaps; computed lazily. */
  readonly edits: readonly TextEdit[];
  /** The fields that could not be removed, each with a reason phrased to end a sentence. */
  readonly refused: readonly { readonly path: FieldPath; readonly reason: string }[];
}

/** A field to remove: all its occurrences, or one duplicate list item or map key. */
export interface Removal {
  readonly path: FieldPath;
  /** The occurrence to remove; undefined removes all. */
  readonly nth?: number | undefined;
}

/** The edits that take the fields at these paths out of the object's text. */
export function dropFields(object: ManifestObject, paths: readonly FieldPath[], type: SchemaType): DroppedFields {
  return drop(
    object,
    paths.map((path) => ({ path })),
    type,
  );
}

/** Computes the edits for all removals together, including parents that they jointly empty. */
export function drop(object: ManifestObject, removals: readonly Removal[], type: SchemaType): DroppedFields {
  const { root, text } = object.source;
  const removed = new Removed();
  const refused: { readonly path: FieldPath; readonly reason: string }[] = [];
  for (const removal of removals) {
    try {
      for (const occurrence of listOccurrences(root, removal, type)) removeOccurrence(occurrence, removed);
      removed.keep();
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      removed.undo();
      refused.push({ path: removal.path, reason: error.message });
    }
  }
  let edits: readonly TextEdit[] | undefined;
  return {
    get edits() {
      edits ??= removed.entries.size === 0 ? [] : buildRemovalEdits(text, root, removed.entries);
      return edits;
    },
    refused,
  };
}

/** Tracks the removed entries and their count per collection. Additions since the last commit can be rolled back. */
class Removed {
  readonly entries = new Set<Entry>();
  readonly #counts = new Map<CollectionNode, number>();
  #fresh: { readonly container: CollectionNode; readonly entry: Entry }[] = [];

  add(container: CollectionNode, entry: Entry): void {
    if (this.entries.has(entry)) return;
    this.entries.add(entry);
    this.#counts.set(container, this.#count(container) + 1);
    this.#fresh.push({ container, entry });
  }

  isEmpty(container: CollectionNode): boolean {
    return this.#count(container) === container.entries.length;
  }

  keep(): void {
    this.#fresh = [];
  }

  undo(): void {
    for (const { container, entry } of this.#fresh) {
      this.entries.delete(entry);
      this.#counts.set(container, this.#count(container) - 1);
    }
    this.#fresh = [];
  }

  #count(container: CollectionNode): number {
    return this.#counts.get(container) ?? 0;
  }
}

/** Thrown if a field cannot be removed; always caught in this file. */
class Refusal extends Error {}

/** The occurrences of a field. If a parent is duplicated, only those in the effective one. */
function listOccurrences(root: YamlNode, { path, nth }: Removal, type: SchemaType): readonly Occurrence[] {
  const occurrences = findOccurrences(root, path, type).filter(({ parent }) => parent?.effective !== false);
  const through = occurrences.find((occurrence) => occurrence.through !== undefined)?.through;
  if (through?.kind === "merge") throw new Refusal("it comes through a merge key (<<)");
  if (through !== undefined) throw new Refusal(`it comes from the anchor &${through.use.name}`);
  const seen = new Map<CollectionNode, number>();
  const found = occurrences.filter(({ container }) => {
    const index = seen.get(container) ?? 0;
    seen.set(container, index + 1);
    return nth === undefined || index === nth;
  });
  if (found.length === 0) throw new Refusal("the text does not hold it");
  return found;
}

/** Removes the entry, then every occurrence of each parent that becomes empty. */
function removeOccurrence(occurrence: Occurrence, removed: Removed): void {
  removeEntries(occurrence, [occurrence.entry], removed);
  for (let at = occurrence; removed.isEmpty(at.container); ) {
    if (at.parent === undefined) throw new Refusal("nothing of the object would be left");
    at = at.parent;
    const { container, entry } = at;
    const writes = container.kind === "map" ? findKeyEntries(container, entry.name ?? "") : [{ entry }];
    removeEntries(
      at,
      writes.map((write) => write.entry),
      removed,
    );
  }
}

function removeEntries(occurrence: Occurrence, entries: readonly Entry[], removed: Removed): void {
  const { container, entry } = occurrence;
  for (let at: Occurrence | undefined = occurrence; at !== undefined; at = at.parent) {
    const { uses, anchor } = at.container;
    if (uses.length > 0) throw new Refusal(`it stands in the anchor &${anchor}, which other fields use`);
  }
  if (container.kind === "map" && findKeyEntries(container, entry.name ?? "").some(({ merge }) => merge !== undefined))
    throw new Refusal("a merge key (<<) would bring it back");
  for (const one of entries) {
    const anchor = findSharedAnchor(one);
    if (anchor !== undefined) throw new Refusal(`it holds the anchor &${anchor}, which other fields use`);
    removed.add(container, one);
  }
}

/** An anchor within the entry that is used outside of it. */
function findSharedAnchor(entry: Entry): string | undefined {
  const isOutside = (use: YamlNode): boolean => use.start < entry.start || use.end > entry.value.end;
  const search = (node: YamlNode): string | undefined => {
    if (node.uses.some(isOutside)) return node.anchor;
    if (node.kind === "scalar" || node.kind === "alias") return undefined;
    for (const { key, value } of node.entries) {
      const found = (key === undefined ? undefined : search(key)) ?? search(value);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return (entry.key === undefined ? undefined : search(entry.key)) ?? search(entry.value);
}

/** The deletions for these entries below a root, in text order and without overlaps. */
function buildRemovalEdits(text: string, root: YamlNode, removed: ReadonlySet<Entry>): TextEdit[] {
  const ranges: Range[] = [];
  const visit = (node: YamlNode): void => {
    if (node.kind === "scalar" || node.kind === "alias") return;
    if (node.entries.some((entry) => removed.has(entry))) {
      ranges.push(...(node.flow ? listFlowRanges(text, node, removed) : listBlockRanges(text, node, removed)));
    }
    for (const entry of node.entries) if (!removed.has(entry)) visit(entry.value);
  };
  visit(root);
  return mergeRanges(ranges).map((range) => ({ range: withoutDanglingBreak(text, range), newText: "" }));
}

/** In block style each entry has its own lines, except a first entry that follows its parent's dash. */
function listBlockRanges(text: string, { entries }: CollectionNode, removed: ReadonlySet<Entry>): Range[] {
  const ranges: Range[] = [];
  for (const [index, entry] of entries.entries()) {
    if (!removed.has(entry)) continue;
    const lineStart = startOfLine(text, entry.start);
    const end = findEndAfterComments(text, entry, entry.start - lineStart);
    const prefix = text.slice(lineStart, entry.start);
    if (isBlankText(prefix)) {
      ranges.push({ start: lineStart, end });
      continue;
    }
    const next = entries.slice(index + 1).find((candidate) => !removed.has(candidate)) as Entry;
    const between = entries.slice(index + 1).filter((candidate) => candidate.start < next.start);
    const movesUp = isBlankText(textWithout(text, end, next.start, between));
    if (movesUp) ranges.push({ start: entry.start, end: next.start });
    else ranges.push({ start: lineStart + prefix.trimEnd().length, end: end - lineBreakBefore(text, end) });
  }
  return ranges;
}

/** In flow style, keep exactly the commas between the remaining entries. */
function listFlowRanges(text: string, { entries }: CollectionNode, removed: ReadonlySet<Entry>): Range[] {
  const ranges: Range[] = [];
  const lastKept = entries.findLastIndex((entry) => !removed.has(entry));
  for (const [index, entry] of entries.entries()) {
    if (!removed.has(entry)) continue;
    const end = entry.comma === undefined ? getEntryEnd(entry) : entry.comma + 1;
    const lineStart = startOfLine(text, entry.start);
    const next = entries[index + 1];
    if (isBlankText(text.slice(lineStart, entry.start)) && /^[ \t]*(?:#.*)?$/.test(text.slice(end, endOfLine(text, end)))) {
      ranges.push({ start: lineStart, end: nextLine(text, end) });
    } else if (next !== undefined) {
      ranges.push({ start: entry.start, end: isBlankText(text.slice(end, next.start)) ? next.start : end });
    } else {
      ranges.push({ start: entry.start, end });
    }
  }
  const kept = entries[lastKept];
  if (kept?.comma === undefined || lastKept === entries.length - 1) return ranges;
  const first = entries[lastKept + 1] as Entry;
  const hadTrailingComma = entries.at(-1)?.comma !== undefined;
  const gap = text.slice(kept.comma + 1, first.start);
  const joins = isBlankText(gap) && !ranges.some((range) => range.start > (kept.comma ?? 0) && range.start < first.start);
  const from = hadTrailingComma ? kept.comma + 1 : kept.comma;
  ranges.push({ start: from, end: joins ? first.start : kept.comma + 1 });
  return ranges;
}

function mergeRanges(ranges: readonly Range[]): Range[] {
  const result: Range[] = [];
  for (const range of [...ranges].sort((a, b) => a.start - b.start || a.end - b.end)) {
    const last = result.at(-1);
    if (last !== undefined && range.start <= last.end)
      result[result.length - 1] = { start: last.start, end: Math.max(last.end, range.end) };
    else if (range.end > range.start) result.push(range);
  }
  return result;
}

/** Preserves the absence of a final newline. */
function withoutDanglingBreak(text: string, { start, end }: Range): Range {
  const atEnd = end === text.length && !text.endsWith("\n") && start === startOfLine(text, start);
  return atEnd ? { start: start - lineBreakBefore(text, start), end } : { start, end };
}

function getEntryEnd({ key, value }: Entry): number {
  return Math.max(value.end, key?.end ?? 0);
}

/** The start of the line after the entry and the comments that are indented deeper than it. */
export function findEndAfterComments(text: string, entry: Entry, column: number): number {
  let end = nextLine(text, getEntryEnd(entry));
  for (let line = end; line < text.length; line = nextLine(text, line)) {
    const content = text.slice(line, endOfLine(text, line));
    if (isBlankText(content)) continue;
    if (content.search(/\S/) <= column || !content.trimStart().startsWith("#")) break;
    end = nextLine(text, line);
  }
  return end;
}

/** The text between two offsets, without the lines of the given entries. */
function textWithout(text: string, from: number, to: number, entries: readonly Entry[]): string {
  let rest = "";
  let at = from;
  for (const entry of entries) {
    const lineStart = startOfLine(text, entry.start);
    if (lineStart > at) rest += text.slice(at, lineStart);
    at = Math.max(at, findEndAfterComments(text, entry, entry.start - lineStart));
  }
  return rest + text.slice(Math.min(at, to), to);
}

function isBlankText(text: string): boolean {
  return !/\S/.test(text);
}

function nextLine(text: string, offset: number): number {
  const end = Math.min(endOfLine(text, offset), text.length);
  return end === text.length ? end : end + (text.startsWith("\r\n", end) ? 2 : 1);
}

function lineBreakBefore(text: string, offset: number): number {
  if (text.startsWith("\r\n", offset - 2)) return 2;
  return offset > 0 && startOfLine(text, offset) === offset ? 1 : 0;
}
