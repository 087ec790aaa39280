import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { onExit, withSignalsCaught } from "../process/exitHandlers.ts";
import { allowsBlocking } from "./regularFile.ts";

/**
 * Runs `work` in a new private folder below `parent`. The folder is removed afterwards, also if the process is
 * interrupted.
 */
export function withTemporaryFolder<T>(work: (folder: string) => Promise<T>, parent: string = os.tmpdir()): Promise<T> {
  return withSignalsCaught(async () => {
    // Synchronous, so that no signal is handled between creating the folder and registering its removal.
    const folder = mkdtempSync(path.join(parent, "field-ownership-"));
    const removeOptions = { recursive: true, force: true, maxRetries: 3 };
    const removeSync = (): void => rmSync(folder, removeOptions);
    const remove = async (): Promise<void> => (allowsBlocking() ? removeSync() : rm(folder, removeOptions));
    const removeExitHandler = onExit(removeSync);
    try {
      return await work(folder);
    } finally {
      await remove().catch(() => undefined);
      removeExitHandler();
    }
  });
}

/** Writes files by their relative paths, which the caller has validated. */
export async function writeFiles(
  files: ReadonlyMap<string, string | Buffer>,
  folder: string,
  mode = 0o600,
): Promise<void> {
  const makeFolder = allowsBlocking() ? mkdirSync : mkdir;
  const write = allowsBlocking() ? writeFileSync : writeFile;
  for (const subfolder of new Set([...files.keys()].map((file) => path.dirname(file))))
    await makeFolder(path.join(folder, subfolder), { recursive: true });
  // A few writers share one iterator, which bounds the open file descriptors.
  const pendingFiles = files.entries();
  const writePendingFiles = async (): Promise<void> => {
    for (const [name, content] of pendingFiles) await write(path.join(folder, name), content, { mode });
  };
  await Promise.all(Array.from({ length: 8 }, writePendingFiles));
}
