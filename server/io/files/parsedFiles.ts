/** A cache of parsed optional files, found by name or glob. Lookups never wait for the disk. */

import { setImmediate } from "node:timers/promises";
import { mapConcurrently } from "../async/mapConcurrently.ts";
import { findMatchingFiles, type GlobScope, isInSearchScope, resolvesInside } from "./findFiles.ts";
import { findInputRefusal, isConfined } from "./readPolicy.ts";
import {
  type FileStats,
  getErrorCode,
  isKnownToBeMissing,
  limitExceededCode,
  readTextFile,
  statRegularFile,
  type UnreadableFileHandler,
} from "./regularFile.ts";

export interface ParsedFileCache<T> {
  /**
   * Rereads the listed files that changed and evicts files not listed. Returns true if anything changed. A file that resolves outside
   * `allowedRoots` is treated as missing.
   */
  refresh(files: Iterable<string>, allowedRoots?: readonly string[]): Promise<boolean>;
  /** Like `refresh`, for at most `maxFiles` files that match the scope. If `changedFiles` is given, only those are checked. */
  refreshByGlobs(scope: GlobScope, maxFiles: number, changedFiles?: readonly string[]): Promise<boolean>;
  /** Returns a file's parsed content; undefined if the file is missing. */
  get(file: string): T | undefined;
  isEmpty(): boolean;
  all(): Iterable<readonly [file: string, found: ParsedFile<T>]>;
}

export interface ParsedFile<T> {
  /** A fingerprint that changes when the file does. */
  readonly fingerprint: string;
  readonly size: number;
  /** The file's modification time, in ms since the epoch. */
  readonly modifiedAt: number;
  /** Undefined if the file has no relevant content; it is then treated as missing. */
  readonly parsedContent: T | undefined;
}

export interface ParsedFileCacheOptions<T> {
  readonly parse: (text: string, file: string) => T | undefined;
  /** Larger files are treated as missing. */
  readonly maxBytes: number;
  /** The total byte budget. Files beyond it are treated as missing. */
  readonly maxTotalBytes: number;
  readonly onUnread: UnreadableFileHandler;
  /** Provides the value for an unreadable file, which is otherwise treated as missing. */
  readonly createUnreadableValue?: (reason: string, file: string) => T;
  /** As in `ReadScope`. */
  readonly isUserSupplied?: boolean;
  readonly getUnsavedText?: GetUnsavedText | undefined;
  /** Only for a `parse` whose result is the same for a file and for its path in a revision. */
  readonly getSharedParses?: () => SharedParses<T>;
}

/**
 * The parses that the caches of a working tree and of its revisions share. Their key is the file's stats, which are one object for all of
 * them while the disk's answers are remembered (see `diskMemo.ts`) and the revision has not replaced the file.
 */
export type SharedParses<T> = WeakMap<FileStats, ParsedFile<T>>;

/** Returns the text that stands in for a file's content on disk. */
export type GetUnsavedText = (file: string) => string | undefined;

/** Kept below the size of Node's thread pool, so that a hung disk leaves one thread for DNS lookups. */
const maxConcurrentReads = 3;

const maxBlockingMs = 5;

/** Error codes that mean the file does not exist. */
const missingFileCodes: ReadonlySet<string> = new Set(["ENOENT", "ENOTFILE", "ENOTDIR", "ELOOP", "ENAMETOOLONG"]);

