/** The system calls that read a file. They use descriptors, because a FileHandle of fs/promises costs more than reading a small file. */
import fs, { type Stats } from "node:fs";
import { promisify } from "node:util";

export interface FileSyscalls {
  open(file: string, flags: number): number | Promise<number>;
  fstat(descriptor: number): Stats | Promise<Stats>;
  /** Fills `content` from `offset` on, reading the file at the same offset. Returns the number of bytes read. */
  read(descriptor: number, content: Buffer, offset: number): number | Promise<number>;
  close(descriptor: number): void | Promise<void>;
}

const readAsync = promisify(fs.read);

export const asyncFileSyscalls: FileSyscalls = {
  open: promisify(fs.open),
  fstat: promisify(fs.fstat),
  read: async (descriptor, content, offset) => (await readAsync(descriptor, content, offset, content.length - offset, offset)).bytesRead,
  close: promisify(fs.close),
};

export const syncFileSyscalls: FileSyscalls = {
  open: fs.openSync,
  fstat: (descriptor) => fs.fstatSync(descriptor),
  read: (descriptor, content, offset) => fs.readSync(descriptor, content, offset, content.length - offset, offset),
  close: fs.closeSync,
};
