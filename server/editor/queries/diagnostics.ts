/** The findings shown in an open file. */

import { listBuilds, listDocumentsFromFile, type UnitBuild } from "../../applyPlan/builds/public.ts";
import type { OpenFile } from "../../applyPlan/openFiles/public.ts";
import { isDecidedByComparison } from "../../applyPlan/plan/public.ts";
import {
  listShownFindings,
  listUnitFindingsIn,
  outlineFileUnits,
  type QueryContext,
} from "../../applyPlan/queries/public.ts";
import type { FileFinding, Plan } from "../../applyPlan/types/public.ts";

/**
 * The most objects that a file may have for its diagnostics to be computed ahead of the rest of its overlay. A larger
 * file waits until the whole overlay is analyzed.
 */
const maxObjectsLoadedEarly = 10;

const filesAlreadyQueried = new WeakSet<OpenFile>();

export async function listDiagnostics(context: QueryContext, uri: string): Promise<readonly FileFinding[]> {
  await context.waitUntilReadyWhileTyping();
  const file = (await loadFileObjectsEarly(context, uri)) ?? (await context.analyzeWithoutWaiting(uri, false));
  if (file === undefined) return [];
  const decidedPlans = outlineDecidedPlans(context, file);
  return [...listUnitFindingsIn(context, file, decidedPlans), ...listShownFindings(context, file, decidedPlans)];
}

/**
 * Loads the live objects of a newly opened file, and returns the file without waiting for the rest of its overlay,
 * which can take much longer.
 *
 * Returns undefined if the caller must wait for the whole overlay. That is the case if an object's applier is still
 * undecided, or if an object is new, since the rest of the overlay may hold its prerequisites.
 */
async function loadFileObjectsEarly(context: QueryContext, uri: string): Promise<OpenFile | undefined> {
  const { analysis, builds, changeEvents, isVisible } = context;
  const { openFiles, live, keepsFresh, debounceMs } = context.sources;
  const file = openFiles.get(uri);
  const build = file && builds.getBuild(file);
  const isInteractive = keepsFresh && debounceMs > 0;
  if (file === undefined || build === undefined || !isInteractive || filesAlreadyQueried.has(file) || !isVisible(file))
    return undefined;
  filesAlreadyQueried.add(file);
  const documentsFromFile = listDocumentsFromFile(build, file);
  if (documentsFromFile.length > maxObjectsLoadedEarly || documentsFromFile.length === build.file.parts.length)
    return undefined;
  const objectsFromFile = documentsFromFile.flatMap((yamlDocument) => analysis.listObjects(build.file, yamlDocument));
  const pendingObjects = objectsFromFile.filter((object) => analysis.getSnapshot(object)?.live.state === "pending");
  const liveReads = Promise.all(pendingObjects.map(({ summary }) => live.fetch(build.file.target, summary.key, true)));
  if (pendingObjects.length > 0) await Promise.race([liveReads, analysis.bringUpToDate(file)]);
  if (openFiles.get(uri) !== file || builds.getBuild(file) !== build) return undefined;
  const snapshots = objectsFromFile.map(analysis.getSnapshot);
  if (!snapshots.every((snapshot) => snapshot?.live.state === "live" && snapshot.applier.decided)) return undefined;
  // Make the editor request diagnostics again once the full result is ready.
  changeEvents.notify(uri);
  return file;
}

/**
 * Some deployers apply a unit only if their own diff against the cluster finds a difference. This returns the plan
 * outline of each such unit of the file, keyed by build. Diagnostics need those plans, because the decision whether to
 * apply adds some findings and revises others.
 */
function outlineDecidedPlans(context: QueryContext, file: OpenFile): ReadonlyMap<UnitBuild, Plan> {
  if (!listBuilds(context.builds.listUnits(file)).some((build) => isDecidedByComparison(build.file))) return new Map();
  const plansByBuild = new Map<UnitBuild, Plan>();
  for (const { build, plan } of outlineFileUnits(context, file)) {
    if (build && isDecidedByComparison(build.file)) plansByBuild.set(build, plan);
  }
  return plansByBuild;
}
