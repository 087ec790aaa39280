/** The system calls that read a file. They use descriptors, because a FileHandle of fs/promises costs more than reading a small file. */
import fs, { type Stats } from "node:fs";
import { promisify } from "node:util";

const [fstat, read, close] = [promisify(fs.fstat), promisify(fs.read), promisify(fs.close)];
/** Without O_NONBLOCK, opening a FIFO waits for a writer. Windows has neither FIFOs nor the flag. */
const openFlags = fs.constants.O_RDONLY | (fs.constants.O_NONBLOCK ?? 0);

/** Reads at most the size that the file had when it was opened. */
export async function readFileAsync(file: string, maxBytes: number): Promise<Buffer> {
  const descriptor = await promisify(fs.open)(file, openFlags);
  try {
    const bytes = allocateFor(await fstat(descriptor), maxBytes);
    for (let length = 0; length < bytes.length; ) {
      const { bytesRead } = await read(descriptor, bytes, length, bytes.length - length, length);
      if (bytesRead === 0) return bytes.subarray(0, length);
      length += bytesRead;
    }
    return bytes;
  } finally {
    await close(descriptor);
  }
}

/** Like `readFileAsync`. */
export function readFileSync(file: string, maxBytes: number): { readonly stats: Stats; readonly bytes: Buffer } {
  const descriptor = fs.openSync(file, openFlags);
  try {
    const stats = fs.fstatSync(descriptor);
    const bytes = allocateFor(stats, maxBytes);
    for (let length = 0; length < bytes.length; ) {
      const bytesRead = fs.readSync(descriptor, bytes, length, bytes.length - length, length);
      if (bytesRead === 0) return { stats, bytes: bytes.subarray(0, length) };
      length += bytesRead;
    }
    return { stats, bytes };
  } finally {
    fs.closeSync(descriptor);
  }
}

function allocateFor(stats: Stats, maxBytes: number): Buffer {
  if (!stats.isFile()) throw createErrorWithCode("ENOTFILE");
  if (stats.size > maxBytes) throw createErrorWithCode("EFBIG");
  return Buffer.allocUnsafe(stats.size);
}

export function createErrorWithCode(code: string): Error {
  return Object.assign(new Error(code), { code });
}
