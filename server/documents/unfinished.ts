/**
 * Chooses the text to analyze while a document is half typed: the last valid text plus later edits elsewhere or, if the document
 * never parsed, the text without its invalid lines. The rest of the document keeps its findings, and a field that is being typed
 * does not count as removed.
 */

import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { isList, isMap } from "../../shared/fieldpath/value.ts";
import { editBetween } from "../../shared/manifest/applyEdits.ts";
import { locate } from "../../shared/manifest/locate.ts";
import type { Range } from "../../shared/manifest/model.ts";
import { recover } from "../../shared/manifest/recover.ts";
import type { Finding } from "../../shared/ownership/finding.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import { duplicateItem } from "../rules/duplicateItem.ts";
import { invalidField } from "../rules/invalidField.ts";
import { missingMergeKey } from "../rules/missingMergeKey.ts";
import { yamlProblem } from "../rules/textProblems.ts";
import { unknownField } from "../rules/unknownField.ts";
import { wrongType } from "../rules/wrongType.ts";
import type { LastValidParse, YamlDocument } from "./openFile.ts";

/** Maps a range in the last valid parse to the current text. */
export function mapRangeToCurrentText(lastValidParse: LastValidParse | null | undefined, { start, end }: Range): Range {
  if (lastValidParse == null) return { start, end };
  const { unfinished, readEnd } = lastValidParse;
  const toCurrentOffset = (offset: number): number =>
    offset >= readEnd ? offset - readEnd + unfinished.end : Math.min(offset, unfinished.end);
  return { start: toCurrentOffset(start), end: toCurrentOffset(end) };
}

/** Maps an offset in the current text to the last valid parse. */
export function mapOffsetToLastParse(lastValidParse: LastValidParse | null | undefined, offset: number): number {
  if (lastValidParse == null) return offset;
  const { unfinished, readEnd } = lastValidParse;
  return offset >= unfinished.end ? offset - unfinished.end + readEnd : Math.min(offset, readEnd);
}

/** Whether error recovery dropped part of the document. */
export function isReadWithGaps({ lastValidParse }: YamlDocument): boolean {
  return lastValidParse?.part.gaps !== undefined;
}

/** `before`: the document before the edit. `hasObjects`: whether a document parses and contains objects. */
export function updateLastValidParse(
  before: YamlDocument,
  part: YamlDocument,
  hasObjects: (part: YamlDocument) => boolean,
): LastValidParse {
  const edit = findTypedSpan(before.text, part.text);
  const previous = before.lastValidParse;
  if (previous == null) return { part: before, unfinished: edit, readEnd: edit.endBefore };
  const growth = edit.end - edit.endBefore;
  const [isAbove, isBelow] = [edit.endBefore < previous.unfinished.start, edit.start > previous.unfinished.end];
  if (isAbove || isBelow) {
    const { text } = previous.part;
    const inserted = part.text.slice(edit.start, edit.end);
    const edited =
      text.slice(0, mapOffsetToLastParse(previous, edit.start)) + inserted + text.slice(mapOffsetToLastParse(previous, edit.endBefore));
    const next: YamlDocument = { text: edited, start: part.start, edited: true, lastValidParse: null };
    const shift = isAbove ? growth : 0;
    const typed = { start: previous.unfinished.start + shift, end: previous.unfinished.end + shift };
    if (hasObjects(next)) return { part: next, unfinished: typed, readEnd: previous.readEnd + shift };
  }
  const end = Math.max(previous.unfinished.end, edit.endBefore);
  const typed = { start: Math.min(previous.unfinished.start, edit.start), end: end + growth };
  return { part: previous.part, unfinished: typed, readEnd: mapOffsetToLastParse(previous, end) };
}

