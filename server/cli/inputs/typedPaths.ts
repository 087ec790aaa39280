/** Resolves the paths that a user types: their letter case where the disk ignores it, and their wildcards. */

import path from "node:path";
import { findRepositoryRoot, followGitCheckout, listFolder, pathExistsSync } from "../../io/files/public.ts";
import { parsePathGlob } from "../../repository/deployers/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";

interface TypedPaths {
  readonly options: CheckOptions;
  readonly environment: CliEnvironment;
}

const wildcardPattern = /[*?[]/;
const separatorPattern = path.sep === "/" ? "/" : /[\\/]/;

/**
 * Gives the current folder and each input the spelling of Git's index, or else of the disk. Paths are compared as
 * strings from here on, so another spelling would hide the changes below it.
 */
export async function respellTypedPaths(typed: TypedPaths): Promise<TypedPaths> {
  const onDisk = await respellAll(typed);
  const { options, environment } = onDisk;
  const names = [...options.inputs, options.kustomize, options.helmfile, options.chart?.folder];
  const paths = names.flatMap((name) => (name === undefined ? [] : splitAtCommas(name, environment.cwd)));
  const roots = [...new Set(paths.flatMap((name) => findRepositoryRoot(path.resolve(environment.cwd, name)) ?? []))];
  const env = { ...process.env, ...environment.variables };
  for (const root of roots) await followGitCheckout(root, { roots, env, respellsListings: true });
  return respellAll(onDisk);
}

async function respellAll({ options, environment }: TypedPaths): Promise<TypedPaths> {
  const cwd = await respell(environment.cwd, environment.cwd);
  const respellEach = (names: readonly string[]): Promise<readonly string[]> =>
    Promise.all(names.flatMap((name) => splitAtCommas(name, cwd)).map((name) => respell(name, cwd)));
  const { inputs, kustomize, helmfile, chart } = options;
  return {
    environment: cwd === environment.cwd ? environment : { ...environment, cwd },
    options: {
      ...options,
      inputs: await respellEach(inputs),
      kustomize: kustomize && (await respell(kustomize, cwd)),
      ...(helmfile !== undefined && { helmfile: await respell(helmfile, cwd) }),
      chart: chart && { ...chart, folder: await respell(chart.folder, cwd), values: await respellEach(chart.values) },
    },
  };
}

/** Returns the path as typed if it needs no correction. No link is resolved. */
async function respell(name: string, cwd: string): Promise<string> {
  const { root } = path.parse(name);
  const segments = name.slice(root.length).split(separatorPattern);
  const spelledRoot = root.replace(/^[a-z]:/, (drive) => drive.toUpperCase());
  const spelledSegments: string[] = [];
  let folder = path.resolve(cwd, spelledRoot);
  for (const segment of segments) {
    const spelled = await findListedName(folder, segment);
    spelledSegments.push(spelled);
    folder = path.join(folder, spelled);
  }
  const isSame = spelledRoot === root && spelledSegments.every((segment, index) => segment === segments[index]);
  return isSame ? name : spelledRoot + spelledSegments.join(path.sep);
}

async function findListedName(folder: string, name: string): Promise<string> {
  const otherCase = name === name.toLowerCase() ? name.toUpperCase() : name.toLowerCase();
  // The folder is listed only if it has both spellings, as when the disk ignores letter case.
  if (otherCase === name || ![otherCase, name].every((one) => pathExistsSync(path.join(folder, one)))) return name;
  const names = (await listFolder(folder).catch(() => [])).map((entry) => entry.name);
  return names.includes(name) ? name : (names.find((one) => one.toLowerCase() === name.toLowerCase()) ?? name);
}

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
