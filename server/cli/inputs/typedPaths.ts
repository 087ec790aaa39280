/** Corrects the letter case of the paths that a user types, where the disk ignores it. */

import path from "node:path";
import { findRepositoryRoot, followGitCheckout, listFolder, pathExistsSync } from "../../io/files/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";
import { separatorPattern, splitAtCommas } from "./pathArguments.ts";

interface TypedPaths {
  readonly options: CheckOptions;
  readonly environment: CliEnvironment;
}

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
