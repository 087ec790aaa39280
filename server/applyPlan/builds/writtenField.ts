/**
 * Finds the rendered field that a line of a manifest or a patch names. The source map cannot, since it has only the
 * last file that sets each field.
 */

import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { fieldPathAtOffset, findFieldLocations } from "../../../shared/manifest/locate.ts";
import { containsOffset, type Range, rangesTouch, shiftRange } from "../../../shared/manifest/model.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { type FieldSource, findFieldSource, type RenderedObject } from "../../desiredState/render/public.ts";
import { findDocumentAt, type OpenFile } from "../openFiles/openFile.ts";
import type { AnalyzedFiles } from "./buildAnalysis.ts";
import type { UnitBuild } from "./builds.ts";

export interface SourceLineField {
  /** The index of the rendered object in the build. */
  readonly index: number;
  readonly snapshot: Snapshot;
  readonly path: FieldPath;
  /** The field's key in the source file. */
  readonly range: Range;
  readonly writtenValue: Value | undefined;
  /** Undefined if the rendering leaves the field out. */
  readonly renderedValue: Value | undefined;
  /** Where the rendered value is set. */
  readonly source: FieldSource | undefined;
  /** False if the line is in a patch. */
  readonly isInOrigin: boolean;
}

export function findWrittenField(
  { analysis, sources: { documentCache } }: AnalyzedFiles,
  build: UnitBuild,
  file: OpenFile,
  offset: number,
): SourceLineField | undefined {
  const document = findDocumentAt(file, offset);
  const offsetInDocument = offset - (document?.start ?? 0);
  const written =
    document && documentCache.document(document).objects.find(({ range }) => containsOffset(range, offsetInDocument));
  if (document === undefined || written === undefined) return undefined;
  const isWrittenHere = (source: FieldSource | undefined): boolean =>
    source !== undefined &&
    source.file === file.path &&
    !source.isDeclaration &&
    rangesTouch(source.value, shiftRange(written.range, document.start));
  // The objects that a HelmRelease or a generator produces have other fields than it has.
  const comesFromHere = ({ sources, value }: RenderedObject): boolean =>
    stringAt(value, "kind") === written.kind && [...sources.values()].some(isWrittenHere);
  const index = build.rendering.objects.findIndex(comesFromHere);
  const object = build.rendering.objects[index];
  const renderedDocument = build.file.parts[index];
  const snapshot = renderedDocument && analysis.getSnapshots(build.file, renderedDocument)[0];
  if (object === undefined || snapshot === undefined) return undefined;
  const { type } = snapshot.kind;
  const path = fieldPathAtOffset(written, offsetInDocument, type)?.path;
  const location = path && findFieldLocations(written, path, type)[0];
  if (path === undefined || location === undefined) return undefined;
  return {
    index,
    snapshot,
    path,
    range: shiftRange(location.key ?? location.value, document.start),
    writtenValue: valueAtPath(written.value, path, type),
    renderedValue: valueAtPath(snapshot.object.value, path, type),
    source: findFieldSource(object, path, type),
    isInOrigin: isWrittenHere(object.sources.get("")),
  };
}
