/**
 * Chooses the text to analyze while a document is half typed: the last valid text plus later edits elsewhere or, if the
 * document never parsed, the text without its invalid lines. The rest of the document keeps its findings, and a field
 * that is being typed does not count as removed.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { isList, isMap } from "../../../shared/fieldpath/value.ts";
import { computeSpanningEdit } from "../../../shared/manifest/applyEdits.ts";
import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import type { Range } from "../../../shared/manifest/model.ts";
import { recoverFromSyntaxErrors } from "../../../shared/manifest/recover.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import {
  duplicateItem,
  invalidField,
  missingMergeKey,
  unknownField,
  wrongType,
  yamlProblem,
} from "../../checks/rules/public.ts";
import type { LastValidParse, YamlDocument } from "./openFile.ts";

/** Maps a range in the last valid parse to the current text. */
export function mapRangeToCurrentText(lastValidParse: LastValidParse | null | undefined, { start, end }: Range): Range {
  if (lastValidParse == null) return { start, end };
  const { unfinishedRange, unfinishedEndInParse } = lastValidParse;
  const toCurrentOffset = (offset: number): number =>
    offset >= unfinishedEndInParse
      ? offset - unfinishedEndInParse + unfinishedRange.end
      : Math.min(offset, unfinishedRange.end);
  return { start: toCurrentOffset(start), end: toCurrentOffset(end) };
}

/** Maps an offset in the current text to the last valid parse. */
export function mapOffsetToLastParse(lastValidParse: LastValidParse | null | undefined, offset: number): number {
  if (lastValidParse == null) return offset;
  const { unfinishedRange, unfinishedEndInParse } = lastValidParse;
  return offset >= unfinishedRange.end
    ? offset - unfinishedRange.end + unfinishedEndInParse
    : Math.min(offset, unfinishedEndInParse);
}

/** Whether error recovery dropped part of the document. */
export function hasUnparsedRanges({ lastValidParse }: YamlDocument): boolean {
  return lastValidParse?.yamlDocument.gaps !== undefined;
}

/**
 * Updates a document's last valid parse after an edit. `hasObjects` tests whether a document parses and contains
 * objects.
 */
export function updateLastValidParse(
  previousDocument: YamlDocument,
  currentDocument: YamlDocument,
  hasObjects: (yamlDocument: YamlDocument) => boolean,
): LastValidParse {
  const edit = findEditedSpan(previousDocument.text, currentDocument.text);
  const previousParse = previousDocument.lastValidParse;
  if (previousParse == null)
    return { yamlDocument: previousDocument, unfinishedRange: edit, unfinishedEndInParse: edit.oldEnd };
  const lengthChange = edit.end - edit.oldEnd;
  const isAbove = edit.oldEnd < previousParse.unfinishedRange.start;
  const isBelow = edit.start > previousParse.unfinishedRange.end;
  if (isAbove || isBelow) {
    const { text } = previousParse.yamlDocument;
    const insertedText = currentDocument.text.slice(edit.start, edit.end);
    const editedText =
      text.slice(0, mapOffsetToLastParse(previousParse, edit.start)) +
      insertedText +
      text.slice(mapOffsetToLastParse(previousParse, edit.oldEnd));
    const editedDocument: YamlDocument = {
      text: editedText,
      start: currentDocument.start,
      isEdited: true,
      lastValidParse: null,
    };
    const offsetShift = isAbove ? lengthChange : 0;
    const shiftedRange = {
      start: previousParse.unfinishedRange.start + offsetShift,
      end: previousParse.unfinishedRange.end + offsetShift,
    };
    if (hasObjects(editedDocument))
      return {
        yamlDocument: editedDocument,
        unfinishedRange: shiftedRange,
        unfinishedEndInParse: previousParse.unfinishedEndInParse + offsetShift,
      };
  }
  const end = Math.max(previousParse.unfinishedRange.end, edit.oldEnd);
  const mergedRange = { start: Math.min(previousParse.unfinishedRange.start, edit.start), end: end + lengthChange };
  return {
    yamlDocument: previousParse.yamlDocument,
    unfinishedRange: mergedRange,
    unfinishedEndInParse: mapOffsetToLastParse(previousParse, end),
  };
}

