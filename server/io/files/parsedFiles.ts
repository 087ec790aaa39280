/** A cache of parsed optional files, found by name or glob. Lookups never wait for the disk. */

import { setImmediate } from "node:timers/promises";
import { mapConcurrently } from "../async/mapConcurrently.ts";
import { findMatchingFiles, type GlobScope, isInSearchScope, resolvesInside } from "./findFiles.ts";
import { getErrorCode, isNoFileError, isUnusablePathError } from "./readErrors.ts";
import { findInputRefusal, isConfined, isKnownToBeAllowed } from "./readPolicy.ts";
import {
  allowsBlocking,
  type FileStats,
  isKnownToBeMissing,
  limitExceededCode,
  readTextFile,
  readTextWithoutWaiting,
  statFileWithoutWaiting,
  statRegularFile,
  type UnreadableFileHandler,
} from "./regularFile.ts";

export interface ParsedFileCache<T> {
  /**
   * Rereads the listed files that changed and evicts files not listed. Returns true if anything changed. A file that
   * resolves outside `allowedRoots` is treated as missing.
   */
  refresh(files: Iterable<string>, allowedRoots?: readonly string[]): Promise<boolean>;
  /**
   * Like `refresh`, for at most `maxFiles` files that match the scope. If `changedFiles` is given, only those are
   * checked.
   */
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
  /**
   * Set this only if `parse` gives the same result for a working-tree file and for that file's path in a Git revision.
   */
  readonly getSharedParses?: () => SharedParses<T>;
}

/**
 * The parsed files that the caches of a working tree and of its Git revisions share, keyed by each file's stats object.
 * All those caches get the same stats object for a file as long as disk reads are cached (see `diskMemo.ts`) and the
 * revision has not replaced the file.
 */
export type SharedParses<T> = WeakMap<FileStats, ParsedFile<T>>;

/** Returns a file's unsaved editor text, which is used instead of its content on disk. */
export type GetUnsavedText = (file: string) => string | undefined;

/** Kept below the size of Node's thread pool, so that a hung disk leaves one thread for DNS lookups. */
const maxConcurrentReads = 3;

