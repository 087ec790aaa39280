/**
 * Compares a line of a file with the line that an apply left in its place, to find what a pipeline has filled in. It
 * knows no tool's syntax: a marker is a name between or after any punctuation, and what replaced it is not.
 */

import { listLineChanges, listTextChanges } from "../hunks/lines.ts";

/** A run of the file's line, and the text that stands for it in the applied line. */
export interface DifferingRun {
  readonly written: string;
  readonly applied: string;
}

/** Longer lines are minified data, and longer runs are no names. */
const maxLineLength = 10_000;
const maxMarkerLength = 200;

/** Lists the runs of words that differ, each cut down to the part that does. */
export function listReplacements(writtenLine: string, appliedLine: string): readonly DifferingRun[] {
  if (Math.max(writtenLine.length, appliedLine.length) > maxLineLength) return [];
  const toLines = (line: string): string => `${line.replaceAll(" ", "\n")}\n`;
  const toText = (words: readonly string[]): string => words.map((word) => word.slice(0, -1)).join(" ");
  return listLineChanges(toLines(writtenLine), toLines(appliedLine))
    .map(({ before, after }) => trimCommonEnds(toText(before.lines), toText(after.lines)))
    .filter(({ written, applied }) => written !== "" && applied !== "" && written.length <= maxMarkerLength);
}

/** Cuts no name of `written` in two. */
function trimCommonEnds(written: string, applied: string): DifferingRun {
  const splitsName = (offset: number): boolean =>
    offset > 0 && /^[a-z\d]{2}/i.test(written.slice(offset - 1, offset + 1));
  let start = countCommonStart(written, applied);
  while (splitsName(start)) start--;
  let endLength = countCommonEnd(written.slice(start), applied.slice(start));
  while (endLength > 0 && splitsName(written.length - endLength)) endLength--;
  return {
    written: written.slice(start, written.length - endLength),
    applied: applied.slice(start, applied.length - endLength),
  };
}

function countCommonStart(text: string, other: string): number {
  let count = 0;
  while (count < text.length && text[count] === other[count]) count++;
  return count;
}

function countCommonEnd(text: string, other: string): number {
  let count = 0;
  while (count < text.length && text.at(-1 - count) === other.at(-1 - count)) count++;
  return count;
}

/** A cheap check that rules out most texts. */
export function mayHaveMarker(text: string): boolean {
  return /[^\w\s"'/.:=-]|_|[A-Z]{3}|::|==/.test(text);
}

/** Whether a name was replaced by a value. Quotes, paths and flags have punctuation too, and are values. */
export function isFilledMarker({ written, applied }: DifferingRun): boolean {
  return isMarkedName(written) && !isMarkedName(applied);
}

function isMarkedName(text: string): boolean {
  const isEnclosed = /^[^a-z\d\s"'/.-]/i.test(text) && /[^a-z\d\s"'/.,]$/i.test(text) && /[a-z]/i.test(text);
  return isEnclosed || /^[$%@]+[A-Z]\w*$/.test(text) || /^[A-Z][A-Z\d]*_[A-Z\d_]+$/.test(text);
}

/** Lists the names in capitals or in doubled brackets that stand out of a text, wherever it was changed. */
export function listMarkedNames(text: string): readonly string[] {
  return text.match(markedNamePattern) ?? [];
}

const sign = String.raw`(?:__|[^\w\s"'/.,:=-])`;
const markedNamePattern = new RegExp(
  `${sign}{1,3} ?[A-Z][A-Z\\d_]{1,80} ?${sign}{1,3}|${sign}{2,3} ?[\\w.-]{1,80} ?${sign}{2,3}`,
  "g",
);

/** Lists the names such as `IMAGE_TAG`, which are markers only where other text stands in their place. */
export function listConstantNames(text: string): readonly string[] {
  return text.match(/\b[A-Z][A-Z\d]{0,80}_[A-Z\d_]{1,80}/g) ?? [];
}

/** Whether a word in capitals was replaced by a value. That is as often an edit, such as one of a log level. */
export function isFilledWord({ written, applied }: DifferingRun): boolean {
  return /[A-Z]{3}/.test(written) && !/[A-Z]{3}/.test(applied);
}

/** Limits the search for a line's counterpart among the lines that differ. */
const maxLinePairs = 2_000;

/** Pairs the lines or items that differ: by their place if both sides have as many there, and else by their ends. */
export function pairChangedLines(written: readonly string[], applied: readonly string[]): ReadonlyMap<number, number> {
  const pairs = new Map<number, number>();
  for (const { before, after } of listTextChanges(written, applied)) {
    const indexes = before.lines.map((_, offset) => before.start + offset);
    const appliedIndexes = after.lines.map((_, offset) => after.start + offset);
    const isSearched = indexes.length * appliedIndexes.length <= maxLinePairs;
    const candidates = (isSearched ? indexes : []).flatMap((index) =>
      appliedIndexes.map((other) => ({ index, other, likeness: measureLikeness(written[index], applied[other]) })),
    );
    const paired = new Set<number>();
    const pairIfOpen = (index: number, other: number): void => {
      if (pairs.has(index) || paired.has(other)) return;
      pairs.set(index, other);
      paired.add(other);
    };
    for (const { index, other, likeness } of candidates.sort((a, b) => b.likeness - a.likeness))
      if (likeness >= minLikeness) pairIfOpen(index, other);
    const open = indexes.filter((index) => !pairs.has(index));
    const openApplied = appliedIndexes.filter((other) => !paired.has(other));
    if (open.length === openApplied.length) open.forEach((index, at) => void pairIfOpen(index, openApplied[at] ?? 0));
  }
  return pairs;
}

/** All flags start with two dashes. */
const minLikeness = 3;

function measureLikeness(line = "", other = ""): number {
  return countCommonStart(line.trim(), other.trim()) + countCommonEnd(line.trim(), other.trim());
}
