/**
 * Reads regular files safely, with size and time limits: a path may lead to a device, a pipe, a folder, an endless file
 * or a hung disk. Errors carry Node's codes, plus `ENOTFILE` (not a regular file), `EFBIG` (too large) and `ETIMEDOUT`
 * (unresponsive disk). Workspace files must be reached through this module, since a path may also lie in a mount (see
 * `mounts.ts`).
 */

import fs, { type Dirent, type Stats } from "node:fs";
import { readdir, realpath } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { memoize } from "../../../shared/util/collections.ts";
import { findDiskMemo, findRememberedText, rememberText } from "./diskMemo.ts";
import { createErrorWithCode, maxSyncReadBytes, readFileAsync, readFileSync, readSmallTextSync } from "./fileCalls.ts";
import { spellListedName } from "./gitSpelling.ts";
import { findMountedPath, findUnchangedDiskPath, type MountedPath, toMountPath } from "./mounts.ts";
import { joinName, toAbsolutePath } from "./paths.ts";
import { getErrorCode } from "./readErrors.ts";
import { decodeText } from "./textEncoding.ts";

export type FileStats = Pick<Stats, "size" | "mtimeMs" | "isFile" | "isDirectory" | "isFIFO">;
export type DirectoryEntry = Pick<Dirent, "name" | "isFile" | "isDirectory" | "isSymbolicLink">;

const stat = promisify(fs.stat);

/** The timeout for one disk operation, long enough that only a hung disk reaches it. */
const diskTimeoutMs = 10_000;
/** Node has four threads for file I/O and DNS. Each hung call blocks one, so fail fast before they run out. */
const maxHungDiskCalls = 2;
let hungCallCount = 0;
/** The folders that were listed without a timeout. Undefined until `allowBlockingReads` is called. */
let responsiveFolders: Set<string> | undefined;

/**
 * Enables synchronous reads of small files, once the disk has responded in time for the file or its folder. For the
 * CLI, where blocking delays no other request. Using the thread pool costs five times as much as the read itself.
 */
export function allowBlockingReads(): void {
  responsiveFolders ??= new Set();
}

export function allowsBlocking(): boolean {
  return responsiveFolders !== undefined;
}

/**
 * Returns the stats of a path without following a symlink, or undefined if it is missing. "unknown" if the call must
 * not block: the folder may hang, or the path is a symlink, which may point to another disk.
 */
function statWithoutWaiting(file: string): Stats | undefined | "unknown" {
  if (responsiveFolders?.has(path.dirname(file)) !== true) return "unknown";
  const knownStats = findDiskMemo(file)?.stats;
  const stats = knownStats?.has(file) ? knownStats.get(file) : fs.lstatSync(file, { throwIfNoEntry: false });
  knownStats?.set(file, stats);
  return stats?.isSymbolicLink() ? "unknown" : stats;
}

/** Called on every attempt to read an existing but unreadable file or folder. */
export type UnreadableFileHandler = (file: string, code: string) => void;

/** The error code passed to `UnreadableFileHandler` when a search stops at a limit. */
export const limitExceededCode = "E2BIG";

/** Returns undefined for a path on disk. Throws if a mount lacks the path. */
function resolveInMount(file: string): MountedPath | undefined {
  const mounted = findMountedPath(file);
  if (typeof mounted === "string") throw createErrorWithCode(mounted);
  return mounted;
}

export async function listFolder(folder: string): Promise<readonly DirectoryEntry[]> {
  const mounted = resolveInMount(folder);
  return mounted === undefined ? listDiskFolder(folder) : listMountedFolder(mounted);
}

async function listMountedFolder({ entry, diskPath, children }: MountedPath): Promise<readonly DirectoryEntry[]> {
  if (entry?.kind === "file") throw createErrorWithCode("ENOTDIR");
  if (entry === undefined && children.size === 0) return listDiskFolder(diskPath);
  const diskEntries =
    entry?.isOnDisk === false
      ? []
      : await listDiskFolder(diskPath).catch((error: unknown) => (entry ? [] : Promise.reject(error)));
  const getKind = (child: Dirent): string =>
    child.isFile() ? "file" : child.isDirectory() ? "folder" : child.isSymbolicLink() ? "link" : "other";
  const kindsByName = new Map(diskEntries.map((child) => [child.name, getKind(child)]));
  for (const [name, { kind }] of children) kindsByName.set(name, kind);
  return [...kindsByName]
    .filter(([, kind]) => kind !== "absent")
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, kind]) => ({
      name,
      isFile: () => kind === "file",
      isDirectory: () => kind === "folder",
      isSymbolicLink: () => kind === "link",
    }));
}

