/**
 * Reads the files of charts into memory, with their packed subcharts unpacked.
 * Invariant: only regular files are read that the read policy allows in the given root; unsaved texts win over the
 * disk.
 */

import path from "node:path";
import { getOrCompute, memoize } from "../../../../shared/util/collections.ts";
import { createSemaphore } from "../../../io/async/public.ts";
import { LRUCache } from "../../../io/caching/lruCache.ts";
import {
  type DirectoryEntry,
  decodeText,
  encodeLikeOriginal,
  findReadRefusal,
  type GitSource,
  getErrorCode,
  listFolder,
  type ReadRefusal,
  readRegularFile,
  statPath,
} from "../../../io/files/public.ts";
import { packTgzArchive, sha256, unpackChartArchive } from "../../../io/remoteSources/public.ts";
import { describeReadError } from "../kustomize/inputFiles.ts";
import { hasLocalCrlf } from "../lineEnds.ts";
import { refuseLockedFile } from "../locatedValues.ts";
import { type CertainFailure, RenderError, type RenderProblem } from "../model.ts";
import { throwRenderError, toReadProblem } from "../refusals.ts";

export interface ChartFile {
  /** The file's absolute path. For a file in an archive, the archive's path followed by the name inside it. */
  readonly file: string;
  readonly content: Buffer;
  readonly isPacked?: true;
  /** Set if the deployer gets the file from Git with LF in place of CRLF. */
  readonly hasLocalCrlf?: true;
}

/**
 * A chart's files, keyed by slash-separated path within the chart. A packed subchart appears as a folder named after
 * its archive: `charts/db-1.0.0.tgz/values.yaml`.
 */
export type ChartFiles = ReadonlyMap<string, ChartFile>;

export const getChartFileText: (file: ChartFile) => string = memoize(({ content }) => decodeText(content));

const getSearchResults = memoize((_file: ChartFile) => new Map<string, boolean>());

/** Whether a file has this text or pattern. The answer is cached, since each trial of an edit asks again. */
export function isInChartFile(file: ChartFile, wanted: string | RegExp): boolean {
  return getOrCompute(getSearchResults(file), `${typeof wanted} ${wanted}`, () =>
    isInText(getChartFileText(file), wanted),
  );
}

export function isInText(text: string, wanted: string | RegExp): boolean {
  return typeof wanted === "string" ? text.includes(wanted) : text.search(wanted) >= 0;
}

/**
 * Reads chart files, counting all reads against one limit on their number and total size. Its methods throw
 * `RenderError`.
 */
export interface ChartReader {
  /** Reads a folder or an archive. */
  readChart(location: string, root: string): Promise<ChartFiles>;
  readFile(file: string, root: string): Promise<ChartFile>;
  /**
   * The files that the read policy excluded from the charts read so far, each with the reason. Only files that may
   * affect the rendering are listed.
   */
  readonly omissions: ReadonlyMap<string, ReadRefusal>;
}

const maxFiles = 10_000;
const maxBytes = 64 * 1024 * 1024;
const maxDepth = 16;
const ignoredNames: ReadonlySet<string> = new Set([".git", "node_modules"]);
const packedSubchartPattern = /(?:^|\/)charts\/[^/_.][^/]*\.tgz(?=\/|$)/;
/** The files of a chart or subchart that Helm uses even if no template reads `.Files`. */
const renderedFilePattern =
  /(?:^|\/)(?:templates\/|crds\/|(?:Chart|requirements|values)\.yaml$|values\.schema\.json$|\.helmignore$)/;

