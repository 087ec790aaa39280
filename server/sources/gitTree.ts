/** Writes the files of a commit into a folder: regular files only, within limits that are checked before anything is written. */
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { writeFiles } from "../files/temporaryFolder.ts";
import type { ArchiveLimits } from "./archive.ts";
import { FetchError, vendorAdvice } from "./fetchError.ts";
import { describeTooLarge, readOnlyMode, sumDiskUsage } from "./fetcher.ts";

/** Runs git and returns its output. Throws a `FetchError` if it fails. */
export type Git = (args: readonly string[], options?: { readonly input?: string; readonly maxBytes: number }) => Promise<Buffer>;

interface TreeEntry {
  readonly name: string;
  readonly id: string;
  readonly size: number;
  readonly isLink: boolean;
}

const batchBytes = 16 * 2 ** 20;
const maxLinks = 2_000;

/** Returns the disk usage. */
export async function exportTree(git: Git, commit: string, folder: string, limits: ArchiveLimits): Promise<number> {
  const entries = parseTree(await git(["ls-tree", "-r", "-l", "-z", commit]));
  enforceLimits(entries, limits);
  const files = await replaceLinks(git, entries, limits);
  await mkdir(folder);
  let batch: TreeEntry[] = [];
  let size = 0;
  for (const file of files) {
    batch.push(file);
    size += file.size;
    if (size < batchBytes && file !== files.at(-1)) continue;
    await writeFiles(await readBlobs(git, batch), folder, readOnlyMode);
    [batch, size] = [[], 0];
  }
  return sumDiskUsage(files.map((file) => file.size));
}

/** Submodules are not blobs, so they are left out. */
function parseTree(listing: Buffer): readonly TreeEntry[] {
  return listing
    .toString()
    .split("\0")
    .flatMap((line) => {
      const [, mode, id = "", size, name] = /^(\d+) blob (\w+) +(\d+)\t(.*)$/s.exec(line) ?? [];
      if (name === undefined) return [];
      if (name.split(/[\\/]/).some((segment) => /^(?:\.git)?[. ]*$/i.test(segment)))
        throw new FetchError("it contains a path that Git would refuse to check out", vendorAdvice);
      return [{ name, id, size: Number(size), isLink: mode === "120000" }];
    });
}

function enforceLimits(entries: readonly TreeEntry[], { maxBytes, maxFiles }: ArchiveLimits): void {
  if (entries.length > maxFiles) throw new FetchError(`it has more than ${maxFiles} files`, vendorAdvice);
  if (entries.reduce((sum, { size }) => sum + size, 0) > maxBytes) throw describeTooLarge(maxBytes);
}

/** A link to a file or folder of the same commit becomes a copy. Any other link is dropped. */
async function replaceLinks(git: Git, entries: readonly TreeEntry[], limits: ArchiveLimits): Promise<readonly TreeEntry[]> {
  const regular = entries.filter(({ isLink }) => !isLink);
  const links = entries.filter(({ isLink, size }) => isLink && size <= 4096);
  if (links.length > maxLinks) throw new FetchError(`it has more than ${maxLinks} symbolic links`, vendorAdvice);
  const files = [...regular];
  for (const [link, content] of await readBlobs(git, links)) {
    if (content.toString().startsWith("/")) continue;
    const target = path.posix.join(path.posix.dirname(link), content.toString(), ".");
    const prefix = `${target}/`;
    for (const file of regular) {
      if (file.name === target || file.name.startsWith(prefix)) files.push({ ...file, name: link + file.name.slice(target.length) });
    }
    enforceLimits(files, limits);
  }
  return files;
}

async function readBlobs(git: Git, entries: readonly TreeEntry[]): Promise<ReadonlyMap<string, Buffer>> {
  const blobs = new Map<string, Buffer>();
  if (entries.length === 0) return blobs;
  const input = entries.map(({ id }) => `${id}\n`).join("");
  // Each blob is printed as a header line, its content and a line break.
  const output = await git(["cat-file", "--batch"], { input, maxBytes: entries.reduce((sum, { size }) => sum + size + 128, 0) });
  let offset = 0;
  for (const { name, size } of entries) {
    const start = output.indexOf("\n", offset) + 1;
    blobs.set(name, output.subarray(start, start + size));
    offset = start + size + 1;
  }
  return blobs;
}
