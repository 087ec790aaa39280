/**
 * Reads from a release's values whether it has persistent storage, by the names that charts commonly use. This is the
 * only evidence while the chart itself is unknown.
 */

import { isList, isMap, stringAt, type Value, type ValueMap, valueAt } from "../../../fieldpath/value.ts";
import { isKeptByResourcePolicy } from "../../../manifest/helmMetadata.ts";
import { readRetention } from "./retention.ts";
import { asksForStorage, isClaimTemplateKey, isSize, isSkippedKey, isSwitchedOff } from "./storageRequests.ts";

type Keys = readonly string[];

export interface StorageValue {
  /** The key path of the map that asks for storage. It ends at the first list. */
  readonly keys: Keys;
  /** Whether the values tell Helm to keep the claim. */
  readonly isKept: boolean;
  /** Whether the storage exists only because of these values. Otherwise they may just resize the chart's default. */
  readonly isOptIn: boolean;
}

/** Matches the keys under which charts switch their claims on and off. */
const persistenceKeyPattern = /^(?:persistence|persistentVolume(?:Claim)?s?|persistentStorage|dataStorage|pvcs?)$/i;
const claimTypePattern = /^(?:pvc|persistentVolumeClaim)$/i;
const otherVolumeTypePattern = /^(?:emptyDir|hostPath|nfs|configMap|secret|custom|image|memory)$/i;

export function listStorageValues(values: Value): readonly StorageValue[] {
  function visit(value: Value, keys: Keys, isKeptAbove: boolean): readonly StorageValue[] {
    const key = keys.at(-1) ?? "";
    if (isList(value))
      return value.flatMap((item) =>
        visit(item, keys, isKeptAbove)
          .slice(0, 1)
          .map(({ isKept }) => ({ keys, isKept, isOptIn: true })),
      );
    const fields = toFields(value, key);
    if (fields === undefined || isOff(fields)) return [];
    const isKept = isKeptAbove || keepsClaim(fields);
    const children = [...fields].flatMap(([name, child]) =>
      isSkippedKey(name) ? [] : visit(child, [...keys, name], isKept),
    );
    const isEnabled = persistenceKeyPattern.test(key) && isSwitchedOn(fields);
    const isNamedVolume =
      persistenceKeyPattern.test(keys.at(-2) ?? "") &&
      (isSize(fields.get("size") ?? null) || claimTypePattern.test(stringAt(fields, "type") ?? ""));
    if (usesExistingClaim(fields) || !(isEnabled || isNamedVolume || asksForStorage(fields, key))) return children;
    const isOptIn = isEnabled || isNamedVolume || isClaimTemplateKey(key);
    return [{ keys, isKept, isOptIn }, ...children];
  }
  return visit(values, [], false);
}

/**
 * Lists the storage that `before` has, or may have by the chart's default, and that `after` switches off. With
 * `countsOmissions`, so does storage that `after` no longer mentions.
 */
export function listSwitchedOffStorage(
  before: Value,
  after: Value,
  countsOmissions: (storage: StorageValue) => boolean,
): readonly StorageValue[] {
  const formerStorage = listStorageValues(before);
  const formerCounts = countByPath(formerStorage);
  const counts = countByPath(listStorageValues(after));
  function isOmitted({ keys, isOptIn }: StorageValue): boolean {
    const value = valueAt(after, ...keys) ?? null;
    if (isOptIn && (!isMap(value) || persistenceKeyPattern.test(keys.at(-1) ?? ""))) return true;
    return listPrefixes(keys).some(
      (prefix) => valueAt(before, ...prefix, "enabled") === true && valueAt(after, ...prefix) === undefined,
    );
  }
  const dropped = formerStorage.filter((storage) => {
    const path = JSON.stringify(storage.keys);
    const fields = valueAt(after, ...storage.keys);
    if (isOffAt(after, storage.keys) || (isMap(fields) && usesExistingClaim(fields))) return true;
    return (counts.get(path) ?? 0) < (formerCounts.get(path) ?? 0) && isOmitted(storage) && countsOmissions(storage);
  });
  const defaults = listDisabledDefaults(before, after, []).filter((keys) => !formerCounts.has(JSON.stringify(keys)));
  return [...dropped, ...defaults.map((keys) => ({ keys, isKept: false, isOptIn: false }))];
}

/**
 * Lists the persistence switches that `after` turns off and `before` leaves to the chart. Skips a component that is
 * only now switched on, since it has no data yet.
 */
function listDisabledDefaults(before: Value | undefined, after: Value, keys: Keys): readonly Keys[] {
  const key = keys.at(-1) ?? "";
  const fields = toFields(after, key);
  const formerFields = toFields(before, key) ?? new Map<string, Value>();
  if (fields === undefined || isOff(formerFields) || usesExistingClaim(formerFields)) return [];
  if (isOff(fields)) return persistenceKeyPattern.test(key) ? [keys] : [];
  if (isSwitchedOn(fields) && !isSwitchedOn(formerFields)) return [];
  return [...fields].flatMap(([name, child]) =>
    isSkippedKey(name) ? [] : listDisabledDefaults(formerFields.get(name), child, [...keys, name]),
  );
}

/** Reads `persistence: true` like `persistence: {enabled: true}`. */
function toFields(value: Value | undefined, key: string): ValueMap | undefined {
  if (typeof value === "boolean" && persistenceKeyPattern.test(key)) return new Map([["enabled", value]]);
  return isMap(value) ? value : undefined;
}

function isSwitchedOn(fields: ValueMap): boolean {
  return fields.get("enabled") === true || fields.get("create") === true;
}

function isOff(fields: ValueMap): boolean {
  return isSwitchedOff(fields) || otherVolumeTypePattern.test(stringAt(fields, "type") ?? "");
}

function isOffAt(values: Value, keys: Keys): boolean {
  return listPrefixes(keys).some((prefix) => {
    const fields = toFields(valueAt(values, ...prefix), prefix.at(-1) ?? "");
    return fields !== undefined && isOff(fields);
  });
}

function usesExistingClaim(fields: ValueMap): boolean {
  return [...fields].some(([key, value]) => /^existing(?:Volume)?Claim(?:Name)?$/.test(key) && Boolean(value));
}

function keepsClaim(fields: ValueMap): boolean {
  return (
    fields.get("retain") === true ||
    fields.get("resourcePolicy") === "keep" ||
    isKeptByResourcePolicy(new Map([["metadata", fields]])) ||
    readRetention(fields)?.keepsData === true
  );
}

function countByPath(storage: readonly StorageValue[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const path of storage.map(({ keys }) => JSON.stringify(keys))) counts.set(path, (counts.get(path) ?? 0) + 1);
  return counts;
}

function listPrefixes(keys: Keys): readonly Keys[] {
  return keys.map((_, index) => keys.slice(0, index + 1));
}
