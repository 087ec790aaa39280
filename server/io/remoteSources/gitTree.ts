/**
 * Writes the files of a commit into a folder: regular files only, within limits that are checked before anything is
 * written.
 */
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { readBlobs } from "../files/git/git.ts";
import { writeFiles } from "../files/temporaryFolder.ts";
import type { ArchiveLimits } from "./archive.ts";
import { FetchError, vendorSourceAdvice } from "./fetchError.ts";
import { createTooLargeError, readOnlyFileMode, sumDiskUsage } from "./fetcher.ts";
import { selectStorableNames } from "./windowsNames.ts";

/** Runs git and returns its output. Throws a `FetchError` if it fails. */
export type GitRunner = (
  args: readonly string[],
  options?: { readonly input?: string; readonly maxBytes: number },
) => Promise<Buffer>;

interface GitTreeEntry {
  readonly name: string;
  readonly blobId: string;
  readonly size: number;
  readonly isLink: boolean;
}

const blobBatchBytes = 16 * 2 ** 20;
const maxSymlinks = 2_000;

/** Writes a commit's files into `folder`, and returns their disk usage in bytes. */
export async function writeCommitFiles(
  git: GitRunner,
  commit: string,
  folder: string,
  limits: ArchiveLimits,
): Promise<number> {
  const entries = parseLsTreeOutput(await git(["ls-tree", "-r", "-l", "-z", commit]));
  enforceTreeSizeLimits(entries, limits);
  const allFiles = await replaceLinksWithCopies(git, entries, limits);
  const storableNames = selectStorableNames(allFiles.map(({ name }) => name));
  const files = allFiles.filter(({ name }) => storableNames.has(name));
  await mkdir(folder);
  let batch: GitTreeEntry[] = [];
  let batchSize = 0;
  for (const file of files) {
    batch.push(file);
    batchSize += file.size;
    if (batchSize < blobBatchBytes && file !== files.at(-1)) continue;
    await writeFiles(await readContents(git, batch), folder, readOnlyFileMode);
    batch = [];
    batchSize = 0;
  }
  return sumDiskUsage(files.map((file) => file.size));
}

/** Parses the output of `git ls-tree`. Only blobs are kept, so submodules are skipped. */
function parseLsTreeOutput(listing: Buffer): readonly GitTreeEntry[] {
  return listing
    .toString()
    .split("\0")
    .flatMap((line) => {
      const [, mode, id = "", size, name] = /^(\d+) blob (\w+) +(\d+)\t(.*)$/s.exec(line) ?? [];
      if (name === undefined) return [];
      if (name.split(/[\\/]/).some((segment) => /^(?:\.git)?[. ]*$/i.test(segment)))
        throw new FetchError("it contains a path that Git would refuse to check out", vendorSourceAdvice);
      return [{ name, blobId: id, size: Number(size), isLink: mode === "120000" }];
    });
}

function enforceTreeSizeLimits(entries: readonly GitTreeEntry[], { maxBytes, maxFiles }: ArchiveLimits): void {
  if (entries.length > maxFiles) throw new FetchError(`it has more than ${maxFiles} files`, vendorSourceAdvice);
  if (entries.reduce((sum, { size }) => sum + size, 0) > maxBytes) throw createTooLargeError(maxBytes);
}

/** A link to a file or folder of the same commit becomes a copy. Any other link is dropped. */
async function replaceLinksWithCopies(
  git: GitRunner,
  entries: readonly GitTreeEntry[],
  limits: ArchiveLimits,
): Promise<readonly GitTreeEntry[]> {
  const regularFiles = entries.filter(({ isLink }) => !isLink);
  const links = entries.filter(({ isLink, size }) => isLink && size <= 4096);
  if (links.length > maxSymlinks)
    throw new FetchError(`it has more than ${maxSymlinks} symbolic links`, vendorSourceAdvice);
  const files = [...regularFiles];
  for (const [link, content] of await readContents(git, links)) {
    if (content.toString().startsWith("/")) continue;
    const target = path.posix.join(path.posix.dirname(link), content.toString(), ".");
    const prefix = `${target}/`;
    for (const file of regularFiles) {
      if (file.name === target || file.name.startsWith(prefix))
        files.push({ ...file, name: link + file.name.slice(target.length) });
    }
    enforceTreeSizeLimits(files, limits);
  }
  return files;
}

async function readContents(git: GitRunner, entries: readonly GitTreeEntry[]): Promise<ReadonlyMap<string, Buffer>> {
  const maxBytes = entries.reduce((sum, { size }) => sum + size + 128, 0);
  const blobs = await readBlobs(
    (args, input = "") => git(args, { input, maxBytes }),
    new Set(entries.map(({ blobId }) => blobId)),
  );
  if (blobs === undefined) throw new FetchError("git cannot read its files", "Try again");
  return new Map(entries.map(({ name, blobId }) => [name, blobs.get(blobId) as Buffer]));
}
