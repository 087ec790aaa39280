/** Finds the files that earlier commits had in place of today's: those that were renamed or deleted since. */

import path from "node:path";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import type { ListedCommit } from "./commitLists.ts";
import type { LocalGit } from "./git.ts";

export interface FormerNames {
  /** The former names of the files, and the files that were deleted beside them. Their commits count too. */
  readonly near: readonly string[];
  /** These, and whatever else went in the same commits, such as a base in another folder. */
  readonly all: readonly string[];
}

interface Removal {
  readonly name: string;
  readonly newName?: string | undefined;
}

const maxNames = 200;

export type FormerNameFinder = (names: readonly string[], commits: readonly ListedCommit[]) => Promise<FormerNames>;

export function createFormerNameFinder(git: LocalGit): FormerNameFinder {
  const removalsByCommit = new Map<string, Promise<readonly Removal[]>>();
  let uncommitted: Promise<readonly Removal[]> | undefined;

  function listRemovals(commitIds: readonly string[]): readonly Promise<readonly Removal[]>[] {
    const unreadIds = commitIds.filter((id) => !removalsByCommit.has(id));
    const read = unreadIds.length === 0 ? undefined : readRemovals(git, unreadIds);
    return commitIds.map((id) => getOrCompute(removalsByCommit, id, async () => (await read)?.get(id) ?? []));
  }

  /** A file that Git does not know may be the one that is missing from its folder, or from another with its name. */
  async function findUncommittedSource(newName: string): Promise<FormerNames> {
    uncommitted ??= readUncommittedRemovals(git);
    const missingNames = [...new Set((await uncommitted).map(({ name }) => name))];
    const near =
      [path.posix.basename, path.posix.dirname]
        .map((getPart) => missingNames.filter((name) => getPart(name) === getPart(newName)))
        .find(({ length }) => length === 1) ?? [];
    return { near, all: near };
  }

  return async (names, commits) => {
    // A single file refers to no other, so only the commit that added it can have renamed it.
    const isAlone = names.length === 1;
    if (isAlone && commits.length === 0) return findUncommittedSource(names[0] ?? "");
    const searched = (isAlone ? commits.slice(-1) : commits).filter(({ firstParent }) => firstParent !== undefined);
    if (!isAlone) uncommitted ??= readUncommittedRemovals(git);
    const pending = [...listRemovals(searched.map(({ id }) => id)), isAlone ? [] : (uncommitted ?? [])];
    const removals = (await Promise.all(pending))
      .flat()
      .filter(({ name }) => !names.includes(name) && !/[\r\n]/.test(name));
    const folders = [...new Set(isAlone ? [] : names.map((name) => path.posix.dirname(name)))];
    const near = removals.filter(
      ({ name, newName = "" }) => names.includes(newName) || folders.includes(path.posix.dirname(name)),
    );
    const toNames = (list: readonly Removal[]): readonly string[] =>
      [...new Set(list.map(({ name }) => name))].slice(0, maxNames);
    return { near: toNames(near), all: toNames(isAlone ? near : [...near, ...removals]) };
  };
}

/** Git prints a commit's id, and then a status and one name for each deletion, or two for a rename. */
async function readRemovals(
  git: LocalGit,
  commitIds: readonly string[],
): Promise<ReadonlyMap<string, readonly Removal[]>> {
  const output = await git(
    ["diff-tree", "--stdin", "-m", "-r", "-z", "--find-renames", "--name-status", "--diff-filter=DR"],
    `${commitIds.join("\n")}\n`,
  );
  const words = (output?.toString().split("\0") ?? []).reverse();
  const removalsByCommit = new Map<string, Removal[]>();
  let removals: Removal[] = [];
  for (let word = words.pop(); word; word = words.pop())
    if (commitIds.includes(word)) removals = getOrCompute(removalsByCommit, word, () => []);
    else removals.push({ name: words.pop() ?? "", newName: word === "D" ? undefined : words.pop() });
  return removalsByCommit;
}

/** A comparison with the working tree could start a filter, so this asks only the index and for missing files. */
async function readUncommittedRemovals(git: LocalGit): Promise<readonly Removal[]> {
  const outputs = await Promise.all([
    git(["diff-index", "--cached", "-z", "--name-only", "--no-renames", "--diff-filter=D", "HEAD", "--"]),
    git(["ls-files", "-z", "--deleted"]),
  ]);
  return outputs.flatMap((output) => output?.toString().split("\0").filter(Boolean) ?? []).map((name) => ({ name }));
}
