import { mkdtempSync, rmSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { onExit } from "../common/exitHandlers.ts";

/** Runs `work` in a new private folder below `parent`. The folder is removed afterwards, also if the process is interrupted. */
export async function withTemporaryFolder<T>(work: (folder: string) => Promise<T>, parent: string = os.tmpdir()): Promise<T> {
  // Synchronous, so that no signal is handled between creating the folder and registering its removal.
  const folder = mkdtempSync(path.join(parent, "field-ownership-"));
  const removal = { recursive: true, force: true, maxRetries: 3 };
  const unregister = onExit(() => rmSync(folder, removal));
  try {
    return await work(folder);
  } finally {
    await rm(folder, removal).catch(() => undefined);
    unregister();
  }
}

/** Writes files by their relative paths, which the caller has validated. */
export async function writeFiles(files: ReadonlyMap<string, string | Buffer>, folder: string, mode = 0o600): Promise<void> {
  for (const name of new Set([...files.keys()].map((file) => path.dirname(file))))
    await mkdir(path.join(folder, name), { recursive: true });
  // A few writers share one iterator, which bounds the open file descriptors.
  const pending = files.entries();
  const write = async (): Promise<void> => {
    for (const [name, content] of pending) await writeFile(path.join(folder, name), content, { mode });
  };
  await Promise.all(Array.from({ length: 8 }, write));
}
