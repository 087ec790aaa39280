/**
 * Guesses the entry of a list or map of the values from which a loop has printed an item, by the scalars that both have.
 * A new entry is modelled on that of a neighbouring item. The loops may be nested, and an item may be a line of a text.
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { getFieldName } from "../../../../shared/fieldpath/pathElement.ts";
import {
  asMap,
  isCollection,
  isList,
  isMap,
  isTruthy,
  listAt,
  type Value,
} from "../../../../shared/fieldpath/value.ts";
import type { Hunk } from "../../../../shared/hunks/hunks.ts";
import { type KeyPath, valueAtKeyPath, withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import type { ValueNode } from "../../../../shared/manifest/valueNodes.ts";
import { listNodes } from "../../../../shared/manifest/valueNodes.ts";
import { deriveValue } from "./knownValues.ts";
import { readPrintedScalar } from "./textStructure.ts";

/** Lists the versions of `values` that may end one difference of the rendered `object`, the likeliest first. */
export function listEntryEdits(values: Value, object: Value, hunk: Hunk): readonly Value[] {
  const { kind, items, file: rendered, live: wanted } = hunk;
  const keys = toHunkKeys(hunk);
  if (kind === "order") return [];
  const key = keys.at(-1) ?? "";
  if (rendered !== undefined && wanted !== undefined)
    return isCollection(wanted)
      ? []
      : [
          ...listScalarEdits(values, rendered, wanted, items),
          ...addOptionalField(values, key, wanted, [object, ...items]),
        ];
  const outerItems = kind === "item" ? items.slice(0, -1) : items;
  // A map's entry counts as an item with its key in it.
  const toItem = (name: string | number, value: Value): Value => (typeof name === "string" ? [name, value] : value);
  if (wanted === undefined)
    return findEntries(values, toItem(key, rendered ?? null), outerItems).map((entry) => without(values, entry.keys));
  const parent = valueAtKeyPath(object, keys.slice(0, -1));
  const siblings = isCollection(parent) ? [...parent.entries()].map(([name, value]) => toItem(name, value)) : [];
  const position = typeof key === "number" ? Math.min(key, siblings.length) : siblings.length;
  const models = [
    ...siblings
      .slice(0, position)
      .toReversed()
      .map((item) => ({ item, offset: 1 })),
    ...siblings.slice(position).map((item) => ({ item, offset: 0 })),
  ];
  const asSibling = models
    .map(({ item, offset }) => ({ item, offset, entries: findEntries(values, item, outerItems) }))
    .flatMap(({ item, offset, entries }) => entries.slice(0, 2).map((entry) => ({ item, offset, entry })))
    .toSorted((a, b) => b.entry.share - a.entry.share)
    .flatMap(({ item, offset, entry }) => addSibling(values, entry, offset, item, toItem(key, wanted)));
  return [...addOptionalField(values, key, wanted, [object, ...items]), ...asSibling];
}

/** A field that an item lacks, or has from a default, is most likely set by the key of the same name in its entry. */
function addOptionalField(
  values: Value,
  key: string | number,
  wanted: Value,
  items: readonly Value[],
): readonly Value[] {
  return (typeof key === "string" ? listEnclosingEntries(values, items) : [])
    .slice(0, 2)
    .map((keys) => withValueAtKeyPath(values, [...keys, key], wanted));
}

/** Lists the likeliest entry for each of the `items` around a field, which start with its object. The innermost is first. */
export function listEnclosingEntries(values: Value, items: readonly Value[]): readonly KeyPath[] {
  const entries = items.flatMap((item) => findEntries(values, item, items).find(({ value }) => isMap(value)) ?? []);
  return [...new Map(entries.toReversed().map(({ keys }) => [keys.join("\n"), keys])).values()];
}

export function toHunkKeys({ path }: Hunk): KeyPath {
  return path.map((element) => (element.kind === "index" ? Number(element.index) : (getFieldName(element) ?? "")));
}

