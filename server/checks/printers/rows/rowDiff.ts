/**
 * The diff below a row, and which of its lines a short plan shows.
 * Invariant: each changed line is shown whole, or counted in `foldedCount`.
 */

import { containsMaskToken, describeMaskedSecrets } from "../../../../shared/masking/tokens.ts";
import { fitDiffText } from "../../../../shared/ownership/wording/diffText.ts";
import { formatCount, replaceUnsafeCharacters } from "../../../../shared/util/text.ts";
import { isCommentOrEmpty } from "./textOutline.ts";

export interface RowLine {
  /** A space marks an unchanged line that says where a change is, such as its section. */
  readonly sign: "-" | "+" | "~" | " ";
  readonly text: string;
  /** Such as "theirs". */
  readonly remark?: string | undefined;
}

/** Changed lines that are shown or folded together. */
export interface DiffStep {
  readonly removed: readonly RowLine[];
  readonly added: readonly RowLine[];
  /** The lines that say where the step is. */
  readonly context: readonly RowLine[];
  /** Whether the live value differs here from the last applied one. */
  readonly isTheirs: boolean;
}

/** Collects a whole diff. Its texts still have the tokens of hidden values. */
export interface DiffDraft {
  /** In the order of the value. The steps refer to these instances. */
  readonly lines: RowLine[];
  readonly steps: DiffStep[];
}

export interface RowDiff {
  readonly lines: readonly RowLine[];
  /** How many changed lines are left out. */
  readonly omittedCount: number;
  /** Those, and the lines that are cut. */
  readonly foldedCount: number;
}

export const noDiff: RowDiff = { lines: [], omittedCount: 0, foldedCount: 0 };

const maxChangedLines = 12;
/** A longer line is data, such as a certificate or minified code. */
const maxLineLength = 500;

/** Pairs each removed line with the added one at its position, so that folding leaves some of both sides. */
export function zipLines<Line>(
  removed: readonly Line[],
  added: readonly Line[],
): readonly (readonly [removed: readonly Line[], added: readonly Line[]])[] {
  return Array.from({ length: Math.max(removed.length, added.length) }, (_, index) => [
    removed.slice(index, index + 1),
    added.slice(index, index + 1),
  ]);
}

/** The steps that undo somebody else's change come first, apart from the user's own. */
export function finishDiff({ lines, steps }: DiffDraft, isVerbose: boolean): RowDiff {
  const shownSteps = isVerbose ? steps : chooseSteps(steps);
  const parts = [true, false].map((isTheirs) => shownSteps.filter((step) => step.isTheirs === isTheirs));
  const stepsByLine = new Map(steps.flatMap((step) => listChangedLines(step).map((line) => [line, step] as const)));
  const shownLines = parts.flatMap((part) => {
    const wanted = new Set(part.flatMap((step) => [...step.context, ...listChangedLines(step)]));
    return lines.filter((line) => wanted.has(line));
  });
  const shown = new Set(shownLines);
  const omittedCount = [...stepsByLine.keys()].filter((line) => !shown.has(line)).length;
  const isCut = (line: RowLine): boolean => !isVerbose && describeMaskedSecrets(line.text).length > maxLineLength;
  return {
    lines: shownLines.map((line) => {
      const step = stepsByLine.get(line);
      const text = describeMaskedSecrets(line.text);
      return {
        sign: line.sign,
        text: isCut(line) ? cutLine(text, step && findOtherSide(line, step)) : text,
        remark: step && findRemark(line, step),
      };
    }),
    omittedCount,
    foldedCount: omittedCount + [...shown].filter(isCut).length,
  };
}

function listChangedLines({ removed, added }: DiffStep): readonly RowLine[] {
  return [...removed, ...added];
}

/** Spends the lines on the changes of others first, and on comments and empty lines last. */
function chooseSteps(steps: readonly DiffStep[]): readonly DiffStep[] {
  const rank = (step: DiffStep): number =>
    (step.isTheirs ? 0 : 2) + Number(listChangedLines(step).every(({ text }) => isCommentOrEmpty(text)));
  const chosen: DiffStep[] = [];
  let lineCount = 0;
  for (const step of steps.toSorted((a, b) => rank(a) - rank(b))) {
    if (lineCount >= maxChangedLines) break;
    lineCount += listChangedLines(step).length;
    chosen.push(step);
  }
  return chosen;
}

function findOtherSide(line: RowLine, { removed, added }: DiffStep): RowLine | undefined {
  return line.sign === "-" ? added[removed.indexOf(line)] : removed[added.indexOf(line)];
}

/** Two sides that look alike get a remark, so that the reader does not search for the difference. */
function findRemark(line: RowLine, step: DiffStep): string | undefined {
  if (line.sign === "-") return step.isTheirs ? "theirs" : undefined;
  const other = findOtherSide(line, step);
  if (other === undefined) return step.isTheirs && line.sign === "+" ? "they removed it" : undefined;
  const print = ({ text }: RowLine): string =>
    replaceUnsafeCharacters(describeMaskedSecrets(text.replaceAll("\t", "  ").trimEnd()));
  if (print(line) !== print(other)) return undefined;
  return containsMaskToken(line.text) ? "changed" : "differs in invisible characters";
}

/** Keeps the line's key, and the words around its first difference from the other side. */
function cutLine(text: string, other: RowLine | undefined): string {
  const key = /^[^=:]{0,300}[=:] ?/.exec(text)?.[0] ?? "";
  const otherText = other && describeMaskedSecrets(other.text);
  const otherRest = otherText?.startsWith(key) ? otherText.slice(key.length) : undefined;
  return key + fitDiffText(text.slice(key.length), otherRest).text;
}

/** The line that ends a diff whose further lines are left out, if there are any. */
export function formatOmittedLines(omittedCount: number): readonly string[] {
  return omittedCount === 0 ? [] : [`… ${formatCount(omittedCount, "more line")}`];
}
