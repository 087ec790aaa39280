/**
 * Changes a text that a chart prints from a map or list of its values. Both versions of the text are read as structures,
 * and their difference is made in the values that look like the rendered one.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { isCollection, isList, isMap, listScalarTexts } from "../../../../shared/fieldpath/value.ts";
import { isTooLargeToSplit } from "../../../../shared/hunks/hunks.ts";
import { printContent } from "../../../../shared/hunks/pairItems.ts";
import { valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { ValueNode } from "../../../../shared/manifest/valueNodes.ts";
import { listNodes } from "../../../../shared/manifest/valueNodes.ts";
import type { Candidate } from "../candidate.ts";
import { toGuess } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import { listValueChanges } from "../renderedFix.ts";
import { readMergedValues } from "./mergedValues.ts";
import { findPrintedField } from "./templateLine.ts";
import { structureReaders } from "./textStructure.ts";
import { listDifferingWrites } from "./tracedValues.ts";
import { transferChange } from "./transferChange.ts";
import type { ValueKeys } from "./valueSlots.ts";

/** Each guess takes a rendering. */
const maxGuesses = 6;

export function guessTextStructures({ unit, object, snapshot, fixedObject }: PendingChange): readonly Candidate[] {
  const [change, otherChange] = listValueChanges(object.value, fixedObject, []);
  const text = change && valueAtKeyPath(object.value, change.keys);
  const wantedText = change?.value;
  if (typeof text !== "string" || typeof wantedText !== "string" || otherChange !== undefined) return [];
  const merged = snapshot.object.hasMaskedValues || isTooLargeToSplit(wantedText) ? undefined : readMergedValues(unit);
  if (change === undefined || merged === undefined) return [];
  const { values, write } = merged;
  const { valueNames = [] } = findPrintedField(unit, object, change.keys) ?? {};
  const guesses = structureReaders.flatMap((read) => {
    const [rendered, wanted] = [read(text), read(wantedText)];
    if (rendered === undefined || wanted === undefined || equalValues(rendered, wanted)) return [];
    const overrides = valueNames.flatMap((name) => overrideAt(values, name.split("."), rendered, wanted) ?? []);
    return [...listEditedValues(values, { keys: [], value: rendered }, wanted), ...overrides];
  });
  // Charts often pass a value to `tpl`, and a live value must never become template code.
  const listCode = (all: Value): readonly string[] => listScalarTexts(all).filter((one) => one.includes("{{"));
  const knownCode = new Set(listCode(values));
  return [...new Map(guesses.map((guess) => [printContent(guess), guess])).values()]
    .filter((guess) => !equalValues(guess, values) && listCode(guess).every((code) => knownCode.has(code)))
    .slice(0, maxGuesses)
    .flatMap(write)
    .map(toGuess);
}

/** Lists the versions of `values` that may print `wanted` for a part of the text. Its entries may have values of their own. */
function listEditedValues(values: Value, part: ValueNode, wanted: Value): readonly Value[] {
  const { keys, value: rendered } = part;
  const asWhole = listCounterparts(values, part).flatMap((counterpart) => {
    const edited = transferChange(counterpart.value, rendered, wanted);
    return edited === undefined ? [] : [withValueAtKeyPath(values, counterpart.keys, edited)];
  });
  if (!isMap(rendered) || !isMap(wanted) || rendered.size !== wanted.size) return asWhole;
  let inParts: Value | undefined = values;
  for (const [key, value] of rendered) {
    const wantedValue = wanted.get(key);
    if (inParts === undefined || wantedValue === undefined) return asWhole;
    if (!equalValues(value, wantedValue))
      [inParts] = listEditedValues(inParts, { keys: [...keys, key], value }, wantedValue);
  }
  return inParts === undefined ? asWhole : [...asWhole, inParts];
}

/** Lists the two values that have the most scalars of the part in the same places. A lone scalar needs its name too. */
function listCounterparts(values: Value, part: ValueNode): readonly ValueNode[] {
  const listPlaces = (value: Value): readonly string[] =>
    listNodes(value)
      .filter((node) => !isCollection(node.value))
      .map((node) => [...node.keys.filter((key) => typeof key === "string"), String(node.value)].join("\n"));
  const places = new Set(listPlaces(part.value));
  const isAlike = ({ keys, value }: ValueNode): boolean =>
    isCollection(part.value)
      ? isCollection(value) && isList(value) === isList(part.value)
      : keys.at(-1) === part.keys.at(-1);
  return listNodes(values)
    .slice(1)
    .filter(isAlike)
    .map((node) => ({ ...node, count: listPlaces(node.value).filter((place) => places.has(place)).length }))
    .filter(({ count }) => count > 0)
    .toSorted((a, b) => b.count - a.count)
    .slice(0, 2);
}

/** A map that the template names may be merged over defaults of its own, and so have nothing of the text yet. */
function overrideAt(values: Value, keys: ValueKeys, rendered: Value, wanted: Value): Value | undefined {
  if (!isMap(valueAtKeyPath(values, keys)) || !isMap(wanted)) return undefined;
  return listDifferingWrites(rendered, wanted, keys).reduce<Value>(
    (all, write) => withValueAtKeyPath(all, write.keys, write.value ?? null),
    values,
  );
}
