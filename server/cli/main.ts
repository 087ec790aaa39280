/**
 * The CLI's entry point, which connects `run` to the process. Installed on PATH as kubectl-ownership, it also runs as
 * `kubectl ownership`.
 */

import { isatty } from "node:tty";
import { setShellForPlatform } from "../../shared/util/shellQuoting.ts";
import type { Impersonation } from "../io/cluster/config/impersonation.ts";
import type { Cluster } from "../io/cluster/ports.ts";
import { allowBlockingReads, readStream } from "../io/files/public.ts";
import { cleanUpOnSignals } from "../io/process/exitHandlers.ts";
import { completionRequest } from "./completion/protocol.ts";
import { failWith } from "./exitCode.ts";
import { describeUnreadable, maxInputBytes, noSuchFileMessage } from "./inputs/inputs.ts";
import { type CliEnvironment, exitCodes } from "./model.ts";
import { limitHeapGrowth, limitHeapOfLongRun } from "./process/heapLimits.ts";
import { findInstalledDocs, readInstalledVersion } from "./process/installation.ts";
import { createWriter } from "./process/output.ts";
import { runCommandLine } from "./run.ts";
import type { Menu } from "./terminal/menu.ts";
import { printLine } from "./terminal/printable.ts";
import { createPrompt } from "./terminal/prompt.ts";
import { createTerminalSignIn } from "./terminal/signIn.ts";
import { wrapAfter } from "./terminal/wrap.ts";

limitHeapOfLongRun();
cleanUpOnSignals();
allowBlockingReads();
setShellForPlatform(process.platform, process.env);

let prompt: CliEnvironment["ask"];
let isStdinTaken = false;

const terminal = {
  variables: process.env,
  isStdinTerminal: isatty(0),
  stderrTerminal: process.stderr.isTTY === true,
  stderr: createWriter(process.stderr),
};
// Shell completion runs while the user types a command line, so a plugin must neither print nor ask.
const signIn = process.argv[2] === completionRequest ? undefined : createTerminalSignIn(terminal, () => isStdinTaken);

const environment: Omit<CliEnvironment, "cwd"> = {
  ...terminal,
  isSigningIn: () => signIn?.isRunning() === true,
  isStdoutTerminal: process.stdout.isTTY === true,
  // A pseudo-terminal without a size reports 0.
  columns: process.stdout.columns || undefined,
  stdout: createWriter(process.stdout),
  stdin() {
    isStdinTaken = true;
    return readStream(process.stdin, maxInputBytes);
  },
  ask: process.stdout.isTTY && process.stdin.isTTY ? askOnTerminal : undefined,
  now: Date.now,
  prepareForLargeRun: limitHeapGrowth,
  cluster: loadCluster,
  version: readInstalledVersion,
  findDocs: findInstalledDocs,
};

runCli().then(
  (exitCode) => {
    process.exitCode = exitCode;
    // Exit once output is flushed, so that abandoned work, such as a silent proxy connection, can't keep the process
    // alive.
    process.stdout.write("", () => setTimeout(() => process.exit(), 500).unref());
  },
  (error: unknown) => {
    const lines = error instanceof Error ? (error.stack ?? error.message).split("\n") : [String(error)];
    const headline = "error: this is a bug in kubectl-ownership. Please report it with these lines:";
    for (const line of [headline, ...lines]) printLine(environment.stderr, line);
    process.exitCode = exitCodes.bug;
  },
);

async function runCli(): Promise<number> {
  let cwd: string;
  try {
    cwd = process.cwd();
  } catch {
    // The working directory was deleted.
    return failWith(environment, describeUnreadable(".", noSuchFileMessage));
  }
  return runCommandLine(process.argv.slice(2), { ...environment, cwd });
}

/** Creates the prompt at the first question, since a command may read stdin in another way. */
function askOnTerminal(question: string, menu?: Menu): Promise<string | undefined> {
  const screen = { output: process.stdout, setRawMode: (isRaw: boolean) => process.stdin.setRawMode(isRaw) };
  prompt ??= createPrompt(process.stdin, environment.stdout, process.env.TERM === "dumb" ? undefined : screen);
  const lines = question.split("\n").flatMap((line) => wrapAfter("", line, environment.columns));
  return prompt(lines.join("\n"), menu);
}

async function loadCluster(requestTimeoutMs?: number, impersonation?: Impersonation): Promise<Cluster> {
  try {
    return (await import("../io/cluster/main.ts")).createCliCluster(requestTimeoutMs, impersonation, signIn);
  } catch (error) {
    // This is an installation problem, not a cluster error, so the session would not report it.
    printLine(
      environment.stderr,
      `error: cannot load the cluster client on Node ${process.versions.node}: ${String(error)}`,
    );
    throw error;
  }
}
