/** Reads the last commits of some files with the user's git. No command starts a filter, a pager or a fetch. */

import path from "node:path";
import { findChangeBase } from "../../../../shared/changeBase.ts";
import type { CommitHistory, HistoryCommit } from "../../../../shared/ownership/model/history.ts";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import { createBatchQueue } from "../../async/batchQueue.ts";
import { toSlashes } from "../findFiles.ts";
import { decodeText } from "../textEncoding.ts";
import type { ListedCommit } from "./commitLists.ts";
import { listCommits, listCommitsOfEach } from "./commitLists.ts";
import { createFormerNameFinder } from "./formerFiles.ts";
import { findLocalGit, type GitOptions, type LocalGit, readGitObjects } from "./git.ts";

export interface GitHistory extends Pick<CommitHistory, "commits" | "isComplete"> {
  /**
   * Reads the files at the given commits, and returns the texts by commit ID and then by file. A file that does not
   * exist in a commit is omitted, and so is a commit that cannot be read. Files that were renamed or deleted since are
   * included under their former names.
   */
  readTexts(commitIds: readonly string[]): Promise<ReadonlyMap<string, ReadonlyMap<string, string>>>;
  /** Reads other files of the repository at one commit, as far as it has them. */
  readOtherTexts(commitId: string, files: readonly string[]): Promise<ReadonlyMap<string, string> | undefined>;
  /** Whether a commit removes lines from a file that may hold manifests. True if git fails. */
  removesLines(commitId: string): Promise<boolean>;
}

/** Reads the histories of one repository. All files of a run share it, so that their requests can share processes. */
export interface HistoryReader {
  /**
   * Lists the commits that changed any of the files. Undefined if there are none, or git cannot read the repository.
   */
  open(files: readonly string[]): Promise<GitHistory | undefined>;
  /** Like `open`, but also undefined if every listed commit can be read and has none of the words in the file. */
  openIfMentioning(file: string, words: readonly string[]): Promise<GitHistory | undefined>;
}

interface FileCommits {
  readonly namesByFile: ReadonlyMap<string, string>;
  readonly listed: readonly ListedCommit[];
}

/** Whether a commit of the current branch has been merged into the default branch. */
type MergeCheck = (commitId: string) => boolean;

type ObjectReader = (names: readonly string[]) => ReturnType<typeof readGitObjects>;

const maxCommits = 20;
const maxUnmergedCommits = 1_000;
const maxBatchSize = 250;
const gitLimits = { maxMs: 10_000, maxBytes: 32 * 1024 * 1024 };
const commitIdPattern = /^[\da-f]{40,64}$/;

export function createHistoryReader(root: string, options: Pick<GitOptions, "roots" | "env">): HistoryReader {
  const git = findLocalGit(root, { ...options, ...gitLimits });
  if (git === undefined) return { open: async () => undefined, openIfMentioning: async () => undefined };
  // Request one commit more than `maxCommits`, to find out whether older commits exist.
  const listLastCommits = createBatchQueue({
    runAlone: (names: readonly string[]) => listCommits(git, names, maxCommits + 1),
    runTogether: (groups) => listCommitsOfEach(git, groups, maxCommits + 1),
    maxBatchSize,
  });
  const readObjects: ObjectReader = createBatchQueue({
    runAlone: (names: readonly string[]) => readGitObjects(git, new Set(names)),
    async runTogether(groups) {
      const objectsByName = await readGitObjects(git, new Set(groups.flat()));
      return objectsByName && groups.map(() => objectsByName);
    },
    maxBatchSize,
  });
  /** A unit is planned up to three times in a run, and listing the commits of its files walks the whole history. */
  const listsByNames = new Map<string, ReturnType<typeof listLastCommits>>();
  const findFormerNames = createFormerNameFinder(git);
  let mergeCheck: Promise<MergeCheck> | undefined;

  const nameFiles = (files: readonly string[]): ReadonlyMap<string, string> =>
    new Map(files.map((file) => [file, toSlashes(path.relative(root, file))]));

  async function listCommitsOfFiles(files: readonly string[]): Promise<FileCommits> {
    const namesByFile = nameFiles(files);
    const isListable = files.length > 0 && !files.some((file) => /[\r\n]/.test(file));
    if (!isListable) return { namesByFile, listed: [] };
    // A build records its files in the order in which their reads end.
    const names = [...namesByFile.values()].sort();
    const listed = await getOrCompute(listsByNames, names.join("\n"), () => listLastCommits(names));
    return { namesByFile, listed: listed ?? [] };
  }

  async function withFormerFiles(commits: FileCommits): Promise<FileCommits> {
    const { near, all } = await findFormerNames([...commits.namesByFile.values()], commits.listed);
    const addFiles = (names: readonly string[]): readonly string[] => [
      ...commits.namesByFile.keys(),
      ...names.map((name) => path.join(root, name)),
    ];
    const { listed } = near.length === 0 ? commits : await listCommitsOfFiles(addFiles(near));
    return { namesByFile: nameFiles(addFiles(all)), listed };
  }

  const toHistory = async (commits: FileCommits): Promise<GitHistory | undefined> => {
    const { namesByFile, listed } = await withFormerFiles(commits);
    if (listed.length === 0) return undefined;
    const isShallow = listed.some(({ isGrafted }) => isGrafted);
    // A shallow clone lacks the merge base with the default branch, so no commit counts as merged there. If the only
    // commit is the root commit, it counts as merged, since every branch has it.
    let isMerged: MergeCheck = () => !isShallow;
    if (!isShallow && listed[0]?.firstParent !== undefined) {
      mergeCheck ??= readMergeCheck(git);
      isMerged = await mergeCheck;
    }
    const toCommit = ({ id, firstParent, authoredAt, committedAt }: ListedCommit): HistoryCommit => ({
      id,
      authoredAt,
      committedAt,
      isRoot: firstParent === undefined && !isShallow,
      isMerged: isMerged(id),
    });
    return {
      commits: listed.slice(0, maxCommits).map(toCommit),
      isComplete: !isShallow && listed.length <= maxCommits,
      readTexts: (commitIds) => readTexts(git, readObjects, namesByFile, commitIds),
      async readOtherTexts(commitId, files) {
        if (files.some((file) => /[\r\n]/.test(file))) return undefined;
        return (await readTexts(git, readObjects, nameFiles(files), [commitId])).get(commitId);
      },
      removesLines: (commitId) => removesLines(git, commitId),
    };
  };

  return {
    open: async (files) => toHistory(await listCommitsOfFiles(files)),
    async openIfMentioning(file, words) {
      const commits = await listCommitsOfFiles([file]);
      if (commits.listed.length === 0) return undefined;
      const commitIds = commits.listed.slice(0, maxCommits).map(({ id }) => id);
      const textsByCommit = await readTexts(git, readObjects, commits.namesByFile, commitIds);
      const mayMention = commitIds.some((id) => {
        const text = textsByCommit.get(id)?.get(file);
        return text === undefined || words.some((word) => text.includes(word));
      });
      return mayMention ? toHistory(commits) : undefined;
    },
  };
}

