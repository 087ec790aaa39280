/** A cache of parsed optional files, found by name or glob. Lookups never wait for the disk. */

import { mapConcurrently } from "../common/mapConcurrently.ts";
import { findMatchingFiles, isFound, resolvesInside } from "./findFiles.ts";
import { getErrorCode, type OnUnread, readRegularFile, statRegularFile, tooManyCode } from "./regularFile.ts";
import { decodeText } from "./textEncoding.ts";

export interface ParsedFiles<T> {
  /**
   * Rereads those of `files` that changed and evicts files not listed. Returns true if anything changed. A file that resolves
   * outside `within` is treated as missing.
   */
  refresh(files: Iterable<string>, within?: readonly string[]): Promise<boolean>;
  /** Like `refresh`, for all files matching the scope. If `changed` is given, only those are checked. */
  search(where: SearchScope, changed: readonly string[] | undefined): Promise<boolean>;
  /** Returns a file's parsed content; undefined if the file is missing. */
  get(file: string): T | undefined;
  isEmpty(): boolean;
  all(): Iterable<readonly [file: string, found: ParsedFile<T>]>;
}

/** Where files are searched for, and how many at most. */
export interface SearchScope {
  readonly globs: readonly string[];
  readonly roots: readonly string[];
  readonly within: readonly string[] | undefined;
  readonly max: number;
}

export interface ParsedFile<T> {
  /** A fingerprint that changes when the file does. */
  readonly stamp: string;
  readonly size: number;
  /** In ms since the epoch. */
  readonly writtenAt: number;
  /** Undefined if the file has no relevant content; it is then treated as missing. */
  readonly parsed: T | undefined;
}

export interface ParsedFilesOptions<T> {
  readonly parse: (text: string, file: string) => T | undefined;
  /** Larger files are treated as missing. */
  readonly maxBytes: number;
  /** The total byte budget. Files beyond it are treated as missing. */
  readonly maxTotalBytes: number;
  readonly onUnread: OnUnread;
  /** Provides the value for an unreadable file, which is otherwise treated as missing. */
  readonly unreadable?: (code: string) => T;
}

/** Fewer than Node has threads, so that a disk that hangs leaves one for host names. */
const maxReadsAtOnce = 3;

/** Error codes that mean the file does not exist. */
const noFileCodes: ReadonlySet<string> = new Set(["ENOENT", "ENOTFILE", "ENOTDIR", "ELOOP", "ENAMETOOLONG"]);

export function createParsedFiles<T>({ parse, maxBytes, maxTotalBytes, onUnread, unreadable }: ParsedFilesOptions<T>): ParsedFiles<T> {
  let cache: ReadonlyMap<string, ParsedFile<T>> = new Map();

  async function read(file: string, within: readonly string[] | undefined, max: number): Promise<ParsedFile<T> | undefined> {
    const before = cache.get(file);
    try {
      if (within !== undefined && !(await resolvesInside(file, within))) return undefined;
      const stats = await statRegularFile(file);
      if (stats === undefined) return undefined;
      const { mtimeMs, size } = stats;
      const stamp = `${mtimeMs}/${size}`;
      if (before?.stamp === stamp) return before;
      const text = decodeText(await readRegularFile(file, max, stats));
      return { stamp, size, writtenAt: mtimeMs, parsed: parse(text, file) };
    } catch (error) {
      const code = getErrorCode(error);
      if (noFileCodes.has(code)) return undefined;
      onUnread(file, code);
      if (unreadable === undefined) return undefined;
      // If the disk hangs, the previous result is better than none.
      if (before !== undefined && (code === "ETIMEDOUT" || before.stamp === code)) return before;
      return { stamp: code, size: 0, writtenAt: 0, parsed: unreadable(code) };
    }
  }

  /** Reads the existing files into `next`, which becomes the cache. Returns true if anything changed. */
  async function readInto(
    files: Iterable<string>,
    within: readonly string[] | undefined,
    next: Map<string, ParsedFile<T>>,
  ): Promise<boolean> {
    let remainingBytes = maxTotalBytes - [...next.values()].reduce((sum, { size }) => sum + size, 0);
    const readWithinBudget = async (file: string) => ({ file, first: await read(file, within, Math.min(maxBytes, remainingBytes)) });
    for await (const { file, first } of mapConcurrently(files, maxReadsAtOnce, readWithinBudget)) {
      // Files that were read concurrently may have used up the budget.
      const found = first !== undefined && first.size > remainingBytes ? await read(file, within, remainingBytes) : first;
      if (found === undefined) continue;
      next.set(file, found);
      remainingBytes -= found.size;
    }
    const before = cache;
    cache = next;
    const names = new Set([...before.keys(), ...next.keys()]);
    return [...names].some((file) => before.get(file)?.parsed !== next.get(file)?.parsed);
  }

  return {
    refresh: (files, within) => readInto(files, within, new Map()),
    async search({ globs, roots, within, max }, changed) {
      if (changed === undefined) {
        const found = await findMatchingFiles(globs, roots, within, onUnread);
        const firstSkipped = found[max];
        if (firstSkipped !== undefined) onUnread(firstSkipped, tooManyCode);
        return readInto(found.slice(0, max), within, new Map());
      }
      const own = changed.filter((file) => isFound(file, globs, roots, within));
      if (own.length === 0) return false;
      const others = new Map(cache);
      for (const file of own) others.delete(file);
      const hasChanged = await readInto(own.slice(0, Math.max(0, max - others.size)), within, others);
      cache = new Map([...cache].sort(([a], [b]) => (a < b ? -1 : 1)));
      return hasChanged;
    },
    get: (file) => cache.get(file)?.parsed,
    isEmpty: () => cache.size === 0,
    all: () => cache,
  };
}
