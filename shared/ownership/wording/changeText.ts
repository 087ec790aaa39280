/**
 * Describes how an apply changes a live value: both values, or for an atomic list or map the items or keys that differ.
 */

import { equalValues, isSubsetOf } from "../../fieldpath/compare.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { isCollection, isList, isMap, type Value, type ValueList, type ValueMap } from "../../fieldpath/value.ts";
import { alignItems, haveSameOrder } from "../../hunks/alignItems.ts";
import { listHunks } from "../../hunks/hunks.ts";
import { isMultiLineText } from "../../hunks/lines.ts";
import { getOrCompute, groupBy, memoize } from "../../util/collections.ts";
import { formatList, pluralize } from "../../util/text.ts";
import { findNotationDifferences, type NotationDifference } from "../model/compareValues.ts";
import { type DefaultsContext, withDefaults } from "../model/defaults.ts";
import { composeFindingMessage, type FindingStatement } from "../model/finding.ts";
import { shortenDifferingValues } from "./differingText.ts";
import {
  describeDifferingLines,
  getItemDisplayName,
  type NestedItemName,
  nameNestedItem,
  quoteName,
} from "./hunkText.ts";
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
function describeDroppedItemFields(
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
  const areTexts = isMultiLineText(live) && isMultiLineText(sent);
  const differingLines = areTexts ? describeDifferingLines(listHunks({ file: sent, live })) : undefined;
  if (differingLines !== undefined) return differingLines;
  const [liveText, manifestText] = shortenDifferingValues(live, sent);
  return `live ${liveText}, file ${manifestText}`;
}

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
  if (isList(live) || isMap(live)) return { detail: `${name} ${describeNestedNotation(causes)}` };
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

/** Follows the name of a list or map: "differs only in empty fields". */
export function describeNestedNotation(causes: readonly NotationDifference[]): string {
  return `differs only in ${formatList(causes.map((cause) => nestedPhrasesByCause[cause]))}`;
}

const scalarNounsByCause: Readonly<Record<NotationDifference, string>> = {
  numberOrText: "value",
  amount: "amount",
  duration: "duration",
  bytes: "bytes",
  defaults: "value",
  empty: "value",
};

const nestedPhrasesByCause: Readonly<Record<NotationDifference, string>> = {
  numberOrText: "a number that is text there",
  amount: "how a quantity is written",
  duration: "how a duration is written",
  bytes: "the line breaks of base64",
  defaults: "defaults that the cluster filled in",
  empty: "empty fields",
};

/** The names of the map keys, or of the list items at any depth, that the file omits, adds or changes. */
export interface CollectionChanges {
  readonly noun: "item" | "key";
  /** The item of a nested list that each of these names belongs to, if any. */
  readonly nestedItems?: ReadonlyMap<string, ChangeInItem>;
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
  const items = alignItems([], sent, live, { knowsBase: false });
  const nestedItems = new Map<string, ChangeInItem>();
  const lacks: string[] = [];
  const addedNames: string[] = [];
  const changeDescriptions: string[] = [];
  const reducedItems: ReducedItem[] = [];
  for (const indexes of items.toSorted((a, b) => a.live - b.live)) {
    const liveItem = live[indexes.live];
    const sentItem = sent[indexes.file];
    if (liveItem === undefined) addedNames.push(getItemDisplayName(sentItem ?? null, sent));
    else if (sentItem === undefined) lacks.push(getItemDisplayName(liveItem, live));
    else {
      if (isMap(liveItem) && isMap(sentItem) && listMissingKeys(liveItem, sentItem).length > 0)
        reducedItems.push({ name: getItemDisplayName(liveItem, live), live: liveItem, sent: sentItem });
      for (const item of listChangesInItem(liveItem, sentItem)) {
        ({ lacks, addedNames, changeDescriptions })[item.change].push(item.name);
        nestedItems.set(item.name, item);
      }
    }
  }
  return {
    noun: "item",
    nestedItems,
    lacks: [...new Set(lacks)],
    addedNames: [...new Set(addedNames)],
    changeDescriptions,
    reducedItems,
    isReordered: !haveSameOrder(items, "file", "live"),
  };
}

interface ChangeInItem extends Omit<NestedItemName, "ownName"> {
  readonly ownName?: string;
  readonly change: "lacks" | "addedNames" | "changeDescriptions";
}

/** Lists the nested items that the file's item lacks, adds or changes, and the item itself if its own values differ. */
function listChangesInItem(live: Value, sent: Value): readonly ChangeInItem[] {
  if (isSubsetOf(sent, live)) return [];
  if (!isCollection(sent))
    return [{ change: "changeDescriptions", noun: "item", name: shortenDifferingValues(live, sent).join(" to ") }];
  const outerItem = { noun: "item", name: getItemDisplayName(sent) };
  const changes: ChangeInItem[] = [];
  const changedItems = new Map<string, { readonly noun: string; readonly keys: Set<string> }>();
  for (const hunk of listHunks({ file: sent, live })) {
    // A key that only the live item has may be a default. `describeDroppedItemFields` decides that.
    if (hunk.kind === "value" && hunk.file === undefined) continue;
    // The lists in a CRD's schema describe one type, and are no items that somebody could lose.
    const [firstStep] = hunk.path;
    const nestedItem =
      firstStep?.kind === "field" && firstStep.name === "schema" ? undefined : nameNestedItem(sent, hunk);
    if (hunk.kind === "item" && nestedItem !== undefined) {
      changes.push({ ...nestedItem, change: hunk.file === undefined ? "lacks" : "addedNames" });
      continue;
    }
    const { noun, name } = nestedItem ?? outerItem;
    const step = nestedItem ? hunk.path[hunk.path.findLastIndex(({ kind }) => kind === "index") + 1] : firstStep;
    const { keys } = getOrCompute(changedItems, name, () => ({ noun, keys: new Set<string>() }));
    if (step?.kind === "field") keys.add(step.name);
  }
  for (const [name, { noun, keys }] of changedItems) {
    const keysText = keys.size === 0 ? "" : ` (its ${formatList([...keys].sort())})`;
    changes.push({ change: "changeDescriptions", noun, name: name + keysText });
  }
  return changes;
}

/**
 * Names list items or map keys for a message: `the item "dedicated"`, `the keys "a" and "b"`, or `the path "/api" of
 * shop.example.com`.
 */
export function describeItemsOrKeys(
  { noun, nestedItems }: Pick<CollectionChanges, "noun" | "nestedItems">,
  names: readonly string[],
): string {
  const phrases = [...groupBy(names, (name) => nestedItems?.get(name)?.noun ?? noun)].map(
    ([groupNoun, group]) =>
      `the ${pluralize(group.length, groupNoun, `${groupNoun}s`)} ${formatList(group.map(quoteName))}`,
  );
  return formatList(phrases);
}
