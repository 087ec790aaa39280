import { pathToFileURL } from "node:url";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { isGeneratedFile } from "../../../shared/manifest/generatedFiles.ts";
import { readReleaseAnnotations } from "../../../shared/manifest/helmMetadata.ts";
import { createLineIndex } from "../../../shared/manifest/lineIndex.ts";
import { findFieldLocations } from "../../../shared/manifest/locate.ts";
import { clipToFirstLine, type ManifestObject, type Range, shiftRange } from "../../../shared/manifest/model.ts";
import { parseDocument } from "../../../shared/manifest/parseDocument.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import { type Advice, rewordFinding } from "../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { capitalize } from "../../../shared/util/text.ts";
import type { AdviceContext } from "../../checks/resolutions/public.ts";
import { adviseOnDispute, findDispute } from "../../checks/resolutions/public.ts";
import { findItemKeyPath, invalidValues, namespaceMissing } from "../../checks/rules/public.ts";
import type { SourceLocation } from "../../desiredState/deployers/public.ts";
import {
  type FieldSource,
  findFieldSource,
  hasFieldSetInFile,
  type RenderedObject,
} from "../../desiredState/render/public.ts";
import { isWithin } from "../../io/files/public.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import { locateChartLine, toSourceLocation } from "../analysis/chartLines.ts";
import { locateDocumentFindings } from "../analysis/locations.ts";
import { locateFileAnchorKey } from "../analysis/removalFindings.ts";
import { findOwnTemplate } from "../edits/strategies/templateLine.ts";
import type { DocumentCache } from "../openFiles/documentCache.ts";
import { findDocumentAt, type OpenFile, type YamlDocument } from "../openFiles/openFile.ts";
import type { FileFinding, ObjectFinding, PlanFinding, RelatedLocation, UnitFinding } from "../types/findings.ts";
import type { LocatedLens } from "../types/session.ts";
import type { UnitBuild } from "./builds.ts";
import { findCausingFlag } from "./causingFlag.ts";
import type { TracedFinding } from "./chartFindings.ts";
import {
  describeChartEdits,
  describeHowToResolveByPatch,
  isChartNoise,
  isHardCodedInChart,
  rewordChartFinding,
} from "./chartFindings.ts";

/** Returns the build's findings that originate in this file. */
export function listFindingsFromFile(
  analysis: FileAnalyzer,
  build: UnitBuild,
  file: OpenFile,
): readonly ObjectFinding<FileFinding>[] {
  return pairFindingsWithSources(analysis, build, file).map(({ sourceFinding }) => sourceFinding);
}

/** A finding located both in the rendered text and in the source file. */
interface SourceMappedFinding {
  readonly renderedFinding: ObjectFinding<FileFinding>;
  readonly sourceFinding: ObjectFinding<FileFinding>;
}

export function pairFindingsWithSources(
  analysis: FileAnalyzer,
  build: UnitBuild,
  file: OpenFile,
): readonly SourceMappedFinding[] {
  return build.file.parts.flatMap((document, index) => {
    const object = build.rendering.objects[index];
    const hasValuesErrors = index === 0 && build.rendering.errors !== undefined;
    const showsObjectFindings = (path: string): boolean =>
      hasFieldSetInFile(object, path) ||
      locateObjectSource(build, index).file === path ||
      isPrintedByTemplate(object, file);
    const paths = [file.path, build.unopenedProjectConfigPath].filter((path) => path !== undefined);
    if (object === undefined || !(hasValuesErrors || paths.some(showsObjectFindings))) return [];
    return locateDocumentFindings(analysis.getDocumentAnalysis(build.file, document), document, index).flatMap(
      (finding) => {
        if (finding.code === namespaceMissing.code && areAllObjectsAbsent(analysis, build)) return [];
        const sourceFinding = locateFindingInFile(analysis, build, file, finding);
        return sourceFinding === undefined ? [] : { renderedFinding: finding, sourceFinding };
      },
    );
  });
}

