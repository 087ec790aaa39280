/** Keeps V8 from spending more time on optimizing code than a run of a few seconds gets back. */
import { setFlagsFromString } from "node:v8";

const shortRunMs = 4_000;

/**
 * Earlier versions than that of Node 24 lack the cheaper compiler that fills the gap, and a later one may complain about the flag on
 * stderr.
 */
const hasDelayFlag = process.versions.v8.startsWith("13.");

export function delayOptimizingCompiler(): void {
  if (!hasDelayFlag) return;
  setFlagsFromString("--invocation-count-for-turbofan=30000");
  setTimeout(resumeOptimizingCompiler, shortRunMs).unref();
  // The code cache is saved at exit, and only under the flags that Node starts with.
  process.prependOnceListener("exit", resumeOptimizingCompiler);
}

/** For a run that turns out to be long. */
export function resumeOptimizingCompiler(): void {
  if (hasDelayFlag) setFlagsFromString("--invocation-count-for-turbofan=10000");
}
