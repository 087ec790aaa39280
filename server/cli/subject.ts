/** What a command line names for checking: the files of `-f`, the kustomization of `-k`, or the release of `--helm`. */
import path from "node:path";
import { filesOfKustomization } from "../catalog/renderings.ts";
import { createKustomizationUnit } from "../catalog/units.ts";
import type { CheckOptions } from "./arguments.ts";
import { readRelease } from "./chart.ts";
import { cannotRead, type Reading, readInputs } from "./inputs.ts";
import type { Environment, Subject } from "./model.ts";
import { findRepositoryRoots } from "./workspaceOptions.ts";

export async function readSubject(options: CheckOptions, environment: Environment): Promise<Subject> {
  const { inputs, recursive, kustomize, chart } = options;
  if (chart !== undefined) return readRelease(chart, options, environment);
  const reading = { ...environment, recursive };
  return kustomize === undefined ? readInputs(inputs, reading) : readKustomization(kustomize, reading);
}

async function readKustomization(name: string, reading: Reading): Promise<Subject> {
  const folder = path.resolve(reading.cwd, name);
  const [root = folder] = findRepositoryRoots([path.join(folder, "kustomization.yaml")], reading.cwd);
  const found = await filesOfKustomization(folder, root);
  if ("problem" in found) return { inputs: [], problems: [cannotRead(name, found.problem)] };
  const names = found.files.map((file) => path.relative(reading.cwd, file));
  return { ...(await readInputs(names, reading)), unit: createKustomizationUnit(folder, [root]) };
}