/** Maps a finding from the rendered text to this source file. Undefined if the file has no place for it. */
export function locateFindingInFile(
  analysis: FileAnalyzer,
  build: UnitBuild,
  file: OpenFile,
  finding: ObjectFinding<FileFinding>,
): ObjectFinding<FileFinding> | undefined {
  const mappedFinding = mapFindingToSource(analysis, build, finding);
  const document = build.file.parts[finding.document];
  const object = build.rendering.objects[finding.document];
  if (mappedFinding === undefined || document === undefined || object === undefined) return undefined;
  const { file: path, related, ...locatedFinding } = mappedFinding;
  const type = analysis.getSnapshots(build.file, document)[finding.item]?.kind.type;
  const templateRange = path === file.path ? undefined : type && locateTemplateLine(file, object, finding.path, type);
  const rangeInFile =
    path === file.path
      ? locatedFinding.range
      : (templateRange ?? (type && locateDeletedField(file, object, finding.path, type)));
  const range = rangeInFile ?? (path === build.unopenedProjectConfigPath ? locateFileAnchorKey(file) : undefined);
  if (range === undefined) return undefined;
  const relatedLines = templateRange
    ? [{ message: "the value is set here", file: path, range: locatedFinding.range }]
    : related;
  const notes = [
    ...(rangeInFile === undefined ? listChartLineNotes(build) : []),
    ...relatedLines.map((note) => toLocatedNote(build, note)),
  ];
  const sourceFinding = { ...finding, ...locatedFinding, range: clipToFirstLine(file.text, range), related: notes };
  if (path === file.path) return sourceFinding;
  return { ...sourceFinding, homeFile: path, hasNoOwnLine: rangeInFile === undefined || undefined };
}

function isPrintedByTemplate(object: RenderedObject | undefined, { role, path }: OpenFile): boolean {
  return (
    role.kind === "template" && [...(object?.sources.values() ?? [])].some(({ writtenBy }) => writtenBy?.file === path)
  );
}

/** If this file is the template that prints a field whose value is set elsewhere, returns the field's key in it. */
function locateTemplateLine(
  { role, path }: OpenFile,
  object: RenderedObject,
  fieldPath: FieldPath,
  type: SchemaType,
): Range | undefined {
  const source = role.kind === "template" ? findFieldSource(object, fieldPath, type) : undefined;
  const line = source?.writtenBy ?? (source?.valuesInText && source);
  return line !== undefined && line.file === path ? toSourceLocation(line).range : undefined;
}

/**
 * Returns related information that points to the line of `.field-ownership.yaml` that names the chart. It is for a
 * finding that belongs on that line, but is shown in a values file because `.field-ownership.yaml` is not open.
 */
export function listChartLineNotes(build: UnitBuild): readonly RelatedLocation[] {
  const chartLine = build.release && locateChartLine(build.release, build.rendering.files);
  return chartLine === undefined
    ? []
    : [toLocatedNote(build, { ...chartLine, message: "the chart decides this, and is set here" })];
}

type RenderedFiles = Pick<UnitBuild, "rendering" | "findOpenFileUri">;

/**
 * Moves a finding in a closed file of the release's post-renderer to the top of `file`, since the edit that a patch
 * hides or fails on is made there. Undefined for any other finding.
 */
export function relocatePatchFinding(
  build: RenderedFiles,
  file: OpenFile,
  finding: UnitFinding,
): FileFinding | undefined {
  const { file: homeFile, range, fixes: _, ...statement } = finding;
  const folder = build.rendering.postRenderer?.folder;
  if (folder === undefined || !isWithin(homeFile, folder) || finding.severity === "hint") return undefined;
  if (build.findOpenFileUri(homeFile) !== undefined) return undefined;
  const related = [toLocatedNote(build, { message: "the post-renderer is here", file: homeFile, range })];
  return { ...statement, range: locateFileAnchorKey(file), related };
}

