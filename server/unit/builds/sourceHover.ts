/**
 * Maps a position in a base, overlay or patch to the rendered object, and adapts that object's hover, since other files may
 * override the value.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isCollection, stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { fieldPathAtOffset, findFieldLocations } from "../../../shared/manifest/locate.ts";
import { containsOffset, type Range, rangesTouch, shiftRange } from "../../../shared/manifest/model.ts";
import { formatShortValue } from "../../../shared/ownership/words.ts";
import { jsonPointerToFieldPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { escapeMarkdown } from "../../checks/printers/public.ts";
import { type FieldSource, findFieldSource, hasFieldSetInFile } from "../../repository/render/public.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import { findDocumentAt, type LocatedObject, type OpenFile } from "../openFiles/openFile.ts";
import type { LocatedHover } from "../types/session.ts";
import type { AnalyzedFiles } from "./buildAnalysis.ts";
import type { UnitBuild } from "./builds.ts";
import { formatSourceLine, isInFileDeclaringObject, listFindingsFromFile, listRenderedObjectIndexes } from "./sourceLocations.ts";

/** The rendered field that corresponds to an offset in a source file. */
export interface RenderedFieldPosition {
  readonly object: LocatedObject;
  /** The offset in the rendered text. */
  readonly offset: number;
  /** The range in the source file. */
  readonly range: Range;
  /** True if this line declares the field, so that deleting the line removes the field. */
  readonly isInDeclaringFile: boolean;
  /** True if the line does not tell which object is meant: it names a chart or remote base, or renames the objects of an overlay. */
  readonly needsObjectName: boolean;
  /** True if a finding at this position already names the overlay. */
  readonly hasFinding: boolean;
}

/** Finds the innermost rendered field at an offset. If one line sets several, prefers one with a finding. */
export function findRenderedFieldAt(
  analysis: FileAnalyzer,
  build: UnitBuild,
  file: OpenFile,
  offset: number,
): RenderedFieldPosition | undefined {
  const findingsAtOffset = listFindingsFromFile(analysis, build, file).filter(({ range }) => containsOffset(range, offset));
  const documentsWithFindings = new Set(findingsAtOffset.map(({ document }) => document));
  let innermostField: { index: number; pointer: string; source: FieldSource; sourceRange: Range } | undefined;
  let smallestSize = Number.POSITIVE_INFINITY;
  for (const [index, { sources }] of build.rendering.objects.entries()) {
    for (const [pointer, source] of sources) {
      const location = source.file === file.path ? source : source.writtenBy;
      if (location === undefined || location.file !== file.path) continue;
      const range = { start: location.key?.start ?? location.value.start, end: location.value.end };
      if (offset < range.start || offset > range.end) continue;
      const size = range.end - range.start + (documentsWithFindings.has(index) ? 0 : 0.5);
      if (size < smallestSize) [innermostField, smallestSize] = [{ index, pointer, source, sourceRange: location.key ?? range }, size];
    }
  }
  // In a chart, most lines belong to no single object, so don't fall back to one.
  if (innermostField === undefined && build.release !== undefined) return undefined;
  // Patch lines that only identify the target, such as its name, map to the object rather than to a field.
  const index = innermostField?.index ?? listRenderedObjectIndexes(build, file, findDocumentAt(file, offset))[0] ?? -1;
  const [part, renderedObject] = [build.file.parts[index], build.rendering.objects[index]];
  const object = part && analysis.listObjects(build.file, part)[0];
  const snapshot = part && analysis.getSnapshots(build.file, part)[0];
  if (part === undefined || renderedObject === undefined || object === undefined || snapshot === undefined) return undefined;
  const noField = { isInDeclaringFile: false, needsObjectName: false, hasFinding: false };
  if (innermostField === undefined) return { object, offset: part.start, range: { start: offset, end: offset }, ...noField };
  const { pointer, source, sourceRange } = innermostField;
  const { type } = snapshot.kind;
  const [location] = findFieldLocations(snapshot.object, jsonPointerToFieldPath(snapshot.object.value, pointer, type), type);
  return {
    object,
    offset: part.start + (location?.key?.start ?? location?.value.start ?? 0),
    range: sourceRange,
    isInDeclaringFile: isInFileDeclaringObject(renderedObject, source),
    needsObjectName:
      (source.file === file.path && source.isDeclaration === true) ||
      (file.role.kind === "kustomization" && /^(\/metadata\/name(space)?)?$/.test(pointer)),
    hasFinding: documentsWithFindings.has(index),
  };
}

