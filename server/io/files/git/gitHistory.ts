/** Reads the last commits of some files with the user's git. No command starts a filter, a pager or a fetch. */
import path from "node:path";
import { findChangeBase } from "../../../../shared/changeBase.ts";
import { getOrCompute } from "../../../../shared/fieldpath/collections.ts";
import type { Commit, CommitHistory } from "../../../../shared/ownership/history/model.ts";
import type { LRUCache } from "../../caching/lruCache.ts";
import { toSlashes } from "../findFiles.ts";
import { decodeText } from "../textEncoding.ts";
import { findLocalGit, type GitOptions, type LocalGit, readGitObjects } from "./git.ts";

export interface GitHistory extends Pick<CommitHistory, "commits" | "isComplete"> {
  /** The files' texts by commit, without those that a commit lacks. A commit that cannot be read is left out. */
  readTexts(commitIds: readonly string[]): Promise<ReadonlyMap<string, ReadonlyMap<string, string>>>;
  /** Whether a commit removes lines from a file that may hold manifests. True if git cannot tell. */
  removesLines(commitId: string): Promise<boolean>;
}

/** Whether the default branch has a commit of the current one. */
export type MergeCheck = (commitId: string) => boolean;

interface HistoryOptions extends Pick<GitOptions, "roots" | "env"> {
  /** By repository root. All files of a run share it, so that git is asked for the branches once. */
  readonly mergeChecks: LRUCache<string, Promise<MergeCheck>>;
}

const maxCommits = 20;
const maxUnmergedCommits = 1_000;
const gitLimits = { maxMs: 10_000, maxBytes: 32 * 1024 * 1024 };
const commitIdPattern = /^[\da-f]{40,64}$/;

/** Lists the commits that changed any of the files. Undefined if there are none, or git cannot read the repository. */
export async function openGitHistory(root: string, files: readonly string[], options: HistoryOptions): Promise<GitHistory | undefined> {
  const git = findLocalGit(root, { ...options, ...gitLimits });
  const namesByFile = new Map(files.map((file) => [file, toSlashes(path.relative(root, file))]));
  if (git === undefined || files.length === 0 || files.some((file) => /[\r\n]/.test(file))) return undefined;
  // Along first parents, a branch's change counts from its merge, before which it was not deployed.
  const args = ["rev-list", "--first-parent", `--max-count=${maxCommits + 1}`, "--format=%at %ct %P;%D", "--stdin"];
  const output = (await git(args, `${["HEAD", "--", ...namesByFile.values()].join("\n")}\n`))?.toString() ?? "";
  const lines = [...output.matchAll(/^commit (\w+)\n(\d+) (\d+) ([\w ]*);(.*)$/gm)];
  if (lines.length === 0) return undefined;
  const isShallow = lines.some(([, , , , , decorations = ""]) => decorations.split(", ").includes("grafted"));
  const listed = lines.slice(0, maxCommits).map(([, id = "", authorTime, commitTime, parents]) => ({
    id,
    authoredAt: Number(authorTime) * 1000,
    committedAt: Number(commitTime) * 1000,
    isRoot: parents === "" && !isShallow,
  }));
  // A shallow clone does not show where its branch left the default one. Every branch starts at the root.
  const isMerged: MergeCheck =
    isShallow || listed[0]?.isRoot ? () => !isShallow : await getOrCompute(options.mergeChecks, root, () => readMergeCheck(git));
  return {
    commits: listed.map((commit): Commit => ({ ...commit, isMerged: isMerged(commit.id) })),
    isComplete: !isShallow && lines.length <= maxCommits,
    readTexts: (commitIds) => readTexts(git, namesByFile, commitIds),
    removesLines: (commitId) => removesLines(git, commitId),
  };
}

async function readMergeCheck(git: LocalGit): Promise<MergeCheck> {
  const base = await findChangeBase(async (args) => (await git(args))?.toString());
  if (base === undefined || base.coversOnlyUnpushed) return () => false;
  if (base.ref === "HEAD") return () => true;
  const output = await git(["rev-list", "--first-parent", `--max-count=${maxUnmergedCommits}`, "HEAD", `^${base.ref}`, "--"]);
  const unmergedIds = new Set(output?.toString().split("\n").filter(Boolean));
  return (commitId) => output !== undefined && unmergedIds.size < maxUnmergedCommits && !unmergedIds.has(commitId);
}

async function readTexts(
  git: LocalGit,
  namesByFile: ReadonlyMap<string, string>,
  commitIds: readonly string[],
): Promise<ReadonlyMap<string, ReadonlyMap<string, string>>> {
  // A revision from a live object is not trusted to be an id.
  const validIds = commitIds.filter((id) => commitIdPattern.test(id));
  const names = validIds.flatMap((id) => [id, ...[...namesByFile.values()].map((name) => `${id}:${name}`)]);
  const objectsByName = await readGitObjects(git, new Set(names));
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
    if (missingNames.length === 0 || (texts.size > 0 && (await lacksFiles(git, id, missingNames)))) textsByCommit.set(id, texts);
  }
  return textsByCommit;
}

/** A partial clone also reports a file as missing if it only lacks its content. */
async function lacksFiles(git: LocalGit, commitId: string, names: readonly string[]): Promise<boolean> {
  return (await git(["ls-tree", "--name-only", "-z", commitId, "--", ...names]))?.length === 0;
}

async function removesLines(git: LocalGit, commitId: string): Promise<boolean> {
  const output = await git(["diff-tree", "-r", "-z", "--numstat", "--no-renames", `${commitId}^`, commitId, "--"]);
  const isRemoval = (line: string): boolean => /^\d+\t[1-9]/.test(line) && /\.(?:ya?ml|json|tpl)$/i.test(line);
  return output?.toString().split("\0").some(isRemoval) ?? true;
}
