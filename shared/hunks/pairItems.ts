/**
 * Pairs the items of two versions of a list. The merge, the edits and the wording all use this one function, so they
 * agree on which item was changed, added or removed.
 *
 * Invariants: the result does not depend on the order of keys, or on how an item is named in messages. Each item is
 * compared with a bounded number of others, so the time is that of a sort.
 */

import { equalValues, isSubsetOf } from "../fieldpath/compare.ts";
import { printJson, sortKeysRecursively } from "../fieldpath/json.ts";
import {
  hasChildren,
  isCollection,
  isList,
  isMap,
  type Value,
  type ValueList,
  type ValueMap,
  valueAt,
} from "../fieldpath/value.ts";
import { binarySearch, groupBy, groupByEachKey, memoize } from "../util/collections.ts";
import { findIdentity } from "./itemIdentity.ts";
import { isMultiLineText } from "./lines.ts";

export interface PairingOptions {
  /** The keys that identify an item by the list's schema. */
  readonly mergeKeys?: readonly string[] | undefined;
  readonly knownPairs?: ReadonlyMap<number, number>;
  /** Whether an item may be paired with one that has other values. By default every item may. */
  readonly mayDiffer?: (item: Value) => boolean;
  /** Whether the remaining items of two equally long lists are paired by position, unless their names differ. */
  readonly fallsBackToPosition?: boolean | undefined;
}

/**
 * Maps the indexes of `items` to those of their counterparts in `others`: equal items first, then those that only
 * gained fields, then by merge key or well-known identity, then by similarity.
 */
export function pairItems(
  items: ValueList,
  others: ValueList,
  options: PairingOptions = {},
): ReadonlyMap<number, number> {
  const { mergeKeys = [], knownPairs, mayDiffer = () => true } = options;
  const isShared = knownPairs === undefined && items.length >= minCachedLength;
  const pairs = isShared ? new Map(getEqualPairs(items)(others)) : pairEqualItems(items, others, knownPairs);
  if (pairs.size === Math.min(items.length, others.length)) return pairs;
  const taken = new Set(pairs.values());
  const pairIfOpen = (index: number, otherIndex: number): void => {
    if (pairs.has(index) || taken.has(otherIndex)) return;
    pairs.set(index, otherIndex);
    taken.add(otherIndex);
  };
  const listOpenItems = () => [...items.entries()].filter(([index]) => !pairs.has(index));
  const listOpenOthers = () => [...others.entries()].filter(([index]) => !taken.has(index));

  const toProfile = ([index, item]: readonly [number, Value]): Profile => buildProfile(index, item, mergeKeys);
  for (const { profile, other, rank } of listMatches(listOpenItems().map(toProfile), listOpenOthers().map(toProfile)))
    if (rank === ranks.gainedFields || mayDiffer(profile.item)) pairIfOpen(profile.index, other.index);

  if (options.fallsBackToPosition && items.length === others.length)
    for (const [index, item] of listOpenItems())
      if (equalValues(valueAt(item, "name") ?? null, valueAt(others[index], "name") ?? null)) pairIfOpen(index, index);
  return pairs;
}

/** The merge, the hunks and the wording each pair the same versions of a list. Short ones are not worth an entry. */
const getEqualPairs = memoize((items: ValueList) => memoize((others: ValueList) => pairEqualItems(items, others)));
const minCachedLength = 64;

