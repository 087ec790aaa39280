/**
 * Keeps V8's heap small in a long run. A short run stays small anyway, and would only be slowed down by more
 * collections.
 */
import { setFlagsFromString } from "node:v8";

const shortRunMs = 2_000;

/** By default, V8 lets the heap grow to four times its live size before it collects. */
export function limitHeapGrowth(): void {
  setFlagsFromString("--heap-growing-percent=50");
}

export function limitHeapOfLongRun(): void {
  setTimeout(limitHeapGrowth, shortRunMs).unref();
}
