/** Tells whether a missing file may exist where the repository is deployed from. */
import path from "node:path";
import { findGlobLimitError, parseGlob } from "../../shared/manifest/glob.ts";
import { isWithin, listFolderAndAncestors, toSlashes } from "./findFiles.ts";
import { pathExists, readTextWithin } from "./repository.ts";

const maxIgnorePatterns = 2_000;

/** Whether a path is in a submodule that is not checked out, may be left out by a sparse checkout, or is ignored by Git. */
export async function mayBeMissingOnlyHere(missingPath: string, root: string): Promise<boolean> {
  if (!isWithin(missingPath, root)) return false;
  const readText = async (file: string): Promise<string> => (await readTextWithin(file, root).catch(() => undefined)) ?? "";
  if (await pathExists(path.join(root, ".git/info/sparse-checkout"))) return true;
  for (const [, name = ""] of (await readText(path.join(root, ".gitmodules"))).matchAll(/^[ \t]*path[ \t]*=(.*)/gm)) {
    const submodule = path.join(root, name.trim().replaceAll('"', ""));
    if (isWithin(missingPath, submodule) && !(await pathExists(path.join(submodule, ".git")))) return true;
  }
  for (const folder of listFolderAndAncestors(path.dirname(missingPath)).filter((ancestor) => isWithin(ancestor, root)))
    if (mayBeIgnored(toSlashes(path.relative(folder, missingPath)), await readText(path.join(folder, ".gitignore")))) return true;
  return false;
}

/** Negated patterns are not applied, so the answer errs towards "ignored". */
function mayBeIgnored(name: string, gitignore: string): boolean {
  const patterns = gitignore
    .split("\n")
    .map((line) => line.trim().replace(/\/$/, ""))
    .filter((line) => /^[^#!]/.test(line));
  if (patterns.length > maxIgnorePatterns) return true;
  return patterns.some((pattern) => {
    const glob = pattern.includes("/") ? pattern.replace(/^\//, "") : `**/${pattern}`;
    return [glob, `${glob}/**`].some((text) => findGlobLimitError(text) === undefined && parseGlob(text).test(name));
  });
}
