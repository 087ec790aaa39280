/** The field managers of the lines in a range of an open file. Only the documents in that range are read. */

import { appendToPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import { endOfLine, startOfLine } from "../../../shared/manifest/lineIndex.ts";
import { fieldPathAtOffset, findFieldLocations } from "../../../shared/manifest/locate.ts";
import { containsOffset, type Range } from "../../../shared/manifest/model.ts";
import type { UnitSecrets } from "../../../shared/masking/hiddenValues.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { jsonPointerToFieldPath } from "../../../shared/typed/atPath.ts";
import type { FileAnalyzer } from "../../applyPlan/analysis/public.ts";
import { listBuilds, type UnitBuild } from "../../applyPlan/builds/public.ts";
import { decideSnapshotMasking } from "../../applyPlan/masking/public.ts";
import { mapOffsetToLastParse, type OpenFile, type YamlDocument } from "../../applyPlan/openFiles/public.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import { describeLineOwners } from "../../checks/hovers/public.ts";
import type { FieldSource } from "../../desiredState/render/public.ts";
import type { LocatedFieldOwners } from "../session/model.ts";

export function listLineOwners(
  { analysis, builds }: QueryContext,
  file: OpenFile,
  range: Range,
): readonly LocatedFieldOwners[] {
  const build = builds.getBuild(file);
  const applyingBuilds = listBuilds(builds.listUnits(file), "applies", "candidate");
  if (applyingBuilds.length === 0)
    return file.parts.flatMap((part) => findManifestFieldOwners(analysis, file, part, range));
  const lineOwners = applyingBuilds.flatMap((applyingBuild) =>
    findRenderedFieldOwners(analysis, applyingBuild, file, range).map((owners) =>
      build === undefined ? prefixNoteWithOverlay(owners, applyingBuild) : owners,
    ),
  );
  return keepOneOwnersEntryPerLine(lineOwners, file.text);
}

function findManifestFieldOwners(
  analysis: FileAnalyzer,
  file: OpenFile,
  yamlDocument: YamlDocument,
  range: Range,
): readonly LocatedFieldOwners[] {
  const start = Math.max(range.start, yamlDocument.start);
  const end = Math.min(range.end, yamlDocument.start + yamlDocument.text.length);
  if (start >= end) return [];
  return listOwnersInText(
    file.text,
    { start, end },
    analysis.getSnapshots(file, yamlDocument),
    analysis.getSecrets(file),
    (offset) => mapOffsetToLastParse(yamlDocument.lastValidParse, offset - yamlDocument.start),
  );
}

/** `snapshots` are those of one document, in which the range lies. */
export function listOwnersInText(
  text: string,
  { start, end }: Range,
  snapshots: readonly (Snapshot | undefined)[],
  secrets: UnitSecrets,
  toDocumentOffset: (offset: number) => number,
): readonly LocatedFieldOwners[] {
  return [...text.slice(start, end).matchAll(/.+/g)].flatMap(({ 0: line, index }) => {
    const column = line.search(/[^\s-]/);
    const offset = start + index + column;
    const documentOffset = toDocumentOffset(offset);
    const snapshot = snapshots.find(
      (candidate) => candidate !== undefined && containsOffset(candidate.object.range, documentOffset),
    );
    const fieldAtOffset =
      snapshot && column >= 0 ? fieldPathAtOffset(snapshot.object, documentOffset, snapshot.kind.type) : undefined;
    const location =
      snapshot &&
      fieldAtOffset &&
      findFieldLocations(snapshot.object, fieldAtOffset.path, snapshot.kind.type)[fieldAtOffset.ordinal];
    if (snapshot === undefined || location === undefined) return [];
    const owners = describeLineOwners(
      snapshot,
      location.path,
      location.value.end > documentOffset - column + line.length,
      decideSnapshotMasking(snapshot, secrets).live,
    );
    return owners === undefined
      ? []
      : [{ ...owners, offset, isRepeated: owners.isRepeated || location.entry.start < documentOffset - column }];
  });
}

function findRenderedFieldOwners(
  analysis: FileAnalyzer,
  build: UnitBuild,
  file: OpenFile,
  range: Range,
): readonly LocatedFieldOwners[] {
  return build.rendering.objects.flatMap(({ sources }, index) =>
    [...sources].flatMap(([pointer, source]) => {
      const location = source.file === file.path ? source : source.writtenBy;
      const yamlDocument = build.file.parts[index];
      if (location === undefined || location.file !== file.path || yamlDocument === undefined || pointer === "")
        return [];
      if (location === source && source.isDeclaration && !isFieldKeyInTemplate(file, source, pointer)) return [];
      const offset = (location.key ?? location.value).start;
      const snapshot =
        offset >= range.start && offset < range.end ? analysis.getSnapshots(build.file, yamlDocument)[0] : undefined;
      if (snapshot === undefined) return [];
      const path = jsonPointerToFieldPath(snapshot.object.value, pointer, snapshot.kind.type);
      // The source range of a template line never extends past that line, even if the field's value continues below. So
      // also treat the value as multiline if the line has no closing bracket or brace.
      const lineEnd = endOfLine(file.text, offset);
      const owners = describeLineOwners(
        snapshot,
        path,
        location.value.end > lineEnd || !/[\]}]/.test(file.text.slice(offset, lineEnd)),
        decideSnapshotMasking(snapshot, analysis.getSecrets(build.file)).live,
      );
      return owners === undefined ? [] : [{ ...owners, offset }];
    }),
  );
}

/**
 * Whether a source is the template line with the field's own key. Other sources, such as a chart's version, produce
 * many fields, and an owner note there would seem to be about the line's own value.
 */
function isFieldKeyInTemplate({ role, text }: OpenFile, { key }: FieldSource, pointer: string): boolean {
  return (
    role.kind === "template" &&
    key !== undefined &&
    pointer.endsWith(appendToPointer("", text.slice(key.start, key.end)))
  );
}

function prefixNoteWithOverlay(owners: LocatedFieldOwners, { name }: UnitBuild): LocatedFieldOwners {
  return owners.note === undefined ? owners : { ...owners, note: `${name}: ${owners.note}` };
}

/**
 * Keeps one entry per source line. If a line sets several fields, the entry of a field that another manager owns is
 * preferred.
 */
function keepOneOwnersEntryPerLine(
  lineOwners: readonly LocatedFieldOwners[],
  text: string,
): readonly LocatedFieldOwners[] {
  const getPriority = ({ others, isOwn, isRepeated }: LocatedFieldOwners): number =>
    (others.length > 0 ? 4 : 0) + (isOwn ? 0 : 2) + (isRepeated ? 0 : 1);
  const ownersByLineStart = new Map(
    lineOwners
      .toSorted((a, b) => getPriority(a) - getPriority(b))
      .map((owners) => [startOfLine(text, owners.offset), owners]),
  );
  return [...ownersByLineStart.values()].sort((a, b) => a.offset - b.offset);
}
