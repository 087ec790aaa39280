/**
 * Decides what a build may read, for every renderer and for plain folders:
 * - Nothing in `.git`, and nothing outside of the repository, whichever links lead there.
 * - No file that Git ignores, if the deployer gets its files from Git or the run compares revisions. Downloaded charts
 *   are exempt.
 *
 * A run that compares revisions may check a stranger's pull request in a checkout that holds credentials. It confines
 * its repository for the whole process, as a mount is visible to the whole process, so that no reader can miss that by
 * lacking an option.
 */

import { readlink } from "node:fs/promises";
import path from "node:path";
import { findRepositoryRoot, isWithin, listFolderAndAncestors, toSlashes } from "./findFiles.ts";
import type { IsIgnored } from "./git/ignoredFiles.ts";
import type { FindCrlfHandling } from "./git/lineEnds.ts";
import { findMountedPath, findUnchangedDiskPath, findWorkingTree } from "./mounts.ts";
import { toRelativePath } from "./paths.ts";
import { findStats, getErrorCode, resolveRealPath, withDiskTimeout } from "./regularFile.ts";

/** How a deployer gets its files from Git. */
export interface GitSource {
  readonly tool: string;
  /**
   * `clone`: it has a `.git` of its own, and rejects every link that leaves it. `archive`: it has neither `.git` nor
   * links, which fails only a build that names them.
   */
  readonly form: "clone" | "archive";
  /** Set if the deployer is configured to accept links that leave its clone. */
  readonly allowsLinksOut?: boolean;
  /** Absent if the deployer may get ignored files all the same, as from a branch to which a pipeline commits. */
  readonly isIgnored?: IsIgnored | undefined;
  readonly findCrlfHandling?: FindCrlfHandling;
}

export interface ReadScope {
  /** The repository or fetched checkout that must contain the file. */
  readonly root: string;
  readonly gitSource?: GitSource | undefined;
  /** Set if the build only comes across the file in a folder, and so does not need it. */
  readonly isOptional?: boolean;
  /** Set if the file is about to be unpacked as a chart. */
  readonly isChartArchive?: boolean;
  /** Set if the user chose the path. It may then be ignored, but not link to another file that is. */
  readonly isUserSupplied?: boolean;
}

export interface ReadRefusal {
  /** `outside`: the path itself leaves the repository. `link`: a link in it does. */
  readonly cause: "git" | "ignored" | "link" | "outside";
  readonly message: string;
  readonly nextStep: string;
  /** What the deployer does: it `fails`, it `lacks` the file and builds without it, or that is unknown. */
  readonly effect: "fails" | "lacks" | undefined;
}

/** The part of a `Revision` that the policy needs. */
interface ConfinedRepository {
  readonly root: string;
  isCommittedFile(file: string): boolean;
}

interface Confinement extends ConfinedRepository {
  readonly isIgnored: IsIgnored;
  /**
   * The paths in the working tree that are not ignored and pass through no link. Both revisions ask about each of them
   * several times.
   */
  readonly plainPaths: Set<string>;
}

/** Also matches the spellings that Windows and case-insensitive disks resolve to `.git`. */
const gitFolderPattern = /(?:^|[\\/])(?:\.git[. ]{0,99}|git~1)(?:$|[\\/:])/i;
const maxDanglingLinks = 8;
let confinements: readonly Confinement[] = [];

/** Confines all reads in a repository and its revisions, and returns the function that ends this. */
export function confineReads({ root, isCommittedFile }: ConfinedRepository, isIgnored: IsIgnored): () => void {
  const confinement = { root, isIgnored, isCommittedFile, plainPaths: new Set<string>() };
  confinements = [confinement, ...confinements];
  return () => {
    confinements = confinements.filter((other) => other !== confinement);
  };
}

function findConfinement(target: string): Confinement | undefined {
  return confinements.find(({ root }) => isWithin(findWorkingTree(target), root));
}

/**
 * Leaves out the files of a repository or revision that Git ignores. `isIgnored` is asked unless the repository is
 * confined.
 */
export async function omitIgnored(
  files: readonly string[],
  root: string,
  isIgnored: IsIgnored,
): Promise<readonly string[]> {
  const lookup = findConfinement(root)?.isIgnored ?? isIgnored;
  const ignoredFlags = await Promise.all(files.map((file) => isIgnoredIn(root, toRelativePath(root, file), lookup)));
  return files.filter((_, index) => !ignoredFlags[index]);
}

