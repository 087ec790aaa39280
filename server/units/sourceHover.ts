/**
 * Maps a position in a base, overlay or patch to the rendered object, and adapts that object's hover, since other files may
 * override the value.
 */
import { equalValues } from "../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { isList, isMap } from "../../shared/fieldpath/value.ts";
import { locate, pathAt } from "../../shared/manifest/locate.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { shortenValue } from "../../shared/ownership/words.ts";
import { valueAtPath } from "../../shared/typed/atPath.ts";
import type { Analysis } from "../analysis/analysis.ts";
import { shiftRange, touches } from "../analysis/locations.ts";
import type { DocumentCache } from "../documents/documentCache.ts";
import { findDocumentAt, type LocatedObject, type OpenFile } from "../documents/openFile.ts";
import { escapeMarkdown } from "../features/markdown.ts";
import type { LocatedHover } from "../model/session.ts";
import { findFieldSource, isSetIn, type RenderedObject, type Source } from "../render/model.ts";
import type { Build } from "./builds.ts";
import { formatSourceLine, isOwn, listFindingsFromFile, listRenderedIndexes, toFieldPath } from "./sourceLocations.ts";

/** The rendered field that corresponds to an offset in a source file. */
export interface RenderedPosition {
  readonly object: LocatedObject;
  /** The offset in the rendered text. */
  readonly offset: number;
  /** The range in the source file. */
  readonly range: Range;
  /** True if this line declares the field, so that deleting the line removes the field. */
  readonly isOwn: boolean;
  /** True if a finding at this position already names the overlay. */
  readonly isReported: boolean;
}

/** Finds the innermost rendered field at an offset. If one line sets several, prefers one with a finding. */
export function findRenderedFieldAt(analysis: Analysis, build: Build, file: OpenFile, offset: number): RenderedPosition | undefined {
  const found = listFindingsFromFile(analysis, build, file).filter(({ range }) => touches(range, { start: offset, end: offset }));
  const reportedDocuments = new Set(found.map(({ document }) => document));
  let nearest: { readonly index: number; readonly at: string; readonly source: Source; readonly word: Range } | undefined;
  let smallestSize = Number.POSITIVE_INFINITY;
  for (const [index, { sources }] of build.rendering.objects.entries()) {
    for (const [at, source] of sources) {
      const location = source.file === file.path ? source : source.writtenBy;
      if (location === undefined || location.file !== file.path) continue;
      const range = { start: location.key?.start ?? location.value.start, end: location.value.end };
      if (offset < range.start || offset > range.end) continue;
      const size = range.end - range.start + (reportedDocuments.has(index) ? 0 : 0.5);
      if (size < smallestSize) [nearest, smallestSize] = [{ index, at, source, word: location.key ?? range }, size];
    }
  }
  // Most chart lines belong to no single object.
  if (nearest === undefined && build.release !== undefined) return undefined;
  // Patch lines that only identify the target, such as its name, map to the object rather than to a field.
  const index = nearest?.index ?? listRenderedIndexes(build, file, findDocumentAt(file, offset))[0] ?? -1;
  const [part, rendered] = [build.file.parts[index], build.rendering.objects[index]];
  const object = part && analysis.objects(build.file, part)[0];
  const snapshot = part && analysis.snapshots(build.file, part)[0];
  if (part === undefined || rendered === undefined || object === undefined || snapshot === undefined) return undefined;
  if (nearest === undefined) return { object, offset: part.start, range: { start: offset, end: offset }, isOwn: false, isReported: false };
  const location = locate(snapshot.object, toFieldPath(snapshot.object.value, nearest.at, snapshot.kind.type), snapshot.kind.type)[0];
  return {
    object,
    offset: part.start + (location?.key?.start ?? location?.value.start ?? 0),
    range: nearest.word,
    isOwn: isOwn(rendered, nearest.source),
    isReported: reportedDocuments.has(nearest.index),
  };
}

/** Whether the build takes the file's whole text as the value of a field. */
export function isGeneratorInput({ rendering }: Build, { path = "" }: OpenFile): boolean {
  const isWholeFile = ({ file, isText, key, value }: Source): boolean => file === path && isText && key === undefined && value.start === 0;
  return rendering.objects.some((object) => isSetIn(object, path) && [...object.sources.values()].some(isWholeFile));
}

/** Adapts a build's hover to the source file. `fixes`: the fixes for findings at that position. */
export function adaptHoverToSource(
  found: LocatedHover,
  { range, isOwn, isReported }: RenderedPosition,
  { name }: Build,
  fixes: LocatedHover["fixes"],
): LocatedHover {
  const lines = found.markdown.split("  \n").filter((line) => isOwn || !line.startsWith("Remove it from the file"));
  const markdown = lines.join("  \n");
  return { ...found, markdown: isReported ? markdown : `${markdown} · in ${escapeMarkdown(name)}`, range, fixes, linksAt: range.start };
}

/** Reports that the value at an offset in an object's source file is overridden or removed during rendering. */
export function describeOverriddenValue(
  analysis: Analysis,
  documentCache: Pick<DocumentCache, "document">,
  build: Build,
  file: OpenFile,
  offset: number,
): LocatedHover | undefined {
  const part = findDocumentAt(file, offset);
  const within = offset - (part?.start ?? 0);
  const written = part && documentCache.document(part).objects.find(({ range }) => range.start <= within && within <= range.end);
  if (part === undefined || written === undefined) return undefined;
  const objectRange = shiftRange(written.range, part.start);
  const index = build.rendering.objects.findIndex(({ sources }) => {
    const origin = sources.get("");
    return origin !== undefined && origin.file === file.path && touches(origin.value, objectRange);
  });
  const [object, builtPart] = [build.rendering.objects[index], build.file.parts[index]];
  const snapshot = builtPart && analysis.snapshots(build.file, builtPart)[0];
  const type = snapshot?.kind.type;
  const at = type && pathAt(written, within, type)?.path;
  if (object === undefined || snapshot === undefined || type === undefined || at === undefined) return undefined;
  const own = valueAtPath(written.value, at, type);
  if (own === undefined || isMap(own) || isList(own)) return undefined;
  const text = equalValues(own, valueAtPath(snapshot.object.value, at, type) ?? null)
    ? undefined
    : describeOverride(snapshot, object, at, build, file);
  const location = locate(written, at, type)[0];
  if (text === undefined || location === undefined) return undefined;
  const range = shiftRange(location.key ?? location.value, part.start);
  return { markdown: escapeMarkdown(text), actions: [], range, fixes: [], linksAt: range.start };
}

/** Describes an override, such as "overlays/prod sets 6 instead (bigger.yaml, line 6)". */
function describeOverride(snapshot: Snapshot, object: RenderedObject, at: FieldPath, build: Build, file: OpenFile): string | undefined {
  const { type } = snapshot.kind;
  const value = valueAtPath(snapshot.object.value, at, type);
  if (value === undefined) return `${build.name} leaves it out`;
  const source = findFieldSource(object, at, type);
  const text = source && build.rendering.files.get(source.file);
  if (source === undefined || text === undefined || source.file === file.path) return undefined;
  return `${build.name} sets ${shortenValue(value, 40)} instead (${formatSourceLine(source, text)})`;
}
