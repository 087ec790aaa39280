import { cpSync } from "node:fs";
import path from "node:path";
import { folderWith } from "./folder.ts";

/** A temporary repository with a folder of test/data/verdicts at its root, and with these files added. */
export function copyVerdictCase(name: string, files: Readonly<Record<string, string>> = {}): string {
  const { root } = folderWith({ ".git/HEAD": "ref: refs/heads/main\n", ...files });
  cpSync(path.join(import.meta.dirname, "../data/verdicts", name), root, { recursive: true });
  return root;
}
