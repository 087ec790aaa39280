/**
 * Opens a Git revision as a read-only folder, without a checkout. The folder is a mount: the working tree, with each
 * path that differs replaced from Git's objects. Files that Git ignores, such as downloaded subcharts, are therefore
 * the same in both.
 */

import { createHash } from "node:crypto";
import { lstat, readlink } from "node:fs/promises";
import path from "node:path";
import { toGitConfigArgs } from "../../../../shared/gitSafety.ts";
import { maxFileBytes } from "../../../../shared/inputLimits.ts";
import { isLockedByGitCrypt } from "../../../../shared/manifest/gitCrypt.ts";
import { isLfsPointer } from "../../../../shared/manifest/gitLfs.ts";
import { groupBy } from "../../../../shared/util/collections.ts";
import { toSlashes } from "../findFiles.ts";
import {
  addMount,
  findWorkingTree,
  type Mount,
  type MountEntry,
  readMountedLink,
  startsWithFolder,
} from "../mounts.ts";
import { readRegularFile, resolveRealPath, withDiskTimeout } from "../regularFile.ts";
import { findLocalGit, type GitOptions, type LocalGit, readBlobs } from "./git.ts";
import { pathExists } from "./repository.ts";

export interface Revision extends Omit<Mount, "entries"> {
  readonly commit: string;
  /**
   * The paths in the working tree that were added, edited or deleted since the revision. A folder, such as a new
   * submodule, means that everything in it has changed.
   */
  readonly changedFiles: readonly string[];
  /** The revision's symbolic links, as paths in the working tree. */
  readonly links: readonly string[];
  /**
   * Whether a path in the working tree is a regular file in the revision and, according to Git's timestamp check, has
   * not changed since.
   */
  isCommittedFile(file: string): boolean;
  /** False if the clone lacks the revision's version of a changed file. Reading that file then fails. */
  readonly isComplete: boolean;
  /**
   * The changed files whose content cannot be read from Git's objects, such as LFS pointers and encrypted files. A
   * deployer may still get the real content.
   */
  readonly unreadableFiles: readonly UnreadableFile[];
  /**
   * Opens the first parent. Undefined if there is none or it cannot be read, and "shallow" if the clone ends before it.
   */
  openParent(): Promise<Revision | "shallow" | undefined>;
  close(): void;
}

export interface UnreadableFile {
  /** The path in the working tree. */
  readonly file: string;
  readonly problem: "missing" | "tooLarge" | "lfsPointer" | "encrypted";
}

export interface RevisionRequest extends Pick<GitOptions, "roots" | "env"> {
  /** Opens the merge base of the ref and HEAD, which a pull request is compared with. */
  readonly isMergeBase?: boolean;
}

interface TreeEntry {
  readonly mode: string;
  readonly id: string;
}

interface Differences {
  readonly entries: Map<string, MountEntry>;
  readonly changedNames: Set<string>;
  /**
   * Whether a name is a regular file of the commit that Git reports as unchanged, without a comparison of contents.
   * Always false for files in submodules.
   */
  isCommitted(name: string): boolean;
}

const folderMode = "040000";
const linkMode = "120000";
const submoduleMode = "160000";
const maxTotalBytes = 256 * 1024 * 1024;
const gitLimits = { maxMs: 120_000, maxBytes: 2 * maxTotalBytes };
const maxSubmodules = 200;
const missingBlobCode = "ENODATA";

/**
 * Opens the revision `ref` of the repository at `repositoryRoot`. The folder's path depends only on the commit. It
 * shows the revision as long as the working tree does not change: open it again after that.
 */
