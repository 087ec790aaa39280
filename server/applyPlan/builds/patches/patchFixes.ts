/** The quick fixes that drop, keep or repair an override that a fix has written, in a post-renderer or an overlay. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { asMap, isList, listAt, stringAt, type Value, valueAt, withEntry } from "../../../../shared/fieldpath/value.ts";
import { listItemTests } from "../../../../shared/manifest/itemTests.ts";
import { removeValueFromYamlText } from "../../../../shared/manifest/keyPaths.ts";
import type { OverriddenSource } from "../../../../shared/manifest/overrideComments.ts";
import { withDigest, withoutOverrideComments } from "../../../../shared/manifest/overrideComments.ts";
import { parseYamlDocumentAt, setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { createPatchOperation } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import {
  digestChartValues,
  readPatchEffect,
  readPointer,
  type TextFix,
  toTextFix,
} from "../../../desiredState/deployers/public.ts";
import type {
  OverlayOverride,
  OverriddenField,
  PatchEntry,
  PatchedChartObject,
} from "../../../desiredState/render/public.ts";
import { withoutPin } from "../../../desiredState/render/public.ts";
import { rewritePatch } from "../../edits/strategies/patchText.ts";
import type { MovedItem } from "./movedItems.ts";
import { mergePinnedText, nameKeptChanges } from "./pinnedTexts.ts";

/** An entry with the text of its patches.yaml or kustomization. */
export interface WrittenEntry {
  readonly source: OverriddenSource;
  readonly section: OverlayOverride["section"];
  readonly file: string;
  readonly text: string;
  readonly entry: PatchEntry;
  /** For an overlay: the patches that run after it, as far as they were read. */
  readonly laterPatches?: readonly PatchEntry[];
}

/** Drops what the entry does to these fields. An entry of version 0.5.0 may keep other changes too, which stay. */
export function dropPatch(written: WrittenEntry, fields?: readonly OverriddenField[]): readonly TextFix[] {
  const { entry } = written;
  if (written.section === "images") return dropPin(written);
  if (isNeededLater(written)) return [];
  const isDropped = (index: number): boolean =>
    fields === undefined || entry.recordedDigest !== undefined || fields.some(({ operation }) => operation === index);
  const operations = listAt(entry.patch);
  const kept = operations.filter((operation, index) => !isTest(operation) && !isDropped(index));
  const isNeededTest = (operation: Value): boolean =>
    isTest(operation) &&
    kept.some((other) => readPath(other).startsWith(readPath(operation).replace(/\d{1,9}(?:\/name)?$/, "")));
  const edited =
    kept.length === 0
      ? removeEntry(written)
      : writeOperations(
          written,
          operations.filter((operation) => kept.includes(operation) || isNeededTest(operation)),
        );
  const loss = nameKeptChanges(entry, entry.recordedDigest === undefined ? fields : undefined);
  const title = entry.objects.length === 0 ? "Drop the patch" : `Drop the patch, and lose ${loss}`;
  return toFix("drop-patch", title, written, edited);
}

/** Whether a later patch would fail without the entry, as one that appends to its list does. */
function isNeededLater({ entry, laterPatches = [] }: WrittenEntry): boolean {
  return entry.objects.some(({ object, before }) => {
    let value = before;
    for (const { patch, objects } of laterPatches) {
      if (!objects.some((other) => other.object === object && other.failedOperation === undefined)) continue;
      const { after, failedOperation } = readPatchEffect(value, patch);
      if (failedOperation !== undefined) return true;
      value = after;
    }
    return false;
  });
}

function dropPin(written: WrittenEntry): readonly TextFix[] {
  const { text, entry } = written;
  const { start, end } = entry.range;
  const bare = text.slice(0, start) + withoutOverrideComments(text.slice(start, end)) + text.slice(end);
  const hasOwnKeys = asMap(entry.target).size > asMap(entry.patch).size + 1;
  const edited = hasOwnKeys
    ? withoutPin(bare, entry)
    : removeValueFromYamlText(bare, bare.length, ["images", entry.index]);
  const image = entry.objects[0]?.fields[0]?.chartValue;
  const title =
    typeof image === "string" ? `Drop the pin: the cluster gets ${image.split("/").at(-1)}` : "Drop the pin";
  return toFix("drop-patch", title, written, edited);
}

/** The finding may stand in another file than the entry. */
function toFix(
  id: string,
  title: string,
  { file, text }: WrittenEntry,
  edited: string | undefined,
): readonly TextFix[] {
  return toTextFix(id, title, text, edited).map((fix) => ({ ...fix, file: { path: file, text } }));
}

export const mergeFixId = "merge-patch";

/** Writes the chart's new lines into a patch that pins a whole text. Empty unless its own lines can be told from them. */
export function mergeIntoPatch(written: WrittenEntry): readonly TextFix[] {
  const { entry } = written;
  const merged = mergePinnedText(entry);
  if (merged === undefined) return [];
  const operations = listAt(entry.patch).map((operation) =>
    isTest(operation) ? operation : withEntry(asMap(operation), "value", merged),
  );
  const edited = writeOperations(written, operations);
  return toFix(
    mergeFixId,
    "Merge the change into the patch",
    written,
    edited && recordDigest({ ...written, text: edited }),
  );
}

