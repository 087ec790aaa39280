/**
 * Reads and writes `.tgz` archives in memory. Reading yields only regular files with relative paths, within limits on
 * size and file count.
 */
import { promisify } from "node:util";
import { gunzip, gzipSync } from "node:zlib";
import { Parser } from "tar/core/raw";
import { getErrorCode } from "../files/readErrors.ts";

export interface ArchiveLimits {
  /** The maximum size of the unpacked archive. */
  readonly maxBytes: number;
  readonly maxFiles: number;
}

/** `problem` completes a sentence about the archive: "has more than 10 files". */
export type ArchiveContents = { readonly files: ReadonlyMap<string, Buffer> } | { readonly problem: string };

const tarBlockSize = 512;
const maxPathLength = 1024;
const invalidArchiveResult = { problem: "is not a valid .tgz archive" };

/** Unpacks a `.tgz` into a map of files, keyed by slash-separated paths that are safe to join to a folder. */
export async function unpackTgzArchive(
  gzippedTar: Buffer,
  { maxBytes, maxFiles }: ArchiveLimits,
): Promise<ArchiveContents> {
  try {
    const tar = await promisify(gunzip)(gzippedTar, { maxOutputLength: Math.max(maxBytes, 1) });
    return readTarFiles(tar, maxFiles);
  } catch (error) {
    return getErrorCode(error) === "ERR_BUFFER_TOO_LARGE"
      ? { problem: `unpacks to more than ${Math.ceil(maxBytes / 2 ** 20)} MiB` }
      : invalidArchiveResult;
  }
}

function readTarFiles(tar: Buffer, maxFiles: number): ArchiveContents {
  const files = new Map<string, Buffer>();
  // Unlike the library's commands, its parser does not unpack a second layer of compression, past our limit on the size.
  const parser = new Parser({ strict: true });
  parser.push(tar);
  parser.end();
  for (let event = parser.next(); event !== undefined; event = parser.next()) {
    if (event.type !== "entry" || event.entry.type === "Directory") continue;
    const { type, path, size } = event.entry;
    if (type !== "File" && type !== "OldFile") return { problem: "contains a link or a special file" };
    const name = toSafeRelativePath(path);
    if (name === undefined) return { problem: "contains a path that leaves its folder" };
    if (files.size === maxFiles && !files.has(name)) return { problem: `has more than ${maxFiles} files` };
    files.set(name, tar.subarray(parser.offset, parser.offset + size));
  }
  return { files };
}

/** Writes a `.tgz` without compression, because the archive only carries files to a child process. */
export function packTgzArchive(files: ReadonlyMap<string, string | Buffer>): Buffer {
  const blocks = [...files].flatMap(([name, content]) => [
    ...(Buffer.byteLength(name) > 100 ? createTarEntry("././@LongLink", "L", Buffer.from(`${name}\0`)) : []),
    ...createTarEntry(name, "0", typeof content === "string" ? Buffer.from(content) : content),
  ]);
  const tar = Buffer.concat([...blocks, Buffer.alloc(2 * tarBlockSize)]);
  // With room for the whole output, zlib writes it in one piece.
  return gzipSync(tar, { level: 0, chunkSize: Math.ceil(1.01 * tar.length) + tarBlockSize });
}

function createTarEntry(name: string, type: string, content: Buffer): readonly Buffer[] {
  const header = Buffer.alloc(tarBlockSize);
  header.write(name, 0, 100);
  header.write("0000644", 100);
  header.write(content.length.toString(8).padStart(11, "0"), 124);
  header.write(type, 156);
  header.write("ustar  ", 257);
  header.write(`${computeTarChecksum(header).toString(8).padStart(6, "0")}\0 `, 148);
  return [header, content, Buffer.alloc(roundUpToTarBlock(content.length) - content.length)];
}

/** Normalizes an entry's path; undefined if it could leave the folder on any platform. */
function toSafeRelativePath(name: string): string | undefined {
  if (name.length > maxPathLength || /^(?:[\\/]|[a-z]:)/i.test(name) || name.includes("\0")) return undefined;
  const segments = name.split(/[\\/]/).filter((segment) => segment !== "" && segment !== ".");
  return segments.length === 0 || segments.some((segment) => /^[. ]+$/.test(segment)) ? undefined : segments.join("/");
}

/** Computes a tar header's checksum. The bytes of the checksum field itself count as spaces. */
function computeTarChecksum(header: Buffer): number {
  let sum = 0;
  for (let index = 0; index < header.length; index++) sum += index >= 148 && index < 156 ? 32 : (header[index] ?? 0);
  return sum;
}

function roundUpToTarBlock(size: number): number {
  return Math.ceil(size / tarBlockSize) * tarBlockSize;
}
