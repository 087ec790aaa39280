/** What an apply would do to the objects of an open file. */
import { perhapsReset, removalTexts } from "../../shared/ownership/droppedFields.ts";
import { outcomeOf } from "../../shared/ownership/outcome.ts";
import type { Analysis } from "../analysis/analysis.ts";
import { listObjects } from "../analysis/fileObjects.ts";
import { moved } from "../analysis/locations.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { decidingRelease } from "../live/releases.ts";
import type { AppliedTogether, LocatedSnapshot, ObjectReport, Session } from "../model/session.ts";
import { leftOutIn, locateIn, partsFrom } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";
import { skippedIn } from "./skipping.ts";

export type ReportQueries = Pick<Session, "objectsOf" | "skippedOf" | "snapshotsOf" | "appliedWith" | "overlaysOf">;

export function createReportQueries(context: QueryContext): ReportQueries {
  const { analysis, builds, sources, files, ofFile } = context;

  return {
    objectsOf: (uri) =>
      ofFile(uri, [], (file) => {
        const build = builds.of(file);
        return build === undefined
          ? reportsOf(analysis, file)
          : locateIn(build, file, reportsOf(analysis, build.file, partsFrom(build, file)));
      }),
    skippedOf: (uri) =>
      ofFile(uri, [], (file) => {
        const build = builds.of(file);
        const of = build?.file ?? file;
        const skipped = of.parts.flatMap((part) => skippedIn(sources, of, part, builds.problemOf(file)));
        return build === undefined ? skipped : [...locateIn(build, file, skipped), ...leftOutIn(build, file)];
      }),
    snapshotsOf: (uri) => ofFile(uri, [], (file) => snapshotsIn(analysis, file)),
    appliedWith: (uri) =>
      ofFile<AppliedTogether>(uri, { snapshots: [] }, (file) => {
        const build = builds.of(file);
        const snapshots = snapshotsIn(analysis, build?.file ?? file).map(({ snapshot }) => snapshot);
        return { snapshots, ...(build && { whole: build }) };
      }),
    overlaysOf: (uri) =>
      ofFile(uri, [], (file) => {
        const isSaid = file.path !== undefined && files.rulesOf(file.path)?.overlay !== undefined;
        const folders = builds.foldersOf(file);
        return isSaid || builds.of(file) !== undefined || folders.length < 2 ? [] : folders;
      }),
  };
}

function reportsOf(analysis: Analysis, file: OpenFile, parts = file.parts): readonly ObjectReport[] {
  const verdicts = analysis.of(file).flatMap((found) => found.verdicts);
  const wanted = new Set(parts);
  return listObjects(analysis, file).flatMap((object, index) => {
    const snapshot = wanted.has(object.part) ? analysis.snapshot(object) : undefined;
    if (snapshot === undefined) return [];
    const { part, summary } = object;
    const verdict = verdicts[index];
    const { serverMessage, uncertain } = outcomeOf(snapshot);
    const notJudged = verdict === undefined || verdict === "undecided" ? uncertain : [];
    const { applier, live, kind } = snapshot;
    const range = moved(object.range, part.start);
    const release = decidingRelease(snapshot);
    const [mayReset] = removalTexts(snapshot, perhapsReset(snapshot));
    const known = { object: summary.key, range, applier, live, schemaSource: kind.schemaSource, verdict, serverMessage, notJudged };
    return [{ ...known, ...(release && { release: { ...release, ...(mayReset !== undefined && { mayReset }) } }) }];
  });
}

function snapshotsIn(analysis: Analysis, file: OpenFile): readonly LocatedSnapshot[] {
  return listObjects(analysis, file).flatMap((object) => {
    const snapshot = analysis.snapshot(object);
    return snapshot === undefined ? [] : [{ snapshot, start: object.part.start }];
  });
}
