import { mkdtempSync, rmSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { onExit } from "../common/exitHandlers.ts";

/** Runs `work` in a new private folder below `parent`. The folder is removed afterwards, also if the process is interrupted. */
export async function withTemporaryFolder<T>(work: (folder: string) => Promise<T>, parent: string = os.tmpdir()): Promise<T> {
  // Synchronous, so that no signal is handled between creating the folder and registering its removal.
  const folder = mkdtempSync(path.join(parent, "field-ownership-"));
  const removeOptions = { recursive: true, force: true, maxRetries: 3 };
  const removeExitHandler = onExit(() => rmSync(folder, removeOptions));
  try {
    return await work(folder);
  } finally {
    await rm(folder, removeOptions).catch(() => undefined);
    removeExitHandler();
  }
}

/** Writes files by their relative paths, which the caller has validated. */
export async function writeFiles(files: ReadonlyMap<string, string | Buffer>, folder: string, mode = 0o600): Promise<void> {
  for (const subfolder of new Set([...files.keys()].map((file) => path.dirname(file))))
    await mkdir(path.join(folder, subfolder), { recursive: true });
  // A few writers share one iterator, which bounds the open file descriptors.
  const pendingFiles = files.entries();
  const writePendingFiles = async (): Promise<void> => {
    for (const [name, content] of pendingFiles) await writeFile(path.join(folder, name), content, { mode });
  };
  await Promise.all(Array.from({ length: 8 }, writePendingFiles));
}
