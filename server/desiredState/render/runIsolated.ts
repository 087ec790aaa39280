/**
 * Runs the user's kubectl or helm on copies in a private folder, without credentials or network, within limits of time,
 * memory and output.
 */
import { readdir } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { createSemaphore } from "../../io/async/public.ts";
import {
  createFailedStartResult,
  getErrorCode,
  hasSucceeded,
  type ProgramOptions,
  type ProgramResult,
  runProgram,
  type Tool,
  type ToolSearchOptions,
  withTemporaryFolder,
  writeFiles,
} from "../../io/files/public.ts";
import { createIsolatedEnvironment, createWrapperEnvironment } from "./isolatedEnvironment.ts";

export interface IsolationOptions extends Pick<ToolSearchOptions, "roots" | "env">, Pick<ProgramOptions, "signal"> {
  readonly maxMs?: number;
}

type RunOptions = Pick<IsolationOptions, "signal" | "maxMs"> & Pick<ProgramOptions, "input">;

const defaultTimeoutMs = 60_000;
const maxOutputBytes = 64 * 1024 * 1024;
/** The virtual memory limit of kubectl and helm. It is generous because Go programs reserve far more than they use. */
const maxMemoryKiB = 3 * 1024 * 1024;
/** The CPU time limit of kubectl and helm. Unlike wall-clock time, CPU time does not depend on machine load. */
const maxCpuSeconds = 10;
/** Helm names the failing template at the start of its error, after its warnings. Go names a crash before its stack. */
const stderrStartLength = 64 * 1024;

/** Limits the number of concurrent kustomize and Helm processes, counted together. */
const processSlots = createSemaphore(os.availableParallelism());
/**
 * Limits the number of temporary folders in use at once, so that a whole monorepo is not copied at the same time. The
 * limit is higher than that on processes, so that inputs can be copied while other renders run.
 */
const folderSlots = createSemaphore(4 * os.availableParallelism());
/**
 * Whether a tool is a wrapper that cannot start without the user's PATH or home folder. Probed if it fails before
 * it has ever succeeded.
 */
const isWrapperByTool = new WeakMap<Tool, Promise<boolean>>();

/** Runs `work` in a temporary folder with these files. Calls must not nest. */
export async function withPrivateFolder<T>(
  files: ReadonlyMap<string, string | Buffer>,
  work: (folder: string) => Promise<T>,
): Promise<T | { readonly unusable: string }> {
  try {
    return await folderSlots.run(() =>
      withTemporaryFolder((folder) => writeFiles(files, folder).then(() => work(folder))),
    );
  } catch (error) {
    return { unusable: `the folder for temporary files cannot be used (${getErrorCode(error)})` };
  }
}

/**
 * Runs a tool in `folder` once a process slot is free. If the signal aborts, the result's `failureCode` is `ABORT_ERR`.
 */
export async function runIsolated(
  tool: Tool,
  args: readonly string[],
  folder: string,
  options: RunOptions = {},
): Promise<ProgramResult> {
  const releaseSlot = await processSlots.acquire(options.signal);
  if (releaseSlot === undefined) return createFailedStartResult("ABORT_ERR");
  try {
    if (!(await isWrapperByTool.get(tool))) {
      const result = await runWithLimits(tool, args, folder, createIsolatedEnvironment(folder), options);
      if (hasSucceeded(result)) isWrapperByTool.set(tool, Promise.resolve(false));
      if (result.exitCode === 0 || result.failureCode !== undefined) return result;
      if (!isWrapperByTool.has(tool)) isWrapperByTool.set(tool, detectWrapperScript(tool));
      if (!(await isWrapperByTool.get(tool))) return result;
    }
    // A wrapper may call a version manager, which would obey configuration copied from the workspace.
    if (
      (await readdir(folder)).some((name) => /^\.(?:tool-versions|prototools|config)$|^\.?(?:mise|aqua)\b/i.test(name))
    )
      return createFailedStartResult("EPERM");
    return await runWithLimits(tool, args, folder, createWrapperEnvironment(folder, tool.env), options);
  } finally {
    releaseSlot();
  }
}

/**
 * Whether the tool's `version` command fails in the isolated environment. It uses no workspace input, so a failing
 * render cannot get the less restricted wrapper environment.
 */
