/**
 * Reads the files of charts into memory, with their packed subcharts unpacked.
 * Invariant: only regular files are read whose real path is inside the given root; unsaved texts win over the disk.
 */
import path from "node:path";
import { memoize } from "../../../shared/ownership/memoize.ts";
import { createSemaphore } from "../../common/semaphore.ts";
import { isWithin } from "../../files/findFiles.ts";
import { getErrorCode, listFolder, readRegularFile, resolveRealPath, statPath } from "../../files/regularFile.ts";
import { decodeText } from "../../files/textEncoding.ts";
import { packTgzArchive, unpackTgzArchive } from "../../sources/archive.ts";
import { describeReadError } from "../kustomize/inputFiles.ts";
import { RenderError, type RenderProblem } from "../model.ts";

export interface ChartFile {
  /** The file's absolute path. For a file in an archive, the archive's path followed by the name inside it. */
  readonly file: string;
  readonly content: Buffer;
  readonly isPacked?: true;
}

/**
 * A chart's files, keyed by slash-separated path within the chart. A packed subchart appears as a folder named after its archive:
 * `charts/db-1.0.0.tgz/values.yaml`.
 */
export type ChartFiles = ReadonlyMap<string, ChartFile>;

export const getChartFileText: (file: ChartFile) => string = memoize(({ content }) => decodeText(content));

/** Reads chart files, counting all reads against one limit on their number and total size. Its methods throw `RenderError`. */
export interface ChartReader {
  /** Reads a folder or an archive. */
  readChart(location: string, root: string): Promise<ChartFiles>;
  readFile(file: string, root: string): Promise<ChartFile>;
}

const maxFiles = 10_000;
const maxBytes = 64 * 1024 * 1024;
const maxDepth = 16;
const ignoredNames: ReadonlySet<string> = new Set([".git", "node_modules"]);
const packedSubchartPattern = /(?:^|\/)charts\/[^/_.][^/]*\.tgz(?=\/|$)/;

export function createChartReader(unsavedTexts: ReadonlyMap<string, string> = new Map()): ChartReader {
  const readSemaphore = createSemaphore(16);
  const usage = { files: 0, bytes: 0 };

  function countAgainstLimits(file: string, size: number): void {
    usage.files++;
    usage.bytes += size;
    if (usage.files > maxFiles || usage.bytes > maxBytes)
      throwChartFileError("tooLarge", file, "is in a chart with too many or too large files");
  }

  async function readChartFile(file: string): Promise<ChartFile> {
    const unsavedText = file.endsWith(".tgz") ? undefined : unsavedTexts.get(file);
    if (unsavedText !== undefined) return { file, content: Buffer.from(unsavedText) };
    // Count the size before reading, since all files together may not fit into memory.
    countAgainstLimits(file, (await runDiskOperation(file, () => statPath(file))).size);
    return { file, content: await readSemaphore.run(() => runDiskOperation(file, () => readRegularFile(file, maxBytes))) };
  }

  async function readChart(location: string, root: string): Promise<ChartFiles> {
    const chartFiles = new Map<string, ChartFile>();

    async function addOrUnpackFile(name: string, entry: ChartFile, depth: number): Promise<void> {
      const isArchive = name === "" || (name.endsWith(".tgz") && packedSubchartPattern.test(name.split("/").slice(-2).join("/")));
      if (!isArchive) return void chartFiles.set(name, entry);
      if (depth > maxDepth) throwChartFileError("tooLarge", location, "nests its subcharts too deeply");
      const archive = await readSemaphore.run(() => unpackTgzArchive(entry.content, { maxBytes: maxBytes - usage.bytes, maxFiles }));
      if ("problem" in archive) throwChartFileError("broken", entry.file, archive.problem);
      for (const [packedName, content] of archive.files) {
        const pathInArchive = packedName.slice(packedName.indexOf("/") + 1);
        countAgainstLimits(entry.file, content.length);
        await addOrUnpackFile(
          path.posix.join(name, pathInArchive),
          { file: path.join(entry.file, pathInArchive), content, isPacked: true },
          depth + 1,
        );
      }
    }

    async function visitPath(file: string, name: string, depth: number): Promise<void> {
      await assertInsideRoot(file, root);
      if (!(await runDiskOperation(file, () => statPath(file))).isDirectory())
        return addOrUnpackFile(name, await readChartFile(file), depth);
      if (depth > maxDepth) throwChartFileError("tooLarge", file, "lies too deep in the chart");
      countAgainstLimits(file, 0);
      const entries = (await runDiskOperation(file, () => listFolder(file))).filter((entry) => !ignoredNames.has(entry.name));
      await Promise.all(
        entries.map(async (entry) => {
          const [child, childName] = [path.join(file, entry.name), path.posix.join(name, entry.name)];
          await (entry.isFile() ? addOrUnpackFile(childName, await readChartFile(child), depth) : visitPath(child, childName, depth + 1));
        }),
      );
    }

    await visitPath(location, "", 0);
    if (!chartFiles.has("Chart.yaml")) throwChartFileError("broken", location, "has no Chart.yaml");
    return new Map([...chartFiles].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  return {
    readChart,
    async readFile(file, root) {
      if (!unsavedTexts.has(file)) await assertInsideRoot(file, root);
      return readChartFile(file);
    },
  };
}

/** Packs subcharts again for Helm, which would apply the parent's .helmignore to them as folders. */
export function packSubcharts(files: ReadonlyMap<string, string | Buffer>): ReadonlyMap<string, string | Buffer> {
  const packedFiles = new Map<string, string | Buffer>();
  const filesByArchive = new Map<string, Map<string, string | Buffer>>();
  for (const [name, content] of files) {
    const match = packedSubchartPattern.exec(name);
    const archive = match === null ? undefined : name.slice(0, match.index + match[0].length);
    if (archive === undefined) packedFiles.set(name, content);
    else filesByArchive.set(archive, (filesByArchive.get(archive) ?? new Map()).set(`chart${name.slice(archive.length)}`, content));
  }
  for (const [name, contents] of filesByArchive) packedFiles.set(name, packTgzArchive(packSubcharts(contents)));
  return packedFiles;
}

async function assertInsideRoot(file: string, root: string): Promise<void> {
  const realRoot = await resolveRealPath(root).catch(() => root);
  if (!isWithin(await runDiskOperation(file, () => resolveRealPath(file)), realRoot))
    throwChartFileError("outside", file, "lies outside of the repository");
}

function runDiskOperation<T>(file: string, operation: () => Promise<T>): Promise<T> {
  return operation().catch((error: unknown) =>
    throwChartFileError("broken", file, getErrorCode(error) === "ENOTFILE" ? "is not a regular file" : describeReadError(error)),
  );
}

function throwChartFileError(code: RenderProblem["code"], file: string, reason: string): never {
  throw new RenderError(code, `${path.basename(file)} ${reason}`, file);
}
