/** The findings shown in an open file. */
import { readPathRules } from "../../shared/manifest/pathRules.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { listObjectFindings } from "../analysis/fileObjects.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { LocatedFinding, Session } from "../model/session.ts";
import type { Build } from "../units/builds.ts";
import { listChartNotes, listDocumentsFromFile, listFindingsFromFile } from "../units/sourceLocations.ts";
import type { QueryContext } from "./context.ts";

/** Files with more objects than this are not analyzed ahead of the rest of their overlay. */
const maxObjectsAhead = 10;

export type DiagnosticQueries = Pick<Session, "getDiagnostics" | "getRuleWarnings" | "getRulesProblems">;

export function createDiagnosticQueries(context: QueryContext): DiagnosticQueries {
  const { open, analysis, builds, sources, changeEvents, readyWhileTyping, typingPauseMs, isVisible, analyzeNow } = context;
  const { live, pruning } = sources;

  const answered = new WeakSet<OpenFile>();

  /**
   * Returns a newly opened file as soon as its own objects are loaded, since a large overlay takes much longer. Returns undefined
   * if the rest of the overlay affects their applier or a new object's prerequisites.
   */
  async function loadAheadOfBuild(uri: string): Promise<OpenFile | undefined> {
    const file = open.get(uri);
    const build = file && builds.getBuild(file);
    if (file === undefined || build === undefined || typingPauseMs === 0 || answered.has(file) || !isVisible(file)) return undefined;
    answered.add(file);
    const parts = listDocumentsFromFile(build, file);
    if (parts.length > maxObjectsAhead || parts.length === build.file.parts.length) return undefined;
    const own = parts.flatMap((part) => analysis.objects(build.file, part));
    const unread = own.filter((object) => analysis.snapshot(object)?.live.state === "pending");
    const reading = Promise.all(unread.map(({ summary }) => live.fetch(build.file.target, summary.key, true)));
    if (unread.length > 0) await Promise.race([reading, analysis.bringUpToDate(file)]);
    const isKnown = (snapshot: Snapshot | undefined): boolean => snapshot?.live.state === "live" && snapshot.applier.decided;
    if (open.get(uri) !== file || builds.getBuild(file) !== build || !own.map(analysis.snapshot).every(isKnown)) return undefined;
    // Make the editor request diagnostics again once the full result is ready.
    changeEvents.notify(uri);
    return file;
  }

  function listBuildFindings(build: Build, file: OpenFile): readonly LocatedFinding[] {
    const moved = build.closedConfig === undefined ? [] : pruning.listMovedFrom(build.closedConfig, file, build.file);
    return [
      ...listFindingsFromFile(analysis, build, file),
      ...pruning.findingsIn(file, build.file),
      ...moved.map((finding) => ({ ...finding, related: listChartNotes(build) })),
    ];
  }

  return {
    async getDiagnostics(uri) {
      await readyWhileTyping();
      const file = (await loadAheadOfBuild(uri)) ?? (await analyzeNow(uri, false));
      if (file === undefined) return [];
      const build = builds.getBuild(file);
      const own =
        build === undefined ? [...listObjectFindings(analysis, file), ...pruning.findingsIn(file, file)] : listBuildFindings(build, file);
      return [...own, ...[...builds.listCandidates(file), ...builds.listConfiguredBy(file)].flatMap((one) => listBuildFindings(one, file))];
    },
    getRuleWarnings: (uri) => open.get(uri)?.ruleWarnings ?? [],
    async getRulesProblems(uri) {
      const file = open.get(uri);
      return file?.role.kind === "rules" ? readPathRules(file.text).problems : [];
    },
  };
}