function detectWrapperScript(tool: Tool): Promise<boolean> {
  const args = tool.name === "kubectl" ? ["version", "--client"] : ["version"];
  return withTemporaryFolder(async (folder) => {
    const result = await runWithLimits(tool, args, folder, createIsolatedEnvironment(folder), {});
    return result.failureCode === undefined && !hasSucceeded(result);
  });
}

function runWithLimits(
  tool: Tool,
  args: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv,
  options: RunOptions,
): Promise<ProgramResult> {
  const { maxMs = defaultTimeoutMs, signal, input } = options;
  return runProgram(...addResourceLimits(tool.path, args), {
    cwd,
    env,
    maxMs,
    maxBytes: maxOutputBytes,
    stderrStartLength,
    signal,
    input,
  });
}

/**
 * Limits CPU time and memory through the shell, since a few template lines can use any amount. macOS has no memory
 * limit.
 */
function addResourceLimits(program: string, args: readonly string[]): [string, readonly string[]] {
  if (process.platform === "win32") return [program, args];
  const memoryLimitCommand = process.platform === "linux" ? `ulimit -v ${maxMemoryKiB} && ` : "";
  return ["/bin/sh", ["-c", `${memoryLimitCommand}ulimit -t ${maxCpuSeconds} && exec "$0" "$@"`, program, ...args]];
}

export interface UnfinishedRun {
  /** Worded to follow the program's name. */
  readonly reason: string;
  /** Whether one of our own limits stopped the program. The user's real command has none of them. */
  readonly isAtLimit: boolean;
}

/** Says why a program did not finish; undefined if it did, with whatever exit code. */
export function findUnfinishedRun(result: ProgramResult, maxMs: number = defaultTimeoutMs): UnfinishedRun | undefined {
  const limit = findReachedLimit(result, maxMs);
  if (limit !== undefined) return { reason: `was stopped at this check's limit of ${limit}`, isAtLimit: true };
  const { failureCode } = result;
  // Go ignores SIGXCPU, so our CPU limit ends it with the same signal as the system's out-of-memory killer.
  if (failureCode === "SIGKILL")
    return {
      reason: `was stopped by the system, or at this check's limit of ${maxCpuSeconds} s of CPU`,
      isAtLimit: true,
    };
  return failureCode === undefined
    ? undefined
    : { reason: `did not run to its end (${failureCode})`, isAtLimit: false };
}

/** How Go's runtime ends when it gets no memory for its heap or for a thread. */
const outOfMemoryPattern =
  /^(?:fatal error|runtime(?:\/cgo)?): .{0,40}(?:out of memory|cannot allocate|pthread_create failed)/m;

function findReachedLimit({ failureCode, exitCode, stderr }: ProgramResult, maxMs: number): string | undefined {
  if (failureCode === "ETIMEDOUT") return `${maxMs / 1000} s`;
  if (failureCode === "EFBIG") return `${maxOutputBytes / 2 ** 20} MiB of output`;
  if (failureCode === "SIGXCPU") return `${maxCpuSeconds} s of CPU`;
  // A chart's `fail` can print the same words, but Helm then exits with 1.
  const hasCrashed = process.platform === "linux" && exitCode !== 0 && exitCode !== 1;
  return hasCrashed && outOfMemoryPattern.test(stderr) ? `${maxMemoryKiB / 2 ** 20} GiB of memory` : undefined;
}

/**
 * Describes a tool's error from the last line of its stderr, which has the root cause. Paths of the temporary folder
 * are removed.
 */
export function describeLastStderrLine(stderr: string): string {
  // kubectl's logger closes an error of several lines with a line that has only ">".
  const lastLine =
    stderr
      .split("\n")
      .findLast((line) => !["", ">"].includes(line.trim()))
      ?.trim() ?? "";
  if (lastLine === "") return "said nothing";
  const fullReason = lastLine.replace(/^error: |^.*"command failed" err=/i, "");
  // Truncate at a word boundary, because secret masking recognizes only whole words.
  const reason = fullReason.length > 300 ? fullReason.slice(-300).replace(/^\S*\s?/, "") : fullReason;
  return `says: ${reason.replaceAll(`${os.tmpdir()}${path.sep}`, "").replace(/field-ownership-\w{6}[\\/]/g, "")}`;
}
