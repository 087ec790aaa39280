/** Compares chart values by keyed digests, so that no stored value has to be kept. */

import { asMap, isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { looksSecret } from "../../../shared/masking/commandValues.ts";
import { listFlagAssignments } from "../../desiredState/render/public.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";

/** The digest of each scalar and list, by its dotted key. */
export type ValueDigests = ReadonlyMap<string, string>;

export interface ValueComparison {
  readonly equalCount: number;
  /** The keys that are given, and stored with another value or not at all. */
  readonly changedKeys: readonly string[];
  /** The keys that are only stored. */
  readonly missingKeys: readonly string[];
  readonly differenceCount: number;
}

const maxKeys = 20_000;
const maxKeyLength = 250;

export function digestValues(values: Value | undefined): ValueDigests {
  const digests = new Map<string, string>();
  function visit(value: Value, key: string): void {
    // Helm does not always store a null, which only removes a default.
    if (value === null || digests.size >= maxKeys) return;
    // A key may end up in .field-ownership.yaml, so a map that has tokens for keys counts as one value.
    const isNameable = (name: string): boolean => key.length + name.length <= maxKeyLength && !looksSecret("", name);
    if (isMap(value) && [...value.keys()].every(isNameable))
      for (const [name, child] of value) visit(child, `${key}.${toDottedKey([name])}`);
    else digests.set(key, digestValue(value));
  }
  for (const [name, value] of asMap(values)) visit(value, toDottedKey([name]));
  return digests;
}

export function digestValuesFile(text: string): ValueDigests {
  return mergeDigests(readDocumentsAsKubectl(text).documents.map(digestValues));
}

/** A flag that sets an item of a list, or a whole map, is left out. */
export function digestFlags(flags: readonly string[]): ValueDigests {
  const assignments = listFlagAssignments(flags.filter((flag) => flag.startsWith("--set")));
  return new Map(
    assignments.flatMap(({ keys, value }) => (value == null ? [] : [[toDottedKey(keys), digestValue(value)]])),
  );
}

/** The last layer wins. */
export function mergeDigests(layers: readonly ValueDigests[]): ValueDigests {
  return new Map(layers.flatMap((layer) => [...layer]));
}

export function compareDigests(given: ValueDigests, stored: ValueDigests): ValueComparison {
  const changedKeys = [...given.keys()].filter((key) => given.get(key) !== stored.get(key));
  const missingKeys = [...stored.keys()].filter((key) => !given.has(key));
  const differenceCount = changedKeys.length + missingKeys.length;
  return { equalCount: given.size - changedKeys.length, changedKeys, missingKeys, differenceCount };
}

export function toDottedKey(keys: readonly string[]): string {
  return keys.map((key) => key.replaceAll(".", "\\.")).join(".");
}

function digestValue(value: Value): string {
  return hashWithProcessKey(Buffer.from(JSON.stringify(toComparable(value))));
}

/** Helm sorts the keys of what it stores, and `--set` may give a scalar another type than a file does. */
function toComparable(value: Value): unknown {
  if (isMap(value)) return [...value.keys()].sort().map((key) => [key, toComparable(value.get(key) ?? null)]);
  return isList(value) ? value.map(toComparable) : String(value);
}
