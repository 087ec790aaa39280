/** Keeps V8's heap small in a long run. A short run stays small anyway, and would only be slowed down by more collections. */
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";

const maxYoungBytes = 64 * 1024 * 1024;

let isHeapLarge = false;

/** For a run with thousands of files. */
export function limitHeapGrowth(): void {
  isHeapLarge = true;
  setFlagsFromString("--heap-growing-percent=30");
}

export function limitHeapOfLongRun(): void {
  // By default V8 lets the heap grow to four times its live size before collecting.
  setTimeout(() => isHeapLarge || setFlagsFromString("--heap-growing-percent=50"), 2_000).unref();
  // The young generation would grow to 130 MB, and its limit can be set only on Node's command line.
  const youngCheck = setInterval(() => {
    if (!getHeapSpaceStatistics().some(({ space_name: name, space_size: size }) => name === "new_space" && size >= maxYoungBytes)) return;
    setFlagsFromString("--semi-space-growth-factor=1");
    clearInterval(youngCheck);
  }, 50).unref();
  // The code cache is saved at exit, and only under the default flags.
  process.prependOnceListener("exit", () => setFlagsFromString("--heap-growing-percent=0 --semi-space-growth-factor=2"));
}
