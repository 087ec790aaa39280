/** Finds the files of `--live`. A dump of a cluster usually has a folder for each namespace or kind. */

import path from "node:path";
import { formatList, pluralize } from "../../../shared/util/text.ts";
import { findStats, isWithin, savedObjectExtensions, type WorkspaceFilesOptions } from "../../io/files/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import { type InputReadOptions, type InputReadResult, readInputs } from "./inputs.ts";

export type SavedInputOptions = Pick<CheckOptions, "live"> &
  Partial<Pick<CheckOptions, "recursive" | "inputs" | "kustomize" | "helmfile" | "chart">>;

export function readSavedInputs(options: SavedInputOptions, environment: InputReadOptions): Promise<InputReadResult> {
  return readInputs(options.live === undefined ? [] : [options.live], {
    ...environment,
    recursive: readsSubfolders(options, environment.cwd),
    includesJsonLines: true,
  });
}

/** Converts `--live` to globs: the file itself, or one glob per extension for a folder. */
export async function toSavedLiveFilesOptions(options: SavedInputOptions, cwd: string): Promise<WorkspaceFilesOptions> {
  if (options.live === undefined) return { roots: [cwd], liveGlobs: [] };
  const livePath = path.resolve(cwd, options.live);
  const isFolder = (await findStats(livePath))?.isDirectory();
  if (!isFolder) return { roots: [path.dirname(livePath)], liveGlobs: [path.basename(livePath)] };
  const prefix = readsSubfolders(options, cwd) ? "**/" : "";
  return {
    roots: [livePath],
    liveGlobs: savedObjectExtensions.map((extension) => `${prefix}*${extension}`),
    skipsNestedManifests: !options.recursive,
  };
}

/** Not if the folder also holds what is checked, since those manifests would be taken for live objects. */
function readsSubfolders(options: SavedInputOptions, cwd: string): boolean {
  const { live = "", recursive = false, inputs = [], kustomize, helmfile, chart } = options;
  const checkedPaths = [...inputs, kustomize, helmfile, chart?.folder, ...(chart?.values ?? [])];
  const isInLiveFolder = (name: string | undefined): boolean =>
    name !== undefined && isWithin(path.resolve(cwd, name), path.resolve(cwd, live));
  return recursive || ![".", ...checkedPaths].some(isInLiveFolder);
}

export const liveSubfolderAdvice = "keep the dump apart from your own files, and name its folder";

/** The warning about the subfolders that were not read; empty if there are none. */
export function describeSkippedFolders({ skippedFolders = [] }: InputReadResult, advice: string): readonly string[] {
  if (skippedFolders.length === 0) return [];
  return [
    `warning: ${formatList(skippedFolders)} ${pluralize(skippedFolders.length, "was", "were")} not read: ${advice}`,
  ];
}
