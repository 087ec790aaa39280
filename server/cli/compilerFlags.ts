/** Keeps V8 from spending more time on optimizing code than a run of a few seconds gets back. */
import { setFlagsFromString } from "node:v8";

/** Only for Node 24. Earlier versions lack the cheaper compiler that fills the gap, and V8 complains on stderr about a flag that it has dropped. */
export function delayOptimizingCompiler(): void {
  if (!process.versions.v8.startsWith("13.")) return;
  setFlagsFromString("--invocation-count-for-turbofan=30000");
  // The code cache is saved at exit, and only under the flags that Node starts with.
  process.prependOnceListener("exit", () => setFlagsFromString("--invocation-count-for-turbofan=10000"));
}
