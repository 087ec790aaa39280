/** Lets the base and the head of a change run Helm only once where it would get the same files and arguments. */
import { createHash } from "node:crypto";
import { raceAbort } from "../../../io/async/public.ts";
import { LRUCache } from "../../../io/caching/lruCache.ts";
import { hasSucceeded, type ProgramResult } from "../../../io/files/public.ts";

/** Everything that a run of Helm gets. */
export interface HelmCommand {
  readonly program: string;
  readonly args: readonly string[];
  readonly stdinText: string | undefined;
  readonly files: ReadonlyMap<string, string | Buffer>;
}

type RunResult = ProgramResult | { readonly unusable: string };

/**
 * Caches the result of each run of Helm by the digest of its command. The promise resolves to undefined if the run
 * failed.
 */
export type SharedHelmRuns = LRUCache<string, Promise<ProgramResult | undefined>>;

/** A larger output is not cached. It is shared only with the callers that already wait for it. */
const maxKeptOutputBytes = 256 * 1024;

export function createSharedHelmRuns(): SharedHelmRuns {
  return new LRUCache({ max: 64 });
}

/**
 * Returns the result of an earlier identical run, or else runs Helm. A failure is not shared, since it may come from
 * another caller's abort or time limit.
 */
export async function reuseOrRun(
  runs: SharedHelmRuns,
  command: HelmCommand,
  run: () => Promise<RunResult>,
  signal: AbortSignal | undefined,
): Promise<RunResult> {
  const digest = hashCommand(command);
  const earlierResult = runs.get(digest);
  if (earlierResult !== undefined) {
    const reusedResult = await (signal === undefined ? earlierResult : raceAbort(earlierResult, signal));
    return reusedResult ?? run();
  }
  const ownResult = run();
  const success = ownResult.then(
    (result) => ("output" in result && hasSucceeded(result) ? result : undefined),
    () => undefined,
  );
  runs.set(digest, success);
  const output = (await success)?.output;
  if (output === undefined || output.length > maxKeptOutputBytes) runs.delete(digest);
  return ownResult;
}

function hashCommand({ program, args, stdinText, files }: HelmCommand): string {
  const hash = createHash("sha256").update(JSON.stringify([program, args, stdinText]));
  for (const [name, content] of files) hash.update(JSON.stringify([name, Buffer.byteLength(content)])).update(content);
  return hash.digest("base64");
}
