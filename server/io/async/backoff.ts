/** Exponential backoff after failures. */
export interface Backoff {
  /** The remaining delay in whole ms; 0 if there is none. */
  remainingMs(): number;
  /** Records a failure and returns the delay, at least `minDelayMs`. Failures during a delay do not count again. */
  recordFailure(minDelayMs?: number): number;
  /** Resets the backoff after a success or a retry by the user. */
  reset(): void;
}

export function createBackoff(initialDelayMs: number, maxDelayMs: number): Backoff {
  let failureCount = 0;
  let retryAt = 0;
  const remainingMs = (): number => Math.ceil(Math.max(0, retryAt - performance.now()));
  return {
    remainingMs,
    recordFailure(minDelayMs = 0) {
      if (remainingMs() === 0) failureCount++;
      const delayMs = computeBackoffMs(failureCount - 1, initialDelayMs, maxDelayMs);
      retryAt = Math.max(retryAt, performance.now() + Math.max(minDelayMs, delayMs));
      return remainingMs();
    },
    reset() {
      failureCount = 0;
      retryAt = 0;
    },
  };
}

/** The delay after consecutive failures: exponential, with jitter so that clients don't retry in lockstep. */
export function computeBackoffMs(failureCount: number, initialDelayMs = 1_000, maxDelayMs = 30_000): number {
  return Math.min(maxDelayMs, initialDelayMs * 2 ** failureCount) * (0.5 + Math.random() / 2);
}
