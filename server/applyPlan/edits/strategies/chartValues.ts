/**
 * Guesses the edits of a release's values that give a field a wanted value: first through the values that were traced
 * to the field or appear in its text, then through those that are named like it and are seen to reach it.
 */

import { basename } from "node:path";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { getFieldName } from "../../../../shared/fieldpath/pathElement.ts";
import { isCollection, isList, stringAt, type Value, type ValueList } from "../../../../shared/fieldpath/value.ts";
import { removeValueFromYamlText } from "../../../../shared/manifest/keyPaths.ts";
import { orderKeysLike } from "../../../../shared/manifest/neighbourStyle.ts";
import { setValueInYamlText } from "../../../../shared/manifest/setValue.ts";
import { withoutFields } from "../../../../shared/ownership/prediction/predict.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { flagValuesName } from "../../../desiredState/render/public.ts";
import type { Candidate, CandidateEdit, RenderedField } from "../candidate.ts";
import { describeRemoval, toGuess } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import { type ChartField, type KnownField, listNamedPaths } from "./chartField.ts";
import { indexKnownValues } from "./knownValues.ts";
import { replacePart } from "./listValues.ts";
import { guessByName } from "./namedValues.ts";
import { guessWritesIntoText } from "./textValues.ts";
import { listTracedGuesses } from "./tracedValues.ts";
import { type Guess, isUnderPrivateKey, renderDraft, type Spellings, type ValueWrite } from "./valueSlots.ts";
import { listValuesLocations, readValuesText, type YamlLocation } from "./valuesLocation.ts";

/** Limits the candidate edits of chart values, since verifying each one runs Helm. */
const maxGuesses = 12;

export async function* guessChartValues(change: PendingChange): AsyncGenerator<Candidate> {
  const { unit, object, snapshot, field, fixedObject } = change;
  if (unit.release === undefined || snapshot.object.hasMaskedValues) return;
  yield* guessChartValueEdits({ unit, object, fixedObject, change: field, type: snapshot.kind.type });
}

/** Proposes to take a list item out of the value that supplies it. */
export function listItemRemovals({ unit, object, snapshot, path }: RenderedField): readonly CandidateEdit[] {
  if (unit.release === undefined || path.at(-1)?.kind === "field") return [];
  const { type } = snapshot.kind;
  const fixedObject = withoutFields(object.value, [path], type);
  const field = withKnownValues({ unit, object, fixedObject, change: { path, live: undefined }, type });
  if (field === undefined) return [];
  return guessFilledLists(field).flatMap((writes) =>
    listValuesLocations(
      unit,
      writes.map(({ keys }) => keys),
    ).flatMap((location) => {
      const text = writeGuess(field, location, writes);
      const place = location.file === flagValuesName ? "with a flag" : `from ${basename(location.file)}`;
      return text === undefined ? [] : { ...describeRemoval(place), texts: new Map([[location.file, text]]) };
    }),
  );
}

/** Undefined if the release has no values that can be edited. */
function withKnownValues(field: ChartField): KnownField | undefined {
  const { unit, object } = field;
  const probe = unit.rendering.probeValues?.();
  if (probe === undefined || listValuesLocations(unit, []).length === 0) return undefined;
  return { ...field, known: indexKnownValues(probe, stringAt(object.value, "metadata", "name") ?? "") };
}

async function* guessChartValueEdits(chartField: ChartField): AsyncGenerator<Candidate> {
  const field = withKnownValues(chartField);
  if (field === undefined) return;
  const triedTexts = new Set<string>();
  for await (const spellings of listGuesses(field)) {
    yield* proposeSpellings(field, spellings.flatMap(withPublicKeysFirst), triedTexts);
    if (triedTexts.size >= maxGuesses) return;
  }
}

/** In order of likelihood. Each kind of guess has a case in `test/cluster/chartGuesses.test.ts`. */
async function* listGuesses(field: KnownField): AsyncGenerator<Spellings> {
  yield* listTracedGuesses(field);
  for (const writes of [...guessFilledLists(field), ...guessEqualTexts(field)]) yield [writes];
  // An image has guesses of its own, which know its parts.
  const isImage = getFieldName(field.change.path.at(-1)) === "image";
  if (isImage) yield* guessByName(field);
  for await (const writes of guessWritesIntoText(field)) yield [writes];
  if (!isImage) yield* guessByName(field);
}

