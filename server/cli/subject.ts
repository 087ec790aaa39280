/** What a command line names for checking: the files of `-f`, the kustomization of `-k`, or the release of `--helm`. */
import path from "node:path";
import { listKustomizationFiles } from "../catalog/renderings.ts";
import { createKustomizationUnit } from "../catalog/units.ts";
import { helmfileDiscovery } from "../deployers/helmfile/discovery.ts";
import type { CheckOptions } from "./arguments.ts";
import { readRelease } from "./chart.ts";
import { describeUnreadable, type ReadOptions, readInputs } from "./inputs.ts";
import type { CheckSubject, Environment } from "./model.ts";
import { findRepositoryRoots } from "./workspaceOptions.ts";

export async function readSubject(options: CheckOptions, environment: Environment): Promise<CheckSubject> {
  const { inputs, recursive, kustomize, chart } = options;
  if (chart !== undefined) return readRelease(chart, options, environment);
  const reading = { ...environment, recursive };
  if (options.helmfile !== undefined) return readHelmfile(options.helmfile, reading);
  return kustomize === undefined ? readInputs(inputs, reading) : readKustomization(kustomize, reading);
}

async function readKustomization(name: string, reading: ReadOptions): Promise<CheckSubject> {
  const folder = path.resolve(reading.cwd, name);
  const [root = folder] = findRepositoryRoots([path.join(folder, "kustomization.yaml")], reading.cwd);
  const found = await listKustomizationFiles(folder, root);
  const unit = createKustomizationUnit(folder, [root]);
  if ("problem" in found && (found.code === "remote" || found.code === "helm")) return { inputs: [], problems: [], unit, mustRender: true };
  if ("problem" in found) return { inputs: [], problems: [describeUnreadable(name, found.problem)] };
  const names = found.files.map((file) => path.relative(reading.cwd, file));
  return { ...(await readInputs(names, reading)), unit };
}

async function readHelmfile(name: string, reading: ReadOptions): Promise<CheckSubject> {
  const { inputs: all, problems } = await readInputs([name], reading);
  const inputs = all.filter(({ text, path = "" }) => helmfileDiscovery.mentions(text, path));
  if (inputs.length + problems.length > 0)
    return { inputs, problems, ...(name === "-" && { anchor: path.join(reading.cwd, "helmfile.yaml") }) };
  return {
    inputs,
    problems: [describeUnreadable(all[0]?.name ?? name, 'it lists no releases; pipe in the output of "helmfile build --embed-values"')],
  };
}
