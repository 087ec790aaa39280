/** Asks Git where the user's changes start, and which files belong to the repository. */
import path from "node:path";
import { type ChangeBase, findChangeBase } from "../../../../shared/changeBase.ts";
import { findLocalGit, type GitOptions } from "./git.ts";

type Request = Pick<GitOptions, "roots" | "env">;

const gitLimits = { maxMs: 30_000, maxBytes: 64 * 1024 * 1024 };

/** Finds the branch that the current one will be merged into; undefined if git cannot read the repository. */
export async function findBaseOfRepository(root: string, request: Request): Promise<ChangeBase | undefined> {
  const git = findLocalGit(root, { ...request, ...gitLimits });
  return git && findChangeBase(async (args) => (await git(args))?.toString());
}

/** Lists the files of a commit, as paths in the working tree. */
export async function listCommittedFiles(
  root: string,
  commit: string,
  request: Request,
): Promise<readonly string[] | undefined> {
  const output = await findLocalGit(root, { ...request, ...gitLimits })?.([
    "ls-tree",
    "-r",
    "--name-only",
    "-z",
    commit,
  ]);
  const names = output?.toString().split("\0").filter(Boolean);
  return names?.map((name) => path.join(root, name));
}
