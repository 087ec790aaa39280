/** Ranges of offsets in a text. Both ends count as inside, as they do for a cursor. */
import type { Range, TextEdit } from "./model.ts";

export function containsOffset({ start, end }: Range, offset: number): boolean {
  return start <= offset && offset <= end;
}

export function shiftEdits(edits: readonly TextEdit[], delta: number): readonly TextEdit[] {
  return edits.map(({ range, newText }) => ({ range: shiftRange(range, delta), newText }));
}

export function clipToFirstLine(text: string, { start, end }: Range): Range {
  const lineEnd = text.slice(start, end).search(/[\r\n]/);
  return { start, end: lineEnd < 0 ? end : start + lineEnd };
}

export function shiftRange({ start, end }: Range, delta: number): Range {
  return { start: start + delta, end: end + delta };
}

export function rangesTouch(a: Range, b: Range): boolean {
  return a.start <= b.end && b.start <= a.end;
}
