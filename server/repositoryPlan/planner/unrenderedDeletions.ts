/**
 * Gives a table of deletions to a unit that could not be rendered at all, such as a chart that was not fetched: every
 * object of its inventory is then in doubt. That costs requests, so it is done only for a unit that is known to change.
 */

import { type FieldPath, fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { getStoredKey, isForOtherCluster, listRows, willUnitFail } from "../../applyPlan/plan/public.ts";
import type { Plan, PlanOptions, PredictedUnit } from "../../applyPlan/types/public.ts";
import { staysAsLive } from "../../checks/rules/public.ts";
import { getObjectId, getToolProfile, indexObjectKeys, type ObjectId } from "../../desiredState/deployers/public.ts";
import { scheduleFields } from "../changes/namesakes.ts";
import { withSession } from "./keptSessions.ts";
import { type Planner, planAfterClusterReads } from "./planSelection.ts";
import { createHelmReleaseReader } from "./releaseReads.ts";

const schedulePaths = [...scheduleFields].map((field) => fieldPath("spec", field));

/** Lists the objects whose spec changes in more than its schedule. For a deployer object, that is what it deploys. */
export function listRedefinedObjects({ objects }: Plan): readonly ObjectId[] {
  const isContent = ({ path }: { readonly path: FieldPath }): boolean =>
    isAtOrBelow(path, fieldPath("spec")) && !schedulePaths.some((schedule) => isAtOrBelow(path, schedule));
  return objects
    .filter(
      (planned) => planned.action === "update" && listRows(planned).some((row) => !staysAsLive(row) && isContent(row)),
    )
    .map((planned) => getObjectId(getStoredKey(planned)));
}

/** `runs` are the commit's predictions. A parent's may delete the unit's objects already, as in a reinstall. */
export async function addUnrenderedDeletions(
  planner: Planner,
  run: PredictedUnit,
  runs: readonly Plan[],
  { readReleases, signal }: PlanOptions,
): Promise<PredictedUnit> {
  const { unit } = run;
  if (!run.unrenderedUnit || willUnitFail(run) || isForOtherCluster(run) || !getToolProfile(unit).keepsInventory)
    return run;
  const options = { readReleases, ...(signal && { signal }) };
  const releaseReads = createHelmReleaseReader(planner, unit, options);
  const rendered = await planner.render(unit, { trace: "objects", ...releaseReads.renderContext });
  const request = { unit, options, inputs: [], open: () => planner.openSession(rendered, options) };
  const plan = await withSession(undefined, request, (session) => {
    const uris = [session.openRenderedUnit(rendered, () => true)];
    return planAfterClusterReads(session, unit, uris, options, releaseReads, rendered.release);
  });
  const isIdle = plan.decision?.cause === "suspended";
  const deletedKeys = indexObjectKeys(
    runs.flatMap(({ objects }) => objects.filter(({ action }) => action === "delete").map(getStoredKey)),
  );
  const doubts = isIdle ? [] : (plan.unknownDeletions ?? []).filter(({ planned }) => !deletedKeys.has(planned.object));
  const { file, range } = unit.declaredAt;
  const unknownDeletions = doubts.map(({ planned, isSignOfChange }) => ({
    planned: { ...planned, file, range, findings: planned.findings.map((finding) => ({ ...finding, file, range })) },
    isSignOfChange,
  }));
  return { ...run, unknownDeletions };
}
