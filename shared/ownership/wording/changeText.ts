/**
 * Describes how an apply changes a live value: both values, or for an atomic list or map the items or keys that differ.
 */

import { equalValues, isSubsetOf } from "../../fieldpath/compare.ts";
import { sortKeysRecursively } from "../../fieldpath/json.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { isList, isMap, listScalars, type Value, type ValueList, type ValueMap } from "../../fieldpath/value.ts";
import { memoize } from "../../util/collections.ts";
import { formatList, pluralize } from "../../util/text.ts";
import { findNotationDifferences, type NotationDifference } from "../model/compareValues.ts";
import { type DefaultsContext, withDefaults } from "../model/defaults.ts";
import { composeFindingMessage, type FindingStatement } from "../model/finding.ts";
import { shortenDifferingValues } from "./differingText.ts";
import { formatShortFieldPath, formatShortValue } from "./words.ts";

/** A field's live value and its value in the manifest. */
export interface FieldValueChange {
  readonly path: FieldPath;
  readonly live?: Value | undefined;
  readonly sent?: Value | undefined;
}

/** Returns "live 5, file 3"; for a list or map, which items differ; for equivalent values, why they are equivalent. */
export function describeValueChange(context: DefaultsContext, change: FieldValueChange): string {
  const { live, sent } = change;
  const equivalence = explainEquivalentValues(context, change);
  if (equivalence !== undefined) return composeFindingMessage({ verdict: "note", ...equivalence });
  const changes = compareCollections(live, sent);
  if (changes === undefined) return formatLiveAndFileValues(live, sent);
  const { lacks, addedNames, changeDescriptions } = changes;
  const phrases: string[] = [];
  if (lacks.length > 0) phrases.push(`is missing ${describeItemsOrKeys(changes, lacks)}`);
  if (addedNames.length > 0) phrases.push(`adds ${describeItemsOrKeys(changes, addedNames)}`);
  if (changeDescriptions.length > 0) phrases.push(`changes ${describeItemsOrKeys(changes, changeDescriptions)}`);
  phrases.push(...describeDroppedItemFields(context, change.path, changes));
  if (phrases.length > 0) return `the file ${formatList(phrases, 4)}`;
  return changes.isReordered ? "the file has the same items in another order" : formatLiveAndFileValues(live, sent);
}

/**
 * Describes the fields that the file's list items lack, in a phrase such as `drops httpPort from the items "read" and
 * "write"`. Returns no phrase if the items lack only the server's defaults.
 */
export function describeDroppedItemFields(
  context: DefaultsContext,
  path: FieldPath,
  changes: CollectionChanges,
): readonly string[] {
  const { lacks, addedNames, changeDescriptions, reducedItems } = changes;
  // Without a schema, the missing fields may just be server defaults. So do not mention them if there are other changes
  // that explain the difference.
  if (context.kind.schemaSource === "deduced" && lacks.length + addedNames.length + changeDescriptions.length > 0)
    return [];
  const items = reducedItems
    .map(({ name, live, sent }) => {
      const storedItem = withDefaults(context, [...path, { kind: "index", index: 0 }], sent, live).value;
      return { name, fieldNames: listMissingKeys(live, storedItem) };
    })
    .filter(({ fieldNames }) => fieldNames.length > 0);
  const fieldNames = new Set(items.flatMap((item) => item.fieldNames));
  const itemNames = new Set(items.map(({ name }) => name));
  return items.length === 0
    ? []
    : [`drops ${formatList([...fieldNames])} from ${describeItemsOrKeys(changes, [...itemNames])}`];
}

/**
 * Lists the names of the fields, at any depth, that the live value has and the file's value lacks. Returns undefined
 * unless these are the only differences, so the live value must have the same items in the same order, with all of the
 * file's values.
 */
export function listLiveOnlyFields({
  live,
  sent,
}: Pick<FieldValueChange, "live" | "sent">): readonly string[] | undefined {
  const names = sent !== undefined && isSubsetOf(sent, live) ? listMissingKeys(live, sent) : [];
  return names.length > 0 ? [...new Set(names)] : undefined;
}

function listMissingKeys(live: Value | undefined, sent: Value | undefined): readonly string[] {
  if (isMap(live) && isMap(sent))
    return [...live].flatMap(([key, value]) => (sent.has(key) ? listMissingKeys(value, sent.get(key)) : key));
  if (!isList(live) || !isList(sent) || !isSubsetOf(sent, live)) return [];
  return live.flatMap((item, index) => listMissingKeys(item, sent[index]));
}

