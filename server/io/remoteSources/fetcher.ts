/** Types, limits and helpers shared by the chart, Git and file fetchers. */

import { createHash } from "node:crypto";
import { mebibyte } from "../../../shared/inputLimits.ts";
import { type ProgramOptions, type ProgramResult, runProgram } from "../files/programs/runProgram.ts";
import type { ArchiveLimits } from "./archive.ts";
import { FetchError, networkAdvice, vendorSourceAdvice } from "./fetchError.ts";
import type { FetchPolicy } from "./policy.ts";

export interface FetchLimits {
  readonly chart: ArchiveLimits;
  readonly git: ArchiveLimits;
  readonly maxFileBytes: number;
  readonly maxCacheBytes: number;
  /** The timeout of one download. */
  readonly maxMs: number;
}

export const defaultFetchLimits: FetchLimits = {
  chart: { maxBytes: 100 * mebibyte, maxFiles: 10_000 },
  git: { maxBytes: 512 * mebibyte, maxFiles: 50_000 },
  maxFileBytes: 32 * mebibyte,
  maxCacheBytes: 2048 * mebibyte,
  maxMs: 180_000,
};

export interface FetchContext {
  /** An empty folder for the fetcher's own use. */
  readonly scratch: string;
  /** The folder that becomes the cache entry. */
  readonly destination: string;
  /** The workspace's root folders. Programs inside them are never run. */
  readonly roots: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly policy: FetchPolicy;
  readonly limits: FetchLimits;
  readonly signal: AbortSignal;
  /**
   * Set for the chart that a command names, which is then pulled as that command would: with these flags, and each time.
   * They may hold a login.
   */
  readonly pullFlags?: readonly string[] | undefined;
  /** Called with each other host that the download is redirected to, before consent for it is checked. */
  readonly onRedirect?: (host: string) => void;
}

/** What a fetcher wrote into its destination. */
export interface FetchResult {
  /** The name of the fetched file or folder. */
  readonly name: string;
  /** A hash that identifies the content. */
  readonly digest: string;
  /** The version, the commit, or the tag that a range selected. */
  readonly resolved: string;
  readonly bytes: number;
}

export const readOnlyFileMode = 0o444;

/** Estimates the disk usage of files with these sizes, counting at least one 4 KiB block for each. */
export function sumDiskUsage(sizes: readonly number[]): number {
  return sizes.reduce((sum, size) => sum + Math.max(size, 4096), 0);
}

export function createTooLargeError(maxBytes: number): FetchError {
  return new FetchError(`it is larger than ${Math.ceil(maxBytes / mebibyte)} MiB`, vendorSourceAdvice);
}

/**
 * Neither helm nor git limits a download, so the shell caps each file (1 GiB at most) and, where it can, the heap (2
 * GiB).
 */
const ulimitScript = 'ulimit -f 1048576 2>/dev/null; ulimit -d 2097152 2>/dev/null; exec "$0" "$@"';

/**
 * Runs helm or git in the scratch folder. Throws a `FetchError` if it can't start, is killed or exceeds a limit, but
 * not for a non-zero exit code.
 */
export async function runFetchProgram(
  program: string,
  args: readonly string[],
  { scratch, limits, signal }: Pick<FetchContext, "scratch" | "limits" | "signal">,
  options: Pick<ProgramOptions, "env" | "input"> & { readonly maxBytes?: number },
): Promise<ProgramResult> {
  const runOptions = { cwd: scratch, maxMs: limits.maxMs, maxBytes: 32 * mebibyte, signal, ...options };
  const result = await (process.platform === "win32"
    ? runProgram(program, args, runOptions)
    : runProgram("/bin/sh", ["-c", ulimitScript, program, ...args], runOptions));
  if (result.failureCode === undefined) return result;
  if (result.failureCode === "ETIMEDOUT")
    throw new FetchError(`the download did not finish within ${limits.maxMs / 1000} s`, networkAdvice);
  if (result.failureCode === "EFBIG" || result.failureCode === "SIGXFSZ")
    throw new FetchError("it is too large", vendorSourceAdvice);
  throw new FetchError(`${program} did not finish (${result.failureCode})`, "Try again");
}

export function sha256(content: string | Buffer): string {
  return createHash("sha256").update(content).digest("hex");
}

/** A file name that is safe on every platform, from the last segment of an address. */
export function toSafeFileName({ pathname }: URL): string {
  return /^\w[\w.-]{0,99}$/.exec(pathname.split("/").at(-1) ?? "")?.[0].replace(/\.git$/, "") ?? "source";
}
