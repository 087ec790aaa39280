/** What a command line names for checking: the files of `-f`, the kustomization of `-k`, or the release of `--helm`. */
import path from "node:path";
import { filesOfKustomization } from "../catalog/renderings.ts";
import { createKustomizationUnit } from "../catalog/units.ts";
import { helmfileDiscovery } from "../deployers/helmfile/discovery.ts";
import type { CheckOptions } from "./arguments.ts";
import { readRelease } from "./chart.ts";
import { cannotRead, type Reading, readInputs } from "./inputs.ts";
import type { Environment, Subject } from "./model.ts";
import { findRepositoryRoots } from "./workspaceOptions.ts";

export async function readSubject(options: CheckOptions, environment: Environment): Promise<Subject> {
  const { inputs, recursive, kustomize, chart } = options;
  if (chart !== undefined) return readRelease(chart, options, environment);
  const reading = { ...environment, recursive };
  if (options.helmfile !== undefined) return readHelmfile(options.helmfile, reading);
  return kustomize === undefined ? readInputs(inputs, reading) : readKustomization(kustomize, reading);
}

async function readKustomization(name: string, reading: Reading): Promise<Subject> {
  const folder = path.resolve(reading.cwd, name);
  const [root = folder] = findRepositoryRoots([path.join(folder, "kustomization.yaml")], reading.cwd);
  const found = await filesOfKustomization(folder, root);
  const unit = createKustomizationUnit(folder, [root]);
  if ("problem" in found && (found.code === "remote" || found.code === "helm")) return { inputs: [], problems: [], unit, mustRender: true };
  if ("problem" in found) return { inputs: [], problems: [cannotRead(name, found.problem)] };
  const names = found.files.map((file) => path.relative(reading.cwd, file));
  return { ...(await readInputs(names, reading)), unit };
}

async function readHelmfile(name: string, reading: Reading): Promise<Subject> {
  const { inputs: all, problems } = await readInputs([name], reading);
  const inputs = all.filter(({ text, path = "" }) => helmfileDiscovery.mentions(text, path));
  if (inputs.length + problems.length > 0)
    return { inputs, problems, ...(name === "-" && { anchor: path.join(reading.cwd, "helmfile.yaml") }) };
  return {
    inputs,
    problems: [cannotRead(all[0]?.name ?? name, 'it lists no releases; pipe in the output of "helmfile build --embed-values"')],
  };
}
