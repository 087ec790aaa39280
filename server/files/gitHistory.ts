/** Reads a file's last commits with the user's git. Only plumbing commands run, which start no filter, pager or fetch. */
import path from "node:path";
import { findRepositoryRoot } from "./findFiles.ts";
import { findProgramOutsideRoots } from "./findProgram.ts";
import { type GitRunner, readBlobs } from "./gitChanges.ts";
import { hasSucceeded, runProgram } from "./runProgram.ts";

/** An edit is often committed before it is applied, so the last commit alone would not show it. */
const maxCommits = 4;

/** Returns the file's texts, newest first; empty if Git has none. `roots`: the workspace folders, from which no program may be run. */
export async function readCommittedTexts(file: string, roots: readonly string[], env: NodeJS.ProcessEnv): Promise<readonly string[]> {
  const root = findRepositoryRoot(path.dirname(file));
  const program = root === undefined ? undefined : findProgramOutsideRoots("git", [root, ...roots], env);
  if (root === undefined || program === undefined || /[\r\n]/.test(file)) return [];
  // A partial clone would fetch missing objects from a remote that the workspace names.
  const offlineEnv = { ...env, GIT_OPTIONAL_LOCKS: "0", GIT_NO_LAZY_FETCH: "1", GIT_ALLOW_PROTOCOL: "none", GIT_LITERAL_PATHSPECS: "1" };
  const runGit: GitRunner = async (args, input) => {
    const options = { cwd: root, env: offlineEnv, input, maxMs: 2_000, maxBytes: 2 * 1024 * 1024 };
    const result = await runProgram(program, ["-c", "core.fsmonitor=false", ...args], options);
    return hasSucceeded(result) ? result.output : undefined;
  };
  const name = path.relative(root, file).replaceAll(path.sep, "/");
  const commits = (await runGit(["rev-list", `--max-count=${maxCommits}`, "HEAD", "--", name]))?.toString().split("\n").filter(Boolean);
  const textsById = await readBlobs(runGit, new Set(commits?.map((commit) => `${commit}:${name}`)));
  return [...(textsById?.values() ?? [])];
}
