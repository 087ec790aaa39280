/**
 * Represents a fix for a rendered object as a list of value changes, which the other modules in this folder write into
 * the user's source files.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { appendToPointer, toJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import { isCollection, isList, isMap, stringAt, type Value, type ValueList } from "../../../shared/fieldpath/value.ts";
import { printContent } from "../../../shared/hunks/pairItems.ts";
import { applyEdits } from "../../../shared/manifest/applyEdits.ts";
import { shiftEdits, type TextEdit } from "../../../shared/manifest/model.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import type { KeyPath } from "../../../shared/manifest/setValue.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { jsonPointerToFieldPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import type { FieldSource, RenderedObject } from "../../desiredState/render/public.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import type { UnitBuild } from "../builds/builds.ts";
import type { EditedText } from "./candidate.ts";

export interface RenderedObjectFix {
  readonly analysis: FileAnalyzer;
  readonly build: UnitBuild;
  readonly object: RenderedObject;
  readonly snapshot: Snapshot;
  /** The object after the fix. */
  readonly fixedObject: Value;
  readonly changes: readonly ValueChange[];
}

export type OverlayChanges = Omit<RenderedObjectFix, "analysis" | "build"> & { readonly build: RenderedUnit };

export interface ValueChange {
  readonly keys: KeyPath;
  /** The same path as `keys`, written as a JSON pointer. */
  readonly jsonPointer: string;
  /** Undefined if the field is removed. */
  readonly value: Value | undefined;
  /** True if the field is added or a list or map is replaced, so that there is no scalar to edit. */
  readonly isAdditionOrCollection: boolean;
}

/** A fix that is written to an overlay's patch or to chart values, instead of to the file that sets the field. */
export interface OverlayOrValuesEdit extends EditedText {
  readonly title: string;
  /** The names of the other units that the edit also changes. The fix was not simulated for them. */
  readonly otherAffectedUnits?: readonly string[];
}

/** Converts text edits of one document in the rendered output into changes of its object's values. */
export function toRenderedObjectFix(
  analysis: FileAnalyzer,
  build: UnitBuild,
  documentIndex: number,
  edits: readonly TextEdit[],
): RenderedObjectFix | undefined {
  const yamlDocument = build.file.parts[documentIndex];
  const object = build.rendering.objects[documentIndex];
  const snapshot = yamlDocument && analysis.getSnapshots(build.file, yamlDocument)[0];
  if (yamlDocument === undefined || object === undefined || snapshot === undefined) return undefined;
  const fixedValue = parseDocument(applyEdits(yamlDocument.text, shiftEdits(edits, -yamlDocument.start))).objects[0]
    ?.value;
  return fixedValue === undefined
    ? undefined
    : {
        analysis,
        build,
        object,
        snapshot,
        fixedObject: fixedValue,
        changes: listValueChanges(object.value, fixedValue, []),
      };
}

export function listValueChanges(
  before: Value | undefined,
  after: Value | undefined,
  keys: KeyPath,
): readonly ValueChange[] {
  const createChange = (isStructural: boolean): readonly ValueChange[] => [
    { keys, jsonPointer: toJsonPointer(keys), value: after, isAdditionOrCollection: isStructural },
  ];
  if (before === undefined || after === undefined) return createChange(before === undefined);
  if (equalValues(before, after)) return [];
  if (isMap(before) && isMap(after))
    return [...new Set([...before.keys(), ...after.keys()])].flatMap((key) =>
      listValueChanges(before.get(key), after.get(key), [...keys, key]),
    );
  if (isList(before) && isList(after) && before.length === after.length && !movesItem(before, after))
    return before.flatMap((value, index) => listValueChanges(value, after[index], [...keys, index]));
  return createChange([before, after].some(isCollection));
}

/**
 * Whether a list item changes its index. Editing such a list index by index would swap the items' fields, and break a
 * patch that selects them by name.
 */
function movesItem(before: ValueList, after: ValueList): boolean {
  const identify = (item: Value): string => stringAt(item, "name") ?? printContent(item);
  const oldIds = before.map(identify);
  const knownIds = new Set(oldIds);
  return after.map(identify).some((id, index) => id !== oldIds[index] && knownIds.has(id));
}

/**
 * Strips the prefix and suffix that rendering adds, giving the source value that renders as `value`. For an image, that
 * may be only the tag.
 */
export function stripPrefixAndSuffix(value: Value, around: FieldSource["around"]): Value | undefined {
  if (around === undefined) return undefined;
  const { before, after } = around;
  if (before === "" && after === "") return value;
  if (typeof value !== "string" || !value.startsWith(before) || !value.endsWith(after)) return undefined;
  return value.slice(before.length, value.length - after.length);
}

/**
 * Whether writing `sourceValue` gives every field that is rendered from the same source its live value. One label or
 * image tag can set many fields, but the fix was simulated for only one of them. `isSameSource` selects those fields.
 * Only lists and maps are considered if `sourceValue` is a list or map, and only scalars otherwise.
 */
export function doAllUsesMatchLiveValue(
  { analysis, build }: RenderedObjectFix,
  sourceValue: Value,
  isSameSource: (source: FieldSource, object: RenderedObject) => boolean,
): boolean {
  const dependentFields = build.rendering.objects.flatMap((object, index) =>
    listValuesWithPointers(object.value, "").flatMap(([at, value]) => {
      const source = object.sources.get(at);
      return source !== undefined && isSameSource(source, object) && isCollection(value) === isCollection(sourceValue)
        ? [{ object, index, at, source }]
        : [];
    }),
  );
  if (dependentFields.length <= 1) return true;
  return dependentFields.every(({ object, index, at, source }) => {
    const document = build.file.parts[index];
    const { live, kind } = (document && analysis.getSnapshots(build.file, document)[0]) ?? {};
    const around = source.around ?? source.chartValue?.around;
    if (around === undefined || kind === undefined || live?.state !== "live") return false;
    const liveValue = valueAtPath(live.live.object, jsonPointerToFieldPath(object.value, at, kind.type), kind.type);
    const hasPrefixOrSuffix = around.before + around.after !== "";
    return (
      liveValue !== undefined &&
      equalValues(liveValue, hasPrefixOrSuffix ? `${around.before}${String(sourceValue)}${around.after}` : sourceValue)
    );
  });
}

function listValuesWithPointers(value: Value, at: string): readonly (readonly [at: string, value: Value])[] {
  const children = isMap(value) || isList(value) ? [...value.entries()] : [];
  return [
    [at, value],
    ...children.flatMap(([key, child]) => listValuesWithPointers(child, appendToPointer(at, String(key)))),
  ];
}
