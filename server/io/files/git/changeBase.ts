/** Asks Git where the user's changes start, and which files belong to the repository. */
import path from "node:path";
import { findLocalGit, type GitOptions } from "./git.ts";

type Request = Pick<GitOptions, "roots" | "env">;

const gitLimits = { maxMs: 30_000, maxBytes: 64 * 1024 * 1024 };
const defaultBranchNames = ["main", "master"];

/**
 * Finds the branch that the current one will be merged into; undefined if git cannot read the repository. A branch's own copy on the
 * remote comes after the default branch: compared with that, a pushed pull request would have no changes.
 */
export async function findBaseRef(root: string, request: Request): Promise<string | undefined> {
  const format = ["refname:short", "symref:short", "HEAD", "upstream:short"].map((field) => `%(${field})`).join("%00");
  const patterns = ["refs/heads", "refs/remotes"];
  const output = await findLocalGit(root, { ...request, ...gitLimits })?.(["for-each-ref", `--format=${format}`, ...patterns]);
  const refs = (output?.toString().split("\n") ?? []).filter(Boolean).map((line) => line.split("\0"));
  if (refs.length === 0) return undefined;
  const [branch, , , upstream] = refs.find(([, , mark]) => mark === "*") ?? [];
  const candidates = [
    upstream?.endsWith(`/${branch}`) ? undefined : upstream,
    refs.find(([, target]) => target?.startsWith("origin/"))?.[1],
    ...defaultBranchNames.map((name) => `origin/${name}`),
    upstream,
    ...defaultBranchNames.filter((name) => name !== branch),
  ];
  const names = new Set(refs.map(([name]) => name));
  return candidates.find((name) => name !== undefined && names.has(name)) ?? "HEAD";
}

/** Lists the files of a commit, as paths in the working tree. */
export async function listCommittedFiles(root: string, commit: string, request: Request): Promise<readonly string[] | undefined> {
  const output = await findLocalGit(root, { ...request, ...gitLimits })?.(["ls-tree", "-r", "--name-only", "-z", commit]);
  const names = output?.toString().split("\0").filter(Boolean);
  return names?.map((name) => path.join(root, name));
}
