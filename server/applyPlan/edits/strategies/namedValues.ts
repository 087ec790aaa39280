/** Guesses writes to the chart values whose names suggest that they set a field, and that are seen to reach it. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { getFieldName } from "../../../../shared/fieldpath/pathElement.ts";
import { hasChildren, isList, isMap, listAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { findFieldSource } from "../../../desiredState/render/public.ts";
import { type KnownField, listNamedPaths } from "./chartField.ts";
import { listImageGuesses, listTagKeys } from "./imageValues.ts";
import { listItemWrites, subtractItems, toMapEntry } from "./listValues.ts";
import { listDifferingWrites, traceDifferences } from "./tracedValues.ts";
import { type Guess, type Spellings, selectSlots, type ValueKeys, type ValueSlot } from "./valueSlots.ts";

/** The words in the keys of the values that set a field, where charts use others than the field's name. */
const keyPatternsByField: ReadonlyMap<string, RegExp> = new Map([
  ["args", /args|arguments|flags|options/i],
  ["command", /command|args|arguments|flags|options/i],
  ["containers", /containers|sidecars/i],
  ["data", /data|config|settings|params|env|^cm$/i],
  ["image", /image(?!registry|pull|tag|version|digest)/i],
  ["replicas", /replica/i],
]);

const slotFinders: readonly ((field: KnownField) => readonly ValueSlot[])[] = [
  listImageSlots,
  listTextSlots,
  listSlotsByName,
  listItemSlots,
];

export async function* guessByName(field: KnownField): AsyncGenerator<Spellings> {
  const slots = slotFinders.flatMap((listSlots) => listSlots(field));
  // Each rank is probed alone, so that no value hides a better one. The best adds to the chart's own content.
  const getRank = ({ keys }: ValueSlot): number =>
    field.known.isPreferred(keys) ? Number(!/extra|additional/i.test(keys.join())) : 2;
  const groups = [0, 1, 2].map((rank) => slots.filter((slot) => getRank(slot) === rank));
  for await (const { guesses } of selectSlots(field, groups)) yield* guesses;
}

/** Lists the empty values that may replace a whole text of several lines, which the chart otherwise assembles. */
function listTextSlots({ change: { path, live }, known }: KnownField): readonly ValueSlot[] {
  if (typeof live !== "string" || !live.trim().includes("\n") || live.includes("{{")) return [];
  const mayHoldText = (key: string): boolean =>
    /conf|content|file|script|text|yaml/i.test(key) && !/existing|secret|map$|name$|path$/i.test(key);
  return known
    .listKeys((key, value) => value === "" && mayHoldText(key))
    .map((keys) => ({ keys, sample: { keys, value: "" }, path, guesses: [[[{ keys, value: live }]]] }));
}

/** Lists the sections with a tag, one of which may hold the parts of the image. */
function listImageSlots({ object, change: { path, live }, type, known }: KnownField): readonly ValueSlot[] {
  const rendered = valueAtPath(object.value, path, type);
  if (getFieldName(path.at(-1)) !== "image" || typeof rendered !== "string" || typeof live !== "string") return [];
  const tracedKeys = findFieldSource(object, path, type)?.chartValue?.path.join("\n");
  const tagKeys = listTagKeys(known);
  const isSet = (keys: ValueKeys): boolean => Boolean(known.get(keys));
  // If the image has its tag from one value, another that is set has no effect on it. An empty one may override it.
  const isTagTraced = tagKeys.some((keys) => keys.join("\n") === tracedKeys && isSet(keys));
  return tagKeys
    .filter((keys) => !(isTagTraced && isSet(keys)))
    .map((keys) => ({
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
        return sample
          ? [{ keys, sample, path, guesses: guesses.map((writes) => [[...traced.writes, ...writes]]) }]
          : [];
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
      .map((keys) => ({ keys, sample: { keys, value }, path, guesses: [[[{ keys, value }]]] }));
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
  const whole = mayReplaceDefault ? [listDifferingWrites(undefined, wanted, keys)] : [];
  if (isList(wanted)) {
    const guesses = listItemWrites(keys, current, isList(rendered) ? rendered : [], wanted);
    const replacesList = keys.at(-1) === name && (current === null || isList(current));
    return replacesList ? [[...guesses.slice(0, 1), ...whole]] : guesses.map((writes) => [writes]);
  }
  if (isMap(wanted))
    return current === null || isMap(current) ? [[listDifferingWrites(rendered, wanted, keys), ...whole]] : [];
  const fits = current === null || current === "" || typeof current === typeof wanted;
  return fits && name !== "value" ? [[[{ keys, value: wanted }]]] : [];
}
