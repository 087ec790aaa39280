/**
 * Reads regular files safely, with size and time limits: a path may lead to a device, a pipe, a folder, an endless file or a hung
 * disk. Errors carry Node's codes, plus `ENOTFILE` (not a regular file), `EFBIG` (too large) and `ETIMEDOUT` (unresponsive disk).
 */
import fs, { type Stats } from "node:fs";
import { promisify } from "node:util";
import { blockingCalls, type FileCalls, threadPoolCalls } from "./fileCalls.ts";

const stat = promisify(fs.stat);

/** A timeout that no working disk reaches. */
const maxWaitMs = 10_000;
/** Node has four threads for file I/O and DNS. Each hung call blocks one, so fail fast before they run out. */
const maxStuck = 2;
let stuck = 0;
let maxBlockingBytes = -1;

/**
 * For the command line, where no other request waits: a small file is read synchronously once the disk has answered its `stat` in time.
 * Handing each call to a thread costs five times as much as the read.
 */
export function allowBlockingReads(): void {
  maxBlockingBytes = 256 * 1024;
}

/** Called on every attempt to read an existing but unreadable file or folder. */
export type OnUnread = (file: string, code: string) => void;

/** The code for `OnUnread` where a search stopped at a limit. */
export const tooManyCode = "E2BIG";

export async function statRegularFile(file: string): Promise<Stats> {
  const stats = await withDiskTimeout(() => stat(file));
  if (!stats.isFile()) throw createErrorWithCode("ENOTFILE");
  return stats;
}

/** `checked`: the result of a `statRegularFile` that the caller has just made. */
export function readRegularFile(file: string, maxBytes: number, checked?: Stats): Promise<Buffer> {
  return withDiskTimeout(async () => {
    // Check before opening: opening some devices has side effects, such as starting a watchdog.
    const found = checked ?? (await stat(file));
    if (!found.isFile()) throw createErrorWithCode("ENOTFILE");
    const calls = found.size <= maxBlockingBytes ? blockingCalls : threadPoolCalls;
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
  });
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
  const late = new Promise<never>((_, reject) => {
    const giveUp = (): void => {
      stuck++;
      const free = (): void => void stuck--;
      working.then(free, free);
      reject(createErrorWithCode("ETIMEDOUT"));
    };
    // On a busy machine the result may already be queued, so wait one more event loop turn.
    timer = setTimeout(() => setImmediate(giveUp), maxWaitMs);
  });
  return Promise.race([working, late]).finally(() => clearTimeout(timer));
}

export function createErrorWithCode(code: string): Error {
  return Object.assign(new Error(code), { code });
}

export function getErrorCode(error: unknown): string {
  return error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : "error";
}
