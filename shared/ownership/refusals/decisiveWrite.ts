/**
 * Finds the request that decides an apply's result, for a deployer that sends more than one request. Flux first sends a
 * dry run, and only then adopts kubectl's fields. If the dry run is refused and `force` is set, Flux deletes the object
 * and creates it again. kubectl's migration from client-side apply is a second request, whose refusal is only a warning.
 */

import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { hasPlaceholderAtOrBelow } from "../../manifest/placeholders.ts";
import { memoize } from "../../util/collections.ts";
import { getServerAnswer } from "../model/serverAnswer.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { isEntryAdoptedByApplier } from "../owners/deployers.ts";
import { hasSecondApply } from "../prediction/kubectlMigration.ts";
import { predict } from "../prediction/predict.ts";
import { findExclusiveFieldPairs } from "./excludedFields.ts";
import { findImmutableFieldChanges } from "./validation/immutable.ts";
import { findInvalidFields } from "./validation/invalidFields.ts";

/**
 * Returns the snapshot for the request that decides the apply's result. That is the deployer's dry run if the server
 * refuses it, the creation if the deployer deletes and recreates the object, or kubectl's first request if its second
 * is refused. In all other cases, returns `snapshot` unchanged.
 */
export const getDecisiveSnapshot: (snapshot: Snapshot) => Snapshot = memoize((snapshot) => {
  if (withoutRefusedMigration(snapshot) !== snapshot) return withoutRefusedMigration(snapshot);
  const { live, policy } = snapshot;
  if (live.state !== "live" || live.stale !== undefined || policy === undefined) return snapshot;
  if (getServerAnswer(snapshot) !== undefined) return snapshot;
  const toCreation = (because: string, refusedSnapshot?: Snapshot): Snapshot => ({
    ...snapshot,
    live: { state: "absent", source: live.source },
    deletedFirst: { live: live.live.object, because, refusedSnapshot },
  });
  if (policy.recreation?.when === "reinstalled") return toCreation(policy.recreation.because);
  const dryRun = withoutLateAdoption(snapshot);
  const recreatesIfInvalid = policy.recreation?.when === "invalid";
  if ((dryRun === snapshot && !recreatesIfInvalid) || listInvalidPaths(dryRun).length === 0) return snapshot;
  // Flux's `force` recreates only objects that the server calls invalid. A wrong type is reported as an internal error
  // instead.
  return policy.recreation && recreatesIfInvalid && predict(dryRun).verdict !== "refused"
    ? toCreation(policy.recreation.because, dryRun)
    : dryRun;
});

/** The snapshot of the first request alone, if the server refuses the object that its migration would leave. */
export const withoutRefusedMigration: (snapshot: Snapshot) => Snapshot = memoize((snapshot) => {
  // kubectl only warns of that, whereas Flux fails from then on.
  const isTolerated = hasSecondApply(snapshot) && snapshot.policy?.managerAdoption?.followsDryRun !== true;
  if (!isTolerated || getServerAnswer(snapshot) !== undefined) return snapshot;
  const refusedPaths = [...findImmutableFieldChanges(snapshot).map(({ path }) => path), ...listInvalidPaths(snapshot)];
  return refusedPaths.length === 0 ? snapshot : { ...snapshot, skippedMigration: { refusedPaths } };
});

function withoutLateAdoption(snapshot: Snapshot): Snapshot {
  const { live, policy } = snapshot;
  if (live.state !== "live" || policy?.managerAdoption?.followsDryRun !== true) return snapshot;
  const adoptsEntries = live.live.managedFields.some((entry) => isEntryAdoptedByApplier(snapshot, entry));
  return adoptsEntries ? { ...snapshot, policy: { ...policy, managerAdoption: undefined } } : snapshot;
}

/** The fields for which the API server's validation rejects the merged object. */
export function listInvalidPaths(snapshot: Snapshot): readonly FieldPath[] {
  return [
    ...findExclusiveFieldPairs(snapshot).filter(({ mayBeRemoved }) => !mayBeRemoved),
    ...findInvalidFields(snapshot),
  ]
    .map(({ path }) => path)
    .filter((path) => !hasPlaceholderAtOrBelow(snapshot.object, path, snapshot.kind.type));
}
