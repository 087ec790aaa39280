/** Runs the user's kubectl or helm on copies in a private folder, without credentials or network, within limits of time, memory and output. */
import { readdir } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { createSemaphore } from "../common/semaphore.ts";
import type { Tool, ToolSearch } from "../files/findTool.ts";
import { getErrorCode } from "../files/regularFile.ts";
import { hasSucceeded, notStarted, type ProgramEnd, type ProgramRun, runProgram } from "../files/runProgram.ts";
import { withTemporaryFolder, writeFiles } from "../files/temporaryFolder.ts";
import { createIsolatedEnvironment, createWrapperEnvironment } from "./isolatedEnvironment.ts";

export interface IsolationOptions extends Pick<ToolSearch, "roots" | "env">, Pick<ProgramRun, "signal"> {
  readonly maxMs?: number;
}

interface RunOptions extends Pick<ProgramRun, "signal" | "input"> {
  readonly maxMs?: number | undefined;
}

const defaultMaxMs = 60_000;
const maxBytes = 64 * 1024 * 1024;
/** The memory limit in KiB. It is generous because Go reserves far more than it uses. */
const maxMemory = 3 * 1024 * 1024;
/** The limit is on CPU time, which does not depend on machine load. */
const maxSeconds = 10;

/** One limit for kustomize and Helm together. */
const processSlots = createSemaphore(os.availableParallelism());
/** The next renders' copies are written while others run, but not those of a whole monorepo. */
const folderSlots = createSemaphore(4 * os.availableParallelism());
/** Whether a tool is a wrapper that cannot start without the user's PATH or home folder. Probed after its first failure. */
const wrappers = new WeakMap<Tool, Promise<boolean>>();

/** Runs `work` in a temporary folder with these files. Calls must not nest. */
export async function withPrivateFolder<T>(
  files: ReadonlyMap<string, string | Buffer>,
  work: (folder: string) => Promise<T>,
): Promise<T | { readonly unusable: string }> {
  try {
    return await folderSlots.run(() => withTemporaryFolder((folder) => writeFiles(files, folder).then(() => work(folder))));
  } catch (error) {
    return { unusable: `the folder for temporary files cannot be used (${getErrorCode(error)})` };
  }
}

/** Waits for a free core first. After an abort the result's `failure` is `ABORT_ERR`. */
export async function runIsolated(tool: Tool, args: readonly string[], folder: string, options: RunOptions = {}): Promise<ProgramEnd> {
  const release = await processSlots.acquire(options.signal);
  if (release === undefined) return notStarted("ABORT_ERR");
  try {
    if (!(await wrappers.get(tool))) {
      const result = await runLimited(tool, args, folder, createIsolatedEnvironment(folder), options);
      if (result.exitCode === 0 || result.failure !== undefined) return result;
      if (!wrappers.has(tool)) wrappers.set(tool, probeWrapper(tool));
      if (!(await wrappers.get(tool))) return result;
    }
    // A wrapper may call a version manager, which would obey configuration copied from the workspace.
    if ((await readdir(folder)).some((name) => /^\.(?:tool-versions|prototools|config)$|^\.?(?:mise|aqua)\b/i.test(name)))
      return notStarted("EPERM");
    return await runLimited(tool, args, folder, createWrapperEnvironment(folder, tool.env), options);
  } finally {
    release();
  }
}

/** The probe has no input from the workspace, so a failing render cannot earn itself the wider environment. */
function probeWrapper(tool: Tool): Promise<boolean> {
  const args = tool.name === "kubectl" ? ["version", "--client"] : ["version"];
  return withTemporaryFolder(async (folder) => {
    const result = await runLimited(tool, args, folder, createIsolatedEnvironment(folder), {});
    return result.failure === undefined && !hasSucceeded(result);
  });
}

function runLimited(tool: Tool, args: readonly string[], cwd: string, env: NodeJS.ProcessEnv, options: RunOptions): Promise<ProgramEnd> {
  const { maxMs = defaultMaxMs, signal, input } = options;
  return runProgram(...addResourceLimits(tool.path, args), { cwd, env, maxMs, maxBytes, signal, input });
}

/** Limits CPU time and memory through the shell, since a few template lines can use any amount. macOS has no memory limit. */
function addResourceLimits(program: string, args: readonly string[]): [string, readonly string[]] {
  if (process.platform === "win32") return [program, args];
  const memory = process.platform === "linux" ? `ulimit -v ${maxMemory} && ` : "";
  return ["/bin/sh", ["-c", `${memory}ulimit -t ${maxSeconds} && exec "$0" "$@"`, program, ...args]];
}

/** Describes why a program did not finish; undefined if it did. */
export function describeProgramFailure(failure: string | undefined, maxMs: number = defaultMaxMs): string | undefined {
  if (failure === undefined) return undefined;
  if (failure === "ETIMEDOUT") return `did not end within ${maxMs / 1000} s`;
  return failure === "EFBIG" ? "printed more than 64 MiB" : `did not run to its end (${failure})`;
}

/** The innermost reason, which such programs print last. Paths of the private folder are removed. */
export function describeLastError(stderr: string): string {
  const line =
    stderr
      .trim()
      .split("\n")
      .findLast((one) => one.trim() !== "") ?? "";
  if (line === "") return "said nothing";
  const full = line.replace(/^error: |^.*"command failed" err=/i, "");
  // Whole words only, since a secret is recognized by them.
  const reason = full.length > 300 ? full.slice(-300).replace(/^\S*\s?/, "") : full;
  return `says: ${reason.replaceAll(`${os.tmpdir()}${path.sep}`, "").replace(/field-ownership-\w{6}[\\/]/g, "")}`;
}
