/**
 * Recovers from syntax errors by replacing the broken parts with spaces, so that the rest parses at the same offsets.
 * Invariant: work is bounded, and the blanked ranges are returned because their content is unknown rather than absent. There is no
 * counterpart in Go: kubectl rejects the whole document.
 */
import { evaluate } from "../yaml/evaluate.ts";
import { YamlError } from "../yaml/node.ts";
import { Scanner } from "../yaml/scanner.ts";
import { findSeparatorLine, readTrees } from "./documents.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import type { Range } from "./model.ts";

export interface RecoveredText {
  readonly text: string;
  /** The ranges that were replaced with spaces. */
  readonly gaps: readonly Range[];
}

/** The limit on parse attempts, each of which may read the whole text. Users rarely make more errors at once. */
const maxReads = 8;
const maxLength = 128 * 1024;

/** Returns the recovered text, or undefined if recovery exceeds the limits. */
export function recover(text: string): RecoveredText | undefined {
  if (text.length > maxLength) return undefined;
  let reached: Attempt = { text, gaps: [], error: findParseError(text) };
  for (let reads = 0; reached.error !== undefined; ) {
    let best: Attempt | undefined;
    for (const gap of listSuspectRanges(reached.text, reached.error.start)) {
      if (reads++ === maxReads) return undefined;
      const next = parseWithout(reached, gap);
      if (best === undefined || getParsedLength(next) > getParsedLength(best)) best = next;
      if (next.error === undefined) break;
    }
    if (best === undefined) return undefined;
    reached = best;
  }
  return reached;
}

interface Attempt extends RecoveredText {
  readonly error: YamlError | undefined;
}

function parseWithout({ text, gaps }: Attempt, gap: Range): Attempt {
  const blank = text.slice(gap.start, gap.end).replace(/[^\r\n]/g, " ");
  const next = text.slice(0, gap.start) + blank + text.slice(gap.end);
  return { text: next, gaps: [...gaps, gap], error: findParseError(next) };
}

/** How far the text could be read. */
function getParsedLength({ text, error }: Attempt): number {
  return error?.start ?? text.length + 1;
}

function findParseError(text: string): YamlError | undefined {
  const { roots, error } = readTrees(text);
  if (error !== undefined) return error;
  try {
    for (const root of roots) evaluate(root);
    return undefined;
  } catch (caught) {
    if (caught instanceof YamlError) return caught;
    throw caught;
  }
}

/**
 * Candidate ranges for a parse error, most likely first: an unclosed quote or bracket, the rest of its line, the value on the error's line,
 * that line, and the line above.
 */
function listSuspectRanges(text: string, error: number): readonly Range[] {
  const start = startOfLine(text, error);
  const line = text.slice(start, endOfLine(text, start));
  const key = /^[^"'#:]*:/.exec(line)?.[0].length ?? line.length;
  const above = text.slice(0, start).trimEnd().length - 1;
  const value = start + key + line.slice(key).search(/\S|$/);
  const opened = [...findOpenDelimiters(text, start), ...(/["'[{]/.test(text.charAt(value)) ? [value] : [])];
  return [
    ...opened.flatMap((position) => [position + 1, endOfLine(text, position)].map((end) => ({ start: position, end }))),
    ...(opened.includes(value) || value === start + line.length ? [] : [{ start: value, end: start + line.length }]),
    extendToBlock(text, start),
    ...(above < 0 ? [] : [extendToBlock(text, startOfLine(text, above))]),
  ];
}

/** The offsets of the last multi-line quoted string and of the innermost bracket that is open at an offset. */
function findOpenDelimiters(text: string, offset: number): readonly number[] {
  const open: number[] = [];
  let quote: number | undefined;
  const scanner = new Scanner(`${text}\n`, findSeparatorLine(text).end);
  try {
    for (let token = scanner.next(); token.kind !== "end" && token.start < offset; token = scanner.next()) {
      if (token.kind === "flowListStart" || token.kind === "flowMapStart") open.push(token.start);
      if (token.kind === "flowListEnd" || token.kind === "flowMapEnd") open.pop();
      const isQuoted = token.style === "single" || token.style === "double";
      if (isQuoted && text.slice(token.start, token.end).includes("\n")) quote = token.start;
    }
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
  }
  return [...(quote === undefined ? [] : [quote]), ...open.slice(-1)];
}

/** The range of a line and its indented block, which would otherwise attach to another key. A surviving list item keeps its dash. */
function extendToBlock(text: string, start: number): Range {
  const line = text.slice(start, endOfLine(text, start));
  if (line.trim() === "") return { start, end: start + line.length };
  const [indentation = ""] = /^[ \t]*(?:- +)*/.exec(line) ?? [];
  const column = indentation.replaceAll("\t", "").length;
  const isBelow = (below: string, next: number): boolean => next > column || (next === column && below[next] === "-" && /:\s*$/.test(line));
  let end = start + line.length;
  let next = 0;
  for (let at = end + 1; at < text.length; at = endOfLine(text, at) + 1) {
    const below = text.slice(at, endOfLine(text, at));
    next = below.search(/\S/);
    if (next >= 0 && !isBelow(below, next)) break;
    if (next >= 0) end = at + below.length;
  }
  if (indentation.includes("\t")) return { start, end };
  const dash = indentation.indexOf("-");
  return { start: start + (dash >= 0 && next <= dash ? dash : indentation.length), end };
}
