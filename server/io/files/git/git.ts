/**
 * Runs the user's git to read a local repository. Callers use plumbing commands only. No hook, file system monitor or
 * transport that the repository configures is started, and nothing is written.
 */

import os from "node:os";
import { listGitSafetySettings, toGitConfigArgs, toOfflineGitEnvironment } from "../../../../shared/gitSafety.ts";
import { findWorkingTree } from "../mounts.ts";
import { findProgramOutsideRoots } from "../programs/findProgram.ts";
import { hasSucceeded, type ProgramOptions, runProgram } from "../programs/runProgram.ts";

/** Runs git and returns its output; undefined if it fails or exceeds a limit. */
export type LocalGit = (args: readonly string[], input?: string) => Promise<Buffer | undefined>;

export interface GitOptions extends Pick<ProgramOptions, "env" | "maxMs" | "maxBytes"> {
  /** The workspace folders, from which no program may be run. */
  readonly roots: readonly string[];
  /** Receives the stderr of a command that fails. */
  readonly onFailure?: (stderr: string) => void;
}

/** Returns the runner for the repository at `repositoryRoot`; undefined if git is not installed. */
export function findLocalGit(
  repositoryRoot: string,
  { roots, env, maxMs, maxBytes, onFailure }: GitOptions,
): LocalGit | undefined {
  const root = findWorkingTree(repositoryRoot);
  const program = findProgramOutsideRoots("git", [root, ...roots], env);
  if (program === undefined) return undefined;
  const offlineEnv = { ...toOfflineGitEnvironment(env), GIT_LITERAL_PATHSPECS: "1" };
  return async (args, input) => {
    const options = { cwd: root, env: offlineEnv, input, maxMs, maxBytes };
    const result = await runProgram(program, [...toGitConfigArgs(listGitSafetySettings(os.devNull)), ...args], options);
    if (hasSucceeded(result)) return result.output;
    onFailure?.(result.stderr);
    return undefined;
  };
}

interface GitObject {
  readonly type: string;
  readonly content: Buffer;
}

/**
 * Reads objects, keyed by the given names: ids, or `COMMIT:PATH`. Those that Git lacks are left out. Undefined if git
 * fails.
 */
export async function readGitObjects(
  git: LocalGit,
  names: ReadonlySet<string>,
): Promise<ReadonlyMap<string, GitObject> | undefined> {
  const objectsByName = new Map<string, GitObject>();
  if (names.size === 0) return objectsByName;
  const output = await git(["cat-file", "--batch"], `${[...names].join("\n")}\n`);
  if (output === undefined) return undefined;
  // Each object is printed as a header line, its content and a line break. A missing one has only a line.
  let offset = 0;
  for (const name of names) {
    const start = output.indexOf("\n", offset) + 1;
    if (start === 0) return undefined;
    const [, type, size] = /^\w+ (\w+) (\d+)\n$/.exec(output.toString("utf8", offset, start)) ?? [];
    if (type !== undefined) objectsByName.set(name, { type, content: output.subarray(start, start + Number(size)) });
    offset = type === undefined ? start : start + Number(size) + 1;
  }
  return objectsByName;
}

/** Like `readGitObjects`, but returns undefined unless all are blobs. */
export async function readBlobs(
  git: LocalGit,
  names: ReadonlySet<string>,
): Promise<ReadonlyMap<string, Buffer> | undefined> {
  const blobs = [...((await readGitObjects(git, names)) ?? [])].filter(([, { type }]) => type === "blob");
  return blobs.length === names.size ? new Map(blobs.map(([name, { content }]) => [name, content])) : undefined;
}