/** The first step of `pairItems`, for a caller to which a changed item is another item. */
export function pairEqualItems(
  items: ValueList,
  others: ValueList,
  knownPairs: ReadonlyMap<number, number> = new Map(),
): Map<number, number> {
  const pairs = new Map(knownPairs);
  const taken = new Set(pairs.values());
  // Most lists start alike, and comparing is cheaper than printing.
  for (const [index, item] of items.entries()) {
    const other = others[index];
    if (other === undefined || !equalValues(item, other)) break;
    if (pairs.has(index) || taken.has(index)) continue;
    pairs.set(index, index);
    taken.add(index);
  }
  if (pairs.size === Math.min(items.length, others.length)) return pairs;
  const openOthers = [...others.entries()].filter(([index]) => !taken.has(index));
  const [onlyOther] = openOthers;
  if (onlyOther !== undefined && openOthers.length === 1) {
    const index = items.findIndex((item, at) => !pairs.has(at) && equalValues(item, onlyOther[1]));
    return index < 0 ? pairs : pairs.set(index, onlyOther[0]);
  }
  const othersByContent = groupBy(openOthers.reverse(), ([, other]) => printContent(other));
  for (const [index, item] of items.entries()) {
    const otherIndex = pairs.has(index) ? undefined : othersByContent.get(printContent(item))?.pop()?.[0];
    if (otherIndex !== undefined) pairs.set(index, otherIndex);
  }
  return pairs;
}

/** A text that is the same for equal values. */
export function printContent(value: Value): string {
  return isCollection(value) ? printCollection(value) : printJson(value);
}

/** Memoized, since one analysis pairs the same lists several times, and a keystroke edits one. */
const printCollection = memoize((value: ValueMap | ValueList) => printJson(sortKeysRecursively(value)));

interface Identity {
  readonly key: string;
  readonly tokens: ReadonlySet<string>;
}

interface Profile {
  readonly index: number;
  readonly item: Value;
  readonly identity: Identity | undefined;
}

function buildProfile(index: number, item: Value, mergeKeys: readonly string[]): Profile {
  const keyValues = mergeKeys.map((key) => valueAt(item, key));
  if (keyValues.length > 0 && keyValues.every((value) => value !== undefined))
    return { index, item, identity: { key: "", tokens: new Set([printJson(keyValues)]) } };
  return { index, item, identity: isMap(item) ? identifyMap(item) : identify(item) };
}

function identify(item: Value): Identity | undefined {
  const identity = findIdentity(item);
  const tokens = new Set(identity?.values.map(({ place, value }) => `${place}:${printJson(value)}`));
  return identity && { key: identity.key, tokens };
}

const identifyMap = memoize<ValueMap, Identity | undefined>(identify);

/** Each scalar with the keys that lead to it, or each line of a text. A large item is often paired without them. */
const getLeaves = memoize(
  ({ item }: Profile): ReadonlySet<string> =>
    new Set(isMultiLineText(item) ? item.split("\n").filter(Boolean) : listLeaves(item)),
);

/** Each scalar of a value with the keys that lead to it, and without its positions in lists. */
export function listLeaves(value: Value, place = ""): readonly string[] {
  if (!isCollection(value) || !hasChildren(value)) return [`${place}=${printJson(value)}`];
  if (isList(value)) return value.flatMap((item) => listLeaves(item, `${place}[]`));
  return isMap(value) ? [...value].flatMap(([key, child]) => listLeaves(child, `${place}.${key}`)) : [];
}

const ranks = { gainedFields: 0, sameIdentity: 1, similar: 2 } as const;

interface Match {
  readonly profile: Profile;
  readonly other: Profile;
  readonly rank: number;
}

/** An item's counterparts are searched by this many of its identity's values, and of its rarest leaves. */
const maxSearchedTokens = 3;

/** Of the items that share a token, this many on either side of an item's own position are compared with it. */
const searchRadius = 8;

/** Lists the pairs that may be one item, best first. */
function listMatches(profiles: readonly Profile[], others: readonly Profile[]): readonly Match[] {
  const listCandidates = profiles.length * others.length === 1 ? searchOneItem(others) : searchByToken(others);
  const matches = profiles.flatMap((profile) =>
    listCandidates(profile).flatMap((other) => rateMatch(profile, other) ?? []),
  );
  const getDistance = ({ profile, other }: Match): number => Math.abs(profile.index - other.index);
  const getSimilarity = memoize(({ profile, other }: Match) => compareLeaves(profile, other).similarity);
  return matches.sort(
    (a, b) =>
      a.rank - b.rank ||
      getSimilarity(b) - getSimilarity(a) ||
      getDistance(a) - getDistance(b) ||
      a.profile.index - b.profile.index ||
      a.other.index - b.other.index,
  );
}

