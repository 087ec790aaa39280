/** Marks the chart values that a fix writes over one of the user's, so that `stale-patch` notices an edit which they hide. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, isList, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { applyEdits } from "../../../../shared/manifest/applyEdits.ts";
import { endOfLine, startOfLine } from "../../../../shared/manifest/lineIndex.ts";
import type { TextEdit } from "../../../../shared/manifest/model.ts";
import {
  composeOverrideMark,
  type HiddenSource,
  type OverrideMark,
} from "../../../../shared/manifest/overrideComments.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { capitalize } from "../../../../shared/util/text.ts";
import { isBlockScalar } from "../../../../shared/yaml/node.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import type { GivenValue, LocatedValue } from "../../../desiredState/render/public.ts";
import {
  getFields,
  listItems,
  locateValue,
  parseDocumentsIfValid,
  parseIfValid,
  parseInlineDocuments,
} from "../../../desiredState/render/public.ts";
import { digestHiddenValue, findHiddenValue, nameValue } from "../../builds/patches/valueOverrides.ts";
import type { CandidateTexts } from "../candidate.ts";
import { listValueChanges, type RenderedObjectFix } from "../renderedFix.ts";
import { locateReleaseValues, type YamlLocation } from "./valuesLocation.ts";

type ObjectChange = Pick<RenderedObjectFix, "object" | "fixedObject">;

interface WrittenValue {
  readonly keys: readonly string[];
  readonly located: LocatedValue;
  /** Undefined if the key is new in its file. */
  readonly before: Value | undefined;
}

/** `texts` are edits of the unit's files. A value that its file has set before is the user's, or has its mark. */
export function markValueOverrides(unit: RenderedUnit, change: ObjectChange, texts: CandidateTexts): CandidateTexts {
  const location = unit.release && locateReleaseValues(unit, unit.release);
  const text = location && texts.get(location.file);
  if (location === undefined || text === undefined) return texts;
  const before = readValues(location, unit.rendering.files.get(location.file) ?? "")?.value;
  const edits = listWrittenValues(readValues(location, text), before, []).flatMap((written): readonly TextEdit[] => {
    const end = findCommentOffset(text, written.located);
    const mark = findMark(unit, change, location.file, written);
    if (end === undefined || mark === undefined) return [];
    return [{ range: { start: end, end }, newText: ` ${composeOverrideMark(mark)}` }];
  });
  return edits.length === 0 ? texts : new Map(texts).set(location.file, applyEdits(text, edits));
}

function readValues({ file, offset, keys }: YamlLocation, text: string): LocatedValue | undefined {
  const documents = parseDocumentsIfValid(file, text);
  const values = keys.reduce<LocatedValue | undefined>(
    (parent, key) => (typeof key === "number" ? listItems(parent)[key] : getFields(parent).get(key)),
    documents.find((document) => locateValue(document).value.end >= offset) ?? documents.at(-1),
  );
  return typeof values?.value === "string" ? parseIfValid(() => parseInlineDocuments(values))?.[0] : values;
}

/** Helm merges maps, so only their scalars and lists hide something. */
function listWrittenValues(
  located: LocatedValue | undefined,
  before: Value | undefined,
  keys: readonly string[],
): readonly WrittenValue[] {
  if (located === undefined || located.value === before) return [];
  if (!isMap(located.value)) return isUnset(before) ? [{ keys, located, before }] : [];
  // The keys of a flow map share a line, and JSON allows no comment.
  if (located.node.kind !== "map" || located.node.flow) return [];
  return [...getFields(located)].flatMap(([key, child]) =>
    listWrittenValues(child, valueAtKeyPath(before, [key]), [...keys, key]),
  );
}

function isUnset(value: Value | undefined): boolean {
  return value === undefined || value === null || value === "";
}

