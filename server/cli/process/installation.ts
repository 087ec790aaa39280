/**
 * Finds what is installed with the command line: its version, the manual and the language server. They are files beside
 * the sources or the bundle, or assets of the standalone executable that `scripts/executable.ts` builds.
 */

import { existsSync, readFileSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { compileFunction } from "node:vm";
import { listFolderAndAncestors } from "../../io/files/public.ts";

export function readInstalledVersion(): string {
  return readExecutableAsset("version") ?? findPackage(findEntryScript())?.version ?? "unknown";
}

/** The folder with the manual. Undefined if the executable was moved away from it. */
export function findInstalledDocs(): string | undefined {
  const isExecutable = readExecutableAsset("version") !== undefined;
  const folder = isExecutable ? path.dirname(realpathSync(process.execPath)) : findPackage(findEntryScript())?.folder;
  const docs = folder && path.join(folder, "docs");
  return docs !== undefined && existsSync(path.join(docs, "command-line.md")) ? docs : undefined;
}

export function startLanguageServer(): void {
  const bundleText = readExecutableAsset("server.cjs");
  if (bundleText !== undefined) {
    compileFunction(bundleText, ["require", "module"], { filename: "server.cjs" })(createRequire(process.execPath), {
      exports: {},
    });
    return;
  }
  const entryScript = findEntryScript();
  createRequire(entryScript)(entryScript.endsWith(".ts") ? "../editor/lsp/main.ts" : "./server.cjs");
}

/** Returns undefined unless this is the standalone executable. */
function readExecutableAsset(name: string): string | undefined {
  const sea = process.getBuiltinModule("node:sea");
  return sea.isSea() ? sea.getAsset(name, "utf8") : undefined;
}

function findEntryScript(): string {
  return realpathSync(process.argv[1] ?? ".");
}

/** Finds the nearest package.json above a file, which works for the sources, the bundle and the npm package. */
function findPackage(file: string): { readonly folder: string; readonly version: string } | undefined {
  for (const folder of listFolderAndAncestors(path.dirname(file))) {
    try {
      const { version } = JSON.parse(readFileSync(path.join(folder, "package.json"), "utf8"));
      if (typeof version === "string") return { folder, version };
    } catch {
      // The package.json is missing or unreadable, so the parent folder is tried.
    }
  }
  return undefined;
}
