/** Exponential backoff after failures. */
export interface Backoff {
  /** The remaining delay in whole ms; 0 if there is none. */
  remainingMs(): number;
  /** Records a failure and returns the delay, at least `leastMs`. Failures during a delay do not count again. */
  recordFailure(leastMs?: number): number;
  /** Resets the backoff after a success or a retry by the user. */
  reset(): void;
}

export function createBackoff(firstMs: number, maxMs: number): Backoff {
  let failures = 0;
  let until = 0;
  const remainingMs = (): number => Math.ceil(Math.max(0, until - performance.now()));
  return {
    remainingMs,
    recordFailure(leastMs = 0) {
      if (remainingMs() === 0) failures++;
      const ms = computeBackoffMs(failures - 1, firstMs, maxMs);
      until = Math.max(until, performance.now() + Math.max(leastMs, ms));
      return remainingMs();
    },
    reset() {
      failures = 0;
      until = 0;
    },
  };
}

/** The delay after consecutive failures: exponential, with jitter so that clients don't retry in lockstep. */
export function computeBackoffMs(failures: number, firstMs = 1_000, maxMs = 30_000): number {
  return Math.min(maxMs, firstMs * 2 ** failures) * (0.5 + Math.random() / 2);
}
