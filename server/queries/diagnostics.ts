/** The findings shown in an open file. */

import { parsePathRules } from "../../shared/manifest/pathRules.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import { listObjectFindings } from "../analysis/fileObjects.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { UnitFinding } from "../model/plan.ts";
import type { LocatedFinding, Session } from "../model/session.ts";
import { planRenderProblems } from "../plan/planRenderProblems.ts";
import { advisesForce, createForceAdviceFilter } from "../rules/advice/force.ts";
import type { UnitBuild } from "../units/builds.ts";
import { listBuilds } from "../units/fileUnits.ts";
import { listChartLineNotes, listDocumentsFromFile, listFindingsFromFile } from "../units/sourceLocations.ts";
import { listUnitFindings } from "../units/unitFindings.ts";
import type { QueryContext } from "./context.ts";

/** A file with more objects than this waits for its whole overlay instead of being analyzed first. */
const maxObjectsLoadedEarly = 10;

export type DiagnosticQueries = Pick<Session, "getDiagnostics" | "getRulesProblems">;

export function createDiagnosticQueries(context: QueryContext): DiagnosticQueries {
  const { openFiles, analysis, builds, sources, changeEvents, waitUntilReadyWhileTyping, typingPauseMs, isVisible, analyzeWithoutWaiting } =
    context;
  const { live } = sources;

  const filesAlreadyQueried = new WeakSet<OpenFile>();

  /**
   * Returns a newly opened file as soon as its own objects are loaded, since a large overlay takes much longer. Returns undefined
   * if the rest of the overlay affects their applier or a new object's prerequisites.
   */
  async function loadFileObjectsEarly(uri: string): Promise<OpenFile | undefined> {
    const file = openFiles.get(uri);
    const build = file && builds.getBuild(file);
    if (file === undefined || build === undefined || typingPauseMs === 0 || filesAlreadyQueried.has(file) || !isVisible(file))
      return undefined;
    filesAlreadyQueried.add(file);
    const documentsFromFile = listDocumentsFromFile(build, file);
    if (documentsFromFile.length > maxObjectsLoadedEarly || documentsFromFile.length === build.file.parts.length) return undefined;
    const objectsFromFile = documentsFromFile.flatMap((yamlDocument) => analysis.listObjects(build.file, yamlDocument));
    const pendingObjects = objectsFromFile.filter((object) => analysis.getSnapshot(object)?.live.state === "pending");
    const liveReads = Promise.all(pendingObjects.map(({ summary }) => live.fetch(build.file.target, summary.key, true)));
    if (pendingObjects.length > 0) await Promise.race([liveReads, analysis.bringUpToDate(file)]);
    const hasLiveObjectAndApplier = (snapshot: Snapshot | undefined): boolean =>
      snapshot?.live.state === "live" && snapshot.applier.decided;
    if (
      openFiles.get(uri) !== file ||
      builds.getBuild(file) !== build ||
      !objectsFromFile.map(analysis.getSnapshot).every(hasLiveObjectAndApplier)
    )
      return undefined;
    // Make the editor request diagnostics again once the full result is ready.
    changeEvents.notify(uri);
    return file;
  }

  return {
    async getDiagnostics(uri) {
      await waitUntilReadyWhileTyping();
      const file = (await loadFileObjectsEarly(uri)) ?? (await analyzeWithoutWaiting(uri, false));
      return file === undefined ? [] : [...listUnitFindingsIn(context, file), ...listShownFindings(context, file)];
    },
    async getRulesProblems(uri) {
      const file = openFiles.get(uri);
      return file?.role.kind === "rules" ? parsePathRules(file.text).problems : [];
    },
  };
}

/** Lists the findings about whole units that are located in a file. */
function listUnitFindingsIn({ builds, sources }: QueryContext, file: OpenFile): readonly UnitFinding[] {
  return builds
    .listUnits(file)
    .flatMap(({ build, failed }) => (build ? listUnitFindings(sources, build) : failed ? planRenderProblems(failed, file).findings : []))
    .filter((finding) => finding.file === file.path);
}

/** Lists the findings of a file's own objects, and of the units that it is a source of. */
export function listShownFindings({ analysis, builds, sources: { pruning } }: QueryContext, file: OpenFile): readonly LocatedFinding[] {
  function withSafeAdvice(findings: readonly LocatedFinding[], appliedFile: OpenFile): readonly LocatedFinding[] {
    // A long overlay is analyzed only for a file whose advice may depend on it.
    if (!findings.some(advisesForce)) return findings;
    return findings.map(createForceAdviceFilter(listObjectFindings(analysis, appliedFile)));
  }

  function listBuildFindings(build: UnitBuild): readonly LocatedFinding[] {
    const movedObjectFindings =
      build.unopenedProjectConfigPath === undefined ? [] : pruning.listRelocatedFindings(build.unopenedProjectConfigPath, file, build.file);
    return [
      ...withSafeAdvice(listFindingsFromFile(analysis, build, file), build.file),
      ...pruning.listFindingsIn(file, build.file),
      ...movedObjectFindings.map((finding) => ({ ...finding, related: listChartLineNotes(build) })),
    ];
  }

  const build = builds.getBuild(file);
  const ownFindings =
    build === undefined
      ? [...withSafeAdvice(listObjectFindings(analysis, file), file), ...pruning.listFindingsIn(file, file)]
      : listBuildFindings(build);
  return [...ownFindings, ...listBuilds(builds.listUnits(file), "candidate", "configures").flatMap(listBuildFindings)];
}
