/**
 * Glob search and path helpers. The search skips folders that hold none of the workspace's own manifests, and is
 * bounded in size.
 */

import path from "node:path";
import { findGlobLimitError, getGlobBaseFolder, parseGlob } from "../../../shared/manifest/glob.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { toAbsolutePath, toRelativePath } from "./paths.ts";
import { getErrorCode } from "./readErrors.ts";
import {
  limitExceededCode,
  listFolder,
  listPossiblePaths,
  pathExistsSync,
  resolveRealPath,
  type UnreadableFileHandler,
} from "./regularFile.ts";

const skippedFolderNames: ReadonlySet<string> = new Set([".git", "node_modules"]);
const maxDirectoryEntries = 200_000;

export interface GlobScope {
  readonly globs: readonly string[];
  /** The folders that relative globs start from. */
  readonly roots: readonly string[];
  /** See `findGlobProblem`. */
  readonly allowedRoots: readonly string[] | undefined;
  /** The folders that a search does not enter. */
  readonly skippedFolders?: ReadonlySet<string> | undefined;
}

/** Returns the absolute paths of the files that match the globs, sorted. */
export async function findMatchingFiles(scope: GlobScope, onUnread: UnreadableFileHandler): Promise<readonly string[]> {
  const matchingFiles = new Set<string>();
  for (const glob of resolveAllowedGlobs(scope)) {
    if (getGlobBaseFolder(glob) === glob) matchingFiles.add(path.normalize(glob));
    else for (const file of await walkGlob(glob, scope, onUnread)) matchingFiles.add(file);
  }
  return [...matchingFiles].sort();
}

/** Memoized, because each of thousands of files is tested against the same scope. */
const parseAllowedGlobs = memoize((scope: GlobScope) => resolveAllowedGlobs(scope).map(parseGlob));

/** Whether a file's path matches one of the globs, without looking at the disk. */
export function matchesAnyGlob(file: string, scope: GlobScope): boolean {
  if (scope.globs.length === 0) return false;
  const slashPath = toSlashes(toAbsolutePath(file));
  return parseAllowedGlobs(scope).some((glob) => glob.test(slashPath));
}

/** Whether `findMatchingFiles` would return this file if it existed. */
export function isInSearchScope(file: string, scope: GlobScope): boolean {
  const folders = toSlashes(path.dirname(getDisplayName(file, scope.roots))).split("/");
  return !folders.some((name) => skippedFolderNames.has(name)) && matchesAnyGlob(file, scope);
}

/**
 * Explains why a glob is not searched, as a phrase to print after the glob. Network paths are never read, since Windows
 * would send the user's credentials to that host. `allowedRoots` are the folders to which an untrusted workspace is
 * confined.
 */
export function findGlobProblem(
  glob: string,
  roots: readonly string[],
  allowedRoots: readonly string[] | undefined,
): string | undefined {
  const problem = findGlobLimitError(glob);
  if (problem !== undefined) return problem;
  if (toSlashes(glob).startsWith("//")) return "is a network path, which is never read";
  const isOutside = (absoluteGlob: string): boolean =>
    allowedRoots?.some((folder) => isWithin(getGlobBaseFolder(absoluteGlob), folder)) === false;
  return resolveGlob(glob, roots).some(isOutside) ? "lies outside the workspace, which is not trusted" : undefined;
}

function resolveAllowedGlobs({ globs, roots, allowedRoots }: GlobScope): readonly string[] {
  return globs.flatMap((glob) =>
    findGlobProblem(glob, roots, allowedRoots) === undefined ? resolveGlob(glob, roots) : [],
  );
}

function resolveGlob(glob: string, roots: readonly string[]): readonly string[] {
  const slashGlob = toSlashes(glob);
  const absoluteGlobs = path.isAbsolute(glob)
    ? [slashGlob]
    : roots.map((root) => `${toSlashes(path.resolve(root))}/${slashGlob}`);
  // If the workspace itself is on a network path, restore the leading double slash that normalization removes.
  return absoluteGlobs.map((absoluteGlob) =>
    absoluteGlob.startsWith("//") ? `/${path.posix.normalize(absoluteGlob)}` : path.posix.normalize(absoluteGlob),
  );
}

