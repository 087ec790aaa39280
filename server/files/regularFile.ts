/**
 * Reads regular files safely, with size and time limits: a path may lead to a device, a pipe, a folder, an endless file or a hung
 * disk. Errors carry Node's codes, plus `ENOTFILE` (not a regular file), `EFBIG` (too large) and `ETIMEDOUT` (unresponsive disk).
 */
import fs, { type Dirent, type Stats } from "node:fs";
import { readdir } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { blockingCalls, type FileCalls, threadPoolCalls } from "./fileCalls.ts";

const stat = promisify(fs.stat);

/** A timeout that no working disk reaches. */
const maxWaitMs = 10_000;
/** Node has four threads for file I/O and DNS. Each hung call blocks one, so fail fast before they run out. */
const maxStuck = 2;
let stuck = 0;
/** The folders whose listing arrived in time. Undefined unless calls may block. */
let responsiveFolders: Set<string> | undefined;
const maxBlockingBytes = 256 * 1024;

/**
 * For the command line, where no other request waits: once a disk has answered in time, for a file or for its folder, small files there are
 * read synchronously. Handing each call to a thread costs five times as much as the read.
 */
export function allowBlockingReads(): void {
  responsiveFolders ??= new Set();
}

/** Called on every attempt to read an existing but unreadable file or folder. */
export type OnUnread = (file: string, code: string) => void;

/** The code for `OnUnread` where a search stopped at a limit. */
export const tooManyCode = "E2BIG";

export async function listFolder(folder: string): Promise<readonly Dirent[]> {
  if (responsiveFolders?.has(folder)) return fs.readdirSync(folder, { withFileTypes: true });
  const entries = await withDiskTimeout(() => readdir(folder, { withFileTypes: true }));
  responsiveFolders?.add(folder);
  return entries;
}

/** Undefined if there is no such file. Most lookups of optional files end so, and an exception would cost more than the lookup. */
export async function statRegularFile(file: string): Promise<Stats | undefined> {
  const isResponsive = responsiveFolders?.has(path.dirname(file)) === true;
  const own = isResponsive ? fs.lstatSync(file, { throwIfNoEntry: false }) : undefined;
  // A link may lead to another disk.
  const stats = isResponsive && own?.isSymbolicLink() !== true ? own : await withDiskTimeout(() => stat(file)).catch(ignoreMissing);
  if (stats?.isFile() === false) throw createErrorWithCode("ENOTFILE");
  return stats;
}

function ignoreMissing(error: unknown): undefined {
  if (getErrorCode(error) !== "ENOENT") throw error;
}

/** `checked`: the result of a `statRegularFile` that the caller has just made. */
export async function readRegularFile(file: string, maxBytes: number, checked?: Stats): Promise<Buffer> {
  // Check before opening: opening some devices has side effects, such as starting a watchdog.
  const found = checked ?? (await statRegularFile(file));
  if (found === undefined) throw createErrorWithCode("ENOENT");
  if (responsiveFolders !== undefined && found.size <= maxBlockingBytes) return openAndRead(blockingCalls, file, maxBytes);
  return withDiskTimeout(() => openAndRead(threadPoolCalls, file, maxBytes));
}

async function openAndRead(calls: FileCalls, file: string, maxBytes: number): Promise<Buffer> {
  // Without O_NONBLOCK, opening a FIFO waits for a writer. Windows has neither FIFOs nor the flag.
  const descriptor = await calls.open(file, fs.constants.O_RDONLY | (fs.constants.O_NONBLOCK ?? 0));
  try {
    const stats = await calls.fstat(descriptor);
    if (!stats.isFile()) throw createErrorWithCode("ENOTFILE");
    if (stats.size > maxBytes) throw createErrorWithCode("EFBIG");
    return await readAll(calls, descriptor, stats.size);
  } finally {
    await calls.close(descriptor);
  }
}

/** Reads at most the size that the file had when it was opened. */
async function readAll({ read }: FileCalls, descriptor: number, size: number): Promise<Buffer> {
  const content = Buffer.allocUnsafe(size);
  let length = 0;
  while (length < size) {
    const bytesRead = await read(descriptor, content, length);
    if (bytesRead === 0) break;
    length += bytesRead;
  }
  return content.subarray(0, length);
}

/** Rejects if disk I/O times out. The operation keeps running, since Node can't cancel it. */
export async function withDiskTimeout<T>(work: () => Promise<T>): Promise<T> {
  if (stuck >= maxStuck) throw createErrorWithCode("ETIMEDOUT");
  const working = work();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeout = new Promise<never>((_, reject) => {
    const giveUp = (): void => {
      stuck++;
      const free = (): void => void stuck--;
      working.then(free, free);
      reject(createErrorWithCode("ETIMEDOUT"));
    };
    // On a busy machine the result may already be queued, so wait one more event loop turn.
    timer = setTimeout(() => setImmediate(giveUp), maxWaitMs);
  });
  return Promise.race([working, timeout]).finally(() => clearTimeout(timer));
}

export function createErrorWithCode(code: string): Error {
  return Object.assign(new Error(code), { code });
}

export function getErrorCode(error: unknown): string {
  return error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : "error";
}