/** Recovers the valid part of a document that has never parsed. */
export function recoverValidPart({ text, start }: YamlDocument): LastValidParse | undefined {
  const recovered = recover(text);
  // If the namespace line was dropped, the remainder could identify a different object.
  if (recovered === undefined || recovered.gaps.some((gap) => namespaceLine.test(sliceFromLineStart(text, gap)))) return undefined;
  const emptyRange = { start: text.length, end: text.length };
  const part: YamlDocument = { text: recovered.text, start, edited: true, lastValidParse: null, gaps: recovered.gaps };
  return { part, unfinished: emptyRange, readEnd: text.length };
}

/** Returns the line on which the last edit ended. */
export function findLastEditedLine(before: YamlDocument, { text }: YamlDocument): Range {
  let { start, end, endBefore } = findTypedSpan(before.text, text);
  // The diff is ambiguous: a new line may have been inserted before or after the next line's indentation.
  for (; endBefore === start && start > 0 && start < end && text[start - 1] === text[end - 1]; endBefore = --start) end--;
  end = start + text.slice(start, end).trimEnd().length;
  end = text.slice(0, end + text.slice(end).search(/\r?\n|$/)).trimEnd().length;
  return { start: text.lastIndexOf("\n", end - 1) + 1, end };
}

/** Whether a line ends with a key or dash that has no value yet. */
export function awaitsValue({ text }: YamlDocument, { start, end }: Range): boolean {
  const [, indentation = "", key] = /^([ -]*)(-|[^\s"'#:-][^"'#:]*:)$/.exec(text.slice(start, end)) ?? [];
  if (key === undefined) return false;
  const next = end + text.slice(end).search(/\S|$/);
  const column = next - text.lastIndexOf("\n", next) - 1;
  const isValue = column > indentation.length || (column === indentation.length && key !== "-" && text[next] === "-");
  return next === text.length || !isValue;
}

/** Whether a finding reports malformed input, as any half-typed word would trigger. */
export function isMalformedInputFinding({ code }: Pick<Finding, "code">): boolean {
  return malformedInputRules.some((rule) => rule.code === code);
}

const malformedInputRules = [wrongType, yamlProblem, unknownField, invalidField, duplicateItem, missingMergeKey];

/** Whether a finding is still valid although error recovery dropped part of its document. */
export function holdsDespiteGaps(snapshot: Snapshot, finding: Finding, gaps: readonly Range[]): boolean {
  return !isMalformedInputFinding(finding) && !mayBeIncomplete(snapshot, finding.path, gaps);
}

/** Whether a field is absent or may be incomplete after error recovery. */
function mayBeIncomplete(snapshot: Snapshot, path: FieldPath, gaps: readonly Range[]): boolean {
  const { document, object, kind } = snapshot;
  if (path.length === 0) return gaps.length > 0;
  // A finding on a list item may depend on the other items.
  if (path.at(-1)?.kind !== "field" && mayBeIncomplete(snapshot, path.slice(0, -1), gaps)) return true;
  const locations = locate(object, path, kind.type);
  const value = valueAtPath(object.value, path, kind.type) ?? null;
  const isScalar = value !== null && !isMap(value) && !isList(value);
  return (
    locations.length === 0 ||
    locations.some(({ entry: { start, end } }) => {
      const reach = isScalar ? end : end + document.text.slice(end).search(/\S|$/);
      return gaps.some((gap) => gap.start < reach && gap.end > start);
    })
  );
}

const namespaceLine = /^[ \t]*(?:(?:n|na|nam|name|names[a-z]*)[ \t\r]*$|["']?namespace\b)/m;

/** Returns a range's text, extended back to the start of its first line. */
function sliceFromLineStart(text: string, { start, end }: Range): string {
  return text.slice(text.lastIndexOf("\n", start - 1) + 1, end);
}

interface Edit extends Range {
  readonly endBefore: number;
}

/** Returns the difference between two texts as a single span. */
function findTypedSpan(before: string, after: string): Edit {
  const { range, newText } = editBetween(before, after);
  return { start: range.start, end: range.start + newText.length, endBefore: range.end };
}
