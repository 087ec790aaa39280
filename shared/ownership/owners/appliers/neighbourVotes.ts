/**
 * Infers an object's applier from the nearest objects in the same repository, when the object's own managedFields no
 * longer show who applies it.
 */

import { groupBy } from "../../../util/collections.ts";
import { formatCount } from "../../../util/text.ts";
import { findGuess } from "../../model/confidence.ts";
import type { Applier, DecidedApplier } from "../../model/snapshot.ts";
import { clearMajorityShare, isAdoptedByHand } from "./folderVotes.ts";
import { createDecidedApplier, maxPossibleAppliers } from "./inferApplier.ts";

/**
 * Whether the object's managedFields leave its applier in doubt, so that the appliers of neighbouring objects are
 * consulted.
 */
export function needsNeighbours(applier: Applier): boolean {
  if (!applier.decided) return applier.ask;
  const guess = findGuess(applier.confidence.deployer);
  return guess === "no-trace" || guess === "fields-taken";
}

/** Whether an object's applier is certain enough to count for its neighbours. */
export function mayVote(applier: Applier): applier is DecidedApplier {
  return applier.decided && !isAdoptedByHand(applier) && !needsNeighbours(applier);
}

/**
 * Chooses the applier that a clear majority of the neighbouring objects have. If the object's managedFields show past
 * appliers, the majority counts only if it is one of them. If the object shows none and there is no clear majority, the
 * neighbours' appliers become the candidates.
 */
export function inferFromNeighbours(ownApplier: Applier, neighbours: readonly Applier[]): Applier {
  const voters = neighbours.filter(mayVote);
  const groups = [...groupBy(voters, getApplierKey).values()].sort((a, b) => b.length - a.length);
  const likelyAppliers = groups.map((group) =>
    createDecidedApplier(group[0].manager, group[0].with, describeVote(group.length, voters.length)),
  );
  const [favourite] = likelyAppliers;
  if (favourite === undefined) return ownApplier;
  const isClear = (groups[0]?.length ?? 0) / voters.length >= clearMajorityShare;
  if (ownApplier.decided) {
    const isConfirmed = voters.some(({ manager }) => manager === ownApplier.manager);
    if (isConfirmed) return { ...ownApplier, confidence: { ...ownApplier.confidence, deployer: "evidenced" } };
    return isClear ? favourite : ownApplier;
  }
  if (!ownApplier.hasNoPastApplier) {
    const isPossible =
      ownApplier.possible?.some((applier) => getApplierKey(applier) === getApplierKey(favourite)) === true;
    return isClear && isPossible ? favourite : ownApplier;
  }
  if (isClear) return favourite;
  return likelyAppliers.length <= maxPossibleAppliers ? { ...ownApplier, possible: likelyAppliers } : ownApplier;
}

function getApplierKey({ manager, with: method }: DecidedApplier): string {
  return `${manager} ${method}`;
}

function describeVote(agreeingCount: number, totalCount: number): string {
  const objects =
    totalCount === 1 ? "the nearest object" : `${agreeingCount} of the ${formatCount(totalCount, "nearest object")}`;
  return `it applies ${objects} in this repository`;
}
