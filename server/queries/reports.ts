import type { FileAnalyzer } from "../analysis/analysis.ts";
import { listObjects } from "../analysis/fileObjects.ts";
import { shiftRange } from "../analysis/locations.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { LocatedSnapshot, ObjectReport, Session } from "../model/session.ts";
import { listSkippedDocuments } from "../plan/skipping.ts";
import { findUnitProblem } from "../units/fileUnits.ts";
import { listDocumentsFromFile, listOmittedContent, mapRangesToSource } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";

export type ObjectReportQueries = Pick<Session, "getObjects" | "getSkipped" | "getSnapshots">;

export function createObjectReportQueries(context: QueryContext): ObjectReportQueries {
  const { analysis, builds, sources, withFile } = context;

  return {
    getObjects: (uri) =>
      withFile(uri, [], (file) => {
        const build = builds.getBuild(file);
        return build === undefined
          ? listObjectReports(analysis, file)
          : mapRangesToSource(build, file, listObjectReports(analysis, build.file, listDocumentsFromFile(build, file)));
      }),
    getSkipped: (uri) =>
      withFile(uri, [], (file) => {
        const build = builds.getBuild(file);
        const appliedFile = build?.file ?? file;
        const skippedDocuments = appliedFile.parts.flatMap((yamlDocument) =>
          listSkippedDocuments(sources, appliedFile, yamlDocument, findUnitProblem(builds.listUnits(file))),
        );
        return build === undefined
          ? skippedDocuments
          : [...mapRangesToSource(build, file, skippedDocuments), ...listOmittedContent(build, file)];
      }),
    getSnapshots: (uri) => withFile(uri, [], (file) => listSnapshots(analysis, file)),
  };
}

function listObjectReports(analysis: FileAnalyzer, file: OpenFile, yamlDocuments = file.parts): readonly ObjectReport[] {
  return yamlDocuments
    .flatMap((yamlDocument) => analysis.listObjects(file, yamlDocument))
    .flatMap((object) => {
      const { yamlDocument, objectIndex, summary, range } = object;
      const [snapshot, outcome] = [analysis.getSnapshot(object), analysis.getDocumentAnalysis(file, yamlDocument).outcomes[objectIndex]];
      return snapshot && outcome
        ? { ...outcome, object: summary.key, range: shiftRange(range, yamlDocument.start), live: snapshot.live }
        : [];
    });
}

function listSnapshots(analysis: FileAnalyzer, file: OpenFile): readonly LocatedSnapshot[] {
  return listObjects(analysis, file).flatMap((object) => {
    const snapshot = analysis.getSnapshot(object);
    return snapshot === undefined ? [] : [{ snapshot, start: object.yamlDocument.start }];
  });
}