async function listDiskFolder(folder: string): Promise<readonly Dirent[]> {
  const listings = findDiskMemo(folder)?.listings;
  const knownEntries = listings?.get(folder);
  if (knownEntries !== undefined) return knownEntries;
  const entries =
    responsiveFolders?.has(folder) || isOnDiskOfParent(folder)
      ? fs.readdirSync(folder, { withFileTypes: true })
      : await withDiskTimeout(() => readdir(folder, { withFileTypes: true }));
  for (const entry of entries) {
    const gitName = spellListedName(folder, entry.name);
    // Both names must lead to the entry, which holds only while the disk really ignores letter case.
    if (gitName !== entry.name && fs.existsSync(path.join(folder, gitName))) entry.name = gitName;
  }
  responsiveFolders?.add(folder);
  listings?.set(folder, entries);
  return entries;
}

/** Whether a folder is on the same device as its responsive parent, so that listing it synchronously will not hang. */
function isOnDiskOfParent(folder: string): boolean {
  try {
    const stats = statWithoutWaiting(folder);
    if (typeof stats !== "object") return false;
    // A synchronous stat of the parent will not hang, because the parent was already listed without a timeout. That
    // holds even if the grandparent was never listed.
    const parentStats = statWithoutWaiting(path.dirname(folder));
    return stats.dev === (parentStats === "unknown" ? fs.statSync(path.dirname(folder)) : parentStats)?.dev;
  } catch {
    return false;
  }
}

/** Joins each of `names` to `folder`, leaving out the names that a cached listing of the folder shows to be missing. */
export function listPossiblePaths(folder: string, names: readonly string[]): readonly string[] {
  const mounted = findMountedPath(folder);
  const diskFolder = typeof mounted === "object" ? mounted.diskPath : folder;
  const listing = findDiskMemo(diskFolder)?.listings.get(diskFolder);
  // The disk may ignore the letter case.
  const mayExist = (name: string): boolean =>
    listing === undefined ||
    (typeof mounted === "object" && mounted.children.has(name)) ||
    getLowerCaseNames(listing).has(name.toLowerCase());
  return names.filter(mayExist).map((name) => joinName(folder, name));
}

const getLowerCaseNames = memoize(
  (listing: readonly Dirent[]) => new Set(listing.map(({ name }) => name.toLowerCase())),
);

/** Returns the stats of a file or folder, following symlinks. */
export async function statPath(file: string): Promise<FileStats> {
  const { entry, diskPath = file } = resolveInMount(file) ?? {};
  if (entry === undefined) return (await statDiskPath(diskPath)) ?? Promise.reject(createErrorWithCode("ENOENT"));
  const isFile = entry.kind === "file";
  return {
    size: isFile ? entry.content.length : 0,
    mtimeMs: 0,
    isFile: () => isFile,
    isDirectory: () => !isFile,
    isFIFO: () => false,
  };
}

/** Undefined if the path is missing. */
async function statDiskPath(file: string): Promise<Stats | undefined> {
  const stats = statWithoutWaiting(file);
  return stats === "unknown" ? withDiskTimeout(() => stat(file)).catch(ignoreMissing) : stats;
}

/**
 * Like `statPath`, but undefined for any path that cannot be reached. A missing file, the usual case, costs no
 * exception.
 */
export async function findStats(file: string): Promise<FileStats | undefined> {
  try {
    const stats = findMountedPath(file) === undefined ? statWithoutWaiting(file) : "unknown";
    return stats === "unknown" ? await statPath(file) : stats;
  } catch {
    return undefined;
  }
}

/** Resolves all symlinks in a path. */
export async function resolveRealPath(file: string): Promise<string> {
  const mounted = resolveInMount(file);
  if (mounted?.entry !== undefined) return mounted.realPath;
  const realPath = await resolveDiskPath(mounted?.diskPath ?? file);
  return mounted === undefined ? realPath : toMountPath(mounted.mount, realPath);
}

/**
 * Caches real paths in the CLI, because `realpath` makes a system call for each path segment. It holds the folders in
 * `responsiveFolders`, and the paths that needed a full `realpath` call, such as a repository root.
 */
const realPathByFolder = new Map<string, string>();

async function resolveDiskPath(file: string): Promise<string> {
  const cachedPath = realPathByFolder.get(file);
  if (cachedPath !== undefined) return cachedPath;
  // Take the shortcut only on Linux. On other platforms, `realpath` also corrects the letter case of a name.
  const isPlainPath = process.platform === "linux" && file === toAbsolutePath(file) && file !== path.dirname(file);
  const isSlow = !isPlainPath || typeof statWithoutWaiting(file) !== "object";
  const realPath = isSlow ? await withDiskTimeout(() => realpath(file)) : await resolveInFolder(file);
  if (responsiveFolders?.has(file) || (isSlow && allowsBlocking())) realPathByFolder.set(file, realPath);
  return realPath;
}

/** The real path of a file that is no link. */
async function resolveInFolder(file: string): Promise<string> {
  const folder = path.dirname(file);
  const realFolder = realPathByFolder.get(folder) ?? (await resolveDiskPath(folder));
  return realFolder === folder ? file : path.join(realFolder, path.basename(file));
}

