/**
 * The entries of a deployer object's ignore list: where they are written, and which of them match none of the unit's
 * objects.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { listAt, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { findKeyPathAtOffset, removeValueFromYamlText } from "../../../shared/manifest/keyPaths.ts";
import { nameContainsPlaceholder } from "../../../shared/manifest/placeholders.ts";
import { parseYamlDocumentAt, valueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { formatList } from "../../../shared/util/text.ts";
import { unmatchedIgnoreRule } from "../../checks/rules/public.ts";
import { type LocatedValue, locateValue } from "../render/locatedValues.ts";
import type { Rendering } from "../render/model.ts";
import type { ApplyUnit } from "./applyUnit.ts";
import {
  type ApplyRequest,
  type ControllerObject,
  describeController,
  type IgnoreList,
  identifyObject,
} from "./deployer.ts";
import { maxFieldSelectors } from "./fieldSelectors.ts";
import { itemsAt } from "./locatedFields.ts";
import { type TextFix, toTextFix, type UnitFindingDraft } from "./unitRuleFinding.ts";

/**
 * Names the controller object, with the lines of the entries that `matches` accepts: "Application shop,
 * argo/shop.yaml:18".
 */
export function describeEntrySource(
  controller: ControllerObject | undefined,
  entries: readonly Value[],
  matches: (entry: Value) => boolean,
): string {
  const lines = entries
    .slice(0, maxFieldSelectors)
    .flatMap((entry, index) => (matches(entry) && controller?.ignoreLines?.[index]) || []);
  return [describeController(controller), formatList([...new Set(lines)])].filter(Boolean).join(", ");
}

/** Lists "FILE:LINE" for each entry. */
export function listEntryLines(
  list: IgnoreList,
  controller: LocatedValue,
  getName: (file: string) => string,
): readonly string[] {
  return listEntries(list, controller).map((entry) => formatEntryLine(entry, getName));
}

/** Formats where a list entry is written, as "FILE:LINE". */
export function formatEntryLine(entry: LocatedValue, getName: (file: string) => string): string {
  const { file, value } = locateValue(entry);
  return `${getName(file)}:${entry.text.getLineIndex().positionAt(value.start).line + 1}`;
}

function listEntries({ keys }: IgnoreList, controller: LocatedValue): readonly LocatedValue[] {
  return itemsAt(controller, ...keys).slice(0, maxFieldSelectors);
}

/** Lists the entries that may match an object, and whether they keep its live values. Empty if none matches. */
export function readIgnoring(list: IgnoreList, controller: ControllerObject, manifest: Value): readonly Value[] {
  const entries = listAt(controller.value, ...list.keys).filter(
    (entry) => list.listMismatches(entry, { controller, manifest, live: undefined }).length === 0,
  );
  return entries.length === 0 ? [] : [...entries, list.keepsLiveValues?.(controller) ?? true];
}

/** Reports the ignore entries that match none of the unit's objects. `rendering` must be the whole unit. */
export function checkIgnoreEntries(
  list: IgnoreList,
  located: LocatedValue,
  { deployer: controller, parent, declaredAt, source }: ApplyUnit,
  { objects, leftOut = [], mayBeIncomplete, files }: Rendering,
): readonly UnitFindingDraft[] {
  if (controller === undefined || objects.length === 0 || leftOut.length > 0 || mayBeIncomplete) return [];
  const requests = objects.map(({ value }): ApplyRequest => ({ controller, manifest: value, live: undefined }));
  const entries = listEntries(list, located);
  return listAt(controller.value, ...list.keys).flatMap((entry, index) => {
    const written = entries[index];
    if (written === undefined || requests.some((request) => listMismatches(list, entry, request).length === 0))
      return [];
    const [intended] = requests
      .flatMap((request) => findCorrection(list, entry, request) ?? [])
      .sort((a, b) => a.keys.length - b.keys.length);
    const { file, value } = locateValue(written);
    // An ApplicationSet, chart or patch gives the same entries to many units, so an entry that matches nothing in this
    // unit may be meant for another.
    const isShared =
      controller.generatedBy ||
      controller.isBuiltRepeatedly ||
      parent?.source.kind === "chart" ||
      file !== declaredAt.file;
    if (isShared && !intended?.isAlwaysWrong) return [];
    const group = stringAt(entry, ...list.targetKeys, "group");
    const kind = stringAt(entry, ...list.targetKeys, "kind") ?? "";
    // A chart may render a custom kind only for a cluster that serves it.
    if (!intended && source.kind === "chart" && findBundledKind(group ? `${group}/v1` : "v1", kind) === undefined)
      return [];
    const reason = intended?.reason ?? `${describeController(controller)} deploys no ${kind || "such object"}`;
    const lineLength = /^[^\r\n]*/.exec(files.get(file)?.slice(value.start, value.end) ?? "")?.[0].length ?? 0;
    return {
      rule: unmatchedIgnoreRule,
      verdict: "note",
      detail: `This ignore rule matches nothing: ${reason}`,
      advice: intended === undefined ? "Correct it, or remove it" : `Write ${intended.text}`,
      fixes: isShared ? [] : dropIgnoreEntry(written, files.get(file) ?? ""),
      file,
      range: { start: value.start, end: value.start + lineLength },
    };
  });
}

