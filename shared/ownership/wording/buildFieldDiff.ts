/** Turns the hunks of a contested field into the lines that every surface shows. */

import type { DiffLine, FieldDiff } from "../../fieldDiff.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { isList, type Value, valueAt } from "../../fieldpath/value.ts";
import type { Hunk } from "../../hunks/hunks.ts";
import { isMultiLineText } from "../../hunks/lines.ts";
import type { Intent } from "../../intents.ts";
import { containsMaskToken } from "../../masking/tokens.ts";
import { fitDiffText, formatDiffLabel, printBlockValue, printFlowValue, splitTextLines } from "./diffText.ts";
import { getItemDisplayName } from "./hunkText.ts";
import { printRoute } from "./routeText.ts";
import { formatShortPathElement, shortenFieldPath } from "./words.ts";

type Side = DiffLine["side"];

const maxPlaceLength = 48;
const lastStepCount = 3;

/**
 * Builds the lines for hunks whose paths start at the object. Labels start below `root`, which is the field that the
 * surface has already named.
 *
 * If each side made changes of its own, a change is shown only on the side that made it. Otherwise a changed value is
 * shown on both sides.
 */
export function buildFieldDiff(hunks: readonly Hunk[], root: FieldPath, maxLinesPerSide = 4): FieldDiff {
  const authors = new Set(hunks.map(({ changedBy }) => changedBy));
  const showsOnlyAuthor = authors.has("me") && authors.has("them");
  const lines: DiffLine[] = [];
  let omittedCount = 0;
  for (const side of ["theirs", "mine"] as const) {
    const maxLength = lines.length + maxLinesPerSide;
    for (const [hunkIndex, hunk] of hunks.entries()) {
      const change = findChange(hunk, side, showsOnlyAuthor);
      if (change === undefined) continue;
      const shownSide = change === "removed" ? getOtherSide(side) : side;
      const texts = printSide(hunk, shownSide);
      const shownTexts = texts.slice(0, maxLength - lines.length);
      omittedCount += texts.length - shownTexts.length;
      if (shownTexts.length === 0) continue;
      const otherTexts = change === "changed" ? printSide(hunk, getOtherSide(side)) : [];
      const blockLines = change === "changed" ? undefined : printBlockValue(getValue(hunk, shownSide));
      const shared = {
        ...(blockLines && { blockLines }),
        side,
        change,
        label: formatLabel(hunk, root),
        itemName: nameItem(hunk),
        lostBy: listDiscardingIntents(hunk, side, change),
        hunkIndex,
      };
      for (const [index, text] of shownTexts.entries())
        lines.push({ ...shared, ...fitText(hunk, text, otherTexts[index]), textLine: findTextLine(hunk, index) });
    }
  }
  return { lines, omittedCount };
}

/** The path in the file that a hunk belongs to: its own, or its parent's if the file lacks the value or item. */
export function getHunkPathInFile({ kind, path, file }: Hunk): FieldPath {
  return file === undefined && kind !== "lines" ? path.slice(0, -1) : path;
}

function getOtherSide(side: Side): Side {
  return side === "mine" ? "theirs" : "mine";
}

function getValue({ file, live }: Hunk, side: Side): Value | undefined {
  return side === "mine" ? file : live;
}

function isAuthor({ changedBy }: Hunk, side: Side): boolean {
  return changedBy === (side === "mine" ? "me" : "them");
}

/** Undefined if the hunk has no line on this side. */
function findChange(hunk: Hunk, side: Side, showsOnlyAuthor: boolean): DiffLine["change"] | undefined {
  const otherSide = getOtherSide(side);
  if (getValue(hunk, side) === undefined) return isAuthor(hunk, side) ? "removed" : undefined;
  if (getValue(hunk, otherSide) === undefined) return isAuthor(hunk, otherSide) ? undefined : "added";
  return showsOnlyAuthor && isAuthor(hunk, otherSide) ? undefined : "changed";
}

function printSide(hunk: Hunk, side: Side): readonly string[] {
  const value = getValue(hunk, side) ?? null;
  if (hunk.kind === "order" && isList(value))
    return [printFlowValue(value.map((item) => getItemDisplayName(item, value)))];
  if (typeof value !== "string" || (hunk.kind !== "lines" && !isMultiLineText(value))) return [printFlowValue(value)];
  return splitTextLines(value).map((line) => line.trim() || "(empty line)");
}

/** Two sides that print alike get a remark, so that the reader does not search for the difference. */
function fitText(hunk: Hunk, text: string, otherText: string | undefined): Pick<DiffLine, "text" | "highlight"> {
  const { file, live } = hunk;
  if ([file, live].some((value) => typeof value === "string" && containsMaskToken(value)))
    return fitDiffText(text, undefined);
  const fitted = fitDiffText(text, otherText);
  const differsInWhitespace =
    text === otherText &&
    typeof file === "string" &&
    typeof live === "string" &&
    file.replace(/\s/g, "") === live.replace(/\s/g, "");
  return differsInWhitespace ? { text: `${fitted.text} (whitespace differs)` } : fitted;
}

function formatLabel({ kind, path, items }: Hunk, root: FieldPath): string | undefined {
  const isRoute = kind === "item" && printRoute(items.at(-1)) !== undefined;
  const host = isRoute ? valueAt(items.at(-2), "host") : undefined;
  if (typeof host === "string") return formatDiffLabel(host);
  const itemsByPosition = new Map<number, Value | undefined>(
    [...path.keys()]
      .filter((position) => path[position]?.kind === "index")
      .reverse()
      .map((position, fromEnd) => [position, items.at(-1 - fromEnd)]),
  );
  const end = kind === "item" ? path.length - 1 : path.length;
  const start = root.length > 0 ? root.length : end - shortenFieldPath(path.slice(0, end)).length;
  const steps = path.slice(start, end).map((step, index) => {
    const item = itemsByPosition.get(start + index);
    if (item === undefined) return formatShortPathElement(step);
    // A scalar item, such as a flag, is its own name.
    return typeof item === "object" ? `[${getItemDisplayName(item)}]` : "";
  });
  const place = joinSteps(steps);
  const label = kind === "order" ? `${place} order`.trim() : place;
  return label === "" ? undefined : formatDiffLabel(label);
}

/** A long place keeps its first step and its last ones. */
function joinSteps([first = "", ...rest]: readonly string[]): string {
  const join = (steps: readonly string[]): string => steps.join("").replace(/^\./, "");
  const whole = join([first, ...rest]);
  if (whole.length <= maxPlaceLength || rest.length <= lastStepCount) return whole;
  return `${join([first])}…${join(rest.slice(-lastStepCount))}`;
}

function nameItem({ kind, items }: Hunk): string | undefined {
  const item = items.at(-1);
  return kind === "item" && item !== undefined ? formatDiffLabel(getItemDisplayName(item)) : undefined;
}

function listDiscardingIntents(hunk: Hunk, side: Side, change: DiffLine["change"]): readonly Intent[] {
  const intents: readonly Intent[] = side === "mine" ? ["take-theirs", "leave"] : ["keep-mine", "take-over"];
  return change === "changed" && isAuthor(hunk, getOtherSide(side)) ? [...intents, "merge"] : intents;
}

/** Lines that only the live text has belong to the file's line before them. */
function findTextLine({ line, file }: Hunk, index: number): number | undefined {
  if (line === undefined) return undefined;
  if (typeof file !== "string") return Math.max(1, line.file - 1);
  return line.file + Math.min(index, splitTextLines(file).length - 1);
}
