/** Limits concurrency. Waiters are served in FIFO order. */
export interface Semaphore {
  /** Acquires a slot and resolves to its release function, or to undefined if `signal` aborts first. */
  take(signal?: AbortSignal): Promise<(() => void) | undefined>;
  /** Runs `work` while holding a slot. */
  run<T>(work: () => Promise<T>): Promise<T>;
}

export function createSemaphore(max: number): Semaphore {
  const waiting = new Set<() => void>();
  let running = 0;

  function end(): void {
    running--;
    const [next] = waiting;
    next?.();
  }

  function take(signal?: AbortSignal): Promise<(() => void) | undefined> {
    return new Promise((resolve) => {
      const leave = (): void => {
        waiting.delete(start);
        resolve(undefined);
      };
      const start = (): void => {
        waiting.delete(start);
        signal?.removeEventListener("abort", leave);
        running++;
        resolve(end);
      };
      if (signal?.aborted) return leave();
      if (running < max) return start();
      waiting.add(start);
      signal?.addEventListener("abort", leave, { once: true });
    });
  }

  return {
    take,
    async run(work) {
      const done = await take();
      try {
        return await work();
      } finally {
        done?.();
      }
    },
  };
}
