/**
 * Resolves to the promise's result, or to undefined as soon as `signal` aborts. The underlying work is not cancelled.
 */
export function raceAbort<T>(promise: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => resolve(undefined);
    if (signal.aborted) onAbort();
    signal.addEventListener("abort", onAbort, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener("abort", onAbort));
  });
}

/** Resolves when `promise` resolves, the signal aborts, or `timeoutMs` elapses. */
export function waitAtMost(timeoutMs: number, signal: AbortSignal, promise?: Promise<void>): Promise<void> {
  return new Promise((resolve) => {
    const stopWaiting = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", stopWaiting);
      resolve();
    };
    const timer = setTimeout(stopWaiting, timeoutMs);
    signal.addEventListener("abort", stopWaiting);
    void promise?.then(stopWaiting);
  });
}
