/** Compares two texts by lines, for the diff below a row. */

import { type LineRun, listLineChanges } from "../../../../shared/hunks/lines.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { type DiffDraft, type RowLine, zipLines } from "./rowDiff.ts";
import { outlineText } from "./textOutline.ts";

export interface TextVersions {
  readonly before: readonly string[];
  readonly after: readonly string[];
  /** The lines that were last applied. Undefined if nobody is to be named as a line's author. */
  readonly base: readonly string[] | undefined;
}

export interface DiffPlace {
  /** What stands before each line. */
  readonly indentation: string;
  readonly context: readonly RowLine[];
}

interface TextLine extends RowLine {
  readonly index: number;
  /** Whether somebody else wrote this removed line, or deleted this added one. */
  readonly isTheirs: boolean;
}

type Sides = readonly [removed: readonly TextLine[], added: readonly TextLine[]];

export function splitLines(text: string): readonly string[] {
  return text.replace(/\n$/, "").split("\n");
}

export function addTextDiff(draft: DiffDraft, versions: TextVersions, { indentation, context }: DiffPlace): void {
  const { before, after, base } = versions;
  const [theirIndexes, ownIndexes] = [before, after].map((lines) => base && listNewIndexes(base, lines));
  // An unchanged line is one instance on both sides.
  const linesBefore: RowLine[] = [];
  const linesAfter: RowLine[] = [];
  const pairs: Sides[] = [];

  function addUnchangedLines(end: number): void {
    for (const text of before.slice(linesBefore.length, end)) {
      const line: RowLine = { sign: " ", text: indentation + withoutReturn(text) };
      for (const lines of [draft.lines, linesBefore, linesAfter]) lines.push(line);
    }
  }

  const toLines = ({ start, lines }: LineRun, sign: "-" | "+"): readonly TextLine[] =>
    lines.map((text, offset) => ({
      sign,
      text: indentation + withoutReturn(text.slice(0, -1)),
      index: start + offset,
      isTheirs: sign === "-" ? theirIndexes?.has(start + offset) === true : ownIndexes?.has(start + offset) === false,
    }));

  for (const change of compareLines(before, after)) {
    addUnchangedLines(change.before.start);
    for (const [removed, added] of pairByKey([toLines(change.before, "-"), toLines(change.after, "+")])) {
      for (const line of removed) linesBefore.push(line);
      for (const line of added) linesAfter.push(line);
      for (const line of [...removed, ...added]) draft.lines.push(line);
      for (const pair of splitByAuthor([removed, added])) pairs.push(pair);
    }
  }
  addUnchangedLines(before.length);

  const outlines = { "-": outlineText(before), "+": outlineText(after) };
  const findParents = ({ sign, index }: TextLine): readonly RowLine[] =>
    outlines[sign === "-" ? "-" : "+"](index).flatMap((at) => (sign === "-" ? linesBefore : linesAfter)[at] ?? []);
  for (const [removed, added] of pairs) {
    const lines = [...removed, ...added];
    const isTheirs = lines.some((line) => line.isTheirs);
    draft.steps.push({ removed, added, context: [...context, ...lines.flatMap(findParents)], isTheirs });
  }
}

export function withoutReturn(line: string): string {
  return line.replace(/\r$/, "");
}

function compareLines(before: readonly string[], after: readonly string[]): ReturnType<typeof listLineChanges> {
  const join = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");
  return listLineChanges(join(before), join(after));
}

/** The indexes of the lines that differ from the base. */
function listNewIndexes(base: readonly string[], lines: readonly string[]): ReadonlySet<number> {
  return new Set(compareLines(base, lines).flatMap(({ after }) => after.lines.map((_, index) => after.start + index)));
}

/** Cuts a run of changed lines, so that the old and the new line of one setting stand together. */
function pairByKey([removed, added]: Sides): readonly Sides[] {
  const getKey = ({ text }: TextLine): string => /^[\s-]*[^\s=:]*/.exec(text)?.[0] ?? "";
  const positionsByKey = groupBy([...added.keys()].reverse(), (position) => {
    const line = added[position];
    return line && getKey(line);
  });
  const parts: Sides[] = [];
  let removedCount = 0;
  let addedCount = 0;
  for (const [position, line] of removed.entries()) {
    const positions = /\w/.test(getKey(line)) ? positionsByKey.get(getKey(line)) : undefined;
    let match = positions?.pop();
    while (match !== undefined && match < addedCount) match = positions?.pop();
    if (match === undefined) continue;
    parts.push([removed.slice(removedCount, position), added.slice(addedCount, match)]);
    parts.push([[line], added.slice(match, match + 1)]);
    removedCount = position + 1;
    addedCount = match + 1;
  }
  return [...parts, [removed.slice(removedCount), added.slice(addedCount)]];
}

/** Makes pairs of at most one line on each side. One line for another is a pair whoever changed it. */
function splitByAuthor([removed, added]: Sides): readonly Sides[] {
  if (removed.length === 1 && added.length === 1) return [[removed, added]];
  return [true, false].flatMap((isTheirs) => {
    const isOfAuthor = (line: TextLine): boolean => line.isTheirs === isTheirs;
    return zipLines(removed.filter(isOfAuthor), added.filter(isOfAuthor));
  });
}
