/** Decides which folders below those of `-f` a run with `--changed-since` need not search. */

import path from "node:path";
import { type FolderGroup, findSeparateGroups } from "../commit/narrowing/public.ts";
import { findRepositoryRoot, isWithin } from "../io/files/public.ts";
import type { CheckOptions } from "./arguments.ts";
import type { BaseRevisions } from "./baseRevisions.ts";
import { splitAtCommas } from "./inputs.ts";

/** With fewer folders, indexing them costs less than a second comparison might. */
const minLeftOutFolders = 200;

/** Only a run that reports nothing but the affected units can do without the others. */
export async function findGroupsToLeaveOut(options: CheckOptions, cwd: string, revisions: BaseRevisions): Promise<readonly FolderGroup[]> {
  const { changedSince, base, recursive, inputs, kustomize, helmfile, chart } = options;
  if (changedSince === undefined || !recursive || inputs.includes("-") || (kustomize ?? helmfile ?? chart) !== undefined) return [];
  const namedPaths = listNamedPaths(options, cwd);
  const [root, ...otherRoots] = new Set(namedPaths.map(findRepositoryRoot));
  const opened = root === undefined || otherRoots.length > 0 ? undefined : await revisions.open(root, base ?? changedSince);
  return opened === undefined || "problem" in opened ? [] : findSeparateGroups(opened.revision, namedPaths, minLeftOutFolders);
}

/** Counts the inputs that a search of all folders would have found besides. */
export function countLeftOutInputs(groups: readonly FolderGroup[], options: CheckOptions, cwd: string): number {
  const namedPaths = groups.length === 0 ? [] : listNamedPaths(options, cwd);
  const folders = groups.flat().filter((folder) => namedPaths.some((named) => isWithin(folder.path, named)));
  return folders.reduce((sum, { inputCount }) => sum + inputCount, 0);
}

function listNamedPaths({ inputs }: CheckOptions, cwd: string): readonly string[] {
  return inputs.flatMap((name) => splitAtCommas(name, cwd)).map((name) => path.resolve(cwd, name));
}