export function pathExistsSync(file: string): boolean {
  const mounted = findMountedPath(file);
  return typeof mounted !== "string" && (mounted?.entry !== undefined || fs.existsSync(mounted?.diskPath ?? file));
}

/**
 * Returns a regular file's stats, or undefined if it does not exist. Most optional files are missing, and throwing
 * would cost more than the lookup.
 */
export async function statRegularFile(file: string): Promise<FileStats | undefined> {
  const mounted = findMountedPath(file);
  if (typeof mounted === "string") return ignoreMissing(createErrorWithCode(mounted));
  const stats = await (mounted?.entry === undefined ? statDiskPath(mounted?.diskPath ?? file) : statPath(file));
  if (stats?.isFile() === false) throw createErrorWithCode("ENOTFILE");
  return stats;
}

/** Whether a path is missing, as far as that shows without waiting for the disk. */
export function isKnownToBeMissing(file: string): boolean {
  const mounted = findMountedPath(file);
  if (typeof mounted === "string") return mounted === "ENOENT";
  try {
    return mounted?.entry === undefined && statWithoutWaiting(mounted?.diskPath ?? file) === undefined;
  } catch {
    return false;
  }
}

function ignoreMissing(error: unknown): undefined {
  if (getErrorCode(error) !== "ENOENT") throw error;
}

/**
 * Reads a regular file of at most `maxBytes`. Pass `knownStats` if `statRegularFile` was just called, to avoid a second
 * stat.
 */
export async function readRegularFile(file: string, maxBytes: number, knownStats?: FileStats): Promise<Buffer> {
  // Check before opening: opening some devices has side effects, such as starting a watchdog.
  const stats = knownStats ?? (await statRegularFile(file));
  if (stats === undefined) throw createErrorWithCode("ENOENT");
  const { entry, diskPath = file } = resolveInMount(file) ?? {};
  if (entry?.kind === "file") {
    if (typeof entry.content === "string") throw createErrorWithCode(entry.content);
    if (entry.content.length > maxBytes) throw createErrorWithCode("EFBIG");
    return entry.content;
  }
  if (responsiveFolders === undefined || stats.size > maxSyncReadBytes)
    return withDiskTimeout(() => readFileAsync(diskPath, maxBytes));
  const text = stats.size <= maxBytes ? readTextWithoutWaiting(diskPath) : undefined;
  return text === undefined ? readFileSync(diskPath, maxBytes) : Buffer.from(text);
}

export async function readTextFile(file: string, maxBytes: number, knownStats?: FileStats): Promise<string> {
  return decodeText(await readRegularFile(file, maxBytes, knownStats));
}

/**
 * Reads a small regular UTF-8 file synchronously. A run reads thousands of files, and for most of them a promise costs
 * more than the read. Returns undefined for any other path and after any error; the caller then falls back to
 * `readTextFile`. Set `isListedAsFile` if a folder listing has already shown that the path is a regular file.
 */
export function readTextWithoutWaiting(file: string, isListedAsFile = false): string | undefined {
  const diskPath = responsiveFolders && findUnchangedDiskPath(file);
  if (diskPath === undefined) return undefined;
  const rememberedText = findRememberedText(diskPath);
  if (rememberedText !== undefined || (!isListedAsFile && statFileWithoutWaiting(diskPath) === undefined))
    return rememberedText;
  const text = readSmallTextSync(diskPath);
  if (text !== undefined) rememberText(diskPath, text);
  return text;
}

/**
 * Returns the stats of a regular file on disk synchronously. The path may lie in a Git revision that shares the file
 * with the working tree. Undefined for any other path, and if the stat would have to be asynchronous.
 */
export function statFileWithoutWaiting(file: string): FileStats | undefined {
  const diskPath = findUnchangedDiskPath(file);
  try {
    const stats = diskPath === undefined ? undefined : statWithoutWaiting(diskPath);
    return typeof stats === "object" && stats.isFile() ? stats : undefined;
  } catch {
    return undefined;
  }
}

/** Rejects if disk I/O times out. The operation keeps running, since Node can't cancel it. */
export async function withDiskTimeout<T>(work: () => Promise<T>): Promise<T> {
  if (hungCallCount >= maxHungDiskCalls) throw createErrorWithCode("ETIMEDOUT");
  const operation = work();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeout = new Promise<never>((_, reject) => {
    const onTimeout = (): void => {
      hungCallCount++;
      const releaseHungCall = (): void => void hungCallCount--;
      operation.then(releaseHungCall, releaseHungCall);
      reject(createErrorWithCode("ETIMEDOUT"));
    };
    // On a busy machine the result may already be queued, so wait one more event loop turn.
    timer = setTimeout(() => setImmediate(onTimeout), diskTimeoutMs);
  });
  return Promise.race([operation, timeout]).finally(() => clearTimeout(timer));
}
