/** The quick fixes that drop, keep or repair an entry of a post-renderer's patches. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { asMap, isList, listAt, stringAt, type Value, valueAt, withEntry } from "../../../../shared/fieldpath/value.ts";
import { listItemTests } from "../../../../shared/manifest/itemTests.ts";
import { removeValueFromYamlText } from "../../../../shared/manifest/keyPaths.ts";
import { withChartDigest } from "../../../../shared/manifest/postRendererTexts.ts";
import { parseYamlDocumentAt, setValueInYamlText, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { createPatchOperation } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import {
  digestChartValues,
  readPatchEffect,
  readPointer,
  type TextFix,
  toTextFix,
} from "../../../desiredState/deployers/public.ts";
import type { OverriddenField, PatchEntry, PatchedChartObject } from "../../../desiredState/render/public.ts";
import { rewritePatch } from "../../edits/strategies/patchText.ts";
import type { MovedItem } from "./movedItems.ts";
import { mergePinnedText, nameKeptChanges } from "./pinnedTexts.ts";

/** An entry with the text of its patches.yaml. */
export interface WrittenEntry {
  readonly file: string;
  readonly text: string;
  readonly entry: PatchEntry;
}

/** Drops what the entry does to these fields. An entry of version 0.5.0 may keep other changes too, which stay. */
export function dropPatch(written: WrittenEntry, fields?: readonly OverriddenField[]): readonly TextFix[] {
  const { text, entry } = written;
  const isDropped = (index: number): boolean =>
    fields === undefined || entry.recordedDigest !== undefined || fields.some(({ operation }) => operation === index);
  const operations = listAt(entry.patch);
  const kept = operations.filter((operation, index) => !isTest(operation) && !isDropped(index));
  const isNeededTest = (operation: Value): boolean =>
    isTest(operation) &&
    kept.some((other) => readPath(other).startsWith(readPath(operation).replace(/\d{1,9}(?:\/name)?$/, "")));
  const edited =
    kept.length === 0
      ? removeEntry(text, entry.index)
      : writeOperations(
          written,
          operations.filter((operation) => kept.includes(operation) || isNeededTest(operation)),
        );
  const loss = nameKeptChanges(entry, entry.recordedDigest === undefined ? fields : undefined);
  return toTextFix(
    "drop-patch",
    entry.objects.length === 0 ? "Drop the patch" : `Drop the patch, and lose ${loss}`,
    text,
    edited,
  );
}

export const mergeFixId = "merge-patch";

/** Writes the chart's new lines into a patch that pins a whole text. Empty unless its own lines can be told from them. */
export function mergeIntoPatch(written: WrittenEntry): readonly TextFix[] {
  const { text, entry } = written;
  const merged = mergePinnedText(entry);
  if (merged === undefined) return [];
  const operations = listAt(entry.patch).map((operation) =>
    isTest(operation) ? operation : withEntry(asMap(operation), "value", merged),
  );
  const edited = writeOperations(written, operations);
  return toTextFix(mergeFixId, "Merge the change into the patch", text, edited && recordDigest(edited, entry));
}

function removeEntry(text: string, index: number): string | undefined {
  const isOnlyEntry = listAt(parseYamlDocumentAt(text, text.length)?.value, "patches").length === 1;
  return isOnlyEntry
    ? setValueInYamlText(text, text.length, ["patches"], [])
    : removeValueFromYamlText(text, text.length, ["patches", index]);
}

export function keepPatch({ text, entry }: WrittenEntry): readonly TextFix[] {
  return toTextFix("keep-patch", "Keep the patch, and report the next change", text, recordDigest(text, entry));
}

/** Records what the chart gives now, so that only its next change is reported. */
function recordDigest(text: string, entry: PatchEntry): string | undefined {
  const keys = ["patches", entry.index, "patch"];
  const patchText = String(valueAtKeyPath(parseYamlDocumentAt(text, text.length)?.value, keys));
  const digest = digestChartValues(entry.objects.flatMap(({ fields }) => fields));
  return setValueInYamlText(text, text.length, keys, withChartDigest(patchText, digest));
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
  return toTextFix(
    "repoint-patch",
    "Point the patch at its item again",
    written.text,
    writeOperations(written, operations),
  );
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
