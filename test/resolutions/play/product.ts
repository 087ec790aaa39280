/** Runs the product's command line in this process. */

import { runCommandLine } from "../../../server/cli/run.ts";
import { createSemaphore } from "../../../server/io/async/semaphore.ts";
import type { ProgramResult } from "../../cluster/runProgram.ts";
import type { Stage } from "./site.ts";
import { type Site, toEnvironment } from "./site.ts";

/** A run of the command line remembers the disk's answers for the whole process, so runs take turns. */
const turns = createSemaphore(1);

/**
 * Runs a command on the site's inputs, with JSON output. A crash gives the exit code that the real program has then.
 */
export function runProduct(
  site: Site,
  command: "check" | "resolve",
  flags: readonly string[] = [],
): Promise<ProgramResult> {
  const { cluster } = site.stage;
  // An option that switches kubectl to server-side apply replaces the site's method and its field manager.
  const isReplaced = (argument: string): boolean =>
    flags.includes("--server-side") &&
    /^--(?:apply-with=client-side|field-manager=kubectl-client-side-apply)$/.test(argument);
  const args = [
    command,
    ...site.deployer.listCheckArguments(site).filter((argument) => !isReplaced(argument)),
    ...flags,
    `--kubeconfig=${cluster.kubeconfig}`,
    "-o",
    "json",
  ];
  return runInProcess(site.stage, site.folder, toEnvironment(site), args);
}

export function runInProcess(
  { connection }: Stage,
  cwd: string,
  variables: Record<string, string>,
  args: readonly string[],
): Promise<ProgramResult> {
  return turns.run(async () => {
    const stdout: string[] = [];
    const stderr: string[] = [];
    const code = await runCommandLine(args, {
      cwd,
      variables,
      isStdoutTerminal: false,
      stdout: (text) => stdout.push(text),
      stderr: (text) => stderr.push(text),
      stdin: async () => Buffer.alloc(0),
      now: Date.now,
      cluster: async () => ({ ...connection, dispose: () => undefined }),
      version: () => "0.0.0",
    }).catch((error: Error) => {
      stderr.push(error.stack ?? String(error));
      return 70;
    });
    return { code, stdout: stdout.join(""), stderr: stderr.join("") };
  });
}
