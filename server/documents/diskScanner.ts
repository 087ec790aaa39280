/** Serializes disk scans. A request during a scan queues another, since the running scan may have missed the change. */
export interface DiskScanner {
  /** Starts or queues a scan of the given files, or of all files. */
  scan(changed?: readonly string[]): void;
  /** Like `scan([])`, for a render after typing. */
  scanInBackground(): void;
  /** Resolves when no scan is running. */
  whenIdle(): Promise<void>;
  /** Like `whenIdle`, with a timeout so that a hung disk cannot block queries. Late results arrive as changes. */
  whenIdleOrTimeout(maxMs: number): Promise<void>;
  /** Whether the running scans were all started by `scanInBackground`. */
  isInBackground(): boolean;
}

/** `refresh` rereads the given files, or all files. */
export function createDiskScanner(refresh: (changed?: readonly string[]) => Promise<void>): DiskScanner {
  let running: Promise<void> | undefined;
  let timeout: Promise<void> | undefined;
  let needsRescan = false;
  let isInForeground = false;
  let outdated: readonly string[] | undefined = [];

  async function scanUntilIdle(): Promise<void> {
    do {
      needsRescan = false;
      const batch = outdated;
      outdated = [];
      await refresh(batch);
    } while (needsRescan);
    running = undefined;
    timeout = undefined;
    isInForeground = false;
  }

  function queue(changed: readonly string[] | undefined): void {
    needsRescan = true;
    outdated = changed && outdated && [...outdated, ...changed];
    running ??= scanUntilIdle();
  }

  return {
    scan(changed) {
      isInForeground = true;
      queue(changed);
    },
    scanInBackground: () => queue([]),
    isInBackground: () => !isInForeground,
    whenIdle: async () => running,
    async whenIdleOrTimeout(maxMs) {
      timeout ??= running && new Promise((resolve) => void setTimeout(resolve, maxMs).unref());
      await Promise.race([running, timeout]);
    },
  };
}
