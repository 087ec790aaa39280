/** Makes a fix of a rendered object where its fields are written. Invariant: the edits of that one file render as the fixed object. */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isList, type Value } from "../../../shared/fieldpath/value.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import { printFlow } from "../../../shared/manifest/printYaml.ts";
import { getValue } from "../../../shared/manifest/setValue.ts";
import { writeValues } from "../../../shared/manifest/writeValues.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { shiftRange } from "../../analysis/locations.ts";
import type { OpenFile } from "../../documents/openFile.ts";
import { findDeclarationInFile, listRenderedIndexes, toFieldPath } from "../sourceLocations.ts";
import { removeFromSource } from "./removals.ts";
import { type RenderedFix, stripAround, suitsAllUses, type ValueChange } from "./renderedFix.ts";

/** Undefined if this file alone cannot do it. */
export function editInPlace(fix: RenderedFix, file: OpenFile): readonly TextEdit[] | undefined {
  const { build, object, snapshot, changes } = fix;
  if (changes.length === 0 || changes.some(({ at }) => object.sources.get(at)?.isDeclaration)) return undefined;
  if (changes.some(({ isNew }) => isNew)) return addValues(fix, file);
  const { type } = snapshot.kind;
  const removed = changes.flatMap(({ at, value }) => (value === undefined ? [toFieldPath(object.value, at, type)] : []));
  const { edits, refused } = removeFromSource(build, file, object, removed, type);
  const replaced = changes.map((change) => (change.value === undefined ? [] : replaceScalar(fix, file, change, change.value)));
  return refused.length > 0 ? undefined : allOrNothing([edits, ...replaced]);
}

function replaceScalar(fix: RenderedFix, file: OpenFile, { at, keys }: ValueChange, value: Value): readonly TextEdit[] | undefined {
  const source = fix.object.sources.get(at);
  const written = source && stripAround(value, source.around);
  if (source === undefined || source.file !== file.path || written === undefined) return undefined;
  // Whether a value is quoted is up to the template that prints it.
  if (source.writtenBy !== undefined && String(value) === String(getValue(fix.object.value, keys))) return undefined;
  const { start, end } = source.value;
  if (!suitsAllUses(fix, written, (other) => other.file === source.file && other.value.start === start)) return undefined;
  const isQuoted = typeof written === "string" && file.text[start] === '"';
  const newText = isQuoted ? JSON.stringify(written) : source.isText ? String(written) : printFlow(written);
  return file.text.slice(start, end).includes("\n") ? undefined : [{ range: source.value, newText }];
}

/** New values go into the object or its patch, provided that no other file contributes to the same field. */
function addValues({ build, object, snapshot, fixed, changes }: RenderedFix, file: OpenFile): readonly TextEdit[] | undefined {
  const { type } = snapshot.kind;
  const { written, part } = findDeclarationInFile(file, object) ?? {};
  // Don't edit a patch that targets several objects.
  if (written === undefined || part === undefined || listRenderedIndexes(build, file, part).length !== 1) return undefined;
  const writings = allOrNothing(
    changes.map(({ at, value }) => {
      const path = toFieldPath(fixed, at, type);
      const [here = null, built = null] = [written.value, object.value].map((one) => valueAtPath(one, path, type));
      // An item that a patch leaves out comes back from the base.
      const losesItems = isList(built) && isList(value) && value.length < built.length && object.sources.get("")?.file !== file.path;
      return value !== undefined && equalValues(here, built) && !losesItems ? [{ path, value }] : undefined;
    }),
  );
  return writings && writeValues(written, writings, type)?.map(({ range, newText }) => ({ range: shiftRange(range, part.start), newText }));
}

function allOrNothing<T>(lists: readonly (readonly T[] | undefined)[]): readonly T[] | undefined {
  return lists.every((list) => list !== undefined) ? lists.flat() : undefined;
}
