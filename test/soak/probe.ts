/**
 * Loaded into the language server's process first: reports uncaught errors and, when asked, the memory in use after
 * garbage collection.
 */
import { collectGarbage } from "../support/collectGarbage.ts";

/** What the probe sends to the process that started it. */
export type ProbeMessage =
  { readonly uncaught: string } | { readonly heapBytes: number; readonly residentBytes: number };

const tell = (message: ProbeMessage): void => void process.send?.(message);
const uncaught = (error: unknown): void =>
  tell({ uncaught: error instanceof Error ? (error.stack ?? error.message) : String(error) });
process.on("unhandledRejection", uncaught);
process.on("uncaughtException", uncaught);

process.on("message", () => {
  collectGarbage();
  // Finalizers have run by now, so a second collection frees what they released.
  setImmediate(() => {
    collectGarbage();
    const { heapUsed, external, rss } = process.memoryUsage();
    tell({ heapBytes: heapUsed + external, residentBytes: rss });
  });
});
// This channel must not keep the server running when the editor ends it.
process.channel?.unref();
