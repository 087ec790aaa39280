/** Tells whether a missing file may exist where the repository is deployed from. */
import path from "node:path";
import { findGlobLimitError, parseGlob } from "../../../../shared/manifest/glob.ts";
import { isWithin, listFolderAndAncestors, toSlashes } from "../findFiles.ts";
import { listFolder } from "../regularFile.ts";
import { joinWithin, pathExists, readTextWithin } from "./repository.ts";

const maxIgnorePatterns = 2_000;
const maxSubmodules = 200;

/**
 * Whether a path is in a submodule that is not checked out, may be left out by a sparse checkout, or is ignored by Git.
 */
export async function mayBeMissingOnlyHere(missingPath: string, root: string): Promise<boolean> {
  if (!isWithin(missingPath, root)) return false;
  if (await pathExists(path.join(root, ".git/info/sparse-checkout"))) return true;
  if ((await listMissingSubmodules(root)).some((submodule) => isWithin(missingPath, submodule))) return true;
  for (const folder of listFolderAndAncestors(path.dirname(missingPath)).filter((ancestor) => isWithin(ancestor, root)))
    if (
      mayBeIgnored(
        toSlashes(path.relative(folder, missingPath)),
        await readTextOrEmpty(path.join(folder, ".gitignore"), root),
      )
    )
      return true;
  return false;
}

/**
 * Lists the folders of the submodules that are not checked out, also those of other submodules. `root` may be a fetched
 * repository.
 */
export async function listMissingSubmodules(root: string): Promise<readonly string[]> {
  return (await listSubmodules(root)).missingFolders;
}

/** `repositories` are the root and the submodules that are checked out. */
export async function listSubmodules(
  root: string,
): Promise<{ repositories: ReadonlySet<string>; missingFolders: readonly string[] }> {
  const repositories = new Set([root]);
  const missingFolders = [] as string[];
  for (const repository of repositories) {
    const gitmodules = await readTextOrEmpty(path.join(repository, ".gitmodules"), root);
    for (const [, name = ""] of gitmodules.matchAll(/^[ \t]*path[ \t]*=(.*)/gm)) {
      const folder = joinWithin(repository, name.trim().replaceAll('"', ""));
      const isCheckedOut = repositories.size <= maxSubmodules && (await listFolder(folder).catch(() => [])).length > 0;
      if (isCheckedOut) repositories.add(folder);
      else missingFolders.push(folder);
    }
  }
  return { repositories, missingFolders };
}

async function readTextOrEmpty(file: string, root: string): Promise<string> {
  return (await readTextWithin(file, root).catch(() => undefined)) ?? "";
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