function listScalarEdits(values: Value, rendered: Value, wanted: Value, items: readonly Value[]): readonly Value[] {
  const texts = [...items, rendered].map(listTexts);
  return listNodes(values)
    .flatMap(({ keys, value }) => {
      // The other strategies know the values that are in no list.
      const edited = keys.some((key) => typeof key === "number") ? convert(value, rendered, wanted) : undefined;
      return edited === undefined ? [] : { keys, edited, score: rateContext(values, keys, texts) };
    })
    .toSorted((a, b) => b.score - a.score)
    .map(({ keys, edited }) => withValueAtKeyPath(values, keys, edited));
}

/** The value that prints as `wanted`, if `value` prints as `rendered`. */
function convert(value: Value, rendered: Value, wanted: Value): Value | undefined {
  if (equalValues(value, rendered)) return wanted;
  return isCollection(value) || isCollection(wanted) ? undefined : deriveValue(value, String(rendered), String(wanted));
}

function listScalarNodes(value: Value): readonly ValueNode[] {
  return listNodes(value).filter((node) => !isCollection(node.value) && node.value !== null && node.value !== "");
}

function listTexts(value: Value): readonly string[] {
  return listScalarNodes(value).map((node) => String(node.value));
}

/** How well the texts show a scalar: whole, as a word of one, or not at all. */
function rateScalar(scalar: string, texts: readonly string[]): number {
  if (texts.includes(scalar)) return 1;
  return texts.some((text) => findWord(text, scalar) >= 0) ? 0.75 : 0;
}

/** The offset of a part that continues no word or number of the text, or -1. */
function findWord(text: string, part: string): number {
  for (let start = text.indexOf(part); start >= 0; start = text.indexOf(part, start + 1))
    if (!/[a-z\d]/i.test(text.charAt(start - 1) + text.charAt(start + part.length))) return start;
  return -1;
}

/** How much the entries around a value have in common with the items around a field. Of two hosts, it tells which. */
function rateContext(values: Value, keys: KeyPath, itemTexts: readonly (readonly string[])[]): number {
  const texts = itemTexts.flat();
  return keys
    .flatMap((key, depth) => [key, ...asMap(valueAtKeyPath(values, keys.slice(0, depth + 1))).values()])
    .reduce<number>((sum, part) => sum + (typeof part === "string" && part ? rateScalar(part, texts) : 0), 0);
}

interface Entry extends ValueNode {
  /** How much of it the item shows, from 0 to 1. */
  readonly share: number;
}

/** Lists the entries that may have printed the item. No loop runs over the values as a whole. */
function findEntries(values: Value, item: Value, outerItems: readonly Value[]): readonly Entry[] {
  const texts = listTexts(item);
  const outerTexts = outerItems.map(listTexts);
  return listNodes(values)
    .filter(({ keys }) => keys.length > 1)
    .map((node) => {
      const key = node.keys.at(-1);
      const ratings = [...(typeof key === "string" ? [key] : []), ...listTexts(node.value)].map((scalar) =>
        rateScalar(scalar, texts),
      );
      const sum = ratings.reduce((a, b) => a + b, 0);
      return { ...node, sum, share: sum / Math.max(1, ratings.length) };
    })
    .filter(({ share }) => share >= 0.3)
    .map((entry) => ({ ...entry, context: rateContext(values, entry.keys.slice(0, -1), outerTexts) }))
    .toSorted((a, b) => b.sum * b.share - a.sum * a.share || b.context - a.context);
}

function without(values: Value, keys: KeyPath): Value {
  const parent = valueAtKeyPath(values, keys.slice(0, -1));
  const rest = isList(parent)
    ? parent.toSpliced(Number(keys.at(-1)), 1)
    : new Map([...asMap(parent)].filter(([key]) => key !== keys.at(-1)));
  return withValueAtKeyPath(values, keys.slice(0, -1), rest);
}

