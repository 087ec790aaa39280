/** Runs a program within limits of time and output. Stopping it also stops its descendants. */
import { type ChildProcess, type StdioOptions, spawn } from "node:child_process";
import { onExit, withSignalsCaught } from "../../process/exitHandlers.ts";
import { getErrorCode } from "../readErrors.ts";
import { killProcessTree } from "./killProcessTree.ts";
import { toSpawnCommand } from "./spawnCommand.ts";

export interface ProgramOptions {
  readonly cwd: string;
  readonly input?: string | Buffer | undefined;
  /** The child's complete environment; nothing is inherited from this process. */
  readonly env: NodeJS.ProcessEnv;
  readonly maxMs: number;
  readonly maxBytes: number;
  readonly signal?: AbortSignal | undefined;
  /**
   * By default the program has no terminal. With `session` it stays in this process's session, where it can open the
   * terminal and gets Ctrl-C. With `input` it also reads this process's stdin.
   */
  readonly terminal?: "input" | "session" | undefined;
  /** How many characters of the start of stderr are kept besides its end. */
  readonly stderrStartLength?: number;
  readonly onStderr?: (chunk: string) => void;
}

export interface ProgramResult {
  readonly output: Buffer;
  /** The last 4,000 characters of stderr, after the start that was asked for. " … " stands for what is left out. */
  readonly stderr: string;
  readonly exitCode: number | null;
  /**
   * Why the program did not finish: `ETIMEDOUT`, `EFBIG`, `ABORT_ERR`, a signal's name, or the error code of a failed
   * start.
   */
  readonly failureCode: string | undefined;
}

/** How long to wait for the pipes after the exit. A descendant, such as a browser for a sign-in, may keep them open. */
const pipeDrainMs = 1_000;
const stderrEndLength = 4_000;

export async function runProgram(
  program: string,
  args: readonly string[],
  options: ProgramOptions,
): Promise<ProgramResult> {
  const { cwd, env, signal, terminal } = options;
  if (signal?.aborted) return createFailedStartResult("ABORT_ERR");
  try {
    const { file, args: spawnArgs, windowsVerbatimArguments } = toSpawnCommand(program, args);
    const detached = process.platform !== "win32" && terminal === undefined;
    const stdio: StdioOptions = [terminal === "input" ? "inherit" : "pipe", "pipe", "pipe"];
    const spawnOptions = { cwd, env, stdio, windowsHide: terminal === undefined, windowsVerbatimArguments, detached };
    return await withSignalsCaught(() => superviseProcess(spawn(file, spawnArgs, spawnOptions), options));
  } catch (error) {
    return createFailedStartResult(getErrorCode(error));
  }
}

export function hasSucceeded({ exitCode, failureCode }: ProgramResult): boolean {
  return exitCode === 0 && failureCode === undefined;
}

export function createFailedStartResult(failure: string): ProgramResult {
  return { output: Buffer.alloc(0), stderr: "", exitCode: null, failureCode: failure };
}

function superviseProcess(
  child: ChildProcess,
  { input, maxMs, maxBytes, signal, terminal, stderrStartLength = 0, onStderr }: ProgramOptions,
): Promise<ProgramResult> {
  return new Promise((resolve) => {
    const stdoutChunks: Buffer[] = [];
    let stdoutBytes = 0;
    let stderrStart = "";
    let stderrEnd = "";
    let isStderrCut = false;
    let failure: string | undefined;
    const stop = (reason: string): void => {
      failure ??= reason;
      killProcessTree(child, terminal === undefined);
    };
    const abort = (): void => stop("ABORT_ERR");
    let timer = setTimeout(() => stop("ETIMEDOUT"), maxMs);
    const removeExitHandler = onExit(abort);
    signal?.addEventListener("abort", abort);
    const finish = (): void => {
      clearTimeout(timer);
      removeExitHandler();
      signal?.removeEventListener("abort", abort);
      for (const stream of child.stdio) stream?.destroy();
      resolve({
        output: Buffer.concat(stdoutChunks),
        stderr: stderrStart + (isStderrCut && stderrStart !== "" ? " … " : "") + stderrEnd,
        exitCode: child.exitCode,
        failureCode: failure ?? child.signalCode ?? undefined,
      });
    };
    child.on("error", (error) => {
      failure ??= getErrorCode(error);
      finish();
    });
    child.on("exit", () => {
      clearTimeout(timer);
      // After a blocked event loop the timer may fire before pending output is read.
      timer = setTimeout(() => setImmediate(finish), pipeDrainMs);
    });
    child.on("close", finish);
    child.stdout?.on("data", (chunk: Buffer) => {
      stdoutBytes += chunk.length;
      if (stdoutBytes > maxBytes) stop("EFBIG");
      else stdoutChunks.push(chunk);
    });
    child.stderr?.setEncoding("utf8").on("data", (chunk: string) => {
      const room = stderrStartLength - stderrStart.length;
      stderrStart += chunk.slice(0, room);
      const end = stderrEnd + chunk.slice(room);
      isStderrCut ||= end.length > stderrEndLength;
      stderrEnd = end.slice(-stderrEndLength);
      onStderr?.(chunk);
    });
    // The program may exit without reading its input.
    child.stdin?.on("error", () => undefined);
    child.stdin?.end(input);
  });
}
