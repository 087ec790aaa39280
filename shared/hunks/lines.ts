/**
 * Compares and merges texts by lines, with the diff3 of `node-diff3`.
 *
 * Its time is quadratic in lines that repeat. So the texts are first cut at the lines that every version has exactly
 * once, and the library gets the sections between them, up to a fixed amount of work.
 */

import { diff3Merge, diffIndices, LCS } from "node-diff3";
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

/** Lists the runs of lines that differ. A section that is too costly to compare counts as one run. */
export function diffLines(before: string, after: string): readonly LineChange[] {
  let linePairs = 0;
  return listSections([before, after]).flatMap(([old = noLines, changed = noLines]): readonly LineChange[] => {
    if (haveSameLines(old, changed)) return [];
    linePairs += old.lines.length * changed.lines.length;
    if (linePairs > maxLinePairs) return [{ before: old, after: changed }];
    return diffIndices(old.lines, changed.lines).map(({ buffer1, buffer1Content, buffer2, buffer2Content }) => ({
      before: { start: old.start + buffer1[0], lines: buffer1Content },
      after: { start: changed.start + buffer2[0], lines: buffer2Content },
    }));
  });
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
      for (const { ok } of diff3Merge([...file.lines], [...base.lines], [...live.lines])) {
        if (ok === undefined) return { obstacle: "overlaps" };
        parts.push(ok);
      }
    }
  }
  return { text: parts.flat().join("") };
}

const noLines: LineRun = { start: 0, lines: [] };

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

function listCommonLines(lines: readonly string[], otherLines: readonly string[]): string[] {
  const common: string[] = [];
  for (let match = LCS(lines, otherLines); match.chain !== null; match = match.chain)
    common.push(lines[match.buffer1index] ?? "");
  return common.reverse();
}
