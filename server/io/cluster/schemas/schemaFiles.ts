/**
 * A content-addressed disk cache of OpenAPI documents, so that a warm start fetches only the server's index.
 * Invariants: a truncated file is a cache miss; errors never reach the caller; size and age are bounded; only schemas
 * are stored, never objects.
 */

import { createHash, randomUUID } from "node:crypto";
import { mkdir, readdir, readFile, rename, rm, stat, utimes, writeFile } from "node:fs/promises";
import path from "node:path";
import type { Log } from "../ports.ts";

export interface SchemaDiskCache {
  /** Returns the OpenAPI document cached under this key; undefined if it is missing or corrupt. */
  read(key: string): Promise<string | undefined>;
  /** Stores an OpenAPI document in the cache. Never rejects, even if the write fails. */
  write(key: string, document: string): Promise<void>;
}

export interface SchemaDiskCacheOptions {
  readonly folder: string;
  /** The limit on the total size of the cache files. Defaults to 64 MiB, enough for dozens of clusters. */
  readonly maxBytes?: number;
  readonly log?: Log | undefined;
}

const dayMs = 86_400_000;
const maxUnusedAgeMs = 30 * dayMs;
/** Change this suffix when the file format changes. */
const cacheFileSuffix = ".schema1.json";

export function createSchemaDiskCache({
  folder,
  maxBytes = 64 * 1024 * 1024,
  log,
}: SchemaDiskCacheOptions): SchemaDiskCache {
  const getCachePath = (key: string): string => path.join(folder, `${computeSha256(key)}${cacheFileSuffix}`);
  let pendingEviction: Promise<void> | undefined;
  let hasWarned = false;

  async function writeAtomically(file: string, text: string): Promise<void> {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const tempFile = `${file}.${randomUUID()}`;
    try {
      await writeFile(tempFile, `${computeSha256(text)}\n${text}`, { mode: 0o600, flag: "wx" });
      await rename(tempFile, file);
    } catch (error) {
      await rm(tempFile, { force: true });
      throw error;
    }
  }

  return {
    async read(key) {
      const file = getCachePath(key);
      try {
        const content = await readFile(file, "utf8");
        const text = content.slice(content.indexOf("\n") + 1);
        if (!content.startsWith(`${computeSha256(text)}\n`)) return undefined;
        await markAsUsed(file);
        return text;
      } catch {
        return undefined;
      }
    },
    async write(key, document) {
      try {
        await writeAtomically(getCachePath(key), document);
        pendingEviction ??= evictFiles(folder, maxBytes).finally(() => {
          pendingEviction = undefined;
        });
        await pendingEviction;
      } catch (error) {
        // A full or read-only disk only means that the schema is fetched again next time.
        if (!hasWarned) log?.("warn", `Schemas cannot be kept in ${folder} (${(error as NodeJS.ErrnoException).code})`);
        hasWarned = true;
      }
    },
  };
}

/** Deletes expired files, then the least recently used until the cache fits. Leaves other programs' files alone. */
async function evictFiles(folder: string, maxBytes: number): Promise<void> {
  const fileNames = (await readdir(folder)).filter((name) => name.includes(cacheFileSuffix));
  const files = await Promise.all(
    fileNames.map(async (name) => {
      const { size, mtimeMs } = await stat(path.join(folder, name)).catch(() => ({ size: 0, mtimeMs: 0 }));
      return { name, size, mtimeMs };
    }),
  );
  let totalBytes = 0;
  for (const { name, size, mtimeMs } of files.sort((a, b) => b.mtimeMs - a.mtimeMs)) {
    totalBytes += size;
    // Temporary files left by interrupted writes expire after a day.
    const fileMaxAgeMs = name.endsWith(cacheFileSuffix) ? maxUnusedAgeMs : dayMs;
    if (totalBytes > maxBytes || Date.now() - mtimeMs > fileMaxAgeMs)
      await rm(path.join(folder, name), { force: true });
  }
}

/** Updates a file's mtime, at most daily, to record that it is in use. */
async function markAsUsed(file: string): Promise<void> {
  const { mtimeMs } = await stat(file);
  const now = new Date();
  if (now.getTime() - mtimeMs > dayMs) await utimes(file, now, now);
}

function computeSha256(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
