/**
 * The on-disk cache that the editor and the command line share. It needs no lock: entries are immutable and named after
 * their content, and every change is one rename.
 *
 *     refs/KEY                 which entry an address resolved to, and when
 *     entries/DIGEST-BYTES/    the content; the folder's mtime is its last use
 *     tmp/                     fetches and removals in progress
 */
import { mkdir, readdir, rename, rm, utimes, writeFile } from "node:fs/promises";
import path from "node:path";
import { createSemaphore } from "../async/semaphore.ts";
import { pathExists } from "../files/git/repository.ts";
import { findStats, readRegularFile } from "../files/regularFile.ts";
import { withTemporaryFolder } from "../files/temporaryFolder.ts";
import { namesChartVersion, type SourceAddress } from "./address.ts";
import { FetchError } from "./fetchError.ts";
import { type FetchContext, type FetchResult, sha256 } from "./fetcher.ts";

export interface CachedSource {
  readonly path: string;
  readonly resolved: string;
  readonly fetchedAt: number;
  /** For a chart, the SHA-256 of its archive. */
  readonly digest: string;
}

export interface SourceCache {
  /** Looks up a cached source. Returns undefined if the entry is missing, damaged or evicted. */
  read(address: SourceAddress): Promise<CachedSource | undefined>;
  store(
    address: SourceAddress,
    fetch: (folders: Pick<FetchContext, "scratch" | "destination">) => Promise<FetchResult>,
  ): Promise<CachedSource>;
}

/** An entry is not evicted this soon after its last use, since another process may be rendering it. */
export const evictionGraceMs = 600_000;
/** Raise this when the same download is unpacked in another way, so that it does not find its old entry. */
const entryFormat = 2;
/** A temporary folder older than this is assumed to be left over from a killed process. */
const maxTmpFolderAgeMs = 3_600_000;

export function createSourceCache(folder: string, maxBytes: number): SourceCache {
  const refsFolder = path.join(folder, "refs");
  const entriesFolder = path.join(folder, "entries");
  const tmpFolder = path.join(folder, "tmp");
  const publishLock = createSemaphore(1);
  function getAddressRefFile(address: SourceAddress): string {
    const { kind, url, chart, version, rangeOf, localIndex } = address;
    // Helm's local index may resolve a range to another version than the repository does.
    const resolvedBy = rangeOf ?? (namesChartVersion(address) ? undefined : localIndex?.file);
    return path.join(
      refsFolder,
      sha256(JSON.stringify([kind, url, chart, version, ...(resolvedBy ? [resolvedBy] : [])])),
    );
  }
  // Errors are ignored so that a read-only cache, such as one in a CI image, is still usable.
  const markEntryUsed = (entryName: string): Promise<void> =>
    utimes(path.join(entriesFolder, entryName), new Date(), new Date()).catch(() => undefined);

  async function readCachedSource(address: SourceAddress): Promise<CachedSource | undefined> {
    const text = await readRegularFile(getAddressRefFile(address), 4096).then(String, () => undefined);
    // An unreadable entry is a miss, so the source counts as not fetched.
    if (text === undefined) return undefined;
    const [, entry, name = "", resolved = "", fetchedAt, digest = "unknown"] =
      /^(\w+-\d+)\/(\w[\w.-]*) (\S+) (\d{1,15})(?: (\w+))?\n$/.exec(text) ?? [];
    if (entry === undefined) return undefined;
    await markEntryUsed(entry);
    const source = { path: path.join(entriesFolder, entry, name), resolved, fetchedAt: Number(fetchedAt), digest };
    return (await pathExists(source.path)) ? source : undefined;
  }

  /** Evicts the least recently used entries by moving them into `trashFolder`. */
  async function evictToFit(neededBytes: number, trashFolder: string): Promise<void> {
    const parseEntryBytes = (name: string): number => Number(name.split("-")[1]) || 0;
    const existingEntries = await listEntriesOldestFirst(entriesFolder);
    let totalBytes = existingEntries.reduce((sum, { name }) => sum + parseEntryBytes(name), neededBytes);
    for (const { name, ageMs } of existingEntries) {
      if (totalBytes <= maxBytes || ageMs < evictionGraceMs) break;
      // Another process may have evicted it first.
      await rename(path.join(entriesFolder, name), path.join(trashFolder, name)).catch(() => undefined);
      totalBytes -= parseEntryBytes(name);
    }
    if (totalBytes > maxBytes)
      throw new FetchError(
        "the cache is full of sources that are in use",
        `Check fewer releases and overlays at once, or delete ${folder}`,
      );
  }

  async function moveEntryIntoCache(
    stagingFolder: string,
    entryName: string,
    { name, bytes }: FetchResult,
  ): Promise<void> {
    const entryFolder = path.join(entriesFolder, entryName);
    if (await pathExists(path.join(entryFolder, name))) return markEntryUsed(entryName);
    await evictToFit(bytes, path.dirname(stagingFolder));
    await rename(stagingFolder, entryFolder).catch(async (error: unknown) => {
      // Another process may have published the same entry first. That is harmless, since the content is identical.
      if (!(await pathExists(path.join(entryFolder, name)))) throw error;
    });
  }

  async function prepareCacheFolders(): Promise<void> {
    for (const subfolder of [refsFolder, entriesFolder, tmpFolder])
      await mkdir(subfolder, { recursive: true, mode: 0o700 });
    for (const { name, ageMs } of await listEntriesOldestFirst(tmpFolder)) {
      if (ageMs > maxTmpFolderAgeMs)
        await rm(path.join(tmpFolder, name), { recursive: true, force: true }).catch(() => undefined);
    }
  }

  return {
    read: readCachedSource,
    async store(address, fetch) {
      await prepareCacheFolders();
      return withTemporaryFolder(async (workFolder) => {
        const destination = path.join(workFolder, "entry");
        await mkdir(destination);
        // Run the fetch in a scratch folder outside the cache: CI often keeps the cache inside the checkout, where a
        // helm wrapper script would pick up the workspace's configuration.
        const fetchResult = await withTemporaryFolder((scratch) => fetch({ scratch, destination }));
        const { name, digest, resolved, bytes } = fetchResult;
        const entryName = `${sha256(`${entryFormat} ${address.url.href} ${name} ${digest}`).slice(0, 24)}-${bytes}`;
        await publishLock.run(() => moveEntryIntoCache(destination, entryName, fetchResult));
        const fetchedAt = Date.now();
        await writeFile(path.join(workFolder, "ref"), `${entryName}/${name} ${resolved} ${fetchedAt} ${digest}\n`);
        await rename(path.join(workFolder, "ref"), getAddressRefFile(address));
        return { path: path.join(entriesFolder, entryName, name), resolved, fetchedAt, digest };
      }, tmpFolder);
    },
  };
}

async function listEntriesOldestFirst(
  folder: string,
): Promise<readonly { readonly name: string; readonly ageMs: number }[]> {
  const entryAges: { name: string; ageMs: number }[] = [];
  for (const name of await readdir(folder)) {
    const stats = await findStats(path.join(folder, name));
    if (stats !== undefined) entryAges.push({ name, ageMs: Date.now() - stats.mtimeMs });
  }
  return entryAges.sort((a, b) => b.ageMs - a.ageMs);
}