export function isConfined(target: string): boolean {
  return findConfinement(target) !== undefined;
}

/** Returns the root of the confined repository or revision in which a path lies. */
export function findConfinedRoot(target: string): string | undefined {
  const root = findConfinement(target)?.root;
  if (root === undefined) return undefined;
  const mounted = findMountedPath(target);
  const likelyRoot = typeof mounted === "object" ? mounted.mount.folder : root;
  if (target.startsWith(likelyRoot + path.sep) && findWorkingTree(likelyRoot) === root) return likelyRoot;
  return listFolderAndAncestors(target).find((folder) => findWorkingTree(folder) === root);
}

/** A file that Git tracks is not ignored, and one that it finds unchanged passes through no link. */
function isPlainPath({ plainPaths, isCommittedFile }: Confinement, diskPath: string): boolean {
  return (isCommittedFile(diskPath) && !gitFolderPattern.test(diskPath)) || plainPaths.has(diskPath);
}

/** Whether a file of a confined repository or revision may be read, as far as that shows without asking the disk. */
export function isKnownToBeAllowed(file: string): boolean {
  const diskPath = confinements.length === 0 ? undefined : findUnchangedDiskPath(file);
  const confinement = diskPath === undefined ? undefined : confinements.find(({ root }) => isWithin(diskPath, root));
  return diskPath !== undefined && confinement !== undefined && isPlainPath(confinement, diskPath);
}

/** Says why a build may not read a path; undefined if it may. Rejects if the disk cannot tell where the path leads. */
export async function findReadRefusal(file: string, scope: ReadScope): Promise<ReadRefusal | undefined> {
  const { root, gitSource } = scope;
  const confinement = findConfinement(root);
  const isInConfinedRoot = confinement?.root === findWorkingTree(root) && isWithin(file, root);
  const diskPath = isInConfinedRoot ? findUnchangedDiskPath(file) : undefined;
  if (diskPath !== undefined && confinement !== undefined && isPlainPath(confinement, diskPath)) return undefined;
  const realRoot = await resolveRealPath(root).catch(() => root);
  const refuse = (cause: ReadRefusal["cause"]): Promise<ReadRefusal> => describeRefusal(cause, file, scope);
  // Such a path is not even resolved: for a network path, Windows would send the user's credentials.
  if (!isWithin(file, root) && !isWithin(file, realRoot)) return refuse("outside");
  const realPath = await resolveEvenIfMissing(file);
  const name = toRelativePath(root, file);
  const realName = realPath === file && realRoot === root ? name : path.relative(realRoot, realPath);
  if (gitFolderPattern.test(name) || gitFolderPattern.test(realName)) return refuse("git");
  const isIgnored = confinement?.isIgnored ?? gitSource?.isIgnored;
  const isNameIgnored = (relative: string): Promise<boolean> => isIgnoredIn(root, relative, isIgnored);
  if (!isWithin(realPath, realRoot)) return refuse((await isNameIgnored(name)) ? "ignored" : "link");
  const isRealNameIgnored = await isNameIgnored(realName);
  if (!isRealNameIgnored && name === realName && diskPath !== undefined) confinement?.plainPaths.add(diskPath);
  if (!isRealNameIgnored || !(await findStats(realPath))) return undefined;

  if (scope.isUserSupplied && name === realName) return undefined;
  const segments = realName.split(path.sep);
  if (scope.isChartArchive && segments.at(-2) === "charts" && realName.endsWith(".tgz")) return undefined;
  // Helm unpacks into charts/NAME, and kustomize into charts/NAME-VERSION/NAME. A pull request cannot supply an ignored
  // Chart.yaml.
  for (const length of segments.flatMap((segment, index) => (segment === "charts" ? [index + 2, index + 3] : []))) {
    const chartFile = path.join(...segments.slice(0, length), "Chart.yaml");
    if ((await isNameIgnored(chartFile)) && (await findStats(path.join(realRoot, chartFile)))) return undefined;
  }
  return refuse("ignored");
}

