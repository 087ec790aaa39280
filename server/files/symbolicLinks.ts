/** The symbolic links of a repository, and the other paths that they give to its files. */
import { readlink, realpath } from "node:fs/promises";
import path from "node:path";
import { indexBy } from "../common/maps.ts";
import { listFolderAndAncestors } from "./findFiles.ts";
import { withDiskTimeout } from "./regularFile.ts";

export interface SymbolicLink {
  readonly file: string;
  readonly target: string;
}

/** Links to folders that hold further links multiply the paths. */
const maxAliases = 50_000;

/** Lists each link with its target as written, which may be deleted or another link, and as resolved. Other files are skipped. */
export async function readLinks(root: string, files: readonly string[]): Promise<readonly SymbolicLink[]> {
  const resolve = (file: string): Promise<string> => withDiskTimeout(() => realpath(file)).catch(() => file);
  const realRoot = await resolve(root);
  const links: SymbolicLink[] = [];
  for (const file of files) {
    const text = await withDiskTimeout(() => readlink(file)).catch(() => undefined);
    if (text === undefined) continue;
    const written = path.resolve(path.dirname(file), text);
    const resolved = path.resolve(root, path.relative(realRoot, await resolve(written)));
    for (const target of new Set([written, resolved])) links.push({ file, target });
  }
  return links;
}

/** Maps each path that leads through links to one of the files to that file. Undefined where there are too many. */
export function findAliases(files: readonly string[], links: readonly SymbolicLink[]): ReadonlyMap<string, string> | undefined {
  const byTarget = indexBy(links, ({ target }) => [target]);
  const byFolderOfTarget = indexBy(links, ({ target }) => listFolderAndAncestors(target).slice(1));
  const aliases = new Map<string, string>();
  const pending = links.length === 0 ? [] : files.map((file) => ({ file, at: file, followed: [] as readonly string[] }));
  for (const { file, at, followed } of pending) {
    const around = listFolderAndAncestors(at).flatMap((folder) => byTarget.get(folder) ?? []);
    const found = [
      ...around.map((link) => ({ link, alias: path.join(link.file, path.relative(link.target, at)) })),
      // The path may itself be a link to a folder, or a submodule, into which other links lead.
      ...(byFolderOfTarget.get(at) ?? []).map((link) => ({ link, alias: link.file })),
    ];
    for (const { link, alias } of found) {
      // A link to a folder above itself would lead on forever.
      if (aliases.has(alias) || followed.includes(link.file)) continue;
      if (aliases.size >= maxAliases) return undefined;
      aliases.set(alias, file);
      pending.push({ file, at: alias, followed: [...followed, link.file] });
    }
  }
  return aliases;
}
