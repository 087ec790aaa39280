/**
 * What is read in place of a document that somebody is typing in: the text as it would be without what is not finished. That is the last
 * text that could be read, with all that was edited elsewhere since; of a document that never could be read, what is left without the
 * lines that are wrong. So the rest keeps its answers, and nothing counts as removed that is only being written.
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

/** The place of something that is read, in the text as it is. */
export function rangeInEditor(lastValidParse: LastValidParse | null | undefined, { start, end }: Range): Range {
  if (lastValidParse == null) return { start, end };
  const { typed, readEnd } = lastValidParse;
  const toTyped = (offset: number): number => (offset >= readEnd ? offset - readEnd + typed.end : Math.min(offset, typed.end));
  return { start: toTyped(start), end: toTyped(end) };
}

/** The offset that is read for one of the text as it is. */
export function offsetRead(lastValidParse: LastValidParse | null | undefined, offset: number): number {
  if (lastValidParse == null) return offset;
  const { typed, readEnd } = lastValidParse;
  return offset >= typed.end ? offset - typed.end + readEnd : Math.min(offset, readEnd);
}

/** Whether what is read of a document lacks something that stands in it. */
export function isReadWithGaps({ lastValidParse }: YamlDocument): boolean {
  return lastValidParse?.part.gaps !== undefined;
}

/** `before`: the document as it was before the edit. `holds`: whether a document can be read and has objects. */
export function lastValidParseAfter(before: YamlDocument, part: YamlDocument, holds: (part: YamlDocument) => boolean): LastValidParse {
  const edit = findTypedSpan(before.text, part.text);
  const known = before.lastValidParse;
  if (known == null) return { part: before, typed: edit, readEnd: edit.endBefore };
  const growth = edit.end - edit.endBefore;
  const [isAbove, isBelow] = [edit.endBefore < known.typed.start, edit.start > known.typed.end];
  if (isAbove || isBelow) {
    const { text } = known.part;
    const inserted = part.text.slice(edit.start, edit.end);
    const edited = text.slice(0, offsetRead(known, edit.start)) + inserted + text.slice(offsetRead(known, edit.endBefore));
    const next: YamlDocument = { text: edited, start: part.start, edited: true, lastValidParse: null };
    const by = isAbove ? growth : 0;
    const typed = { start: known.typed.start + by, end: known.typed.end + by };
    if (holds(next)) return { part: next, typed, readEnd: known.readEnd + by };
  }
  const end = Math.max(known.typed.end, edit.endBefore);
  const typed = { start: Math.min(known.typed.start, edit.start), end: end + growth };
  return { part: known.part, typed, readEnd: offsetRead(known, end) };
}

/** For a document that was never read before: what can be read of it. */
export function remainderOf({ text, start }: YamlDocument): LastValidParse | undefined {
  const recovered = recover(text);
  // Whose namespace may be missing is another object.
  if (recovered === undefined || recovered.gaps.some((gap) => namespaceLine.test(linesOf(text, gap)))) return undefined;
  const nothing = { start: text.length, end: text.length };
  const part: YamlDocument = { text: recovered.text, start, edited: true, lastValidParse: null, gaps: recovered.gaps };
  return { part, typed: nothing, readEnd: text.length };
}

/** The line that the last edit left off at. */
export function typedLine(before: YamlDocument, { text }: YamlDocument): Range {
  let { start, end, endBefore } = findTypedSpan(before.text, text);
  // A new line may have been written in front of the next one's indentation as well as behind it.
  for (; endBefore === start && start > 0 && start < end && text[start - 1] === text[end - 1]; endBefore = --start) end--;
  end = start + text.slice(start, end).trimEnd().length;
  end = text.slice(0, end + text.slice(end).search(/\r?\n|$/)).trimEnd().length;
  return { start: text.lastIndexOf("\n", end - 1) + 1, end };
}

/** Whether a line ends behind a key or dash whose value is still to come. */
export function awaitsValue({ text }: YamlDocument, { start, end }: Range): boolean {
  const [, indentation = "", key] = /^([ -]*)(-|[^\s"'#:-][^"'#:]*:)$/.exec(text.slice(start, end)) ?? [];
  if (key === undefined) return false;
  const next = end + text.slice(end).search(/\S|$/);
  const column = next - text.lastIndexOf("\n", next) - 1;
  const isValue = column > indentation.length || (column === indentation.length && key !== "-" && text[next] === "-");
  return next === text.length || !isValue;
}

/** Whether a finding says that something is written wrongly: half a word always is. */
export function isAboutForm({ code }: Pick<Finding, "code">): boolean {
  return formRules.some((rule) => rule.code === code);
}

const formRules = [wrongType, yamlProblem, unknownField, invalidField, duplicateItem, missingMergeKey];

/** Whether a finding holds although its document has gaps. */
export function holdsDespiteGaps(snapshot: Snapshot, finding: Finding, gaps: readonly Range[]): boolean {
  return !isAboutForm(finding) && !mayMiss(snapshot, finding.path, gaps);
}

/** Whether a field is not there, or a part of it may be missing. */
function mayMiss(snapshot: Snapshot, path: FieldPath, gaps: readonly Range[]): boolean {
  const { document, object, kind } = snapshot;
  if (path.length === 0) return gaps.length > 0;
  // What is said of an item may rest on the others.
  if (path.at(-1)?.kind !== "field" && mayMiss(snapshot, path.slice(0, -1), gaps)) return true;
  const places = locate(object, path, kind.type);
  const value = valueAtPath(object.value, path, kind.type) ?? null;
  const isWhole = value !== null && !isMap(value) && !isList(value);
  return (
    places.length === 0 ||
    places.some(({ entry: { start, end } }) => {
      const reach = isWhole ? end : end + document.text.slice(end).search(/\S|$/);
      return gaps.some((gap) => gap.start < reach && gap.end > start);
    })
  );
}

const namespaceLine = /^[ \t]*(?:(?:n|na|nam|name|names[a-z]*)[ \t\r]*$|["']?namespace\b)/m;

/** What stands in a range, from the start of its first line on. */
function linesOf(text: string, { start, end }: Range): string {
  return text.slice(text.lastIndexOf("\n", start - 1) + 1, end);
}

interface Edit extends Range {
  readonly endBefore: number;
}

/** What differs between two texts, as one piece. */
function findTypedSpan(before: string, after: string): Edit {
  const { range, newText } = editBetween(before, after);
  return { start: range.start, end: range.start + newText.length, endBefore: range.end };
}
