/** Prints a unified diff for a terminal. */
import { type StructuredPatchHunk, structuredPatch } from "diff";
import { sanitizeLine } from "./printable.ts";
import { type Style, styleText } from "./styles.ts";

export interface DiffSide {
  readonly name: string;
  readonly text: string;
  /** Returns the text to print for a line (0-based) in place of its content. Used for redaction and annotations. */
  readonly show?: (line: number, text: string) => string;
}

/** The search for the shortest diff is quadratic. After this time the whole text counts as replaced. */
const diffTimeoutMs = 2_000;

const stylesBySign: Readonly<Record<string, Style>> = { "-": "red", "+": "green", "@": "cyan" };

/** Formats a unified diff of the two sides. Returns an empty string if their texts are equal. */
export function printUnifiedDiff(before: DiffSide, after: DiffSide, useColor: boolean): string {
  if (before.text === after.text) return "";
  const hunks = findHunks(before, after, 3);
  const lines = [`--- ${before.name}`, `+++ ${after.name}`, ...hunks.flatMap((hunk) => printHunk(hunk, before, after))];
  const colorizeLine = (line: string, index: number): string => {
    const style = index < 2 ? "bold" : stylesBySign[line.charAt(0)];
    return `${useColor && style !== undefined ? styleText(style, line) : line}\n`;
  };
  return lines.map(sanitizeLine).map(colorizeLine).join("");
}

/** Lists every line of both sides, each after its sign: "+", "-" or a space. Empty if their texts are equal. */
export function listDiffLines(before: DiffSide, after: DiffSide): readonly string[] {
  return findHunks(before, after, Number.POSITIVE_INFINITY).flatMap((hunk) =>
    printHunk(hunk, before, after).slice(1).map(sanitizeLine),
  );
}

function findHunks(before: DiffSide, after: DiffSide, context: number): readonly StructuredPatchHunk[] {
  const patch = structuredPatch("", "", before.text, after.text, undefined, undefined, {
    context,
    timeout: diffTimeoutMs,
  });
  return patch?.hunks ?? [createFullReplaceHunk(before.text, after.text)];
}

function printHunk(
  { oldStart, oldLines, newStart, newLines, lines }: StructuredPatchHunk,
  before: DiffSide,
  after: DiffSide,
): string[] {
  // In the unified diff format, an empty range uses the number of the line before it.
  const formatRange = (start: number, count: number): string => `${count === 0 ? start - 1 : start},${count}`;
  const outputLines = [`@@ -${formatRange(oldStart, oldLines)} +${formatRange(newStart, newLines)} @@`];
  let oldLine = oldStart - 1;
  let newLine = newStart - 1;
  for (const line of lines) {
    const sign = line.charAt(0);
    const text = line.slice(1).replace(/\r$/, "");
    const displayText =
      sign === "\\" ? text : sign === "+" ? after.show?.(newLine, text) : before.show?.(oldLine, text);
    outputLines.push(sign + (displayText ?? text));
    if (sign === " " || sign === "-") oldLine++;
    if (sign === " " || sign === "+") newLine++;
  }
  return outputLines;
}

function createFullReplaceHunk(before: string, after: string): StructuredPatchHunk {
  const prefixLines = (sign: string, text: string): string[] =>
    text === ""
      ? []
      : text
          .replace(/\n$/, "")
          .split("\n")
          .map((line) => sign + line);
  const removedLines = prefixLines("-", before);
  const addedLines = prefixLines("+", after);
  return {
    oldStart: 1,
    oldLines: removedLines.length,
    newStart: 1,
    newLines: addedLines.length,
    lines: [...removedLines, ...addedLines],
  };
}
