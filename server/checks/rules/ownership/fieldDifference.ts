/** Reduces the difference between a field's live value and the file's to the few words that a message has room for. */

import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { isCollection, isList, type Value } from "../../../../shared/fieldpath/value.ts";
import type { Hunk } from "../../../../shared/hunks/hunks.ts";
import { isMultiLineText } from "../../../../shared/hunks/lines.ts";
import { findDifferingTags, isImageField } from "../../../../shared/manifest/imageReference.ts";
import { containsMaskToken } from "../../../../shared/masking/tokens.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { listFieldHunks } from "../../../../shared/ownership/prediction/history/fieldHunks.ts";
import { attributeCollectionChanges } from "../../../../shared/ownership/prediction/history/mergeBase.ts";
import { getShownSentValue } from "../../../../shared/ownership/prediction/placeholderValues.ts";
import type { FieldValueChange } from "../../../../shared/ownership/wording/changeText.ts";
import { shortenDifferingValues } from "../../../../shared/ownership/wording/differingText.ts";
import { formatLineNumbers, getItemDisplayName } from "../../../../shared/ownership/wording/hunkText.ts";
import { formatShortValue } from "../../../../shared/ownership/wording/words.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { formatCount, formatList } from "../../../../shared/util/text.ts";

export type DifferenceSummary =
  ValueDifference | PartDifference | { readonly shape: "opaque"; readonly isWhole: false };

interface ValueDifference {
  readonly shape: "values";
  readonly live: string;
  readonly file: string;
  /** Whether the words leave out nothing that a diff would show. */
  readonly isWhole: boolean;
}

/** The places in which a list, a map or a text differs. The user's own edits count only if nothing else differs. */
export interface PartDifference {
  readonly shape: "liveOnly" | "fileOnly" | "changedPart" | "changedParts" | "order" | "lines";
  /** Such as "spot", "2 items" or "line 3". */
  readonly parts: string;
  readonly changedBy: "me" | "them" | "unknown";
  readonly isWhole: boolean;
}

/** The difference of a hidden value, or that for an output which must not quote values. */
export const opaqueDifference: DifferenceSummary = { shape: "opaque", isWhole: false };

/** Of a longer value, only the part that differs is quoted. */
const maxWholeValueLength = 24;
const maxValueLength = 32;
const maxNamedParts = 2;
const maxNamesLength = 48;

export function summarizeDifference(snapshot: Snapshot, change: FieldValueChange): DifferenceSummary {
  const { path, live } = change;
  const file = getShownSentValue(snapshot, path, change.sent);
  if (live === undefined || file === undefined) return opaqueDifference;
  if (isCollection(live) || isMultiLineText(live) || isMultiLineText(file)) return summarizeParts(snapshot, change);
  if (isCollection(file) || containsMaskToken([live, file])) return opaqueDifference;
  return summarizeValues(path, live, file);
}

/** Names the items or keys that only the live value has, whatever else differs. */
export function summarizeLoss(snapshot: Snapshot, change: FieldValueChange): DifferenceSummary {
  const difference = summarizeDifference(snapshot, change);
  return difference.shape === "liveOnly" ? difference : (findLoss(snapshot, change) ?? difference);
}

/** An earlier version of the file can prove who added an item, without being the last applied one. */
function findLoss(snapshot: Snapshot, change: FieldValueChange): PartDifference | undefined {
  const items = attributeCollectionChanges(snapshot, change);
  if (items === undefined || items.lacks.length === 0) return undefined;
  const { lacks, nestedItems, noun, isProven } = items;
  const names = joinNames(lacks.map((name) => nestedItems?.get(name)?.ownName ?? name));
  const hunks = listFieldHunks(snapshot, change);
  return {
    shape: "liveOnly",
    parts: names ?? formatCount(lacks.length, noun),
    changedBy: isProven ? "them" : "unknown",
    isWhole: names !== undefined && hunks.length === lacks.length && hunks.every(isOutermostItem),
  };
}

/** Two scalars. Of two images from one repository, only the tags are shown. */
function summarizeValues(path: FieldPath, live: Value, file: Value): ValueDifference {
  const [liveValue, fileValue] = findDifferingTags(path, live, file) ?? [live, file];
  const liveText = printScalar(liveValue);
  const fileText = printScalar(fileValue);
  if (liveText !== fileText && Math.max(liveText.length, fileText.length) <= maxWholeValueLength)
    return { shape: "values", live: liveText, file: fileText, isWhole: true };
  const [liveExcerpt, fileExcerpt] =
    shortenImages(path, live, file) ?? shortenDifferingValues(live, file, maxValueLength);
  return { shape: "values", live: liveExcerpt, file: fileExcerpt, isWhole: false };
}

