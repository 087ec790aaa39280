/** Picks the overlay that applies a file from cluster state: the live objects name their deployer, or exist for only one overlay. */
import type { LiveAnswer } from "../../shared/ownership/snapshot.ts";
import { isTrackedBy } from "../deployers/deployedBy.ts";
import type { DeployerObject } from "../files/gitOps.ts";

/** A candidate overlay: its deployer, and the live state of the objects that it renders from the file. */
export interface Candidate {
  readonly deployer: DeployerObject | undefined;
  /** True if the cluster's deployer object of this name is a different one. */
  readonly isOtherCluster: boolean;
  readonly live: readonly LiveAnswer[];
}

/** Returns the matching candidate's index; undefined if the cluster state is inconclusive. */
export function chooseOverlayByCluster(candidates: readonly Candidate[]): number | undefined {
  const isTracked = candidates.map(
    ({ deployer, live, isOtherCluster }) =>
      deployer !== undefined && !isOtherCluster && live.some((answer) => "live" in answer && isTrackedBy(deployer, answer.live.object)),
  );
  if (isTracked.includes(true)) return findUniqueIndex(isTracked);
  const isKnown = candidates.every(({ live }) => live.length > 0 && live.every(({ state }) => state === "live" || state === "absent"));
  return isKnown ? findUniqueIndex(candidates.map(({ live }) => live.some(({ state }) => state === "live"))) : undefined;
}

function findUniqueIndex(flags: readonly boolean[]): number | undefined {
  return flags.filter(Boolean).length === 1 ? flags.indexOf(true) : undefined;
}
