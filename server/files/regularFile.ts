/**
 * Reads files that may be anything: a link to a device, a pipe, a folder, a file that grows without end, or one on a disk that hangs.
 * Regular files only, and nobody waits for ever. Errors have Node's codes, and our own `ENOTFILE`; `EFBIG` is too large, `ETIMEDOUT` a disk
 * that does not answer.
 */
import { constants, type Stats } from "node:fs";
import { type FileHandle, open, stat } from "node:fs/promises";

/** Longer than a disk takes that works at all. */
const maxWaitMs = 10_000;
/** Node has four threads for all disks and for the names of hosts. What hangs holds one, so further questions are refused in time. */
const maxStuck = 2;
let stuck = 0;

/** Told of a file or folder that is there and cannot be read, each time that it is looked at. */
export type OnUnread = (file: string, code: string) => void;

/** The code for `OnUnread` where a search stopped at a limit. */
export const tooManyCode = "E2BIG";

export async function statRegularFile(file: string): Promise<Stats> {
  const stats = await inTime(() => stat(file));
  if (!stats.isFile()) throw withCode("ENOTFILE");
  return stats;
}

export function readRegularFile(file: string, maxBytes: number): Promise<Buffer> {
  return inTime(async () => {
    // To open some devices is to use them: a watchdog starts, a tape moves.
    if (!(await stat(file)).isFile()) throw withCode("ENOTFILE");
    // Opening a pipe would wait for somebody who writes into it. Windows has neither such files nor the flag.
    const handle = await open(file, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0));
    try {
      const stats = await handle.stat();
      if (!stats.isFile()) throw withCode("ENOTFILE");
      if (stats.size > maxBytes) throw withCode("EFBIG");
      return await readAll(handle, stats.size);
    } finally {
      await handle.close();
    }
  });
}

/** As much as the file had when it was opened. */
async function readAll(handle: FileHandle, size: number): Promise<Buffer> {
  const content = Buffer.allocUnsafe(size);
  let length = 0;
  while (length < size) {
    const { bytesRead } = await handle.read(content, length, size - length, length);
    if (bytesRead === 0) break;
    length += bytesRead;
  }
  return content.subarray(0, length);
}

/** Rejects where the disk takes too long; the work goes on, since Node can't end it. */
export async function inTime<T>(work: () => Promise<T>): Promise<T> {
  if (stuck >= maxStuck) throw withCode("ETIMEDOUT");
  const working = work();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<never>((_, reject) => {
    const giveUp = (): void => {
      stuck++;
      const free = (): void => void stuck--;
      working.then(free, free);
      reject(withCode("ETIMEDOUT"));
    };
    // On a busy machine the answer may be here already, and only we are late.
    timer = setTimeout(() => setImmediate(giveUp), maxWaitMs);
  });
  return Promise.race([working, late]).finally(() => clearTimeout(timer));
}

export function withCode(code: string): Error {
  return Object.assign(new Error(code), { code });
}

export function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error && typeof error.code === "string" ? error.code : "error";
}
