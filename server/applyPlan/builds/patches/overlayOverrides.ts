/** Reads what the overrides that a fix has written into an overlay do to the objects of its base. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import type { Value } from "../../../../shared/fieldpath/value.ts";
import { isList, listAt, someString, stringAt, valueAt } from "../../../../shared/fieldpath/value.ts";
import { pairItems } from "../../../../shared/hunks/pairItems.ts";
import { parseImageReference } from "../../../../shared/manifest/imageReference.ts";
import { clipToFirstLine } from "../../../../shared/manifest/model.ts";
import type { KeyPath } from "../../../../shared/manifest/setValue.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { listNodes } from "../../../../shared/manifest/valueNodes.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import type { SourceLocation } from "../../../desiredState/deployers/public.ts";
import { readPatchEffect } from "../../../desiredState/deployers/public.ts";
import type {
  OverriddenField,
  PatchEntry,
  PatchedChartObject,
  RenderedObject,
  Rendering,
} from "../../../desiredState/render/public.ts";
import { findSameValue } from "../sameObject.ts";
import type { WrittenEntry } from "./patchFixes.ts";
/** Memoized, since findings are listed at each keystroke. */
export const listOverlayEntries: (rendering: Rendering) => readonly WrittenEntry[] = memoize(
  ({ overrides = [], files }) => {
    const currentValues = new Map<RenderedObject, Value>();
    const entries = overrides.map(({ file, section, objects, ...entry }): WrittenEntry => {
      const patched = objects.flatMap((object): PatchedChartObject | readonly never[] => {
        const before = currentValues.get(object) ?? object.value;
        if (section === "images") {
          const fields = listPinnedImages(before, entry);
          return fields.length === 0 ? [] : { object, before, after: before, fields };
        }
        const effect = readPatchEffect(before, entry.patch);
        currentValues.set(object, effect.after);
        return { object, before, ...effect };
      });
      return { file, text: files.get(file) ?? "", source: "base", section, entry: { ...entry, objects: patched } };
    });
    return entries.flatMap((written, index) => {
      if (written.entry.recordedDigest === undefined) return [];
      const later = entries.slice(index + 1).filter(({ section }) => section === "patches");
      return { ...written, laterPatches: later.map(({ entry }) => entry) };
    });
  },
);

function listPinnedImages(
  object: Value,
  { target, patch }: Pick<PatchEntry, "target" | "patch">,
): readonly OverriddenField[] {
  const ownName = valueAt(patch, "newName") === undefined ? stringAt(target, "newName") : undefined;
  return listNodes(object).flatMap(({ keys, value }) => {
    const isImage = keys.at(-1) === "image" && /^(?:c|initC)ontainers$/.test(String(keys.at(-3)));
    const image = isImage && typeof value === "string" ? parseImageReference(value) : undefined;
    if (image === undefined || image.name !== (ownName ?? stringAt(target, "name"))) return [];
    const [newName = image.name, newTag, digest] = ["newName", "newTag", "digest"].map((key) => stringAt(patch, key));
    const version = (newTag ?? digest) ? `${newTag ? `:${newTag}` : ""}${digest ? `@${digest}` : ""}` : undefined;
    const patchValue = newName + (version ?? String(value).slice(image.name.length));
    // An entry that only renames the image lets a new tag through.
    return { keys, isInsertion: version === undefined, chartValue: value, patchValue };
  });
}

/** Whether the unit renders what it would without the override, as when a later patch of the user's sets the field. */
export function isOverruled(
  { objects }: Rendering,
  { before }: PatchedChartObject,
  { keys, chartValue }: OverriddenField,
): boolean {
  const rendered = findSameValue(
    objects.map(({ value }) => value),
    before,
  );
  const renderedKeys = translateKeys(before, keys, rendered ?? null);
  return (
    rendered !== undefined &&
    renderedKeys !== undefined &&
    equalValues(valueAtKeyPath(rendered, renderedKeys) ?? null, chartValue ?? null)
  );
}

/** A digest is made after the deployer has filled in its variables, and the base is built before that. */
export function hasVariable({ objects }: Rendering, { chartValue = null }: OverriddenField): boolean {
  const substitutes = objects.some(({ unsetVariables }) => unsetVariables !== undefined);
  return substitutes && someString(chartValue, (text) => text.includes("${"));
}

/** The line of the base that sets a field, or else the nearest one around it. */
export function locateInBase(
  { files }: Rendering,
  { object, before }: PatchedChartObject,
  keys: KeyPath,
): SourceLocation | undefined {
  for (let depth = keys.length; depth > 0; depth--) {
    const baseKeys = translateKeys(before, keys.slice(0, depth), object.value);
    const source = baseKeys && object.sources.get(toJsonPointer(baseKeys));
    const text = source && files.get(source.file);
    if (source !== undefined && text !== undefined)
      return {
        file: source.file,
        range: clipToFirstLine(text, depth === keys.length ? source.value : (source.key ?? source.value)),
      };
  }
  return undefined;
}

/** The same place in another version of the object, in which a patch may have moved list items. */
function translateKeys(object: Value, keys: KeyPath, other: Value): KeyPath | undefined {
  const translated: (string | number)[] = [];
  for (const [depth, key] of keys.entries()) {
    const [items, otherItems] = [valueAtKeyPath(object, keys.slice(0, depth)), valueAtKeyPath(other, translated)];
    const otherKey = isList(items) ? pairItems(items, listAt(otherItems)).get(Number(key)) : key;
    if (otherKey === undefined) return undefined;
    translated.push(otherKey);
  }
  return translated;
}
