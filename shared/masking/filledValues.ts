/**
 * Takes what a deployer has filled in for a placeholder, such as a password for `${DB_PASSWORD}`, out of the live value
 * of a field that differs in another part. A line or an item that fits its placeholder is replaced by the file's own,
 * so it is nobody's change. Where the last apply is known, only the text that it left fits. If none fits, any new line
 * or item may hold the filled-in text, and becomes a token.
 *
 * Invariant: a field that may differ only by its placeholders keeps differing, so masking never makes it "unchanged".
 */

import { isSubsetOf } from "../fieldpath/compare.ts";
import { type FieldPath, field, getFieldName } from "../fieldpath/pathElement.ts";
import {
  isCollection,
  isList,
  isMap,
  mapChildren,
  mapItems,
  mapValues,
  someString,
  type Value,
  type ValueList,
} from "../fieldpath/value.ts";
import { listTextChanges } from "../hunks/lines.ts";
import { pairItems } from "../hunks/pairItems.ts";
import { mergeWords } from "../hunks/words.ts";
import type { ManifestObject } from "../manifest/model.ts";
import {
  canSubstitutionYieldLiveValue,
  collectTexts,
  readFilledTexts,
  splitAroundPlaceholders,
  stringHasPlaceholder,
} from "../manifest/placeholders.ts";
import type { SchemaType } from "../schema/model.ts";
import { getFieldType } from "../schema/resolve.ts";
import { getChildValue, listValueChildren } from "../typed/atPath.ts";
import { minSecretLength } from "./settingValues.ts";
import { type KeyedHashFunction, maskLine } from "./tokens.ts";

export interface FilledValueOptions {
  readonly object: ManifestObject;
  /** The text that a renderer prints for an unknown value. It is a placeholder also inside a longer text. */
  readonly unknownValueText: string;
  readonly digest: KeyedHashFunction;
  /** What the last apply made of the file's lines and items. */
  readonly appliedLines?: ReadonlyMap<string, string> | undefined;
  /** Whether others have taken a field, so that its live value is shown even if it fits the placeholders. */
  readonly isTaken?: (path: FieldPath) => boolean;
}

export interface MaskedLiveObject {
  /** The given instance if nothing was masked. */
  readonly value: Value;
  /** What was filled in anywhere in the object, apart from short texts and those that the manifest has too. */
  readonly filledTexts: readonly string[];
  /** The taken fields that differ from the file only by what the last apply is known to have filled in. */
  readonly keptPaths: readonly FieldPath[];
}

interface Walk extends FilledValueOptions {
  readonly filledTexts: Set<string>;
  readonly keptPaths: FieldPath[];
}

/** The literal parts around the placeholders of a line or a list item, with its index. */
interface Template {
  readonly index: number;
  readonly parts: readonly string[];
  readonly applied: string | undefined;
}

/** Limits the searches through one text or list. Beyond it, all new lines count as filled in. */
export const maxSearches = 2_000;

export function maskFilledValues(live: Value, type: SchemaType, options: FilledValueOptions): MaskedLiveObject {
  const { object } = options;
  const walk: Walk = { ...options, filledTexts: new Set(), keptPaths: [] };
  const value = maskFields(walk, object.value, live, type, []);
  const writtenTexts = walk.filledTexts.size === 0 ? new Set() : collectTexts([object.value]);
  return {
    value,
    filledTexts: [...walk.filledTexts].filter((text) => !writtenTexts.has(text)),
    keptPaths: walk.keptPaths,
  };
}

/** Descends to the fields that have one owner: scalars and lists without keys. */
function maskFields(
  walk: Walk,
  written: Value | undefined,
  live: Value,
  type: SchemaType | undefined,
  path: FieldPath,
): Value {
  if (written === undefined) return live;
  if (isMap(written) && isMap(live))
    return mapValues(live, (child, key) =>
      maskFields(walk, written.get(key), child, type && getFieldType(type, key), [...path, field(key)]),
    );
  const items = isList(written) && isList(live) ? listValueChildren(live, type) : [];
  if (isList(live) && items.some(({ element }) => element.kind !== "index"))
    return mapItems(live, (item, index) => {
      const child = items[index];
      const writtenItem = child?.element.kind === "key" ? getChildValue(written, child.element, type) : undefined;
      return child === undefined ? item : maskFields(walk, writtenItem, item, child.type, [...path, child.element]);
    });
  const name = getFieldName(path.at(-1));
  const masked = maskValue(walk, written, live, name);
  if (masked === live) return live;
  if (!canSubstitutionYieldLiveValue(walk.object, written, live) && !isSubsetOf(written, masked)) return masked;
  if (!walk.isTaken?.(path)) return live;
  const isUnknownLine = (line: string): boolean => containsTemplate(walk, line, name) && !walk.appliedLines?.has(line);
  if (isSubsetOf(written, masked) && !someString(written, (text) => text.split("\n").some(isUnknownLine)))
    walk.keptPaths.push(path);
  return hideFilledTexts(walk, written, live, name);
}

