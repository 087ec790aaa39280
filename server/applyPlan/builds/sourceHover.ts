import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import { containsOffset, type Range } from "../../../shared/manifest/model.ts";
import { jsonPointerToFieldPath } from "../../../shared/typed/atPath.ts";
import { escapeMarkdown } from "../../checks/printers/public.ts";
import { type FieldSource, hasFieldSetInFile } from "../../desiredState/render/public.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import { findDocumentAt, type LocatedObject, type OpenFile } from "../openFiles/openFile.ts";
import type { LocatedHover } from "../types/session.ts";
import type { UnitBuild } from "./builds.ts";
import { listFindingsFromFile, listRenderedObjectIndexes } from "./sourceLocations.ts";

/** The rendered field that corresponds to an offset in a source file. */
export interface RenderedFieldPosition {
  readonly object: LocatedObject;
  /** The offset in the rendered text. */
  readonly offset: number;
  /** The range in the source file. */
  readonly range: Range;
  /** Set if the line is one of this release's values, which does not show the field that it sets. */
  readonly releaseName?: string | undefined;
  /**
   * True if the hover must name the object, because the source line does not identify it. That is the case for a line
   * that names a chart or a remote base, or that renames the objects of an overlay.
   */
  readonly needsObjectName: boolean;
  /** True if there is a finding at this position. The finding names the overlay, so the hover need not repeat it. */
  readonly hasFinding: boolean;
}

/** Finds the innermost rendered field at an offset. If one line sets several, prefers one with a finding. */
export function findRenderedFieldAt(
  analysis: FileAnalyzer,
  build: UnitBuild,
  file: OpenFile,
  offset: number,
): RenderedFieldPosition | undefined {
  const findingsAtOffset = listFindingsFromFile(analysis, build, file).filter(({ range }) =>
    containsOffset(range, offset),
  );
  const documentsWithFindings = new Set(findingsAtOffset.map(({ document }) => document));
  const isAtOffset = ({ file: path, key, value }: FieldSource): boolean =>
    path === file.path && containsOffset({ start: (key ?? value).start, end: value.end }, offset);
  let innermostField: { index: number; pointer: string; source: FieldSource; sourceRange: Range } | undefined;
  let smallestSize = Number.POSITIVE_INFINITY;
  for (const [index, { sources }] of build.rendering.objects.entries()) {
    for (const [pointer, fieldSource] of sources) {
      const source = fieldSource.valuesInText?.find(isAtOffset) ?? fieldSource;
      const location = source.file === file.path ? source : source.writtenBy;
      if (location === undefined || location.file !== file.path) continue;
      const range = { start: location.key?.start ?? location.value.start, end: location.value.end };
      if (offset < range.start || offset > range.end) continue;
      const size = range.end - range.start + (documentsWithFindings.has(index) ? 0 : 0.5);
      if (size < smallestSize) {
        innermostField = { index, pointer, source, sourceRange: location.key ?? range };
        smallestSize = size;
      }
    }
  }
  // In a chart, most lines belong to no single object, so don't fall back to one.
  if (innermostField === undefined && build.release !== undefined) return undefined;
  // Patch lines that only identify the target, such as its name, map to the object rather than to a field.
  const index = innermostField?.index ?? listRenderedObjectIndexes(build, file, findDocumentAt(file, offset))[0] ?? -1;
  const part = build.file.parts[index];
  const renderedObject = build.rendering.objects[index];
  const object = part && analysis.listObjects(build.file, part)[0];
  const snapshot = part && analysis.getSnapshots(build.file, part)[0];
  if (part === undefined || renderedObject === undefined || object === undefined || snapshot === undefined)
    return undefined;
  const noField = { needsObjectName: false, hasFinding: false };
  if (innermostField === undefined)
    return { object, offset: part.start, range: { start: offset, end: offset }, ...noField };
  const { pointer, source, sourceRange } = innermostField;
  const { type } = snapshot.kind;
  const [location] = findFieldLocations(
    snapshot.object,
    jsonPointerToFieldPath(snapshot.object.value, pointer, type),
    type,
  );
  return {
    object,
    offset: part.start + (location?.key?.start ?? location?.value.start ?? 0),
    range: sourceRange,
    releaseName: source.file === file.path && source.chartValue !== undefined ? build.release?.name : undefined,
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
  return rendering.objects.some(
    (object) => hasFieldSetInFile(object, path) && [...object.sources.values()].some(isWholeFile),
  );
}

/**
 * Adapts the hover of a rendered field for display in the source file, adding the names of the object and the unit
 * where needed. `fixes` are the fixes for the findings at that position.
 */
export function adaptHoverToSource(
  renderedHover: LocatedHover,
  { object, range, needsObjectName, hasFinding, releaseName }: RenderedFieldPosition,
  { name }: UnitBuild,
  fixes: LocatedHover["fixes"],
): LocatedHover {
  const { key } = object.summary;
  const objectName = escapeMarkdown(`${key.kind} ${key.name}`);
  const prefix = needsObjectName && !renderedHover.markdown.includes(objectName) ? `${objectName}: ` : "";
  const suffix = hasFinding || releaseName !== undefined ? "" : ` · in ${escapeMarkdown(name)}`;
  return {
    ...renderedHover,
    markdown: prefix + renderedHover.markdown + suffix,
    range,
    fixes,
    fixLinksOffset: range.start,
  };
}
