/** Finds and lists the folder that a deployer's Git source names. */
import path from "node:path";
import { getOrCompute } from "../common/maps.ts";
import { isWithin, toSlashes } from "../files/findFiles.ts";
import { kustomizationNames } from "../files/kustomization.ts";
import { listFolder } from "../files/regularFile.ts";
import { hasSameHostButOtherOwner, hasSameRepositoryName, joinWithin, pathExists } from "../files/repository.ts";
import { relocateSourcesToEntry } from "../render/kustomize/remoteEntries.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import type { Rendering } from "../render/model.ts";
import { throwFailureAt, throwRenderErrorAt } from "../render/refusals.ts";
import type { SourceFolder, UnitWorkspace } from "./discovery.ts";

export interface GitFolder {
  readonly url: string | undefined;
  readonly ref: string | undefined;
  /** Set if `ref` is a semver range that selects a tag; names the tool whose range rules apply. */
  readonly rangeOf?: "flux" | "argo" | undefined;
  readonly path: string;
}

const maxWalkedEntries = 10_000;

/**
 * Whether a Git URL may refer to this repository. True also if it cannot be compared: the URL is missing or has a variable, or there are no
 * remotes.
 */
export function mayBeThisRepository(url: string | undefined, remotes: readonly string[]): boolean {
  return url === undefined || url.includes("${") || remotes.length === 0 || remotes.some((remote) => hasSameRepositoryName(url, remote));
}

/** Opens the folder in the working tree if the URL is this repository's, whatever the revision; otherwise in a fetched checkout. */
export async function openGitFolder(
  gitFolder: GitFolder,
  remotes: readonly string[],
  errorLocation: LocatedValue,
  workspace: UnitWorkspace,
): Promise<SourceFolder> {
  const { repository, unsavedTexts } = workspace;
  const folder = mayBeThisRepository(gitFolder.url, remotes) ? await repository.resolvePath(gitFolder.path) : undefined;
  if (folder !== undefined && ((await pathExists(folder)) || [...unsavedTexts.keys()].some((file) => isWithin(file, folder)))) {
    if (isPinnedRef(gitFolder) || (remotes.length > 0 && !isWorkingTreeBranch(gitFolder, remotes) && gitFolder.url !== undefined))
      workspace.markSourceUncertain();
    return { folder, top: repository.top };
  }
  if (gitFolder.url === undefined || (folder !== undefined && remotes.length > 0 && isWorkingTreeBranch(gitFolder, remotes))) {
    const isDefaultBranch = gitFolder.ref === undefined || ["", "HEAD", "main", "master"].includes(gitFolder.ref);
    const alternativeAdvice = isDefaultBranch ? "check the repository that holds it" : `run the check on the branch ${gitFolder.ref}`;
    if (!isDefaultBranch || gitFolder.url === undefined || gitFolder.url.includes("${")) workspace.markSourceUncertain();
    throwFailureAt(errorLocation, `${gitFolder.path} is not in this repository`, `Correct the path, or ${alternativeAdvice}`, {
      missingPath: folder ?? gitFolder.path,
    });
  }
  const remoteSource = {
    kind: "git",
    url: gitFolder.url,
    ...(gitFolder.ref && gitFolder.ref !== "HEAD" && { ref: gitFolder.ref }),
    ...(gitFolder.rangeOf && { rangeOf: gitFolder.rangeOf }),
  } as const;
  const checkoutRoot = await workspace.resolveRemote(remoteSource, errorLocation);
  if (!(await pathExists(joinWithin(checkoutRoot, gitFolder.path))))
    throwRenderErrorAt(errorLocation, `${gitFolder.path} is not in the fetched repository`, "Correct the path or the revision");
  return { folder: joinWithin(checkoutRoot, gitFolder.path), top: checkoutRoot, remote: remoteSource };
}

/**
 * Whether the ref is a branch of this repository that the working tree's files will be pushed to. Such a ref must not be fetched, since
 * that would hide a deleted folder. False for a commit, a version, a range, or another owner's repository of the same name.
 */
function isWorkingTreeBranch(gitFolder: GitFolder, remotes: readonly string[]): boolean {
  const { url = "" } = gitFolder;
  if (url.includes("${")) return true;
  return !isPinnedRef(gitFolder) && remotes.some((remote) => hasSameRepositoryName(url, remote) && !hasSameHostButOtherOwner(url, remote));
}

function isPinnedRef({ ref = "", rangeOf }: GitFolder): boolean {
  // For Argo CD, a range such as 1.x may name a branch.
  const isTagRange = rangeOf === "flux" || (rangeOf === "argo" && /[^\w.-]/.test(ref));
  return isTagRange || /^(?:[\da-f]{40}$|v?\d+\.\d+\.\d)/.test(ref);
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
  errorLocation: LocatedValue,
  unsavedTexts: ReadonlyMap<string, string>,
  visit: (entry: FolderEntry) => Promise<boolean>,
): Promise<void> {
  const unsavedEntriesByFolder = new Map<string, Map<string, FolderEntry["type"]>>();
  for (const file of unsavedTexts.keys()) {
    for (let entryPath = file; entryPath.startsWith(`${root}${path.sep}`); entryPath = path.dirname(entryPath))
      getOrCompute(unsavedEntriesByFolder, path.dirname(entryPath), () => new Map()).set(
        path.basename(entryPath),
        entryPath === file ? "file" : "folder",
      );
  }
  let entryCount = 0;
  async function walk(folder: string): Promise<void> {
    const typesByName = new Map(unsavedEntriesByFolder.get(folder));
    const diskEntries = await listFolder(folder).catch(() =>
      typesByName.size > 0
        ? []
        : throwRenderErrorAt(errorLocation, `${path.basename(folder)} is not a readable folder`, "Check the path and its permissions"),
    );
    for (const entry of diskEntries) typesByName.set(entry.name, entry.isDirectory() ? "folder" : entry.isSymbolicLink() ? "link" : "file");
    typesByName.delete(".git");
    entryCount += typesByName.size;
    if (entryCount > maxWalkedEntries)
      throwRenderErrorAt(errorLocation, `${path.basename(root)} holds too many files`, "List its manifests in a kustomization.yaml");
    for (const [name, type] of [...typesByName].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const file = path.join(folder, name);
      if ((await visit({ file, name: toSlashes(path.relative(root, file)), type })) && type === "folder") await walk(file);
    }
  }
  await walk(root);
}

/**
 * Moves source locations inside a fetched checkout to the field that references the checkout, so that no finding or fix points into the
 * cache.
 */
export function relocateToDeclaringField(rendering: Rendering, { top, remote }: SourceFolder, declaringField: LocatedValue): Rendering {
  return remote === undefined ? rendering : relocateSourcesToEntry(rendering, top, declaringField);
}
