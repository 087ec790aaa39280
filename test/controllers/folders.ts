/** Writes the files of a commit to disk. */
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

type Contents = Readonly<Record<string, string | Buffer>>;

export function writeFiles(folder: string, files: Contents): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

/** Runs `work` in a temporary folder with these files. */
export async function withFiles<T>(files: Contents, work: (folder: string) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "field-ownership-commit-"));
  try {
    writeFiles(folder, files);
    return await work(folder);
  } finally {
    // An editor's session may still have a renderer running when it is disposed.
    await rm(folder, { recursive: true, force: true, maxRetries: 10 });
  }
}
