/**
 * Comparison of field names and JSON values. It defines the sort order of path elements, field sets and FieldsV1.
 * Invariant: names are ordered by their UTF-8 bytes. An int and a float are compared as float64, two ints exactly.
 * Counterpart in Go: structured-merge-diff `value.Compare`.
 */

import { compareLists } from "../util/collections.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap, valueAt } from "./value.ts";

/**
 * Compares two values for sorting. Values of different types are ordered number < string < boolean < list < map < null.
 */
export function compareValues(a: Value, b: Value): number {
  if (typeof a === "string" && typeof b === "string") return compareUtf8Strings(a, b);
  if (a === b) return 0;
  const rank = getTypeSortRank(a);
  const difference = rank - getTypeSortRank(b);
  if (difference !== 0) return difference;
  switch (rank) {
    case 0:
      return compareNumbers(a as number | bigint, b as number | bigint);
    case 2:
      return a === false ? -1 : 1;
    case 3:
      return compareLists(a as ValueList, b as ValueList, compareValues);
    case 4:
      return compareMaps(a as ValueMap, b as ValueMap);
    default:
      return 0;
  }
}

/** Whether two values are equal for merging: `1` equals `1.0`, null equals only null. */
export function equalValues(a: Value, b: Value): boolean {
  if (a === b) return true;
  if (Array.isArray(a)) {
    return (
      Array.isArray(b) && a.length === b.length && a.every((item, i) => equalValues(item, (b as ValueList)[i] as Value))
    );
  }
  if (a instanceof Map) {
    if (!(b instanceof Map) || a.size !== b.size) return false;
    for (const [key, value] of a) {
      const valueInB = b.get(key);
      if (valueInB === undefined || !equalValues(value, valueInB)) return false;
    }
    return true;
  }
  return typeof a === "bigint" || typeof b === "bigint" ? compareValues(a, b) === 0 : false;
}

/**
 * Compares two strings by their UTF-8 bytes. This differs from JavaScript's `<` for characters outside the Basic
 * Multilingual Plane.
 */
export function compareUtf8Strings(a: string, b: string): number {
  if (a === b) return 0;
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const codeUnitA = a.charCodeAt(i);
    const codeUnitB = b.charCodeAt(i);
    if (codeUnitA !== codeUnitB)
      return codeUnitA >= 0xd800 && codeUnitB >= 0xd800
        ? toCodePointOrder(codeUnitA) - toCodePointOrder(codeUnitB)
        : codeUnitA - codeUnitB;
  }
  return a.length - b.length;
}

/** Remaps a UTF-16 code unit so that surrogates sort after U+E000 to U+FFFF, as the code points that they encode do. */
function toCodePointOrder(codeUnit: number): number {
  return codeUnit >= 0xe000 ? codeUnit - 0x800 : codeUnit + 0x2000;
}

function getTypeSortRank(value: Value): number {
  switch (typeof value) {
    case "number":
    case "bigint":
      return 0;
    case "string":
      return 1;
    case "boolean":
      return 2;
    default:
      return value === null ? 5 : Array.isArray(value) ? 3 : 4;
  }
}

function compareNumbers(a: number | bigint, b: number | bigint): number {
  if (typeof a === typeof b) return a < b ? -1 : a > b ? 1 : 0;
  const floatA = Number(a);
  const floatB = Number(b);
  return floatA < floatB ? -1 : floatA > floatB ? 1 : 0;
}

/**
 * Compares two maps entry by entry, in key order. At the first differing key, the map with the smaller key sorts first.
 */
function compareMaps(a: ValueMap, b: ValueMap): number {
  const compareEntries = (keyA: string, keyB: string): number =>
    compareUtf8Strings(keyA, keyB) || compareValues(a.get(keyA) as Value, b.get(keyB) as Value);
  return compareLists([...a.keys()].sort(compareUtf8Strings), [...b.keys()].sort(compareUtf8Strings), compareEntries);
}

/**
 * Whether `whole` has every field of `part` with the same value, as a live object has after the server added its
 * defaults. Lists must have the same length, and are compared item by item.
 */
export function isSubsetOf(part: Value, whole: Value | undefined): boolean {
  if (isMap(part) && isMap(whole)) return [...part].every(([key, field]) => isSubsetOf(field, whole.get(key)));
  if (isList(part) && isList(whole))
    return part.length === whole.length && part.every((item, index) => isSubsetOf(item, whole[index]));
  return whole !== undefined && equalValues(part, whole);
}

/** Like `isSubsetOf`, but the live value may lack empty, zero and false fields, which the server and operators drop. */
export function isSatisfiedByLive(sent: Value, live: Value | undefined): boolean {
  if (isMap(sent)) return [...sent].every(([key, field]) => isSatisfiedByLive(field, valueAt(live, key)));
  if (!isList(sent)) return live === undefined ? !sent : sent === null || equalValues(sent, live);
  const liveItems = isList(live) ? live : [];
  return sent.length === liveItems.length && sent.every((item, index) => isSatisfiedByLive(item, liveItems[index]));
}
