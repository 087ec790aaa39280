/**
 * Decides what a build may read, for every renderer and for plain folders:
 * - Nothing in `.git`, and nothing outside of the repository, whichever links lead there.
 * - No file that Git ignores, if the deployer gets its files from Git or the run compares revisions. Downloaded charts
 *   are exempt.
 * - No path in another letter case than Git's, if the deployer gets its files from Git.
 * - No file that the deployer's own patterns leave out of its copy.
 *
 * A run that compares revisions may check a stranger's pull request in a checkout that holds credentials. Such a run
 * calls `confineReads`, which applies these rules to every read in its repository. Like a mounted revision, the
 * confinement is process-wide, so that no reader can escape it because an option was not passed.
 */

import { readlink } from "node:fs/promises";
import path from "node:path";
import { findRepositoryRoot, isWithin, listFolderAndAncestors, toSlashes } from "./findFiles.ts";
import type { IsIgnored } from "./git/ignoredFiles.ts";
import type { FindCrlfHandling } from "./git/lineEnds.ts";
import { findGitSpelling, spellAsInGit } from "./gitSpelling.ts";
import {
  findMountedPath,
  findUnchangedDiskPath,
  findWorkingTree,
  readMountedLink,
  startsWithFolder,
} from "./mounts.ts";
import { toRelativePath } from "./paths.ts";
import { isMissingPathError } from "./readErrors.ts";
import { findStats, isKnownToBeMissing, resolveRealPath, withDiskTimeout } from "./regularFile.ts";

/** How a deployer gets its files from Git. */
export interface GitSource {
  readonly tool: string;
  /**
   * The form in which the deployer gets the repository. A `clone` has its own `.git` folder, and the deployer rejects
   * every symlink that points out of the clone. An `archive` contains neither `.git` nor symlinks, so a build fails
   * only if it refers to one of those.
   */
  readonly form: "clone" | "archive";
  /** Set if the deployer is configured to accept links that leave its clone. */
  readonly allowsLinksOut?: boolean;
  /**
   * Tells which files Git ignores. Unset if the deployer may get ignored files anyway, for example from a branch to
   * which a pipeline commits.
   */
  readonly isIgnored?: IsIgnored | undefined;
  readonly findCrlfHandling?: FindCrlfHandling;
  readonly exclusion?: SourceExclusion;
}

/** The committed files that a deployer leaves out of its copy of the repository. */
export interface SourceExclusion {
  /** Where the patterns are written, for messages. */
  readonly origin: string;
  excludes(file: string): Promise<boolean>;
}

export interface ReadScope {
  /** The repository or fetched checkout that must contain the file. */
  readonly root: string;
  readonly gitSource?: GitSource | undefined;
  /** Set if the build only comes across the file in a folder, and so does not need it. */
  readonly isOptional?: boolean;
  /** Set if the file is about to be unpacked as a chart. */
  readonly isChartArchive?: boolean;
  /**
   * Set if the user chose the path. The file may then be read even if Git ignores it, but the path must not be a
   * symlink to another ignored file.
   */
  readonly isUserSupplied?: boolean;
}

export interface ReadRefusal {
  readonly file: string;
  /**
   * `outside`: the path itself leaves the repository. `link`: a link in it does. `spelling`: its case is not Git's.
   * `excluded`: see `SourceExclusion`.
   */
  readonly cause: "git" | "ignored" | "link" | "outside" | "spelling" | "excluded";
  readonly message: string;
  readonly nextStep: string;
  /**
   * What the deployer does about this file. `fails`: its build fails. `lacks`: it builds without the file. Undefined if
   * that is unknown.
   */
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
   * Caches the working-tree paths that Git does not ignore and that contain no symlink. Each path is checked several
   * times for each of the two compared revisions.
   */
  readonly plainPaths: Set<string>;
}

interface ConfinedFile {
  readonly confinement: Confinement;
  /** The file's path in the working tree. */
  readonly diskPath: string;
}

/** Whether Git ignores a path, which is relative to the scope's root. */
type IgnoreTest = (name: string) => Promise<boolean>;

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
 * Filters out the files that Git ignores, in a repository or a revision. If `confineReads` was called for the
 * repository, the lookup that was passed there is used instead of `isIgnored`.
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
  if (startsWithFolder(target, likelyRoot) && findWorkingTree(likelyRoot) === root) return likelyRoot;
  return listFolderAndAncestors(target).find((folder) => findWorkingTree(folder) === root);
}

/**
 * Whether a path is known to be neither ignored nor reached through a symlink. A committed file qualifies: Git does not
 * ignore a tracked file, and does not report a file behind a symlink as unchanged.
 */
function isPlainPath({ plainPaths, isCommittedFile }: Confinement, diskPath: string): boolean {
  return (isCommittedFile(diskPath) && !gitFolderPattern.test(diskPath)) || plainPaths.has(diskPath);
}

/**
 * Whether a file is known to be readable under the policy, without any disk access. Only true within a repository that
 * was passed to `confineReads`, or within one of its revisions.
 */
