/**
 * Splits the difference between the file's value of a field and its live value into hunks. A hunk is the smallest
 * difference that can be chosen alone: a value, a list item at any depth, or a run of lines in a text.
 *
 * This folder knows values and no schemas. `pairItems.ts` decides which list items correspond, and `lines.ts` which
 * lines.
 */

import { equalValues } from "../fieldpath/compare.ts";
import { type FieldPath, field } from "../fieldpath/pathElement.ts";
import { isList, isMap, listAt, type Value, type ValueList, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { mebibyte } from "../inputLimits.ts";
import { binarySearch } from "../util/collections.ts";
import { alignItems, haveSameOrder } from "./alignItems.ts";
import { isMultiLineText, type LineChange, type LineRun, listLineChanges } from "./lines.ts";

export interface Hunk {
  /**
   * `value`: a scalar or a map's entry differs. `item`: only one side has a list item. `order`: a list's common items
   * are in another order. `lines`: a run of lines in a text differs.
   */
  readonly kind: "value" | "item" | "order" | "lines";
  /** Leads from the field to the hunk. An index is the item's in the file, or in the live list if the file lacks it. */
  readonly path: FieldPath;
  /** The list item at each index of `path`. */
  readonly items: readonly Value[];
  /** Undefined if that side lacks the value, the item or the lines. */
  readonly file: Value | undefined;
  readonly live: Value | undefined;
  /** For `lines`: where the run starts in each text, counted from 1. */
  readonly line?: { readonly file: number; readonly live: number };
  readonly changedBy: "me" | "them" | "both" | "unknown";
}

export interface Versions {
  /** The value that was last applied, if that is known. Null if the field was not applied. */
  readonly base?: Value | undefined;
  readonly file: Value | undefined;
  readonly live: Value | undefined;
}

/** What the caller knows of the field's type. Paths start at the field. */
export interface HunkOptions {
  readonly findMergeKeys?: (listPath: FieldPath) => readonly string[] | undefined;
  /** Whether the server stores `written` as `stored`. By default, only equal values are the same. */
  readonly isStoredAs?: (path: FieldPath, written: Value, stored: Value) => boolean;
  /** Whether the server fills in the entry of `map` at this path. */
  readonly isDefault?: (path: FieldPath, map: ValueMap) => boolean;
  readonly fallsBackToPosition?: boolean;
}

/** A larger text or a longer list is one hunk, and is not merged. */
const maxTextLength = mebibyte;
const maxItems = 5_000;

export function isTooLargeToSplit(value: Value | undefined): boolean {
  if (typeof value === "string") return value.length >= maxTextLength;
  return isList(value) && value.length >= maxItems;
}

export function isTooLargeToMerge(value: Value | undefined): boolean {
  if (isList(value) || isMap(value)) for (const child of value.values()) if (isTooLargeToMerge(child)) return true;
  return isTooLargeToSplit(value);
}

/** In each list, the items that the file lacks come first. */
export function listHunks(versions: Versions, options: HunkOptions = {}): readonly Hunk[] {
  const walk = { ...options, knowsBase: versions.base !== undefined };
  return listHunksAt(walk, { path: [], items: [] }, { ...versions, base: versions.base ?? undefined });
}

interface Walk extends HunkOptions {
  readonly knowsBase: boolean;
}

type Place = Pick<Hunk, "path" | "items">;

function listHunksAt(walk: Walk, place: Place, { base, file, live }: Versions): readonly Hunk[] {
  if (isSame(walk, place, file, live)) return [];
  if (isMap(file) && isMap(live)) return listEntryHunks(walk, place, base, file, live);
  if (![base, file, live].some(isTooLargeToSplit)) {
    if (isList(file) && isList(live)) return listItemHunks(walk, place, listAt(base), file, live);
    if (typeof file === "string" && typeof live === "string" && [file, live].some(isMultiLineText))
      return listLineHunks(walk, place, typeof base === "string" ? base : "", file, live);
  }
  const isItem = place.path.at(-1)?.kind === "index" && (file === undefined || live === undefined);
  const changedBy = findAuthor(walk, !isSame({ knowsBase: true }, place, base, file), !isSame(walk, place, base, live));
  return [{ kind: isItem ? "item" : "value", ...place, file, live, changedBy }];
}

function isSame({ isStoredAs }: Walk, { path }: Place, written: Value | undefined, stored: Value | undefined): boolean {
  if (written === undefined || stored === undefined) return written === stored;
  return isStoredAs?.(path, written, stored) ?? equalValues(written, stored);
}

function findAuthor({ knowsBase }: Walk, isFileChanged: boolean, isLiveChanged: boolean): Hunk["changedBy"] {
  if (!knowsBase) return "unknown";
  if (isFileChanged === isLiveChanged) return isFileChanged ? "both" : "unknown";
  return isFileChanged ? "me" : "them";
}

function listEntryHunks(walk: Walk, place: Place, base: Value | undefined, file: ValueMap, live: ValueMap): Hunk[] {
  return [...new Set([...live.keys(), ...file.keys()])].flatMap((key) => {
    const path = [...place.path, field(key)];
    if (!file.has(key) && walk.isDefault?.(path, live)) return [];
    return listHunksAt(
      walk,
      { ...place, path },
      { base: valueAt(base, key), file: file.get(key), live: live.get(key) },
    );
  });
}

function listItemHunks(walk: Walk, place: Place, base: ValueList, file: ValueList, live: ValueList): Hunk[] {
  const { knowsBase, fallsBackToPosition = false } = walk;
  const mergeKeys = walk.findMergeKeys?.(place.path);
  const items = alignItems(base, file, live, { knowsBase, mergeKeys, fallsBackToPosition });
  const hunks = [...items.filter((item) => item.file < 0), ...items.filter((item) => item.file >= 0)].flatMap((item) =>
    listHunksAt(
      walk,
      {
        path: [...place.path, { kind: "index", index: item.file < 0 ? item.live : item.file }],
        items: [...place.items, file[item.file] ?? live[item.live] ?? null],
      },
      { base: base[item.base], file: file[item.file], live: live[item.live] },
    ),
  );
  if (haveSameOrder(items, "file", "live")) return hunks;
  const changedBy = findAuthor(walk, !haveSameOrder(items, "base", "file"), !haveSameOrder(items, "base", "live"));
  return [...hunks, { kind: "order", ...place, file, live, changedBy }];
}

function listLineHunks(walk: Walk, place: Place, base: string, file: string, live: string): Hunk[] {
  const fileChanges = walk.knowsBase ? listLineChanges(base, file) : [];
  const liveChanges = walk.knowsBase ? listLineChanges(base, live) : [];
  const toText = ({ lines }: LineRun): string | undefined => (lines.length === 0 ? undefined : lines.join(""));
  return listLineChanges(live, file).map(({ before, after }) => ({
    kind: "lines",
    ...place,
    file: toText(after),
    live: toText(before),
    line: { file: after.start + 1, live: before.start + 1 },
    changedBy: findAuthor(walk, touches(fileChanges, after), touches(liveChanges, before)),
  }));
}

/** Whether one of the changes, which are in the order of their text, made or borders on the run. */
function touches(changes: readonly LineChange[], run: LineRun): boolean {
  const findEnd = ({ start, lines }: LineRun): number => start + lines.length;
  const next = changes[binarySearch(0, changes.length, (at) => findEnd(changes[at]?.after ?? run) >= run.start)];
  return next !== undefined && next.after.start <= findEnd(run);
}
