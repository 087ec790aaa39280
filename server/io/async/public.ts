/** What other groups may use of this folder: limits on concurrency, retries and cancellation. */

export { computeBackoffMs } from "./backoff.ts";
export { createDeadline } from "./deadline.ts";
export { mapConcurrently } from "./mapConcurrently.ts";
export { raceAbort, waitAtMost } from "./orAborted.ts";
export { createSemaphore } from "./semaphore.ts";
