/** What may happen between two applies: somebody edits the live object, the file changes, or both. */
import type { ClusterObject } from "../cluster/connect.ts";

export interface Random {
  /** At least 0 and less than `limit`. */
  below(limit: number): number;
  pick<T>(from: readonly T[]): T;
  shuffled<T>(from: readonly T[]): T[];
}

/** Random numbers, the same for the same seed. */
export function randomFrom(seed: number): Random {
  let state = seed >>> 0;
  const below = (limit: number): number => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) % limit;
  };
  return {
    below,
    pick<T>(from: readonly T[]): T {
      return from[below(from.length)] as T;
    },
    shuffled: (from) =>
      from
        .map((one) => ({ one, at: below(2 ** 31) }))
        .sort((a, b) => a.at - b.at)
        .map(({ one }) => one),
  };
}

/** Returns the changed object, or "unfit" if this change does not apply to it. */
type Edit = (object: ClusterObject, random: Random) => ClusterObject | "unfit";

export interface Disturbance {
  readonly name: string;
  /** Made to the live object, as by `kubectl edit`. */
  readonly live?: Edit;
  /** Made to the manifest. */
  readonly file?: Edit;
}

export const disturbances: readonly Disturbance[] = [
  { name: "untouched" },
  { name: "value-edited-live", live: changeValue },
  { name: "field-removed-live", live: removeField },
  { name: "item-added-live", live: addItem },
  { name: "value-changed-in-file", file: changeValue },
  { name: "field-removed-in-file", file: removeField },
  { name: "item-added-in-file", file: addItem },
  { name: "both-changed", live: changeValue, file: changeValue },
];

type Json = null | boolean | number | string | Json[] | { [key: string]: Json };
type Holder = Json[] | { [key: string]: Json };

interface Place {
  readonly holder: Holder;
  readonly key: string | number;
}

function changeValue(object: ClusterObject, random: Random): ClusterObject | "unfit" {
  return editRandomPlace(
    object,
    random,
    (value) => value === null || typeof value !== "object",
    ({ holder, key }) => {
      const value = at(holder, key);
      const next = typeof value === "number" ? value + 1 : typeof value === "boolean" ? !value : `${value ?? ""}x`;
      put(holder, key, next);
    },
  );
}

function removeField(object: ClusterObject, random: Random): ClusterObject | "unfit" {
  return editRandomPlace(
    object,
    random,
    () => true,
    ({ holder, key }) => {
      if (Array.isArray(holder)) holder.splice(Number(key), 1);
      else delete holder[key];
    },
  );
}

/** Adds a copy of a list's first item with another name or port, or an entry to a map of strings. */
function addItem(object: ClusterObject, random: Random): ClusterObject | "unfit" {
  const holdsMore = (value: Json): boolean => (Array.isArray(value) ? value.length > 0 : isTexts(value));
  return editRandomPlace(object, random, holdsMore, ({ holder, key }) => {
    const value = at(holder, key);
    if (!Array.isArray(value)) {
      if (value !== null && typeof value === "object") value.added = "x";
      return;
    }
    const copy = structuredClone(value[0] as Json);
    if (copy !== null && typeof copy === "object" && !Array.isArray(copy)) {
      for (const [name, part] of Object.entries(copy)) {
        if (/^(name|mountPath|path|key|ip)$/.test(name) && typeof part === "string") copy[name] = `${part}x`;
        if (/[pP]ort$/.test(name) && typeof part === "number") copy[name] = part + 1;
      }
    }
    value.push(typeof copy === "string" ? `${copy}x` : copy);
  });
}

function isTexts(value: Json): boolean {
  return (
    value !== null &&
    typeof value === "object" &&
    Object.values(value).length > 0 &&
    Object.values(value).every((one) => typeof one === "string")
  );
}

function editRandomPlace(
  object: ClusterObject,
  random: Random,
  fits: (value: Json) => boolean,
  edit: (place: Place) => void,
): ClusterObject | "unfit" {
  const copy = structuredClone(object) as { [key: string]: Json };
  const places = placesIn(copy, []).filter(({ holder, key }) => fits(at(holder, key)));
  if (places.length === 0) return "unfit";
  edit(random.pick(places));
  return copy as unknown as ClusterObject;
}

/** The paths that a user may edit, without the object's identity and server-set fields. */
function placesIn(holder: Holder, above: readonly (string | number)[]): readonly Place[] {
  const keys = Array.isArray(holder) ? holder.keys() : Object.keys(holder);
  return [...keys].flatMap((key) => {
    const path = [...above, key];
    if (/^(apiVersion|kind|status|metadata,(?!labels|annotations)[^,]*)$/.test(path.join())) return [];
    const value = at(holder, key);
    const below = value !== null && typeof value === "object" ? placesIn(value, path) : [];
    return path.join() === "metadata" ? below : [{ holder, key }, ...below];
  });
}

function at(holder: Holder, key: string | number): Json {
  return (Array.isArray(holder) ? holder[Number(key)] : holder[key]) as Json;
}

function put(holder: Holder, key: string | number, value: Json): void {
  if (Array.isArray(holder)) holder[Number(key)] = value;
  else holder[key] = value;
}
