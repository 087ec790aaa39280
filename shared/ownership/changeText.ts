/** Describes how an apply changes a live value: both values, or for an atomic list or map the items or keys that differ. */

import { equalValues } from "../fieldpath/compare.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, type Value, type ValueList } from "../fieldpath/value.ts";
import { explainNotation, type SpellingCause } from "./compareValues.ts";
import type { DefaultsContext } from "./defaults.ts";
import { shortenPair } from "./differingText.ts";
import { composeMessage, type Statement } from "./finding.ts";
import { formatList, pluralize, shortenPath, shortenValue } from "./words.ts";

/** A field's live value and its value in the manifest. */
export interface Change {
  readonly path: FieldPath;
  readonly live?: Value | undefined;
  readonly sent?: Value | undefined;
}

/** Returns "live 5, file 3"; for a list or map, which items differ; for equivalent values, why they are equivalent. */
export function describeChange(context: DefaultsContext, change: Change): string {
  const { live, sent } = change;
  const same = explainEquivalence(context, change);
  if (same !== undefined) return composeMessage({ verdict: "note", ...same });
  const changes = compareParts(live, sent);
  if (changes === undefined) return formatLiveAndFile(live, sent);
  const { lacks, adds, differs } = changes;
  const parts = [
    ...(lacks.length > 0 ? [`is missing ${describeParts(changes, lacks)}`] : []),
    ...(adds.length > 0 ? [`adds ${describeParts(changes, adds)}`] : []),
    ...(differs.length > 0 ? [`changes ${describeParts(changes, differs)}`] : []),
  ];
  return parts.length === 0 ? "the file has the same items in another order" : `the file ${formatList(parts)}`;
}

/** Prints both values, shortening long strings to the part that differs: "live …:1.4.1, file …:1.5.0". */
export function formatLiveAndFile(live: Value | undefined, sent: Value | undefined): string {
  const [before, inFile] =
    live === undefined || sent === undefined
      ? [live, sent].map((value) => (value === undefined ? "none" : shortenValue(value, 40)))
      : shortenPair(live, sent);
  return `live ${before}, file ${inFile}`;
}

const maxPart = 40;

/**
 * Explains why the API server treats two equivalent values (1024Mi and 1Gi) as different, and advises which to write. Returns undefined if
 * the values are not equivalent.
 */
export function explainEquivalence(
  context: DefaultsContext,
  { path, live, sent }: Change,
): Pick<Statement, "detail" | "advice"> | undefined {
  const causes = live === undefined || sent === undefined ? undefined : explainNotation(context, path, live, sent);
  if (causes === undefined || live === undefined || sent === undefined) return undefined;
  const name = shortenPath(path);
  if (isList(live) || isMap(live))
    return { detail: `${name} differs only in ${formatList(causes.map((cause) => spellingsWithin[cause]))}` };
  const [here, there] = causes.includes("numberOrText") ? [shortenValue(sent), shortenValue(live)] : [String(sent), String(live)];
  if (causes.includes("bytes")) return { detail: `${name} is the same base64 as in the cluster, with other line breaks` };
  return {
    detail: `${name} is ${here} here and ${there} in the cluster`,
    advice: `Same ${scalarSpellings[causes[0] ?? "defaults"]}: write ${there}`,
  };
}

const scalarSpellings: Readonly<Record<SpellingCause, string>> = {
  numberOrText: "value",
  amount: "amount",
  duration: "duration",
  bytes: "bytes",
  defaults: "value",
};

const spellingsWithin: Readonly<Record<SpellingCause, string>> = {
  numberOrText: "a number that is text there",
  amount: "how a quantity is written",
  duration: "how a duration is written",
  bytes: "the line breaks of base64",
  defaults: "defaults that the cluster filled in",
};

/** The names of the list items or map keys that the file omits, adds or changes. */
export interface PartChanges {
  readonly noun: "item" | "key";
  readonly lacks: readonly string[];
  readonly adds: readonly string[];
  readonly differs: readonly string[];
}

/** Compares two lists or maps, ignoring missing server defaults. Returns undefined for other values. */
export function compareParts(live: Value | undefined, sent: Value | undefined): PartChanges | undefined {
  if (isList(live) && (isList(sent) || sent === null)) return compareItems(live, sent ?? []);
  if (!isMap(live) || !(isMap(sent) || sent === null)) return undefined;
  const inFile = sent ?? new Map<string, Value>();
  const others = [...inFile].filter(([key, value]) => live.has(key) && !equalValues(value, live.get(key) ?? null));
  const changed = others.filter(([key, value]) => !isWithin(value, live.get(key) ?? null));
  // If there are other changes, assume that a value with fewer fields only lacks the server's defaults.
  const differs = changed.length === 0 && live.size === inFile.size ? others : changed;
  return {
    noun: "key",
    lacks: [...live.keys()].filter((key) => !inFile.has(key)),
    adds: [...inFile.keys()].filter((key) => !live.has(key)),
    differs: differs.map(([key, value]) => `${key} from ${shortenPair(live.get(key) ?? null, value).join(" to ")}`),
  };
}

