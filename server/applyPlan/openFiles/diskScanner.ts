/** Serializes disk scans. A request during a scan queues another, since the running scan may have missed the change. */
export interface DiskScanner {
  /** Starts or queues a scan of the given files, or of all files. */
  scan(changedFiles?: readonly string[]): void;
  /** Like `scan([])`, but marked as a background scan. Used for a render that typing triggered. */
  scanInBackground(): void;
  /** Resolves when no scan is running. */
  whenIdle(): Promise<void>;
  /** Like `whenIdle`, with a timeout so that a hung disk cannot block queries. Late results arrive as changes. */
  whenIdleOrTimeout(maxMs: number): Promise<void>;
  /** Whether the running scans were all started by `scanInBackground`. */
  isInBackground(): boolean;
}

/** Creates a scanner around `refresh`, which rereads the given files, or all files if none are given. */
export function createDiskScanner(refresh: (changedFiles?: readonly string[]) => Promise<void>): DiskScanner {
  let runningScan: Promise<void> | undefined;
  let idleTimeout: Promise<void> | undefined;
  let needsRescan = false;
  let isInForeground = false;
  let filesToRescan: readonly string[] | undefined = [];

  async function scanUntilIdle(): Promise<void> {
    do {
      needsRescan = false;
      const batch = filesToRescan;
      filesToRescan = [];
      await refresh(batch);
    } while (needsRescan);
    runningScan = undefined;
    idleTimeout = undefined;
    isInForeground = false;
  }

  function queueScan(changedFiles: readonly string[] | undefined): void {
    needsRescan = true;
    filesToRescan = changedFiles && filesToRescan && [...filesToRescan, ...changedFiles];
    runningScan ??= scanUntilIdle();
  }

  return {
    scan(changedFiles) {
      isInForeground = true;
      queueScan(changedFiles);
    },
    scanInBackground: () => queueScan([]),
    isInBackground: () => !isInForeground,
    whenIdle: async () => runningScan,
    async whenIdleOrTimeout(maxMs) {
      idleTimeout ??= runningScan && new Promise((resolve) => void setTimeout(resolve, maxMs).unref());
      await Promise.race([runningScan, idleTimeout]);
    },
  };
}
