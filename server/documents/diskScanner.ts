/** Serializes disk scans. A request during a scan queues another, since the running scan may have missed the change. */
export interface DiskScanner {
  /** Starts or queues a scan of the given files, or of all files. */
  look(changed?: readonly string[]): void;
  /** Like `look([])`, for a render after typing. */
  lookInBackground(): void;
  /** Resolves when no scan is running. */
  done(): Promise<void>;
  /** Like `done`, with a timeout so that a hung disk cannot block queries. Late results arrive as changes. */
  soon(maxMs: number): Promise<void>;
  /** Whether the running scans were all started by `lookInBackground`. */
  isInBackground(): boolean;
}

/** `refresh` rereads the given files, or all files. */
export function createDiskScanner(refresh: (changed?: readonly string[]) => Promise<void>): DiskScanner {
  let looking: Promise<void> | undefined;
  let late: Promise<void> | undefined;
  let again = false;
  let isInForeground = false;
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
    isInForeground = false;
  }

  function queue(changed: readonly string[] | undefined): void {
    again = true;
    outdated = changed && outdated && [...outdated, ...changed];
    looking ??= lookUntilDone();
  }

  return {
    look(changed) {
      isInForeground = true;
      queue(changed);
    },
    lookInBackground: () => queue([]),
    isInBackground: () => !isInForeground,
    done: async () => looking,
    async soon(maxMs) {
      late ??= looking && new Promise((resolve) => void setTimeout(resolve, maxMs).unref());
      await Promise.race([looking, late]);
    },
  };
}