function compareItems(live: ValueList, sent: ValueList): PartChanges {
  const added = [...sent];
  const lost: Value[] = [];
  const withFewerKeys: string[] = [];
  for (const item of live) {
    const own = takeMatching(added, item);
    if (own === undefined) lost.push(item);
    else if (isMap(own) && isMap(item) && own.size < item.size)
      withFewerKeys.push(`${nameItem(item)} without ${formatList([...item.keys()].filter((key) => !own.has(key)))}`);
  }
  const lacks: Value[] = [];
  const differs: string[] = [];
  const byName = new Map(added.map((item) => [identifyItem(item), item]));
  const changed = new Set<Value>();
  for (const item of lost) {
    const own = byName.get(identifyItem(item));
    if (own === undefined || changed.has(own)) lacks.push(item);
    else {
      changed.add(own);
      differs.push(typeof own === "string" ? shortenPair(item, own).join(" to ") : `${nameItem(own)}${describeChangedKeys(item, own)}`);
    }
  }
  return {
    noun: "item",
    lacks: [...new Set(lacks.map(nameItem))],
    adds: [...new Set(added.filter((item) => !changed.has(item)).map(nameItem))],
    // If there are other changes, assume that an item with fewer fields only lacks the server's defaults.
    differs: lost.length + added.length === 0 ? withFewerKeys : differs,
  };
}

/** Equal for two versions of one item of an atomic list, such as `--log=info` and `--log=debug`. */
export function identifyItem(item: Value): string {
  return (typeof item === "string" ? /^[\w.-]+=/.exec(item)?.[0] : undefined) ?? nameItem(item);
}

/** A message suffix that names the changed keys: " in schema and served". */
function describeChangedKeys(live: Value, sent: Value): string {
  if (!isMap(live) || !isMap(sent)) return "";
  const keys = [...sent].filter(([key, value]) => !isWithin(value, live.get(key) ?? null)).map(([key]) => key);
  return keys.length === 0 ? "" : ` in ${formatList(keys)}`;
}

/** `the item "dedicated"`, `the keys "a" and "b"`. Descriptions of several words stay unquoted. */
export function describeParts({ noun }: Pick<PartChanges, "noun">, names: readonly string[]): string {
  return `the ${pluralize(names.length, noun, `${noun}s`)} ${formatList(names.map((name) => (/^[\w./:-]+$/.test(name) ? `"${name}"` : name)))}`;
}

/** A list item's display name: its name or key, a rule's subject, or else its first value. */
export function nameItem(item: Value): string {
  const named = isMap(item) ? namingKeys.map((key) => item.get(key)).find((value) => value !== undefined) : item;
  const isNamed = isList(named) ? named.every((value) => typeof value === "string") : typeof named === "string";
  const name = isNamed ? (isList(named) ? named : [named]).join(", ") : String(findFirstScalar(item) ?? "");
  return name.length <= maxPart && /^[\w./:, -]+$/.test(name) ? name : shortenValue(item, maxPart);
}

/** The first text or number in a list or map, however deep. */
function findFirstScalar(value: Value): Value | undefined {
  if (!isMap(value) && !isList(value)) return value;
  for (const part of value.values()) {
    const found = findFirstScalar(part);
    if (found !== undefined) return found;
  }
  return undefined;
}

const namingKeys: readonly string[] = ["name", "key", "host", "resources", "nonResourceURLs", "path", "type"];

/** Removes and returns the item that corresponds to the live one, if any. */
function takeMatching(items: Value[], live: Value): Value | undefined {
  const exact = items.findIndex((item) => equalValues(item, live));
  const at = exact >= 0 ? exact : items.findIndex((item) => isWithin(item, live));
  return at >= 0 ? items.splice(at, 1)[0] : undefined;
}

/** Whether the sent value is a subset of the live value. */
function isWithin(sent: Value, live: Value): boolean {
  if (isMap(sent) && isMap(live)) {
    return [...sent].every(([key, value]) => {
      const other = live.get(key);
      return other !== undefined && isWithin(value, other);
    });
  }
  if (isList(sent) && isList(live)) {
    return sent.length === live.length && sent.every((item, index) => isWithin(item, live[index] as Value));
  }
  return equalValues(sent, live);
}
