/**
 * Reads files named by settings or a kubeconfig, refusing devices, pipes and oversized files. Certificates and tokens are reread
 * when they change.
 * Counterpart in Go: client-go's CachedFileTokenSource, which polls once a minute.
 */

import { type BigIntStats, readFileSync, statSync } from "node:fs";
import { stat } from "node:fs/promises";
import { createErrorWithCode, readRegularFile } from "../files/regularFile.ts";
import { decodeText } from "../files/textEncoding.ts";

export interface FileContents {
  /** Rejects as Node does where the file cannot be read. */
  text(file: string): Promise<string>;
  /** Clears the cache, which can be stale even if a file's metadata is unchanged. */
  clear(): void;
}

/** A kubeconfig of a thousand clusters has 4 MB. */
const maxBytes = 8 * 1024 * 1024;

export function createFileContents(): FileContents {
  const cache = new Map<string, { readonly stamp: string; readonly text: string }>();
  return {
    async text(file) {
      const stamp = fingerprintFile(await stat(file, { bigint: true }));
      const last = cache.get(file);
      if (last?.stamp === stamp) return last.text;
      const content = await readRegularFile(file, maxBytes).catch((error: Error) => {
        throw Object.assign(error, { path: file });
      });
      const text = content.toString("utf8");
      cache.set(file, { stamp, text });
      return text;
    },
    clear: () => cache.clear(),
  };
}

/** Reads a kubeconfig or similar file synchronously. Throws Node's errors. */
export function readTextSync(file: string): string {
  const stats = statSync(file);
  if (!stats.isFile() && !stats.isDirectory()) throw createErrorWithCode("ENOTFILE");
  if (stats.size > maxBytes) throw createErrorWithCode("EFBIG");
  return decodeText(readFileSync(file));
}

/** A fingerprint that changes when the file does. */
export function fingerprintFile({ ino, size, mtimeNs, ctimeNs }: BigIntStats): string {
  return `${ino} ${size} ${mtimeNs} ${ctimeNs}`;
}
