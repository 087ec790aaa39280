/** Computes the fixed side of a preview. */

interface OffsetEdit {
  readonly start: number;
  readonly end: number;
  readonly newText: string;
}

/** Applies edits that do not overlap. Like the editor, which writes them, it accepts them in any order. */
export function applyOffsetEdits(text: string, edits: readonly OffsetEdit[]): string {
  let [fixedText, offset] = ["", 0];
  for (const { start, end, newText } of [...edits].sort((a, b) => a.start - b.start || a.end - b.end)) {
    fixedText += text.slice(offset, start) + newText;
    offset = end;
  }
  return fixedText + text.slice(offset);
}
