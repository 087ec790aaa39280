/** Runs a program without a terminal, within limits of time and output. Stopping it also stops its descendants. */
import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn, spawnSync } from "node:child_process";
import { onExit } from "../common/exitHandlers.ts";
import { getErrorCode } from "./regularFile.ts";
import { findSystemProgram, toSpawnCommand } from "./spawnCommand.ts";

export interface ProgramRun {
  readonly cwd: string;
  readonly input?: string | Buffer | undefined;
  /** The complete environment. */
  readonly env: NodeJS.ProcessEnv;
  readonly maxMs: number;
  readonly maxBytes: number;
  readonly signal?: AbortSignal | undefined;
}

export interface ProgramEnd {
  readonly output: Buffer;
  /** The end of stderr. */
  readonly stderr: string;
  readonly exitCode: number | null;
  /** Why it did not finish: `ETIMEDOUT`, `EFBIG`, `ABORT_ERR`, a signal's name, or the error code of a failed start. */
  readonly failure: string | undefined;
}

/** How long to wait for the pipes after the exit. A descendant, such as a browser for a sign-in, may keep them open. */
const lingerMs = 1_000;

export async function runProgram(program: string, args: readonly string[], options: ProgramRun): Promise<ProgramEnd> {
  const { cwd, env, signal } = options;
  if (signal?.aborted) return notStarted("ABORT_ERR");
  try {
    const { file, args: spawnArgs, windowsVerbatimArguments } = toSpawnCommand(program, args);
    const detached = process.platform !== "win32";
    return await supervise(spawn(file, spawnArgs, { cwd, env, windowsHide: true, windowsVerbatimArguments, detached }), options);
  } catch (error) {
    return notStarted(getErrorCode(error));
  }
}

export function hasSucceeded({ exitCode, failure }: ProgramEnd): boolean {
  return exitCode === 0 && failure === undefined;
}

export function notStarted(failure: string): ProgramEnd {
  return { output: Buffer.alloc(0), stderr: "", exitCode: null, failure };
}

function supervise(child: ChildProcessWithoutNullStreams, { input, maxMs, maxBytes, signal }: ProgramRun): Promise<ProgramEnd> {
  return new Promise((resolve) => {
    const output: Buffer[] = [];
    let size = 0;
    let stderr = "";
    let failure: string | undefined;
    const stop = (reason: string): void => {
      failure ??= reason;
      killTree(child);
    };
    const abort = (): void => stop("ABORT_ERR");
    let timer = setTimeout(() => stop("ETIMEDOUT"), maxMs);
    const unregister = onExit(abort);
    signal?.addEventListener("abort", abort);
    const finish = (): void => {
      clearTimeout(timer);
      unregister();
      signal?.removeEventListener("abort", abort);
      for (const stream of child.stdio) stream?.destroy();
      resolve({ output: Buffer.concat(output), stderr, exitCode: child.exitCode, failure: failure ?? child.signalCode ?? undefined });
    };
    child.on("error", (error) => {
      failure ??= getErrorCode(error);
      finish();
    });
    child.on("exit", () => {
      clearTimeout(timer);
      // After a blocked event loop the timer may fire before pending output is read.
      timer = setTimeout(() => setImmediate(finish), lingerMs);
    });
    child.on("close", finish);
    child.stdout.on("data", (chunk: Buffer) => {
      size += chunk.length;
      if (size > maxBytes) stop("EFBIG");
      else output.push(chunk);
    });
    child.stderr.on("data", (chunk: Buffer) => {
      stderr = (stderr + chunk.toString("utf8")).slice(-4_000);
    });
    // The program may exit without reading its input.
    child.stdin.on("error", () => undefined);
    child.stdin.end(input);
  });
}

function killTree({ pid }: ChildProcess): void {
  if (pid === undefined) return;
  try {
    if (process.platform === "win32")
      spawnSync(findSystemProgram("taskkill.exe"), ["/pid", String(pid), "/t", "/f"], { windowsHide: true });
    else process.kill(-pid, "SIGKILL");
  } catch {
    // It has already exited.
  }
}
