import type { TextEdit } from "./model.ts";

/** Edits in text order. An insertion comes before a replacement that starts at the same offset. */
export function sortEdits(edits: readonly TextEdit[]): readonly TextEdit[] {
  return edits.toSorted((a, b) => a.range.start - b.range.start || a.range.end - b.range.end);
}

/** Applies non-overlapping edits to a text. */
export function applyEdits(text: string, edits: readonly TextEdit[]): string {
  let result = "";
  let copiedUpTo = 0;
  for (const { range, newText } of sortEdits(edits)) {
    result += text.slice(copiedUpTo, range.start) + newText;
    copiedUpTo = range.end;
  }
  return result + text.slice(copiedUpTo);
}

/** The one edit that spans all differences between two texts. */
export function computeSpanningEdit(oldText: string, editedText: string): TextEdit {
  const shorterLength = Math.min(oldText.length, editedText.length);
  let start = 0;
  while (start < shorterLength && oldText.charCodeAt(start) === editedText.charCodeAt(start)) start++;
  let commonSuffixLength = 0;
  while (
    commonSuffixLength < shorterLength - start &&
    oldText.charCodeAt(oldText.length - 1 - commonSuffixLength) ===
      editedText.charCodeAt(editedText.length - 1 - commonSuffixLength)
  )
    commonSuffixLength++;
  return {
    range: { start, end: oldText.length - commonSuffixLength },
    newText: editedText.slice(start, editedText.length - commonSuffixLength),
  };
}