function toLocatedNote(
  { findOpenFileUri, rendering }: RenderedFiles,
  { file, ...note }: ObjectFinding<PlanFinding>["related"][number],
): RelatedLocation {
  const uri = findOpenFileUri(file);
  if (uri !== undefined) return { ...note, uri };
  const positionAt = (offset: number) => createLineIndex(rendering.files.get(file) ?? "").positionAt(offset);
  return { ...note, uri: pathToFileURL(file).href, positionAt };
}

/**
 * Maps a finding from the rendered text to the user's files. A finding without a source is shown where the unit is
 * declared. Undefined if it concerns only the author of a remote or packed chart.
 */
export function mapFindingToSource(
  analysis: FileAnalyzer,
  build: UnitBuild,
  finding: ObjectFinding<FileFinding>,
): ObjectFinding<PlanFinding> | undefined {
  const valuesError = finding.code === invalidValues.code ? build.rendering.errors?.[finding.ordinal] : undefined;
  if (valuesError !== undefined)
    return {
      ...rewordFinding(finding, { unitName: build.name }),
      file: valuesError.file,
      range: valuesError.range,
      related: [],
    };
  const document = build.file.parts[finding.document];
  const object = build.rendering.objects[finding.document];
  const snapshot = document && analysis.getSnapshots(build.file, document)[finding.item];
  const type = snapshot?.kind.type;
  const source = object && type && findNearestSource(object, finding.causePath ?? finding.path, type);
  const traced = source && { build, object, source, snapshot, finding };
  if (traced && isChartNoise(traced)) return undefined;
  // The value may come from a file outside the unit, such as a ConfigMap of Flux variables. The build's findings are
  // not shown in such a file, so locate the finding at the line that uses the value.
  const isOutside = source !== undefined && build.rendering.outside?.has(source.file) === true;
  const flag = traced && findCausingFlag(traced);
  const contestedValue = traced && flag === undefined ? findContestedValueInText(traced) : undefined;
  // An edit of the value that a flag overrides would change nothing, so the line that uses the value stands for it.
  const lineOfFlag = flag !== undefined && source?.writtenBy ? { ...source, ...source.writtenBy } : undefined;
  const displayedSource =
    isOutside && object && type
      ? findNearestSource(object, finding.path, type, build.rendering.outside)
      : (lineOfFlag ?? contestedValue ?? source);
  const { file, range } = displayedSource
    ? toSourceLocation(displayedSource)
    : locateObjectSource(build, finding.document);
  const outsideText = isOutside ? build.rendering.files.get(source.file) : undefined;
  const outsideNotes = source && outsideText !== undefined ? [`Set in ${formatSourceLine(source, outsideText)}`] : [];
  const sharingNotes = describeOtherUnitsUsingFile(build, file);
  const notes = [...(flag === undefined ? [] : [`Set by ${flag}`]), ...outsideNotes, ...sharingNotes];
  const templateSource = isOutside || lineOfFlag ? undefined : (source?.writtenBy ?? (contestedValue && source));
  const wording = traced && { ...adaptAdvice(traced), ...rewordChartFinding(traced) };
  const templateVerb = traced && isHardCodedInChart(traced) ? "sets" : "uses";
  return {
    ...rewordFinding(finding, {
      unitName: build.name,
      ...(finding.isAboutRows && { unitMention: sharingNotes.length > 0 ? "last" : "none" }),
      notes,
      ...(snapshot && nameUpgrade(build, snapshot)),
      ...wording,
    }),
    file,
    range: clipToFirstLine(build.rendering.files.get(file) ?? "", range),
    ...(flag !== undefined && { flag }),
    ...(!isLineOfField(object, displayedSource) && { hasNoOwnLine: true }),
    related:
      templateSource === undefined
        ? []
        : [{ message: `the template ${templateVerb} it here`, ...toSourceLocation(templateSource) }],
  };
}

/**
 * Finds the chart value that the live text lacks, or whose line it lacks. In a text of one line, `source` is the last
 * value, and keeps the finding unless the live text ends as it does.
 */
