/** Asks the deployer of a release what its run does beyond the planned writes. */

import { memoize } from "../../../shared/util/collections.ts";
import { immutableField } from "../../checks/rules/public.ts";
import {
  findDeployer,
  getObjectId,
  type ReleaseWrite,
  readDeployerConfig,
} from "../../desiredState/deployers/public.ts";
import type { UnitBuild } from "../builds/builds.ts";
import type { PlannedObject } from "../types/plannedObject.ts";
import type { PlanContext, PlanFragment } from "./fragment.ts";
import { toDeletionGap } from "./planDeletions.ts";

/** `members` are the release's objects without its hooks. */
export function planReleaseOutcome(
  { sources, analysis }: PlanContext,
  { file, deployer, release, unit }: UnitBuild,
  members: readonly PlannedObject[],
): Pick<PlanFragment, "afterFailure" | "successConditions" | "gaps"> {
  const config = readDeployerConfig(sources.live, file, deployer);
  const predictOutcome = findDeployer(config)?.predictOutcome;
  if (predictOutcome === undefined || release === undefined) return {};
  const indexSnapshots = memoize((_: typeof file) => {
    const entries = file.parts.flatMap((document) => {
      const snapshots = analysis.getSnapshots(file, document);
      return analysis
        .listObjects(file, document)
        .map(({ summary, objectIndex }) => [getObjectId(summary.key), snapshots[objectIndex]] as const);
    });
    return new Map(entries);
  });
  const toWrite = (planned: PlannedObject): ReleaseWrite => ({
    object: planned.object,
    action: planned.action,
    hasConflict: planned.verdict === "conflict",
    isRefusedUpdate: planned.verdict === "conflict" || failsOnlyOnImmutableFields(planned),
    getSnapshot: () => indexSnapshots(file).get(getObjectId(planned.object)),
  });
  const upgradeFlags = { ...config.upgradeFlags, ...sources.options.upgradeFlags };
  const revisions = sources.releases.getRevisions(file.target, release);
  const { otherDeletions, ...outcome } = predictOutcome({
    upgradeFlags,
    revisions,
    isInstall:
      upgradeFlags.requiredRelease === "absent" ||
      sources.releases.getUnreadState(file.target, release).history?.state === "none",
    writes: members.filter(({ removal }) => removal === undefined).map(toWrite),
  });
  if (otherDeletions === undefined) return outcome;
  return { ...outcome, gaps: [toDeletionGap({ cause: "unsupported", ...otherDeletions }, unit.declaredAt)] };
}

function failsOnlyOnImmutableFields({ findings }: PlannedObject): boolean {
  const errors = findings.filter(({ severity }) => severity === "error");
  return errors.length > 0 && errors.every(({ code }) => code === immutableField.code);
}
