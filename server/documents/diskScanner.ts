/** Looks at the disk one at a time: asked for while one is under way, another follows it, since what changed may lie behind it. */
export interface DiskScanner {
  /** Looks now, or once more: at these files, or at all. */
  look(changed?: readonly string[]): void;
  /** Until no look is under way. */
  done(): Promise<void>;
  /** The same, but no longer than a disk takes that works: answers must not hang with it. What it tells later is a change. */
  soon(maxMs: number): Promise<void>;
}

/** `refresh`: reads what may have changed, these files or all. */
export function createDiskScanner(refresh: (changed?: readonly string[]) => Promise<void>): DiskScanner {
  let looking: Promise<void> | undefined;
  let late: Promise<void> | undefined;
  let again = false;
  let outdated: readonly string[] | undefined = [];

  async function lookUntilDone(): Promise<void> {
    do {
      again = false;
      const these = outdated;
      outdated = [];
      await refresh(these);
    } while (again);
    looking = undefined;
    late = undefined;
  }

  return {
    look(changed) {
      again = true;
      outdated = changed && outdated && [...outdated, ...changed];
      looking ??= lookUntilDone();
    },
    done: async () => looking,
    async soon(maxMs) {
      late ??= looking && new Promise((resolve) => void setTimeout(resolve, maxMs).unref());
      await Promise.race([looking, late]);
    },
  };
}
