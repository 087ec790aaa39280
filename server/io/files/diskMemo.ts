/**
 * Remembers what the disk has answered during one plan of the command line. The inputs, the indexes and the builds read the same files,
 * and so does a base revision for each file that the change leaves alone.
 */
import type { Dirent, Stats } from "node:fs";

export interface DiskMemo {
  /** Undefined for a missing path. Symbolic links are not followed. */
  readonly stats: Map<string, Stats | undefined>;
  readonly listings: Map<string, readonly Dirent[]>;
  readonly contents: Map<string, Buffer>;
  remainingBytes: number;
}

const maxContentBytes = 32 * 1024 * 1024;
let current: { readonly memo: DiskMemo; readonly changingFolder: string } | undefined;

/** Takes the disk as unchanging, except below `changingFolder`, and returns the function that ends this. */
export function rememberDiskReads(changingFolder: string): () => void {
  current = { changingFolder, memo: { stats: new Map(), listings: new Map(), contents: new Map(), remainingBytes: maxContentBytes } };
  return () => {
    current = undefined;
  };
}

/** Undefined if the path must be read from the disk each time. A folder around the changing one gains an entry when that is created. */
export function findDiskMemo(file: string): DiskMemo | undefined {
  return current === undefined || file.startsWith(current.changingFolder) || current.changingFolder.startsWith(file)
    ? undefined
    : current.memo;
}

/** Only a file in a folder that was listed is kept, which rules out temporary files and those that a link leads to. */
export function rememberContent(file: string, content: Buffer): Buffer {
  const memo = findDiskMemo(file);
  if (memo?.stats.get(file)?.isFile() && content.length <= memo.remainingBytes) {
    memo.contents.set(file, content);
    memo.remainingBytes -= content.length;
  }
  return content;
}
