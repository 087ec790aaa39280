/**
 * Files that we look for by their names or patterns, although nobody said that they are there. What was parsed of their texts is kept, so
 * a question never waits for the disk.
 */

import { mapConcurrently } from "../common/mapConcurrently.ts";
import { filesMatching, isFound, leadsInto } from "./findFiles.ts";
import { codeOf, type OnUnread, readRegularFile, statRegularFile, tooManyCode } from "./regularFile.ts";
import { decodeText } from "./textEncoding.ts";

export interface ParsedFiles<T> {
  /**
   * Looks at these files, reads those that changed and forgets all others; true where anything is another than before.
   * `within`: what lies in none of these folders, once links are followed, is not there.
   */
  refresh(files: Iterable<string>, within?: readonly string[]): Promise<boolean>;
  /** The same of all files that match. Where it is known which ones changed, the others are not looked at. */
  search(where: SearchScope, changed: readonly string[] | undefined): Promise<boolean>;
  /** What a file holds; undefined where there is no such file. */
  get(file: string): T | undefined;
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
  /** Changes when the file does. */
  readonly stamp: string;
  readonly size: number;
  /** In ms since the epoch. */
  readonly writtenAt: number;
  /** Undefined where the text holds nothing of interest: that is as if there were no such file. */
  readonly parsed: T | undefined;
}

export interface ParsedFilesOptions<T> {
  readonly parse: (text: string, file: string) => T | undefined;
  /** A larger file is not there. */
  readonly maxBytes: number;
  /** Nor are those that come after this much. */
  readonly maxInAll: number;
  readonly onUnread: OnUnread;
  /** What stands for a file that is there and can't be read; without it such a file is not there. */
  readonly unreadable?: (code: string) => T;
}

/** Fewer than Node has threads, so that a disk that hangs leaves one for host names. */
const maxReadsAtOnce = 3;

/** Errors that say that there is no such file. */
const noFileCodes: ReadonlySet<string> = new Set(["ENOENT", "ENOTFILE", "ENOTDIR", "ELOOP", "ENAMETOOLONG"]);

export function createParsedFiles<T>({ parse, maxBytes, maxInAll, onUnread, unreadable }: ParsedFilesOptions<T>): ParsedFiles<T> {
  let known: ReadonlyMap<string, ParsedFile<T>> = new Map();

  async function read(file: string, within: readonly string[] | undefined, max: number): Promise<ParsedFile<T> | undefined> {
    const before = known.get(file);
    try {
      if (within !== undefined && !(await leadsInto(file, within))) return undefined;
      const { mtimeMs, size } = await statRegularFile(file);
      const stamp = `${mtimeMs}/${size}`;
      if (before?.stamp === stamp) return before;
      const text = decodeText(await readRegularFile(file, max));
      return { stamp, size, writtenAt: mtimeMs, parsed: parse(text, file) };
    } catch (error) {
      const code = codeOf(error);
      if (noFileCodes.has(code)) return undefined;
      onUnread(file, code);
      if (unreadable === undefined) return undefined;
      // The last answer of a disk that hangs now is better than none.
      if (before !== undefined && (code === "ETIMEDOUT" || before.stamp === code)) return before;
      return { stamp: code, size: 0, writtenAt: 0, parsed: unreadable(code) };
    }
  }

  /** Adds the files that are there to `next`, which then is what is known; true where anything is another than before. */
  async function readInto(
    files: Iterable<string>,
    within: readonly string[] | undefined,
    next: Map<string, ParsedFile<T>>,
  ): Promise<boolean> {
    let left = maxInAll - [...next.values()].reduce((sum, { size }) => sum + size, 0);
    const readWithinBudget = async (file: string) => ({ file, first: await read(file, within, Math.min(maxBytes, left)) });
    for await (const { file, first } of mapConcurrently(files, maxReadsAtOnce, readWithinBudget)) {
      // The files that were read beside it may have used up the budget.
      const found = first !== undefined && first.size > left ? await read(file, within, left) : first;
      if (found === undefined) continue;
      next.set(file, found);
      left -= found.size;
    }
    const before = known;
    known = next;
    const names = new Set([...before.keys(), ...next.keys()]);
    return [...names].some((file) => before.get(file)?.parsed !== next.get(file)?.parsed);
  }

  return {
    refresh: (files, within) => readInto(files, within, new Map()),
    async search({ globs, roots, within, max }, changed) {
      if (changed === undefined) {
        const found = await filesMatching(globs, roots, within, onUnread);
        const firstSkipped = found[max];
        if (firstSkipped !== undefined) onUnread(firstSkipped, tooManyCode);
        return readInto(found.slice(0, max), within, new Map());
      }
      const own = changed.filter((file) => isFound(file, globs, roots, within));
      if (own.length === 0) return false;
      const others = new Map(known);
      for (const file of own) others.delete(file);
      const isOther = await readInto(own.slice(0, Math.max(0, max - others.size)), within, others);
      known = new Map([...known].sort(([a], [b]) => (a < b ? -1 : 1)));
      return isOther;
    },
    get: (file) => known.get(file)?.parsed,
    all: () => known,
  };
}