function findContestedValueInText({ build, source, snapshot, finding }: TracedFinding): FieldSource | undefined {
  if (source.valuesInText === undefined || snapshot === undefined || finding.contested === undefined) return undefined;
  const [sent, live] = [snapshot.object.value, getUpToDateLiveObject(snapshot.live)].map((object) =>
    valueAtPath(object, finding.path, snapshot.kind.type),
  );
  if (typeof sent !== "string" || typeof live !== "string") return undefined;
  const values = source.valuesInText.filter(({ file }) => !build.rendering.outside?.has(file));
  if (!sent.includes("\n")) {
    const hasSameEnd = source.around !== undefined && live.endsWith(sent.slice(source.around.before.length));
    return hasSameEnd ? values.find(({ printed }) => !live.includes(printed)) : undefined;
  }
  const sentLines = sent.split("\n");
  const liveLines = new Set(live.split("\n"));
  return values.find(({ line }) => !liveLines.has(sentLines[line] ?? ""));
}

/** False for a source that stands for the whole object, or only declares where the field comes from. */
function isLineOfField(object: RenderedObject | undefined, source: FieldSource | undefined): boolean {
  const origin = object?.sources.get("");
  if (source === undefined || source.isDeclaration) return false;
  return source.file !== origin?.file || source.value.start !== origin.value.start;
}

/** The helm command upgrades an object that its release already has. A controller may also just correct drift. */
function nameUpgrade({ release, deployer }: UnitBuild, { live }: Snapshot): Pick<Finding, "operation"> | undefined {
  if (release === undefined || release.operation === "template" || deployer !== undefined) return undefined;
  return readReleaseAnnotations(getUpToDateLiveObject(live))?.name === release.name
    ? { operation: "Upgrade" }
    : undefined;
}

/** Locates the source of the rendered object with this index, or else the unit's declaration. */
export function locateObjectSource({ rendering, unit }: UnitBuild, index: number): SourceLocation {
  const source = rendering.objects[index]?.sources.get("");
  return source === undefined ? unit.declaredAt : { file: source.file, range: source.value };
}

/**
 * Locates a finding about a field that the user has just deleted from this file: returns the range of the field's
 * parent key. The build's source map is not used, because it could attribute the parent key to another file.
 */
function locateDeletedField(
  file: OpenFile,
  object: RenderedObject,
  path: FieldPath,
  type: SchemaType,
): Range | undefined {
  const [documentsAtOpen = []] = file.earlierParts;
  if (documentsAtOpen === file.parts || valueAtPath(object.value, path, type) !== undefined) return undefined;
  const { written, part } = findObjectOrPatchInFile(file, object) ?? {};
  if (written === undefined || part === undefined) return undefined;
  const originalObjects = documentsAtOpen
    .filter((oldDocument) => !file.parts.includes(oldDocument))
    .flatMap(({ text }) => parseDocument(text).objects);
  if (!originalObjects.some(({ name, value }) => name === written.name && valueAtPath(value, path, type) !== undefined))
    return undefined;
  const ancestor = path
    .map((_, length) => path.slice(0, length))
    .flatMap((ancestorPath) => findFieldLocations(written, findItemKeyPath(ancestorPath) ?? ancestorPath, type))
    .at(-1);
  return ancestor && shiftRange(ancestor.key ?? ancestor.value, part.start);
}

/** Finds the object's declaration in a file, or a patch of the same kind. */
export function findObjectOrPatchInFile(
  file: OpenFile,
  { value, sources }: RenderedObject,
): { readonly written: ManifestObject; readonly part: YamlDocument } | undefined {
  const source = [sources.get(""), ...sources.values()].find((fieldSource) => fieldSource?.file === file.path);
  const part = source && findDocumentAt(file, source.value.start);
  const [written, secondObject] = part === undefined ? [] : parseDocument(part.text).objects;
  return part && written && secondObject === undefined && written.kind === stringAt(value, "kind")
    ? { written, part }
    : undefined;
}

