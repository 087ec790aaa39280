/** The majority applier of a folder: the fallback for objects whose managedFields name none. */
import type { Applier, ApplyWith } from "./snapshot.ts";

/** Counts the appliers of a folder's objects, as a fallback for objects whose applier cannot be inferred. */
export function createFolderVotes(): FolderVotes {
  const tallies = new Map<string, Pick<Vote, "manager" | "with" | "agreeing">>();
  let decided = 0;

  function count(applier: Applier, delta: number): void {
    if (!applier.decided || applier.isMethodAssumed) return;
    const { manager, with: method } = applier;
    const id = `${manager} ${method}`;
    const agreeing = (tallies.get(id)?.agreeing ?? 0) + delta;
    if (agreeing === 0) tallies.delete(id);
    else tallies.set(id, { manager, with: method, agreeing });
    decided += delta;
  }

  return {
    add: (applier) => count(applier, 1),
    remove: (applier) => count(applier, -1),
    result() {
      const winner = [...tallies.values()].find(({ agreeing }) => agreeing / decided > 0.5);
      return winner && { ...winner, total: decided, isClear: decided >= 3 && winner.agreeing / decided >= 0.8 };
    },
  };
}

/** A tally of the appliers inferred for a folder's objects. Its cost does not grow with the number of objects. */
export interface FolderVotes {
  add(applier: Applier): void;
  remove(applier: Applier): void;
  /** The most common applier. */
  result(): Vote | undefined;
}

/** The applier that most objects of a folder have. */
export interface Vote {
  readonly manager: string;
  readonly with: ApplyWith;
  readonly agreeing: number;
  readonly total: number;
  /** True with at least three votes and 80% agreement. The vote is then used if an object's managedFields are inconclusive. */
  readonly isClear: boolean;
}
