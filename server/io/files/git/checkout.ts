/**
 * Makes a working tree read as Git has it, where the disk cannot: a link that is checked out as a text file is
 * followed, and names have the letter case of Git's index. On a disk that has links and tells cases apart, git is not
 * run.
 */

import { lstat } from "node:fs/promises";
import path from "node:path";
import { readFileAsync } from "../fileCalls.ts";
import { setGitSpelling } from "../gitSpelling.ts";
import { addMount, findWorkingTree, type MountEntry } from "../mounts.ts";
import { findStats, resolveRealPath, withDiskTimeout } from "../regularFile.ts";
import { findLocalGit, type GitOptions } from "./git.ts";
import { readGitConfig } from "./repository.ts";
import { isSafeName } from "./revision.ts";

interface CheckoutRequest extends Pick<GitOptions, "roots" | "env"> {
  /** See `GitSpelling`. */
  readonly respellsListings?: boolean;
}

interface GitIndex {
  /** Changes whenever the index does. */
  readonly version: string;
  /** The paths that the index has as links. */
  readonly linkNames: Promise<readonly string[]>;
}

const gitLimits = { maxMs: 60_000, maxBytes: 64 * 1024 * 1024 };
const maxLinkBytes = 4096;
const maxLinks = 10_000;
const indexesByRoot = new Map<string, GitIndex>();
const unmountsByRoot = new Map<string, () => void>();

/** Call it again when the disk has changed. Must not be called in an untrusted workspace. */
export async function followGitCheckout(root: string, request: CheckoutRequest): Promise<void> {
  if (findWorkingTree(root) !== root) return;
  const { gitFolder, config } = await readGitConfig(root, undefined);
  // Git probes the disk and writes these settings when it creates a repository.
  const ignoresCase = /^[ \t]*ignorecase[ \t]*=[ \t]*true/im.test(config ?? "");
  const lacksLinks = /^[ \t]*symlinks[ \t]*=[ \t]*false/im.test(config ?? "") || process.platform === "win32";
  const former = indexesByRoot.get(root);
  if (config === undefined || (!ignoresCase && !lacksLinks && former === undefined)) return;
  const index = await findStats(path.join(gitFolder, "index"));
  const version = JSON.stringify([ignoresCase, lacksLinks, index?.mtimeMs, index?.size]);

  async function readIndex(): Promise<readonly string[]> {
    const output = await findLocalGit(root, { ...request, ...gitLimits })?.(["ls-files", "--stage", "-z"]);
    const lines = output?.toString().split("\0").filter(Boolean) ?? [];
    const getName = (line: string): string => line.slice(line.indexOf("\t") + 1);
    const names = lines.map(getName).filter(isSafeName);
    setGitSpelling(root, ignoresCase ? names : undefined, request.respellsListings === true);
    return lacksLinks
      ? lines
          .filter((line) => line.startsWith("120000 "))
          .map(getName)
          .filter(isSafeName)
      : [];
  }
  const current = former?.version === version ? former : { version, linkNames: readIndex() };
  indexesByRoot.set(root, current);
  const entries = await readTextLinks(root, (await current.linkNames).slice(0, maxLinks));
  const realRoot = await resolveRealPath(root).catch(() => root);
  unmountsByRoot.get(root)?.();
  if (entries.size > 0) unmountsByRoot.set(root, addMount({ folder: root, root, realRoot, entries }));
}

/**
 * Reads the links that are checked out as text files, past the mount that may already show them. A link that was
 * deleted or replaced by a real file is none.
 */
async function readTextLinks(root: string, names: readonly string[]): Promise<ReadonlyMap<string, MountEntry>> {
  const entries = new Map<string, MountEntry>();
  for (const name of names) {
    const file = path.join(root, name);
    if (!(await isRegularFileOnDisk(file))) continue;
    const target = await withDiskTimeout(() => readFileAsync(file, maxLinkBytes)).then(String, () => undefined);
    if (target === undefined) continue;
    // A network path is never followed, since Windows would send the user's credentials to its host.
    if (/^[^\0\r\n\\]+$/.test(target) && !target.startsWith("//")) entries.set(name, { kind: "link", target });
  }
  return entries;
}

function isRegularFileOnDisk(file: string): Promise<boolean> {
  return withDiskTimeout(() => lstat(file)).then(
    (stats) => stats.isFile(),
    () => false,
  );
}
