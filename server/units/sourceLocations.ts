import { pathToFileURL } from "node:url";
import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import { isList, stringAt, type Value } from "../../shared/fieldpath/value.ts";
import { createLineIndex } from "../../shared/manifest/lineIndex.ts";
import { locate } from "../../shared/manifest/locate.ts";
import type { ManifestObject, Range } from "../../shared/manifest/model.ts";
import { parseDocument } from "../../shared/manifest/parseDocument.ts";
import { type Advice, restate } from "../../shared/ownership/finding.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import { listParts, valueAtPath } from "../../shared/typed/atPath.ts";
import type { Analysis } from "../analysis/analysis.ts";
import { locateChartLine } from "../analysis/chartLines.ts";
import { locateDocumentFindings, shiftRange } from "../analysis/locations.ts";
import { findHead } from "../analysis/removalFindings.ts";
import type { SourceLocation } from "../deployers/applyUnit.ts";
import type { DocumentCache } from "../documents/documentCache.ts";
import { findDocumentAt, type OpenFile, type YamlDocument } from "../documents/openFile.ts";
import type { PlannedFinding } from "../model/plan.ts";
import type { LocatedFinding, LocatedLens, LocatedNote, SkippedDocument } from "../model/session.ts";
import { findFieldSource, isSetIn, type RenderedObject, type Source } from "../render/model.ts";
import { invalidValues } from "../rules/invalidValues.ts";
import { namespaceMissing } from "../rules/namespaces.ts";
import type { Build } from "./builds.ts";

/** Returns the build's findings that originate in this file. */
export function listFindingsFromFile(analysis: Analysis, build: Build, file: OpenFile): readonly LocatedFinding[] {
  return pairFindingsWithSources(analysis, build, file).map(({ inSource }) => inSource);
}

/** A finding located both in the rendered text and in the source file. */
interface SourceMappedFinding {
  readonly built: LocatedFinding;
  readonly inSource: LocatedFinding;
}

export function pairFindingsWithSources(analysis: Analysis, build: Build, file: OpenFile): readonly SourceMappedFinding[] {
  return build.file.parts.flatMap((part, index) => {
    const object = build.rendering.objects[index];
    const hasRejections = index === 0 && build.rendering.errors !== undefined;
    const isShownHere = (path: string): boolean => isSetIn(object, path) || locateOrigin(build, index).file === path;
    if (object === undefined || !(hasRejections || [file.path ?? [], build.closedConfig ?? []].flat().some(isShownHere))) return [];
    return locateDocumentFindings(analysis.getDocument(build.file, part), part, index).flatMap((finding) => {
      if (finding.code === namespaceMissing.code && isForOtherCluster(analysis, build)) return [];
      const { file: path, related, ...located } = locateFinding(analysis, build, finding);
      const type = analysis.snapshots(build.file, part)[finding.item]?.kind.type;
      const own = path === file.path ? located.range : type && locateDeletedField(file, object, finding.path, type);
      const range = own ?? (path === build.closedConfig ? findHead(file) : undefined);
      if (range === undefined) return [];
      const notes = [...(own === undefined ? listChartNotes(build) : []), ...related.map((note) => toNote(build, note))];
      return [{ built: finding, inSource: { ...finding, ...located, range: locateFirstLine(file.text, range), related: notes } }];
    });
  });
}

/** Points from a values file to the line of a closed `.field-ownership.yaml` at which a finding belongs. */
export function listChartNotes(build: Build): readonly LocatedNote[] {
  const line = build.release && locateChartLine(build.release, build.rendering.files);
  return line === undefined ? [] : [toNote(build, { ...line, message: "the chart decides this, and is set here" })];
}

function toNote({ findUri, rendering }: Build, { file, ...note }: PlannedFinding["related"][number]): LocatedNote {
  const uri = findUri(file);
  return uri === undefined ? { ...note, uri: pathToFileURL(file).href, closedText: rendering.files.get(file) ?? "" } : { ...note, uri };
}

/**
 * Moves a finding from the rendered text to the user's files. Without a source it is shown where the unit is
 * declared.
 */
