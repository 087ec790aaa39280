/** Limits concurrency. Waiters are served in FIFO order. */
export interface Semaphore {
  /** Acquires a slot and resolves to its release function, or to undefined if `signal` aborts first. */
  acquire(signal?: AbortSignal): Promise<(() => void) | undefined>;
  /** Runs `work` while holding a slot. */
  run<T>(work: () => Promise<T>): Promise<T>;
}

export function createSemaphore(max: number): Semaphore {
  const waiting = new Set<() => void>();
  let running = 0;

  function release(): void {
    running--;
    const [next] = waiting;
    next?.();
  }

  function acquire(signal?: AbortSignal): Promise<(() => void) | undefined> {
    return new Promise((resolve) => {
      const onAbort = (): void => {
        waiting.delete(start);
        resolve(undefined);
      };
      const start = (): void => {
        waiting.delete(start);
        signal?.removeEventListener("abort", onAbort);
        running++;
        resolve(release);
      };
      if (signal?.aborted) return onAbort();
      if (running < max) return start();
      waiting.add(start);
      signal?.addEventListener("abort", onAbort, { once: true });
    });
  }

  return {
    acquire,
    async run(work) {
      const releaseSlot = await acquire();
      try {
        return await work();
      } finally {
        releaseSlot?.();
      }
    },
  };
}
