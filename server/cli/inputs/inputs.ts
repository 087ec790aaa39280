/**
 * Reads the inputs of `-f`, `--live` and `--crds` as kubectl does: folders in name order, decoded by `decodeText`.
 * An explicit path may be a pipe, such as `<(…)`; files found in a folder must be regular files.
 */

import { constants, lstatSync, openSync, readSync } from "node:fs";
import { Socket } from "node:net";
import path from "node:path";
import { maxFileBytes, mebibyte } from "../../../shared/inputLimits.ts";
import { isLockedByGitCrypt } from "../../../shared/manifest/gitCrypt.ts";
import { isAddress } from "../../../shared/util/address.ts";
import type { InputFileText } from "../../applyPlan/types/public.ts";
import { mapConcurrently } from "../../io/async/public.ts";
import {
  type CrdWithFile,
  decodeText,
  findReadRefusal,
  findRepositoryRoot,
  getErrorCode,
  isInputName,
  joinName,
  jsonLinesExtensions,
  listFolder,
  manifestExtensions,
  parseCrds,
  readRegularFile,
  readStream,
  readTextWithoutWaiting,
  statPath,
} from "../../io/files/public.ts";
import { expandArguments } from "./pathArguments.ts";

export interface InputReadResult {
  readonly inputs: readonly InputFileText[];
  /** One message for each input that could not be read. */
  readonly problems: readonly string[];
  /** The files and folders that those messages are about. */
  readonly unreadable?: readonly UnreadableInput[];
  /** The subfolders that were not entered, since the read is not recursive. Hidden ones are left out. */
  readonly skippedFolders?: readonly string[];
}

export interface UnreadableInput {
  readonly name: string;
  readonly reason: string;
}

export function reportUnreadable(unreadable: readonly UnreadableInput[]): Omit<InputReadResult, "inputs"> {
  return { problems: unreadable.map(({ name, reason }) => describeUnreadable(name, reason)), unreadable };
}

/** The size limit of one input: larger than any manifest and most cluster dumps, yet small enough to hold in memory. */
export const maxInputBytes: number = maxFileBytes.commandLineInput;
const maxMegabytes = maxInputBytes / mebibyte;
/** The number of concurrent reads, which are I/O-bound. */
const maxConcurrentReads = 16;

export interface InputReadOptions {
  readonly cwd: string;
  readonly recursive?: boolean;
  readonly includesJsonLines?: boolean;
  /** The files that are not read again, by path. A pipe would be empty the second time. */
  readonly knownFiles?: ReadonlyMap<string | undefined, InputFileText>;
  /**
   * Called for each `vendor` folder, which is skipped. Set only if the inputs are the files to check. Setting it also
   * makes a folder's listing include Jsonnet files.
   */
  readonly onVendorFolder?: (name: string) => void;
  /** Set if kubectl gets these paths. It reads a link to a folder as a file, unless the path ends in a slash. */
  readonly refusesLinkedFolders?: boolean;
  /** Set for the flags that also take an `https://` address. */
  readonly readAddress?: (url: string) => Promise<InputFileText | UnreadableInput>;
  readonly stdin: () => Promise<Uint8Array>;
}

type InputLocation = Omit<InputFileText, "text">;
/**
 * A file to read. For a file that was found in a folder, `text` was already read during the listing, unless that read
 * would have had to wait or failed.
 */
type ListedFile = InputLocation & { readonly text?: string | undefined };
type ListedInput = ListedFile | UnreadableInput;

