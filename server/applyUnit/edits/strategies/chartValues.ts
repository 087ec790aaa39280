/**
 * Guesses the edits of a release's values that give a field a wanted value: first through the values that were traced
 * to the field or appear in its text, then through those that are named like it and are seen to reach it.
 */
import { basename } from "node:path";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { type FieldPath, getFieldName } from "../../../../shared/fieldpath/pathElement.ts";
import {
  asMap,
  hasChildren,
  isCollection,
  isList,
  isMap,
  listAt,
  stringAt,
  type Value,
  type ValueList,
} from "../../../../shared/fieldpath/value.ts";
import { removeValueFromYamlText, toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { orderKeysLike } from "../../../../shared/manifest/neighbourStyle.ts";
import { type KeyPath, setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { withoutFields } from "../../../../shared/ownership/prediction/predict.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../../shared/typed/atPath.ts";
import type { FieldChange } from "../../../checks/resolutions/public.ts";
import type { FieldSource, RenderedObject } from "../../../desiredState/render/public.ts";
import { flagValuesName } from "../../../desiredState/render/public.ts";
import type { Candidate, CandidateEdit, RenderedField } from "../candidate.ts";
import { describeRemoval, toGuess } from "../candidate.ts";
import type { PendingChange } from "../goals/fieldChange.ts";
import { stripPrefixAndSuffix } from "../renderedFix.ts";
import { listImageGuesses, listTagKeys } from "./imageValues.ts";
import { deriveValue, indexKnownValues, type KnownValues } from "./knownValues.ts";
import { listItemWrites, nameItem, replacePart, subtractItems, toMapEntry } from "./listValues.ts";
import { guessWritesIntoText } from "./textValues.ts";
import {
  type ChartObject,
  type Guess,
  isUnderPrivateKey,
  renderDraft,
  selectSlots,
  type ValueKeys,
  type ValueSlot,
  type ValueWrite,
} from "./valueSlots.ts";
import { listValuesLocations, readValuesText, type YamlLocation } from "./valuesLocation.ts";

interface ChartField extends ChartObject {
  /** The object as the chart is to render it. */
  readonly fixedObject: Value;
  readonly change: FieldChange;
}

interface KnownField extends ChartField {
  readonly known: KnownValues;
}

/** Limits the candidate edits of chart values, since verifying each one runs Helm. */
const maxGuesses = 12;
const maxOverrides = 2;

/** The words in the keys of the values that set a field, where charts use others than the field's name. */
const keyPatternsByField: ReadonlyMap<string, RegExp> = new Map([
  ["args", /args|arguments|flags|options/i],
  ["command", /command|args|arguments|flags|options/i],
  ["containers", /containers|sidecars/i],
  ["data", /data|config|settings|params|env|^cm$/i],
  ["replicas", /replica/i],
]);

/** No chart has a value for all of these fields. */
const structuralFields: readonly string[] = ["metadata", "spec", "template", "jobTemplate"];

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
  return listWritesIntoFilledLists(field).flatMap((writes) =>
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
  const { unit } = chartField;
  const field = withKnownValues(chartField);
  if (field === undefined) return;
  const triedTexts = new Set<string>();
  for await (const writes of withPublicKeysFirst(listGuesses(field))) {
    const keyPaths = writes.map(({ keys }) => keys);
    for (const location of listValuesLocations(unit, keyPaths)) {
      const text = writeGuess(field, location, writes);
      const id = `${location.file}\n${text}`;
      if (text === undefined || text === readValuesText(unit, location) || triedTexts.has(id)) continue;
      // The first guess is usually right, and is verified at once.
      const isPlausible = triedTexts.size === 0 || (await passesDraft(field, writes));
      triedTexts.add(id);
      if (isPlausible) yield toGuess({ file: location.file, text });
      if (triedTexts.size >= maxGuesses) return;
    }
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
async function* withPublicKeysFirst(guesses: AsyncIterable<Guess>): AsyncGenerator<Guess> {
  const isPrivate = ({ keys }: ValueWrite): boolean => isUnderPrivateKey(keys);
  for await (const writes of guesses) {
    if (writes.some(isPrivate))
      yield writes.map((write) => (isPrivate(write) ? { ...write, keys: write.keys.slice(1) } : write));
    yield writes;
  }
}

async function* listGuesses(field: KnownField): AsyncGenerator<Guess> {
  yield* listTracedWrites(field);
  yield* listWritesIntoFilledLists(field);
  yield* listWritesIntoEqualTexts(field);
  // An image has guesses of its own, which know its parts.
  if (getFieldName(field.change.path.at(-1)) !== "image") yield* guessWritesIntoText(field);
  const slots = [...listImageSlots(field), ...listTextSlots(field), ...listSlotsByName(field), ...listItemSlots(field)];
  // Each rank is probed alone, so that no value hides a better one. The best adds to the chart's own content.
  const getRank = ({ keys }: ValueSlot): number =>
    field.known.isPreferred(keys) ? Number(!/extra|additional/i.test(keys.join())) : 2;
  const groups = [0, 1, 2].map((rank) => slots.filter((slot) => getRank(slot) === rank));
  for await (const { guesses } of selectSlots(field, groups)) yield* guesses;
  if (getFieldName(field.change.path.at(-1)) === "image") yield* guessWritesIntoText(field);
}

function writeGuess({ unit, known }: KnownField, location: YamlLocation, writes: Guess): string | undefined {
  // kubectl and kustomize may drop a null from a HelmRelease or an Application before Helm sees it.
  const losesNull = unit.deployer !== undefined && location.keys.length > 0;
  if (losesNull && writes.some(({ value }) => value === null)) return undefined;
  let text = readValuesText(unit, location);
  for (const { keys, value } of writes) {
    if (text === undefined) break;
    const keysInFile = [...location.keys, ...keys];
    // Keep the key order that the existing chart value has. The rendered value has lost that order, because Helm's
    // `toYaml` sorts keys.
    text =
      value === undefined
        ? removeValueFromYamlText(text, location.offset, keysInFile)
        : setValueInYamlText(text, location.offset, keysInFile, orderKeysLike(value, [known.get(keys) ?? null]));
  }
  return text;
}

/**
 * Guesses writes to the chart value that is traced to the field, or to a list or map around it. Only rendering shows
 * whether a template treats 0, false or "" as unset, and whether deleting a key is enough or a null must override the
 * chart's default.
 */
function listTracedWrites(field: KnownField): readonly Guess[] {
  const { object, fixedObject, change, type, known } = field;
  const fieldKeys = toKeyPath(object.value, findExistingPathPrefix(object.value, change.path, type), type) ?? [];
  return fieldKeys.flatMap((_, height): readonly Guess[] => {
    const keys = fieldKeys.slice(0, fieldKeys.length - height);
    const rendered = valueAtKeyPath(object.value, keys);
    const wanted = valueAtKeyPath(fixedObject, keys);
    const chartValue = object.sources.get(toJsonPointer(keys))?.chartValue ?? inferMapValue(object, keys);
    if (chartValue === undefined)
      return height === 0 && isCollection(wanted) ? [traceDifferences(field, keys, wanted).writes] : [];
    if (wanted !== undefined && !isCollection(wanted)) {
      const imageGuesses =
        keys.at(-1) === "image" && typeof rendered === "string" && typeof wanted === "string"
          ? listImageGuesses(known, chartValue.path.slice(0, -1), rendered, wanted)
          : [];
      const { writes } = traceDifferences(field, keys, wanted);
      // An empty value of the same name in a deeper section often overrides the traced one for a single object.
      const overrides = known
        .listKeys((key, value) => key === chartValue.path.at(-1) && (value === null || value === ""))
        .filter((other) => other.length > chartValue.path.length)
        .slice(0, maxOverrides)
        .map((other) => writes.map((write) => ({ ...write, keys: other })));
      return [...(known.get(chartValue.path) === rendered ? [] : imageGuesses), writes, ...overrides];
    }
    const writes = listDifferingValues(rendered, wanted, chartValue.path);
    // Labels and annotations are assembled from several values, so a new one need not go where its siblings are.
    const namesakes =
      /^(?:labels|annotations)$/.test(String(keys.at(-1))) && onlyAddsEntries(rendered, wanted)
        ? known.listCloserNamesakes(chartValue.path)
        : [];
    return [
      ...namesakes.slice(0, 1).map((namesake) => listDifferingValues(rendered, wanted, namesake)),
      writes,
      writes.map((write) => ({ ...write, value: write.value ?? null })),
    ];
  });
}

function onlyAddsEntries(before: Value | undefined, after: Value | undefined): boolean {
  return [...asMap(before)].every(([key, value]) => equalValues(value, asMap(after).get(key) ?? null));
}

/**
 * Changes the scalars at or below `keys` that have a chart value of their own, such as the level in `--v=2`. `result`
 * is what the chart then renders at `keys`.
 */
function traceDifferences(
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
function inferMapValue(
  { value, sources }: RenderedObject,
  keys: KeyPath,
): Pick<NonNullable<FieldSource["chartValue"]>, "path"> | undefined {
  // A pod's spec or a container may have entries from one section of the values, but is no copy of that section.
  const lastKey = keys.at(-1);
  if (typeof lastKey !== "string" || structuralFields.includes(lastKey)) return undefined;
  for (const name of asMap(valueAtKeyPath(value, keys)).keys()) {
    const valueKeys = sources.get(toJsonPointer([...keys, name]))?.chartValue?.path;
    if (valueKeys?.at(-1) === name && valueKeys.length > 1) return { path: valueKeys.slice(0, -1) };
  }
  return undefined;
}

/** Lists the writes that turn `before` into `after`: key by key for maps, which Helm merges, and whole for lists. */
function listDifferingValues(before: Value | undefined, after: Value | undefined, keys: ValueKeys): Guess {
  if (before !== undefined && after !== undefined && equalValues(before, after)) return [];
  if (!isMap(after) || after.size === 0) return [{ keys, value: after ?? (isList(before) ? [] : undefined) }];
  return [...new Set([...asMap(before).keys(), ...after.keys()])].flatMap((key) =>
    listDifferingValues(asMap(before).get(key), after.get(key), [...keys, key]),
  );
}

/** Lists the paths of the field and of its ancestors that end in a name, the innermost first. */
function listNamedPaths({ change }: ChartField): readonly { readonly path: FieldPath; readonly name: string }[] {
  return change.path
    .flatMap((element, index) =>
      element.kind === "field" ? [{ path: change.path.slice(0, index + 1), name: element.name }] : [],
    )
    .filter(({ name }) => !structuralFields.includes(name))
    .toReversed();
}

/** Guesses writes to the values whose items are a part of a list around the field, whatever their keys. */
function listWritesIntoFilledLists(field: KnownField): readonly Guess[] {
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
function listWritesIntoEqualTexts({ object, change: { path, live }, type, known }: KnownField): readonly Guess[] {
  const rendered = valueAtPath(object.value, path, type);
  // Charts often pass such a value to `tpl`, and a live value must never become template code.
  if (typeof rendered !== "string" || typeof live !== "string" || live.includes("{{")) return [];
  const text = rendered.trim();
  if (!text.includes("\n")) return [];
  return known
    .listKeys((_, value) => typeof value === "string" && value.trim() === text)
    .map((keys) => [{ keys, value: live }]);
}

/** Lists the empty values that may replace a whole text of several lines, which the chart otherwise assembles. */
function listTextSlots({ change: { path, live }, known }: KnownField): readonly ValueSlot[] {
  if (typeof live !== "string" || !live.trim().includes("\n") || live.includes("{{")) return [];
  const mayHoldText = (key: string): boolean =>
    /conf|content|file|script|text|yaml/i.test(key) && !/existing|secret|map$|name$|path$/i.test(key);
  return known
    .listKeys((key, value) => value === "" && mayHoldText(key))
    .map((keys) => ({ keys, sample: { keys, value: "" }, path, guesses: [[{ keys, value: live }]] }));
}

function listImageSlots({ object, change: { path, live }, type, known }: KnownField): readonly ValueSlot[] {
  const rendered = valueAtPath(object.value, path, type);
  const element = path.at(-1);
  if (element?.kind !== "field" || element.name !== "image") return [];
  if (typeof rendered !== "string" || typeof live !== "string") return [];
  return listTagKeys(known).map((keys) => ({
    keys,
    sample: { keys, value: "" },
    path,
    guesses: listImageGuesses(known, keys.slice(0, -1), rendered, live),
  }));
}

/** Lists the values that are named like the field or one of its ancestors, and have a shape that fits. */
function listSlotsByName(field: KnownField): readonly ValueSlot[] {
  const { object, fixedObject, type, known } = field;
  return listNamedPaths(field).flatMap(({ path, name }) => {
    const wanted = valueAtPath(fixedObject, path, type);
    if (wanted === undefined) return [];
    const keysInObject = toKeyPath(object.value, path, type);
    // The value of a list need only supply the changes that no other value makes.
    const traced =
      keysInObject !== undefined && isList(wanted)
        ? traceDifferences(field, keysInObject, wanted)
        : { writes: [], result: valueAtPath(object.value, path, type) };
    if (equalValues(traced.result ?? null, wanted)) return [];
    const isNamedAlike = (key: string): boolean =>
      keyPatternsByField.get(name)?.test(key) ?? key.toLowerCase().includes(name.toLowerCase());
    return known.listKeys(isNamedAlike).flatMap((keys) =>
      listShapes({ keys, name, current: known.get(keys) ?? null }, traced.result, wanted).flatMap((guesses) => {
        const sample = guesses[0]?.at(-1);
        return sample ? [{ keys, sample, path, guesses: guesses.map((writes) => [...traced.writes, ...writes]) }] : [];
      }),
    );
  });
}

/**
 * Lists the scalar values that are named like a new flag or variable, such as `zone` for `--cloud-zone`. A chart often
 * prints such an item only if its value is set, and through `tpl` or a variable, which no trace follows.
 */
function listItemSlots(field: KnownField): readonly ValueSlot[] {
  const { object, fixedObject, type, known } = field;
  return listNamedPaths(field).flatMap(({ path }) => {
    const [item, otherItem] = subtractItems(
      listAt(valueAtPath(fixedObject, path, type)),
      listAt(valueAtPath(object.value, path, type)),
    );
    const entry = item === undefined || otherItem !== undefined ? undefined : toMapEntry([], item);
    const value = entry?.value;
    if (entry === undefined || typeof value !== "string" || value === "" || value.includes("{{")) return [];
    const normalize = (name: string): string => name.toLowerCase().replace(/[^a-z\d]/g, "");
    const itemName = normalize(entry.keys.join(""));
    return known
      .listKeys(
        (key, current) => (current === null || typeof current === "string") && itemName.endsWith(normalize(key)),
      )
      .map((keys) => ({ keys, sample: { keys, value }, path, guesses: [[{ keys, value }]] }));
  });
}

interface NamedValue {
  readonly keys: ValueKeys;
  /** The name of the field that the value may set. */
  readonly name: string;
  readonly current: Value;
}

/** For each shape that the value may have, lists the guesses that turn `rendered` into `wanted`. */
function listShapes(
  { keys, name, current }: NamedValue,
  rendered: Value | undefined,
  wanted: Value,
): readonly (readonly Guess[])[] {
  // An empty value often stands for a default that any content replaces as a whole, such as a preset of resources. The
  // chart's own labels, checksums and files are never copied, since they must follow the chart.
  const mayReplaceDefault =
    !hasChildren(current) && hasChildren(rendered) && /resources|probe|context|strategy|^args|^command/i.test(name);
  const whole = mayReplaceDefault ? [listDifferingValues(undefined, wanted, keys)] : [];
  if (isList(wanted)) {
    const guesses = listItemWrites(keys, current, isList(rendered) ? rendered : [], wanted);
    const replacesList = keys.at(-1) === name && (current === null || isList(current));
    return replacesList ? [[...guesses.slice(0, 1), ...whole]] : guesses.map((writes) => [writes]);
  }
  if (isMap(wanted))
    return current === null || isMap(current) ? [[listDifferingValues(rendered, wanted, keys), ...whole]] : [];
  const fits = current === null || current === "" || typeof current === typeof wanted;
  return fits && name !== "value" ? [[[{ keys, value: wanted }]]] : [];
}
