/**
 * Reads and writes the `.tgz` archives of charts in memory. Reading follows Helm's loader, within our own limits on size
 * and file count. It follows no link, and yields only relative paths.
 */
import path from "node:path";
import { promisify } from "node:util";
import { gunzip, gzipSync } from "node:zlib";
import { Parser } from "tar/core/raw";
import { getErrorCode } from "../files/readErrors.ts";
import { readSparseFile } from "./sparseFiles.ts";

export interface ArchiveLimits {
  /** The maximum size of the unpacked archive. */
  readonly maxBytes: number;
  readonly maxFiles: number;
}

export type ArchiveContents = { readonly files: ReadonlyMap<string, Buffer> } | ArchiveProblem;

interface ArchiveProblem {
  /** Completes a sentence about the archive: "has more than 10 files". */
  readonly problem: string;
  /** Set if only a limit of ours refuses the archive. Otherwise Helm refuses it too. */
  readonly isAtLimit?: true;
}

const tarBlockSize = 512;
const maxPathLength = 1024;

/**
 * Unpacks a chart into a map of files, keyed by their slash-separated paths in the chart, which are safe to join to a
 * folder. Counterpart in Go: `LoadArchiveFiles`.
 */
export async function unpackChartArchive(gzippedTar: Buffer, limits: ArchiveLimits): Promise<ArchiveContents> {
  try {
    const tar = await promisify(gunzip)(gzippedTar, { maxOutputLength: Math.max(limits.maxBytes, 1) });
    return readTarFiles(tar, limits);
  } catch (error) {
    return getErrorCode(error) === "ERR_BUFFER_TOO_LARGE"
      ? refuseSize(limits)
      : { problem: "is not a valid .tgz archive" };
  }
}

function refuseSize({ maxBytes }: ArchiveLimits): ArchiveProblem {
  return { problem: `unpacks to more than ${Math.ceil(maxBytes / 2 ** 20)} MiB`, isAtLimit: true };
}

function readTarFiles(tar: Buffer, limits: ArchiveLimits): ArchiveContents {
  const files = new Map<string, Buffer>();
  // Unlike the library's commands, its parser does not unpack a second layer of compression, past our limit on the size.
  const parser = new Parser({ strict: true });
  parser.push(tar);
  parser.end();
  let headerStart = 0;
  let unpackedBytes = 0;
  for (let event = parser.next(); event !== undefined; event = parser.next()) {
    if (event.type !== "entry") continue;
    const { type, path: entryName, size } = event.entry;
    const headers = tar.subarray(headerStart, parser.offset);
    headerStart = parser.offset + roundUpToTarBlock(size);
    if (type === "Directory") continue;
    // A link or a device has no body, and so is an empty file to Helm.
    const body = tar.subarray(parser.offset, parser.offset + size);
    const file = type === "SparseFile" ? readSparseFile(headers, body) : { name: entryName, size, expand: () => body };
    if (file === undefined) return { problem: `has ${quote(entryName)} in an old sparse format`, isAtLimit: true };
    const name = toPathInChart(file.name ?? entryName);
    if (typeof name !== "string") return name;
    unpackedBytes += file.size;
    if (!(unpackedBytes <= limits.maxBytes)) return refuseSize(limits);
    if (files.size === limits.maxFiles && !files.has(name))
      return { problem: `has more than ${limits.maxFiles} files`, isAtLimit: true };
    files.set(name, file.expand());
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

/** Drops the first segment of an entry's path, whatever it is: the chart's name, `.` or nothing. */
function toPathInChart(entryName: string): string | ArchiveProblem {
  const [folder, ...segments] = entryName.split(entryName.includes("\\") ? "\\" : "/");
  const name = path.posix.normalize(segments.join("/"));
  if (folder === "Chart.yaml" || /^(?:\.\/?$|\.\.|\/|[a-z]:\/)/i.test(name))
    return { problem: `has ${quote(entryName)} outside of the chart's folder` };
  // Windows reads a drive, and a segment of dots and spaces, as a way out of the folder.
  return name.length > maxPathLength || /^[a-z]:|\0/i.test(name) || name.split("/").some((one) => /^[. ]+$/.test(one))
    ? { problem: `has the path ${quote(entryName)}, which is not safe to unpack`, isAtLimit: true }
    : name;
}

function quote(entryName: string): string {
  return JSON.stringify(entryName.slice(0, 200));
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
