/** Copies the lines of YAML entries between two versions of a text. The caller checks what the result means. */

import { findNextLineStart, startOfLine } from "../../../shared/manifest/lineIndex.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { detectNewline } from "../../../shared/manifest/writeValues.ts";

/** A key with its value, a list item without its dash, or a document, in a text that ends with a line break. */
export interface Entry extends Range {
  readonly text: string;
  readonly isDocument: boolean;
}

/** The place of a removed entry. `first` is the first entry that its parent has now. */
export interface RemovedEntryPlace {
  readonly text: string;
  readonly parent: Entry | undefined;
  readonly previous: Entry | undefined;
  readonly first: Entry | undefined;
}

export function replaceEntry(entry: Entry, former: Entry): string {
  const [firstLine = "", ...otherLines] = splitLines(former.text.slice(former.start, former.end));
  return splice(entry.text, entry, firstLine + indent(otherLines, getColumn(entry) - getColumn(former)));
}

export function deleteEntry(entry: Entry): string {
  return splice(entry.text, locateLines(entry), "");
}

/**
 * Puts an entry back with the comments, blank lines and separators around it. These lines replace the comments and
 * blank lines now in the gap, which may include the commented-out entry. Undefined if the gap has a new comment, which
 * must not be lost.
 */
export function restoreGap(former: Entry, gap: RemovedEntryPlace): string | undefined {
  const { start, end } = locateLines(former);
  const formerLines = splitLines(
    former.text.slice(skipFillerBefore(former.text, start), skipFillerAfter(former.text, end)),
  );
  const gapStart = locateGapStart(gap);
  const range = { start: gapStart, end: skipFillerAfter(gap.text, gapStart) };
  const knownContents = new Set(["", ...formerLines.map(readContent)]);
  if (!splitLines(gap.text.slice(range.start, range.end)).every((line) => knownContents.has(readContent(line))))
    return undefined;
  return splice(gap.text, range, indent(formerLines, getShift(former, gap)));
}

/** Puts back only the entry's own lines. */
export function insertEntry(former: Entry, gap: RemovedEntryPlace): string {
  const { start, end } = locateLines(former);
  const lines = indent(splitLines(former.text.slice(start, end)), getShift(former, gap));
  const separator = former.isDocument ? `---${detectNewline(former.text)}` : "";
  const offset = locateGapStart(gap);
  return splice(
    gap.text,
    { start: offset, end: offset },
    gap.previous === undefined ? lines + separator : separator + lines,
  );
}

function locateGapStart({ text, parent, previous, first }: RemovedEntryPlace): number {
  if (previous !== undefined) return locateLines(previous).end;
  if (first !== undefined) return skipFillerBefore(text, locateLines(first).start);
  return parent === undefined ? 0 : findNextLineStart(text, parent.start);
}

function getShift(former: Entry, { first }: RemovedEntryPlace): number {
  return first === undefined ? 0 : getColumn(first) - getColumn(former);
}

function getColumn({ text, start }: Entry): number {
  return start - startOfLine(text, start);
}

function locateLines({ text, start, end }: Entry): Range {
  return { start: startOfLine(text, start), end: findNextLineStart(text, Math.max(start, end - 1)) };
}

function isFiller(line: string): boolean {
  return /^(?:#|---|$)/.test(line.trim());
}

function skipFillerAfter(text: string, lineStart: number): number {
  let offset = lineStart;
  while (offset < text.length && isFiller(text.slice(offset, findNextLineStart(text, offset))))
    offset = findNextLineStart(text, offset);
  return offset;
}

function skipFillerBefore(text: string, lineStart: number): number {
  let offset = lineStart;
  while (offset > 0) {
    const previousStart = offset < 2 ? 0 : text.lastIndexOf("\n", offset - 2) + 1;
    if (!isFiller(text.slice(previousStart, offset))) break;
    offset = previousStart;
  }
  return offset;
}

/** Returns a line's text without its indentation and comment markers. */
function readContent(line: string): string {
  return line.replace(/^[\s#]+/, "").trimEnd();
}

/** Each line keeps its line break. */
function splitLines(text: string): readonly string[] {
  return text.split(/(?<=\n)/);
}

function indent(lines: readonly string[], shift: number): string {
  const move = (line: string): string =>
    shift > 0 ? " ".repeat(shift) + line : line.slice(Math.min(-shift, line.search(/[^ ]/)));
  return lines.map((line) => (line.trim() === "" ? line : move(line))).join("");
}

function splice(text: string, { start, end }: Range, newText: string): string {
  return text.slice(0, start) + newText + text.slice(end);
}
