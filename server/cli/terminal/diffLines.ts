/** Prints a contested field's lines, marked theirs and mine. */

import { type DiffLine, type FieldDiff, formatDiffLinePrefix } from "../../../shared/fieldDiff.ts";
import type { Intent } from "../../../shared/intents.ts";
import { formatCount } from "../../../shared/util/text.ts";
import { sanitizeLine } from "./printable.ts";
import { styleText } from "./styles.ts";

interface DiffLineOptions {
  readonly useColor: boolean;
  readonly indent?: string;
  /** The lines that this choice discards are marked. */
  readonly chosen?: Intent | undefined;
}

const colorsBySide = { theirs: "blue", mine: "green" } as const;

const sideWidth = "theirs  ".length;

/** The lines are sanitized, and may have colours. */
export function formatDiffLines(diff: FieldDiff | undefined, options: DiffLineOptions): readonly string[] {
  if (diff === undefined) return [];
  const { indent = "  " } = options;
  const shownLines = (["theirs", "mine"] as const).flatMap((side) => diff.lines.filter((line) => line.side === side));
  const { omittedCount } = diff;
  const rest = omittedCount === 0 ? [] : [`${" ".repeat(sideWidth)}and ${formatCount(omittedCount, "more line")}`];
  return [...shownLines.flatMap((line) => formatLineOrBlock(line, options)), ...rest].map((line) => indent + line);
}

function formatLineOrBlock(line: DiffLine, options: DiffLineOptions): readonly string[] {
  const { blockLines, label, side } = line;
  if (blockLines === undefined) return [formatLine(line, options)];
  const [text = "", ...rest] = label === undefined ? blockLines : [`${label}:`, ...blockLines.map((one) => `  ${one}`)];
  const firstLine = { ...line, label: undefined, text };
  const indentation = " ".repeat(sideWidth + formatDiffLinePrefix(firstLine).length);
  const paint = (one: string): string => (options.useColor ? styleText(colorsBySide[side], one) : one);
  return [formatLine(firstLine, options), ...rest.map((one) => paint(sanitizeLine(indentation + one)))];
}

function formatLine(line: DiffLine, { useColor, chosen }: DiffLineOptions): string {
  const prefix = line.side.padEnd(sideWidth) + formatDiffLinePrefix(line);
  const text = sanitizeLine(prefix + line.text);
  const remark = chosen !== undefined && line.lostBy.includes(chosen) ? "  (discarded)" : "";
  if (!useColor) return text + remark;
  const start = prefix.length + (line.highlight?.start ?? 0);
  const end = prefix.length + (line.highlight?.end ?? 0);
  const highlighted = text.slice(0, start) + styleText("bold", text.slice(start, end)) + text.slice(end);
  return styleText(colorsBySide[line.side], highlighted) + remark;
}
