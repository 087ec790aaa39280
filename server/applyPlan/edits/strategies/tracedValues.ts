/**
 * Guesses writes to the chart value that is traced to a field, or to a list or map around it. Only rendering shows
 * whether a template treats 0, false or "" as unset, and whether deleting a key is enough.
 */
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { asMap, isCollection, isList, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { type KeyPath, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { findExistingPathPrefix } from "../../../../shared/typed/atPath.ts";
import type { RenderedObject } from "../../../desiredState/render/public.ts";
import { stripPrefixAndSuffix } from "../renderedFix.ts";
import { type KnownField, structuralFields } from "./chartField.ts";
import { listImageGuesses } from "./imageValues.ts";
import { deriveValue } from "./knownValues.ts";
import { nameItem, subtractItems } from "./listValues.ts";
import type { Guess, Spellings, ValueKeys } from "./valueSlots.ts";

/** The field or one of its ancestors, with the chart value that was traced to it. */
interface TracedPart {
  readonly keys: KeyPath;
  readonly valueKeys: ValueKeys;
  readonly rendered: Value | undefined;
  readonly wanted: Value | undefined;
}

type TracedGuesser = (field: KnownField, part: TracedPart) => readonly Spellings[];

const maxOverrides = 2;

const scalarGuessers: readonly TracedGuesser[] = [guessImageParts, guessTracedScalar, guessDeeperOverride];
const collectionGuessers: readonly TracedGuesser[] = [guessCloserNamesake, guessDifferingEntries, guessNulledDefaults];

/** Lists the guesses for the field itself first, and then those for each of its ancestors. */
export function listTracedGuesses(field: KnownField): readonly Spellings[] {
  const { object, fixedObject, change, type } = field;
  const fieldKeys = toKeyPath(object.value, findExistingPathPrefix(object.value, change.path, type), type) ?? [];
  return fieldKeys.flatMap((_, height) => {
    const keys = fieldKeys.slice(0, fieldKeys.length - height);
    const wanted = valueAtKeyPath(fixedObject, keys);
    const valueKeys = object.sources.get(toJsonPointer(keys))?.chartValue?.path ?? inferMapKeys(object, keys);
    if (valueKeys === undefined)
      return height === 0 && isCollection(wanted) ? guessTracedItems(field, keys, wanted) : [];
    const part = { keys, valueKeys, rendered: valueAtKeyPath(object.value, keys), wanted };
    const guessers = wanted === undefined || isCollection(wanted) ? collectionGuessers : scalarGuessers;
    return guessers.flatMap((guess) => guess(field, part));
  });
}

/** The traced value is one part of an image, and its siblings are the others. */
function guessImageParts(
  { known }: KnownField,
  { keys, valueKeys, rendered, wanted }: TracedPart,
): readonly Spellings[] {
  if (keys.at(-1) !== "image" || typeof rendered !== "string" || typeof wanted !== "string") return [];
  return known.get(valueKeys) === rendered ? [] : listImageGuesses(known, valueKeys.slice(0, -1), rendered, wanted);
}

/** The template prints the traced value, perhaps with text around it or a constant added. */
function guessTracedScalar(field: KnownField, { keys, wanted }: TracedPart): readonly Spellings[] {
  return [[traceDifferences(field, keys, wanted).writes]];
}

/** An empty value of the same name in a deeper section overrides the traced one for a single object. */
function guessDeeperOverride(field: KnownField, { keys, valueKeys, wanted }: TracedPart): readonly Spellings[] {
  const { writes } = traceDifferences(field, keys, wanted);
  return field.known
    .listKeys((key, value) => key === valueKeys.at(-1) && (value === null || value === ""))
    .filter((other) => other.length > valueKeys.length)
    .slice(0, maxOverrides)
    .map((other) => [writes.map((write) => ({ ...write, keys: other }))]);
}

/** The template assembles the list or map, and the items that differ have values of their own. */
function guessTracedItems(field: KnownField, keys: KeyPath, wanted: Value): readonly Spellings[] {
  return [[traceDifferences(field, keys, wanted).writes]];
}

/** Labels and annotations are assembled from several values, so a new one need not go where its siblings are. */
function guessCloserNamesake(
  { known }: KnownField,
  { keys, valueKeys, rendered, wanted }: TracedPart,
): readonly Spellings[] {
  if (!/^(?:labels|annotations)$/.test(String(keys.at(-1))) || !onlyAddsEntries(rendered, wanted)) return [];
  const [namesake] = known.listCloserNamesakes(valueKeys);
  return namesake === undefined ? [] : [[listDifferingWrites(rendered, wanted, namesake)]];
}

/** The list or map is a copy of the traced value. This writes no null, which a deployer's values may lose. */
function guessDifferingEntries(_: KnownField, { valueKeys, rendered, wanted }: TracedPart): readonly Spellings[] {
  return [[listDifferingWrites(rendered, wanted, valueKeys)]];
}

/** An entry that must go is a default of the chart, which only a null removes. */
function guessNulledDefaults(_: KnownField, { valueKeys, rendered, wanted }: TracedPart): readonly Spellings[] {
  return [
    [listDifferingWrites(rendered, wanted, valueKeys).map((write) => ({ ...write, value: write.value ?? null }))],
  ];
}

function onlyAddsEntries(before: Value | undefined, after: Value | undefined): boolean {
  return [...asMap(before)].every(([key, value]) => equalValues(value, asMap(after).get(key) ?? null));
}

/**
 * Changes the scalars at or below `keys` that have a chart value of their own, such as the level in `--v=2`. `result`
 * is what the chart then renders at `keys`.
 */
export function traceDifferences(
  field: KnownField,
  keys: KeyPath,
  wanted: Value | undefined,
): { readonly writes: Guess; readonly result: Value } {
  const { object, known } = field;
  const rendered = valueAtKeyPath(object.value, keys) ?? null;
  const unchanged = { writes: [], result: rendered };
  if (wanted === undefined || equalValues(rendered, wanted)) return unchanged;
  if (isMap(rendered)) {
    const entries = [...rendered.keys()].map((key) => ({
      key,
      ...traceDifferences(field, [...keys, key], asMap(wanted).get(key)),
    }));
    return {
      writes: entries.flatMap(({ writes }) => writes),
      result: new Map(entries.map(({ key, result }) => [key, result])),
    };
  }
  if (isList(rendered)) {
    const wantedItems = isList(wanted) ? wanted : [];
    const added = subtractItems(wantedItems, rendered);
    const removed = subtractItems(rendered, wantedItems);
    const items = rendered.map((item, index) => {
      const successor = removed.includes(item) ? added.find((other) => nameItem(other) === nameItem(item)) : undefined;
      return traceDifferences(field, [...keys, index], successor);
    });
    return { writes: items.flatMap(({ writes }) => writes), result: items.map(({ result }) => result) };
  }
  const chartValue = object.sources.get(toJsonPointer(keys))?.chartValue;
  if (chartValue === undefined || isCollection(wanted)) return unchanged;
  const value =
    stripPrefixAndSuffix(wanted, chartValue.around) ?? deriveValue(known.get(chartValue.path), rendered, wanted);
  return value === undefined ? unchanged : { writes: [{ keys: chartValue.path, value }], result: wanted };
}

/** Infers the chart value of a map from its entries, since a map that Helm merges from several files has no source. */
function inferMapKeys({ value, sources }: RenderedObject, keys: KeyPath): ValueKeys | undefined {
  // A pod's spec or a container may have entries from one section of the values, but is no copy of that section.
  const lastKey = keys.at(-1);
  if (typeof lastKey !== "string" || structuralFields.includes(lastKey)) return undefined;
  for (const name of asMap(valueAtKeyPath(value, keys)).keys()) {
    const valueKeys = sources.get(toJsonPointer([...keys, name]))?.chartValue?.path;
    if (valueKeys?.at(-1) === name && valueKeys.length > 1) return valueKeys.slice(0, -1);
  }
  return undefined;
}

/** Lists the writes that turn `before` into `after`: key by key for maps, which Helm merges, and whole for lists. */
export function listDifferingWrites(before: Value | undefined, after: Value | undefined, keys: ValueKeys): Guess {
  if (before !== undefined && after !== undefined && equalValues(before, after)) return [];
  if (!isMap(after) || after.size === 0) return [{ keys, value: after ?? (isList(before) ? [] : undefined) }];
  return [...new Set([...asMap(before).keys(), ...after.keys()])].flatMap((key) =>
    listDifferingWrites(asMap(before).get(key), after.get(key), [...keys, key]),
  );
}
