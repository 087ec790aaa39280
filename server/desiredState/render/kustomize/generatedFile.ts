/**
 * Passes rendered objects through kustomize as a file that exists only in memory. A field that kustomize leaves alone
 * keeps its source.
 */
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { locateWholeFile, parseLocatedDocuments } from "../locatedValues.ts";
import type { FieldSource, RenderedObject } from "../model.ts";
import { mapFieldSourcesAsWritten } from "./sources.ts";

export interface InMemoryManifestFile {
  readonly file: string;
  readonly text: string;
  /** Maps a built object's sources that point into this in-memory file back to the original files. */
  restoreOriginalSources(builtObject: RenderedObject): RenderedObject;
}

/** Identifies a field of an object as it was before kustomize ran. */
interface FieldOrigin {
  readonly object: RenderedObject | undefined;
  readonly pointer: string;
}

export function createInMemoryManifestFile(file: string, objects: readonly RenderedObject[]): InMemoryManifestFile {
  const text = objects.map(({ value }) => `${printJson(value)}\n`).join("---\n");
  // The text is JSON, in which no two values start at the same offset, so the offset identifies a field.
  const originsByOffset = new Map<number, FieldOrigin>();
  for (const [index, document] of parseLocatedDocuments(text, locateWholeFile(file, text)).entries()) {
    for (const [field, { value }] of mapFieldSourcesAsWritten(document))
      originsByOffset.set(value.start, { object: objects[index], pointer: field });
  }
  return { file, text, restoreOriginalSources: (builtObject) => restoreSources(builtObject, file, originsByOffset) };
}

function restoreSources(
  builtObject: RenderedObject,
  file: string,
  originsByOffset: ReadonlyMap<number, FieldOrigin>,
): RenderedObject {
  const sources = new Map<string, FieldSource>();
  const newPointerByOld = new Map<string, string>();
  const transformedPointers: string[] = [];
  let originalObject: RenderedObject | undefined;
  for (const [field, source] of builtObject.sources) {
    const origin = source.file === file ? originsByOffset.get(source.value.start) : undefined;
    const originalSource = source.file === file ? origin?.object?.sources.get(origin.pointer) : source;
    const isChanged = origin !== undefined && (source.around?.before !== "" || source.around.after !== "");
    if (originalSource !== undefined)
      sources.set(field, isChanged ? { ...originalSource, around: undefined } : originalSource);
    if (isChanged || source.file !== file) transformedPointers.push(field);
    if (origin !== undefined) newPointerByOld.set(origin.pointer, field);
    if (field === "") originalObject = origin?.object;
  }
  if (originalObject !== undefined) markChartValuesTransformed(sources, transformedPointers);
  const toNewPointer = (field: string): string => newPointerByOld.get(field) ?? field;
  const unknownInputs = originalObject?.unknownInputs?.map((input) => ({
    ...input,
    fields: input.fields.map(toNewPointer),
    incomplete: input.incomplete.map(toNewPointer),
  }));
  return { ...originalObject, ...builtObject, sources, ...(unknownInputs && { unknownInputs }) };
}

/** Sets `isChangedByKustomize` on the chart values of these fields and of the maps and lists that contain them. */
function markChartValuesTransformed(sources: Map<string, FieldSource>, fields: readonly string[]): void {
  for (const field of fields) {
    for (let pointer = field; pointer !== ""; pointer = pointer.slice(0, pointer.lastIndexOf("/"))) {
      const source = sources.get(pointer);
      if (source?.chartValue !== undefined)
        sources.set(pointer, { ...source, chartValue: { ...source.chartValue, isChangedByKustomize: true } });
    }
  }
}