/** Adds the entry that relates to `wanted` as `entry` does to `model`. In a list, it goes `offset` places after it. */
function addSibling(values: Value, entry: ValueNode, offset: number, model: Value, wanted: Value): readonly Value[] {
  const parentKeys = entry.keys.slice(0, -1);
  const parent = valueAtKeyPath(values, parentKeys);
  const key = entry.keys.at(-1) ?? "";
  if (typeof key === "number") {
    const added = imitate(entry.value, model, wanted);
    return added === undefined
      ? []
      : [withValueAtKeyPath(values, parentKeys, listAt(parent).toSpliced(key + offset, 0, added))];
  }
  const [newKey, added] = listAt(imitate([key, entry.value], model, wanted));
  // A loop may skip the entries that are switched off.
  const skipped = asMap(parent).get(String(newKey));
  if (added === undefined || isTruthy(skipped)) return [];
  // A line need not have its neighbour's type, and `toYaml` quotes a string that looks like a number or a boolean.
  const typed = typeof wanted === "string" && typeof added === "string" ? readPrintedScalar(added) : added;
  const isTyped = typeof skipped === "boolean" || typeof skipped === "number";
  const spellings = isTyped && typeof added === "string" ? [readPrintedScalar(added), added] : [added, typed];
  return [...new Set(spellings)].map((value) => withValueAtKeyPath(values, [...parentKeys, String(newKey)], value));
}

/**
 * Replaces each scalar of an entry by what `wanted` has where `model` shows that scalar. One that it does not show, such
 * as a switch, stays. One whose place `wanted` lacks goes, as does a further entry of an inner list.
 */
export function imitate(entry: Value, model: Value, wanted: Value): Value | undefined {
  const places = listScalarNodes(model);
  const scalars = listTexts(entry);
  const usedPlaces = new Set<ValueNode>();
  function visit(value: Value, name: string | number): Value | undefined {
    if (isCollection(value)) {
      const children = [...value.entries()].flatMap(([key, child]) => {
        const result = visit(child, key);
        return result === undefined ? [] : [[String(key), result] as const];
      });
      if (children.length === 0 && [...value.keys()].length > 0) return undefined;
      return isList(value) ? children.map(([, child]) => child) : new Map(children);
    }
    const text = String(value ?? "");
    const rate = (place: ValueNode): number =>
      4 * rateScalar(text, [String(place.value)]) +
      (usedPlaces.has(place) ? 0 : 0.5) +
      (place.keys.at(-1) === name ? 0.25 : 0);
    const [place] = text === "" ? [] : places.filter((one) => rate(one) >= 3).toSorted((a, b) => rate(b) - rate(a));
    if (place === undefined) return value;
    usedPlaces.add(place);
    const counterpart = valueAtKeyPath(wanted, place.keys);
    if (counterpart === undefined || equalValues(place.value, value)) return counterpart;
    const word = readWord(String(place.value), String(counterpart), text, scalars);
    return typeof value === "number" && String(Number(word)) === word ? Number(word) : word;
  }
  return visit(entry, "");
}

/** Reads `line` by the layout of `modelLine`, which holds the `scalars`, and returns what stands in place of `scalar`. */
function readWord(modelLine: string, line: string, scalar: string, scalars: readonly string[]): string | undefined {
  const slots = [...new Set(scalars)]
    .map((text) => ({ text, start: findWord(modelLine, text) }))
    .filter(({ start }) => start >= 0)
    .toSorted((a, b) => a.start - b.start);
  let offset = slots[0]?.start ?? 0;
  if (!line.startsWith(modelLine.slice(0, offset))) return undefined;
  for (const [index, { text, start }] of slots.entries()) {
    const next = slots[index + 1];
    const separator = modelLine.slice(start + text.length, next?.start);
    const end = next === undefined ? line.length - separator.length : line.indexOf(separator, offset + 1);
    if (end < offset || !line.startsWith(separator, end)) return undefined;
    if (text === scalar) return line.slice(offset, end);
    offset = end + separator.length;
  }
  return undefined;
}
