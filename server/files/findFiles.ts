/** Glob search and path helpers. The search skips folders that hold none of the workspace's own manifests, and is bounded in size. */
import { realpath } from "node:fs/promises";
import path from "node:path";
import { checkGlob, getGlobBase, parseGlob } from "../../shared/manifest/glob.ts";
import { getErrorCode, listFolder, type OnUnread, tooManyCode, withDiskTimeout } from "./regularFile.ts";

const skippedFolders: ReadonlySet<string> = new Set([".git", "node_modules"]);
const maxEntries = 200_000;

/** Returns absolute paths, sorted. `within`: see `findGlobProblem`. */
export async function findMatchingFiles(
  globs: readonly string[],
  roots: readonly string[],
  within: readonly string[] | undefined,
  onUnread: OnUnread,
): Promise<readonly string[]> {
  const found = new Set<string>();
  for (const glob of globs.flatMap((one) => resolveAllowedGlobs(one, roots, within))) {
    if (getGlobBase(glob) === glob) found.add(path.normalize(glob));
    else for (const file of await walk(glob, within, onUnread)) found.add(file);
  }
  return [...found].sort();
}

/** Whether a file's path matches one of the globs, without looking at the disk. */
export function matchesAny(
  file: string,
  globs: readonly string[],
  roots: readonly string[],
  within: readonly string[] | undefined,
): boolean {
  const slashed = toSlashes(path.resolve(file));
  return globs.some((glob) => resolveAllowedGlobs(glob, roots, within).some((resolveGlob) => parseGlob(resolveGlob).test(slashed)));
}

/** Whether `findMatchingFiles` would find a file, if it is there. */
export function isFound(file: string, globs: readonly string[], roots: readonly string[], within: readonly string[] | undefined): boolean {
  const folders = toSlashes(path.dirname(getDisplayName(file, roots))).split("/");
  return !folders.some((name) => skippedFolders.has(name)) && matchesAny(file, globs, roots, within);
}

/**
 * Explains why a glob is not searched; the result completes "`GLOB` …". Network paths are never read, since Windows would send
 * the user's credentials to that host. `within`: the folders to which an untrusted workspace is confined.
 */
export function findGlobProblem(glob: string, roots: readonly string[], within: readonly string[] | undefined): string | undefined {
  const problem = checkGlob(glob);
  if (problem !== undefined) return problem;
  if (toSlashes(glob).startsWith("//")) return "is a network path, which is never read";
  const isOutside = (one: string): boolean => within?.some((folder) => isWithin(getGlobBase(one), folder)) === false;
  return resolveGlob(glob, roots).some(isOutside) ? "lies outside the workspace, which is not trusted" : undefined;
}

function resolveAllowedGlobs(glob: string, roots: readonly string[], within: readonly string[] | undefined): readonly string[] {
  return findGlobProblem(glob, roots, within) === undefined ? resolveGlob(glob, roots) : [];
}

function resolveGlob(glob: string, roots: readonly string[]): readonly string[] {
  const slashed = toSlashes(glob);
  const all = path.isAbsolute(glob) ? [slashed] : roots.map((root) => `${toSlashes(path.resolve(root))}/${slashed}`);
  // A workspace that itself lies on a network path keeps its two slashes.
  return all.map((one) => (one.startsWith("//") ? `/${path.posix.normalize(one)}` : path.posix.normalize(one)));
}

async function walk(glob: string, within: readonly string[] | undefined, onUnread: OnUnread): Promise<readonly string[]> {
  const pattern = parseGlob(glob);
  const files: string[] = [];
  const folders = [getGlobBase(glob)];
  let entries = 0;
  if (within !== undefined && !(await resolvesInside(getGlobBase(glob), within).catch(() => false))) return [];
  for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
    if (entries >= maxEntries) {
      onUnread(getGlobBase(glob), tooManyCode);
      break;
    }
    const at = folder;
    const found = await listFolder(path.resolve(at)).catch((error: unknown) => {
      if (getErrorCode(error) !== "ENOENT") onUnread(at, getErrorCode(error));
      return [];
    });
    for (const entry of found) {
      entries++;
      const full = `${folder.replace(/\/$/, "")}/${entry.name}`;
      if (entry.isDirectory()) {
        if (!skippedFolders.has(entry.name)) folders.push(full);
      } else if (pattern.test(full)) files.push(path.normalize(full));
    }
  }
  return files;
}

/** A file's display name: its path relative to its root, if it is inside one. */
export function getDisplayName(file: string, roots: readonly string[]): string {
  const root = roots.find((one) => isWithin(file, one));
  return root === undefined ? file : path.relative(root, file);
}

/** Whether a path is inside one of the folders after resolving symlinks. */
export async function resolvesInside(file: string, folders: readonly string[]): Promise<boolean> {
  const real = await withDiskTimeout(() => realpath(file));
  return folders.some((folder) => isWithin(real, folder));
}

/** Whether a path equals `folder` or is inside it. */
export function isWithin(file: string, folder: string): boolean {
  // Resolving both paths is slow, and thousands of files are compared with the same few roots.
  if (file.startsWith(folder) && file[folder.length] === path.sep && folder !== "" && !file.includes("..")) return true;
  const relative = path.relative(folder, file);
  return relative !== ".." && !relative.startsWith(`..${path.sep}`) && !path.isAbsolute(relative);
}

/** Lists a folder and its ancestors, nearest first. */
export function listFolderAndAncestors(folder: string): readonly string[] {
  const cached = ancestorLists.get(folder);
  if (cached !== undefined) return cached;
  const folders = [folder];
  for (let parent = path.dirname(folder); parent !== folders.at(-1); parent = path.dirname(parent)) folders.push(parent);
  if (ancestorLists.size >= maxAncestorLists) ancestorLists.clear();
  ancestorLists.set(folder, folders);
  return folders;
}

/** Each file's ancestors are asked for a dozen times in a row, and new strings would be hashed again for every lookup. */
const ancestorLists = new Map<string, readonly string[]>();
const maxAncestorLists = 256;

/** Counts the levels from `file` up to a folder that contains `other`, to rank files by proximity. */
export function countLevelsBetween(file: string, other: string): number {
  return listFolderAndAncestors(path.dirname(file)).findIndex((folder) => isWithin(other, folder));
}

/** Converts a path to forward slashes, as used in globs. */
export function toSlashes(file: string): string {
  return path.sep === "/" ? file : file.split(path.sep).join("/");
}
