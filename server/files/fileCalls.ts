/** The system calls that read a file. They use descriptors, because a FileHandle of fs/promises costs more than reading a small file. */
import fs, { type Stats } from "node:fs";
import { promisify } from "node:util";

export interface FileCalls {
  open(file: string, flags: number): number | Promise<number>;
  fstat(descriptor: number): Stats | Promise<Stats>;
  /** Reads into the rest of `content`, at the same offset of the file. Returns the number of bytes. */
  read(descriptor: number, content: Buffer, offset: number): number | Promise<number>;
  close(descriptor: number): void | Promise<void>;
}

const read = promisify(fs.read);

export const threadPoolCalls: FileCalls = {
  open: promisify(fs.open),
  fstat: promisify(fs.fstat),
  read: async (descriptor, content, offset) => (await read(descriptor, content, offset, content.length - offset, offset)).bytesRead,
  close: promisify(fs.close),
};

export const blockingCalls: FileCalls = {
  open: fs.openSync,
  fstat: (descriptor) => fs.fstatSync(descriptor),
  read: (descriptor, content, offset) => fs.readSync(descriptor, content, offset, content.length - offset, offset),
  close: fs.closeSync,
};
