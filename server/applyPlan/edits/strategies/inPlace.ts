/**
 * Applies a fix for a rendered object by editing the source file that sets its fields. Invariant: after the edits to
 * that one file, the unit renders the fixed object.
 */
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { isList, type Value } from "../../../../shared/fieldpath/value.ts";
import { shiftEdits, type TextEdit } from "../../../../shared/manifest/model.ts";
import { valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { printInQuoteStyle } from "../../../../shared/manifest/writeValues.ts";
import { jsonPointerToFieldPath, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { buildLiveValueEdits } from "../../../checks/resolutions/public.ts";
import { findObjectOrPatchInFile, listRenderedObjectIndexes } from "../../builds/sourceLocations.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";
import {
  doAllUsesMatchLiveValue,
  type RenderedObjectFix,
  stripPrefixAndSuffix,
  type ValueChange,
} from "../renderedFix.ts";
import { removeFieldsFromSourceFile } from "./lineRemoval.ts";

/** Returns the edits that apply the fix in this source file; undefined if editing this file alone is not enough. */
export function computeSourceFileEdits(fix: RenderedObjectFix, file: OpenFile): readonly TextEdit[] | undefined {
  const { build, object, snapshot, changes } = fix;
  if (changes.length === 0 || changes.some(({ jsonPointer }) => object.sources.get(jsonPointer)?.isDeclaration))
    return undefined;
  if (changes.some(({ isAdditionOrCollection }) => isAdditionOrCollection)) return addValuesToSource(fix, file);
  const { type } = snapshot.kind;
  const removedPaths = changes.flatMap(({ jsonPointer, value }) =>
    value === undefined ? [jsonPointerToFieldPath(object.value, jsonPointer, type)] : [],
  );
  const { edits, refused } = removeFieldsFromSourceFile(build, file, object, removedPaths, type);
  const replacementEdits = changes.map((change) =>
    change.value === undefined ? [] : replaceScalarInSource(fix, file, change, change.value),
  );
  return refused.length > 0 ? undefined : concatIfAllDefined([edits, ...replacementEdits]);
}

function replaceScalarInSource(
  fix: RenderedObjectFix,
  file: OpenFile,
  { jsonPointer, keys }: ValueChange,
  value: Value,
): readonly TextEdit[] | undefined {
  const source = fix.object.sources.get(jsonPointer);
  const sourceValue = source && stripPrefixAndSuffix(value, source.around);
  if (source === undefined || source.file !== file.path || sourceValue === undefined) return undefined;
  // A change of quoting alone can't be made in the values, because the template decides whether the value is quoted.
  if (source.writtenBy !== undefined && String(value) === String(valueAtKeyPath(fix.object.value, keys)))
    return undefined;
  const { start, end } = source.value;
  if (
    !doAllUsesMatchLiveValue(
      fix,
      sourceValue,
      (otherSource) => otherSource.file === source.file && otherSource.value.start === start,
    )
  )
    return undefined;
  const oldText = file.text.slice(start, end);
  const anchor = source.isText ? "" : (/^&\S+\s+/.exec(oldText)?.[0] ?? "");
  const quote = end - start < file.text.length ? oldText[anchor.length] : undefined;
  const style = quote === '"' ? "double" : quote === "'" && !source.isText ? "single" : "plain";
  const isRaw = source.isText && !(style === "double" && typeof sourceValue === "string");
  const newText = anchor + (isRaw ? String(sourceValue) : printInQuoteStyle(style, sourceValue));
  // A generator's input file is the value itself, however many lines it has.
  const isWholeFile = source.isText && start === 0 && end === file.text.length;
  return oldText.includes("\n") && !isWholeFile ? undefined : [{ range: source.value, newText }];
}

/**
 * Adds values to the object's manifest or patch in this file, provided that no other file contributes to the same
 * field.
 */
function addValuesToSource(
  { build, object, snapshot, fixedObject, changes }: RenderedObjectFix,
  file: OpenFile,
): readonly TextEdit[] | undefined {
  const { type } = snapshot.kind;
  const { written, part } = findObjectOrPatchInFile(file, object) ?? {};
  // Don't edit a patch that targets several objects.
  if (written === undefined || part === undefined || listRenderedObjectIndexes(build, file, part).length !== 1)
    return undefined;
  const fieldWrites = concatIfAllDefined(
    changes.map(({ jsonPointer, value }) => {
      const path = jsonPointerToFieldPath(fixedObject, jsonPointer, type);
      const valueInFile = valueAtPath(written.value, path, type) ?? null;
      const renderedValue = valueAtPath(object.value, path, type) ?? null;
      // A patch can't remove a list item by omitting it, because the item is merged back in from the base.
      const losesItems =
        isList(renderedValue) &&
        isList(value) &&
        value.length < renderedValue.length &&
        object.sources.get("")?.file !== file.path;
      return value !== undefined && equalValues(valueInFile, renderedValue) && !losesItems
        ? [{ path, live: value }]
        : undefined;
    }),
  );
  const edits = fieldWrites && buildLiveValueEdits({ ...snapshot, object: written }, ...fieldWrites);
  return edits && shiftEdits(edits, part.start);
}

function concatIfAllDefined<T>(lists: readonly (readonly T[] | undefined)[]): readonly T[] | undefined {
  return lists.every((list) => list !== undefined) ? lists.flat() : undefined;
}
