/**
 * Changes the literal text of the template lines that print a field. Unlike `declaringFile.ts`, it does not parse the
 * template, so the lines may stand in any `if` or `with`.
 */

import type { Value } from "../../../../shared/fieldpath/value.ts";
import type { LineRun } from "../../../../shared/hunks/lines.ts";
import { listTextChanges } from "../../../../shared/hunks/lines.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { findNextLineStart } from "../../../../shared/manifest/lineIndex.ts";
import type { TextEdit } from "../../../../shared/manifest/model.ts";
import { setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { detectNewline } from "../../../../shared/manifest/writeValues.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { PrintedField, RenderedObject } from "../../../desiredState/render/public.ts";
import type { Candidate, EditedText } from "../candidate.ts";
import { toGuess } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import { listValueChanges } from "../renderedFix.ts";
import { findLineAt, findPrintedField, type OwnTemplateLine, readTemplateValue } from "./templateLine.ts";

export function guessTemplateLiterals({ unit, object, fixedObject }: PendingChange): readonly Candidate[] {
  return unit.release === undefined ? [] : listTemplateLiteralEdits(unit, object, fixedObject).map(toGuess);
}

function listTemplateLiteralEdits(
  unit: RenderedUnit,
  object: RenderedObject,
  fixedObject: Value,
): readonly EditedText[] {
  const edits: TextEdit[] = [];
  let template: OwnTemplateLine | undefined;
  for (const { keys, value, isAdditionOrCollection } of listValueChanges(object.value, fixedObject, [])) {
    const line = findLineAt(unit, object, keys);
    if (line === undefined || value === undefined || isAdditionOrCollection) return [];
    template ??= line;
    const rendered = valueAtKeyPath(object.value, keys) ?? null;
    const edit = /^\|/.test(line.text.slice(line.key.end + 1, line.value.end).trim())
      ? editTextLines(line, findPrintedField(unit, object, keys)?.block, String(rendered), String(value))
      : editLiteral(line, rendered, value);
    const isEditedTwice = edits.some(({ range }) => range.start === edit?.range.start);
    if (edit === undefined || isEditedTwice || line.file !== template.file) return [];
    edits.push(edit);
  }
  return template === undefined ? [] : [{ file: template.file, text: applyEdits(template.text, edits) }];
}

function editLiteral(line: OwnTemplateLine, rendered: Value, wanted: Value): TextEdit | undefined {
  const { start, code } = readTemplateValue(line);
  if (!code.includes("{{")) {
    const prefix = "key: ";
    const written = line.text.slice(line.value.start, line.value.end);
    const newText = setValueInYamlText(prefix + written, 0, ["key"], wanted)
      ?.slice(prefix.length)
      .trimEnd();
    // A live value must never become template code.
    return newText === undefined || /\n|\{\{/.test(newText) ? undefined : { range: line.value, newText };
  }
  if (typeof rendered !== "string" || typeof wanted !== "string") return undefined;
  const head = code.slice(0, code.indexOf("{{"));
  const tail = code.slice(code.lastIndexOf("}}") + 2);
  const output = rendered.slice(head.length, rendered.length - tail.length);
  // Only text that is there is changed. Text that is added to a bare action would show with every other value too.
  const replace = (offset: number, oldText: string, newText: string): TextEdit | undefined =>
    oldText !== "" && /^[\w./:@=-]+$/.test(newText)
      ? { range: { start: offset, end: offset + oldText.length }, newText }
      : undefined;
  if (wanted.startsWith(head + output))
    return replace(start + code.length - tail.length, tail, wanted.slice(head.length + output.length));
  return wanted.endsWith(output + tail)
    ? replace(start, head, wanted.slice(0, wanted.length - output.length - tail.length))
    : undefined;
}

/** Changes the lines of a block of text that the template has literally. New lines go beside such a line. */
function editTextLines(
  { text, key }: OwnTemplateLine,
  block: PrintedField["block"],
  rendered: string,
  wanted: string,
): TextEdit | undefined {
  if (block?.column === undefined) return undefined;
  const margin = " ".repeat(block.column);
  const newline = detectNewline(text);
  const range = { start: findNextLineStart(text, key.start), end: block.end };
  const lines = text.slice(range.start, range.end).split(newline);
  const toLines = (content: string): string[] =>
    (content.match(/.*\n|.+/g) ?? []).map((line) => (line === "\n" ? "" : margin + line.replace("\n", "")));
  const [renderedLines, wantedLines] = [toLines(rendered), toLines(wanted)];
  const isChanged = (index: number, run: LineRun): boolean => index < run.start + run.lines.length;
  const actionChanges = listTextChanges(renderedLines, lines);
  const findLiteral = (index: number): number | undefined => {
    const { before, after } = actionChanges.findLast((change) => change.before.start <= index) ?? {};
    if (before === undefined || after === undefined) return index;
    return isChanged(index, before)
      ? undefined
      : index - before.start - before.lines.length + after.start + after.lines.length;
  };
  for (const { before, after } of listTextChanges(renderedLines, wantedLines).toReversed()) {
    const added = wantedLines.slice(after.start, after.start + after.lines.length);
    const places = before.lines.map((_, index) => findLiteral(before.start + index));
    const previous = findLiteral(before.start - 1);
    const start = places.length > 0 ? places[0] : previous === undefined ? findLiteral(before.start) : previous + 1;
    if (start === undefined || places.some((place, index) => place !== start + index)) return undefined;
    // A live value must never become template code.
    if (added.some((line) => line.includes("{{"))) return undefined;
    lines.splice(start, places.length, ...added);
  }
  return { range, newText: lines.join(newline) };
}
