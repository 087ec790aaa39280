/** Turns the value of a flag such as `-f` into paths, by its commas and its wildcards. */

import path from "node:path";
import { parsePathGlob } from "../../desiredState/deployers/public.ts";
import { listFolder, pathExistsSync } from "../../io/files/public.ts";

const wildcardPattern = /[*?[]/;
export const separatorPattern: string | RegExp = path.sep === "/" ? "/" : /[\\/]/;

/** Splits `a.yaml,b.yaml` into two paths, as kubectl and Helm do, unless a file with that exact name exists. */
export function splitAtCommas(name: string, cwd: string): readonly string[] {
  return name.includes(",") && !pathExistsSync(path.resolve(cwd, name)) ? name.split(",").filter(Boolean) : [name];
}

/** Lists the paths that the values of a flag such as `-f` name. */
export async function expandArguments(names: readonly string[], cwd: string): Promise<readonly string[]> {
  const patterns = names.flatMap((name) => splitAtCommas(name, cwd));
  return (await Promise.all(patterns.map((pattern) => expandPattern(pattern, cwd)))).flat();
}

/**
 * Expands `*`, `?` and `[…]` in a path that does not exist, since PowerShell and cmd.exe leave that to the program.
 * Returns the path itself if nothing matches. Counterpart in Go: `expandIfFilePattern` of cli-runtime.
 */
async function expandPattern(name: string, cwd: string): Promise<readonly string[]> {
  if (!wildcardPattern.test(name) || pathExistsSync(path.resolve(cwd, name))) return [name];
  const { root } = path.parse(name);
  let matches = [root];
  for (const segment of name.slice(root.length).split(separatorPattern))
    matches = (await Promise.all(matches.map((folder) => matchSegment(folder, segment, cwd)))).flat();
  const existing = matches.filter((match) => pathExistsSync(path.resolve(cwd, match)));
  return existing.length === 0 ? [name] : existing;
}

async function matchSegment(folder: string, segment: string, cwd: string): Promise<readonly string[]> {
  if (!wildcardPattern.test(segment) || pathExistsSync(path.resolve(cwd, folder, segment)))
    return [path.join(folder, segment)];
  // In Go, two stars match no more than one, and braces are plain characters.
  const glob = segment.includes("{") ? undefined : parsePathGlob(segment.replace(/\*+/g, "*"));
  const entries = glob === undefined ? [] : await listFolder(path.resolve(cwd, folder)).catch(() => []);
  const names = entries.map((entry) => entry.name).filter((entryName) => glob?.test(entryName));
  return names.sort().map((entryName) => path.join(folder, entryName));
}