/** Reads every name: a file, a folder, a pattern, or `-` for stdin. A file named twice is read once. */
export async function readInputs(
  pathArguments: readonly string[],
  readOptions: InputReadOptions,
): Promise<InputReadResult> {
  const listedFiles: ListedInput[] = [];
  const seenPaths = new Set<string | undefined>();
  const skippedFolders: string[] = [];
  for (const name of await expandArguments(pathArguments, readOptions.cwd)) {
    if (readOptions.readAddress !== undefined && isAddress(name)) {
      listedFiles.push(await readOptions.readAddress(name));
      continue;
    }
    for (const listedFile of await listInputFiles(name, readOptions, (folder) => skippedFolders.push(folder))) {
      if (!("reason" in listedFile)) {
        if (seenPaths.has(listedFile.path)) continue;
        seenPaths.add(listedFile.path);
      }
      listedFiles.push(
        "reason" in listedFile ? listedFile : (readOptions.knownFiles?.get(listedFile.path) ?? listedFile),
      );
    }
  }

  const inputs: InputFileText[] = [];
  const unreadable: UnreadableInput[] = [];
  const unreadFiles = listedFiles.filter((listed): listed is ListedFile => !("reason" in listed || hasText(listed)));
  const resultsByFile = new Map<ListedInput, ListedInput>();
  const read = async (listed: InputLocation) => ({ listed, result: await readInput(listed, readOptions) });
  for await (const { listed, result } of mapConcurrently(unreadFiles, maxConcurrentReads, read))
    resultsByFile.set(listed, result);
  for (const listed of listedFiles) {
    const result = resultsByFile.get(listed) ?? listed;
    if ("reason" in result) unreadable.push(result);
    else if (hasText(result)) inputs.push(result);
  }
  return { inputs, skippedFolders, ...reportUnreadable(unreadable) };
}

function hasText(file: ListedFile): file is InputFileText {
  return file.text !== undefined;
}

export interface CrdReadResult {
  readonly definitions: readonly CrdWithFile[];
  /** One message for each input that is unreadable or contains no CRD. */
  readonly problems: readonly string[];
}

/** Reads the CRDs in these files and folders. */
export async function readCrdFiles(
  pathArguments: readonly string[],
  readOptions: InputReadOptions,
): Promise<CrdReadResult> {
  const definitions: CrdWithFile[] = [];
  const problems: string[] = [];
  for (const name of pathArguments) {
    const { inputs, problems: readProblems } = await readInputs([name], readOptions);
    const parsedFiles = inputs.map((input) => ({ ...parseCrds(input.text, undefined), file: input.name }));
    const parseProblems = parsedFiles.flatMap(({ file, problem }) =>
      problem === undefined ? [] : [describePartlyUnreadable(file, problem)],
    );
    const inputCrds = parsedFiles.flatMap((parsedFile) => parsedFile.definitions);
    const inputProblems = [...readProblems, ...parseProblems];
    if (inputCrds.length + inputProblems.length === 0)
      inputProblems.push(`no CustomResourceDefinition (apiextensions.k8s.io/v1) in ${name}`);
    definitions.push(...inputCrds);
    problems.push(...inputProblems);
  }
  return { definitions, problems };
}

async function readInput(
  inputLocation: InputLocation,
  { stdin }: InputReadOptions,
): Promise<InputFileText | UnreadableInput> {
  const { name, path: file, isNamed = false } = inputLocation;
  try {
    const bytes = file === undefined ? await stdin() : await readFile(file, isNamed);
    const text = decodeText(bytes);
    // Empty stdin usually means that the upstream command failed, so it must not pass the check.
    if (file === undefined && text.trim() === "")
      return { name, reason: "it is empty; did the previous command fail?" };
    // UTF-16 without a BOM decodes as UTF-8 full of NUL characters, which is not YAML.
    return text.includes("\0") && !isLockedByGitCrypt(text)
      ? { name, reason: "not UTF-8 text" }
      : { ...inputLocation, text };
  } catch (error) {
    return { name, reason: describeReadError(error) };
  }
}

async function readFile(file: string, isNamed: boolean): Promise<Uint8Array> {
  if (!isNamed || !(await statPath(file)).isFIFO()) return readRegularFile(file, maxInputBytes);
  const fd = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
  const firstChunk = Buffer.alloc(4096);
  const bytesRead = readWithoutBlocking(fd, firstChunk);
  // The pipe has no writer, so waiting would block forever.
  if (bytesRead === 0) return firstChunk.subarray(0, 0);
  const remainingBytes = await readStream(new Socket({ fd, readable: true, writable: false }), maxInputBytes);
  return Buffer.concat([firstChunk.subarray(0, bytesRead ?? 0), remainingBytes]);
}

