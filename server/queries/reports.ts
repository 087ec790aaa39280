import type { Analysis } from "../analysis/analysis.ts";
import { listObjects } from "../analysis/fileObjects.ts";
import { shiftRange } from "../analysis/locations.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { LocatedSnapshot, ObjectReport, Session } from "../model/session.ts";
import { listSkippedDocuments } from "../plan/skipping.ts";
import { listDocumentsFromFile, listOmittedContent, locateIn } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";

export type ReportQueries = Pick<Session, "getObjects" | "getSkipped" | "getSnapshots">;

export function createReportQueries(context: QueryContext): ReportQueries {
  const { analysis, builds, sources, withFile } = context;

  return {
    getObjects: (uri) =>
      withFile(uri, [], (file) => {
        const build = builds.getBuild(file);
        return build === undefined
          ? listObjectReports(analysis, file)
          : locateIn(build, file, listObjectReports(analysis, build.file, listDocumentsFromFile(build, file)));
      }),
    getSkipped: (uri) =>
      withFile(uri, [], (file) => {
        const build = builds.getBuild(file);
        const of = build?.file ?? file;
        const skipped = of.parts.flatMap((part) => listSkippedDocuments(sources, of, part, builds.getProblem(file)));
        return build === undefined ? skipped : [...locateIn(build, file, skipped), ...listOmittedContent(build, file)];
      }),
    getSnapshots: (uri) => withFile(uri, [], (file) => listSnapshots(analysis, file)),
  };
}

function listObjectReports(analysis: Analysis, file: OpenFile, parts = file.parts): readonly ObjectReport[] {
  return parts
    .flatMap((part) => analysis.objects(file, part))
    .flatMap((object) => {
      const { part, item, summary, range } = object;
      const [snapshot, outcome] = [analysis.snapshot(object), analysis.getDocument(file, part).outcomes[item]];
      return snapshot && outcome ? { ...outcome, object: summary.key, range: shiftRange(range, part.start), live: snapshot.live } : [];
    });
}

function listSnapshots(analysis: Analysis, file: OpenFile): readonly LocatedSnapshot[] {
  return listObjects(analysis, file).flatMap((object) => {
    const snapshot = analysis.snapshot(object);
    return snapshot === undefined ? [] : [{ snapshot, start: object.part.start }];
  });
}
