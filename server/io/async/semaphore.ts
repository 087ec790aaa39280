/** Limits concurrency. Waiters are served in FIFO order. */
export interface Semaphore {
  /** Acquires a slot and resolves to its release function, or to undefined if `signal` aborts first. */
  acquire(signal?: AbortSignal): Promise<(() => void) | undefined>;
  /** Runs `work` while holding a slot. */
  run<T>(work: () => Promise<T>): Promise<T>;
}

export function createSemaphore(maxSlots: number): Semaphore {
  const waiters = new Set<() => void>();
  let usedSlotCount = 0;

  function release(): void {
    usedSlotCount--;
    const [nextWaiter] = waiters;
    nextWaiter?.();
  }

  function acquire(signal?: AbortSignal): Promise<(() => void) | undefined> {
    return new Promise((resolve) => {
      const onAbort = (): void => {
        waiters.delete(takeSlot);
        resolve(undefined);
      };
      const takeSlot = (): void => {
        waiters.delete(takeSlot);
        signal?.removeEventListener("abort", onAbort);
        usedSlotCount++;
        resolve(release);
      };
      if (signal?.aborted) return onAbort();
      if (usedSlotCount < maxSlots) return takeSlot();
      waiters.add(takeSlot);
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
