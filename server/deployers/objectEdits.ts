/** The edits that deployers make to rendered objects. */
import { isMap, valueAt } from "../../shared/fieldpath/value.ts";
import { setAt } from "../render/kustomize/inProcess.ts";
import { toValueSource } from "../render/kustomize/sources.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import type { RenderedObject } from "../render/model.ts";

export interface FieldEdit {
  readonly path: readonly string[];
  readonly part: LocatedValue;
}

/** Applies the edits. One whose parent is not a map is skipped, so that the rules report the malformed object as it is. */
export function setFields(object: RenderedObject, edits: readonly FieldEdit[]): RenderedObject {
  if (edits.length === 0) return object;
  const edited = { ...object, sources: new Map(object.sources) };
  for (const { path, part } of edits) {
    const isSettable = path.every((_, depth) => isMap(valueAt(edited.value, ...path.slice(0, depth)) ?? new Map()));
    if (isSettable) setAt(edited, path, part.value, toValueSource(part, part.value));
  }
  return edited;
}
