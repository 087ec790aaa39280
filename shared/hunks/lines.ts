/**
 * Compares and merges texts by lines.
 *
 * The time of the library's comparison is quadratic in the changed lines. So the texts are first cut at the lines that
 * every version has exactly once, and the library gets the sections between them, up to a fixed amount of work.
 */

import { diffArrays } from "diff";
import type { Value } from "../fieldpath/value.ts";
import { compareLists } from "../util/collections.ts";

/** Whether a value is a text of at least two lines. */
export function isMultiLineText(value: Value | undefined): value is string {
  if (typeof value !== "string") return false;
  const firstBreak = value.indexOf("\n");
  return firstBreak >= 0 && firstBreak < value.length - 1;
}

/** Lines of a text, each with its line break. `start` is the index of the first, or of the next if there are none. */
export interface LineRun {
  readonly start: number;
  readonly lines: readonly string[];
}

export interface LineChange {
  readonly before: LineRun;
  readonly after: LineRun;
}

/** The most pairs of lines that the library may have to compare for one text. */
const maxLinePairs = 4_000_000;

/** Like `listLineChanges`, with each text as one line. Only the places and lengths of the runs are those of the input. */
export function listTextChanges(before: readonly string[], after: readonly string[]): readonly LineChange[] {
  const printLines = (texts: readonly string[]): string => texts.map((text) => `${JSON.stringify(text)}\n`).join("");
  return listLineChanges(printLines(before), printLines(after));
}

/** Lists the runs of lines that differ. A section that is too costly to compare counts as one run. */
export function listLineChanges(before: string, after: string): readonly LineChange[] {
  let linePairs = 0;
  return listSections([before, after]).flatMap(([old = noLines, changed = noLines]): readonly LineChange[] => {
    if (haveSameLines(old, changed)) return [];
    linePairs += old.lines.length * changed.lines.length;
    return linePairs > maxLinePairs ? [{ before: old, after: changed }] : compareRuns(old, changed);
  });
}

function compareRuns(old: LineRun, changed: LineRun): readonly LineChange[] {
  const changes: LineChange[] = [];
  let before: LineRun = { start: old.start, lines: [] };
  let after: LineRun = { start: changed.start, lines: [] };
  const finishChange = (commonCount: number): void => {
    if (before.lines.length + after.lines.length > 0) changes.push({ before, after });
    before = { start: getEnd(before) + commonCount, lines: [] };
    after = { start: getEnd(after) + commonCount, lines: [] };
  };
  for (const { added, removed, value } of diffArrays([...old.lines], [...changed.lines])) {
    if (added) after = { ...after, lines: [...after.lines, ...value] };
    else if (removed) before = { ...before, lines: [...before.lines, ...value] };
    else finishChange(value.length);
  }
  finishChange(0);
  return changes;
}

/** The base with those of the file's changes whose lines the live text has changed too. */
export function selectOverwrittenChanges(base: string, file: string, live: string): string {
  const liveRuns = listLineChanges(base, live).map(({ before }) => before);
  const lines = base.split(/(?<=\n)/);
  for (const { before, after } of listLineChanges(base, file).toReversed())
    if (liveRuns.some((run) => run.start <= before.start && getEnd(before) <= getEnd(run)))
      lines.splice(before.start, before.lines.length, after.lines.join(""));
  return lines.join("");
}

/** `overlaps`: both sides changed the same lines or adjacent ones, which Git does not merge either. */
export type LineMerge = { readonly text: string } | { readonly obstacle: "overlaps" | "tooLarge" };

export function mergeLines(baseText: string, fileText: string, liveText: string): LineMerge {
  const parts: (readonly string[])[] = [];
  let linePairs = 0;
  for (const [base = noLines, file = noLines, live = noLines] of listSections([baseText, fileText, liveText])) {
    if (haveSameLines(base, file)) parts.push(live.lines);
    else if (haveSameLines(base, live) || haveSameLines(file, live)) parts.push(file.lines);
    else {
      linePairs += base.lines.length * (file.lines.length + live.lines.length);
      if (linePairs > maxLinePairs) return { obstacle: "tooLarge" };
      const merged = mergeRuns(base, file, live);
      if (merged === undefined) return { obstacle: "overlaps" };
      parts.push(merged);
    }
  }
  return { text: parts.flat().join("") };
}

