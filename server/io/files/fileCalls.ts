/**
 * The system calls that read a file. They use descriptors, because a FileHandle of fs/promises costs more than reading
 * a small file.
 */
import { isUtf8 } from "node:buffer";
import fs, { type Stats } from "node:fs";
import { promisify } from "node:util";

const fstat = promisify(fs.fstat);
const read = promisify(fs.read);
const close = promisify(fs.close);
/** Without O_NONBLOCK, opening a FIFO waits for a writer. Windows has neither FIFOs nor the flag. */
const openFlags = fs.constants.O_RDONLY | (fs.constants.O_NONBLOCK ?? 0);
export const maxSyncReadBytes: number = 256 * 1024;
let sharedBuffer: Buffer | undefined;
/** The signs of binary data, another encoding or a byte order mark. */
const unusualCharacterPattern = /[\0\ufffd\ufeff]/;

/** Reads at most the size that the file had when it was opened. */
export async function readFileAsync(file: string, maxBytes: number): Promise<Buffer> {
  const descriptor = await promisify(fs.open)(file, openFlags);
  try {
    const bytes = allocateFor(await fstat(descriptor), maxBytes);
    for (let length = 0; length < bytes.length;) {
      const { bytesRead } = await read(descriptor, bytes, length, bytes.length - length, length);
      if (bytesRead === 0) return bytes.subarray(0, length);
      length += bytesRead;
    }
    return bytes;
  } finally {
    await close(descriptor);
  }
}

/** The synchronous version of `readFileAsync`. */
export function readFileSync(file: string, maxBytes: number): Buffer {
  const descriptor = fs.openSync(file, openFlags);
  try {
    const bytes = allocateFor(fs.fstatSync(descriptor), maxBytes);
    return bytes.subarray(0, fillSync(descriptor, bytes));
  } finally {
    fs.closeSync(descriptor);
  }
}

/**
 * Reads a small text file. The caller must know that the file is a regular file. Returns undefined if the file is too
 * large or unreadable, or if it is not plain UTF-8, so that encoding the text might not restore the same bytes.
 */
export function readSmallTextSync(file: string): string | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = fs.openSync(file, openFlags);
    sharedBuffer ??= Buffer.allocUnsafe(maxSyncReadBytes);
    const length = fillSync(descriptor, sharedBuffer);
    // Decoding binary data, such as a packed chart, takes a hundred times as long as this test.
    if (length === sharedBuffer.length || !isUtf8(sharedBuffer.subarray(0, length))) return undefined;
    const text = sharedBuffer.toString("utf8", 0, length);
    return unusualCharacterPattern.test(text) ? undefined : text;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) fs.closeSync(descriptor);
  }
}

/** Reads until the buffer is full or the file ends, and returns the number of bytes. */
function fillSync(descriptor: number, bytes: Buffer): number {
  let length = 0;
  while (length < bytes.length) {
    const bytesRead = fs.readSync(descriptor, bytes, length, bytes.length - length, length);
    if (bytesRead === 0) break;
    length += bytesRead;
  }
  return length;
}

function allocateFor(stats: Stats, maxBytes: number): Buffer {
  if (!stats.isFile()) throw createErrorWithCode("ENOTFILE");
  if (stats.size > maxBytes) throw createErrorWithCode("EFBIG");
  return Buffer.allocUnsafe(stats.size);
}

export function createErrorWithCode(code: string): Error {
  return Object.assign(new Error(code), { code });
}
