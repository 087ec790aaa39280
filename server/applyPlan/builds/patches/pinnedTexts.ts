/** Tells the lines that a patch keeps in a whole text from those that the chart or the values have changed since. */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import { stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { isMultiLineText, type LineChange, listLineChanges } from "../../../../shared/hunks/lines.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { formatList } from "../../../../shared/util/text.ts";
import { digestChartValues } from "../../../desiredState/deployers/public.ts";
import type { OverriddenField, PatchEntry } from "../../../desiredState/render/public.ts";
import { nameKeys } from "./movedItems.ts";

/** Every subset of the differing lines is tried. */
const maxChanges = 10;

/**
 * The chart's text of today with the lines that the patch keeps. The patch has only a digest of the text that it was made
 * from, so this looks for the differences whose undoing gives that digest. Undefined if both changed the same line.
 * Memoized, since a finding's advice and each of its fixes ask.
 */
export const mergePinnedText: (entry: PatchEntry) => string | undefined = memoize(({ objects, recordedDigest }) => {
  const [field, otherField] = objects.flatMap(({ fields }) => fields);
  const { chartValue, patchValue } = field ?? {};
  if (field === undefined || otherField || !isMultiLineText(chartValue) || !isMultiLineText(patchValue))
    return undefined;
  const changes = listLineChanges(chartValue, patchValue).flatMap(splitIntoLines);
  if (changes.length > maxChanges) return undefined;
  for (let subset = 0; subset < 2 ** changes.length; subset++) {
    const isKept = (index: number): boolean => (subset >> index) % 2 === 1;
    const base = applyChanges(
      chartValue,
      changes.filter((_, index) => !isKept(index)),
    );
    if (digestChartValues([{ ...field, chartValue: base }]) === recordedDigest)
      return applyChanges(
        chartValue,
        changes.filter((_, index) => isKept(index)),
      );
  }
  return undefined;
});

/** Neighbouring lines may have been changed by different sides. */
function splitIntoLines({ before, after }: LineChange): readonly LineChange[] {
  return Array.from({ length: Math.max(before.lines.length, after.lines.length) }, (_, index) => ({
    before: { start: before.start + Math.min(index, before.lines.length), lines: before.lines.slice(index, index + 1) },
    after: { start: after.start + index, lines: after.lines.slice(index, index + 1) },
  }));
}

function applyChanges(text: string, changes: readonly LineChange[]): string {
  const lines = text.split(/(?<=\n)/);
  for (const { before, after } of changes.toReversed()) lines.splice(before.start, before.lines.length, ...after.lines);
  return lines.join("");
}

/** Names what goes if the patch is dropped: `"retry = 50"`. Of a Secret, it names only the fields. */
export function nameKeptChanges(entry: PatchEntry, fields?: readonly OverriddenField[]): string {
  const merged = mergePinnedText(entry);
  const names = entry.objects.flatMap(({ before, fields: ownFields }) =>
    ownFields
      .filter((field) => fields?.includes(field) ?? true)
      .flatMap(({ keys, chartValue, patchValue }) => {
        const name = nameKeys(before, keys.at(-1) === "-" ? keys.slice(0, -1) : keys);
        if (patchValue === undefined) return `the removal of ${name}`;
        if (stringAt(before, "kind") === "Secret") return `its ${name}`;
        if (!isMultiLineText(patchValue)) return `${quote(patchValue)} in ${name}`;
        return listLineChanges(String(chartValue ?? ""), merged ?? patchValue).flatMap(({ before: old, after }) =>
          after.lines.length > 0
            ? after.lines.map((line) => quote(line.trim()))
            : old.lines.map((line) => `the removal of ${quote(line.trim())}`),
        );
      }),
  );
  return formatList(names) || "the change that it keeps";
}

/** A cut value could not be recognized as one to hide, so a long one is not shown at all. */
function quote(value: Value): string {
  const text = printJson(value);
  return text.length > 160 ? "a long value" : text;
}
