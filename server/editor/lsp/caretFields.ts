/**
 * Finds the fields that a caret or a selection is in. A squiggle covers only a field's key, and its fixes belong on its
 * value and its items too. This goes by indentation, so that it also holds in a template, which is not valid YAML.
 */

import type { TextDocument } from "vscode-languageserver-textdocument";
import { type Range, rangesTouch } from "../../../shared/manifest/model.ts";
import type { FileFinding } from "../../applyPlan/types/public.ts";

/** Selects the findings that the range touches, and those on whose line or in whose value it starts. */
export function selectFindingsAt<F extends FileFinding>(
  document: TextDocument,
  findings: readonly F[],
  range: Range,
): readonly F[] {
  // A finding about a field that the files lack stands at a parent, whose other children it does not concern.
  const coversValue = ({ contested, hasNoOwnLine }: F): boolean => contested?.hasValueInFile === true && !hasNoOwnLine;
  return selectFieldsAt(document, findings, range, coversValue);
}

/** `coversValue` says whether the lines below a field's key count as that field. */
export function selectFieldsAt<F extends Pick<FileFinding, "range" | "path">>(
  document: TextDocument,
  fields: readonly F[],
  range: Range,
  coversValue: (field: F) => boolean,
): readonly F[] {
  const text = document.getText();
  const { line } = document.positionAt(range.start);
  const getLineStart = (number: number): number => document.offsetAt({ line: number, character: 0 });
  const lineStart = getLineStart(line);
  const nextLineStart = line + 1 < document.lineCount ? getLineStart(line + 1) : text.length + 1;
  // A line in flow style has several fields, and each reaches up to the next.
  const starts = fields
    .map((field) => field.range.start)
    .filter((start) => start >= lineStart && start < nextLineStart);
  const startOnLine = starts.reduce(
    (nearest, start) => (start <= range.start ? Math.max(nearest, start) : nearest),
    starts.reduce((first, start) => Math.min(first, start), nextLineStart),
  );
  const ancestorLines = findAncestorLines(document, line);
  return fields.filter((field) => {
    const { start } = field.range;
    if (rangesTouch(field.range, range) || (start === startOnLine && start < nextLineStart)) return true;
    if (start >= lineStart || !coversValue(field)) return false;
    const { line: keyLine, character } = document.positionAt(start);
    // A list item is marked at its first key, and its other keys have the same column.
    return character - Number(field.path.at(-1)?.kind === "key") < (ancestorLines.get(keyLine) ?? 0);
  });
}

/** Bounds the search for the key above a line, in a text of any length. */
const maxValueLines = 5_000;

/**
 * Maps each line above `line` to the least indentation of the lines between the two, including `line`. A key further left
 * than that holds `line` in its value. A dash counts as indentation, since a list may stand in its key's column.
 */
function findAncestorLines(document: TextDocument, line: number): ReadonlyMap<number, number> {
  const indentationsByLine = new Map<number, number>();
  let least = Number.POSITIVE_INFINITY;
  for (let number = line; number > Math.max(0, line - maxValueLines) && least > 0; number--) {
    const text = document.getText({ start: { line: number, character: 0 }, end: { line: number + 1, character: 0 } });
    least = Math.min(least, measureIndentation(text));
    // A caret on an empty line or a comment is in no value.
    if (least === Number.POSITIVE_INFINITY) break;
    indentationsByLine.set(number - 1, least);
  }
  return indentationsByLine;
}

/** An empty line, a comment and a template's action end no value, so they count as indented without limit. */
function measureIndentation(line: string): number {
  const content = line.trimStart();
  if (content === "" || content.startsWith("#") || content.startsWith("{{")) return Number.POSITIVE_INFINITY;
  const startsItemOrCloses = /^(?:-(?:\s|$)|[\]}])/.test(content);
  return line.length - content.length + Number(startsItemOrCloses);
}