/** Prints both values, shortening long strings to the part that differs: "live …:1.4.1, file …:1.5.0". */
export function formatLiveAndFileValues(live: Value | undefined, sent: Value | undefined): string {
  if (live === undefined || sent === undefined) {
    const format = (value: Value | undefined): string => (value === undefined ? "none" : formatShortValue(value, 40));
    return `live ${format(live)}, file ${format(sent)}`;
  }
  const [liveText, manifestText] = shortenDifferingValues(live, sent);
  return `live ${liveText}, file ${manifestText}`;
}

const maxItemNameLength = 40;

/**
 * Explains why the API server treats two equivalent values (1024Mi and 1Gi) as different, and advises which to write.
 * Returns undefined if the values are not equivalent.
 */
export function explainEquivalentValues(
  context: DefaultsContext,
  change: FieldValueChange,
): Pick<FindingStatement, "detail" | "advice"> | undefined {
  return getEquivalenceExplainer(context)(change);
}

/** Memoized, because a finding's description, its advice and its fixes all need the same explanation. */
const getEquivalenceExplainer = memoize((context: DefaultsContext) =>
  memoize((change: FieldValueChange) => describeEquivalence(context, change)),
);

function describeEquivalence(
  context: DefaultsContext,
  { path, live, sent }: FieldValueChange,
): Pick<FindingStatement, "detail" | "advice"> | undefined {
  if (live === undefined || sent === undefined) return undefined;
  const causes = findNotationDifferences(context, path, live, sent);
  if (causes === undefined) return undefined;
  const name = formatShortFieldPath(path);
  if (isList(live) || isMap(live))
    return { detail: `${name} differs only in ${formatList(causes.map((cause) => nestedPhrasesByCause[cause]))}` };
  const format = (value: Value): string => (causes.includes("numberOrText") ? formatShortValue(value) : String(value));
  const manifestText = format(sent);
  const liveText = format(live);
  if (causes.includes("bytes"))
    return { detail: `${name} is the same base64 as in the cluster, with other line breaks` };
  return {
    detail: `${name} is ${manifestText} here and ${liveText} in the cluster`,
    advice: `Same ${scalarNounsByCause[causes[0] ?? "defaults"]}: write ${liveText}`,
  };
}

const scalarNounsByCause: Readonly<Record<NotationDifference, string>> = {
  numberOrText: "value",
  amount: "amount",
  duration: "duration",
  bytes: "bytes",
  defaults: "value",
};

const nestedPhrasesByCause: Readonly<Record<NotationDifference, string>> = {
  numberOrText: "a number that is text there",
  amount: "how a quantity is written",
  duration: "how a duration is written",
  bytes: "the line breaks of base64",
  defaults: "defaults that the cluster filled in",
};

/** The names of the list items or map keys that the file omits, adds or changes. */
export interface CollectionChanges {
  readonly noun: "item" | "key";
  readonly lacks: readonly string[];
  readonly addedNames: readonly string[];
  readonly changeDescriptions: readonly string[];
  /** The list items that lack fields of their live counterparts, which may be the server's defaults. */
  readonly reducedItems: readonly ReducedItem[];
  /** Whether the items that both lists have are in another order. */
  readonly isReordered: boolean;
}

interface ReducedItem {
  readonly name: string;
  readonly live: ValueMap;
  readonly sent: ValueMap;
}

/** Compares two lists or maps, ignoring missing server defaults. Returns undefined for other values. */
export function compareCollections(live: Value | undefined, sent: Value | undefined): CollectionChanges | undefined {
  if (isList(live) && (isList(sent) || sent === null)) return compareListItems(live, sent ?? []);
  if (!isMap(live) || !(isMap(sent) || sent === null)) return undefined;
  const sentMap = sent ?? new Map<string, Value>();
  const differingEntries = [...sentMap].filter(
    ([key, value]) => live.has(key) && !equalValues(value, live.get(key) ?? null),
  );
  const nonSubsetEntries = differingEntries.filter(([key, value]) => !isSubsetOf(value, live.get(key) ?? null));
  // A map value that only has fewer fields than its live counterpart is assumed to lack just the server's defaults. It
  // is reported only if nothing else differs.
  const reportedEntries =
    nonSubsetEntries.length === 0 && live.size === sentMap.size ? differingEntries : nonSubsetEntries;
  return {
    noun: "key",
    lacks: [...live.keys()].filter((key) => !sentMap.has(key)),
    addedNames: [...sentMap.keys()].filter((key) => !live.has(key)),
    changeDescriptions: reportedEntries.map(
      ([key, value]) => `${key} from ${shortenDifferingValues(live.get(key) ?? null, value).join(" to ")}`,
    ),
    reducedItems: [],
    isReordered: false,
  };
}

