/**
 * Reads the inputs of `-f`, `--live` and `--crds` as kubectl does: folders in name order, UTF-8 with or without a BOM. An
 * explicit path may be a pipe, such as `<(…)`; files found in a folder must be regular files.
 */

import { constants, type Dirent, existsSync, openSync, readSync } from "node:fs";
import { stat } from "node:fs/promises";
import { Socket } from "node:net";
import path from "node:path";
import type { Readable } from "node:stream";
import { type Crd, parseCrds } from "../files/customKinds.ts";
import { kustomizationNames } from "../files/kustomization.ts";
import { createErrorWithCode, getErrorCode, listFolder, readRegularFile } from "../files/regularFile.ts";
import { decodeText } from "../files/textEncoding.ts";

export interface Input {
  /** The display path, based on the argument as typed. */
  readonly name: string;
  /** Absolute; undefined for stdin. */
  readonly path: string | undefined;
  /** True if the file was named explicitly rather than found in a folder. */
  readonly isNamed: boolean;
  readonly text: string;
}

export interface Inputs {
  readonly inputs: readonly Input[];
  /** One message for each input that could not be read. */
  readonly problems: readonly string[];
}

/** The extensions that are looked for in folders, as kubectl does. */
export const extensions: readonly string[] = [".yaml", ".yml", ".json"];

/** Larger than any manifest and most cluster dumps, yet small enough for memory. */
const maxMegabytes = 100;
const maxBytes = maxMegabytes * 1024 * 1024;
/** The number of concurrent reads, which are I/O-bound. */
const maxConcurrentReads = 16;

export interface ReadOptions {
  readonly cwd: string;
  readonly recursive: boolean;
  readonly stdin: () => Promise<Uint8Array>;
}

type InputName = Omit<Input, "text">;

/** Reads every name: a file, a folder, or `-` for stdin. A file named twice is read once. */
export async function readInputs(names: readonly string[], reading: ReadOptions): Promise<Inputs> {
  const listed: (InputName | { readonly problem: string })[] = [];
  const seen = new Set<string | undefined>();
  for (const name of names.flatMap((one) => splitAtCommas(one, reading.cwd))) {
    for (const found of await listFiles(name, reading)) {
      if (!("problem" in found)) {
        if (seen.has(found.path)) continue;
        seen.add(found.path);
      }
      listed.push(found);
    }
  }

  const inputs: Input[] = [];
  const problems: string[] = [];
  for (let at = 0; at < listed.length; at += maxConcurrentReads) {
    const some = await Promise.all(
      listed.slice(at, at + maxConcurrentReads).map((one) => ("problem" in one ? one : readOne(one, reading))),
    );
    for (const one of some) {
      if ("problem" in one) problems.push(one.problem);
      else inputs.push(one);
    }
  }
  return { inputs, problems };
}

/** kubectl and Helm take `a.yaml,b.yaml` as two files. */
function splitAtCommas(name: string, cwd: string): readonly string[] {
  return name.includes(",") && !existsSync(path.resolve(cwd, name)) ? name.split(",").filter(Boolean) : [name];
}

interface GivenDefinitions {
  readonly definitions: readonly Crd[];
  /** One message for each input that is unreadable or contains no CRD. */
  readonly problems: readonly string[];
}

/** Reads the CRDs in these files and folders. */
export async function readCrdFiles(names: readonly string[], reading: ReadOptions): Promise<GivenDefinitions> {
  const definitions: Crd[] = [];
  const problems: string[] = [];
  for (const name of names) {
    const { inputs, problems: unread } = await readInputs([name], reading);
    const found = inputs.map((input) => ({ ...parseCrds(input.text, undefined), file: input.name }));
    const broken = found.flatMap(({ file, problem }) => (problem === undefined ? [] : [describePartlyUnreadable(file, problem)]));
    const own = found.flatMap((one) => one.definitions);
    const inputProblems = [...unread, ...broken];
    if (own.length + inputProblems.length === 0) inputProblems.push(`no CustomResourceDefinition (apiextensions.k8s.io/v1) in ${name}`);
    definitions.push(...own);
    problems.push(...inputProblems);
  }
  return { definitions, problems };
}

