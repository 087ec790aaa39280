/** Finds the values files that a release was installed with, by comparing them with its stored values. */

import path from "node:path";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { isWithin, listFolder, readTextWithin } from "../../io/files/public.ts";
import type { SetupScope } from "./model.ts";
import {
  compareDigests,
  digestValuesFile,
  mergeDigests,
  type ValueComparison,
  type ValueDigests,
} from "./valueDigests.ts";

export interface ValuesFile {
  readonly path: string;
  readonly values: ValueDigests;
}

export interface ValuesMatch extends ValueComparison {
  /** In the order of Helm's `--values` flags. */
  readonly files: readonly ValuesFile[];
}

const maxNeighbours = 40;
const maxFolderEntries = 400;
const maxLayers = 4;

/**
 * Adds one file at a time, for as long as that brings the values closer to the stored ones. Of equally good files, the
 * first wins. Undefined unless half of the given values, and a third of the stored ones, are equal.
 */
export function matchValuesFiles(candidates: readonly ValuesFile[], stored: ValueDigests): ValuesMatch | undefined {
  const compare = (files: readonly ValuesFile[]): ValuesMatch => ({
    files,
    ...compareDigests(mergeDigests(files.map(({ values }) => values)), stored),
  });
  const related = candidates.filter(({ values }) => compareDigests(values, stored).equalCount > 0);
  let best = compare([]);
  for (let count = 0; count < maxLayers && best.files.length === count; count++) {
    const { files, missingKeys } = best;
    // Another environment's file has the same keys, and may by chance have the one value that was edited in this one.
    const addsKey = ({ values }: ValuesFile): boolean => missingKeys.some((key) => values.get(key) === stored.get(key));
    const onlyCorrects = ({ values }: ValuesFile): boolean => compareDigests(values, stored).changedKeys.length === 0;
    for (const file of related.filter((other) => !files.includes(other) && (addsKey(other) || onlyCorrects(other))))
      for (const match of [compare([file, ...files]), compare([...files, file])])
        if (match.differenceCount < best.differenceCount) best = match;
  }
  return best.equalCount >= Math.max(1, best.changedKeys.length, stored.size / 3) ? best : undefined;
}

/** Reads the saved text, which is closer to what was deployed than an unsaved one. */
export async function readValuesFile({ root }: SetupScope, file: string): Promise<ValuesFile> {
  const read = await readTextWithin(file, root, maxFileBytes.chartDescription);
  return { path: file, values: digestValuesFile(read.kind === "text" ? read.text : "") };
}

/** Reads the other YAML files in a folder and in the one above, and in their subfolders that are named like values. */
export async function readValuesFilesNear(scope: SetupScope, folder: string): Promise<readonly ValuesFile[]> {
  const files: string[] = [];
  for (const parent of [folder, path.dirname(folder)].filter((candidate) => isWithin(candidate, scope.root))) {
    const entries = await listPaths(parent);
    files.push(...entries);
    for (const entry of entries.filter((other) => /values|^envs?$|^environments$/.test(path.basename(other))))
      files.push(...(await listPaths(entry)));
  }
  // Each environment may have a folder of its own, as in prod/values.yaml.
  const siblings =
    folder === path.dirname(scope.path) && folder !== scope.root ? await listPaths(path.dirname(folder)) : [];
  for (const sibling of siblings.slice(0, maxNeighbours))
    files.push(...(await listPaths(sibling)).filter((file) => path.basename(file) === path.basename(scope.path)));
  const others = [...new Set(files)].filter((file) => /\.ya?ml$/.test(file) && file !== scope.path);
  return Promise.all(others.slice(0, maxNeighbours).map((file) => readValuesFile(scope, file)));
}

/** Whether a file of the chart in this folder is a part of it, and no values file that merely lies there. */
export function isChartsOwnFile(file: string, chart: string = path.dirname(file)): boolean {
  const [name = ""] = path.relative(chart, file).split(path.sep);
  return ["Chart.yaml", "values.yaml", "templates", "charts", "crds"].includes(name);
}

/** Empty for a file. The parts of a chart are left out. */
async function listPaths(folder: string): Promise<readonly string[]> {
  const entries = await listFolder(folder).catch(() => []);
  const names = entries.filter((entry) => !entry.isSymbolicLink()).map(({ name }) => name);
  const paths = names
    .sort()
    .slice(0, maxFolderEntries)
    .map((name) => path.join(folder, name));
  return names.includes("Chart.yaml") ? paths.filter((entry) => !isChartsOwnFile(entry)) : paths;
}
