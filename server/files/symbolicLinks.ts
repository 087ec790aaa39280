/** Reads a repository's symbolic links and finds the alternative paths (aliases) under which they expose its files. */
import { readlink, realpath } from "node:fs/promises";
import path from "node:path";
import { groupByEachKey } from "../common/maps.ts";
import { listFolderAndAncestors } from "./findFiles.ts";
import { withDiskTimeout } from "./regularFile.ts";

export interface SymbolicLink {
  readonly file: string;
  readonly target: string;
}

/** Limits the number of aliases, which multiplies when linked folders contain further links. */
const maxSymlinkAliases = 50_000;

/**
 * Lists each symlink twice if needed: with its target as written, which may be deleted or another link, and with its resolved target. Files
 * that are not symlinks are skipped.
 */
export async function readSymbolicLinks(root: string, files: readonly string[]): Promise<readonly SymbolicLink[]> {
  const resolveRealPath = (file: string): Promise<string> => withDiskTimeout(() => realpath(file)).catch(() => file);
  const realRoot = await resolveRealPath(root);
  const links: SymbolicLink[] = [];
  for (const file of files) {
    const linkText = await withDiskTimeout(() => readlink(file)).catch(() => undefined);
    if (linkText === undefined) continue;
    const writtenTarget = path.resolve(path.dirname(file), linkText);
    const resolvedTarget = path.resolve(root, path.relative(realRoot, await resolveRealPath(writtenTarget)));
    for (const target of new Set([writtenTarget, resolvedTarget])) links.push({ file, target });
  }
  return links;
}

/** Maps every alias (a path that reaches one of `files` through symlinks) to that file. Returns undefined if there are too many aliases. */
export function findSymlinkAliases(files: readonly string[], links: readonly SymbolicLink[]): ReadonlyMap<string, string> | undefined {
  const linksByTarget = groupByEachKey(links, ({ target }) => [target]);
  const linksByTargetAncestor = groupByEachKey(links, ({ target }) => listFolderAndAncestors(target).slice(1));
  const filesByAlias = new Map<string, string>();
  const pendingPaths = links.length === 0 ? [] : files.map((file) => ({ file, at: file, followed: [] as readonly string[] }));
  for (const { file, at: currentPath, followed: followedLinks } of pendingPaths) {
    const linksToAncestors = listFolderAndAncestors(currentPath).flatMap((folder) => linksByTarget.get(folder) ?? []);
    const linkAliases = [
      ...linksToAncestors.map((link) => ({ link, alias: path.join(link.file, path.relative(link.target, currentPath)) })),
      // The path may itself be a link to a folder, or a submodule, into which other links lead.
      ...(linksByTargetAncestor.get(currentPath) ?? []).map((link) => ({ link, alias: link.file })),
    ];
    for (const { link, alias } of linkAliases) {
      // Follow each link only once per path: a link to one of its own ancestors would loop forever.
      if (filesByAlias.has(alias) || followedLinks.includes(link.file)) continue;
      if (filesByAlias.size >= maxSymlinkAliases) return undefined;
      filesByAlias.set(alias, file);
      pendingPaths.push({ file, at: alias, followed: [...followedLinks, link.file] });
    }
  }
  return filesByAlias;
}