/** Whether a path of an ignore rule may select a list item by its position. */
export function holdsPosition(pointer: Value): boolean {
  return /\/\d/.test(String(pointer));
}

/** Whether one of Flux's ignore rules selects a list item of this object by its position. */
export function isIgnoredByPosition(list: IgnoreList, controller: ControllerObject, manifest: Value): boolean {
  return listAt(controller.value, ...list.keys).some((entry) => selectsByPosition(list, entry, controller, manifest));
}

/** Like `isIgnoredByPosition`, for one rule. */
export function selectsByPosition(
  list: IgnoreList,
  entry: Value,
  controller: ControllerObject,
  manifest: Value,
): boolean {
  return (
    listAt(entry, "paths").some(holdsPosition) &&
    list.listMismatches(entry, { controller, manifest, live: undefined }).length === 0
  );
}

/** The fix that removes an entry, or one of its paths, from the text of its file. */
export function dropIgnoreEntry(entry: LocatedValue, text: string): readonly TextFix[] {
  const { start } = locateValue(entry).value;
  const document = parseYamlDocumentAt(text, start);
  const keys = document?.root === undefined ? [] : findKeyPathAtOffset(document.root, start - document.start);
  const depth = keys.findLastIndex((_, index) =>
    equalValues(valueAtKeyPath(document?.value, keys.slice(0, index + 1)) ?? null, entry.value),
  );
  const edited = depth < 0 ? undefined : removeValueFromYamlText(text, start, keys.slice(0, depth + 1));
  return toTextFix("drop-ignore-rule", "Drop the ignore rule", text, edited);
}

/**
 * Lists the parts of the object's identity that the entry does not match. A part with a variable is left out, since it
 * may match once substituted.
 */
function listMismatches(
  list: IgnoreList,
  entry: Value,
  request: ApplyRequest,
): ReturnType<IgnoreList["listMismatches"]> {
  return list
    .listMismatches(entry, request)
    .filter(
      (key) =>
        ![identifyObject(request)[key], stringAt(entry, ...list.targetKeys, key) ?? ""].some(nameContainsPlaceholder),
    );
}

interface Correction {
  readonly keys: readonly string[];
  readonly reason: string;
  /** The corrected fields to write into the entry, such as "group: apps". */
  readonly text: string;
  /** Set if the entry is misspelled, so that it matches no object of its kind in any unit. */
  readonly isAlwaysWrong: boolean;
}

/**
 * Says how to make an entry match an object that it seems to be meant for. Undefined if it matches, or is for another
 * kind.
 */
export function findCorrection(list: IgnoreList, entry: Value, request: ApplyRequest): Correction | undefined {
  const identity = identifyObject(request);
  const read = (key: string): string => stringAt(entry, ...list.targetKeys, key) ?? "";
  const keys = listMismatches(list, entry, request);
  const kind = identity.kind.toLowerCase();
  const writtenKind = read("kind").toLowerCase();
  const isKindMeant = !keys.includes("kind") || writtenKind === kind || writtenKind === `${kind}s`;
  const isKindNamed = writtenKind !== "" && !writtenKind.includes("*");
  // A different group is not always a typo, since a core kind and a custom kind may have the same name, such as
  // Service.
  const isGroupMeant =
    read("group") === "" ? findBundledKind("v1", identity.kind) === undefined : !/^[^/]*\.[^/]*$/.test(read("group"));
  if (keys.length === 0 || !isKindMeant || !(isKindNamed || (keys.join() === "group" && writtenKind === "")))
    return undefined;
  const namespace = identity.namespace || stringAt(request.controller?.value, "spec", "destination", "namespace");
  const formatField = (key: (typeof keys)[number]): string =>
    `${key}: ${(key === "namespace" ? namespace : identity[key]) || '""'}`;
  const faults = keys.map((key) => (read(key) === "" ? `no ${key}` : `the ${key} ${read(key).slice(0, 100)}`));
  return {
    keys,
    reason: `it has ${formatList(faults)}, unlike ${identity.kind} ${identity.name}`,
    text: formatList(keys.map(formatField), keys.length),
    isAlwaysWrong: isKindNamed && keys.every((key) => key === "kind" || (key === "group" && isGroupMeant)),
  };
}