export function isKnownToBeAllowed(file: string): boolean {
  const diskPath = confinements.length === 0 ? undefined : findUnchangedDiskPath(file);
  const confinement = diskPath === undefined ? undefined : confinements.find(({ root }) => isWithin(diskPath, root));
  return diskPath !== undefined && confinement !== undefined && isPlainPath(confinement, diskPath);
}

/** Says why a build may not read a path; undefined if it may. Rejects if the disk cannot tell where the path leads. */
export async function findReadRefusal(file: string, scope: ReadScope): Promise<ReadRefusal | undefined> {
  const cause = await findRefusalCause(file, scope);
  if (cause !== undefined) return describeRefusal(cause, file, scope);
  return (await findSpellingRefusal(file, scope)) ?? findExclusionRefusal(file, scope);
}

/** Refuses only a file, since a later pattern can take a file out of an excluded folder. */
async function findExclusionRefusal(file: string, scope: ReadScope): Promise<ReadRefusal | undefined> {
  const { root, gitSource, isOptional } = scope;
  if (gitSource?.exclusion === undefined || !(await gitSource.exclusion.excludes(file))) return undefined;
  if (!(await findStats(file))?.isFile()) return undefined;
  const name = toSlashes(toRelativePath(root, file));
  return {
    file,
    cause: "excluded",
    effect: isOptional ? "lacks" : "fails",
    message: `${name} is excluded by ${gitSource.exclusion.origin}, so ${gitSource.tool} does not get it`,
    nextStep: `Add the pattern !/${name}, or remove the reference`,
  };
}

/** Refuses a path that only a disk which ignores letter case finds. */
async function findSpellingRefusal(file: string, scope: ReadScope): Promise<ReadRefusal | undefined> {
  const { root, gitSource, isOptional } = scope;
  const spelling = gitSource && findGitSpelling(findWorkingTree(root));
  if (spelling === undefined) return undefined;
  const name = toSlashes(toRelativePath(root, file));
  const mounted = findMountedPath(file);
  // A revision's own entries are found only in their exact spelling.
  if (spelling.names.has(name) || (typeof mounted === "object" && mounted.entry !== undefined)) return undefined;
  const realPath = await resolveIfExists(file);
  if (realPath === undefined) return undefined;
  const gitName = spellAsInGit(spelling, name, toSlashes(toRelativePath(await resolveRealPath(root), realPath)));
  if (gitName === name) return undefined;
  return {
    file,
    cause: "spelling",
    effect: isOptional ? "lacks" : "fails",
    message: `${name} is spelled ${gitName} in Git, so ${gitSource?.tool} does not find it`,
    nextStep: "Correct the letter case, or rename the file with git mv",
  };
}

/** The rules of the policy, in the order in which they apply. */
async function findRefusalCause(file: string, scope: ReadScope): Promise<ReadRefusal["cause"] | undefined> {
  const { root } = scope;
  const confined = findConfinedFile(file, root);
  if (confined !== undefined && isPlainPath(confined.confinement, confined.diskPath)) return undefined;

  // A path outside of the root is not even resolved: for a network path, Windows would send the user's credentials.
  const realRoot = await resolveRealPath(root).catch(() => root);
  if (!isWithin(file, root) && !isWithin(file, realRoot)) return "outside";

  // `name` is the path as it is written, and `realName` is where its links lead.
  const realPath = await resolveEvenIfMissing(file);
  const name = toRelativePath(root, file);
  const realName = toRelativePath(realRoot, realPath);
  if (gitFolderPattern.test(name) || gitFolderPattern.test(realName)) return "git";

  const isIgnored = createIgnoreTest(scope);
  if (!isWithin(realPath, realRoot)) return (await isIgnored(name)) ? "ignored" : "link";

  const passesNoLink = name === realName;
  if (!(await isIgnored(realName))) {
    if (passesNoLink) confined?.confinement.plainPaths.add(confined.diskPath);
    return undefined;
  }

  // Git ignores the file, so it is refused except in the cases below. A missing file is not refused, so that the read
  // itself reports it as missing.
  if ((await findStats(realPath)) === undefined) return undefined;
  if (scope.isUserSupplied && passesNoLink) return undefined;
  if (scope.isChartArchive && isDependencyArchive(realName)) return undefined;
  if (await isInDownloadedChart(realName, realRoot, isIgnored)) return undefined;
  return "ignored";
}

/** Finds a file in the working tree, if `root` is a confined repository, or a revision of it that shares the file. */
function findConfinedFile(file: string, root: string): ConfinedFile | undefined {
  const confinement = findConfinement(root);
  if (confinement === undefined || confinement.root !== findWorkingTree(root)) return undefined;
  if (!isWithin(file, root)) return undefined;
  const diskPath = findUnchangedDiskPath(file);
  return diskPath === undefined ? undefined : { confinement, diskPath };
}