function compareListItems(live: ValueList, sent: ValueList): CollectionChanges {
  const unpairedSentItems = new Map(sent.entries());
  const sentIndexes: (number | undefined)[] = live.map(() => undefined);
  const pairItems = (findSentIndex: (liveItem: Value) => number | undefined): void => {
    for (const [index, liveItem] of live.entries()) {
      sentIndexes[index] ??= findSentIndex(liveItem);
      unpairedSentItems.delete(sentIndexes[index] ?? -1);
    }
  };
  // Equal items are paired first, since an item with few fields can be a subset of several live items.
  for (const matches of [equalValues, isSubsetOf])
    pairItems((liveItem) => {
      for (const [index, item] of unpairedSentItems) if (matches(item, liveItem)) return index;
      return undefined;
    });
  const indexesByIdentity = new Map([...unpairedSentItems].map(([index, item]) => [getItemIdentity(item), index]));
  pairItems((liveItem) => {
    const index = indexesByIdentity.get(getItemIdentity(liveItem));
    return unpairedSentItems.has(index ?? -1) ? index : undefined;
  });
  const pairs: { readonly index: number; readonly live: Value; readonly sent: Value }[] = [];
  const reducedItems: ReducedItem[] = [];
  for (const [liveIndex, liveItem] of live.entries()) {
    const index = sentIndexes[liveIndex];
    if (index === undefined) continue;
    const sentItem = sent[index] ?? null;
    pairs.push({ index, live: liveItem, sent: sentItem });
    if (isMap(liveItem) && isMap(sentItem) && listMissingKeys(liveItem, sentItem).length > 0)
      reducedItems.push({ name: getItemDisplayName(liveItem), live: liveItem, sent: sentItem });
  }
  return {
    noun: "item",
    lacks: [...new Set(live.filter((_, index) => sentIndexes[index] === undefined).map(getItemDisplayName))],
    addedNames: [...new Set([...unpairedSentItems.values()].map(getItemDisplayName))],
    changeDescriptions: pairs
      .filter((pair) => !isSubsetOf(pair.sent, pair.live))
      .map((pair) => describeChangedItem(pair.live, pair.sent)),
    reducedItems,
    isReordered: pairs.some(({ index }, position) => index < (pairs[position - 1]?.index ?? 0)),
  };
}

function describeChangedItem(live: Value, sent: Value): string {
  return typeof sent === "string"
    ? shortenDifferingValues(live, sent).join(" to ")
    : `${getItemDisplayName(sent)}${describeChangedKeys(live, sent)}`;
}

/** A key that is equal for the old and new version of an atomic list's item, such as `--log=info` and `--log=debug`. */
export function getItemIdentity(item: Value): string {
  // An item without a name goes by its first value, and the server orders an item's keys differently from the file.
  const flag = typeof item === "string" ? /^[\w.-]+=/.exec(item)?.[0] : undefined;
  return flag ?? getItemDisplayName(sortKeysRecursively(item));
}

/** A message suffix that names the changed keys: " (its schema and served)". */
function describeChangedKeys(live: Value, sent: Value): string {
  if (!isMap(live) || !isMap(sent)) return "";
  const keys = [...sent].filter(([key, value]) => !isSubsetOf(value, live.get(key) ?? null)).map(([key]) => key);
  return keys.length === 0 ? "" : ` (its ${formatList(keys)})`;
}

/**
 * Names list items or map keys for a message: `the item "dedicated"`, `the keys "a" and "b"`. Descriptions of several
 * words stay unquoted.
 */
export function describeItemsOrKeys({ noun }: Pick<CollectionChanges, "noun">, names: readonly string[]): string {
  const quotedNames = names.map((name) => (/^[\w./:-]+$/.test(name) ? `"${name}"` : name));
  return `the ${pluralize(names.length, noun, `${noun}s`)} ${formatList(quotedNames)}`;
}

/** A list item's display name: its name or key, a rule's subject, or else its first value. */
export function getItemDisplayName(item: Value): string {
  const nameValue = isMap(item) ? itemNameKeys.map((key) => item.get(key)).find((value) => value !== undefined) : item;
  const isNamed = isList(nameValue)
    ? nameValue.every((value) => typeof value === "string")
    : typeof nameValue === "string";
  const name = isNamed ? (isList(nameValue) ? nameValue : [nameValue]).join(", ") : String(listScalars(item)[0] ?? "");
  return name.length <= maxItemNameLength && /^[\w./:, -]+$/.test(name)
    ? name
    : formatShortValue(item, maxItemNameLength);
}

const itemNameKeys: readonly string[] = ["name", "key", "host", "resources", "nonResourceURLs", "path", "type"];
