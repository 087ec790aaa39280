/** The edits that deployers make to rendered objects. */
import { isMap, valueAt } from "../../shared/fieldpath/value.ts";
import { setFieldWithSource } from "../render/kustomize/inProcess.ts";
import { toValueSource } from "../render/kustomize/sources.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import type { RenderedObject } from "../render/model.ts";

export interface FieldEdit {
  readonly path: readonly string[];
  readonly newValue: LocatedValue;
}

/** Sets fields on a rendered object. Skips an edit whose parent is not a map, so that the rules report the malformed object unchanged. */
export function setFields(object: RenderedObject, edits: readonly FieldEdit[]): RenderedObject {
  if (edits.length === 0) return object;
  const editedObject = { ...object, sources: new Map(object.sources) };
  for (const { path, newValue } of edits) {
    const isSettable = path.every((_, depth) => isMap(valueAt(editedObject.value, ...path.slice(0, depth)) ?? new Map()));
    if (isSettable) setFieldWithSource(editedObject, path, newValue.value, toValueSource(newValue, newValue.value));
  }
  return editedObject;
}
