/** Prints a compiler-style code frame: the finding's line, underlined, with context lines. */
import type { LineIndex } from "../../shared/manifest/lineIndex.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { countColumns, sanitizeLine } from "./printable.ts";

export interface FrameStyle {
  gutter(text: string): string;
  squiggle(text: string): string;
}

/** Longer lines are cut to this many UTF-16 units, around the squiggle. */
const maxWidth = 120;

/** The frame's lines; a range over several lines is marked on its first. */
export function formatCodeFrame(lines: LineIndex, range: Range, style: FrameStyle): string[] {
  const start = lines.positionAt(range.start);
  const end = lines.positionAt(range.end);
  const first = Math.max(start.line - 1, 0);
  const last = Math.min(start.line + 1, lines.lineCount - 1);
  const numberWidth = String(last + 1).length;
  const gutter = (number: string, marker: string): string => style.gutter(`${marker} ${number.padStart(numberWidth)} |`);

  const frame: string[] = [];
  for (let line = first; line <= last; line++) {
    const text = lines.lineText(line);
    if (line !== start.line) {
      // Skip blank context lines.
      if (text.trim() !== "") frame.push(`${gutter(String(line + 1), " ")} ${sanitizeLine(sliceByCodePoints(text, 0, maxWidth))}`);
      continue;
    }
    const to = end.line === start.line ? end.column : text.length;
    const from = text.length <= maxWidth ? 0 : Math.max(0, Math.min(start.column - 40, text.length - maxWidth));
    const before = sanitizeLine(sliceByCodePoints(text, from, start.column));
    const marked = sanitizeLine(sliceByCodePoints(text, start.column, Math.min(to, from + maxWidth)));
    const lead = from > 0 ? "…" : "";
    const trail = from + maxWidth < text.length ? "…" : "";
    frame.push(`${gutter(String(line + 1), ">")} ${lead}${sanitizeLine(sliceByCodePoints(text, from, from + maxWidth))}${trail}`);
    frame.push(
      `${gutter("", " ")} ${" ".repeat(countColumns(lead + before))}${style.squiggle("^".repeat(Math.max(countColumns(marked), 1)))}`,
    );
  }
  return frame;
}

/** `slice` that never splits a character outside the BMP in two. */
function sliceByCodePoints(text: string, from: number, to: number): string {
  const inPair = (at: number): boolean => /^[\ud800-\udbff][\udc00-\udfff]$/.test(text.slice(at - 1, at + 1));
  return text.slice(inPair(from) ? from + 1 : from, inPair(to) ? to - 1 : to);
}