/** Makes the changes of both sides, and one that both made only once. Undefined if two others overlap or touch. */
function mergeRuns(base: LineRun, file: LineRun, live: LineRun): readonly string[] | undefined {
  const changes = [...compareRuns(base, file), ...compareRuns(base, live)];
  const parts: (readonly string[])[] = [];
  let previous: LineChange | undefined;
  let copiedCount = 0;
  for (const change of changes.toSorted((a, b) => a.before.start - b.before.start)) {
    if (previous !== undefined && change.before.start <= getEnd(previous.before)) {
      if (isSameChange(previous, change)) continue;
      return undefined;
    }
    parts.push(base.lines.slice(copiedCount, change.before.start - base.start), change.after.lines);
    copiedCount = getEnd(change.before) - base.start;
    previous = change;
  }
  return [...parts.flat(), ...base.lines.slice(copiedCount)];
}

function isSameChange({ before, after }: LineChange, other: LineChange): boolean {
  return (
    before.start === other.before.start && haveSameLines(before, other.before) && haveSameLines(after, other.after)
  );
}

const noLines: LineRun = { start: 0, lines: [] };

function getEnd({ start, lines }: LineRun): number {
  return start + lines.length;
}

function haveSameLines(run: LineRun, other: LineRun): boolean {
  return compareLists(run.lines, other.lines, (line, otherLine) => Number(line !== otherLine)) === 0;
}

/** Cuts the texts into sections that correspond. Each section has one run of lines per text. */
function listSections(texts: readonly string[]): readonly (readonly LineRun[])[] {
  const versions = texts.map((text) => text.split(/(?<=\n)/).filter((line) => line !== ""));
  const indexes = versions.map(indexUniqueLines);
  const anchors = indexes
    .map((index) => [...index.keys()])
    .reduce((common, uniqueLines) => listCommonLines(common, uniqueLines));
  const sections: (readonly LineRun[])[] = [];
  let starts = versions.map(() => 0);
  const cutAt = (ends: readonly number[]): void => {
    sections.push(versions.map((lines, at) => ({ start: starts[at] ?? 0, lines: lines.slice(starts[at], ends[at]) })));
    starts = [...ends];
  };
  for (const anchor of anchors) {
    const positions = indexes.map((index) => index.get(anchor) ?? 0);
    cutAt(positions);
    cutAt(positions.map((position) => position + 1));
  }
  cutAt(versions.map((lines) => lines.length));
  return sections;
}

/** The index of each line that occurs exactly once, in the order of the text. */
function indexUniqueLines(lines: readonly string[]): ReadonlyMap<string, number> {
  const seen = new Set<string>();
  const indexes = new Map<string, number>();
  for (const [index, line] of lines.entries()) {
    if (seen.has(line)) indexes.delete(line);
    else indexes.set(line, index);
    seen.add(line);
  }
  return indexes;
}

/** Limits the search for the order of unique lines. Texts with more moved lines are not cut. */
const maxMovedLines = 1_000;

/** Lists the most lines that both lists have in the same order. No line occurs twice in a list. */
function listCommonLines(lines: readonly string[], otherLines: readonly string[]): string[] {
  const otherSet = new Set(otherLines);
  const shared = new Set(lines.filter((line) => otherSet.has(line)));
  const otherOrder = otherLines.filter((line) => shared.has(line));
  const parts = diffArrays([...shared], otherOrder, { maxEditLength: 2 * maxMovedLines }) ?? [];
  return parts.flatMap(({ added, removed, value }) => (added || removed ? [] : value));
}
