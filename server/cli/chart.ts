/** `--helm`: the release that the flags name. Where they are silent, `.field-ownership.yaml` and the live objects decide. */

import path from "node:path";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { createReleaseUnit } from "../catalog/units.ts";
import { createProjectConfigs } from "../files/projectConfig.ts";
import type { Plan } from "../model/plan.ts";
import { listSentObjects } from "../plan/summary.ts";
import type { ChartFlags, CheckOptions } from "./arguments.ts";
import { readInputs } from "./inputs.ts";
import type { Environment, Subject } from "./model.ts";
import { findRepositoryRoots } from "./workspaceOptions.ts";

export async function readRelease(chart: ChartFlags, options: CheckOptions, environment: Environment): Promise<Subject> {
  const { cwd, cluster } = environment;
  const folder = path.resolve(cwd, chart.folder);
  const { inputs, problems } = await readInputs(chart.values, { ...environment, recursive: false });
  if (problems.length > 0) return { inputs: [], problems };
  const given = inputs.map(({ name, path: file = name }) => file);
  const chartFile = path.join(folder, "Chart.yaml");
  const roots = findRepositoryRoots([chartFile], cwd);
  const configs = createProjectConfigs(() => undefined);
  await configs.refresh([folder], roots, undefined);
  const found = configs.releaseOf(chartFile, roots);
  // The values of one release say nothing about another.
  const configured = chart.release === undefined || chart.release === found?.name ? found : undefined;
  const namespace =
    options.namespace ??
    configs.of(chartFile, roots)?.namespace ??
    (options.live === undefined ? await namespaceOf(options, cluster) : undefined) ??
    "default";
  const name = chart.release ?? configured?.name;
  const values = given.length > 0 ? given : (configured?.values ?? []);
  const release = { chart: folder, values, flags: chart.passed, name: name ?? path.basename(folder), namespace };
  return { inputs, problems, unit: createReleaseUnit(release, roots), isReleaseGuessed: name === undefined };
}

async function namespaceOf({ kubeconfig, context }: CheckOptions, cluster: Environment["cluster"]): Promise<string | undefined> {
  const described = (await cluster()).describe({ kubeconfig, context, namespace: undefined });
  return "problem" in described ? undefined : described.namespace;
}

/** The release that the live objects name, if it is not the guessed one. The plan must have states. */
export function findOtherRelease({ unit, objects }: Plan): string | undefined {
  const names = objects.map(({ states }) => stringAt(states?.before?.object, "metadata", "annotations", "meta.helm.sh/release-name"));
  return names.includes(unit.name) ? undefined : names.find((name) => name !== undefined);
}

/** A guessed release of which nothing exists may be installed under another name. */
export function noteMissingRelease(plan: Plan): readonly string[] {
  const objects = listSentObjects([plan]);
  if (objects.length === 0 || objects.some(({ live }) => live.state !== "absent")) return [];
  return [`nothing of a release ${plan.unit.name} is in the cluster; if it has another name, say --release NAME`];
}
