/** Finds, joins and replaces parts of a text. */

import type { Range } from "../manifest/model.ts";

export function findMatches(text: string, pattern: RegExp, offset = 0): readonly Range[] {
  return [...text.matchAll(pattern)].map(({ 0: match, index }) => ({
    start: offset + index,
    end: offset + index + match.length,
  }));
}

/** Sorts ranges, and joins those that overlap. */
export function joinRanges(ranges: readonly Range[]): readonly Range[] {
  const joined: Range[] = [];
  for (const { start, end } of ranges.toSorted((a, b) => a.start - b.start)) {
    const last = joined.at(-1);
    if (last !== undefined && start < last.end) joined[joined.length - 1] = { ...last, end: Math.max(last.end, end) };
    else if (start < end) joined.push({ start, end });
  }
  return joined;
}

/** Every character keeps its offset. */
export function replaceWithDots(text: string, ranges: readonly Range[]): string {
  return replaceRanges(text, ranges, (part) => part.replace(/\S/g, "•"));
}

export function replaceRanges(text: string, ranges: readonly Range[], replace: (part: string) => string): string {
  let result = "";
  let offset = 0;
  for (const { start, end } of joinRanges(ranges)) {
    result += text.slice(offset, start) + replace(text.slice(start, end));
    offset = end;
  }
  return result + text.slice(offset);
}