export function locateFinding(analysis: Analysis, build: Build, finding: LocatedFinding): PlannedFinding {
  const rejection = finding.code === invalidValues.code ? build.rendering.errors?.[finding.ordinal] : undefined;
  if (rejection !== undefined)
    return { ...restate(finding, { unitName: build.name }), file: rejection.file, range: rejection.range, related: [] };
  const [part, object] = [build.file.parts[finding.document], build.rendering.objects[finding.document]];
  const type = part && analysis.snapshots(build.file, part)[finding.item]?.kind.type;
  const source = object && type && findNearestSource(object, finding.causePath ?? finding.path, type);
  const shown = source && type && (isOutside(build, source) ? findFallbackLocation(build, object, finding.path, type) : source);
  const { file, range } = shown ? toLocation(shown) : locateOrigin(build, finding.document);
  const notes = [...(source ? describeSetter(build, source) : []), ...describeOtherUnits(build, file)];
  const writtenBy = source && !isOutside(build, source) ? source.writtenBy : undefined;
  return {
    ...restate(finding, { unitName: build.name, notes, ...(source && adaptRemoval(finding, object, source)) }),
    file,
    range: locateFirstLine(build.rendering.files.get(file) ?? "", range),
    related: writtenBy === undefined ? [] : [{ message: "the template uses it here", ...toLocation(writtenBy) }],
  };
}

/** Where the object with this index begins, or else where the unit is declared. */
export function locateOrigin({ rendering, unit }: Build, index: number): SourceLocation {
  const source = rendering.objects[index]?.sources.get("");
  return source === undefined ? unit.declaredAt : { file: source.file, range: source.value };
}

function toLocation({ file, key, value }: Pick<Source, "file" | "key" | "value">): SourceLocation {
  return { file, range: key ?? value };
}

function locateFirstLine(text: string, { start, end }: Range): Range {
  return { start, end: start + text.slice(start, end).search(/\r?\n|$/) };
}

/**
 * If the user just deleted the missing field from this file, returns the range of its parent key. The build's source map could
 * attribute that key to any file.
 */
function locateDeletedField(file: OpenFile, object: RenderedObject, path: FieldPath, type: SchemaType): Range | undefined {
  const [opened = []] = file.earlierParts;
  if (opened === file.parts || valueAtPath(object.value, path, type) !== undefined) return undefined;
  const { written, part } = findDeclarationInFile(file, object) ?? {};
  if (written === undefined || part === undefined) return undefined;
  const before = opened.filter((one) => !file.parts.includes(one)).flatMap(({ text }) => parseDocument(text).objects);
  if (!before.some(({ name, value }) => name === written.name && valueAtPath(value, path, type) !== undefined)) return undefined;
  const ancestor = path.flatMap((_, length) => locate(written, path.slice(0, length), type)).at(-1);
  return ancestor && shiftRange(ancestor.key ?? ancestor.value, part.start);
}

/** Finds the object's declaration in a file, or a patch of the same kind. */
export function findDeclarationInFile(
  file: OpenFile,
  { value, sources }: RenderedObject,
): { readonly written: ManifestObject; readonly part: YamlDocument } | undefined {
  const source = [sources.get(""), ...sources.values()].find((one) => one?.file === file.path);
  const part = source && findDocumentAt(file, source.value.start);
  const [written, other] = part === undefined ? [] : parseDocument(part.text).objects;
  return part && written && other === undefined && written.kind === stringAt(value, "kind") ? { written, part } : undefined;
}

/** An overlay with no live objects belongs to another cluster, so its missing namespace is not worth reporting. */
function isForOtherCluster(analysis: Analysis, { file }: Build): boolean {
  return analysis.getFile(file).every(({ isAbsent }) => isAbsent);
}

/** Whether a source is in the file that declares the object, so that deleting the line removes the field. */
export function isOwn({ sources }: RenderedObject, { file }: Source): boolean {
  return sources.get("")?.file === file;
}

/** Lists the rendered documents that a file contributes to, so that a large build is not parsed in full for each file. */
export function listDocumentsFromFile({ file: built, rendering }: Build, { path = "" }: OpenFile): readonly YamlDocument[] {
  return built.parts.filter((_, index) => isSetIn(rendering.objects[index], path));
}

/** Keeps the items for objects declared in this file and maps their ranges to it. */
export function locateIn<T extends { readonly range: Range }>(build: Build, file: OpenFile, items: readonly T[]): readonly T[] {
  return items.flatMap((one) => {
    const part = findDocumentAt(build.file, one.range.start);
    const source = part && build.rendering.objects[build.file.parts.indexOf(part)]?.sources.get("");
    const range = source !== undefined && source.file === file.path ? source.value : undefined;
    return range === undefined ? [] : [{ ...one, range }];
  });
}

/** Lists the file's content that the build omits, with reasons. */
export function listOmittedContent({ rendering }: Build, file: OpenFile): readonly SkippedDocument[] {
  const here = (rendering.leftOut ?? []).filter((one) => one.file === file.path);
  return here.map((one) => ({ range: one.range, reason: one.message, broken: false, isApplied: true }));
}