/** Finds the items that share a value of their identity, or a leaf, with an item. */
type Search = (profile: Profile) => readonly Profile[];

/** Most edits change one item of a list, which may be most of its object. It needs no index. */
function searchOneItem(others: readonly Profile[]): Search {
  return (profile) =>
    others.filter((other) => sharesIdentity(profile, other) || compareLeaves(profile, other).sharedCount > 0);
}

function searchByToken(others: readonly Profile[]): Search {
  const othersByToken = groupByEachKey(others, (other) => [...(other.identity?.tokens ?? []), ...getLeaves(other)]);
  const selectRarest = (tokens: Iterable<string>): readonly (readonly Profile[])[] =>
    [...tokens]
      .sort()
      .map((token) => othersByToken.get(token) ?? [])
      .filter((holders) => holders.length > 0)
      .sort((a, b) => a.length - b.length)
      .slice(0, maxSearchedTokens);
  return (profile) => {
    const groups = [...selectRarest(profile.identity?.tokens ?? []), ...selectRarest(getLeaves(profile))];
    const candidates = groups.flatMap((holders) => {
      const position = binarySearch(0, holders.length, (at) => (holders[at]?.index ?? 0) >= profile.index);
      return holders.slice(Math.max(0, position - searchRadius), position + searchRadius);
    });
    return [...new Set(candidates)];
  };
}

function sharesIdentity({ identity }: Profile, other: Profile): boolean {
  const otherTokens = other.identity?.tokens;
  for (const token of identity?.tokens ?? []) if (otherTokens?.has(token)) return true;
  return false;
}

/** `similarity` is the share of their leaves that both items have, from 0 to 1. */
function compareLeaves(profile: Profile, other: Profile): Readonly<Record<"sharedCount" | "similarity", number>> {
  const sharedCount = countShared(getLeaves(profile), getLeaves(other));
  return { sharedCount, similarity: (2 * sharedCount) / (getLeaves(profile).size + getLeaves(other).size) };
}

function rateMatch(profile: Profile, other: Profile): Match | undefined {
  const match = { profile, other };
  if (isSubsetOf(profile.item, other.item)) return { ...match, rank: ranks.gainedFields };
  const { identity } = profile;
  if (identity !== undefined && identity.key === other.identity?.key)
    return sharesIdentity(profile, other) ? { ...match, rank: ranks.sameIdentity } : undefined;
  const { sharedCount, similarity } = compareLeaves(profile, other);
  const isSimilar =
    similarity >= 0.5 ||
    isSubsetOf(other.item, profile.item) ||
    isEditedAndFilledIn(profile, other, sharedCount) ||
    isEditedAndFilledIn(other, profile, sharedCount);
  return isSimilar ? { ...match, rank: ranks.similar } : undefined;
}

/** Whether `filled` has all keys of an item and most of its values. A webhook's defaults may far outnumber those. */
function isEditedAndFilledIn(profile: Profile, { item: filled }: Profile, sharedCount: number): boolean {
  const { item } = profile;
  if (!isMap(item) || !isMap(filled) || filled.size <= item.size) return false;
  return 2 * sharedCount > getLeaves(profile).size && [...item.keys()].every((key) => filled.has(key));
}

function countShared(tokens: ReadonlySet<string>, otherTokens: ReadonlySet<string>): number {
  if (tokens.size > otherTokens.size) return countShared(otherTokens, tokens);
  let count = 0;
  for (const token of tokens) if (otherTokens.has(token)) count++;
  return count;
}
