/** The majority applier of a folder: the fallback for objects whose managedFields name none. */

import { findGuess } from "../../model/confidence.ts";
import type { Applier, ApplyMethod, DecidedApplier } from "../../model/snapshot.ts";

/**
 * If at least this fraction of nearby objects have the same applier, that applier is assumed for the remaining objects
 * too.
 */
export const clearMajorityShare = 0.8;

/** Whether the applier follows only from Helm's annotations, added by hand. It then says nothing of others. */
export function isAdoptedByHand({ confidence }: DecidedApplier): boolean {
  return findGuess(confidence.method) === "adopted";
}

/** Counts the appliers of a folder's objects, as a fallback for objects whose applier cannot be inferred. */
export function createFolderApplierTally(): FolderApplierTally {
  const talliesByApplier = new Map<string, Pick<MajorityApplier, "manager" | "with" | "agreeing">>();
  let totalVoteCount = 0;

  function adjustTally(applier: Applier, delta: number): void {
    if (!applier.decided || isAdoptedByHand(applier)) return;
    const { manager, with: method } = applier;
    const applierKey = `${manager} ${method}`;
    const agreeing = (talliesByApplier.get(applierKey)?.agreeing ?? 0) + delta;
    if (agreeing === 0) talliesByApplier.delete(applierKey);
    else talliesByApplier.set(applierKey, { manager, with: method, agreeing });
    totalVoteCount += delta;
  }

  return {
    add: (applier) => adjustTally(applier, 1),
    remove: (applier) => adjustTally(applier, -1),
    getMajority() {
      const majorityApplier = [...talliesByApplier.values()].find(({ agreeing }) => agreeing / totalVoteCount > 0.5);
      return (
        majorityApplier && {
          ...majorityApplier,
          totalObjectCount: totalVoteCount,
          isClearMajority: totalVoteCount >= 3 && majorityApplier.agreeing / totalVoteCount >= clearMajorityShare,
        }
      );
    },
  };
}

/** A tally of the appliers inferred for a folder's objects. Its cost does not grow with the number of objects. */
export interface FolderApplierTally {
  add(applier: Applier): void;
  remove(applier: Applier): void;
  /** The applier of more than half of the counted objects, if there is one. */
  getMajority(): MajorityApplier | undefined;
}

/** The applier that most objects of a folder have. */
export interface MajorityApplier {
  readonly manager: string;
  readonly with: ApplyMethod;
  readonly agreeing: number;
  readonly totalObjectCount: number;
  /**
   * True with at least three votes and 80% agreement. The vote is then used if an object's managedFields are
   * inconclusive.
   */
  readonly isClearMajority: boolean;
}
