/** Finds and lists the folder that a deployer's Git source names. */

import path from "node:path";
import { kustomizationNames } from "../../../shared/manifest/kustomizationNames.ts";
import { extendNextStep } from "../../../shared/ownership/model/nextStep.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import {
  type GitSource,
  hasSameRepositoryName,
  isSameRepository,
  isWithin,
  joinWithin,
  listFolder,
  listMissingSubmodules,
  pathExists,
  startsWithFolder,
  toSlashes,
} from "../../io/files/public.ts";
import { relocateSourcesToEntry } from "../render/kustomize/remoteEntries.ts";
import type { LocatedValue } from "../render/locatedValues.ts";
import type { Rendering } from "../render/model.ts";
import {
  createRenderProblemAt,
  refuseBackslash,
  throwFailureAt,
  throwRenderError,
  throwRenderErrorAt,
  toRenderProblem,
} from "../render/refusals.ts";
import type { SourceFolder, UnitWorkspace } from "./discovery.ts";

export interface GitFolder {
  /**
   * Set if the deployer object itself comes from this source, which is therefore this repository even without a known
   * URL.
   */
  readonly isParentsSource?: boolean;
  readonly readBy: Omit<GitSource, "isIgnored">;
  readonly url: string | undefined;
  readonly ref: string | undefined;
  /** Set if `ref` is a semver range that selects a tag; names the tool whose range rules apply. */
  readonly rangeOf?: "flux" | "argo" | undefined;
  /**
   * Whether `ref` is a tag or commit rather than a branch. Undefined if the deployer object does not say, in which case
   * the refs of the local clone decide.
   */
  readonly isPinned?: boolean | undefined;
  readonly path: string;
  /**
   * Which Git submodules below the folder the deployer reads: `all` of them, or only those `of a chart`, when the
   * folder has a Chart.yaml. It has no effect on a folder with a kustomization, which lists its files. Undefined if the
   * deployer checks out no submodules.
   */
  readonly readsSubmodules?: "all" | "of a chart" | undefined;
}

const maxWalkedEntries = 10_000;

/**
 * Whether a Git URL may refer to this repository. True also if it cannot be compared: the URL is missing or has a
 * variable, or there are no remotes.
 */
export function mayBeThisRepository(url: string | undefined, remotes: readonly string[]): boolean {
  return (
    url === undefined ||
    url.includes("${") ||
    remotes.length === 0 ||
    remotes.some((remote) => isSameRepository(url, remote))
  );
}

/**
 * Opens the folder that a Git source names. A branch of this repository is the working tree, since that is what will be
 * pushed to it. A pinned revision is read from the clone, and anything else from a fetched checkout.
 */
export async function openGitFolder(
  gitFolder: GitFolder,
  remotes: readonly string[],
  errorLocation: LocatedValue,
  workspace: UnitWorkspace,
): Promise<SourceFolder> {
  const { repository, unsavedTexts, sourceCommit } = workspace;
  const { url, ref, rangeOf } = gitFolder;
  const isOwn = mayBeThisRepository(url, remotes);
  const isPinned = isOwn && url !== undefined && (await isPinnedRef(gitFolder, workspace));
  if (isOwn && !isPinned && sourceCommit !== undefined) {
    const former = {
      ...gitFolder,
      url: url ?? remotes[0] ?? "",
      ref: sourceCommit,
      rangeOf: undefined,
      isPinned: true,
    };
    return openGitFolder(former, remotes, errorLocation, { ...workspace, sourceCommit: undefined });
  }
  const folder = isOwn && !isPinned ? await repository.resolvePath(gitFolder.path) : undefined;
  // On a branch other than the default, a pipeline may have committed generated files that Git ignores here.
  workspace.markGitSource(gitFolder.readBy, isPinned || !isOwn || isDefaultBranch(ref));
  if (folder !== undefined) {
    await refuseBackslash(gitFolder.path, folder, errorLocation);
    await checkSubmodules({ folder, top: repository.top }, gitFolder, errorLocation, workspace);
    await workspace.assertReadable(folder, repository.top, errorLocation);
  }
  if (
    folder !== undefined &&
    ((await pathExists(folder)) || [...unsavedTexts.keys()].some((file) => isWithin(file, folder)))
  )
    return { folder, top: repository.top };
  // Fail instead of fetching a branch of this repository: the remote branch may still have a folder that the working
  // tree has deleted.
  if (url === undefined || (folder !== undefined && remotes.length > 0)) {
    const alternativeAdvice = isDefaultBranch(ref)
      ? "check the repository that holds it"
      : `run the check on the branch ${ref}`;
    if (!isDefaultBranch(ref) || (url === undefined && !gitFolder.isParentsSource) || url?.includes("${"))
      workspace.markSourceUncertain("that its source is another branch or repository");
    throwFailureAt(
      errorLocation,
      `${gitFolder.path} is not in this repository`,
      `Correct the path, or ${alternativeAdvice}`,
      {
        missingPath: folder ?? gitFolder.path,
      },
    );
  }
  if (isPinned) workspace.markPinned();
  const remote = {
    kind: "git",
    url,
    ...(ref && ref !== "HEAD" && { ref }),
    ...(rangeOf && { rangeOf }),
    ...(isPinned && { cloneRoot: repository.top }),
  } as const;
  const top = await workspace.resolveRemote(remote, errorLocation).catch((error: unknown) => {
    const problem = toRenderProblem(error);
    const mayBeUpstream = !isOwn && remotes.some((ownUrl) => hasSameRepositoryName(url, ownUrl));
    const nextStep =
      problem.nextStep && extendNextStep(problem.nextStep, ". If this clone is a fork of it, add it as a Git remote");
    return throwRenderError(mayBeUpstream && nextStep ? { ...problem, nextStep } : problem);
  });
  const sourceFolder = { folder: joinWithin(top, gitFolder.path), top, remote };
  await checkSubmodules(sourceFolder, gitFolder, errorLocation, workspace);
  // A tag or commit of this repository does not move. A fetched branch may be out of date, and so may the tags that a
  // range selects among.
  const isFixedRevision = isPinned && rangeOf === undefined && remotes.length > 0 && !url.includes("${");
  if (!(await pathExists(sourceFolder.folder)))
    (isFixedRevision ? throwFailureAt : throwRenderErrorAt)(
      errorLocation,
      `${gitFolder.path} is not in ${isPinned ? `the revision ${ref}` : "the fetched repository"}`,
      "Correct the path or the revision",
    );
  return sourceFolder;
}