/**
 * Whether none of the overlay's objects exists in the cluster. It then probably targets another cluster, so its missing
 * namespace is not reported.
 */
function areAllObjectsAbsent(analysis: FileAnalyzer, { file }: UnitBuild): boolean {
  return analysis.getFileAnalysis(file).every(({ isAbsent }) => isAbsent);
}

/** Whether a source is in the file that declares the object, so that deleting the line removes the field. */
function isInFileDeclaringObject({ sources }: RenderedObject, { file }: FieldSource): boolean {
  const origin = sources.get("");
  return origin?.file === file && !origin.isDeclaration;
}

/**
 * Lists the rendered documents that a file contributes to, so that a large build is not parsed in full for each file.
 */
export function listDocumentsFromFile(
  { file: buildFile, rendering }: UnitBuild,
  { path = "" }: OpenFile,
): readonly YamlDocument[] {
  return buildFile.parts.filter((_, index) => hasFieldSetInFile(rendering.objects[index], path));
}

/**
 * Moves a build's code lenses to each object's declaration in this file, or to a patch that targets only that object.
 */
export function mapLensesToSourceFile<Lens extends LocatedLens>(
  documentCache: Pick<DocumentCache, "summary">,
  build: UnitBuild,
  file: OpenFile,
  lenses: readonly Lens[],
): readonly Lens[] {
  const objectsByLensOffset = new Map<number, Set<RenderedObject>>();
  const relocatedLenses = lenses.flatMap((lens) => {
    const document = findDocumentAt(build.file, lens.range.start);
    const object = document && build.rendering.objects[build.file.parts.indexOf(document)];
    const range = object && locateObjectInFile(documentCache, file, object);
    if (object === undefined || range === undefined) return [];
    objectsByLensOffset.set(range.start, (objectsByLensOffset.get(range.start) ?? new Set()).add(object));
    return [{ ...lens, range }];
  });
  return relocatedLenses.filter(({ range }) => objectsByLensOffset.get(range.start)?.size === 1);
}

/** Returns the indexes of the rendered objects that a source document contributes to. */
export function listRenderedObjectIndexes(
  { rendering }: UnitBuild,
  file: OpenFile,
  document: YamlDocument | undefined,
): readonly number[] {
  if (document === undefined) return [];
  const isInDocument = (source: FieldSource): boolean =>
    source.file === file.path && findDocumentAt(file, source.value.start) === document;
  return rendering.objects.flatMap(({ sources }, index) => ([...sources.values()].some(isInDocument) ? [index] : []));
}

/** Returns the range of an object's declaration or patch in a file. */
function locateObjectInFile(
  documentCache: Pick<DocumentCache, "summary">,
  file: OpenFile,
  { sources }: RenderedObject,
): Range | undefined {
  const origin = sources.get("");
  // In a kustomization, return no range for an object that comes from a chart or a remote base. The line that names
  // that source stands for many objects, and the kustomization's own code lens shows their result.
  if (file.role.kind === "kustomization")
    return origin?.file === file.path && !origin?.isDeclaration ? origin?.value : undefined;
  if (origin?.file === file.path) return origin?.value;
  const sourceInFile = [...sources.values()].find((source) => source.file === file.path);
  const document = sourceInFile && findDocumentAt(file, sourceInFile.value.start);
  const range = document && documentCache.summary(document).objectRanges[0];
  return range ? shiftRange(range, document.start) : sourceInFile?.value;
}

/** Names the other units that an edit of this file affects. */
function describeOtherUnitsUsingFile(build: UnitBuild, file: string): readonly string[] {
  const otherUnitNames = build.listOtherUnitNamesUsing(file);
  const overflowText = otherUnitNames.length > 5 ? ` and ${otherUnitNames.length - 5} more` : "";
  return otherUnitNames.length === 0
    ? []
    : [`This file also serves ${otherUnitNames.slice(0, 5).join(", ")}${overflowText}`];
}

