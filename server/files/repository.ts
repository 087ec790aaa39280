/** Finds the repository that a file lies in. Deployers' paths start at its top, which may be above the workspace. */
import { realpath, stat } from "node:fs/promises";
import path from "node:path";
import { cached } from "../common/maps.ts";
import type { Repository } from "./declarations.ts";
import { foldersFrom, isWithin, leadsInto, toSlashes } from "./findFiles.ts";
import { inTime, readRegularFile } from "./regularFile.ts";
import { decodeText } from "./textEncoding.ts";

type RepositoryOnDisk = Omit<Repository, "folder" | "findObjects">;

const maxBytes = 1024 * 1024;

/** Answers are cached, so a new finder is needed once the disk changes. `listFiles`: the YAML and JSON files below a folder. */
export function createRepositoryFinder(
  repositoryRoots: readonly string[],
  listFiles: (folder: string) => Promise<readonly string[]>,
): (file: string) => Promise<RepositoryOnDisk> {
  const roots = new Set(repositoryRoots);
  const existing = new Map<string, Promise<boolean>>();
  const repositories = new Map<string, Promise<RepositoryOnDisk>>();
  const exists = (file: string): Promise<boolean> => cached(existing, file, () => pathExists(file));

  /** `starts`: where paths may start. Without a `.git`, the top may be any folder above the open one. */
  async function open(top: string, starts: readonly string[]): Promise<RepositoryOnDisk> {
    let files: Promise<readonly string[]> | undefined;
    const config = await readRegularFile(path.join(top, ".git", "config"), maxBytes).then(String, () => "");
    return {
      top,
      remotes: [...config.matchAll(/^[ \t]*url[ \t]*=(.*)$/gm)].map(([, url = ""]) => url.trim()),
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
    const above = foldersFrom(path.isAbsolute(file) ? path.dirname(file) : (repositoryRoots[0] ?? path.resolve()));
    const rootIndex = Math.max(
      0,
      above.findIndex((folder) => roots.has(folder)),
    );
    for (const folder of above.slice(0, rootIndex + 1)) {
      if (await exists(path.join(folder, ".git"))) return cached(repositories, folder, () => open(folder, [folder]));
    }
    const root = above[rootIndex] ?? "";
    return cached(repositories, root, () => open(root, above.slice(rootIndex)));
  };
}

/** Joins so that `..` cannot leave the folder. */
export function joinWithin(folder: string, relative: string): string {
  return path.resolve(folder, `.${path.join(path.sep, relative)}`);
}

export function pathExists(file: string): Promise<boolean> {
  return inTime(() => stat(file)).then(Boolean, () => false);
}

/** Undefined where the file's real path lies outside the folder. Rejects where it cannot be read. */
export async function readTextWithin(file: string, folder: string, limit: number = maxBytes): Promise<string | undefined> {
  const isInside = await leadsInto(file, [await inTime(() => realpath(folder))]);
  return isInside ? decodeText(await readRegularFile(file, limit)) : undefined;
}

/** Compares by name, because a fork or a mirror keeps only that. */
export function isSameRepository(url: string, other: string): boolean {
  return repositoryName(url) === repositoryName(other);
}

function repositoryName(url: string): string {
  const name = url.split(/[/:]/).findLast((part) => part !== "") ?? "";
  return name.replace(/\.git$/, "").toLowerCase();
}
