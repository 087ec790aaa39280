/** Says what a plan knows of the last Helm release, and what it lacks: its record, or its stored values. */

import { adviseOnLastManifest } from "../../../shared/ownership/model/nextStep.ts";
import { isHelmManager } from "../../../shared/ownership/owners/managers.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { getToolProfile } from "../../desiredState/deployers/public.ts";
import { adviseOnStoredValues, type Release } from "../../desiredState/render/public.ts";
import type { UnitBuild } from "../builds/builds.ts";
import type { Gap, Plan } from "../types/plan.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import type { PlanContext } from "./fragment.ts";

type ReleaseReport = Required<Pick<Plan, "notes" | "gaps">>;

const emptyReport: ReleaseReport = { notes: [], gaps: [] };

export function identifyChart({ sources }: PlanContext, { file, release, rendering }: UnitBuild): Plan["chart"] {
  const { chart, helmMajor, hasSameValues = false } = rendering;
  if (chart === undefined || release === undefined || release.operation === "template") return undefined;
  const lastVersion = sources.releases.findLast(file.target, release)?.chartVersion;
  return { release: release.name, name: chart.name, version: chart.version, lastVersion, hasSameValues, helmMajor };
}

export function reportLastRelease(
  context: PlanContext,
  build: UnitBuild,
  objects: readonly PlannedObject[],
): ReleaseReport {
  const { release } = build;
  if (release === undefined) return emptyReport;
  const hasDeletions = (context.sources.pruning.getRemovals(build.file)?.objects.length ?? 0) > 0;
  const { notes, gaps } = reportStoredValues(build, release, objects, hasDeletions);
  return { notes, gaps: [...listRecordGaps(context, build, release, objects), ...gaps] };
}

/**
 * Names a release whose request failed, or that is damaged, too large or in another storage driver. A missing
 * permission is reported only where a result depends on it, since that is the normal state of a read-only role.
 */
function listRecordGaps(
  { sources }: PlanContext,
  { unit, file }: UnitBuild,
  release: Release,
  objects: readonly PlannedObject[],
): readonly Gap[] {
  const failure = sources.releases.findProblem(file.target, release);
  if (failure === undefined) return [];
  const wasDeployed = ({ object, readableRelease }: PlannedObject): boolean => {
    const answer = sources.live.answer(file.target, object);
    const entries = readableRelease !== undefined && answer.state === "live" ? answer.live.managedFields : [];
    return entries.some(({ manager }) => isHelmManager(manager));
  };
  // A controller always uses Secrets, so without one it has no release yet.
  const mayBeElsewhere = release.deployer === undefined && objects.some(wasDeployed);
  if (failure.cause !== "unreadable" && !(failure.cause === "absent" && mayBeElsewhere)) return [];
  const cause = failure.isUnanswered ? "unreachable" : "unknown-input";
  return [{ cause, reason: failure.problem, nextStep: adviseOnLastManifest(true), ...unit.declaredAt }];
}

function reportStoredValues(
  { unit, rendering: { storedValues } }: UnitBuild,
  release: Release,
  objects: readonly PlannedObject[],
  hasDeletions: boolean,
): ReleaseReport {
  if (!getToolProfile(unit).charts.reusesStoredValues || storedValues === undefined) return emptyReport;
  if (storedValues === "read")
    return { notes: [`checked with the stored values of release ${release.name}`], gaps: [] };
  if (!hasDeletions && !objects.some(({ readableRelease }) => readableRelease !== undefined)) return emptyReport;
  const reportGap = (gap: Pick<Gap, "reason" | "nextStep">): ReleaseReport => ({
    notes: [],
    gaps: [{ cause: "unknown-input", ...gap, ...unit.declaredAt }],
  });
  if (storedValues === "discarded") {
    const isDifferent = objects.some(({ action }) => action === "create" || action === "update");
    if (!isDifferent && !hasDeletions) return emptyReport;
    return reportGap({
      reason: `--set discards the stored values of release ${release.name}, which were not read`,
      nextStep: "To keep them, pass --reset-then-reuse-values. To confirm, pass --reset-values",
    });
  }
  // Another field manager owns a field that Helm sends, and its value matches the chart's default. The release's stored
  // values may set a different value, so only they can tell whether Helm will conflict with that manager.
  const takenOverObject = objects.find(
    ({ action, otherWrites }) => otherWrites === "displaced" && action !== "fail" && action !== "notChecked",
  );
  if (takenOverObject !== undefined) {
    const reason = `the values of release ${release.name} were not read, and an upgrade without values reuses the stored ones, which may conflict with a change to ${formatObjectKey(takenOverObject.object)}`;
    return reportGap({ reason, nextStep: adviseOnStoredValues(release) });
  }
  // The rendering has its own gap for unknown values.
  return emptyReport;
}
