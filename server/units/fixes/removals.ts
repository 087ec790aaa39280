/** Removes fields of a rendered object by editing one of the files that it is made from. */
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { type DroppedFields, dropFields } from "../../../shared/manifest/dropFields.ts";
import type { TextEdit } from "../../../shared/manifest/model.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { listParts, typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { shiftRange } from "../../analysis/locations.ts";
import type { OpenFile } from "../../documents/openFile.ts";
import { findFieldSource, type RenderedObject, type Source } from "../../render/model.ts";
import type { Build } from "../builds.ts";
import { findDeclarationInFile } from "../sourceLocations.ts";

/** In the object's own file the lines go. In a patch the value becomes null, since the base's value would come back otherwise. */
export function removeFromSource(
  build: Build,
  file: OpenFile,
  object: RenderedObject,
  paths: readonly FieldPath[],
  type: SchemaType,
): DroppedFields {
  if (paths.length === 0) return { edits: [], refused: [] };
  const { written, part } = findDeclarationInFile(file, object) ?? {};
  if (written !== undefined && part !== undefined && object.sources.get("")?.file === file.path) {
    const shared = new Set(paths.filter((path) => !isOnlyWrittenIn(file, object, path, type)));
    const own = paths.filter((path) => !shared.has(path));
    const { edits, refused } = dropFields(written, own, type);
    return {
      edits: edits.map(({ range, newText }) => ({ range: shiftRange(range, part.start), newText })),
      refused: [...refused, ...[...shared].map((path) => ({ path, reason: "another file sets a part of it" }))],
    };
  }
  const isForOneObject = ({ value: { start } }: Source): boolean =>
    build.rendering.objects.every(
      (other) => other === object || ![...other.sources.values()].some((one) => one.file === file.path && one.value.start === start),
    );
  const nulls = paths.map((path) => {
    const source = findFieldSource(object, path, type);
    return { path, edits: source?.isMerged && source.file === file.path && isForOneObject(source) ? writeNull(source) : undefined };
  });
  return {
    edits: nulls.flatMap(({ edits = [] }) => edits),
    refused: nulls.flatMap(({ path, edits }) => (edits === undefined ? [{ path, reason: "no edit of this file removes it" }] : [])),
  };
}

/** In a strategic merge patch null removes a field, whichever file sets it. A patch inside a quoted string has no known positions. */
function writeNull({ key, value, around }: Source): readonly TextEdit[] | undefined {
  return around && key && [{ range: { start: key.end, end: value.end }, newText: ": null" }];
}

function isOnlyWrittenIn(file: OpenFile, object: RenderedObject, path: FieldPath, type: SchemaType): boolean {
  const source = findFieldSource(object, path, type);
  if (source !== undefined && (source.writtenBy ?? source).file !== file.path) return false;
  const parts = listParts(valueAtPath(object.value, path, type), typeAtPath(type, path));
  return parts.every(({ element }) => isOnlyWrittenIn(file, object, [...path, element], type));
}
