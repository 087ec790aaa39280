/** Reads a file's last commits with the user's git. Only plumbing commands run, which start no filter, pager or fetch. */
import path from "node:path";
import { findRepositoryRoot } from "../findFiles.ts";
import { decodeText } from "../textEncoding.ts";
import { findLocalGit, readBlobs } from "./git.ts";

/** An edit is often committed before it is applied, so the last commit alone would not show it. */
const maxCommits = 4;

/** Returns the file's texts, newest first; empty if Git has none. `roots`: the workspace folders, from which no program may be run. */
export async function readCommittedTexts(file: string, roots: readonly string[], env: NodeJS.ProcessEnv): Promise<readonly string[]> {
  const root = findRepositoryRoot(path.dirname(file));
  const git = root === undefined ? undefined : findLocalGit(root, { roots, env, maxMs: 2_000, maxBytes: 2 * 1024 * 1024 });
  if (root === undefined || git === undefined || /[\r\n]/.test(file)) return [];
  const name = path.relative(root, file).replaceAll(path.sep, "/");
  const commits = (await git(["rev-list", `--max-count=${maxCommits}`, "HEAD", "--", name]))?.toString().split("\n").filter(Boolean);
  const contentsByName = await readBlobs(git, new Set(commits?.map((commit) => `${commit}:${name}`)));
  return [...(contentsByName?.values() ?? [])].map((content) => decodeText(content));
}
