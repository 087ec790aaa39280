/** The majority applier of a folder: the fallback for objects whose managedFields name none. */
import type { Applier, ApplyWith } from "./snapshot.ts";

/** Counts who applies the objects of a folder, for those that don't tell by themselves. */
export function createFolderVotes(): FolderVotes {
  const opinions = new Map<string, Pick<Vote, "manager" | "with" | "agreeing">>();
  let decided = 0;

  function count(applier: Applier, by: number): void {
    if (!applier.decided || applier.isMethodAssumed) return;
    const { manager, with: way } = applier;
    const id = `${manager} ${way}`;
    const agreeing = (opinions.get(id)?.agreeing ?? 0) + by;
    if (agreeing === 0) opinions.delete(id);
    else opinions.set(id, { manager, with: way, agreeing });
    decided += by;
  }

  return {
    add: (applier) => count(applier, 1),
    remove: (applier) => count(applier, -1),
    result() {
      const winner = [...opinions.values()].find(({ agreeing }) => agreeing / decided > 0.5);
      return winner && { ...winner, of: decided, isClear: decided >= 3 && winner.agreeing / decided >= 0.8 };
    },
  };
}

/** What the objects of a folder say, each inferred on its own. Counting costs the same however many there are. */
export interface FolderVotes {
  add(applier: Applier): void;
  remove(applier: Applier): void;
  /** What most say. */
  result(): Vote | undefined;
}

/** The applier that most objects of a folder have. */
export interface Vote {
  readonly manager: string;
  readonly with: ApplyWith;
  readonly agreeing: number;
  readonly of: number;
  /** At least three decide, and four fifths of them agree: that counts where the object's own record does not tell. */
  readonly isClear: boolean;
}