/** Whether the build takes the file's whole text as the value of a field. */
export function isFileEmbeddedAsValue({ rendering }: UnitBuild, { path = "" }: OpenFile): boolean {
  const isWholeFile = ({ file, isText, key, value }: FieldSource): boolean =>
    file === path && isText && key === undefined && value.start === 0;
  return rendering.objects.some((object) => hasFieldSetInFile(object, path) && [...object.sources.values()].some(isWholeFile));
}

/** Adapts a build's hover to the source file. `fixes`: the fixes for findings at that position. */
export function adaptHoverToSource(
  renderedHover: LocatedHover,
  { object, range, needsObjectName, hasFinding }: RenderedFieldPosition,
  { name }: UnitBuild,
  fixes: LocatedHover["fixes"],
): LocatedHover {
  const { key } = object.summary;
  const objectName = escapeMarkdown(`${key.kind} ${key.name}`);
  const prefix = needsObjectName && !renderedHover.markdown.startsWith(objectName) ? `${objectName}: ` : "";
  const suffix = hasFinding ? "" : ` · in ${escapeMarkdown(name)}`;
  return { ...renderedHover, markdown: prefix + renderedHover.markdown + suffix, range, fixes, fixLinksOffset: range.start };
}

/** Builds a hover that says that the value at an offset in an object's source file is overridden or removed during rendering. */
export function buildOverriddenValueHover(
  context: AnalyzedFiles,
  build: UnitBuild,
  file: OpenFile,
  offset: number,
): LocatedHover | undefined {
  const { analysis } = context;
  const { documentCache } = context.sources;
  const document = findDocumentAt(file, offset);
  const offsetInDocument = offset - (document?.start ?? 0);
  const sourceObject = document && documentCache.document(document).objects.find(({ range }) => containsOffset(range, offsetInDocument));
  if (document === undefined || sourceObject === undefined) return undefined;
  const objectRange = shiftRange(sourceObject.range, document.start);
  const index = build.rendering.objects.findIndex(({ sources, value }) => {
    const origin = sources.get("");
    // A HelmRelease or a generator is the origin of other objects, whose fields do not correspond to its own.
    if (origin?.isDeclaration || stringAt(value, "kind") !== sourceObject.kind) return false;
    return origin !== undefined && origin.file === file.path && rangesTouch(origin.value, objectRange);
  });
  const [object, renderedDocument] = [build.rendering.objects[index], build.file.parts[index]];
  const snapshot = renderedDocument && analysis.getSnapshots(build.file, renderedDocument)[0];
  const type = snapshot?.kind.type;
  const path = type && fieldPathAtOffset(sourceObject, offsetInDocument, type)?.path;
  if (object === undefined || snapshot === undefined || type === undefined || path === undefined) return undefined;
  const sourceValue = valueAtPath(sourceObject.value, path, type);
  const value = valueAtPath(snapshot.object.value, path, type);
  if (sourceValue === undefined || isCollection(sourceValue) || equalValues(sourceValue, value ?? null)) return undefined;
  const overrideText =
    value === undefined ? `${build.name} leaves it out` : describeOverride(build, file, findFieldSource(object, path, type), value);
  const location = findFieldLocations(sourceObject, path, type)[0];
  if (overrideText === undefined || location === undefined) return undefined;
  const range = shiftRange(location.key ?? location.value, document.start);
  return { markdown: escapeMarkdown(overrideText), actions: [], range, fixes: [], fixLinksOffset: range.start };
}

/** Describes an override in another file, such as "overlays/prod sets 6 instead (bigger.yaml, line 6)". */
function describeOverride(build: UnitBuild, file: OpenFile, source: FieldSource | undefined, value: Value): string | undefined {
  const sourceText = source && build.rendering.files.get(source.file);
  if (source === undefined || sourceText === undefined || source.file === file.path) return undefined;
  return `${build.name} sets ${formatShortValue(value, 40)} instead (${formatSourceLine(source, sourceText)})`;
}
