/** Removes fields of a rendered object by editing one of the files that it is made from. */

import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { dropFields, type FieldRemovalResult } from "../../../../shared/manifest/dropFields.ts";
import { shiftEdits, type TextEdit } from "../../../../shared/manifest/model.ts";
import type { SchemaType } from "../../../../shared/schema/model.ts";
import { listValueChildren, typeAtPath, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { type FieldSource, findFieldSource, type RenderedObject } from "../../../desiredState/render/public.ts";
import type { UnitBuild } from "../../builds/builds.ts";
import { findObjectOrPatchInFile } from "../../builds/sourceLocations.ts";
import type { OpenFile } from "../../openFiles/openFile.ts";

/**
 * Returns the edits that remove fields of a rendered object. In the object's own file, the lines are deleted. In a
 * patch, the value is set to null, since deleting the line would restore the base's value.
 */
export function removeFieldsFromSourceFile(
  build: UnitBuild,
  file: OpenFile,
  object: RenderedObject,
  paths: readonly FieldPath[],
  type: SchemaType,
): FieldRemovalResult {
  if (paths.length === 0) return { edits: [], refused: [] };
  const { written, part } = findObjectOrPatchInFile(file, object) ?? {};
  if (written !== undefined && part !== undefined && object.sources.get("")?.file === file.path) {
    const multiSourcePaths = new Set(paths.filter((path) => !isFieldSetOnlyInFile(file, object, path, type)));
    const singleSourcePaths = paths.filter((path) => !multiSourcePaths.has(path));
    const { edits, refused } = dropFields(written, singleSourcePaths, type);
    return {
      edits: shiftEdits(edits, part.start),
      refused: [
        ...refused,
        ...[...multiSourcePaths].map((path) => ({ path, reason: "another file sets a part of it" })),
      ],
    };
  }
  const isForOneObject = ({ value: { start } }: FieldSource): boolean =>
    build.rendering.objects.every(
      (otherObject) =>
        otherObject === object ||
        ![...otherObject.sources.values()].some((source) => source.file === file.path && source.value.start === start),
    );
  const nullEdits = paths.map((path) => {
    const source = findFieldSource(object, path, type);
    return source?.isMerged && source.file === file.path && isForOneObject(source)
      ? createSetToNullEdit(source)
      : undefined;
  });
  const refused = paths.flatMap((path, index) =>
    nullEdits[index] ? [] : { path, reason: "deleting this line does not remove it" },
  );
  return { edits: nullEdits.flatMap((edits) => edits ?? []), refused };
}

/**
 * Sets a value in a strategic merge patch to null, which removes the field whichever file sets it. Returns undefined
 * for a patch inside a quoted string, whose positions are unknown.
 */
function createSetToNullEdit({ key, value, around }: FieldSource): readonly TextEdit[] | undefined {
  return around && key && [{ range: { start: key.end, end: value.end }, newText: ": null" }];
}

function isFieldSetOnlyInFile(file: OpenFile, object: RenderedObject, path: FieldPath, type: SchemaType): boolean {
  const source = findFieldSource(object, path, type);
  if (source !== undefined && (source.writtenBy ?? source).file !== file.path) return false;
  const children = listValueChildren(valueAtPath(object.value, path, type), typeAtPath(type, path));
  return children.every(({ element }) => isFieldSetOnlyInFile(file, object, [...path, element], type));
}
