import { YamlError } from "../yaml/node.ts";
import { Scanner } from "../yaml/scanner.ts";
import { evaluateTrees, findSeparatorLine, parseDocumentTrees } from "./documents.ts";
import { endOfLine, startOfLine } from "./lineIndex.ts";
import type { Range } from "./model.ts";

export interface TextWithErrorsBlanked {
  readonly text: string;
  /** The ranges that were replaced with spaces. */
  readonly gaps: readonly Range[];
}

/** The limit on parse attempts, each of which may read the whole text. Users rarely make more errors at once. */
const maxParseAttempts = 8;
const maxRecoverableLength = 128 * 1024;

/** Returns the recovered text, or undefined if recovery exceeds the limits. */
export function recoverFromSyntaxErrors(text: string): TextWithErrorsBlanked | undefined {
  if (text.length > maxRecoverableLength) return undefined;
  let currentAttempt: ParseAttempt = { text, gaps: [], error: findParseError(text) };
  for (let attemptCount = 0; currentAttempt.error !== undefined;) {
    let bestAttempt: ParseAttempt | undefined;
    for (const suspectRange of listSyntaxErrorCandidateRanges(currentAttempt.text, currentAttempt.error.start)) {
      if (attemptCount++ === maxParseAttempts) return undefined;
      const nextAttempt = parseWithRangeBlanked(currentAttempt, suspectRange);
      if (bestAttempt === undefined || getParsedLength(nextAttempt) > getParsedLength(bestAttempt))
        bestAttempt = nextAttempt;
      if (nextAttempt.error === undefined) break;
    }
    if (bestAttempt === undefined) return undefined;
    currentAttempt = bestAttempt;
  }
  return currentAttempt;
}

interface ParseAttempt extends TextWithErrorsBlanked {
  readonly error: YamlError | undefined;
}

function parseWithRangeBlanked({ text, gaps }: ParseAttempt, gap: Range): ParseAttempt {
  const blankedRangeText = text.slice(gap.start, gap.end).replace(/[^\r\n]/g, " ");
  const blankedText = text.slice(0, gap.start) + blankedRangeText + text.slice(gap.end);
  return { text: blankedText, gaps: [...gaps, gap], error: findParseError(blankedText) };
}

/** The offset up to which an attempt parsed without error; beyond the end of the text if it had no error. */
function getParsedLength({ text, error }: ParseAttempt): number {
  return error?.start ?? text.length + 1;
}

function findParseError(text: string): YamlError | undefined {
  const trees = evaluateTrees(parseDocumentTrees(text));
  return trees instanceof YamlError ? trees : undefined;
}

/**
 * Candidate ranges for a parse error, most likely first: an unclosed quote or bracket, the rest of its line, the value
 * on the error's line, that line, and the line above.
 */
function listSyntaxErrorCandidateRanges(text: string, errorOffset: number): readonly Range[] {
  const start = startOfLine(text, errorOffset);
  const line = text.slice(start, endOfLine(text, start));
  const keyLength = /^[^"'#:]*:/.exec(line)?.[0].length ?? line.length;
  const previousContentOffset = text.slice(0, start).trimEnd().length - 1;
  const valueStart = start + keyLength + line.slice(keyLength).search(/\S|$/);
  const lineEnd = start + line.length;
  const openDelimiterOffsets = [...findOpenDelimiters(text, start)];
  if (/["'[{]/.test(text.charAt(valueStart))) openDelimiterOffsets.push(valueStart);
  const ranges: Range[] = [];
  for (const offset of openDelimiterOffsets)
    ranges.push({ start: offset, end: offset + 1 }, { start: offset, end: endOfLine(text, offset) });
  if (!openDelimiterOffsets.includes(valueStart) && valueStart !== lineEnd)
    ranges.push({ start: valueStart, end: lineEnd });
  ranges.push(getLineAndNestedBlockRange(text, start));
  if (previousContentOffset >= 0)
    ranges.push(getLineAndNestedBlockRange(text, startOfLine(text, previousContentOffset)));
  return ranges;
}

/** The offsets of the last multi-line quoted string and of the innermost bracket that is open at an offset. */
function findOpenDelimiters(text: string, offset: number): readonly number[] {
  const openBracketOffsets: number[] = [];
  let multilineQuoteOffset: number | undefined;
  const scanner = new Scanner(`${text}\n`, findSeparatorLine(text).end);
  try {
    for (let token = scanner.next(); token.kind !== "end" && token.start < offset; token = scanner.next()) {
      if (token.kind === "flowListStart" || token.kind === "flowMapStart") openBracketOffsets.push(token.start);
      if (token.kind === "flowListEnd" || token.kind === "flowMapEnd") openBracketOffsets.pop();
      const isQuoted = token.style === "single" || token.style === "double";
      if (isQuoted && text.slice(token.start, token.end).includes("\n")) multilineQuoteOffset = token.start;
    }
  } catch (error) {
    if (!(error instanceof YamlError)) throw error;
  }
  const offsets = openBracketOffsets.slice(-1);
  if (multilineQuoteOffset !== undefined) offsets.unshift(multilineQuoteOffset);
  return offsets;
}

/**
 * The range of a line and the block indented below it, which would attach to another key if only the line were blanked.
 * A list item's dash is excluded if more of the item follows.
 */
function getLineAndNestedBlockRange(text: string, start: number): Range {
  const line = text.slice(start, endOfLine(text, start));
  if (line.trim() === "") return { start, end: start + line.length };
  const [indentation = ""] = /^[ \t]*(?:- +)*/.exec(line) ?? [];
  const column = indentation.replaceAll("\t", "").length;
  const belongsToBlock = (candidateLine: string, candidateIndent: number): boolean =>
    candidateIndent > column ||
    (candidateIndent === column && candidateLine[candidateIndent] === "-" && /:\s*$/.test(line));
  let end = start + line.length;
  let lineIndent = 0;
  for (let lineStart = end + 1; lineStart < text.length; lineStart = endOfLine(text, lineStart) + 1) {
    const followingLine = text.slice(lineStart, endOfLine(text, lineStart));
    lineIndent = followingLine.search(/\S/);
    if (lineIndent >= 0 && !belongsToBlock(followingLine, lineIndent)) break;
    if (lineIndent >= 0) end = lineStart + followingLine.length;
  }
  if (indentation.includes("\t")) return { start, end };
  const dashColumn = indentation.indexOf("-");
  return { start: start + (dashColumn >= 0 && lineIndent <= dashColumn ? dashColumn : indentation.length), end };
}