export function isDefaultBranch(ref = ""): boolean {
  return ["", "HEAD", "main", "master"].includes(ref);
}

async function isPinnedRef({ ref = "", rangeOf, isPinned }: GitFolder, workspace: UnitWorkspace): Promise<boolean> {
  if (isDefaultBranch(ref) || ref.includes("${") || ref.includes("{{")) return false;
  if (isPinned !== undefined) return isPinned;
  const refKind = await workspace.classifyRef(ref);
  if (refKind !== undefined) return refKind === "tag";
  // A ref such as `1.x` may be a branch that was not fetched, so a range counts as pinned only if it has an operator or
  // a wildcard such as `^` or `*`.
  return (rangeOf !== undefined && /[^\w.-]/.test(ref)) || looksPinned(ref);
}

/** Whether a ref has the form of a commit or a version. */
export function looksPinned(ref: string): boolean {
  return /^(?:(?=[a-f]*\d)[\da-f]{7,64}$|v?\d+\.\d+\.\d|refs\/tags\/)/.test(ref);
}

/**
 * Reports the submodules that the deployer would read and that are not checked out, since their objects would look
 * deleted.
 */
async function checkSubmodules(
  { folder, top, remote }: SourceFolder,
  { readsSubmodules }: GitFolder,
  errorLocation: LocatedValue,
  workspace: UnitWorkspace,
): Promise<void> {
  const submodules = readsSubmodules === undefined ? [] : await listMissingSubmodules(top);
  // In a fetched checkout, any render failure may be caused by a missing submodule, so none is certain. In the working
  // tree, `confirmFailures` detects that cause from the missing file's path.
  if (submodules.length > 0 && remote !== undefined) workspace.markSourceUncertain("a submodule that was not fetched");
  for (const submodule of submodules) {
    const problem = createRenderProblemAt(
      errorLocation,
      `${toSlashes(path.relative(top, submodule))} is a submodule that is not checked out`,
      remote === undefined
        ? "Run git submodule update --init --recursive"
        : "Check it in a clone that has its submodules",
      "remote",
    );
    if (isWithin(folder, submodule)) throwRenderError(problem);
    if (!isWithin(submodule, folder) || (await hasKustomization(folder))) continue;
    if (readsSubmodules === "all" || (await pathExists(path.join(folder, "Chart.yaml"))))
      workspace.reportOmission(problem);
  }
}

export async function hasKustomization(
  folder: string,
  exists: (file: string) => Promise<boolean> = pathExists,
): Promise<boolean> {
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
    for (
      let entryPath = file;
      entryPath !== root && startsWithFolder(entryPath, root);
      entryPath = path.dirname(entryPath)
    )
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
        : throwRenderErrorAt(
            errorLocation,
            `${path.basename(folder)} is not a readable folder`,
            "Check the path and its permissions",
          ),
    );
    for (const entry of diskEntries)
      typesByName.set(entry.name, entry.isDirectory() ? "folder" : entry.isSymbolicLink() ? "link" : "file");
    typesByName.delete(".git");
    entryCount += typesByName.size;
    if (entryCount > maxWalkedEntries)
      throwRenderErrorAt(
        errorLocation,
        `${path.basename(root)} holds too many files`,
        "List its manifests in a kustomization.yaml",
      );
    for (const [name, type] of [...typesByName].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const file = path.join(folder, name);
      if ((await visit({ file, name: toSlashes(path.relative(root, file)), type })) && type === "folder")
        await walk(file);
    }
  }
  await walk(root);
}

/**
 * Moves source locations inside a fetched checkout to the field that references the checkout, so that no finding or fix
 * points into the cache.
 */
export function relocateToDeclaringField(
  rendering: Rendering,
  { top, remote }: SourceFolder,
  declaringField: LocatedValue,
): Rendering {
  return remote === undefined ? rendering : relocateSourcesToEntry(rendering, top, declaringField);
}
