/**
 * Uses cluster state to pick which kustomize overlay applies a file: either the live objects' tracking metadata names its deployer, or live
 * objects exist for only one overlay.
 */
import type { LiveLookupResult } from "../../shared/ownership/snapshot.ts";
import { isTrackedBy } from "../deployers/deployedBy.ts";
import type { DeployerObject } from "../files/gitOps.ts";

/** A candidate overlay: its deployer, and the live state of the objects that it renders from the file. */
export interface OverlayCandidate {
  readonly deployer: DeployerObject | undefined;
  /** True if the overlay is meant for another cluster: this cluster's deployer object of the same name is a different one. */
  readonly isOtherCluster: boolean;
  readonly live: readonly LiveLookupResult[];
}

/** Returns the matching candidate's index; undefined if the cluster state is inconclusive. */
export function chooseOverlayByCluster(candidates: readonly OverlayCandidate[]): number | undefined {
  const isTrackedPerCandidate = candidates.map(
    ({ deployer, live, isOtherCluster }) =>
      deployer !== undefined && !isOtherCluster && live.some((answer) => "live" in answer && isTrackedBy(deployer, answer.live.object)),
  );
  if (isTrackedPerCandidate.includes(true)) return findOnlyTrueIndex(isTrackedPerCandidate);
  const isLiveStateKnown = candidates.every(
    ({ live }) => live.length > 0 && live.every(({ state }) => state === "live" || state === "absent"),
  );
  return isLiveStateKnown ? findOnlyTrueIndex(candidates.map(({ live }) => live.some(({ state }) => state === "live"))) : undefined;
}

function findOnlyTrueIndex(flags: readonly boolean[]): number | undefined {
  return flags.filter(Boolean).length === 1 ? flags.indexOf(true) : undefined;
}
