/** Removes and replaces the items of a list that have lines of their own in the user's template. */

import { isList } from "../../../../shared/fieldpath/value.ts";
import { listTextChanges } from "../../../../shared/hunks/lines.ts";
import { printContent } from "../../../../shared/hunks/pairItems.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { startOfLine } from "../../../../shared/manifest/lineIndex.ts";
import type { TextEdit } from "../../../../shared/manifest/model.ts";
import { printYaml } from "../../../../shared/manifest/printYaml.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { detectNewline } from "../../../../shared/manifest/writeValues.ts";
import type { Candidate } from "../candidate.ts";
import { toGuess } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import { locateEntryLines } from "./templateEntries.ts";
import { findItemDash, findLineAt } from "./templateLine.ts";
/** A list that only gains items is left to `templateValues.ts`, which spares other releases. */
export function guessTemplateItems({
  unit,
  object,
  snapshot,
  field,
  fixedObject,
}: PendingChange): readonly Candidate[] {
  const keys = toKeyPath(object.value, field.path, snapshot.kind.type) ?? [];
  const [items, wanted] = [object.value, fixedObject].map((one) => valueAtKeyPath(one, keys));
  const list = findLineAt(unit, object, keys);
  if (list === undefined || !isList(items) || !isList(wanted)) return [];
  const { file, text } = list;
  const edits: TextEdit[] = [];
  const changes = listTextChanges(items.map(printContent), wanted.map(printContent));
  for (const { before, after } of changes) {
    // New items go in place of those that they replace, or else beside a neighbour.
    const first = Math.min(before.start, items.length - 1);
    const dashes = Array.from({ length: Math.max(1, before.lines.length) }, (_, index) =>
      findItemDash(object, [...keys, first + index], list),
    );
    const [dash] = dashes;
    if (dash === undefined || dashes.includes(undefined)) return [];
    const added = wanted.slice(after.start, after.start + after.lines.length);
    const lines = added.length === 0 ? [] : printYaml(added, { indent: 2, indentSeq: true }).trimEnd().split("\n");
    // A live value must never become template code.
    if (lines.some((line) => line.includes("{{"))) return [];
    const start = startOfLine(text, dash);
    const offset = first < before.start ? locateEntryLines(text, dash)?.end : start;
    if (offset === undefined) return [];
    const newText = lines.map((line) => text.slice(start, dash) + line + detectNewline(text)).join("");
    edits.push({ range: { start: offset, end: offset }, newText });
    for (const removed of dashes.slice(0, before.lines.length)) {
      const range = locateEntryLines(text, removed ?? dash);
      // An item that is printed from the live object would no longer follow its values.
      if (range === undefined || (added.length > 0 && text.slice(range.start, range.end).includes("{{"))) return [];
      edits.push({ range, newText: "" });
    }
  }
  return changes.some(({ before }) => before.lines.length > 0)
    ? [toGuess({ file, text: applyEdits(text, edits) })]
    : [];
}
