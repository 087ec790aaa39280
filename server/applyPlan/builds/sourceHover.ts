import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection } from "../../../shared/fieldpath/value.ts";
import { endOfLine } from "../../../shared/manifest/lineIndex.ts";
import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import { containsOffset, type Range } from "../../../shared/manifest/model.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { nameFieldBriefly } from "../../../shared/ownership/wording/fieldNames.ts";
import { findExistingPathPrefix, jsonPointerToFieldPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { isIdentityFieldPath } from "../../checks/hovers/public.ts";
import { escapeMarkdown } from "../../checks/printers/public.ts";
import { type FieldSource, hasFieldSetInFile } from "../../desiredState/render/public.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import { findDocumentAt, type LocatedObject, type OpenFile } from "../openFiles/openFile.ts";
import type { FileFinding, ObjectFinding } from "../types/findings.ts";
import type { LocatedHover } from "../types/session.ts";
import type { AnalyzedFiles } from "./buildAnalysis.ts";
import type { UnitBuild } from "./builds.ts";
import { formatSourceLine, listFindingsFromFile, listRenderedObjectIndexes } from "./sourceLocations.ts";
import { findWrittenField } from "./writtenField.ts";

/** The rendered field that corresponds to an offset in a source file. */
export interface RenderedFieldPosition {
  readonly object: LocatedObject;
  /** The offset in the rendered text. */
  readonly offset: number;
  /** The range in the source file. */
  readonly range: Range;
  /** Set if the line is one of this release's values, which does not show the field that it sets. */
  readonly releaseName?: string | undefined;
  /** Set if the source line does not identify the object, as when it names a chart or prints several fields. */
  readonly subject?: { readonly objectName: string; readonly fieldName?: string | undefined } | undefined;
  /** True if there is a finding at this position. The finding names the overlay, so the hover need not repeat it. */
  readonly hasFinding?: boolean;
  /** Where a later file of the unit sets the same value, such as "config.yaml, line 6". */
  readonly repeatedAt?: string | undefined;
  /** `inside`: the field is a map or list, and the offset may be on a part of it that has another source or none. */
  readonly match: "scalar" | "firstLine" | "inside";
}

/** A rendered field with its place in the source file. */
interface SourcedField {
  readonly index: number;
  readonly pointer: string;
  readonly source: FieldSource;
  readonly range: Range;
}

/**
 * Finds the innermost rendered field at an offset, or else the object that the document contributes to. If one line
 * sets several, prefers one with a finding.
 */
export function findRenderedFieldAt(
  analysis: FileAnalyzer,
  build: UnitBuild,
  file: OpenFile,
  offset: number,
): RenderedFieldPosition | undefined {
  const fields = listInnermostFields(build, file, offset);
  const findings = listFindingsFromFile(analysis, build, file).filter(({ range }) =>
    [offset, fields[0]?.range.start ?? offset].some((place) => containsOffset(range, place)),
  );
  const field = chooseField(analysis, build, fields, findings);
  // In a chart, most lines belong to no single object, so don't fall back to one.
  if (field === undefined && build.release !== undefined) return undefined;
  // Patch lines that only identify the target, such as its name, map to the object rather than to a field.
  const index = field?.index ?? listRenderedObjectIndexes(build, file, findDocumentAt(file, offset))[0] ?? -1;
  const snapshot = getSnapshot(analysis, build, index);
  if (snapshot === undefined) return undefined;
  const { value, kind, name } = snapshot.object;
  const path = jsonPointerToFieldPath(value, field?.pointer ?? "", snapshot.kind.type);
  const position = locateRenderedField(analysis, build, index, path);
  if (position === undefined) return undefined;
  if (field === undefined) return { ...position, range: { start: offset, end: offset }, match: "inside" };
  const { pointer, source, range } = field;
  const isOneOfSeveral = fields.some(
    (other) => other.index !== index || !`${other.pointer}/`.startsWith(`${pointer}/`),
  );
  const isObjectUnnamed =
    (source.file === file.path && source.isDeclaration === true) ||
    (file.role.kind === "kustomization" && isIdentityFieldPath(path));
  const fieldName = isIdentityFieldPath(path)
    ? undefined
    : nameFieldBriefly(findExistingPathPrefix(value, path, snapshot.kind.type));
  const collectionMatch = offset <= endOfLine(file.text, range.start) ? "firstLine" : "inside";
  return {
    ...position,
    range,
    releaseName: source.file === file.path && source.chartValue !== undefined ? build.release?.name : undefined,
    subject: isOneOfSeveral || isObjectUnnamed ? { objectName: `${kind} ${name}`, fieldName } : undefined,
    hasFinding: findings.some(({ document, range }) => document === index && containsOffset(range, offset)),
    match: isCollection(valueAtPath(value, path, snapshot.kind.type)) ? collectionMatch : "scalar",
  };
}

/** Like `findRenderedFieldAt`, but finds only the field under the cursor, and never its parent or its object. */
export function findHoveredField(
  context: AnalyzedFiles,
  build: UnitBuild,
  file: OpenFile,
  offset: number,
): RenderedFieldPosition | undefined {
  const innermost = findRenderedFieldAt(context.analysis, build, file, offset);
  if (innermost?.match === "scalar") return innermost;
  const written = findWrittenField(context, build, file, offset);
  if (written === undefined) return innermost?.match === "firstLine" ? innermost : undefined;
  const { index, path, range, writtenValue, renderedValue, source, isInOrigin } = written;
  if (innermost?.match === "firstLine" && innermost.range.start === range.start) return innermost;
  const position = renderedValue === undefined ? undefined : locateRenderedField(context.analysis, build, index, path);
  const sourceText = source && source.file !== file.path ? build.rendering.files.get(source.file) : undefined;
  const isRepeated =
    isInOrigin && !isCollection(writtenValue) && equalValues(writtenValue ?? null, renderedValue ?? null);
  const repeatedAt =
    source && sourceText !== undefined && isRepeated ? formatSourceLine(source, sourceText) : undefined;
  return position && { ...position, range, repeatedAt, match: "firstLine" };
}

/** Lists the fields with the smallest source range around an offset. A line of a template may print several. */
function listInnermostFields({ rendering }: UnitBuild, file: OpenFile, offset: number): readonly SourcedField[] {
  const isAtOffset = ({ file: path, key, value }: Pick<FieldSource, "file" | "key" | "value">): boolean =>
    path === file.path && containsOffset({ start: (key ?? value).start, end: value.end }, offset);
  let fields: SourcedField[] = [];
  let smallestSize = Number.POSITIVE_INFINITY;
  for (const [index, { sources }] of rendering.objects.entries()) {
    for (const [pointer, fieldSource] of sources) {
      const source = fieldSource.valuesInText?.find(isAtOffset) ?? fieldSource;
      const location = source.file === file.path ? source : source.writtenBy;
      if (location === undefined || !isAtOffset(location)) continue;
      const size = location.value.end - (location.key ?? location.value).start;
      if (size < smallestSize) [fields, smallestSize] = [[], size];
      if (size === smallestSize) fields.push({ index, pointer, source, range: location.key ?? location.value });
    }
  }
  // In a template, a list item has the same range as its first field.
  const isItemOf = ({ index, pointer }: SourcedField, next: SourcedField | undefined): boolean =>
    next?.index === index && /\/\d+$/.test(pointer) && next.pointer.startsWith(`${pointer}/`);
  return fields.filter((field, position) => !isItemOf(field, fields[position + 1]));
}

/** Chooses the field of the finding whose choices the hover offers, or of any other finding, or else the first. */
function chooseField(
  analysis: FileAnalyzer,
  build: UnitBuild,
  fields: readonly SourcedField[],
  findings: readonly ObjectFinding<FileFinding>[],
): SourcedField | undefined {
  const finding = findings.find(({ contested }) => contested !== undefined) ?? findings[0];
  const snapshot = finding && getSnapshot(analysis, build, finding.document);
  if (finding === undefined || snapshot === undefined) return fields[0];
  const ofObject = fields.filter(({ index }) => index === finding.document);
  // A line that names a chart or a remote base stands for whole objects, and the finding's message names its field.
  const wholeObject = ofObject.find(({ pointer, source }) => pointer === "" && source.isDeclaration);
  if (wholeObject !== undefined) return wholeObject;
  const paths = ofObject.map(({ pointer }) =>
    jsonPointerToFieldPath(snapshot.object.value, pointer, snapshot.kind.type),
  );
  return (
    ofObject[paths.findIndex((path) => equalPaths(path, finding.path))] ??
    ofObject[paths.findIndex((path) => isAtOrBelow(path, finding.path))] ??
    ofObject[paths.findLastIndex((path) => isAtOrBelow(finding.path, path))] ??
    ofObject[0] ??
    fields[0]
  );
}

function getSnapshot(analysis: FileAnalyzer, { file }: UnitBuild, index: number): Snapshot | undefined {
  const part = file.parts[index];
  return part && analysis.getSnapshots(file, part)[0];
}

function locateRenderedField(
  analysis: FileAnalyzer,
  build: UnitBuild,
  index: number,
  path: FieldPath,
): Pick<RenderedFieldPosition, "object" | "offset"> | undefined {
  const part = build.file.parts[index];
  const object = part && analysis.listObjects(build.file, part)[0];
  const snapshot = object && analysis.getSnapshot(object);
  if (part === undefined || object === undefined || snapshot === undefined) return undefined;
  const [location] = findFieldLocations(snapshot.object, path, snapshot.kind.type);
  return { object, offset: part.start + (location?.key?.start ?? location?.value.start ?? 0) };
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
  { range, subject, hasFinding, releaseName, repeatedAt }: RenderedFieldPosition,
  { name }: UnitBuild,
  fixes: LocatedHover["fixes"],
): LocatedHover {
  const isUnnamed = subject !== undefined && !renderedHover.markdown.includes(escapeMarkdown(subject.objectName));
  const prefix = isUnnamed
    ? `${escapeMarkdown([subject.fieldName, subject.objectName].filter(Boolean).join(" of "))}: `
    : "";
  const place = repeatedAt === undefined ? `in ${name}` : `${name} sets it too (${repeatedAt})`;
  const suffix = hasFinding || releaseName !== undefined ? "" : ` · ${escapeMarkdown(place)}`;
  return {
    ...renderedHover,
    markdown: prefix + renderedHover.markdown + suffix,
    range,
    fixes,
    fixLinksOffset: range.start,
  };
}
