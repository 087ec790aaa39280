/**
 * Remembers what the disk has answered during one plan of the command line. The inputs, the indexes and the builds read the same files,
 * and so does a base revision for each file that the change leaves alone.
 */
import type { Dirent, Stats } from "node:fs";
import { decodeText } from "./textEncoding.ts";

export interface DiskMemo {
  /** Undefined for a missing path. Symbolic links are not followed. */
  readonly stats: Map<string, Stats | undefined>;
  readonly listings: Map<string, readonly Dirent[]>;
  /** Only files in a folder that was listed are kept, which rules out temporary files and those that a link leads to. */
  readonly files: Map<string, FileContent>;
  remainingBytes: number;
}

export interface FileContent {
  readonly stats: Stats;
  readonly bytes: Buffer;
  /** The bytes as `decodeText` reads them. */
  readonly text: string;
}

const maxContentBytes = 32 * 1024 * 1024;
let current: { readonly memo: DiskMemo; readonly changingFolder: string } | undefined;

/** Takes the disk as unchanging, except below `changingFolder`, and returns the function that ends this. */
export function rememberDiskReads(changingFolder: string): () => void {
  current = { changingFolder, memo: { stats: new Map(), listings: new Map(), files: new Map(), remainingBytes: maxContentBytes } };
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

export function findRememberedFile(file: string): FileContent | undefined {
  return current?.memo.files.get(file);
}

export function rememberFile(file: string, stats: Stats, bytes: Buffer): FileContent {
  const [memo, content] = [findDiskMemo(file), { stats, bytes, text: decodeText(bytes) }];
  if (memo !== undefined && bytes.length <= memo.remainingBytes) {
    memo.files.set(file, content);
    memo.remainingBytes -= bytes.length;
  }
  return content;
}
