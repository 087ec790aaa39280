/** Finds the repository that a file lies in. Deployers' paths start at its top, which may be above the workspace. */
import { realpath, stat } from "node:fs/promises";
import path from "node:path";
import { getOrCompute } from "../common/maps.ts";
import type { Repository } from "./declarations.ts";
import { isWithin, listFolderAndAncestors, resolvesInside, toSlashes } from "./findFiles.ts";
import { readRegularFile, withDiskTimeout } from "./regularFile.ts";
import { decodeText } from "./textEncoding.ts";

type RepositoryOnDisk = Omit<Repository, "folder" | "findObjects" | "findSetting">;

const maxBytes = 1024 * 1024;

/**
 * Answers are cached, so a new finder is needed once the disk changes. `within`: the folders to which an untrusted workspace is confined.
 * `listFiles`: the YAML and JSON files below a folder.
 */
export function createRepositoryFinder(
  repositoryRoots: readonly string[],
  within: readonly string[] | undefined,
  listFiles: (folder: string) => Promise<readonly string[]>,
): (file: string) => Promise<RepositoryOnDisk> {
  const roots = new Set(repositoryRoots);
  const existing = new Map<string, Promise<boolean>>();
  const repositories = new Map<string, Promise<RepositoryOnDisk>>();
  const exists = (file: string): Promise<boolean> => getOrCompute(existing, file, () => pathExists(file));

  /** `starts`: where paths may start. Without a `.git`, the top may be any folder above the open one. */
  async function open(top: string, starts: readonly string[]): Promise<RepositoryOnDisk> {
    let files: Promise<readonly string[]> | undefined;
    return {
      top,
      remotes: await readRemotes(top, within),
      exists,
      async resolve(relative) {
        const inside = starts.map((start) => joinWithin(start, relative)).filter((one) => isWithin(one, top));
        for (const one of inside) if (inside.length === 1 || (await exists(one))) return one;
        return inside[0];
      },
      listFiles: () => (files ??= listFiles(top).then((all) => all.map((file) => toSlashes(path.relative(top, file))))),
      readText: (file) => readTextWithin(file, top).catch(() => undefined),
    };
  }

  return async (file) => {
    // A text that is not on disk belongs to the first root.
    const above = listFolderAndAncestors(path.isAbsolute(file) ? path.dirname(file) : (repositoryRoots[0] ?? path.resolve()));
    const rootIndex = Math.max(
      0,
      above.findIndex((folder) => roots.has(folder)),
    );
    for (const folder of above.slice(0, rootIndex + 1)) {
      if (await exists(path.join(folder, ".git"))) return getOrCompute(repositories, folder, () => open(folder, [folder]));
    }
    const root = above[rootIndex] ?? "";
    return getOrCompute(repositories, root, () => open(root, above.slice(rootIndex)));
  };
}

/** In a worktree or a submodule, `.git` is a file that points to the folder with the configuration. */
async function readRemotes(top: string, within: readonly string[] | undefined): Promise<readonly string[]> {
  const read = async (folder: string, name: string): Promise<string> => {
    const isAllowed = !toSlashes(path.relative(top, folder)).startsWith("//") && (within?.some((one) => isWithin(folder, one)) ?? true);
    return isAllowed ? readRegularFile(path.join(folder, name), maxBytes).then(String, () => "") : "";
  };
  const gitFolder = path.resolve(top, /^gitdir: (.*)/.exec(await read(top, ".git"))?.[1]?.trim() ?? ".git");
  const config = await read(path.resolve(gitFolder, (await read(gitFolder, "commondir")).trim()), "config");
  const sections = config.split(/^[ \t]*\[/m).filter((section) => !section.startsWith("submodule"));
  return sections.flatMap((section) => [...section.matchAll(/^[ \t]*url[ \t]*=(.*)$/gm)].map(([, url = ""]) => url.trim()));
}

/** Joins so that `..` cannot leave the folder. */
export function joinWithin(folder: string, relative: string): string {
  return path.resolve(folder, `.${path.join(path.sep, relative)}`);
}

export function pathExists(file: string): Promise<boolean> {
  return withDiskTimeout(() => stat(file)).then(Boolean, () => false);
}

/** Undefined where the file's real path lies outside the folder. Rejects where it cannot be read. */
export async function readTextWithin(file: string, folder: string, limit: number = maxBytes): Promise<string | undefined> {
  const isInside = await resolvesInside(file, [await withDiskTimeout(() => realpath(folder))]);
  return isInside ? decodeText(await readRegularFile(file, limit)) : undefined;
}

/** Compares by name, because a fork or a mirror keeps only that. */
export function isSameRepository(url: string, other: string): boolean {
  return repositoryName(url) === repositoryName(other);
}

/** Whether both are on one host and have different owners, as two unrelated repositories named helm-charts do. */
export function hasOtherOwner(url: string, other: string): boolean {
  const [one, another] = [splitAddress(url), splitAddress(other)];
  return one[0] === another[0] && one.at(-2) !== another.at(-2);
}

function repositoryName(url: string): string {
  return (
    splitAddress(url)
      .at(-1)
      ?.replace(/\.git$/, "") ?? ""
  );
}

/** The host, then the names of the path. */
function splitAddress(url: string): readonly string[] {
  return url
    .toLowerCase()
    .replace(/^(?:\w+:\/\/)?(?:[^/@]*@)?/, "")
    .split(/[/:]/)
    .filter(Boolean);
}
