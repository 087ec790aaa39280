/** Runs a program to its end and returns its output. */
import { spawn } from "node:child_process";

export interface ProgramResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface ProgramOptions {
  /** Text for its stdin. */
  readonly input?: string;
  /** Variables in addition to those of this process. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly folder?: string;
  /** The name under which the program sees itself called (argv[0]). */
  readonly name?: string;
}

/** Returns a result whatever the exit code is. */
export function runProgram(
  command: string,
  args: readonly string[],
  options: ProgramOptions = {},
): Promise<ProgramResult> {
  const { input = "", environment, folder, name = command } = options;
  return new Promise((resolve, reject) => {
    const env = { ...process.env, ...environment };
    const child = spawn(command, args, { argv0: name, cwd: folder, env, stdio: ["pipe", "pipe", "pipe"] });
    const texts = { stdout: "", stderr: "" };
    for (const stream of ["stdout", "stderr"] as const) {
      child[stream].setEncoding("utf8").on("data", (part: string) => {
        texts[stream] += part;
      });
    }
    child.once("error", reject);
    child.once("close", (code) => resolve({ code: code ?? -1, ...texts }));
    child.stdin.on("error", () => undefined); // it ended before it read everything, which its exit code shows
    child.stdin.end(input);
  });
}