/** The end of the key's line. Undefined if that has a comment, or is in the middle of the value. */
function findCommentOffset(text: string, located: LocatedValue): number | undefined {
  const { key, value } = locateValue(located);
  if (key === undefined || located.text.isSingleRange) return undefined;
  const end = endOfLine(text, key.start);
  const rest = text.slice(value.end <= end ? Math.max(value.end, key.end + 1) : key.end + 1, end).trim();
  return rest === "" || (isBlockScalar(located.node) && !rest.includes("#")) ? end : undefined;
}

function findMark(
  unit: RenderedUnit,
  change: ObjectChange,
  file: string,
  { keys, located: { value }, before }: WrittenValue,
): OverrideMark | undefined {
  const find = (source: HiddenSource): GivenValue | undefined => findHiddenValue(unit, { keys, file }, source);
  const isReplaced = (source: HiddenSource): boolean => {
    const fallback = find(source);
    return fallback !== undefined && takesPlaceOf(change, String(value), String(fallback.value));
  };
  const replacedValue = listOtherValues(change, keys).find(isReplaced);
  const versions = (["appVersion", "version"] as const).filter(isReplaced);
  const replaced = replacedValue === undefined ? selectPrintedVersions(unit, change, versions) : [replacedValue];
  // A null is what Remove has left of an earlier hotfix.
  const byDefault = before === "" ? undefined : find("the default");
  const hidesDefault = byDefault !== undefined && (isList(value) || !isUnset(byDefault.value));
  // A default that the field does not show, such as 0, only makes the template fall back.
  const isShown = hidesDefault && takesPlaceOf(change, String(value), String(byDefault.value));
  const sources = isShown || (hidesDefault && replaced.length === 0) ? (["the default"] as const) : replaced;
  // A digest of a short secret could be searched for.
  const mark = sources
    .filter((source) => !unit.rendering.privateInputs?.some((input) => input.file === find(source)?.file))
    .map((source) => digestHiddenValue(source, find(source)));
  return mark.length === 0 ? undefined : mark;
}

/** Of the `versions` that the changed fields show, those that their lines name. A helper or a variable may print any. */
function selectPrintedVersions(
  { rendering }: RenderedUnit,
  { object, fixedObject }: ObjectChange,
  versions: readonly HiddenSource[],
): readonly HiddenSource[] {
  const lines = listValueChanges(object.value, fixedObject, []).flatMap((changed) => {
    const source = object.sources.get(toJsonPointer(changed.keys));
    const place = source?.writtenBy ?? source;
    const text = place && rendering.files.get(place.file);
    return place && text ? text.slice(startOfLine(text, place.value.start), endOfLine(text, place.value.end)) : [];
  });
  if (lines.some((line) => /\b(include|template|tpl)\s|\$\w/.test(line))) return versions;
  const named = versions.filter((name) => lines.some((line) => line.includes(`.Chart.${capitalize(name)}`)));
  return named.length === 0 ? versions : named;
}

/** The values that have set the changed fields in place of the value at `keys`. */
function listOtherValues({ object, fixedObject }: ObjectChange, keys: readonly string[]): readonly HiddenSource[] {
  return listValueChanges(object.value, fixedObject, []).flatMap((changed) => {
    const path = object.sources.get(toJsonPointer(changed.keys))?.chartValue?.path;
    const fitsComment = path?.every((key) => /^[\w./-]+$/.test(key));
    return path !== undefined && fitsComment && !equalValues(path, keys) ? nameValue(path) : [];
  });
}

/** Whether a changed field has `written` where it had `replaced`. */
function takesPlaceOf({ object, fixedObject }: ObjectChange, written: string, replaced: string): boolean {
  return listValueChanges(object.value, fixedObject, []).some(({ keys, value = null }) => {
    const rendered = valueAtKeyPath(object.value, keys) ?? null;
    if (isCollection(value) || isCollection(rendered)) return false;
    const text = String(value);
    const position = text.lastIndexOf(written);
    return position >= 0 && String(rendered).endsWith(replaced + text.slice(position + written.length));
  });
}
