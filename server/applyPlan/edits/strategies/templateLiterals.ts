/**
 * Changes the literal text of the template lines that print a field. Unlike `declaringFile.ts`, it does not parse the
 * template, so the lines may stand in any `if` or `with`.
 */
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import type { TextEdit } from "../../../../shared/manifest/model.ts";
import { setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { RenderedObject } from "../../../desiredState/render/public.ts";
import type { Candidate, EditedText } from "../candidate.ts";
import { toGuess } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import { listValueChanges } from "../renderedFix.ts";
import { findOwnTemplateLine, type OwnTemplateLine, readTemplateValue } from "./templateLine.ts";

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
  for (const { keys, jsonPointer, value, isAdditionOrCollection } of listValueChanges(object.value, fixedObject, [])) {
    const line = findOwnTemplateLine(unit, object, object.sources.get(jsonPointer), String(keys.at(-1)));
    if (line === undefined || value === undefined || isAdditionOrCollection) return [];
    template ??= line;
    const edit = editLiteral(line, valueAtKeyPath(object.value, keys) ?? null, value);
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
