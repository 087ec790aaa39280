/** Prints a unified diff for a terminal. */
import { type StructuredPatchHunk, structuredPatch } from "diff";
import { sanitizeLine } from "./printable.ts";

export interface DiffSide {
  readonly name: string;
  readonly text: string;
  /** What to print for a line, counted from 0, instead of its text: for redaction and annotations. */
  readonly show?: (line: number, text: string) => string;
}

/** The search for the shortest diff is quadratic. After this time the whole text counts as replaced. */
const timeoutMs = 2_000;

const colors: Readonly<Record<string, number>> = { "-": 31, "+": 32, "@": 36 };

/** Empty if the texts are equal. */
export function printUnifiedDiff(before: DiffSide, after: DiffSide, colored: boolean): string {
  if (before.text === after.text) return "";
  const patch = structuredPatch("", "", before.text, after.text, undefined, undefined, { context: 3, timeout: timeoutMs });
  const hunks = patch?.hunks ?? [replaceAll(before.text, after.text)];
  const lines = [`--- ${before.name}`, `+++ ${after.name}`, ...hunks.flatMap((hunk) => printHunk(hunk, before, after))];
  const paint = (line: string, index: number): string => {
    const color = index < 2 ? 1 : colors[line.charAt(0)];
    return colored && color !== undefined ? `\u001b[${color}m${line}\u001b[0m\n` : `${line}\n`;
  };
  return lines.map(sanitizeLine).map(paint).join("");
}

function printHunk({ oldStart, oldLines, newStart, newLines, lines }: StructuredPatchHunk, before: DiffSide, after: DiffSide): string[] {
  // An empty range is named by the line before it.
  const range = (start: number, count: number): string => `${count === 0 ? start - 1 : start},${count}`;
  const printed = [`@@ -${range(oldStart, oldLines)} +${range(newStart, newLines)} @@`];
  let [oldLine, newLine] = [oldStart - 1, newStart - 1];
  for (const line of lines) {
    const [sign, text] = [line.charAt(0), line.slice(1).replace(/\r$/, "")];
    const shown = sign === "\\" ? text : sign === "+" ? after.show?.(newLine, text) : before.show?.(oldLine, text);
    printed.push(sign + (shown ?? text));
    if (sign === " " || sign === "-") oldLine++;
    if (sign === " " || sign === "+") newLine++;
  }
  return printed;
}

function replaceAll(before: string, after: string): StructuredPatchHunk {
  const mark = (sign: string, text: string): string[] =>
    text === ""
      ? []
      : text
          .replace(/\n$/, "")
          .split("\n")
          .map((line) => sign + line);
  const [removed, added] = [mark("-", before), mark("+", after)];
  return { oldStart: 1, oldLines: removed.length, newStart: 1, newLines: added.length, lines: [...removed, ...added] };
}