async function readMergeCheck(git: LocalGit): Promise<MergeCheck> {
  const base = await findChangeBase(async (args) => (await git(args))?.toString());
  if (base === undefined || base.coversOnlyUnpushed) return () => false;
  if (base.ref === "HEAD") return () => true;
  const output = await git([
    "rev-list",
    "--first-parent",
    `--max-count=${maxUnmergedCommits}`,
    "HEAD",
    `^${base.ref}`,
    "--",
  ]);
  const unmergedIds = new Set(output?.toString().split("\n").filter(Boolean));
  return (commitId) => output !== undefined && unmergedIds.size < maxUnmergedCommits && !unmergedIds.has(commitId);
}

async function readTexts(
  git: LocalGit,
  readObjects: ObjectReader,
  namesByFile: ReadonlyMap<string, string>,
  commitIds: readonly string[],
): Promise<ReadonlyMap<string, ReadonlyMap<string, string>>> {
  // These IDs may come from a live object, which is untrusted. Pass only well-formed commit IDs to git.
  const validIds = commitIds.filter((id) => commitIdPattern.test(id));
  const names = validIds.flatMap((id) => [id, ...[...namesByFile.values()].map((name) => `${id}:${name}`)]);
  const objectsByName = await readObjects(names);
  const textsByCommit = new Map<string, ReadonlyMap<string, string>>();
  for (const id of validIds) {
    if (objectsByName?.get(id)?.type !== "commit") continue;
    const texts = new Map<string, string>();
    const missingNames: string[] = [];
    for (const [file, name] of namesByFile) {
      const object = objectsByName.get(`${id}:${name}`);
      if (object?.type === "blob") texts.set(file, decodeText(object.content));
      else missingNames.push(name);
    }
    if (missingNames.length === 0 || (texts.size > 0 && (await lacksFiles(git, id, missingNames))))
      textsByCommit.set(id, texts);
  }
  return textsByCommit;
}

/**
 * Whether the commit's tree has none of these files. In a partial clone, `cat-file` also reports unfetched blobs as
 * missing.
 */
async function lacksFiles(git: LocalGit, commitId: string, names: readonly string[]): Promise<boolean> {
  return (await git(["ls-tree", "--name-only", "-z", commitId, "--", ...names]))?.length === 0;
}

async function removesLines(git: LocalGit, commitId: string): Promise<boolean> {
  const output = await git(["diff-tree", "-r", "-z", "--numstat", "--no-renames", `${commitId}^`, commitId, "--"]);
  const isRemoval = (line: string): boolean => /^\d+\t[1-9]/.test(line) && /\.(?:ya?ml|json|tpl)$/i.test(line);
  return output?.toString().split("\0").some(isRemoval) ?? true;
}
