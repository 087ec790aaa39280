/**
 * Finds the repository that contains a file. Deployers' paths are relative to the repository root, which may be above
 * the workspace folder.
 */

import path from "node:path";
import { maxFileBytes } from "../../../../shared/inputLimits.ts";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import { isWithin, listFolderAndAncestors, toSlashes } from "../findFiles.ts";
import type { Repository } from "../index/declarations.ts";
import { findStats, readRegularFile } from "../regularFile.ts";
import { readTextWithin } from "../textReads.ts";

type RepositoryOnDisk = Omit<Repository, "folder" | "findObjects" | "findSetting">;

/**
 * Creates a function that finds a file's repository. Results are cached, so create a new finder when the disk changes.
 * `allowedRoots` are the folders to which an untrusted workspace is confined. `listFiles` lists the files below a
 * folder that match a glob.
 */
export function createRepositoryFinder(
  repositoryRoots: readonly string[],
  allowedRoots: readonly string[] | undefined,
  listFiles: (folder: string, glob: string) => Promise<readonly string[]>,
): (file: string) => Promise<RepositoryOnDisk> {
  const roots = new Set(repositoryRoots);
  const existenceByPath = new Map<string, Promise<boolean>>();
  const repositoriesByRoot = new Map<string, Promise<RepositoryOnDisk>>();
  const exists = (file: string): Promise<boolean> => getOrCompute(existenceByPath, file, () => pathExists(file));

  /**
   * `baseFolders` are the folders that a relative path is resolved against. Without a `.git`, the real root may be any
   * ancestor of the workspace folder.
   */
  async function openRepository(repositoryRoot: string, baseFolders: readonly string[]): Promise<RepositoryOnDisk> {
    const namesByGlob = new Map<string, Promise<readonly string[]>>();
    const listNames = (glob: string): Promise<readonly string[]> =>
      getOrCompute(namesByGlob, glob, async () =>
        (await listFiles(repositoryRoot, glob)).map((file) => toSlashes(path.relative(repositoryRoot, file))),
      );
    return {
      top: repositoryRoot,
      remoteUrls: await readRemotes(repositoryRoot, allowedRoots),
      exists,
      async resolvePath(relative) {
        const candidatePaths = baseFolders
          .map((baseFolder) => joinWithin(baseFolder, relative))
          .filter((candidate) => isWithin(candidate, repositoryRoot));
        for (const candidate of candidatePaths)
          if (candidatePaths.length === 1 || (await exists(candidate))) return candidate;
        return candidatePaths[0];
      },
      listFiles: () => listNames("**/*.{yaml,yml,json}"),
      listAllFiles: () => listNames("**/*"),
      readText: (file, maxBytes) => readTextWithin(file, repositoryRoot, maxBytes),
    };
  }

  return async (file) => {
    // A document that is not on disk is treated as belonging to the first repository root.
    const ancestorFolders = listFolderAndAncestors(
      path.isAbsolute(file) ? path.dirname(file) : (repositoryRoots[0] ?? path.resolve()),
    );
    const rootIndex = Math.max(
      0,
      ancestorFolders.findIndex((folder) => roots.has(folder)),
    );
    for (const folder of ancestorFolders.slice(0, rootIndex + 1)) {
      if (await exists(path.join(folder, ".git")))
        return getOrCompute(repositoriesByRoot, folder, () => openRepository(folder, [folder]));
    }
    const root = ancestorFolders[rootIndex] ?? "";
    return getOrCompute(repositoriesByRoot, root, () => openRepository(root, ancestorFolders.slice(rootIndex)));
  };
}

/**
 * Reads the repository's own Git config, without running git. In a worktree or submodule, `.git` is a file that points
 * to `gitFolder`.
 */
export async function readGitConfig(
  repositoryRoot: string,
  allowedRoots: readonly string[] | undefined,
): Promise<{ readonly gitFolder: string; readonly config: string | undefined }> {
  const readGitFile = async (folder: string, name: string): Promise<string | undefined> => {
    const isAllowed =
      !toSlashes(path.relative(repositoryRoot, folder)).startsWith("//") &&
      (allowedRoots?.some((root) => isWithin(folder, root)) ?? true);
    if (!isAllowed) return undefined;
    return readRegularFile(path.join(folder, name), maxFileBytes.supportingFile).then(String, () => undefined);
  };
  const linkedFolder = (await readGitFile(repositoryRoot, ".git"))?.match(/^gitdir: (.*)/)?.[1];
  const gitFolder = path.resolve(repositoryRoot, linkedFolder?.trim() ?? ".git");
  const commonFolder = await readGitFile(gitFolder, "commondir");
  const config = await readGitFile(path.resolve(gitFolder, commonFolder?.trim() ?? "."), "config");
  return { gitFolder, config };
}

/** Reads the remote URLs. If the config cannot be read, they are unknown, as they are without a `.git`. */
async function readRemotes(
  repositoryRoot: string,
  allowedRoots: readonly string[] | undefined,
): Promise<readonly string[]> {
  const { config } = await readGitConfig(repositoryRoot, allowedRoots);
  if (config === undefined) return [];
  const sections = config.split(/^[ \t]*\[/m).filter((section) => !section.startsWith("submodule"));
  const urls = sections.flatMap((section) =>
    [...section.matchAll(/^[ \t]*url[ \t]*=(.*)$/gm)].map(([, url = ""]) => url.trim()),
  );
  // Drop remotes that are local paths, since a path does not tell which repository was cloned. If the path were kept as
  // the repository's URL, every deployer would seem to deploy from a different repository.
  return urls.filter((url) => !/^(?:[./\\~]|[A-Za-z]:[/\\])/.test(url));
}

/** Joins a relative path to a folder, such that `..` cannot escape the folder. */
export function joinWithin(folder: string, relative: string): string {
  return path.resolve(folder, `.${path.join(path.sep, relative)}`);
}

export function pathExists(file: string): Promise<boolean> {
  return findStats(file).then(Boolean);
}
