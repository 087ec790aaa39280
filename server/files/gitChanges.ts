/** The files that differ between a Git revision and the working tree, by the user's own git. */
import path from "node:path";
import { findProgramOutside } from "./findProgram.ts";
import { hasSucceeded, runProgram } from "./runProgram.ts";

type Changes = { readonly files: readonly string[] } | { readonly problem: string };

/** As in a pull request, changes count from the merge base. Deleted and untracked files are included; paths are absolute. */
export async function listChangedFiles(root: string, revision: string, env: NodeJS.ProcessEnv): Promise<Changes> {
  const program = findProgramOutside("git", [root], env);
  if (program === undefined) return { problem: "git was not found in PATH" };
  const git = async (...args: readonly string[]): Promise<string | undefined> => {
    const limits = { cwd: root, env: { ...env, GIT_OPTIONAL_LOCKS: "0" }, maxMs: 120_000, maxBytes: 256 * 1024 * 1024 };
    const end = await runProgram(program, ["-c", "core.fsmonitor=false", ...args], limits);
    return hasSucceeded(end) ? end.output.toString("utf8") : undefined;
  };
  const base = (await git("merge-base", "--end-of-options", revision, "HEAD"))?.trim();
  if (base === undefined) return { problem: explainMissingBase(revision, (await git("rev-parse", "--is-shallow-repository"))?.trim()) };
  const lists = await Promise.all([
    git("diff", "--name-only", "--relative", "--no-renames", "--no-ext-diff", "-z", base, "--"),
    git("ls-files", "--others", "--exclude-standard", "-z"),
  ]);
  if (lists.includes(undefined)) return { problem: `git could not list the changes: try "git diff ${base}"` };
  return {
    files: lists
      .join("")
      .split("\0")
      .flatMap((name) => (name === "" ? [] : path.join(root, name))),
  };
}

function explainMissingBase(revision: string, isShallow: string | undefined): string {
  if (isShallow === undefined) return "the inputs are not in a Git repository that git can read";
  return isShallow === "true"
    ? `this shallow clone lacks ${revision} or its merge base. Fetch the history (fetch-depth: 0, GIT_DEPTH: 0 or git fetch --unshallow)`
    : `${revision} is not a revision that shares history with HEAD. Check its name, or fetch it first`;
}
