/** The field managers of the lines in a range of an open file. Only the documents in that range are read. */
import { endOfLine, startOfLine } from "../../shared/manifest/lineIndex.ts";
import { locate, pathAt } from "../../shared/manifest/locate.ts";
import type { Range } from "../../shared/manifest/model.ts";
import type { Analysis } from "../analysis/analysis.ts";
import { touches } from "../analysis/locations.ts";
import type { OpenFile, YamlDocument } from "../documents/openFile.ts";
import { mapOffsetToLastParse } from "../documents/unfinished.ts";
import { describeOwners } from "../features/ownerNote.ts";
import type { LocatedOwners, Session } from "../model/session.ts";
import type { Build } from "../units/builds.ts";
import { toFieldPath } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";

export type OwnerQueries = Pick<Session, "ownersIn">;

export function createOwnerQueries({ analysis, builds, withFile }: QueryContext): OwnerQueries {
  return {
    ownersIn: (uri, range) =>
      withFile(uri, [], (file) => {
        const build = builds.getBuild(file);
        const all = build === undefined ? builds.listCandidates(file) : [build];
        if (all.length === 0) return file.parts.flatMap((part) => findWrittenOwners(analysis, file, part, range));
        const found = all.flatMap((one) =>
          findRenderedOwners(analysis, one, file, range).map((owners) => (build === undefined ? inOverlay(owners, one) : owners)),
        );
        return pickOnePerLine(found, file.text);
      }),
  };
}

function findWrittenOwners(analysis: Analysis, file: OpenFile, part: YamlDocument, range: Range): readonly LocatedOwners[] {
  const [start, end] = [Math.max(range.start, part.start), Math.min(range.end, part.start + part.text.length)];
  if (start >= end) return [];
  const snapshots = analysis.snapshots(file, part);
  return [...file.text.slice(start, end).matchAll(/.+/g)].flatMap(({ 0: line, index }) => {
    const column = line.search(/[^\s-]/);
    const offset = start + index + column;
    const within = mapOffsetToLastParse(part.lastValidParse, offset - part.start);
    const snapshot = snapshots.find((one) => one !== undefined && touches(one.object.range, { start: within, end: within }));
    const at = snapshot && column >= 0 ? pathAt(snapshot.object, within, snapshot.kind.type) : undefined;
    const location = snapshot && at && locate(snapshot.object, at.path, snapshot.kind.type)[at.ordinal];
    if (snapshot === undefined || location === undefined) return [];
    const owners = describeOwners(snapshot, location.path, location.value.end > within - column + line.length);
    return owners === undefined ? [] : [{ ...owners, offset, isRepeated: owners.isRepeated || location.entry.start < within - column }];
  });
}

function findRenderedOwners(analysis: Analysis, build: Build, file: OpenFile, range: Range): readonly LocatedOwners[] {
  return build.rendering.objects.flatMap(({ sources }, index) =>
    [...sources].flatMap(([pointer, source]) => {
      const location = source.file === file.path ? source : source.writtenBy;
      const part = build.file.parts[index];
      if (location === undefined || location.file !== file.path || part === undefined || pointer === "") return [];
      const offset = (location.key ?? location.value).start;
      const snapshot = offset >= range.start && offset < range.end ? analysis.snapshots(build.file, part)[0] : undefined;
      if (snapshot === undefined) return [];
      const path = toFieldPath(snapshot.object.value, pointer, snapshot.kind.type);
      // A template line's range ends with the line, even where the YAML below it belongs to the same field.
      const lineEnd = endOfLine(file.text, offset);
      const owners = describeOwners(snapshot, path, location.value.end > lineEnd || !/[\]}]/.test(file.text.slice(offset, lineEnd)));
      return owners === undefined ? [] : [{ ...owners, offset }];
    }),
  );
}

function inOverlay(owners: LocatedOwners, { name }: Build): LocatedOwners {
  return owners.note === undefined ? owners : { ...owners, note: `${name}: ${owners.note}` };
}

/** One source line can set many fields. The one that another manager owns is the one worth showing. */
function pickOnePerLine(found: readonly LocatedOwners[], text: string): readonly LocatedOwners[] {
  const rank = ({ others, isOwn, isRepeated }: LocatedOwners): number =>
    (others.length > 0 ? 4 : 0) + (isOwn ? 0 : 2) + (isRepeated ? 0 : 1);
  const byLine = new Map(found.toSorted((a, b) => rank(a) - rank(b)).map((owners) => [startOfLine(text, owners.offset), owners]));
  return [...byLine.values()].sort((a, b) => a.offset - b.offset);
}