/** Whether the deployer's copy of the repository is known to lack a file that the working tree has. */
export async function isLackedByDeployer(file: string, scope: ReadScope): Promise<boolean> {
  const refusal =
    scope.gitSource && (await findReadRefusal(file, { ...scope, isOptional: true }).catch(() => undefined));
  return refusal?.effect === "lacks";
}

/**
 * Like `findReadRefusal`, for a file that is read for its own sake, such as a plain manifest. Unless the run compares
 * revisions, only `.git` is refused, since kubectl follows links and reads ignored files.
 */
export async function findInputRefusal(file: string, isUserSupplied = false): Promise<ReadRefusal | undefined> {
  if (isKnownToBeAllowed(file)) return undefined;
  const confinedRoot = findConfinedRoot(file);
  if (confinedRoot !== undefined) return findReadRefusal(file, { root: confinedRoot, isUserSupplied });
  if (!gitFolderPattern.test(await resolveRealPath(file).catch(() => file))) return undefined;
  const refusal = await findReadRefusal(file, {
    root: findRepositoryRoot(path.dirname(file)) ?? path.parse(file).root,
  });
  return refusal?.cause === "git" ? refusal : undefined;
}

async function isIgnoredIn(root: string, name: string, isIgnored: IsIgnored | undefined): Promise<boolean> {
  if (isIgnored === undefined) return false;
  // What a revision has of its own was committed, whatever Git ignores today.
  const mounted = findWorkingTree(root) === root ? undefined : findMountedPath(path.join(root, name));
  return (typeof mounted !== "object" || mounted.entry === undefined) && isIgnored(findWorkingTree(root), name);
}

/**
 * Resolves the links in a path that may not exist: an unsaved file, or a link whose target only another machine has.
 */
async function resolveEvenIfMissing(file: string, linkCount = 0): Promise<string> {
  let missingPath = file;
  for (
    let [candidate, previous] = [file, ""];
    candidate !== previous;
    [candidate, previous] = [path.dirname(candidate), candidate]
  ) {
    // After any other error, such as a real path that is too long, opening the file may still succeed.
    const realPath = await resolveRealPath(candidate).catch((error: unknown) =>
      ["ENOENT", "ENOTDIR"].includes(getErrorCode(error)) ? undefined : Promise.reject(error),
    );
    if (realPath === undefined) missingPath = candidate;
    else if (candidate === file) return realPath;
    else {
      const target =
        linkCount < maxDanglingLinks
          ? await withDiskTimeout(() => readlink(missingPath)).catch(() => undefined)
          : undefined;
      const resolvedPath = path.resolve(
        realPath,
        target ?? path.basename(missingPath),
        path.relative(missingPath, file),
      );
      return target === undefined ? resolvedPath : resolveEvenIfMissing(resolvedPath, linkCount + 1);
    }
  }
  return file;
}

async function describeRefusal(cause: ReadRefusal["cause"], file: string, scope: ReadScope): Promise<ReadRefusal> {
  const { root, gitSource } = scope;
  // Without a `.git`, the real root may lie above the folder that we take for it.
  const effect = (await findStats(path.join(root, ".git"))) && predictEffect(cause, scope);
  const name = toSlashes(path.relative(root, file));
  if (cause === "git")
    return { cause, effect, message: `${name} leads into .git, which is never read`, nextStep: "Remove the reference" };
  if (cause !== "ignored") {
    const nextStep =
      cause === "link" ? "Replace the link with a file in the repository" : "Move the file into the repository";
    return { cause, effect, message: `${path.basename(file)} lies outside of the repository`, nextStep };
  }
  const [consequence, alternative] = effect
    ? [`${gitSource?.tool} does not get it`, "remove the reference"]
    : ["it is not read when revisions are compared", "check without --base and --changed-since"];
  return {
    cause,
    effect,
    message: `Git ignores ${name}, so ${consequence}`,
    nextStep: `Commit it if it holds no secret, or ${alternative}`,
  };
}

function predictEffect(cause: ReadRefusal["cause"], { gitSource, isOptional }: ReadScope): ReadRefusal["effect"] {
  if (gitSource === undefined || cause === "outside" || (cause === "ignored" && gitSource.isIgnored === undefined))
    return undefined;
  if (gitSource.form === "clone" && cause !== "ignored")
    return cause === "link" && !gitSource.allowsLinksOut ? "fails" : undefined;
  return isOptional ? "lacks" : "fails";
}
