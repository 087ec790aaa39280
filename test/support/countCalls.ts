/** Counts work instead of timing it, so that a busy machine cannot fail a test of speed. */
import { Session } from "node:inspector/promises";

/** How often the functions of this name are called while `action` runs. */
export async function countCalls(name: string, action: () => Promise<unknown>): Promise<number> {
  const session = new Session();
  session.connect();
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.startPreciseCoverage", { callCount: true });
    await session.post("Profiler.takePreciseCoverage");
    await action();
    const { result } = await session.post("Profiler.takePreciseCoverage");
    return result
      .flatMap(({ functions }) => functions)
      .reduce((sum, { functionName, ranges }) => sum + (functionName === name ? (ranges[0]?.count ?? 0) : 0), 0);
  } finally {
    session.disconnect();
  }
}
