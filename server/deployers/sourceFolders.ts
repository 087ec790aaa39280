/** Finds and lists the folder that a deployer's Git source names. */
import { readdir } from "node:fs/promises";
import path from "node:path";
import { getOrCompute } from "../common/maps.ts";
import { isWithin, toSlashes } from "../files/findFiles.ts";
import { kustomizationNames } from "../files/kustomization.ts";
import { withDiskTimeout } from "../files/regularFile.ts";
import { hasOtherOwner, isSameRepository, joinWithin, pathExists } from "../files/repository.ts";
import { relocateInto } from "../render/kustomize/remoteEntries.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import type { Rendering } from "../render/model.ts";
import { refuseAt } from "../render/refusals.ts";
import type { SourceFolder, UnitWorkspace } from "./discovery.ts";

export interface GitFolder {
  readonly url: string | undefined;
  readonly ref: string | undefined;
  /** Set if `ref` is a range by which this tool selects a tag. */
  readonly rangeOf?: "flux" | "argo" | undefined;
  readonly path: string;
}

const maxEntries = 10_000;

/** Without an address or remotes there is nothing to compare, and the repository is taken to be this one. */
export function mayBeOwnRepository(url: string | undefined, remotes: readonly string[]): boolean {
  return url === undefined || url.includes("${") || remotes.length === 0 || remotes.some((remote) => isSameRepository(url, remote));
}

/** Opens the folder in the working tree if the URL is this repository's, whatever the revision; otherwise in a fetched checkout. */
export async function openGitFolder(
  git: GitFolder,
  remotes: readonly string[],
  at: LocatedValue,
  workspace: UnitWorkspace,
): Promise<SourceFolder> {
  const { repository, unsavedTexts } = workspace;
  const folder = mayBeOwnRepository(git.url, remotes) ? await repository.resolve(git.path) : undefined;
  if (folder !== undefined && ((await pathExists(folder)) || [...unsavedTexts.keys()].some((file) => isWithin(file, folder))))
    return { folder, top: repository.top };
  if (git.url === undefined || (folder !== undefined && remotes.length > 0 && followsWorkingTree(git, remotes))) {
    const isDefault = git.ref === undefined || ["", "HEAD", "main", "master"].includes(git.ref);
    const elsewhere = isDefault ? "check the repository that holds it" : `run the check on the branch ${git.ref}`;
    refuseAt(at, `${git.path} is not in this repository`, `Correct the path, or ${elsewhere}`);
  }
  const remote = {
    kind: "git",
    url: git.url,
    ...(git.ref && git.ref !== "HEAD" && { ref: git.ref }),
    ...(git.rangeOf && { rangeOf: git.rangeOf }),
  } as const;
  const top = await workspace.resolveRemote(remote, at);
  if (!(await pathExists(joinWithin(top, git.path))))
    refuseAt(at, `${git.path} is not in the fetched repository`, "Correct the path or the revision");
  return { folder: joinWithin(top, git.path), top, remote };
}

/**
 * Whether the ref is a branch of this repository, which will receive the working tree's files: fetching it would hide a deleted folder.
 * False for a commit, a version, a range, or another owner's repository of the same name.
 */
function followsWorkingTree({ url = "", ref = "", rangeOf }: GitFolder, remotes: readonly string[]): boolean {
  if (url.includes("${")) return true;
  // For Argo CD, a range such as 1.x may name a branch.
  const isTagRange = rangeOf === "flux" || (rangeOf === "argo" && /[^\w.-]/.test(ref));
  const isPinned = isTagRange || /^(?:[\da-f]{40}$|v?\d+\.\d+\.\d)/.test(ref);
  return !isPinned && remotes.some((remote) => isSameRepository(url, remote) && !hasOtherOwner(url, remote));
}

export async function hasKustomization(folder: string, exists: (file: string) => Promise<boolean> = pathExists): Promise<boolean> {
  return (await Promise.all(kustomizationNames.map((name) => exists(path.join(folder, name))))).includes(true);
}

export interface FolderEntry {
  readonly file: string;
  /** Relative to the listed folder, with forward slashes. */
  readonly name: string;
  readonly type: "file" | "folder" | "link";
}

/** Visits a folder's entries in lexical order, unsaved files included. `visit` answers whether to enter a folder. */
export async function walkFolder(
  root: string,
  at: LocatedValue,
  open: ReadonlyMap<string, string>,
  visit: (entry: FolderEntry) => Promise<boolean>,
): Promise<void> {
  const unsaved = new Map<string, Map<string, FolderEntry["type"]>>();
  for (const file of open.keys()) {
    for (let current = file; current.startsWith(`${root}${path.sep}`); current = path.dirname(current))
      getOrCompute(unsaved, path.dirname(current), () => new Map()).set(path.basename(current), current === file ? "file" : "folder");
  }
  let count = 0;
  async function walk(folder: string): Promise<void> {
    const entries = new Map(unsaved.get(folder));
    const saved = await withDiskTimeout(() => readdir(folder, { withFileTypes: true })).catch(() =>
      entries.size > 0 ? [] : refuseAt(at, `${path.basename(folder)} is not a readable folder`, "Check the path and its permissions"),
    );
    for (const entry of saved) entries.set(entry.name, entry.isDirectory() ? "folder" : entry.isSymbolicLink() ? "link" : "file");
    entries.delete(".git");
    count += entries.size;
    if (count > maxEntries) refuseAt(at, `${path.basename(root)} holds too many files`, "List its manifests in a kustomization.yaml");
    for (const [name, type] of [...entries].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const file = path.join(folder, name);
      if ((await visit({ file, name: toSlashes(path.relative(root, file)), type })) && type === "folder") await walk(file);
    }
  }
  await walk(root);
}

/** Moves locations in a fetched checkout to the line that names it, so that no finding or fix points into the cache. */
export function relocateFetched(rendering: Rendering, { top, remote }: SourceFolder, at: LocatedValue): Rendering {
  return remote === undefined ? rendering : relocateInto(rendering, top, at);
}
