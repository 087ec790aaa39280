/**
 * Caches file stats, folder listings and texts during one plan of the command line. The inputs, the indexes and the
 * builds read the same files, and so does a base revision for each file that the change leaves alone.
 */
import type { Dirent, Stats } from "node:fs";

export interface DiskMemo {
  /** Undefined for a missing path. Symbolic links are not followed. */
  readonly stats: Map<string, Stats | undefined>;
  readonly listings: Map<string, readonly Dirent[]>;
  /**
   * The cached texts of small regular files. Only files in folders that have been listed are cached, which excludes
   * temporary files and files that are reached through a symbolic link.
   */
  readonly texts: Map<string, string>;
  remainingLength: number;
}

const maxTotalLength = 32 * 1024 * 1024;
let current: { readonly memo: DiskMemo; readonly changingFolder: string } | undefined;

/** Starts caching disk reads, except below `changingFolder`. Returns the function that stops it. */
export function rememberDiskReads(changingFolder: string): () => void {
  current = {
    changingFolder,
    memo: { stats: new Map(), listings: new Map(), texts: new Map(), remainingLength: maxTotalLength },
  };
  return () => {
    current = undefined;
  };
}

/**
 * Returns the cache to use for a path, or undefined if the path must be read from disk each time. Paths below
 * `changingFolder` are not cached. Neither are its ancestors, because their listings change when that folder is
 * created.
 */
export function findDiskMemo(file: string): DiskMemo | undefined {
  return current === undefined || file.startsWith(current.changingFolder) || current.changingFolder.startsWith(file)
    ? undefined
    : current.memo;
}

export function findRememberedText(file: string): string | undefined {
  return current?.memo.texts.get(file);
}

export function rememberText(file: string, text: string): void {
  const memo = findDiskMemo(file);
  if (memo === undefined || text.length > memo.remainingLength) return;
  memo.texts.set(file, text);
  memo.remainingLength -= text.length;
}