export function createChartReader(
  unsavedTexts: ReadonlyMap<string, string> = new Map(),
  gitSource?: GitSource,
  restoredFiles: readonly string[] = [],
): ChartReader {
  const readSemaphore = createSemaphore(16);
  const usage = { files: 0, bytes: 0 };
  const omissions = new Map<string, ReadRefusal>();

  function countAgainstLimits(file: string, size: number): void {
    usage.files++;
    usage.bytes += size;
    if (usage.files > maxFiles || usage.bytes > maxBytes)
      throwChartFileError("tooLarge", file, "is in a chart with too many or too large files");
  }

  async function readChartFile(file: string): Promise<ChartFile> {
    const content = await readContent(file);
    const hasCrlf = await hasLocalCrlf(file, content, gitSource);
    return reuseUnchangedFile({ file, content, ...(hasCrlf && { hasLocalCrlf: true }) });
  }

  async function readContent(file: string): Promise<Buffer> {
    const unsavedText = file.endsWith(".tgz") ? undefined : unsavedTexts.get(file);
    if (unsavedText !== undefined) return readSemaphore.run(() => encodeAsSaved(file, unsavedText));
    // Count the size before reading, since all files together may not fit into memory.
    countAgainstLimits(file, (await runDiskOperation(file, () => statPath(file))).size);
    return readSemaphore.run(() => runDiskOperation(file, () => readRegularFile(file, maxBytes)));
  }

  async function readChart(location: string, root: string): Promise<ChartFiles> {
    const chartFiles = new Map<string, ChartFile>();
    const refusalsByName = new Map<string, ReadRefusal>();

    async function addOrUnpackFile(name: string, entry: ChartFile, depth: number): Promise<void> {
      if (!isArchive(name)) return void chartFiles.set(name, entry);
      if (depth > maxDepth) throwChartFileError("tooLarge", location, "nests its subcharts too deeply");
      for (const [pathInArchive, file] of await readSemaphore.run(() => unpackChart(entry, maxBytes - usage.bytes))) {
        countAgainstLimits(entry.file, file.content.length);
        await addOrUnpackFile(path.posix.join(name, pathInArchive), file, depth + 1);
      }
    }

    async function visitPath(file: string, name: string, depth: number, entry?: DirectoryEntry): Promise<void> {
      const scope = {
        root,
        gitSource,
        isOptional: name !== "" && name !== "Chart.yaml",
        isChartArchive: isArchive(name),
      };
      const refusal = await readSemaphore.run(() => runDiskOperation(file, () => findReadRefusal(file, scope)));
      if (refusal !== undefined && refusal.cause !== "ignored") throwRenderError(toReadProblem(refusal, file));
      // Enter a folder even if Git ignores it, since an ignored `charts/` may hold downloaded dependencies.
      const mayEnter = !entry?.isFile() && (refusal === undefined || !entry?.isSymbolicLink());
      if (!mayEnter || !(await runDiskOperation(file, () => statPath(file))).isDirectory()) {
        if (refusal === undefined) return addOrUnpackFile(name, await readChartFile(file), depth);
        if (!scope.isOptional) throwRenderError(toReadProblem(refusal, file));
        countAgainstLimits(file, 0);
        return void refusalsByName.set(name, refusal);
      }
      if (depth > maxDepth) throwChartFileError("tooLarge", file, "lies too deep in the chart");
      countAgainstLimits(file, 0);
      const entries = (await runDiskOperation(file, () => listFolder(file))).filter(
        (entry) => !ignoredNames.has(entry.name),
      );
      await Promise.all(
        entries.map((child) =>
          visitPath(path.join(file, child.name), path.posix.join(name, child.name), depth + 1, child),
        ),
      );
    }

    await runDiskOperation(location, () => statPath(location));
    await visitPath(location, "", 0);
    for (const file of restoredFiles) {
      const name = path.relative(location, file).split(path.sep).join("/");
      if (!name.startsWith("../") && !isArchive(name) && !chartFiles.has(name) && !refusalsByName.has(name))
        chartFiles.set(name, { file, content: await readContent(file) });
    }
    if (!chartFiles.has("Chart.yaml"))
      throwChartFileError("broken", location, "has no Chart.yaml", { missingPath: path.join(location, "Chart.yaml") });
    const readsFiles =
      refusalsByName.size > 0 &&
      [...chartFiles.values()].some(({ content, isPacked }) => !isPacked && content.includes(".Files"));
    for (const [name, refusal] of [...refusalsByName].sort(([a], [b]) => (a < b ? -1 : 1)))
      if (renderedFilePattern.test(name) || (readsFiles && !/(?:Chart|requirements)\.lock$/.test(name)))
        omissions.set(path.join(location, name), refusal);
    return new Map([...chartFiles].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  return {
    readChart,
    omissions,
    async readFile(file, root) {
      // Skip the read policy for a values file that the user passed in, since the helm command accepts values files
      // from any folder.
      const isGiven = gitSource === undefined && unsavedTexts.has(file);
      const refusal = isGiven
        ? undefined
        : await runDiskOperation(file, () => findReadRefusal(file, { root, gitSource }));
      if (refusal !== undefined) throwRenderError(toReadProblem(refusal, file));
      return readChartFile(file);
    },
  };
}

/** Returns the bytes that the file has, or gets when this text is saved. A text from a pipe has no file. */
async function encodeAsSaved(file: string, text: string): Promise<Buffer> {
  const savedBytes = await readRegularFile(file, maxBytes).catch(() => Buffer.alloc(0));
  return decodeText(savedBytes) === text ? savedBytes : encodeLikeOriginal(savedBytes, text);
}

/**
 * The files that were read last, by path. Each trial of an edit reads the chart again, and what is memoized for a file,
 * such as its parsed template, lasts only as long as its `ChartFile`.
 */
const recentFiles = new LRUCache<string, ChartFile>({
  max: 1_000,
  maxSize: 4 * 1024 * 1024,
  sizeCalculation: ({ content }) => 1 + content.length,
});

function reuseUnchangedFile(file: ChartFile): ChartFile {
  const recent = recentFiles.get(file.file);
  if (recent?.content.equals(file.content) && recent.hasLocalCrlf === file.hasLocalCrlf) return recent;
  recentFiles.set(file.file, file);
  return file;
}

type PackedFiles = readonly (readonly [pathInArchive: string, file: ChartFile])[];

/** Caches archives by path and content, for the same reason as `recentFiles`. */
const unpackedArchives = new LRUCache<string, PackedFiles>({
  max: 64,
  maxSize: 16 * 1024 * 1024,
  sizeCalculation: (files) => files.reduce((size, [, { content }]) => size + content.length, 1),
});

async function unpackChart({ file, content }: ChartFile, maxUnpackedBytes: number): Promise<PackedFiles> {
  const key = `${sha256(content)} ${file}`;
  const cached = unpackedArchives.get(key);
  if (cached !== undefined) return cached;
  refuseLockedFile(file, decodeText(content.subarray(0, 1024)));
  const archive = await unpackChartArchive(content, { maxBytes: maxUnpackedBytes, maxFiles });
  if ("problem" in archive) throwChartFileError("broken", file, archive.problem, archive.isAtLimit ? undefined : {});
  if (!archive.files.has("Chart.yaml")) throwChartFileError("broken", file, "has no Chart.yaml in its top folder", {});
  const files: PackedFiles = [...archive.files].map(([pathInArchive, packedContent]) => [
    pathInArchive,
    { file: path.join(file, pathInArchive), content: packedContent, isPacked: true },
  ]);
  unpackedArchives.set(key, files);
  return files;
}

/**
 * Turns subcharts that were unpacked from archives back into archives. If they were passed to Helm as folders, Helm
 * would apply the parent chart's .helmignore to their files.
 */
export function packSubcharts(files: ReadonlyMap<string, string | Buffer>): ReadonlyMap<string, string | Buffer> {
  const packedFiles = new Map<string, string | Buffer>();
  const filesByArchive = new Map<string, Map<string, string | Buffer>>();
  for (const [name, content] of files) {
    const match = packedSubchartPattern.exec(name);
    const archive = match === null ? undefined : name.slice(0, match.index + match[0].length);
    if (archive === undefined) packedFiles.set(name, content);
    else
      filesByArchive.set(
        archive,
        (filesByArchive.get(archive) ?? new Map()).set(`chart${name.slice(archive.length)}`, content),
      );
  }
  for (const [name, contents] of filesByArchive) packedFiles.set(name, packTgzArchive(packSubcharts(contents)));
  return packedFiles;
}

function isArchive(name: string): boolean {
  return name === "" || (name.endsWith(".tgz") && packedSubchartPattern.test(name.split("/").slice(-2).join("/")));
}

function runDiskOperation<T>(file: string, operation: () => Promise<T>): Promise<T> {
  return operation().catch((error: unknown) =>
    throwChartFileError(
      "broken",
      file,
      getErrorCode(error) === "ENOTFILE" ? "is not a regular file" : describeReadError(error),
    ),
  );
}

function throwChartFileError(
  code: RenderProblem["code"],
  file: string,
  reason: string,
  failure?: CertainFailure,
): never {
  throw new RenderError(code, `${path.basename(file)} ${reason}`, file, { failure });
}
