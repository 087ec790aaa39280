/** Reads the files that kustomizations name. Invariant: only regular files whose real path lies in the repository, and of bounded size. */
import { realpath, stat } from "node:fs/promises";
import path from "node:path";
import { isList, isMap, type Value } from "../../../shared/fieldpath/value.ts";
import { getOrCompute } from "../../common/maps.ts";
import { createSemaphore } from "../../common/semaphore.ts";
import { isWithin, listFolderAndAncestors } from "../../files/findFiles.ts";
import { getErrorCode, readRegularFile, withDiskTimeout } from "../../files/regularFile.ts";
import { decodeText } from "../../files/textEncoding.ts";
import { type LocatedValue, locateValue, locateWholeFile, parseLocatedDocuments } from "../locatedValues.ts";
import { type Refusal, Refused } from "../model.ts";
import type { NamedFile, ReadOptions } from "./layerModel.ts";

export interface InputFiles {
  /** The texts of all files that were read. */
  readonly texts: ReadonlyMap<string, string>;
  /** `referrer`: the entry that names the file. Throws `Refused`. */
  read(file: string, isYaml: boolean, referrer: LocatedValue | undefined): Promise<NamedFile>;
  /** Adds a file that exists only in memory. */
  add(file: string, text: string): NamedFile;
  nextId(): number;
  /** Where a linked folder of the repository really is, since kustomize resolves `..` from there. */
  resolveLinks(folder: string): Promise<string>;
}

const maxFiles = 10_000;
export const maxBytes: number = 32 * 1024 * 1024;
const maxValues = 1_000_000;

/** `findFetchedRoot` returns the checkout that a fetched file must not leave. */
export async function createInputFiles(
  { top, open = new Map<string, string>() }: ReadOptions,
  findFetchedRoot: (file: string) => string | undefined,
): Promise<InputFiles> {
  const realTop = await withDiskTimeout(() => realpath(top)).catch(() => top);
  const texts = new Map<string, string>();
  const cache = new Map<string, Promise<NamedFile>>();
  // Time in this queue does not count against the timeout for the disk.
  const reads = createSemaphore(8);
  let [ids, bytes, values] = [0, 0, 0];

  async function read(file: string, isYaml: boolean, referrer: LocatedValue | undefined): Promise<NamedFile> {
    const name = path.basename(file);
    const unsaved = open.get(file);
    // A file that was never saved has no real path.
    const resolving = withDiskTimeout(() => realpath(file)).catch((error: unknown) =>
      unsaved === undefined ? Promise.reject(error) : resolveNearestFolder(file),
    );
    const real = await resolving.catch((error: unknown) => refuse("broken", `${name} ${describeReadError(error)}`, referrer, file));
    const root = findFetchedRoot(file);
    if (!isWithin(real, root === undefined ? realTop : await withDiskTimeout(() => realpath(root)).catch(() => root)))
      refuse("outside", `${name} lies outside of the repository`, referrer, file);
    const content =
      unsaved === undefined
        ? await readRegularFile(file, maxBytes).catch((error: unknown) =>
            refuse("broken", `${name} ${describeReadError(error)}`, referrer, file),
          )
        : Buffer.from(unsaved);
    bytes += content.length;
    if (bytes > maxBytes || cache.size > maxFiles)
      refuse("tooLarge", "the files of this kustomization are too many or too large", referrer, file);
    const text = unsaved ?? decodeText(content);
    texts.set(file, text);
    const documents = isYaml ? parseLocatedDocuments(text, locateWholeFile(file, text)) : [];
    for (const { value } of documents) values += countValues(value, maxValues - values);
    if (values >= maxValues) refuse("tooLarge", "with its aliases this file is too large", undefined, file);
    return { file, id: ids++, content, text, documents };
  }

  return {
    texts,
    read: (file, isYaml, referrer) => getOrCompute(cache, `${isYaml} ${file}`, () => reads.run(() => read(file, isYaml, referrer))),
    add(file, text) {
      texts.set(file, text);
      return { file, id: ids++, content: Buffer.from(text), text, documents: parseLocatedDocuments(text, locateWholeFile(file, text)) };
    },
    nextId: () => ids++,
    async resolveLinks(folder) {
      const real = isWithin(folder, top) ? await withDiskTimeout(() => realpath(folder)).catch(() => undefined) : undefined;
      return real !== undefined && isWithin(real, realTop) ? path.join(top, path.relative(realTop, real)) : folder;
    },
  };
}

export function refuse(code: Refusal["code"], message: string, referrer: LocatedValue | undefined, file?: string): never {
  const location = referrer && locateValue(referrer);
  throw new Refused(code, message, location?.file ?? file ?? "", location?.value);
}

/** Describes a read error, as a phrase that follows the file name. */
export function describeReadError(error: unknown): string {
  const code = getErrorCode(error);
  if (code === "ENOENT" || code === "ENOTDIR") return "is not there";
  return code === "EFBIG" ? "is too large" : `cannot be read (${code})`;
}

/** Resolves symlinks for an unsaved file, whose folder may not exist yet either. */
async function resolveNearestFolder(file: string): Promise<string> {
  for (const folder of listFolderAndAncestors(path.dirname(file))) {
    const real = await withDiskTimeout(() => realpath(folder)).catch(() => undefined);
    if (real !== undefined) return real;
  }
  return file;
}

export async function isFile(file: string): Promise<boolean> {
  return withDiskTimeout(() => stat(file)).then(
    (stats) => !stats.isDirectory(),
    () => false,
  );
}

/** Counts values with aliases expanded, stopping at `limit`. */
export function countValues(value: Value, limit: number): number {
  let count = 1;
  if (isMap(value) || isList(value)) for (const item of value.values()) if (count < limit) count += countValues(item, limit - count);
  return count;
}
