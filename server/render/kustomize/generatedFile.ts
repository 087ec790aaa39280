/** Passes rendered objects through kustomize as a file that exists only in memory. A field that kustomize leaves alone keeps its source. */
import { printJson } from "../../../shared/fieldpath/json.ts";
import { locateWholeFile, parseLocatedDocuments } from "../locatedValues.ts";
import type { RenderedObject, Source } from "../model.ts";
import { locateFields } from "./sources.ts";

export interface GeneratedFile {
  readonly file: string;
  readonly text: string;
  /** Replaces the sources that point into this file. */
  restore(built: RenderedObject): RenderedObject;
}

/** A field of an object before the build. */
interface Origin {
  readonly object: RenderedObject | undefined;
  readonly field: string;
}

export function createGeneratedFile(file: string, objects: readonly RenderedObject[]): GeneratedFile {
  const text = objects.map(({ value }) => `${printJson(value)}\n`).join("---\n");
  // In JSON no two values start at the same offset.
  const origins = new Map<number, Origin>();
  for (const [index, document] of parseLocatedDocuments(text, locateWholeFile(file, text)).entries()) {
    for (const [field, { value }] of locateFields(document)) origins.set(value.start, { object: objects[index], field });
  }
  return { file, text, restore: (built) => restoreSources(built, file, origins) };
}

function restoreSources(built: RenderedObject, file: string, origins: ReadonlyMap<number, Origin>): RenderedObject {
  const sources = new Map<string, Source>();
  const movedTo = new Map<string, string>();
  const transformed: string[] = [];
  let original: RenderedObject | undefined;
  for (const [field, source] of built.sources) {
    const origin = source.file === file ? origins.get(source.value.start) : undefined;
    const before = source.file === file ? origin?.object?.sources.get(origin.field) : source;
    const isChanged = origin !== undefined && (source.around?.before !== "" || source.around.after !== "");
    if (before !== undefined) sources.set(field, isChanged ? { ...before, around: undefined } : before);
    if (isChanged || source.file !== file) transformed.push(field);
    if (origin !== undefined) movedTo.set(origin.field, field);
    if (field === "") original = origin?.object;
  }
  if (original !== undefined) markTransformed(sources, transformed);
  const move = (field: string): string => movedTo.get(field) ?? field;
  const unknownInputs = original?.unknownInputs?.map((input) => ({
    ...input,
    fields: input.fields.map(move),
    incomplete: input.incomplete.map(move),
  }));
  return { ...original, ...built, sources, ...(unknownInputs && { unknownInputs }) };
}

/** Marks the chart values behind these fields, and behind the maps and lists around them. */
function markTransformed(sources: Map<string, Source>, fields: readonly string[]): void {
  for (const field of fields) {
    for (let at = field; at !== ""; at = at.slice(0, at.lastIndexOf("/"))) {
      const source = sources.get(at);
      if (source?.chartValue !== undefined) sources.set(at, { ...source, chartValue: { ...source.chartValue, isTransformed: true } });
    }
  }
}