const maxBlockingMs = 5;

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

  function parseFile(file: string, { size, mtimeMs }: FileStats, text: string, fingerprint: string): ParsedFile<T> {
    return { fingerprint, size, modifiedAt: mtimeMs, parsedContent: parse(text, file) };
  }

  function findKnownParse(file: string, stats: FileStats): ParsedFile<T> | undefined {
    const cachedFile = cache.get(file);
    return (
      getSharedParses?.().get(stats) ??
      (cachedFile && cachedFile.fingerprint === getFingerprint(stats) ? cachedFile : undefined)
    );
  }

  function parseSavedFile(file: string, stats: FileStats, text: string): ParsedFile<T> {
    const parsedFile = parseFile(file, stats, text, getFingerprint(stats));
    getSharedParses?.().set(stats, parsedFile);
    return parsedFile;
  }

  /**
   * A synchronous fast path for `readAndParse`, which the CLI uses for ordinary small files. Returns undefined for any
   * other file.
   */
  function parseWithoutWaiting(file: string, byteLimit: number): ParsedFile<T> | undefined {
    if (!allowsBlocking() || getUnsavedText?.(file) !== undefined || (!isKnownToBeAllowed(file) && isConfined(file)))
      return undefined;
    const stats = statFileWithoutWaiting(file);
    if (stats === undefined || stats.size > byteLimit) return undefined;
    const knownParse = findKnownParse(file, stats);
    const text = knownParse === undefined ? readTextWithoutWaiting(file, true) : undefined;
    try {
      return text === undefined ? knownParse : parseSavedFile(file, stats, text);
    } catch {
      return undefined;
    }
  }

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
        return {
          fingerprint: refusal.cause,
          size: 0,
          modifiedAt: 0,
          parsedContent: createUnreadableValue?.(refusal.message, file),
        };
      const unsavedText = getUnsavedText?.(file);
      if (unsavedText !== undefined)
        return cachedFile?.fingerprint === unsavedText ? cachedFile : parseFile(file, stats, unsavedText, unsavedText);
      const knownParse = stats.size <= byteLimit ? findKnownParse(file, stats) : undefined;
      return knownParse ?? parseSavedFile(file, stats, await readTextFile(file, byteLimit, stats));
    } catch (error) {
      if (isNoFileError(error) || isUnusablePathError(error)) return undefined;
      const code = getErrorCode(error);
      // If the total byte budget has lowered the limit, report the budget as the cause, not the file's own size.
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
    function add(file: string, parsedFile: ParsedFile<T> | undefined): void {
      if (parsedFile === undefined) return;
      nextCache.set(file, parsedFile);
      remainingBytes -= parsedFile.size;
    }
    let lastTurnAt = performance.now();
    const isTurnDue = (): boolean => nextCache.size % 8 === 0 && performance.now() - lastTurnAt >= maxBlockingMs;
    /**
     * Yields to the event loop, so that waiting builds can start. The CLI's synchronous reads never yield by
     * themselves.
     */
    async function giveTurn(): Promise<void> {
      await setImmediate();
      lastTurnAt = performance.now();
    }
    /**
     * The files that must be read asynchronously. They are read before the next synchronously parsed file is added, so
     * that the cache keeps the order of `files`.
     */
    const pendingFiles: string[] = [];
    async function readPendingFiles(): Promise<void> {
      for await (const { file, first } of mapConcurrently(
        pendingFiles.splice(0),
        maxConcurrentReads,
        readWithinBudget,
      )) {
        // Files that were read concurrently may have used up the budget.
        add(
          file,
          first !== undefined && first.size > remainingBytes
            ? await readAndParse(file, allowedRoots, remainingBytes)
            : first,
        );
        if (first !== undefined && isTurnDue()) await giveTurn();
      }
    }
    for (const file of files) {
      const parsedFile =
        allowedRoots === undefined ? parseWithoutWaiting(file, Math.min(maxBytes, remainingBytes)) : undefined;
      if (parsedFile !== undefined && pendingFiles.length > 0) await readPendingFiles();
      if (parsedFile !== undefined && parsedFile.size <= remainingBytes) add(file, parsedFile);
      // Most candidates for an optional file, such as a Chart.yaml in each folder, do not exist.
      else if (!isKnownToBeMissing(file)) pendingFiles.push(file);
      if (parsedFile !== undefined && isTurnDue()) await giveTurn();
    }
    await readPendingFiles();
    const previousCache = cache;
    cache = nextCache;
    const hasChanged = (file: string): boolean =>
      previousCache.get(file)?.parsedContent !== nextCache.get(file)?.parsedContent;
    return [...nextCache.keys()].some(hasChanged) || [...previousCache.keys()].some(hasChanged);
  }

  return {
    refresh: (files, allowedRoots) => rebuildCache(files, allowedRoots, new Map()),
    async refreshByGlobs(scope, maxFiles, changedFiles) {
      const files =
        changedFiles?.filter((file) => isInSearchScope(file, scope)) ?? (await findMatchingFiles(scope, onUnread));
      if (changedFiles !== undefined && files.length === 0) return false;
      const unchangedFiles = new Map(changedFiles === undefined ? [] : cache);
      for (const file of files) unchangedFiles.delete(file);
      const freeSlots = Math.max(0, maxFiles - unchangedFiles.size);
      const firstSkipped = files[freeSlots];
      if (firstSkipped !== undefined) onUnread(firstSkipped, limitExceededCode);
      const hasChanged = await rebuildCache(files.slice(0, freeSlots), scope.allowedRoots, unchangedFiles);
      // Sort after a partial refresh, so that the order is the same as after a full search.
      if (changedFiles !== undefined) cache = new Map([...cache].sort(([a], [b]) => (a < b ? -1 : 1)));
      return hasChanged;
    },
    get: (file) => cache.get(file)?.parsedContent,
    isEmpty: () => cache.size === 0,
    all: () => cache,
  };
}

function getFingerprint({ mtimeMs, size }: FileStats): string {
  return `${mtimeMs}/${size}`;
}