/** Puts tokens in place of what stands for the placeholders, in a live value that has the shape of the file's. */
function hideFilledTexts(walk: Walk, written: Value | undefined, live: Value, name: string | undefined): Value {
  if (isMap(written) && isMap(live))
    return mapValues(live, (child, key) => hideFilledTexts(walk, written.get(key), child, key));
  if (isList(written) && isList(live))
    return mapItems(live, (item, index) => hideFilledTexts(walk, written[index], item, undefined));
  if (typeof written !== "string" || typeof live !== "string" || name === "image") return live;
  const parts = splitTemplate(walk, written, name) ?? [];
  const texts = readFilledTexts(live, parts);
  const hide = (text = ""): string => (text.length < minSecretLength ? text : maskLine(text, walk.digest));
  return parts.length === 0 || texts === undefined
    ? live
    : parts.map((part, index) => part + hide(texts[index])).join("");
}

function maskValue(walk: Walk, written: Value | undefined, live: Value, name: string | undefined): Value {
  if (written === undefined || !containsTemplate(walk, written, name)) return live;
  if (isMap(written) && isMap(live)) return maskMap(walk, written, live);
  if (isList(written) && isList(live)) return maskList(walk, written, live);
  if (typeof written !== "string" || isCollection(live) || live === null) return live;
  // An image holds no password, and a finding about it is useless without its name.
  if (typeof live !== "string" || name === "image") {
    const applied = walk.appliedLines?.get(written);
    const fits =
      applied === undefined ? canSubstitutionYieldLiveValue(walk.object, written, live) : applied === String(live);
    return fits ? written : live;
  }
  return maskSequence(walk, written.split("\n"), live.split("\n")).join("\n");
}

function maskMap(walk: Walk, written: ReadonlyMap<string, Value>, live: ReadonlyMap<string, Value>): Value {
  const lacksTemplate = [...written].some(([key, child]) => !live.has(key) && containsTemplate(walk, child, key));
  return mapValues(live, (child, key) =>
    lacksTemplate && !written.has(key)
      ? hideNewTexts(walk, child, new Set())
      : maskValue(walk, written.get(key), child, key),
  );
}

function maskList(walk: Walk, written: ValueList, live: ValueList): Value {
  if (written.every(isText) && live.every(isText)) return maskSequence(walk, written, live);
  const pairs = pairItems(written, live, { fallsBackToPosition: true });
  const writtenByLiveIndex = new Map([...pairs].map(([index, liveIndex]) => [liveIndex, written[index]]));
  const lacksTemplate = written.some((item, index) => !pairs.has(index) && containsTemplate(walk, item, undefined));
  const writtenTexts = collectTexts(lacksTemplate ? written : []);
  return mapItems(live, (item, index) =>
    lacksTemplate && !writtenByLiveIndex.has(index)
      ? hideNewTexts(walk, item, writtenTexts)
      : maskValue(walk, writtenByLiveIndex.get(index), item, undefined),
  );
}

function isText(value: Value): value is string {
  return typeof value === "string";
}