async function walkGlob(
  glob: string,
  { allowedRoots, skippedFolders }: GlobScope,
  onUnread: UnreadableFileHandler,
): Promise<readonly string[]> {
  const pattern = parseGlob(glob);
  const files: string[] = [];
  const pendingFolders = [getGlobBaseFolder(glob)];
  let entryCount = 0;
  if (allowedRoots !== undefined && !(await resolvesInside(getGlobBaseFolder(glob), allowedRoots).catch(() => false)))
    return [];
  for (let folder = pendingFolders.pop(); folder !== undefined; folder = pendingFolders.pop()) {
    if (entryCount >= maxDirectoryEntries) {
      onUnread(getGlobBaseFolder(glob), limitExceededCode);
      break;
    }
    const currentFolder = folder;
    const folderEntries = await listFolder(toAbsolutePath(currentFolder)).catch((error: unknown) => {
      if (getErrorCode(error) !== "ENOENT") onUnread(currentFolder, getErrorCode(error));
      return [];
    });
    const prefix = folder.endsWith("/") ? folder : `${folder}/`;
    for (const entry of folderEntries) {
      entryCount++;
      const entryPath = prefix + entry.name;
      if (entry.isDirectory()) {
        if (!skippedFolderNames.has(entry.name) && !skippedFolders?.has(toAbsolutePath(entryPath)))
          pendingFolders.push(entryPath);
      } else if (pattern.test(entryPath)) files.push(toAbsolutePath(entryPath));
    }
  }
  return files;
}

/** A file's display name: its path relative to its root, if it is inside one. */
export function getDisplayName(file: string, roots: readonly string[]): string {
  const root = roots.find((candidate) => isWithin(file, candidate));
  return root === undefined ? file : toRelativePath(root, file);
}

/** Whether a path is inside one of the folders after resolving symlinks. */
export async function resolvesInside(file: string, folders: readonly string[]): Promise<boolean> {
  const realPath = await resolveRealPath(file);
  return folders.some((folder) => isWithin(realPath, folder));
}

/** Whether a path equals `folder` or is inside it. */
export function isWithin(file: string, folder: string): boolean {
  // Resolving both paths is slow, and thousands of files are compared with the same few roots.
  if (file === folder) return true;
  if (file.startsWith(folder) && file[folder.length] === path.sep && folder !== "" && !file.includes("..")) return true;
  const relativePath = toRelativePath(folder, file);
  return relativePath !== ".." && !relativePath.startsWith(`..${path.sep}`) && !path.isAbsolute(relativePath);
}

/** Lists a folder and its ancestors, nearest first. */
export function listFolderAndAncestors(folder: string): readonly string[] {
  const cachedFolders = ancestorsByFolder.get(folder);
  if (cachedFolders !== undefined) return cachedFolders;
  const folders = [folder];
  for (let parent = path.dirname(folder); parent !== folders.at(-1); parent = path.dirname(parent))
    folders.push(parent);
  if (ancestorsByFolder.size >= maxAncestorLists) ancestorsByFolder.clear();
  ancestorsByFolder.set(folder, folders);
  return folders;
}

/**
 * Caches ancestor lists: a file's ancestors are requested about a dozen times in a row, and new strings would be hashed
 * again for every map lookup.
 */
const ancestorsByFolder = new Map<string, readonly string[]>();
const maxAncestorLists = 256;

/**
 * Counts the folder levels from `file` up to the first folder that contains `otherFile`, to rank files by proximity.
 */
export function countLevelsToCommonFolder(file: string, otherFile: string): number {
  return listFolderAndAncestors(path.dirname(file)).findIndex((folder) => isWithin(otherFile, folder));
}

/** Converts a path to forward slashes, as used in globs. */
export function toSlashes(file: string): string {
  return path.sep === "/" ? file : file.split(path.sep).join("/");
}

/** The nearest folder, at or above this one, that has a `.git`. */
export function findRepositoryRoot(folder: string): string | undefined {
  return createRepositoryRootFinder()(folder);
}

/** Like `findRepositoryRoot`, for many folders. Their common ancestors are looked at once. */
export function createRepositoryRootFinder(): typeof findRepositoryRoot {
  const rootsByFolder = new Map<string, { readonly root: string | undefined }>();
  const findRoot: typeof findRepositoryRoot = (folder) =>
    getOrCompute(rootsByFolder, folder, () => {
      if (listPossiblePaths(folder, [".git"]).some(pathExistsSync)) return { root: folder };
      const parent = path.dirname(folder);
      return { root: parent === folder ? undefined : findRoot(parent) };
    }).root;
  return findRoot;
}
