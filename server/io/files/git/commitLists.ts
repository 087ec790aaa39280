/**
 * Lists the commits that changed given files. The lookups for many files are batched into two git processes, since
 * starting git costs more than the lookup itself.
 */
import type { LocalGit } from "./git.ts";

export interface ListedCommit {
  readonly id: string;
  readonly firstParent: string | undefined;
  readonly authoredAt: number;
  readonly committedAt: number;
  /** Whether a shallow clone ends at this commit. */
  readonly isGrafted: boolean;
}

/** The newest commits that changed any of the files, by their names in the repository. Undefined if git fails. */
export async function listCommits(
  git: LocalGit,
  names: readonly string[],
  maxCount: number,
): Promise<readonly ListedCommit[] | undefined> {
  // Follow first parents only, so that a branch's change is dated by its merge commit. It was not deployed earlier.
  const args = ["rev-list", "--first-parent", `--max-count=${maxCount}`, "--format=%at %ct %P;%D", "--stdin"];
  const output = await git(args, `${["HEAD", "--", ...names].join("\n")}\n`);
  if (output === undefined) return undefined;
  return [...output.toString().matchAll(/^commit (\w+)\n(\d+) (\d+) (\w*)[\w ]*;(.*)$/gm)].map(
    ([, id = "", authorTime, commitTime, firstParent, decorations = ""]) => ({
      id,
      firstParent: firstParent || undefined,
      authoredAt: Number(authorTime) * 1000,
      committedAt: Number(commitTime) * 1000,
      isGrafted: decorations.split(", ").includes("grafted"),
    }),
  );
}

/** Windows allows about 32,000 characters in a command line. */
const maxArgumentsLength = 24_000;

/**
 * Returns the result of `listCommits` for each group of file names, using shared git processes. Returns undefined if
 * git fails, or if the names do not fit on one command line.
 */
export async function listCommitsOfEach(
  git: LocalGit,
  groups: readonly (readonly string[])[],
  maxCount: number,
): Promise<readonly (readonly ListedCommit[] | undefined)[] | undefined> {
  const names = [...new Set(groups.flat())];
  if (names.join(" ").length > maxArgumentsLength) return undefined;
  const maxSharedCount = maxCount * groups.length;
  const commits = await listCommits(git, names, maxSharedCount);
  const changedNamesByCommit = commits && (await listChangedNames(git, commits, names));
  if (commits === undefined || changedNamesByCommit === undefined) return undefined;
  const lists: (readonly ListedCommit[] | undefined)[] = [];
  for (const group of groups) {
    const ownCommits = commits.filter(({ id }) => group.some((name) => changedNamesByCommit.get(id)?.has(name)));
    // If the shared list reached its limit, a frequently changed file may have crowded out this group's older commits.
    // List the group separately in that case.
    const mayBeCut = commits.length === maxSharedCount && ownCommits.length < maxCount;
    lists.push(mayBeCut ? await listCommits(git, group, maxCount) : ownCommits.slice(0, maxCount));
  }
  return lists;
}

/** Compares each commit with its first parent. */
async function listChangedNames(
  git: LocalGit,
  commits: readonly ListedCommit[],
  names: readonly string[],
): Promise<ReadonlyMap<string, ReadonlySet<string>> | undefined> {
  const pairs = commits.map(({ id, firstParent }) =>
    firstParent === undefined ? `${id}\n` : `${id} ${firstParent}\n`,
  );
  const args = ["diff-tree", "--stdin", "--root", "-r", "-z", "--name-only", "--no-renames", "--", ...names];
  const output = await git(args, pairs.join(""));
  if (output === undefined) return undefined;
  const changedNamesByCommit = new Map(commits.map(({ id }) => [id, new Set<string>()]));
  let changedNames: Set<string> | undefined;
  // The output has each commit id followed by its changed files. A file name cannot equal the id of its own commit.
  for (const word of output.toString().split("\0")) {
    if (changedNamesByCommit.has(word)) changedNames = changedNamesByCommit.get(word);
    else changedNames?.add(word);
  }
  return changedNamesByCommit;
}