export function createParsedFileCache<T>({
  parse,
  maxBytes,
  maxTotalBytes,
  onUnread,
  createUnreadableValue,
  isUserSupplied,
  getUnsavedText,
  getSharedParses,
}: ParsedFileCacheOptions<T>): ParsedFileCache<T> {
  let cache: ReadonlyMap<string, ParsedFile<T>> = new Map();

  async function readAndParse(
    file: string,
    allowedRoots: readonly string[] | undefined,
    byteLimit: number,
  ): Promise<ParsedFile<T> | undefined> {
    const cachedFile = cache.get(file);
    try {
      if (allowedRoots !== undefined && !(await resolvesInside(file, allowedRoots))) return undefined;
      const stats = await statRegularFile(file);
      if (stats === undefined) return undefined;
      const refusal = isConfined(file) ? await findInputRefusal(file, isUserSupplied) : undefined;
      if (refusal !== undefined)
        return { fingerprint: refusal.cause, size: 0, modifiedAt: 0, parsedContent: createUnreadableValue?.(refusal.message, file) };
      const { mtimeMs, size } = stats;
      const unsavedText = getUnsavedText?.(file);
      const sharedParses = unsavedText === undefined && size <= byteLimit ? getSharedParses?.() : undefined;
      const sharedParse = sharedParses?.get(stats);
      if (sharedParse !== undefined) return sharedParse;
      const fingerprint = unsavedText ?? `${mtimeMs}/${size}`;
      if (cachedFile?.fingerprint === fingerprint) return cachedFile;
      const text = unsavedText ?? (await readTextFile(file, byteLimit, stats));
      const parsedFile = { fingerprint, size, modifiedAt: mtimeMs, parsedContent: parse(text, file) };
      sharedParses?.set(stats, parsedFile);
      return parsedFile;
    } catch (error) {
      const code = getErrorCode(error);
      if (missingFileCodes.has(code)) return undefined;
      // With a used-up budget, the file's own size is not the cause.
      onUnread(file, code === "EFBIG" && byteLimit < maxBytes ? limitExceededCode : code);
      if (createUnreadableValue === undefined) return undefined;
      // If the disk hangs, the previous result is better than none.
      if (cachedFile !== undefined && (code === "ETIMEDOUT" || cachedFile.fingerprint === code)) return cachedFile;
      return { fingerprint: code, size: 0, modifiedAt: 0, parsedContent: createUnreadableValue(code, file) };
    }
  }

  /** Reads the existing files into `nextCache`, which then replaces the cache. Returns true if anything changed. */
  async function rebuildCache(
    files: Iterable<string>,
    allowedRoots: readonly string[] | undefined,
    nextCache: Map<string, ParsedFile<T>>,
  ): Promise<boolean> {
    let remainingBytes = maxTotalBytes - [...nextCache.values()].reduce((sum, { size }) => sum + size, 0);
    const readWithinBudget = async (file: string) => ({
      file,
      first: await readAndParse(file, allowedRoots, Math.min(maxBytes, remainingBytes)),
    });
    let lastTurnAt = performance.now();
    // Most candidates for an optional file, such as a Chart.yaml in each folder, do not exist.
    const candidates = [...files].filter((file) => !isKnownToBeMissing(file));
    for await (const { file, first } of mapConcurrently(candidates, maxConcurrentReads, readWithinBudget)) {
      // Files that were read concurrently may have used up the budget.
      const parsedFile =
        first !== undefined && first.size > remainingBytes ? await readAndParse(file, allowedRoots, remainingBytes) : first;
      if (parsedFile === undefined) continue;
      nextCache.set(file, parsedFile);
      remainingBytes -= parsedFile.size;
      // The CLI's blocking reads never return to the event loop, where builds wait to start.
      if (nextCache.size % 8 !== 0 || performance.now() - lastTurnAt < maxBlockingMs) continue;
      await setImmediate();
      lastTurnAt = performance.now();
    }
    const previousCache = cache;
    cache = nextCache;
    const hasChanged = (file: string): boolean => previousCache.get(file)?.parsedContent !== nextCache.get(file)?.parsedContent;
    return [...nextCache.keys()].some(hasChanged) || [...previousCache.keys()].some(hasChanged);
  }

  return {
    refresh: (files, allowedRoots) => rebuildCache(files, allowedRoots, new Map()),
    async refreshByGlobs(scope, maxFiles, changedFiles) {
      const files = changedFiles?.filter((file) => isInSearchScope(file, scope)) ?? (await findMatchingFiles(scope, onUnread));
      if (changedFiles !== undefined && files.length === 0) return false;
      const unchangedFiles = new Map(changedFiles === undefined ? [] : cache);
      for (const file of files) unchangedFiles.delete(file);
      const freeSlots = Math.max(0, maxFiles - unchangedFiles.size);
      const firstSkipped = files[freeSlots];
      if (firstSkipped !== undefined) onUnread(firstSkipped, limitExceededCode);
      const hasChanged = await rebuildCache(files.slice(0, freeSlots), scope.allowedRoots, unchangedFiles);
      // A search returns its files sorted.
      if (changedFiles !== undefined) cache = new Map([...cache].sort(([a], [b]) => (a < b ? -1 : 1)));
      return hasChanged;
    },
    get: (file) => cache.get(file)?.parsedContent,
    isEmpty: () => cache.size === 0,
    all: () => cache,
  };
}