/** Recovers the valid part of a document that has never parsed. */
export function recoverValidPart({ text, start }: YamlDocument): LastValidParse | undefined {
  const recovery = recoverFromSyntaxErrors(text);
  // If the namespace line was dropped, the remainder could identify a different object.
  if (recovery === undefined || recovery.gaps.some((gap) => namespaceLinePattern.test(sliceFromLineStart(text, gap))))
    return undefined;
  const emptyRange = { start: text.length, end: text.length };
  const recoveredDocument: YamlDocument = {
    text: recovery.text,
    start,
    isEdited: true,
    lastValidParse: null,
    gaps: recovery.gaps,
  };
  return { yamlDocument: recoveredDocument, unfinishedRange: emptyRange, unfinishedEndInParse: text.length };
}

/** Returns the line on which the last edit ended. */
export function findLastEditedLine(previousDocument: YamlDocument, { text }: YamlDocument): Range {
  let { start, end, oldEnd } = findEditedSpan(previousDocument.text, text);
  // The diff is ambiguous: a new line may have been inserted before or after the next line's indentation.
  for (; oldEnd === start && start > 0 && start < end && text[start - 1] === text[end - 1]; oldEnd = --start) end--;
  end = start + text.slice(start, end).trimEnd().length;
  end = text.slice(0, end + text.slice(end).search(/\r?\n|$/)).trimEnd().length;
  return { start: text.lastIndexOf("\n", end - 1) + 1, end };
}

/** Whether a line ends with a key or dash that has no value yet. */
export function isLineMissingValue({ text }: YamlDocument, { start, end }: Range): boolean {
  const [, indentation = "", key] = /^([ -]*)(-|[^\s"'#:-][^"'#:]*:)$/.exec(text.slice(start, end)) ?? [];
  if (key === undefined) return false;
  const nextTokenOffset = end + text.slice(end).search(/\S|$/);
  const column = nextTokenOffset - text.lastIndexOf("\n", nextTokenOffset) - 1;
  const isNextTokenValue =
    column > indentation.length || (column === indentation.length && key !== "-" && text[nextTokenOffset] === "-");
  return nextTokenOffset === text.length || !isNextTokenValue;
}

/** Whether a finding reports malformed input, as any half-typed word would trigger. */
export function isMalformedInputFinding({ code }: Pick<Finding, "code">): boolean {
  return malformedInputRules.some((rule) => rule.code === code);
}

const malformedInputRules = [wrongType, yamlProblem, unknownField, invalidField, duplicateItem, missingMergeKey];

/** Whether a finding is still valid although error recovery dropped part of its document. */
export function isValidDespiteSyntaxErrors(snapshot: Snapshot, finding: Finding, gaps: readonly Range[]): boolean {
  return !isMalformedInputFinding(finding) && !mayFieldBeIncomplete(snapshot, finding.path, gaps);
}

/** Whether a field is absent or may be incomplete after error recovery. */
function mayFieldBeIncomplete(snapshot: Snapshot, path: FieldPath, gaps: readonly Range[]): boolean {
  const { document, object, kind } = snapshot;
  if (path.length === 0) return gaps.length > 0;
  // A finding on a list item may depend on the other items.
  if (path.at(-1)?.kind !== "field" && mayFieldBeIncomplete(snapshot, path.slice(0, -1), gaps)) return true;
  const locations = findFieldLocations(object, path, kind.type);
  const value = valueAtPath(object.value, path, kind.type) ?? null;
  const isScalar = value !== null && !isMap(value) && !isList(value);
  return (
    locations.length === 0 ||
    locations.some(({ entry: { start, end } }) => {
      const extendedEnd = isScalar ? end : end + document.text.slice(end).search(/\S|$/);
      return gaps.some((gap) => gap.start < extendedEnd && gap.end > start);
    })
  );
}

const namespaceLinePattern = /^[ \t]*(?:(?:n|na|nam|name|names[a-z]*)[ \t\r]*$|["']?namespace\b)/m;

/** Returns a range's text, extended back to the start of its first line. */
function sliceFromLineStart(text: string, { start, end }: Range): string {
  return text.slice(text.lastIndexOf("\n", start - 1) + 1, end);
}

interface EditedSpan extends Range {
  readonly oldEnd: number;
}

/** Returns the difference between two texts as a single span. */
function findEditedSpan(previousText: string, currentText: string): EditedSpan {
  const { range, newText } = computeSpanningEdit(previousText, currentText);
  return { start: range.start, end: range.start + newText.length, oldEnd: range.end };
}
