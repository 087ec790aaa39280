/**
 * Reads files named by settings or a kubeconfig, refusing devices, pipes and oversized files. Certificates and tokens
 * are reread when they change.
 * Counterpart in Go: client-go's CachedFileTokenSource, which polls once a minute.
 */

import { type BigIntStats, readFileSync, statSync } from "node:fs";
import { stat } from "node:fs/promises";
import { getErrorCode, isMissingPathError } from "../../files/readErrors.ts";
import { allowsBlocking, readRegularFile } from "../../files/regularFile.ts";
import { decodeText } from "../../files/textEncoding.ts";
import type { ValueOrErrorMessage } from "../model.ts";

export interface CachedFileReader {
  /** Returns a file's text, cached until the file changes. Rejects with Node's error if the file is unreadable. */
  text(file: string): Promise<string>;
  /** Clears the cache, which can be stale even if a file's metadata is unchanged. */
  clear(): void;
}

/** The file size limit. For scale, a kubeconfig with a thousand clusters is about 4 MB. */
const maxBytes = 8 * 1024 * 1024;

export function createCachedFileReader(): CachedFileReader {
  const contentsByPath = new Map<string, { readonly fingerprint: string; readonly text: string }>();
  return {
    async text(file) {
      const cachedFile = contentsByPath.get(file);
      // In the CLI, stat a cached file synchronously. This check runs for each request, and handing it to Node's thread
      // pool costs more than the stat itself.
      const fingerprint = fingerprintFile(
        await (cachedFile && allowsBlocking() ? statSync : stat)(file, { bigint: true }),
      );
      if (cachedFile?.fingerprint === fingerprint) return cachedFile.text;
      const content = await readRegularFile(file, maxBytes).catch((error: Error) => {
        throw Object.assign(error, { path: file });
      });
      const text = content.toString("utf8");
      contentsByPath.set(file, { fingerprint, text });
      return text;
    },
    clear: () => contentsByPath.clear(),
  };
}

/**
 * Reads a kubeconfig or similar file synchronously. The value is undefined if it is missing, and a problem is an error
 * code.
 */
export function readTextSync(file: string): ValueOrErrorMessage<string | undefined> {
  try {
    const stats = statSync(file);
    if (!stats.isFile() && !stats.isDirectory()) return { problem: "ENOTFILE" };
    return stats.size > maxBytes ? { problem: "EFBIG" } : { value: decodeText(readFileSync(file)) };
  } catch (error) {
    return isMissingPathError(error) ? { value: undefined } : { problem: getErrorCode(error) };
  }
}

/** A fingerprint that changes when the file does. */
export function fingerprintFile({ ino, size, mtimeNs, ctimeNs }: BigIntStats): string {
  return `${ino} ${size} ${mtimeNs} ${ctimeNs}`;
}