/** Keeps the last part of each image's name and its tag, which say more than the registry. Undefined if those agree. */
function shortenImages(path: FieldPath, live: Value, file: Value): readonly [string, string] | undefined {
  if (!isImageField(path)) return undefined;
  const [liveEnd, fileEnd] = [live, file].map((image) => {
    const text = printScalar(image);
    const end = text.length <= maxWholeValueLength ? text : text.replace(/^.*\//, "…/");
    return text === image && end.length <= maxValueLength ? end : undefined;
  });
  return liveEnd === undefined || fileEnd === undefined || liveEnd === fileEnd ? undefined : [liveEnd, fileEnd];
}

/** A single word needs no quotes. */
function printScalar(value: Value): string {
  return typeof value === "string" && /^[\w./:@=%+-]+$/.test(value)
    ? value
    : formatShortValue(value, maxValueLength + 1);
}

function summarizeParts(snapshot: Snapshot, change: FieldValueChange): DifferenceSummary {
  const allHunks = listFieldHunks(snapshot, change);
  const otherHunks = allHunks.filter(({ changedBy }) => changedBy !== "me");
  const hunks = otherHunks.length > 0 ? otherHunks : allHunks;
  const [first] = hunks;
  // A value that is too large to split, or whose type has changed, is one hunk without a place.
  if (first === undefined || (first.kind === "value" && first.path.length === 0)) return opaqueDifference;
  const summary = { changedBy: findAuthor(hunks), isWhole: false };
  const loss = summary.changedBy === "unknown" ? findLoss(snapshot, change) : undefined;
  if (loss !== undefined) return loss;
  if (!isCollection(change.live)) {
    const parts = hunks.length === 1 ? formatLineNumbers(first) : formatCount(hunks.length, "place");
    return { ...summary, shape: "lines", parts };
  }
  const noun = isList(change.live) ? "item" : "key";
  if (hunks.every(({ kind }) => kind === "order")) return { ...summary, shape: "order", parts: `${noun}s` };
  const isLiveOnly = hunks.every(({ file }) => file === undefined);
  // The name of a key deep inside an item says less than that of the item.
  const areNameable = hunks.every(({ kind, path }) => kind === "item" || path.length <= 2);
  if (areNameable && (isLiveOnly || hunks.every(({ live }) => live === undefined))) {
    const names = joinNames(hunks.map((hunk) => nameInnermostPart(change, hunk)));
    const areItems = hunks.every(({ kind }) => kind === "item");
    return {
      ...summary,
      shape: isLiveOnly ? "liveOnly" : "fileOnly",
      parts: names ?? formatCount(hunks.length, areItems ? "item" : "value"),
      isWhole: names !== undefined && hunks.length === allHunks.length && hunks.every(isOutermostItem),
    };
  }
  const outerParts = new Map(
    hunks.filter(({ path }) => path.length > 0).map((hunk) => identifyOutermostPart(change, hunk)),
  );
  const [onlyName] = outerParts.size === 1 ? outerParts.values() : [];
  const name = onlyName === undefined ? undefined : joinNames([onlyName]);
  return name === undefined
    ? {
        ...summary,
        shape: "changedParts",
        parts: formatCount(outerParts.size - countReplacedItems(hunks, allHunks), noun),
      }
    : { ...summary, shape: "changedPart", parts: name };
}

/** Counts the scalars that only the live list has, and in whose place the file has another. */
function countReplacedItems(hunks: readonly Hunk[], allHunks: readonly Hunk[]): number {
  const counted = new Set(hunks);
  const getIndex = ({ path: [step] }: Hunk): number => (step?.kind === "index" ? Number(step.index) : 0);
  // An item's place is the number of common items before it.
  const listPlaces = (side: "file" | "live"): readonly number[] =>
    allHunks
      .filter((hunk) => isOutermostItem(hunk) && hunk[side] !== undefined)
      .flatMap((hunk, position) => (counted.has(hunk) && !isCollection(hunk[side]) ? getIndex(hunk) - position : []));
  const livePlaces = groupBy(listPlaces("live"), (place) => place);
  return listPlaces("file").filter((place) => livePlaces.get(place)?.pop() !== undefined).length;
}

function findAuthor(hunks: readonly Hunk[]): PartDifference["changedBy"] {
  if (hunks.every(({ changedBy }) => changedBy === "me")) return "me";
  return hunks.some(({ changedBy }) => changedBy === "unknown") ? "unknown" : "them";
}

function isOutermostItem({ kind, path }: Hunk): boolean {
  return kind === "item" && path.length === 1;
}

function nameInnermostPart(change: FieldValueChange, { path, items }: Hunk): string {
  const step = path.at(-1);
  const item = items.at(-1);
  if (step?.kind !== "field") return nameItem(change, item ?? null);
  return item === undefined ? step.name : `[${nameItem(change, item)}].${step.name}`;
}

/** The key or item of the field that a hunk lies in, and its name. */
function identifyOutermostPart(
  change: FieldValueChange,
  { path, items: [item = null], file }: Hunk,
): readonly [string, string] {
  const [step] = path;
  if (step?.kind === "field") return [step.name, step.name];
  // The index of an item that the file lacks is that in the live list.
  const list = file === undefined && path.length === 1 ? "live" : "file";
  return [`${list} ${step?.kind === "index" && step.index}`, nameItem(change, item)];
}

function nameItem({ live, sent }: FieldValueChange, item: Value): string {
  const siblings = [sent, live].filter(isList).find((list) => list.includes(item));
  return isCollection(item) ? getItemDisplayName(item, siblings) : printScalar(item);
}

/** Undefined if the names are too many or too long to read at a glance. */
function joinNames(names: readonly string[]): string | undefined {
  const distinctNames = [...new Set(names)];
  const text = formatList(distinctNames);
  const areShort = distinctNames.every((name) => name !== "" && name.length <= maxValueLength);
  return areShort && distinctNames.length <= maxNamedParts && text.length <= maxNamesLength ? text : undefined;
}
