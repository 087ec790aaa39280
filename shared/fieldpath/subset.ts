/** Comparisons that allow the second value to have more map keys, as a live object has after the server added its defaults. */
import { equalValues } from "./compare.ts";
import { isList, isMap, type Value, valueAt } from "./value.ts";

/** Whether `whole` has every field of `part` with the same value. Lists must have the same length, and are compared item by item. */
export function isSubsetOf(part: Value, whole: Value | undefined): boolean {
  if (isMap(part) && isMap(whole)) return [...part].every(([key, field]) => isSubsetOf(field, whole.get(key)));
  if (isList(part) && isList(whole)) return part.length === whole.length && part.every((item, index) => isSubsetOf(item, whole[index]));
  return whole !== undefined && equalValues(part, whole);
}

/** Like `isSubsetOf`, but the live value may lack empty, zero and false fields, which the server and operators drop. */
export function isSatisfiedByLive(sent: Value, live: Value | undefined): boolean {
  if (isMap(sent)) return [...sent].every(([key, field]) => isSatisfiedByLive(field, valueAt(live, key)));
  if (!isList(sent)) return live === undefined ? !sent : sent === null || equalValues(sent, live);
  const liveItems = isList(live) ? live : [];
  return sent.length === liveItems.length && sent.every((item, index) => isSatisfiedByLive(item, liveItems[index]));
}
