/**
 * Runs the user's git for what the extension must know without its language server. Only call it for a trusted
 * workspace.
 */

import { existsSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import type { ReadGit } from "../../shared/changeBase.ts";
import { listGitSafetySettings, toGitConfigArgs, toOfflineGitEnvironment } from "../../shared/gitSafety.ts";

export interface VersionedFolder {
  /** The workspace folder, in which git runs. It may lie below the repository's root. */
  readonly folder: string;
  readonly git: ReadGit;
}

const limits = { timeout: 30_000, maxBuffer: 64 * 1024 * 1024 };
const safetyArgs = toGitConfigArgs(listGitSafetySettings(os.devNull));

/** Selects the folders that are in a Git repository. It starts no process. */
export function findRepositories(
  folders: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): readonly VersionedFolder[] {
  const roots = folders.map(findRepositoryRoot);
  if (roots.every((root) => root === undefined)) return [];
  const program = findGit([...folders, ...roots.flatMap((root) => root ?? [])], env);
  if (program === undefined) return [];
  return folders
    .filter((_, index) => roots[index] !== undefined)
    .map((folder) => ({ folder, git: (args) => runGit(program, args, folder, env) }));
}

async function runGit(
  program: string,
  args: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  const { execFile } = await import("node:child_process");
  const options = { ...limits, cwd, env: toOfflineGitEnvironment(env), windowsHide: true };
  return new Promise((resolve) => {
    execFile(program, [...safetyArgs, ...args], options, (error, output) =>
      resolve(error === null ? output : undefined),
    );
  });
}

function findRepositoryRoot(folder: string): string | undefined {
  if (existsSync(path.join(folder, ".git"))) return folder;
  return path.dirname(folder) === folder ? undefined : findRepositoryRoot(path.dirname(folder));
}

/**
 * Finds git on PATH, outside the workspace. Windows would search the working directory first, and run a repository's
 * own git.exe.
 */
function findGit(excludedFolders: readonly string[], env: NodeJS.ProcessEnv): string | undefined {
  const isOutside = (file: string, folder: string): boolean => {
    const relativePath = path.relative(folder, file);
    return path.isAbsolute(relativePath) || relativePath.startsWith(`..${path.sep}`);
  };
  return (env.PATH ?? "")
    .split(path.delimiter)
    .filter((folder) => path.isAbsolute(folder))
    .map((folder) => path.join(folder, process.platform === "win32" ? "git.exe" : "git"))
    .find((file) => excludedFolders.every((folder) => isOutside(file, folder)) && existsSync(file));
}