/** Reads from a pipe without blocking. Returns the byte count, or undefined if no data is available yet. */
function readWithoutBlocking(fd: number, buffer: Buffer): number | undefined {
  try {
    return readSync(fd, buffer);
  } catch (error) {
    if (getErrorCode(error) === "EAGAIN") return undefined;
    throw error;
  }
}

/** A link that leaves the repository gets no advice on how to follow it. */
async function explainLinkedFolder(name: string, link: string, cwd: string): Promise<string> {
  const root = findRepositoryRoot(cwd);
  const refusal = root === undefined ? undefined : await findReadRefusal(link, { root });
  if (refusal?.cause === "link") return refusal.message;
  return `kubectl refuses a link to a folder ("is a directory"). Add a slash: ${name}/`;
}

async function listInputFiles(
  name: string,
  { cwd, recursive, includesJsonLines, knownFiles, onVendorFolder, refusesLinkedFolders }: InputReadOptions,
  onSkippedFolder: (name: string) => void,
): Promise<readonly ListedInput[]> {
  if (name === "-") return [{ name: "<stdin>", path: undefined, isNamed: true }];
  const absolutePath = path.resolve(cwd, name);
  try {
    if (!(await statPath(absolutePath)).isDirectory()) return [{ name, path: absolutePath, isNamed: true }];
    // A folder of the base revision is not on the disk.
    const isLink = lstatSync(absolutePath, { throwIfNoEntry: false })?.isSymbolicLink();
    if (refusesLinkedFolders && isLink && !/[\\/]\.?$|^\.$/.test(name))
      return [{ name, reason: await explainLinkedFolder(name, absolutePath, cwd) }];
    const files: ListedFile[] = [];
    const folders = [{ name, path: absolutePath }];
    // Like kubectl, does not follow symlinks to folders.
    for (const folder of folders) {
      const isInNamedFolder = folder.path === absolutePath;
      for (const entry of await listFolder(folder.path)) {
        // Only the folder name that the user typed can need the normalization of `path.join`. Deeper names are just
        // concatenated.
        const entryName = isInNamedFolder ? path.join(name, entry.name) : folder.name + path.sep + entry.name;
        const entryPath = joinName(folder.path, entry.name);
        if (!entry.isDirectory()) {
          const isJsonLines = includesJsonLines && jsonLinesExtensions.includes(path.extname(entry.name));
          if (!isJsonLines && !isInputName(entry.name, folder.path, onVendorFolder !== undefined)) continue;
          const text =
            entry.isFile() && !knownFiles?.has(entryPath) ? readTextWithoutWaiting(entryPath, true) : undefined;
          files.push({ name: entryName, path: entryPath, isNamed: false, isInNamedFolder, text });
        } else if (recursive && entry.name === "vendor" && onVendorFolder !== undefined) onVendorFolder(entryName);
        else if (recursive && entry.name !== ".git") folders.push({ name: entryName, path: entryPath });
        else if (!entry.name.startsWith(".")) onSkippedFolder(entryName);
      }
    }
    if (files.length > 0) return files.sort((a, b) => (a.name < b.name ? -1 : 1));
    const hint = recursive ? "" : "; add -R to include subfolders";
    return [{ name, reason: `no ${manifestExtensions.join(", ")} file in this folder${hint}` }];
  } catch (error) {
    return [{ name, reason: describeReadError(error) }];
  }
}

export const noSuchFileMessage = "no such file or folder";
const messagesByErrorCode: Readonly<Record<string, string>> = {
  ENOENT: noSuchFileMessage,
  ENOTFILE: "not a regular file",
  EACCES: "permission denied",
  EPERM: "permission denied",
  EFBIG: `larger than ${maxMegabytes} MB`,
  ETIMEDOUT: "the disk does not answer",
};

function describeReadError(error: unknown): string {
  return messagesByErrorCode[getErrorCode(error)] ?? (error instanceof Error ? error.message : String(error));
}

export const describeUnreadable = (name: string, reason: string): string => `cannot read ${name}: ${reason}`;

export const describePartlyUnreadable = (name: string, reason: string): string =>
  `cannot read all of ${name}: ${reason}`;
