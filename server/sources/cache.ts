/**
 * The on-disk cache that the editor and the command line share. It needs no lock: entries are immutable and named after their content,
 * and every change is one rename.
 *
 *     refs/KEY                 which entry an address resolved to, and when
 *     entries/DIGEST-BYTES/    the content; the folder's mtime is its last use
 *     tmp/                     fetches and removals in progress
 */
import { mkdir, readdir, rename, rm, stat, utimes, writeFile } from "node:fs/promises";
import path from "node:path";
import { createSemaphore } from "../common/semaphore.ts";
import { readRegularFile } from "../files/regularFile.ts";
import { withTemporaryFolder } from "../files/temporaryFolder.ts";
import type { Address } from "./address.ts";
import { FetchError } from "./fetchError.ts";
import { type FetchContext, type Fetched, sha256 } from "./fetcher.ts";

export interface CachedSource {
  readonly path: string;
  readonly resolved: string;
  readonly fetchedAt: number;
}

export interface SourceCache {
  /** A damaged or evicted entry is a miss. */
  read(address: Address): Promise<CachedSource | undefined>;
  store(address: Address, fetch: (folders: Pick<FetchContext, "scratch" | "destination">) => Promise<Fetched>): Promise<CachedSource>;
}

/** An entry is not evicted this soon after its last use, since another process may be rendering it. */
export const leaseMs = 600_000;
/** Temporary folders of this age were left by a killed process. */
const abandonedMs = 3_600_000;

export function createSourceCache(folder: string, maxBytes: number): SourceCache {
  const [refs, entries, temporary] = [path.join(folder, "refs"), path.join(folder, "entries"), path.join(folder, "tmp")];
  const publishing = createSemaphore(1);
  const locateRef = ({ kind, url, chart, version, rangeOf }: Address): string =>
    path.join(refs, sha256(JSON.stringify([kind, url, chart, version, ...(rangeOf ? [rangeOf] : [])])));
  // A read-only cache, such as one in a CI image, is still usable.
  const touch = (entry: string): Promise<void> => utimes(path.join(entries, entry), new Date(), new Date()).catch(() => undefined);

  async function read(address: Address): Promise<CachedSource | undefined> {
    const text = await readRegularFile(locateRef(address), 4096).then(String, () => "");
    const [, entry, name = "", resolved = "", fetchedAt] = /^(\w+-\d+)\/(\w[\w.-]*) (\S+) (\d{1,15})\n$/.exec(text) ?? [];
    if (entry === undefined) return undefined;
    await touch(entry);
    const source = { path: path.join(entries, entry, name), resolved, fetchedAt: Number(fetchedAt) };
    return (await exists(source.path)) ? source : undefined;
  }

  /** Evicts the least recently used entries by moving them into `trash`. */
  async function makeRoom(bytes: number, trash: string): Promise<void> {
    const parseSize = (name: string): number => Number(name.split("-")[1]) || 0;
    const present = await listOldestFirst(entries);
    let total = present.reduce((sum, { name }) => sum + parseSize(name), bytes);
    for (const { name, ageMs } of present) {
      if (total <= maxBytes || ageMs < leaseMs) break;
      // Another process may have evicted it first.
      await rename(path.join(entries, name), path.join(trash, name)).catch(() => undefined);
      total -= parseSize(name);
    }
    if (total > maxBytes)
      throw new FetchError("the cache is full of sources that are in use", `Check fewer units at once, or delete ${folder}`);
  }

  async function publish(staged: string, entry: string, { name, bytes }: Fetched): Promise<void> {
    const target = path.join(entries, entry);
    if (await exists(path.join(target, name))) return touch(entry);
    await makeRoom(bytes, path.dirname(staged));
    await rename(staged, target).catch(async (error: unknown) => {
      // Losing the race to another process is fine: its content is the same.
      if (!(await exists(path.join(target, name)))) throw error;
    });
  }

  async function prepare(): Promise<void> {
    for (const part of [refs, entries, temporary]) await mkdir(part, { recursive: true, mode: 0o700 });
    for (const { name, ageMs } of await listOldestFirst(temporary)) {
      if (ageMs > abandonedMs) await rm(path.join(temporary, name), { recursive: true, force: true }).catch(() => undefined);
    }
  }

  return {
    read,
    async store(address, fetch) {
      await prepare();
      return withTemporaryFolder(async (workFolder) => {
        const destination = path.join(workFolder, "entry");
        await mkdir(destination);
        // CI often keeps the cache inside the checkout, where a wrapper around helm would find the workspace's configuration.
        const fetched = await withTemporaryFolder((scratch) => fetch({ scratch, destination }));
        const { name, digest, resolved, bytes } = fetched;
        const entry = `${sha256(`${address.url.href} ${name} ${digest}`).slice(0, 24)}-${bytes}`;
        await publishing.run(() => publish(destination, entry, fetched));
        const fetchedAt = Date.now();
        await writeFile(path.join(workFolder, "ref"), `${entry}/${name} ${resolved} ${fetchedAt}\n`);
        await rename(path.join(workFolder, "ref"), locateRef(address));
        return { path: path.join(entries, entry, name), resolved, fetchedAt };
      }, temporary);
    },
  };
}

function exists(file: string): Promise<boolean> {
  return stat(file).then(
    () => true,
    () => false,
  );
}

async function listOldestFirst(folder: string): Promise<readonly { readonly name: string; readonly ageMs: number }[]> {
  const names = await readdir(folder);
  const listed = await Promise.all(
    names.map((name) =>
      stat(path.join(folder, name)).then(
        ({ mtimeMs }) => [{ name, ageMs: Date.now() - mtimeMs }],
        () => [],
      ),
    ),
  );
  return listed.flat().sort((a, b) => b.ageMs - a.ageMs);
}