/** Proposes the spellings until one is settled. Adds each edited text to `triedTexts`, and skips those that are in it. */
async function* proposeSpellings(
  field: KnownField,
  spellings: Spellings,
  triedTexts: Set<string>,
): AsyncGenerator<Candidate> {
  let isSettled = false;
  const onSettled = (): void => {
    isSettled = true;
  };
  for (const writes of spellings) {
    const keyPaths = writes.map(({ keys }) => keys);
    for (const location of listValuesLocations(field.unit, keyPaths)) {
      const text = writeGuess(field, location, writes);
      const id = `${location.file}\n${text}`;
      if (text === undefined || text === readValuesText(field.unit, location) || triedTexts.has(id)) continue;
      // The first guess is usually right, and is verified at once.
      const isPlausible = triedTexts.size === 0 || (await passesDraft(field, writes));
      triedTexts.add(id);
      if (isPlausible) yield { ...toGuess({ file: location.file, text }), onSettled };
      if (triedTexts.size >= maxGuesses) return;
    }
    if (isSettled) return;
  }
}

/** Whether one run of Helm leaves it possible that the writes set the field. Verifying an edit takes several. */
async function passesDraft(field: ChartField, writes: Guess): Promise<boolean> {
  const { object, change, type } = field;
  // A draft cannot delete a value from the user's file, and lacks what the deployer changes after Helm.
  if (writes.some(({ value }) => value === undefined) || field.unit.deployer !== undefined) return true;
  const draft = await renderDraft(field, writes);
  if (draft === undefined) return false;
  const drafted = valueAtPath(draft.object, change.path, type) ?? null;
  return isCollection(change.live)
    ? !equalValues(drafted, valueAtPath(object.value, change.path, type) ?? null)
    : equalValues(drafted, change.live ?? null);
}

/** A chart with private defaults usually reads the same keys at the top level. */
function withPublicKeysFirst(writes: Guess): Spellings {
  const isPrivate = ({ keys }: ValueWrite): boolean => isUnderPrivateKey(keys);
  const publicWrites = writes.map((write) => (isPrivate(write) ? { ...write, keys: write.keys.slice(1) } : write));
  return writes.some(isPrivate) ? [publicWrites, writes] : [writes];
}

/** Keeps the key order that the existing chart value has. The rendered one has lost it, because `toYaml` sorts keys. */
function writeGuess({ unit, known }: KnownField, location: YamlLocation, writes: Guess): string | undefined {
  const order = ({ keys, value }: ValueWrite): ValueWrite => ({
    keys,
    value: value && orderKeysLike(value, [known.get(keys) ?? null]),
  });
  return writeValues(unit, location, writes.map(order));
}

export function writeValues(unit: RenderedUnit, location: YamlLocation, writes: Guess): string | undefined {
  // kubectl and kustomize may drop a null from a HelmRelease or an Application before Helm sees it.
  const losesNull = unit.deployer !== undefined && location.keys.length > 0;
  if (losesNull && writes.some(({ value }) => value === null)) return undefined;
  let text = readValuesText(unit, location);
  for (const { keys, value } of writes) {
    if (text === undefined) break;
    const keysInFile = [...location.keys, ...keys];
    text =
      value === undefined
        ? removeValueFromYamlText(text, location.offset, keysInFile)
        : setValueInYamlText(text, location.offset, keysInFile, value);
  }
  return text;
}

/** Guesses writes to the values whose items are a part of a list around the field, whatever their keys. */
function guessFilledLists(field: KnownField): readonly Guess[] {
  const { object, fixedObject, type, known } = field;
  return listNamedPaths(field).flatMap(({ path }) => {
    const items = valueAtPath(object.value, path, type);
    const wantedItems = valueAtPath(fixedObject, path, type) ?? [];
    if (!isList(items) || !isList(wantedItems)) return [];
    const replaceItems = (part: Value | undefined): ValueList | undefined =>
      isList(part) && part.length > 0 ? replacePart(items, part, wantedItems) : undefined;
    return known
      .listKeys((_, value) => replaceItems(value) !== undefined)
      .map((keys) => [{ keys, value: replaceItems(known.get(keys)) }]);
  });
}

/** Guesses writes to the values that hold the same text of several lines, such as a configuration file. */
function guessEqualTexts({ object, change: { path, live }, type, known }: KnownField): readonly Guess[] {
  const rendered = valueAtPath(object.value, path, type);
  // Charts often pass such a value to `tpl`, and a live value must never become template code.
  if (typeof rendered !== "string" || typeof live !== "string" || live.includes("{{")) return [];
  const text = rendered.trim();
  if (!text.includes("\n")) return [];
  return known
    .listKeys((_, value) => typeof value === "string" && value.trim() === text)
    .map((keys) => [{ keys, value: live }]);
}