async function readOne(named: InputName, { stdin }: ReadOptions): Promise<Input | { readonly problem: string }> {
  const { name, path: file, isNamed } = named;
  try {
    const bytes = file === undefined ? await stdin() : await readFile(file, isNamed);
    const text = decodeText(bytes, { fatal: true });
    // Empty stdin usually means that the upstream command failed, so it must not pass the check.
    if (file === undefined && text.trim() === "")
      return { problem: describeUnreadable(name, "it is empty; did the previous command fail?") };
    // UTF-16 without a BOM decodes as UTF-8 full of NUL characters, which is not YAML.
    return text.includes("\0") ? { problem: describeUnreadable(name, notUtf8) } : { ...named, text };
  } catch (error) {
    return { problem: describeUnreadable(name, describeReadError(error)) };
  }
}

async function readFile(file: string, isNamed: boolean): Promise<Uint8Array> {
  if (!isNamed || !(await stat(file)).isFIFO()) return readRegularFile(file, maxBytes);
  const fd = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
  const begin = Buffer.alloc(4096);
  const length = readNow(fd, begin);
  // The pipe has no writer, so waiting would block forever.
  if (length === 0) return begin.subarray(0, 0);
  const rest = await readStream(new Socket({ fd, readable: true, writable: false }));
  return Buffer.concat([begin.subarray(0, length ?? 0), rest]);
}

/** Reads from a pipe without blocking. Returns the byte count, or undefined if no data is available yet. */
function readNow(fd: number, into: Buffer): number | undefined {
  try {
    return readSync(fd, into);
  } catch (error) {
    if (getErrorCode(error) === "EAGAIN") return undefined;
    throw error;
  }
}

/** Reads a stream to its end, subject to the size limit. */
export async function readStream(stream: Readable): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > maxBytes) throw createErrorWithCode("EFBIG");
  }
  return Buffer.concat(chunks);
}

async function listFiles(name: string, { cwd, recursive }: ReadOptions): Promise<readonly (InputName | { readonly problem: string })[]> {
  if (name === "-") return [{ name: "<stdin>", path: undefined, isNamed: true }];
  const given = path.resolve(cwd, name);
  try {
    if (!(await stat(given)).isDirectory()) return [{ name, path: given, isNamed: true }];
    const entries = await listEntries(given, recursive);
    const files = entries
      .filter(
        (entry) =>
          !entry.isDirectory() &&
          (extensions.includes(path.extname(entry.name)) || kustomizationNames.includes(entry.name) || isHelmfileTemplate(entry)),
      )
      .map((entry) => path.join(name, path.relative(given, path.join(entry.parentPath, entry.name))))
      .sort();
    if (files.length > 0) return files.map((file) => ({ name: file, path: path.resolve(cwd, file), isNamed: false }));
    const hint = recursive ? "" : "; add -R to include subfolders";
    return [{ problem: describeUnreadable(name, `no ${extensions.join(", ")} file in this folder${hint}`) }];
  } catch (error) {
    return [{ problem: describeUnreadable(name, describeReadError(error)) }];
  }
}

/** Like kubectl, follows no link to a folder. */
async function listEntries(top: string, recursive: boolean): Promise<readonly Dirent[]> {
  const entries: Dirent[] = [];
  const folders = [top];
  for (const folder of folders) {
    for (const entry of await listFolder(folder)) {
      entries.push(entry);
      if (recursive && entry.isDirectory()) folders.push(path.join(folder, entry.name));
    }
  }
  return entries;
}

function describeReadError(error: unknown): string {
  const code = getErrorCode(error);
  switch (code) {
    case "ENOENT":
      return noSuchFile;
    case "ENOTFILE":
      return "not a regular file";
    case "EACCES":
    case "EPERM":
      return "permission denied";
    case "EFBIG":
      return `larger than ${maxMegabytes} MB`;
    case "ETIMEDOUT":
      return "the disk does not answer";
    case "ERR_ENCODING_INVALID_ENCODED_DATA":
      return notUtf8;
    default:
      return error instanceof Error ? error.message : String(error);
  }
}

export const noSuchFile = "no such file or folder";
const notUtf8 = "not UTF-8 text";

export const describeUnreadable = (name: string, reason: string): string => `cannot read ${name}: ${reason}`;

export const describePartlyUnreadable = (name: string, reason: string): string => `cannot read all of ${name}: ${reason}`;

/** kubectl skips such a file, but it deploys releases, which must not go unmentioned. */
function isHelmfileTemplate({ name, parentPath }: { readonly name: string; readonly parentPath: string }): boolean {
  return name.endsWith(".gotmpl") && (name.startsWith("helmfile") || path.basename(parentPath) === "helmfile.d");
}
