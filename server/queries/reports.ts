import type { FileAnalyzer } from "../analysis/analysis.ts";
import { shiftRange } from "../analysis/locations.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { ObjectReport, Session } from "../model/session.ts";
import { listDocumentsFromFile, mapRangesToSource } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";

export type ObjectReportQueries = Pick<Session, "getObjects">;

export function createObjectReportQueries(context: QueryContext): ObjectReportQueries {
  const { analysis, builds, withFile } = context;

  return {
    getObjects: (uri) =>
      withFile(uri, [], (file) => {
        const build = builds.getBuild(file);
        return build === undefined
          ? listObjectReports(analysis, file)
          : mapRangesToSource(build, file, listObjectReports(analysis, build.file, listDocumentsFromFile(build, file)));
      }),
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
