/**
 * A zero-based line and column. Columns count UTF-16 code units, as in JavaScript and LSP. Lines end with LF, CRLF or a lone CR. Offsets
 * outside the text are clamped.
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
  const starts = lineStarts(text);
  const getLineEnd = (line: number): number => {
    let end = starts[line + 1] ?? text.length;
    if (line + 1 < starts.length && text[end - 1] === "\n") end--;
    if (line + 1 < starts.length && text[end - 1] === "\r" && end > (starts[line] ?? 0)) end--;
    return end;
  };
  return {
    lineCount: starts.length,
    positionAt: (offset) => {
      const at = Math.min(Math.max(offset, 0), text.length);
      const line = lastAtOrBefore(starts, at);
      return { line, column: at - (starts[line] ?? 0) };
    },
    offsetAt: ({ line, column }) => {
      if (line < 0) return 0;
      const start = starts[line];
      return start === undefined ? text.length : Math.min(start + Math.max(column, 0), getLineEnd(line));
    },
    lineText: (line) => (starts[line] === undefined ? "" : text.slice(starts[line], getLineEnd(line))),
  };
}

/** The start of the line that contains an offset. For many lookups, use `createLineIndex`. */
export function startOfLine(text: string, offset: number): number {
  let at = offset;
  while (at > 0 && !isLineBreak(text.charCodeAt(at - 1))) at--;
  return at;
}

/** Where the line of an offset ends, before its line break. */
export function endOfLine(text: string, offset: number): number {
  let at = offset;
  while (at < text.length && !isLineBreak(text.charCodeAt(at))) at++;
  return at;
}

function isLineBreak(code: number): boolean {
  return code === 10 || code === 13;
}

function lineStarts(text: string): number[] {
  const starts = [0];
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit === 13 && text.charCodeAt(at + 1) === 10) at++;
    if (isLineBreak(unit)) starts.push(at + 1);
  }
  return starts;
}

function lastAtOrBefore(starts: readonly number[], offset: number): number {
  let low = 0;
  let high = starts.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if ((starts[middle] ?? 0) <= offset) low = middle;
    else high = middle - 1;
  }
  return low;
}