/** Masks the lines of a text, or the items of a list of strings. */
function maskSequence(walk: Walk, written: readonly string[], live: readonly string[]): readonly string[] {
  const liveTexts = new Set(live);
  const writtenTexts = new Set(written);
  const templates = written.flatMap((text, index) => {
    const parts = liveTexts.has(text) ? undefined : splitTemplate(walk, text, undefined);
    return parts === undefined ? [] : { index, parts, applied: walk.appliedLines?.get(text) };
  });
  if (templates.length === 0) return live;
  const templatesByLiveIndex = matchTemplates(templates, written, live);
  const filledTexts = [...templatesByLiveIndex]
    .flatMap(([liveIndex, { parts, applied }]) => readFilledTexts(applied ?? live[liveIndex] ?? "", parts) ?? [])
    .filter((text) => text.length >= minSecretLength);
  for (const text of filledTexts) walk.filledTexts.add(text);
  const mayBeAnywhere = templatesByLiveIndex.size < templates.length || filledTexts.length > maxSearches;
  return live.map((text, index) => {
    const template = templatesByLiveIndex.get(index);
    const line = (template && restoreMarkers(template, written, text)) ?? text;
    const mayBeFilled =
      (mayBeAnywhere && template === undefined) || filledTexts.some((filled) => line.includes(filled));
    return mayBeFilled ? hideText(walk, line, writtenTexts) : line;
  });
}

/** A live line with the file's markers, and with what others have changed beside them. Undefined if it does not fit. */
function restoreMarkers(
  { index, parts, applied }: Template,
  written: readonly string[],
  live: string,
): string | undefined {
  const line = written[index] ?? "";
  if (applied !== undefined) return applied === live ? line : mergeWords(applied, line, live);
  return readFilledTexts(live, parts) && line;
}

/** Finds the live counterpart of each template that has only one: at the template's own place, or else anywhere. */
function matchTemplates(
  templates: readonly Template[],
  written: readonly string[],
  live: readonly string[],
): ReadonlyMap<number, Template> {
  const fits = (template: Template, liveIndex: number): boolean =>
    restoreMarkers(template, written, live[liveIndex] ?? "") !== undefined;
  const changes = listTextChanges(written, live);
  const openTemplates = new Map(templates.map((template) => [template.index, template]));
  const matches = new Map<number, Template>();
  for (const { before, after } of changes) {
    const run = before.lines.flatMap((_, offset) => openTemplates.get(before.start + offset) ?? []);
    if (run.length !== before.lines.length || run.length !== after.lines.length) continue;
    if (!run.every((template, offset) => fits(template, after.start + offset))) continue;
    for (const [offset, template] of run.entries()) {
      matches.set(after.start + offset, template);
      openTemplates.delete(template.index);
    }
  }
  const newIndexes = changes.flatMap(({ after }) => after.lines.map((_, offset) => after.start + offset));
  if (openTemplates.size * newIndexes.length > maxSearches) return matches;
  for (const template of openTemplates.values()) {
    // A bare placeholder fits every text, so only its place can identify it.
    if (template.applied === undefined && template.parts.join("").trim() === "") continue;
    const fitting = newIndexes.filter((index) => !matches.has(index) && fits(template, index));
    const unchanged = fitting.filter((index) => live[index] === template.applied);
    const [liveIndex, otherIndex] = unchanged.length > 0 ? unchanged : fitting;
    if (liveIndex !== undefined && otherIndex === undefined) matches.set(liveIndex, template);
  }
  return matches;
}

/** The literal parts around a text's placeholders; undefined if it has none. */
function splitTemplate(
  { object, unknownValueText }: Walk,
  text: string,
  name: string | undefined,
): readonly string[] | undefined {
  if (text.includes(unknownValueText)) return text.split(unknownValueText);
  if (!stringHasPlaceholder(object, text, name)) return undefined;
  const parts = splitAroundPlaceholders(text, object);
  return parts.length > 1 || text.includes("${") ? parts : ["", ""];
}

function containsTemplate(walk: Walk, value: Value, name: string | undefined): boolean {
  if (isMap(value)) return [...value].some(([key, child]) => containsTemplate(walk, child, key));
  if (isList(value)) return value.some((item) => containsTemplate(walk, item, undefined));
  return typeof value === "string" && splitTemplate(walk, value, name) !== undefined;
}

function hideNewTexts(walk: Walk, value: Value, writtenTexts: ReadonlySet<string>): Value {
  return typeof value === "string"
    ? hideText(walk, value, writtenTexts)
    : mapChildren(value, (child) => hideNewTexts(walk, child, writtenTexts));
}

function hideText({ digest }: Walk, text: string, writtenTexts: ReadonlySet<string>): string {
  return writtenTexts.has(text) || text.trim() === "" ? text : maskLine(text, digest);
}
