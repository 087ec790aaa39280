/**
 * A content-addressed disk cache of OpenAPI documents, so that a warm start fetches only the server's index.
 * Invariants: a truncated file is a cache miss; errors never reach the caller; size and age are bounded; only schemas are stored,
 * never objects.
 */

import { createHash, randomUUID } from "node:crypto";
import { mkdir, readdir, readFile, rename, rm, stat, utimes, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { findCacheFolder } from "../files/cacheFolder.ts";
import type { Log } from "./ports.ts";

export interface SchemaFiles {
  /** The document kept under this key, undefined where there is none or it is damaged. */
  read(key: string): Promise<string | undefined>;
  /** Resolves even if the write fails. */
  write(key: string, document: string): Promise<void>;
}

export interface SchemaFilesOptions {
  readonly folder: string;
  /** Bytes of all files; default 64 MiB, which dozens of clusters don't fill. */
  readonly maxBytes?: number;
  /** How long an unused file is kept, in ms; default 30 days. */
  readonly keepMs?: number;
  readonly log?: Log | undefined;
}

const dayMs = 86_400_000;
/** Change this suffix when the file format changes. */
const suffix = ".schema1.json";

export function createSchemaFiles({ folder, maxBytes = 64 * 1024 * 1024, keepMs = 30 * dayMs, log }: SchemaFilesOptions): SchemaFiles {
  const getCachePath = (key: string): string => path.join(folder, `${digest(key)}${suffix}`);
  let cleaning: Promise<void> | undefined;
  let warned = false;

  async function write(file: string, text: string): Promise<void> {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const draft = `${file}.${randomUUID()}`;
    try {
      await writeFile(draft, `${digest(text)}\n${text}`, { mode: 0o600, flag: "wx" });
      await rename(draft, file);
    } catch (error) {
      await rm(draft, { force: true });
      throw error;
    }
  }

  return {
    async read(key) {
      const file = getCachePath(key);
      try {
        const [sum, text = ""] = splitOnce(await readFile(file, "utf8"));
        if (sum !== digest(text)) return undefined;
        await touch(file);
        return text;
      } catch {
        return undefined;
      }
    },
    async write(key, document) {
      try {
        await write(getCachePath(key), document);
        cleaning ??= evictFiles(folder, maxBytes, keepMs).finally(() => {
          cleaning = undefined;
        });
        await cleaning;
      } catch (error) {
        // A full or read-only disk only means that the schema is fetched again next time.
        if (!warned) log?.("warn", `Schemas cannot be kept in ${folder} (${(error as NodeJS.ErrnoException).code})`);
        warned = true;
      }
    },
  };
}

/** Returns the schema folder within the platform's user cache directory. */
export function findSchemaCacheFolder(
  env: NodeJS.ProcessEnv = process.env,
  platform: NodeJS.Platform = process.platform,
  home: string = os.homedir(),
): string {
  return path.join(findCacheFolder(env, platform, home), "schemas");
}

/** Deletes expired files, then the least recently used until the cache fits. Leaves other programs' files alone. */
async function evictFiles(folder: string, maxBytes: number, keepMs: number): Promise<void> {
  const names = (await readdir(folder)).filter((name) => name.includes(suffix));
  const files = await Promise.all(
    names.map(async (name) => {
      const { size, mtimeMs } = await stat(path.join(folder, name)).catch(() => ({ size: 0, mtimeMs: 0 }));
      return { name, size, mtimeMs };
    }),
  );
  let bytes = 0;
  for (const { name, size, mtimeMs } of files.sort((a, b) => b.mtimeMs - a.mtimeMs)) {
    bytes += size;
    // Temporary files left by interrupted writes expire after a day.
    const keep = name.endsWith(suffix) ? keepMs : Math.min(keepMs, dayMs);
    if (bytes > maxBytes || Date.now() - mtimeMs > keep) await rm(path.join(folder, name), { force: true });
  }
}

/** Updates a file's mtime, at most daily, to record that it is in use. */
async function touch(file: string): Promise<void> {
  const { mtimeMs } = await stat(file);
  const now = new Date();
  if (now.getTime() - mtimeMs > dayMs) await utimes(file, now, now);
}

function splitOnce(text: string): readonly string[] {
  const end = text.indexOf("\n");
  return end < 0 ? [text] : [text.slice(0, end), text.slice(end + 1)];
}

function digest(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
