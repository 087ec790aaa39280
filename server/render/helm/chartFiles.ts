/**
 * Reads the files of charts into memory, with their packed subcharts unpacked.
 * Invariant: only regular files are read whose real path is inside the given root; unsaved texts win over the disk.
 */
import { readdir, realpath, stat } from "node:fs/promises";
import path from "node:path";
import { memoize } from "../../../shared/ownership/memoize.ts";
import { createSemaphore } from "../../common/semaphore.ts";
import { isWithin } from "../../files/findFiles.ts";
import { getErrorCode, readRegularFile, withDiskTimeout } from "../../files/regularFile.ts";
import { decodeText } from "../../files/textEncoding.ts";
import { readArchive, writeArchive } from "../../sources/archive.ts";
import { describeReadError } from "../kustomize/inputFiles.ts";
import { type Refusal, Refused } from "../model.ts";

export interface ChartFile {
  /** The absolute path; for a packed file, that of its archive followed by its name. */
  readonly file: string;
  readonly content: Buffer;
  readonly isPacked?: true;
}

/** By slash-separated path within a chart. A packed subchart is a folder with the archive's name: `charts/db-1.0.0.tgz/values.yaml`. */
export type ChartFiles = ReadonlyMap<string, ChartFile>;

export const getText: (file: ChartFile) => string = memoize(({ content }) => decodeText(content));

/** All reads of one reader count against the same limits. Its methods throw `Refused`. */
export interface ChartReader {
  /** Reads a folder or an archive. */
  readChart(location: string, root: string): Promise<ChartFiles>;
  readFile(file: string, root: string): Promise<ChartFile>;
}

const maxFiles = 10_000;
const maxBytes = 64 * 1024 * 1024;
const maxDepth = 16;
const ignoredNames: ReadonlySet<string> = new Set([".git", "node_modules"]);
const packedSubchart = /(?:^|\/)charts\/[^/_.][^/]*\.tgz(?=\/|$)/;

export function createChartReader(open: ReadonlyMap<string, string> = new Map()): ChartReader {
  const reads = createSemaphore(16);
  const used = { files: 0, bytes: 0 };

  function count(file: string, size: number): void {
    used.files++;
    used.bytes += size;
    if (used.files > maxFiles || used.bytes > maxBytes) refuse("tooLarge", file, "is in a chart with too many or too large files");
  }

  async function read(file: string): Promise<ChartFile> {
    const unsaved = file.endsWith(".tgz") ? undefined : open.get(file);
    if (unsaved !== undefined) return { file, content: Buffer.from(unsaved) };
    // Counted before reading: together the files may not fit into memory.
    count(file, (await access(file, () => stat(file))).size);
    return { file, content: await reads.run(() => access(file, () => readRegularFile(file, maxBytes))) };
  }

  async function readChart(location: string, root: string): Promise<ChartFiles> {
    const found = new Map<string, ChartFile>();

    async function add(name: string, entry: ChartFile, depth: number): Promise<void> {
      const isArchive = name === "" || (name.endsWith(".tgz") && packedSubchart.test(name.split("/").slice(-2).join("/")));
      if (!isArchive) return void found.set(name, entry);
      if (depth > maxDepth) refuse("tooLarge", location, "nests its subcharts too deeply");
      const archive = await reads.run(() => readArchive(entry.content, { maxBytes: maxBytes - used.bytes, maxFiles }));
      if ("problem" in archive) refuse("broken", entry.file, archive.problem);
      for (const [packedName, content] of archive.files) {
        const inner = packedName.slice(packedName.indexOf("/") + 1);
        count(entry.file, content.length);
        await add(path.posix.join(name, inner), { file: path.join(entry.file, inner), content, isPacked: true }, depth + 1);
      }
    }

    async function visit(file: string, name: string, depth: number): Promise<void> {
      await assertInside(file, root);
      if (!(await access(file, () => stat(file))).isDirectory()) return add(name, await read(file), depth);
      if (depth > maxDepth) refuse("tooLarge", file, "lies too deep in the chart");
      count(file, 0);
      const entries = (await access(file, () => readdir(file, { withFileTypes: true }))).filter((entry) => !ignoredNames.has(entry.name));
      await Promise.all(
        entries.map(async (entry) => {
          const [child, childName] = [path.join(file, entry.name), path.posix.join(name, entry.name)];
          await (entry.isFile() ? add(childName, await read(child), depth) : visit(child, childName, depth + 1));
        }),
      );
    }

    await visit(location, "", 0);
    if (!found.has("Chart.yaml")) refuse("broken", location, "has no Chart.yaml");
    return new Map([...found].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  return {
    readChart,
    async readFile(file, root) {
      if (!open.has(file)) await assertInside(file, root);
      return read(file);
    },
  };
}

/** Packs subcharts again for Helm, which would apply the parent's .helmignore to them as folders. */
export function packSubcharts(files: ReadonlyMap<string, string | Buffer>): ReadonlyMap<string, string | Buffer> {
  const result = new Map<string, string | Buffer>();
  const archives = new Map<string, Map<string, string | Buffer>>();
  for (const [name, content] of files) {
    const match = packedSubchart.exec(name);
    const archive = match === null ? undefined : name.slice(0, match.index + match[0].length);
    if (archive === undefined) result.set(name, content);
    else archives.set(archive, (archives.get(archive) ?? new Map()).set(`chart${name.slice(archive.length)}`, content));
  }
  for (const [name, contents] of archives) result.set(name, writeArchive(packSubcharts(contents)));
  return result;
}

async function assertInside(file: string, root: string): Promise<void> {
  const realRoot = await withDiskTimeout(() => realpath(root)).catch(() => root);
  if (!isWithin(await access(file, () => realpath(file)), realRoot)) refuse("outside", file, "lies outside of the repository");
}

function access<T>(file: string, operation: () => Promise<T>): Promise<T> {
  return withDiskTimeout(operation).catch((error: unknown) =>
    refuse("broken", file, getErrorCode(error) === "ENOTFILE" ? "is not a regular file" : describeReadError(error)),
  );
}

function refuse(code: Refusal["code"], file: string, reason: string): never {
  throw new Refused(code, `${path.basename(file)} ${reason}`, file);
}