/** No file counts as ignored unless the repository is confined or the deployer gets its files from Git. */
function createIgnoreTest({ root, gitSource }: ReadScope): IgnoreTest {
  const lookup = findConfinement(root)?.isIgnored ?? gitSource?.isIgnored;
  return (name) => isIgnoredIn(root, name, lookup);
}

/** Whether a file is named as `helm dependency build` names its downloads. */
function isDependencyArchive(name: string): boolean {
  return path.basename(path.dirname(name)) === "charts" && name.endsWith(".tgz");
}

/**
 * Whether a file lies in a downloaded and unpacked chart. Such a chart is recognized by a Chart.yaml that Git ignores,
 * since a pull request cannot supply an ignored file.
 */
async function isInDownloadedChart(name: string, realRoot: string, isIgnored: IgnoreTest): Promise<boolean> {
  const segments = name.split(path.sep);
  for (const [index, segment] of segments.entries()) {
    if (segment !== "charts") continue;
    // Helm unpacks into charts/NAME, and kustomize into charts/NAME-VERSION/NAME.
    for (const chartFolder of [segments.slice(0, index + 2), segments.slice(0, index + 3)]) {
      const chartFile = path.join(...chartFolder, "Chart.yaml");
      if ((await isIgnored(chartFile)) && (await findStats(path.join(realRoot, chartFile)))) return true;
    }
  }
  return false;
}

/** Whether the deployer's copy of the repository is known to lack a file that the working tree has. */
export async function isLackedByDeployer(file: string, scope: ReadScope): Promise<boolean> {
  const refusal =
    scope.gitSource && (await findReadRefusal(file, { ...scope, isOptional: true }).catch(() => undefined));
  return refusal?.effect === "lacks";
}

/**
 * Like `findReadRefusal`, for a file that is read directly and not by a build, such as a plain manifest. Unless the run
 * compares revisions, only paths in `.git` are refused, since kubectl follows symlinks and reads ignored files.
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
  // A file that comes from the revision's commit never counts as ignored, even if today's ignore rules match it.
  const mounted = findWorkingTree(root) === root ? undefined : findMountedPath(path.join(root, name));
  return (typeof mounted !== "object" || mounted.entry === undefined) && isIgnored(findWorkingTree(root), name);
}

/**
 * Resolves the links in a path that may not exist: an unsaved file, or a link whose target only another machine has.
 */
async function resolveEvenIfMissing(file: string, linkCount = 0): Promise<string> {
  const realPath = await resolveIfExists(file);
  if (realPath !== undefined) return realPath;
  for (let missingPath = file; missingPath !== path.dirname(missingPath); missingPath = path.dirname(missingPath)) {
    const realFolder = await resolveIfExists(path.dirname(missingPath));
    if (realFolder === undefined) continue;
    // `missingPath` is the first part of the path that leads nowhere. It may be a dangling link.
    const rest = path.relative(missingPath, file);
    const target = linkCount < maxDanglingLinks ? await findLinkTarget(missingPath) : undefined;
    if (target === undefined) return path.resolve(realFolder, path.basename(missingPath), rest);
    return resolveEvenIfMissing(path.resolve(realFolder, target, rest), linkCount + 1);
  }
  return file;
}

async function resolveIfExists(file: string): Promise<string | undefined> {
  // Most optional files are missing, and an error from the thread pool costs far more than this lookup.
  if (isKnownToBeMissing(file)) return undefined;
  try {
    return await resolveRealPath(file);
  } catch (error) {
    if (isMissingPathError(error)) return undefined;
    // Do not treat other errors, such as a real path that is too long, as a missing file: opening it may still succeed.
    throw error;
  }
}

/** Undefined if the path is no link. */
async function findLinkTarget(file: string): Promise<string | undefined> {
  const mountedTarget = readMountedLink(file);
  if (mountedTarget !== undefined || isKnownToBeMissing(file)) return mountedTarget;
  return withDiskTimeout(() => readlink(file)).catch(() => undefined);
}

async function describeRefusal(cause: ReadRefusal["cause"], file: string, scope: ReadScope): Promise<ReadRefusal> {
  const { root, gitSource } = scope;
  // Predict the effect on the deployer only if `root` has a `.git`. Otherwise the repository's real root may lie above
  // `root`.
  const effect = (await findStats(path.join(root, ".git"))) && predictEffect(cause, scope);
  const name = toSlashes(path.relative(root, file));
  if (cause === "git")
    return {
      file,
      cause,
      effect,
      message: `${name} leads into .git, which is never read`,
      nextStep: "Remove the reference",
    };
  if (cause !== "ignored") {
    const nextStep =
      cause === "link" ? "Replace the link with a file in the repository" : "Move the file into the repository";
    return { file, cause, effect, message: `${path.basename(file)} lies outside of the repository`, nextStep };
  }
  const consequence = effect ? `${gitSource?.tool} does not get it` : "it is not read when revisions are compared";
  const alternative = effect ? "remove the reference" : "check without --base and --changed-since";
  return {
    file,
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
