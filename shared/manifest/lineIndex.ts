import { binarySearch } from "../util/collections.ts";
/**
 * A zero-based line and column. Columns count UTF-16 code units, as in JavaScript and LSP. Lines end with LF, CRLF or a
 * lone CR. Offsets outside the text are clamped.
 */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** Converts between offsets and positions in O(log lines). Build it once per text. */
export interface LineIndex {
  readonly lineCount: number;
  positionAt(offset: number): Position;
  offsetAt(position: Position): number;
  /** A line's text without its line break. */
  lineText(line: number): string;
}

export function createLineIndex(text: string): LineIndex {
  const lineStartOffsets = findLineStarts(text);
  const getLineEnd = (line: number): number => {
    let end = lineStartOffsets[line + 1] ?? text.length;
    if (line + 1 < lineStartOffsets.length && text[end - 1] === "\n") end--;
    if (line + 1 < lineStartOffsets.length && text[end - 1] === "\r" && end > (lineStartOffsets[line] ?? 0)) end--;
    return end;
  };
  return {
    lineCount: lineStartOffsets.length,
    positionAt: (offset) => {
      const clampedOffset = Math.min(Math.max(offset, 0), text.length);
      const line =
        binarySearch(1, lineStartOffsets.length, (index) => (lineStartOffsets[index] ?? 0) > clampedOffset) - 1;
      return { line, column: clampedOffset - (lineStartOffsets[line] ?? 0) };
    },
    offsetAt: ({ line, column }) => {
      if (line < 0) return 0;
      const start = lineStartOffsets[line];
      return start === undefined ? text.length : Math.min(start + Math.max(column, 0), getLineEnd(line));
    },
    lineText: (line) =>
      lineStartOffsets[line] === undefined ? "" : text.slice(lineStartOffsets[line], getLineEnd(line)),
  };
}

/** The start of the line that contains an offset. For many lookups, use `createLineIndex`. */
export function startOfLine(text: string, offset: number): number {
  let position = offset;
  while (position > 0 && !isLineBreak(text.charCodeAt(position - 1))) position--;
  return position;
}

/** Where the line of an offset ends, before its line break. */
export function endOfLine(text: string, offset: number): number {
  let position = offset;
  while (position < text.length && !isLineBreak(text.charCodeAt(position))) position++;
  return position;
}

function isLineBreak(code: number): boolean {
  return code === 10 || code === 13;
}

function findLineStarts(text: string): number[] {
  const starts = [0];
  for (let offset = 0; offset < text.length; offset++) {
    const charCode = text.charCodeAt(offset);
    if (charCode === 13 && text.charCodeAt(offset + 1) === 10) offset++;
    if (isLineBreak(charCode)) starts.push(offset + 1);
  }
  return starts;
}

export function findNextLineStart(text: string, offset: number): number {
  const end = Math.min(endOfLine(text, offset), text.length);
  return end === text.length ? end : end + (text.startsWith("\r\n", end) ? 2 : 1);
}