export async function openRevision(
  repositoryRoot: string,
  ref: string,
  request: RevisionRequest,
): Promise<Revision | { readonly problem: string }> {
  const root = findWorkingTree(repositoryRoot);
  const options = { ...request, ...gitLimits, roots: [root, ...request.roots] };
  let ownerAdvice: string | undefined;
  const onFailure = (stderr: string): void => {
    ownerAdvice = /git config --global --add safe\.directory .*/.exec(stderr)?.[0];
  };
  const git = findLocalGit(root, { ...options, onFailure });
  if (git === undefined) return { problem: "git was not found in PATH" };
  const commit = await readLine(
    git,
    request.isMergeBase
      ? ["merge-base", "--end-of-options", ref, "HEAD"]
      : ["rev-parse", "--verify", "--end-of-options", `${ref}^{commit}`],
  );
  if (ownerAdvice !== undefined)
    return { problem: `another user owns this repository, so git refuses it. If you trust it, run: ${ownerAdvice}` };
  if (commit === undefined) return { problem: await explainMissingRevision(git, ref, request.isMergeBase === true) };
  const differences = await findDifferences(root, commit, options, { bytes: maxTotalBytes, submodules: maxSubmodules });
  if (differences === undefined) return { problem: `git could not list the changes: try "git diff ${commit}"` };
  const { entries, changedNames, isCommitted } = differences;
  const folder = path.join(`${root}@${commit.slice(0, 12)}`, path.basename(root));
  const location = { folder, root, realRoot: await resolveRealPath(root).catch(() => root) };
  return {
    ...location,
    commit,
    changedFiles: [...changedNames].sort().map((name) => path.join(root, name)),
    links: [...entries].flatMap(([name, { kind }]) => (kind === "link" ? path.join(root, name) : [])),
    isCommittedFile: (file) =>
      startsWithFolder(file, root) && isCommitted(toSlashes(file.slice(root.length)).replace(/^\//, "")),
    isComplete: ![...entries.values()].some((entry) => entry.kind === "file" && entry.content === missingBlobCode),
    unreadableFiles: [...entries].flatMap(([name, entry]) => {
      const problem = entry.kind === "file" ? findContentProblem(entry.content) : undefined;
      return problem === undefined ? [] : { file: path.join(root, name), problem };
    }),
    async openParent() {
      const parentId = /^tree \w+\nparent (\w+)/.exec((await readLine(git, ["cat-file", "commit", commit])) ?? "")?.[1];
      if (parentId === undefined) return undefined;
      const parent = await openRevision(root, parentId, { ...request, isMergeBase: false });
      if (!("problem" in parent)) return parent;
      return (await readLine(git, ["rev-parse", "--is-shallow-repository"])) === "true" ? "shallow" : undefined;
    },
    close: addMount({ ...location, entries }),
  };
}

function findContentProblem(content: Buffer | string): UnreadableFile["problem"] | undefined {
  if (typeof content === "string") return content === missingBlobCode ? "missing" : "tooLarge";
  const start = content.toString("utf8", 0, 4096);
  if (isLfsPointer(start)) return "lfsPointer";
  // A SOPS file counts as encrypted only if its `kind` is encrypted too. In the usual setup `kind` stays readable, so
  // the object can still be identified.
  return isLockedByGitCrypt(start) || /^\t?"?kind"?: "?ENC\[/m.test(start) ? "encrypted" : undefined;
}

/**
 * Lists the paths that differ between a commit and the working tree. The paths are relative to the working tree's root.
 * Returns undefined if the clone lacks the commit.
 */
export async function listChangedNames(
  repositoryRoot: string,
  commit: string,
  request: RevisionRequest,
): Promise<readonly string[] | undefined> {
  if (!/^[\da-f]{40,64}$/.test(commit)) return undefined;
  const root = findWorkingTree(repositoryRoot);
  const options = { ...request, ...gitLimits, roots: [root, ...request.roots] };
  const differences = await findDifferences(root, commit, options, { bytes: 0, submodules: maxSubmodules });
  return differences && [...differences.changedNames];
}

async function readLine(git: LocalGit, args: readonly string[]): Promise<string | undefined> {
  return (await git(args))?.toString().trim();
}

async function readList(git: LocalGit, args: readonly string[]): Promise<readonly string[] | undefined> {
  return (await git(args))?.toString().split("\0").filter(Boolean);
}

async function explainMissingRevision(git: LocalGit, ref: string, isMergeBase: boolean): Promise<string> {
  const isShallow = await readLine(git, ["rev-parse", "--is-shallow-repository"]);
  if (isShallow === undefined) return "the inputs are not in a Git repository that git can read";
  if (isShallow === "true")
    return `this shallow clone lacks ${ref}${isMergeBase ? " or its merge base" : ""}. Fetch the history (fetch-depth: 0, GIT_DEPTH: 0 or git fetch --unshallow)`;
  return `${ref} is not a revision ${isMergeBase ? "that shares history with HEAD" : "of this repository"}. Check its name, or fetch it first`;
}

/** Compares a working tree and its submodules with a commit. `budget` is what remains of the limits. */
async function findDifferences(
  root: string,
  commit: string,
  options: GitOptions,
  budget: { bytes: number; submodules: number },
): Promise<Differences | undefined> {
  const git = findLocalGit(root, options);
  if (git === undefined) return undefined;
  const [tree, suspectNames] = await Promise.all([readTree(git, commit), listSuspectNames(git, commit)]);
  if (tree === undefined || suspectNames === undefined) return undefined;
  const changedNames = new Set<string>();
  const crlfNames = await selectCrlfNames(
    git,
    root,
    [...suspectNames].filter((name) => tree.has(name)),
  );
  for (const name of suspectNames)
    if (!(await hasSameContent(path.join(root, name), tree.get(name), crlfNames.has(name)))) changedNames.add(name);

  const entries = new Map<string, MountEntry>();
  const submoduleChanges: string[] = [];
  const namesByMode = groupBy(tree.keys(), (name) => tree.get(name)?.mode);
  for (const name of namesByMode.get(submoduleMode) ?? []) {
    const { id = "" } = tree.get(name) ?? {};
    if (!(await pathExists(path.join(root, name, ".git")))) continue;
    const inner =
      budget.submodules-- > 0 ? await findDifferences(path.join(root, name), id, options, budget) : undefined;
    if (inner === undefined) changedNames.add(name);
    else changedNames.delete(name);
    for (const [innerName, entry] of inner?.entries ?? []) entries.set(`${name}/${innerName}`, entry);
    for (const innerName of inner?.changedNames ?? []) submoduleChanges.push(`${name}/${innerName}`);
  }

  const replacedNames = new Set(namesByMode.get(linkMode));
  for (const name of changedNames)
    for (let part = name; part !== "."; part = path.posix.dirname(part)) replacedNames.add(part);
  const blobIds = [...replacedNames].flatMap((name) =>
    tree.get(name)?.mode.match(/^1[02]0/) ? (tree.get(name)?.id ?? []) : [],
  );
  const contentsById = await readBlobsWithinBudget(git, new Set(blobIds), budget);
  for (const name of replacedNames) {
    const { mode, id = "" } = tree.get(name) ?? {};
    const content = contentsById.get(id) ?? missingBlobCode;
    if (mode === undefined) entries.set(name, { kind: "absent" });
    else if (mode === folderMode || mode === submoduleMode)
      entries.set(name, { kind: "folder", isOnDisk: !changedNames.has(name) });
    else if (mode === linkMode && typeof content !== "string")
      entries.set(name, { kind: "link", target: content.toString() });
    else
      entries.set(name, {
        kind: "file",
        content: crlfNames.has(name) && typeof content !== "string" ? withLineEnds(content, "\r\n") : content,
      });
  }
  return {
    entries,
    changedNames: new Set([...changedNames, ...submoduleChanges]),
    isCommitted: (name) => tree.get(name)?.mode.startsWith("100") === true && !suspectNames.has(name),
  };
}

async function readTree(git: LocalGit, commit: string): Promise<ReadonlyMap<string, TreeEntry> | undefined> {
  const lines = await readList(git, ["ls-tree", "-r", "-t", "-z", commit]);
  if (lines === undefined) return undefined;
  const tree = new Map<string, TreeEntry>();
  for (const line of lines) {
    const tab = line.indexOf("\t");
    const name = line.slice(tab + 1);
    if (isSafeName(name))
      tree.set(name, { mode: line.slice(0, 6), id: line.slice(line.lastIndexOf(" ", tab) + 1, tab) });
  }
  return tree;
}

/** Git's objects can hold names that lead out of the working tree, although Git refuses to check them out. */
export function isSafeName(name: string): boolean {
  return !/(?:^|\/)(?:\.{0,2}|\.git)(?:\/|$)/.test(toSlashes(name));
}

/**
 * Lists the paths that may differ from the commit. Git judges by timestamps, because refreshing its index would be a
 * write.
 */
async function listSuspectNames(git: LocalGit, commit: string): Promise<ReadonlySet<string> | undefined> {
  // Git runs a file's clean filter if its timestamp is too close to that of the index, so all filters are switched off.
  const filterKeys = (await readList(git, ["config", "--name-only", "-z", "--list"]))?.filter((key) =>
    key.startsWith("filter."),
  );
  if (filterKeys === undefined || filterKeys.some((key) => key.includes("="))) return undefined;
  const noFilters = toGitConfigArgs(filterKeys.map((key) => `${key}=`));
  const [trackedNames, untrackedNames] = await Promise.all([
    // With `--ignore-submodules=dirty`, git starts no process in a submodule. The flag also overrides any `ignore`
    // setting in .gitmodules.
    readList(git, [
      ...noFilters,
      "diff-index",
      "--ignore-submodules=dirty",
      "--name-only",
      "--no-renames",
      "-z",
      commit,
      "--",
    ]),
    readList(git, ["ls-files", "--others", "--exclude-standard", "-z"]),
  ]);
  if (trackedNames === undefined || untrackedNames === undefined) return undefined;
  return new Set([...trackedNames, ...untrackedNames.map((name) => name.replace(/\/$/, ""))].filter(isSafeName));
}

/**
 * Selects the files that have CRLF only in the working tree, because of `core.autocrlf` or an attribute. Git commits
 * them with LF.
 */
async function selectCrlfNames(git: LocalGit, root: string, names: readonly string[]): Promise<ReadonlySet<string>> {
  const crlfNames: string[] = [];
  for (const name of names)
    if ((await readRegularFile(path.join(root, name), maxFileBytes.revision).catch(() => undefined))?.includes("\r\n"))
      crlfNames.push(name);
  if (crlfNames.length === 0) return new Set();
  const convertsAll = /^(?:true|input|yes|on|1)$/i.test((await readLine(git, ["config", "core.autocrlf"])) ?? "");
  // Each file gets a triple of name, attribute and value for `text`, and one for `eol`.
  const fields =
    (await git(["check-attr", "--stdin", "-z", "text", "eol"], crlfNames.join("\0")))?.toString().split("\0") ?? [];
  const isConverted = (text = "unset", eol?: string): boolean =>
    text !== "unset" && (convertsAll || text !== "unspecified" || eol !== "unspecified");
  return new Set(crlfNames.filter((_, index) => isConverted(fields[6 * index + 2], fields[6 * index + 5])));
}

function withLineEnds(content: Buffer, lineEnd: string): Buffer {
  return content.includes(0) ? content : Buffer.from(content.toString("latin1").replace(/\r?\n/g, lineEnd), "latin1");
}

async function hasSameContent(file: string, entry: TreeEntry | undefined, isCrlf: boolean): Promise<boolean> {
  if (entry === undefined) return false;
  try {
    const isLink = (await withDiskTimeout(() => lstat(file))).isSymbolicLink();
    const textLink = readMountedLink(file);
    if ((isLink || textLink !== undefined) !== (entry.mode === linkMode)) return false;
    const readDisk = (): Promise<Buffer> =>
      isLink ? withDiskTimeout(() => readlink(file, "buffer")) : readRegularFile(file, maxFileBytes.revision);
    const content = textLink === undefined ? await readDisk() : Buffer.from(textLink);
    const algorithm = entry.id.length === 40 ? "sha1" : "sha256";
    const isBlob = (blob: Buffer): boolean =>
      createHash(algorithm).update(`blob ${blob.length}\0`).update(blob).digest("hex") === entry.id;
    return isBlob(content) || (isCrlf && isBlob(withLineEnds(content, "\n")));
  } catch {
    return false;
  }
}

/** Reads blobs, smallest first. One that exceeds a limit maps to `EFBIG`, and one that the clone lacks is left out. */
async function readBlobsWithinBudget(
  git: LocalGit,
  ids: ReadonlySet<string>,
  budget: { bytes: number },
): Promise<ReadonlyMap<string, Buffer | string>> {
  const listing = ids.size === 0 ? undefined : await git(["cat-file", "--batch-check"], `${[...ids].join("\n")}\n`);
  const blobs = [...(listing?.toString() ?? "").matchAll(/^(\w+) blob (\d+)$/gm)].map(([, id = "", size]) => ({
    id,
    size: Number(size),
  }));
  const fittingIds = new Set<string>();
  const tooLarge = new Map<string, Buffer | string>();
  for (const { id, size } of blobs.sort((a, b) => a.size - b.size)) {
    if (size > Math.min(maxFileBytes.revision, budget.bytes)) tooLarge.set(id, "EFBIG");
    else {
      fittingIds.add(id);
      budget.bytes -= size;
    }
  }
  return new Map([...tooLarge, ...((await readBlobs(git, fittingIds)) ?? [])]);
}
