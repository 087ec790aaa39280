import type { Analysis } from "../analysis/analysis.ts";
import { listObjects } from "../analysis/fileObjects.ts";
import { shiftRange } from "../analysis/locations.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { LocatedSnapshot, ObjectReport, Session } from "../model/session.ts";
import { listSkippedDocuments } from "../plan/skipping.ts";
import { listDocumentsFromFile, listOmittedContent, locateIn } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";

export type ReportQueries = Pick<Session, "objectsOf" | "skippedOf" | "snapshotsOf">;

export function createReportQueries(context: QueryContext): ReportQueries {
  const { analysis, builds, sources, ofFile } = context;

  return {
    objectsOf: (uri) =>
      ofFile(uri, [], (file) => {
        const build = builds.of(file);
        return build === undefined
          ? listObjectReports(analysis, file)
          : locateIn(build, file, listObjectReports(analysis, build.file, listDocumentsFromFile(build, file)));
      }),
    skippedOf: (uri) =>
      ofFile(uri, [], (file) => {
        const build = builds.of(file);
        const of = build?.file ?? file;
        const skipped = of.parts.flatMap((part) => listSkippedDocuments(sources, of, part, builds.problemOf(file)));
        return build === undefined ? skipped : [...locateIn(build, file, skipped), ...listOmittedContent(build, file)];
      }),
    snapshotsOf: (uri) => ofFile(uri, [], (file) => listSnapshots(analysis, file)),
  };
}

function listObjectReports(analysis: Analysis, file: OpenFile, parts = file.parts): readonly ObjectReport[] {
  return parts
    .flatMap((part) => analysis.objects(file, part))
    .flatMap((object) => {
      const { part, item, summary, range } = object;
      const [snapshot, outcome] = [analysis.snapshot(object), analysis.ofPart(file, part).outcomes[item]];
      return snapshot && outcome ? { ...outcome, object: summary.key, range: shiftRange(range, part.start), live: snapshot.live } : [];
    });
}

function listSnapshots(analysis: Analysis, file: OpenFile): readonly LocatedSnapshot[] {
  return listObjects(analysis, file).flatMap((object) => {
    const snapshot = analysis.snapshot(object);
    return snapshot === undefined ? [] : [{ snapshot, start: object.part.start }];
  });
}
