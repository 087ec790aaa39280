/** Finds the edits between two texts. */
import { diffLines } from "diff";
import { computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import { shiftEdits, type TextEdit } from "../../../shared/manifest/model.ts";

/** Limits the line diff, whose time is quadratic. Beyond this limit, one edit spans all changes. */
const maxChangedLines = 2_000;

/**
 * Computes one edit per changed place. A single edit that spans all changes would repeat the unchanged lines between
 * them, which may hold a Secret's value.
 */
export function computeTextEdits(oldText: string, editedText: string): readonly TextEdit[] {
  const changes = diffLines(oldText, editedText, { maxEditLength: maxChangedLines });
  if (changes === undefined) return [computeSpanningEdit(oldText, editedText)];
  const edits: TextEdit[] = [];
  let offset = 0;
  for (const [index, { added, removed, value }] of changes.entries()) {
    const next = changes[index + 1];
    if (removed) edits.push(...shiftEdits(narrowReplacement(value, next?.added ? next.value : ""), offset));
    else if (added && !changes[index - 1]?.removed)
      edits.push({ range: { start: offset, end: offset }, newText: value });
    if (!added) offset += value.length;
  }
  return edits;
}

/**
 * Narrows a replacement to the text that differs. If the new text is the old text with some parts deleted, as when keys
 * are removed from `{a: 1, b: 2, c: 3}`, returns one deletion per part. That way no edit repeats the unchanged text
 * between the parts.
 */
function narrowReplacement(oldText: string, newText: string): readonly TextEdit[] {
  const edit = computeSpanningEdit(oldText, newText);
  const removals: TextEdit[] = [];
  let offset = edit.range.start;
  for (const character of edit.newText) {
    const position = oldText.indexOf(character, offset);
    if (position < 0 || position + character.length > edit.range.end) return [edit];
    if (position > offset) removals.push({ range: { start: offset, end: position }, newText: "" });
    offset = position + character.length;
  }
  return offset < edit.range.end
    ? [...removals, { range: { start: offset, end: edit.range.end }, newText: "" }]
    : removals;
}
