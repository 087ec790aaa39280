/**
 * Places the rows of lenses in a document. VS Code joins all lenses of a line, so a verdict above a contested line would
 * push that field's choices out of the window, as would a long verdict the next one.
 *
 * Invariants: no line has both a verdict and a field's choices, and a row with choices fits an editor of 80 columns.
 */

import type { CodeLens, Command, Position } from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { fitWords, maxLineLength } from "../../../shared/protocol/fitText.ts";

export interface LensCommand extends Command {
  readonly icon?: "error" | "warning" | "lightbulb" | undefined;
}

export interface LensRow {
  readonly position: Position;
  readonly commands: readonly LensCommand[];
}

/** A verdict that moves further is no longer seen together with its field. */
const maxMovedLines = 20;

const separatorLength = " | ".length;
/** A row's first title says what the others are about, so it is never cut to less than this. */
const minHeadingLength = 24;

const iconLength = 2;
const verdictSeparator = " · ";
/** A short remark, such as "not saved", stays with the verdict before it. */
const verdictBoundary = / · (?=[^·]{16})/;

export function measureRow(commands: readonly LensCommand[]): number {
  const measure = ({ title, icon }: LensCommand): number => title.length + (icon === undefined ? 0 : iconLength);
  return commands.reduce((length, command) => length + measure(command) + separatorLength, -separatorLength);
}

/**
 * Moves the last verdicts of a long row, and its steps, to a second row, which `placeRows` puts on a free line. A
 * sentence is never split, since its halves would stand above different lines.
 */
function splitLongRow(row: LensRow): readonly LensRow[] {
  const { position, commands } = row;
  const [heading, ...steps] = commands;
  if (heading === undefined || measureRow(commands) <= maxLineLength) return [row];
  const verdicts = heading.title.split(verdictBoundary);
  const joinFirst = (count: number): LensCommand => ({
    ...heading,
    title: verdicts.slice(0, count).join(verdictSeparator),
  });
  const count =
    1 +
    Math.max(
      0,
      verdicts.findLastIndex((_, index) => measureRow([joinFirst(index + 1)]) <= maxLineLength),
    );
  const rest = verdicts.slice(count).join(verdictSeparator);
  const second = [...(rest === "" ? [] : [{ ...heading, icon: undefined, title: rest }]), ...steps];
  return [{ position, commands: [joinFirst(count)] }, ...(second.length === 0 ? [] : [{ position, commands: second }])];
}

/** Cuts the first title of a row where it would push out the others. Its tooltip then has the whole text. */
function cutHeading(commands: readonly LensCommand[]): readonly LensCommand[] {
  const [heading, ...others] = commands;
  const excess = measureRow(commands) - maxLineLength;
  if (heading === undefined || others.length === 0 || excess <= 0) return commands;
  const title = fitWords(heading.title, Math.max(minHeadingLength, heading.title.length - excess));
  return [{ ...heading, title, tooltip: heading.title }, ...others];
}

function toCommand({ icon, ...command }: LensCommand): Command {
  return icon === undefined ? command : { ...command, title: `$(${icon}) ${command.title}` };
}

/**
 * A verdict moves out of a field's way, and off a line that other verdicts have filled. Where it cannot, the field is
 * left with its hover and quick fixes.
 */
export function placeRows(
  document: TextDocument,
  verdictRows: readonly LensRow[],
  fieldRows: readonly LensRow[],
): CodeLens[] {
  const fieldLines = new Set(fieldRows.map(({ position }) => position.line));
  const takenLines = new Set([...fieldLines, ...verdictRows.map(({ position }) => position.line)]);
  const commandsByLine = new Map<number, readonly LensCommand[]>();
  const placedVerdicts = verdictRows.flatMap(splitLongRow).map((row) => {
    const ownLine = row.position.line;
    const joined = [...(commandsByLine.get(ownLine) ?? []), ...row.commands];
    const isCrowded = commandsByLine.has(ownLine) && measureRow(joined) > maxLineLength;
    const line = fieldLines.has(ownLine) || isCrowded ? findFreeLine(document, ownLine, takenLines) : undefined;
    if (line === undefined) commandsByLine.set(ownLine, joined);
    else takenLines.add(line);
    return line === undefined ? row : { ...row, position: { line, character: 0 } };
  });
  const verdictLines = new Set(placedVerdicts.map(({ position }) => position.line));
  return [...placedVerdicts, ...fieldRows.filter(({ position }) => !verdictLines.has(position.line))].flatMap(
    ({ position, commands }) =>
      cutHeading(commands).map((command) => ({
        range: { start: position, end: position },
        command: toCommand(command),
      })),
  );
}

/**
 * Finds a line below `start`, in the same YAML document. A top-level key is preferred: a verdict above a nested key
 * would seem to be about that key, and one above an empty line about the line before.
 */
function findFreeLine(document: TextDocument, start: number, takenLines: ReadonlySet<number>): number | undefined {
  let nestedLine: number | undefined;
  for (let line = start + 1; line < Math.min(document.lineCount, start + maxMovedLines); line++) {
    const beginning = document.getText({ start: { line, character: 0 }, end: { line, character: 3 } });
    if (beginning === "---") break;
    if (takenLines.has(line)) continue;
    if (/^[^\s-]/.test(beginning)) return line;
    nestedLine ??= line;
  }
  return nestedLine;
}