/** A post-renderer's file must keep its key. */
function removeEntry({ source, text, entry }: WrittenEntry): string | undefined {
  const isOnlyEntry = listAt(parseYamlDocumentAt(text, text.length)?.value, "patches").length === 1;
  return isOnlyEntry && source === "chart"
    ? setValueInYamlText(text, text.length, ["patches"], [])
    : removeValueFromYamlText(text, text.length, ["patches", entry.index]);
}

export function keepPatch(written: WrittenEntry): readonly TextFix[] {
  return toFix(
    "keep-patch",
    `Keep the ${nameEntry(written)}, and report the next change`,
    written,
    recordDigest(written),
  );
}

export function nameEntry({ section }: WrittenEntry): string {
  return section === "images" ? "pin" : "patch";
}

/** Identifies what the chart or the base gives now. Many containers may have one image. */
export function digestEntry({ section, entry }: WrittenEntry): string {
  const fields = entry.objects.flatMap((patched) => patched.fields);
  return digestChartValues(
    section === "images" ? [...new Map(fields.map((field) => [field.chartValue, field])).values()] : fields,
  );
}

/** Records that digest, so that only the next change is reported. */
function recordDigest(written: WrittenEntry): string | undefined {
  const { source, section, text, entry } = written;
  const record = (part: string): string => withDigest(part, source, digestEntry(written));
  if (section === "images") return text.slice(0, entry.range.start) + record(text.slice(entry.range.start));
  const keys = ["patches", entry.index, "patch"];
  const patchText = String(valueAtKeyPath(parseYamlDocumentAt(text, text.length)?.value, keys));
  return setValueInYamlText(text, text.length, keys, record(patchText));
}

/** Points the operations at the items' new positions. Empty unless the patch then applies. */
export function repointPatch(
  written: WrittenEntry,
  { before }: PatchedChartObject,
  moves: readonly MovedItem[],
): readonly TextFix[] {
  const moved = moveOperations(listAt(written.entry.patch), moves);
  const missingTests = moves
    .flatMap(({ listKeys, to }) => listItemTests(before, [...listKeys, to]))
    .map(({ keys, value }) => createPatchOperation("test", keys, value))
    .filter((test) => !moved.some((operation) => equalValues(operation, test)));
  const operations = [...missingTests, ...moved];
  if (readPatchEffect(before, operations).failedOperation !== undefined) return [];
  return toFix("repoint-patch", "Point the patch at its item again", written, writeOperations(written, operations));
}

/** Finds where the items are that the failing tests of a patch look for. Empty unless each is there exactly once. */
export function findTestedItems({ patch }: PatchEntry, { before }: PatchedChartObject): readonly MovedItem[] {
  const moves: MovedItem[] = [];
  for (let round = 0; round < listAt(patch).length; round++) {
    const operations = moveOperations(listAt(patch), moves);
    const { failedOperation } = readPatchEffect(before, operations);
    if (failedOperation === undefined) return moves;
    const test = operations[failedOperation] ?? null;
    const keys = readPointer(before, readPath(test));
    const depth = keys.findLastIndex((key) => typeof key === "number");
    const listKeys = keys.slice(0, depth);
    const positions = [...listAt(valueAtKeyPath(before, listKeys)).keys()].filter((position) =>
      equalValues(valueAtKeyPath(before, keys.with(depth, position)) ?? null, valueAt(test, "value") ?? null),
    );
    const [to, other] = isTest(test) && depth >= 0 ? positions : [];
    if (to === undefined || other !== undefined) return [];
    moves.push({ listKeys, from: Number(keys[depth]), to });
  }
  return [];
}

/** Several items of one list move at once, so that a new position is not taken for an old one. */
function moveOperations(operations: readonly Value[], moves: readonly MovedItem[]): readonly Value[] {
  const outermostFirst = moves.toSorted((a, b) => a.listKeys.length - b.listKeys.length);
  return operations.map((operation) => {
    let pointer = `${readPath(operation)}/`;
    let movedDepth = -1;
    for (const { listKeys, from, to } of outermostFirst) {
      const prefix = `${toJsonPointer([...listKeys, from])}/`;
      if (listKeys.length === movedDepth || !pointer.startsWith(prefix)) continue;
      pointer = `${toJsonPointer([...listKeys, to])}/${pointer.slice(prefix.length)}`;
      movedDepth = listKeys.length;
    }
    return withEntry(asMap(operation), "path", pointer.slice(0, -1));
  });
}

function writeOperations({ text, entry }: WrittenEntry, operations: readonly Value[]): string | undefined {
  if (!isList(entry.patch)) return undefined;
  return rewritePatch(text, text.length, ["patches", entry.index, "patch"], operations);
}

function isTest(operation: Value): boolean {
  return stringAt(operation, "op") === "test";
}

function readPath(operation: Value): string {
  return stringAt(operation, "path") ?? "";
}
