/** Reads and writes `.tgz` archives in memory. Only regular files with relative paths come out, within limits of size and count. */
import { promisify } from "node:util";
import { gunzip, gzipSync } from "node:zlib";
import { getErrorCode } from "../files/regularFile.ts";

export interface ArchiveLimits {
  /** The maximum size of the unpacked archive. */
  readonly maxBytes: number;
  readonly maxFiles: number;
}

/** `problem` completes a sentence about the archive: "has more than 10 files". */
export type ArchiveContents = { readonly files: ReadonlyMap<string, Buffer> } | { readonly problem: string };

const blockSize = 512;
const maxPathLength = 1024;
const damaged = { problem: "is not a valid .tgz archive" };

/** The files by their slash-separated paths, which are safe to join to a folder. */
export async function readArchive(packed: Buffer, { maxBytes, maxFiles }: ArchiveLimits): Promise<ArchiveContents> {
  let tar: Buffer;
  try {
    tar = await promisify(gunzip)(packed, { maxOutputLength: Math.max(maxBytes, 1) });
  } catch (error) {
    return getErrorCode(error) === "ERR_BUFFER_TOO_LARGE"
      ? { problem: `unpacks to more than ${Math.ceil(maxBytes / 2 ** 20)} MiB` }
      : damaged;
  }
  const files = new Map<string, Buffer>();
  let longName: string | undefined;
  for (let offset = 0; offset < tar.length; ) {
    const header = tar.subarray(offset, offset + blockSize);
    if (header.every((byte) => byte === 0)) break;
    const size = Number.parseInt(readText(header, 124, 12), 8);
    const content = tar.subarray(offset + blockSize, offset + blockSize + size);
    if (content.length !== size || Number.parseInt(readText(header, 148, 8), 8) !== computeChecksum(header)) return damaged;
    offset += blockSize + roundUp(size);
    const type = readText(header, 156, 1);
    // GNU and POSIX archives store a long path in an entry of its own, before the file.
    if (type === "L" || type === "x") {
      longName = type === "L" ? readText(content, 0, size) : /^\d+ path=(.*)$/m.exec(content.toString())?.[1];
      continue;
    }
    const name = normalizePath(longName ?? readName(header));
    longName = undefined;
    if (type === "5" || type === "g") continue;
    if (type !== "0" && type !== "") return { problem: "contains a link or a special file" };
    if (name === undefined) return { problem: "contains a path that leaves its folder" };
    files.set(name, content);
    if (files.size > maxFiles) return { problem: `has more than ${maxFiles} files` };
  }
  return { files };
}

/** Writes a `.tgz` without compression, because the archive only carries files to a child process. */
export function writeArchive(files: ReadonlyMap<string, string | Buffer>): Buffer {
  const blocks = [...files].flatMap(([name, content]) => [
    ...(Buffer.byteLength(name) > 100 ? createEntry("././@LongLink", "L", Buffer.from(`${name}\0`)) : []),
    ...createEntry(name, "0", typeof content === "string" ? Buffer.from(content) : content),
  ]);
  return gzipSync(Buffer.concat([...blocks, Buffer.alloc(2 * blockSize)]), { level: 0 });
}

function createEntry(name: string, type: string, content: Buffer): readonly Buffer[] {
  const header = Buffer.alloc(blockSize);
  header.write(name, 0, 100);
  header.write("0000644", 100);
  header.write(content.length.toString(8).padStart(11, "0"), 124);
  header.write(type, 156);
  header.write("ustar  ", 257);
  header.write(`${computeChecksum(header).toString(8).padStart(6, "0")}\0 `, 148);
  return [header, content, Buffer.alloc(roundUp(content.length) - content.length)];
}

function readName(header: Buffer): string {
  const prefix = readText(header, 257, 6) === "ustar" ? readText(header, 345, 155) : "";
  return `${prefix === "" ? "" : `${prefix}/`}${readText(header, 0, 100)}`;
}

/** Normalizes an entry's path; undefined if it could leave the folder on any platform. */
function normalizePath(name: string): string | undefined {
  if (name.length > maxPathLength || /^(?:[\\/]|[a-z]:)/i.test(name) || name.includes("\0")) return undefined;
  const segments = name.split(/[\\/]/).filter((segment) => segment !== "" && segment !== ".");
  return segments.length === 0 || segments.some((segment) => /^[. ]+$/.test(segment)) ? undefined : segments.join("/");
}

function readText(block: Buffer, start: number, length: number): string {
  const field = block.subarray(start, start + length);
  return field.toString("utf8", 0, field.includes(0) ? field.indexOf(0) : length);
}

/** The checksum's own field counts as spaces. */
function computeChecksum(header: Buffer): number {
  return header.reduce((sum, byte, index) => sum + (index >= 148 && index < 156 ? 32 : byte), 0);
}

function roundUp(size: number): number {
  return Math.ceil(size / blockSize) * blockSize;
}
