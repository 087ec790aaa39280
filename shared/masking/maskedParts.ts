/**
 * Pairs each masked part of a value with the part that a file has in its place. A part is a scalar, a list item or a
 * line of a text. Pairs go by what is visible, so they need no knowledge of what a file writes for a secret.
 */

import { parseJson } from "../fieldpath/json.ts";
import {
  isList,
  isMap,
  listAt,
  stringAt,
  type Value,
  type ValueList,
  type ValueMap,
  valueAt,
} from "../fieldpath/value.ts";
import { isBareFlag } from "../util/arguments.ts";
import { containsMaskToken, replaceMaskTokens } from "./tokens.ts";

/**
 * Gives what stands for a masked part, or undefined to leave it out. `own` is the file's part, and `name` is the nearest
 * key or name of an item.
 */
type PartChooser = (part: string, own: Value | undefined, name: string) => Value | undefined;

/** Undefined if the value is left out as a whole. */
export function replaceMaskedParts(
  masked: Value,
  own: Value | undefined,
  choose: PartChooser,
  name = "",
): Value | undefined {
  if (!containsMaskToken(masked)) return masked;
  if (isMap(masked)) return replaceInMap(masked, own, choose, name);
  if (isList(masked)) return replaceInList(masked, listAt(own), choose, name);
  const text = String(masked);
  if (!text.includes("\n") || typeof own !== "string") return choose(text, own, name);
  const result = replaceInList(text.split("\n"), own.split("\n"), choose, name).join("\n");
  // JSON may not parse without one of its lines.
  const isJson = (candidate: string): boolean => parseJson(candidate).problem === undefined;
  return isJson(own) && !containsMaskToken(result) && !isJson(result) ? own : result;
}

/** A map that the file lacks is left out together with its scalar, since a variable is invalid without its value. */
function replaceInMap(masked: ValueMap, own: Value | undefined, choose: PartChooser, name: string): Value | undefined {
  const result = new Map<string, Value>();
  for (const [key, child] of masked) {
    const childName = key === "value" ? (stringAt(masked, "name") ?? name) : key;
    const replaced = replaceMaskedParts(child, valueAt(own, key), choose, childName);
    if (replaced !== undefined) result.set(key, replaced);
    else if (own === undefined) return undefined;
    // The file's variable has a `valueFrom`, which must not go without a `value` in its place.
    else if (key === "value") return own;
  }
  return result;
}

function replaceInList(masked: ValueList, own: ValueList, choose: PartChooser, name: string): ValueList {
  const [items, ownItems] = [new Set(masked), new Set(own)];
  const unpaired = new Set([...own.keys()].filter((index) => !items.has(own[index] ?? null)));
  const keys = new Set(masked.flatMap((item) => readKey(item) ?? []));
  const result: Value[] = [];

  /** How well the file's item at an index fits a masked one. Zero if it does not. */
  function rateFit(item: Value, index: number, ownIndex: number): number {
    const candidate = own[ownIndex];
    const key = readKey(candidate);
    const isInPlace = own[ownIndex - 1] === result.at(-1) || (isMap(item) && ownIndex === index);
    if (key !== undefined && key === readKey(item))
      return 2 + 2 * Number(fitsMask(item, candidate)) + Number(isInPlace);
    // An item whose key is still there belongs to that one.
    if (keys.has(key ?? "") || (isMap(item) && readKey(item) !== undefined)) return 0;
    const hasVisibleText = typeof item === "string" && replaceMaskTokens(item, () => "").trim() !== "";
    if (candidate === "") return 0;
    // An item that is hidden whole may stand for any, and the file must not lose its own.
    return (hasVisibleText ? 2 * Number(fitsMask(item, candidate)) : 1) + Number(isInPlace);
  }

  for (const [index, item] of masked.entries()) {
    if (ownItems.has(item) || !containsMaskToken(item)) {
      result.push(item);
      continue;
    }
    let best = { index: -1, fit: 0 };
    for (const ownIndex of unpaired) {
      const fit = rateFit(item, index, ownIndex);
      if (fit > best.fit) best = { index: ownIndex, fit };
    }
    unpaired.delete(best.index);
    const replaced = replaceMaskedParts(item, own[best.index], choose, name);
    if (replaced !== undefined) result.push(replaced);
    else if (readKey(item) === undefined && isBareFlag(masked[index - 1])) result.pop();
  }
  return result;
}

/** What identifies an item or a line: the `name` of a map, or the text up to the first "=" or ":". */
function readKey(item: Value | undefined): string | undefined {
  if (typeof item !== "string") return stringAt(item, "name");
  return /^\s{0,200}(?:- |export )?[\w./"'-]{1,200} ?[=:]/.exec(item)?.[0];
}

/** Whether a scalar has all that is visible of a masked text, in the same order. */
export function fitsMask(masked: Value, own: Value | undefined): boolean {
  if (typeof masked !== "string" || own === undefined || isMap(own) || isList(own)) return false;
  const text = String(own);
  const [first = "", ...rest] = replaceMaskTokens(masked, () => "\0").split("\0");
  const last = rest.pop() ?? "";
  let offset = text.startsWith(first) ? first.length : -1;
  for (const part of rest) {
    const start = offset < 0 ? -1 : text.indexOf(part, offset);
    offset = start < 0 ? -1 : start + part.length;
  }
  return offset >= 0 && text.endsWith(last) && offset + last.length <= text.length;
}
