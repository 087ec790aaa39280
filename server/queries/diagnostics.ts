/** The findings shown in an open file. */

import { parsePathRules } from "../../shared/manifest/pathRules.ts";
import type { Snapshot } from "../../shared/ownership/snapshot.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { Plan, UnitFinding } from "../model/plan.ts";
import type { Session } from "../model/session.ts";
import { planRenderProblems } from "../plan/planRenderProblems.ts";
import { isDecidedByComparison } from "../plan/runUnit.ts";
import type { UnitBuild } from "../units/builds.ts";
import { listBuilds } from "../units/fileUnits.ts";
import { listDocumentsFromFile } from "../units/sourceLocations.ts";
import { listUnitFindings } from "../units/unitFindings.ts";
import type { QueryContext } from "./context.ts";
import { outlineFileUnits } from "./plans.ts";
import { listShownFindings } from "./shownFindings.ts";

/** A file with more objects than this waits for its whole overlay instead of being analyzed first. */
const maxObjectsLoadedEarly = 10;

export function createDiagnosticQueries(context: QueryContext): Pick<Session, "getDiagnostics" | "getRulesProblems"> {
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
      if (file === undefined) return [];
      const decidedPlans = outlineDecidedPlans(context, file);
      return [...listUnitFindingsIn(context, file, decidedPlans), ...listShownFindings(context, file, decidedPlans)];
    },
    async getRulesProblems(uri) {
      const file = openFiles.get(uri);
      return file?.role.kind === "rules" ? parsePathRules(file.text).problems : [];
    },
  };
}

/** The plans of the file's units whose deployer decides by its comparison, by their build. That decision adds findings, and revises others. */
function outlineDecidedPlans(context: QueryContext, file: OpenFile): ReadonlyMap<UnitBuild, Plan> {
  if (!listBuilds(context.builds.listUnits(file)).some((build) => isDecidedByComparison(build.file))) return new Map();
  return new Map(
    outlineFileUnits(context, file).flatMap(({ build, plan }) => (build && isDecidedByComparison(build.file) ? [[build, plan]] : [])),
  );
}

/** Lists the findings about whole units that are located in a file. */
function listUnitFindingsIn(
  { builds, sources }: QueryContext,
  file: OpenFile,
  decidedPlans: ReadonlyMap<UnitBuild, Plan>,
): readonly UnitFinding[] {
  return builds
    .listUnits(file)
    .flatMap(({ build, failed }) =>
      build
        ? (decidedPlans.get(build)?.findings ?? listUnitFindings(sources, build))
        : failed
          ? planRenderProblems(failed, file).findings
          : [],
    )
    .filter((finding) => finding.file === file.path);
}
