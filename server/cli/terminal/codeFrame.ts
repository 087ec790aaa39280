/** Prints a compiler-style code frame: the finding's line, underlined, with context lines. */
import type { LineIndex } from "../../../shared/manifest/lineIndex.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { countColumns, sanitizeLine } from "./printable.ts";

export interface CodeFrameStyle {
  gutter(text: string): string;
  squiggle(text: string): string;
}

/** Longer lines are cut to this many UTF-16 units, around the squiggle. */
const maxWidth = 120;

/**
 * Returns the lines of a code frame. A multi-line range is underlined only on its first line. A blank or hidden line
 * gets no frame.
 */
export function formatCodeFrame(lines: LineIndex, range: Range, style: CodeFrameStyle): string[] {
  const start = lines.positionAt(range.start);
  if (lines.lineText(start.line).trim() === "") return [];
  const end = lines.positionAt(range.end);
  const firstLine = Math.max(start.line - 1, 0);
  const lastLine = Math.min(start.line + 1, lines.lineCount - 1);
  const numberWidth = String(lastLine + 1).length;
  const formatGutter = (lineNumber: string, marker: string): string =>
    style.gutter(`${marker} ${lineNumber.padStart(numberWidth)} |`);

  const frame: string[] = [];
  for (let line = firstLine; line <= lastLine; line++) {
    const text = lines.lineText(line);
    if (line !== start.line) {
      // Skip blank context lines.
      if (text.trim() !== "")
        frame.push(`${formatGutter(String(line + 1), " ")} ${sanitizeLine(sliceByCodePoints(text, 0, maxWidth))}`);
      continue;
    }
    const underlineEnd = end.line === start.line ? end.column : text.length;
    const windowStart = text.length <= maxWidth ? 0 : Math.max(0, Math.min(start.column - 40, text.length - maxWidth));
    const textBefore = sanitizeLine(sliceByCodePoints(text, windowStart, start.column));
    const underlinedText = sanitizeLine(
      sliceByCodePoints(text, start.column, Math.min(underlineEnd, windowStart + maxWidth)),
    );
    const leadingEllipsis = windowStart > 0 ? "…" : "";
    const trailingEllipsis = windowStart + maxWidth < text.length ? "…" : "";
    frame.push(
      `${formatGutter(String(line + 1), ">")} ${leadingEllipsis}${sanitizeLine(sliceByCodePoints(text, windowStart, windowStart + maxWidth))}${trailingEllipsis}`,
    );
    frame.push(
      `${formatGutter("", " ")} ${" ".repeat(countColumns(leadingEllipsis + textBefore))}${style.squiggle("^".repeat(Math.max(countColumns(underlinedText), 1)))}`,
    );
  }
  return frame;
}

/** `slice` that never splits a character outside the BMP in two. */
function sliceByCodePoints(text: string, from: number, to: number): string {
  const splitsSurrogatePair = (index: number): boolean =>
    /^[\ud800-\udbff][\udc00-\udfff]$/.test(text.slice(index - 1, index + 1));
  return text.slice(splitsSurrogatePair(from) ? from + 1 : from, splitsSurrogatePair(to) ? to - 1 : to);
}
