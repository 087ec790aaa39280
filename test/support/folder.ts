import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll } from "vitest";

/** A temporary folder with these files, by relative path. It is removed by the end of the run. */
export function folderWith(files: Readonly<Record<string, string>> = {}): {
  readonly root: string;
  /** A mode of 0o755 makes a program. */
  readonly write: (name: string, text: string, mode?: number) => string;
} {
  const root = mkdtempSync(path.join(os.tmpdir(), "field-ownership-"));
  roots.push(root);
  const write = (name: string, text: string, mode = 0o644): string => {
    const file = path.join(root, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text, { mode });
    return file;
  };
  for (const [name, text] of Object.entries(files)) write(name, text);
  return { root, write };
}

const roots: string[] = [];

/** Removes the folders made so far. If a program still writes to one, temporaryRoot.ts removes it later. */
export function removeFolders(): void {
  for (const root of roots.splice(0)) {
    try {
      rmSync(root, { recursive: true, force: true });
    } catch {
      // The folder stays until the end of the run.
    }
  }
}

// For suites with isolated test files. Without isolation this runs for a worker's first file only.
afterAll(removeFolders);