/** Words the advice for the source of the finding's field. */
function adaptAdvice(traced: TracedFinding): Advice {
  const { snapshot, finding } = traced;
  const context = describeSourceEdits(traced);
  if (Object.values(context).every((value) => value === undefined)) return {};
  const dispute = finding.isFromResolutions ? findDispute(snapshot, finding) : undefined;
  if (dispute !== undefined) return adviseOnDispute(dispute, context);
  const { removalResult } = finding;
  return removalResult === undefined || context.removal === undefined
    ? {}
    : { advice: capitalize(context.removal) + removalResult };
}

/**
 * Returns the wording for the edits that a finding's advice proposes. The usual advice is to delete the field's line.
 * That would not remove just the field if the line is in a patch or a values file, or names a remote source, so these
 * cases get other wording.
 */
function describeSourceEdits(traced: TracedFinding): AdviceContext {
  const { build, object, source } = traced;
  if (build.release === undefined && isGeneratedFile(build.rendering.files.get(source.file)))
    return { removal: "remove the field with a patch", writing: "set it with a patch" };
  if (isInFileDeclaringObject(object, source)) return describeChartEdits(traced);
  return {
    ...describeChartEdits(traced),
    removal: source.isMerged ? "write null instead" : describeFieldRemoval(traced),
  };
}

/**
 * Returns the advice wording that fits where a rendered field is set. `objectIndex` is the object's index in the build.
 */
export function findAdviceContext(
  build: UnitBuild,
  objectIndex: number,
  snapshot: Snapshot,
  finding: Finding,
): AdviceContext {
  const object = build.rendering.objects[objectIndex];
  const source = object && findNearestSource(object, finding.causePath ?? finding.path, snapshot.kind.type);
  return object === undefined || source === undefined
    ? {}
    : describeSourceEdits({ build, object, source, snapshot, finding });
}

function describeFieldRemoval(traced: TracedFinding): string {
  const { build, object, source } = traced;
  const { file, key, writtenBy } = source;
  // A `count` key belongs to an entry of a kustomization's `replicas` list. Kustomize applies that entry after the
  // patches, so a patch alone cannot remove the field.
  if (
    key !== undefined &&
    writtenBy === undefined &&
    build.rendering.files.get(file)?.slice(key.start, key.end) === "count"
  )
    return "remove this entry and patch the field out";
  if (build.release === undefined && object.chartEntry === undefined)
    return writtenBy === undefined ? "remove the field with a patch" : "remove the field where it is used";
  if (object.sources.get("")?.isDeclaration !== true || findOwnTemplate(build, object) !== undefined)
    return "remove the field from the template";
  const patchMethod = describeHowToResolveByPatch(traced);
  return patchMethod === undefined
    ? "set a chart value that switches the field off"
    : `remove the field ${patchMethod}`;
}

/** Formats a source location, such as "bigger.yaml, line 6". */
export function formatSourceLine({ file, value: { start } }: FieldSource, text: string): string {
  return `${file.replace(/^.*[\\/]/, "")}, line ${createLineIndex(text).positionAt(start).line + 1}`;
}

/**
 * Returns the source of a field, or else of its nearest ancestor. If the value is set in one of `outsideFiles`,
 * such as a ConfigMap of Flux variables, returns the line that refers to the variable instead.
 */
function findNearestSource(
  object: RenderedObject,
  path: FieldPath,
  type: SchemaType,
  outsideFiles?: ReadonlySet<string>,
): FieldSource | undefined {
  for (let length = path.length; length > 0; length--) {
    const ownSource = findFieldSource(object, path.slice(0, length), type);
    const keyPath = length < path.length ? findItemKeyPath(path.slice(0, length)) : undefined;
    const keySource = keyPath && findFieldSource(object, keyPath, type);
    const source = keySource?.file === ownSource?.file ? keySource : ownSource;
    if (source !== undefined && !outsideFiles?.has(source.file)) return source;
    if (source?.writtenBy !== undefined) return { ...source, ...source.writtenBy };
  }
  return object.sources.get("");
}