/** Moves a build's code lenses to each object's declaration in this file, or to a patch that targets only that object. */
export function relocateLenses(
  documentCache: Pick<DocumentCache, "summary">,
  build: Build,
  file: OpenFile,
  lenses: readonly LocatedLens[],
): readonly LocatedLens[] {
  const patched = new Map<number, Set<RenderedObject>>();
  const located = lenses.flatMap((lens) => {
    const part = findDocumentAt(build.file, lens.range.start);
    const object = part && build.rendering.objects[build.file.parts.indexOf(part)];
    const range = object && locateInFile(documentCache, file, object);
    if (object === undefined || range === undefined) return [];
    patched.set(range.start, (patched.get(range.start) ?? new Set()).add(object));
    return [{ ...lens, range }];
  });
  return located.filter(({ range }) => patched.get(range.start)?.size === 1);
}

/** Returns the indexes of the rendered objects that a source document contributes to. */
export function listRenderedIndexes({ rendering }: Build, file: OpenFile, part: YamlDocument | undefined): readonly number[] {
  if (part === undefined) return [];
  const isHere = (source: Source): boolean => source.file === file.path && findDocumentAt(file, source.value.start) === part;
  return rendering.objects.flatMap(({ sources }, index) => ([...sources.values()].some(isHere) ? [index] : []));
}

/** Returns the range of an object's declaration or patch in a file. */
function locateInFile(documentCache: Pick<DocumentCache, "summary">, file: OpenFile, { sources }: RenderedObject): Range | undefined {
  const origin = sources.get("");
  if (origin?.file === file.path) return origin?.value;
  if (file.role.kind === "kustomization") return undefined;
  const written = [...sources.values()].find((source) => source.file === file.path);
  const part = written && findDocumentAt(file, written.value.start);
  const range = part && documentCache.summary(part).ranges[0];
  return range ? shiftRange(range, part.start) : written?.value;
}

/** Names the other units that an edit of this file affects. */
function describeOtherUnits(build: Build, file: string): readonly string[] {
  const others = build.findOtherUnits(file);
  const more = others.length > 5 ? ` and ${others.length - 5} more` : "";
  return others.length === 0 ? [] : [`This file also serves ${others.slice(0, 5).join(", ")}${more}`];
}

/** Removing a line from a patch or a values file only uncovers the value below it, so that advice holds only in the object's own file. */
function adaptRemoval({ removalResult }: Advice, object: RenderedObject, source: Source): Advice {
  if (removalResult === undefined || isOwn(object, source)) return {};
  return { advice: source.isMerged ? `Write null instead${removalResult}` : `Stop rendering the field${removalResult}` };
}

/** Whether the source is in a file that shows no findings for this build. */
function isOutside({ rendering }: Build, { file }: Source): boolean {
  return rendering.outside?.has(file) === true;
}

/** The fallback location for a field set in such an outside file: its variable reference or its nearest ancestor. */
function findFallbackLocation(build: Build, object: RenderedObject, path: FieldPath, type: SchemaType): Source["writtenBy"] {
  for (let length = path.length; length > 0; length--) {
    const source = findFieldSource(object, path.slice(0, length), type);
    if (source !== undefined && !isOutside(build, source)) return source;
    if (source?.writtenBy !== undefined) return source.writtenBy;
  }
  return object.sources.get("");
}

/** Returns a note such as "Set in cluster-settings.yaml, line 6" if the source is an outside file. */
function describeSetter(build: Build, source: Source): readonly string[] {
  const text = isOutside(build, source) ? build.rendering.files.get(source.file) : undefined;
  return text === undefined ? [] : [`Set in ${formatSourceLine(source, text)}`];
}

/** Formats a source location, such as "bigger.yaml, line 6". */
export function formatSourceLine({ file, value: { start } }: Source, text: string): string {
  return `${file.replace(/^.*[\\/]/, "")}, line ${createLineIndex(text).positionAt(start).line + 1}`;
}

/** Returns the source of a field, or else of its nearest ancestor. */
function findNearestSource(object: RenderedObject, path: FieldPath, type: SchemaType): Source | undefined {
  for (let length = path.length; length > 0; length--) {
    const source = findFieldSource(object, path.slice(0, length), type);
    if (source !== undefined) return source;
  }
  return object.sources.get("");
}

/** The field path of a JSON pointer. */
export function toFieldPath(object: Value, at: string, type: SchemaType): FieldPath {
  const path: FieldPath[number][] = [];
  let [here, ofType]: [Value, SchemaType | undefined] = [object, type];
  for (const step of at.split("/").slice(1)) {
    const parts = listParts(here, ofType);
    const name = step.replaceAll("~1", "/").replaceAll("~0", "~");
    const part = isList(here) ? parts[Number(step)] : parts.find(({ element }) => element.kind === "field" && element.name === name);
    if (part === undefined) break;
    path.push(part.element);
    [here, ofType] = [part.value, part.type];
  }
  return path;
}
