/** Decides whether a file that this checkout lacks may still exist in the deployer's copy of the repository. */

import path from "node:path";
import { findGlobLimitError, parseGlob } from "../../../../shared/manifest/glob.ts";
import { isWithin, listFolderAndAncestors, toSlashes } from "../findFiles.ts";
import { listFolder } from "../regularFile.ts";
import { readTextWithin } from "../textReads.ts";
import { joinWithin, pathExists } from "./repository.ts";

interface Submodules {
  /** The root, and the submodules that are checked out. */
  readonly repositories: ReadonlySet<string>;
  readonly missingFolders: readonly string[];
  /** False if a `.gitmodules` cannot be read. */
  readonly isComplete: boolean;
}

const maxIgnorePatterns = 2_000;
const maxSubmodules = 200;

/**
 * Whether a missing path may exist in the deployer's copy of the repository. It may if the path is in a submodule that
 * is not checked out, if the checkout is sparse, or if Git ignores the path. Also true if a `.gitmodules` or
 * `.gitignore` cannot be read, since it is then uncertain that the deployer would fail.
 */
export async function mayBeMissingOnlyHere(missingPath: string, root: string): Promise<boolean> {
  if (!isWithin(missingPath, root)) return false;
  if (await pathExists(path.join(root, ".git/info/sparse-checkout"))) return true;
  const { missingFolders, isComplete } = await listSubmodules(root);
  if (!isComplete || missingFolders.some((submodule) => isWithin(missingPath, submodule))) return true;
  const folders = listFolderAndAncestors(path.dirname(missingPath)).filter((ancestor) => isWithin(ancestor, root));
  for (const folder of folders) {
    const gitignore = await readTextWithin(path.join(folder, ".gitignore"), root);
    if (gitignore.kind === "absent") continue;
    if (gitignore.kind !== "text") return true;
    if (mayBeIgnored(toSlashes(path.relative(folder, missingPath)), gitignore.text)) return true;
  }
  return false;
}

/**
 * Lists the folders of the submodules that are not checked out, including nested submodules. `root` may be a repository
 * that was downloaded as a remote source.
 */
export async function listMissingSubmodules(root: string): Promise<readonly string[]> {
  return (await listSubmodules(root)).missingFolders;
}

export async function listSubmodules(root: string): Promise<Submodules> {
  const repositories = new Set([root]);
  const missingFolders: string[] = [];
  let isComplete = true;
  for (const repository of repositories) {
    const gitmodules = await readTextWithin(path.join(repository, ".gitmodules"), root);
    if (gitmodules.kind === "unreadable") isComplete = false;
    if (gitmodules.kind !== "text") continue;
    for (const [, name = ""] of gitmodules.text.matchAll(/^[ \t]*path[ \t]*=(.*)/gm)) {
      const folder = joinWithin(repository, name.trim().replaceAll('"', ""));
      const isCheckedOut = repositories.size <= maxSubmodules && (await listFolder(folder).catch(() => [])).length > 0;
      if (isCheckedOut) repositories.add(folder);
      else missingFolders.push(folder);
    }
  }
  return { repositories, missingFolders, isComplete };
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
