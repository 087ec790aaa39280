/**
 * `--helm`: the release that the flags name. Where they leave something open, `.field-ownership.yaml` and the live
 * objects decide.
 */

import path from "node:path";
import { stringAt } from "../../shared/fieldpath/value.ts";
import { kubectlClientSide } from "../../shared/ownership/managers.ts";
import type { ReleaseRequest } from "../deployers/applyUnit.ts";
import { createReleaseUnit, findChartFile } from "../deployers/helm/discovery.ts";
import { parseChartReference } from "../files/configuredReleases.ts";
import { type ConfiguredRelease, createProjectConfigs } from "../files/projectConfig.ts";
import type { Plan } from "../model/plan.ts";
import { listSentObjects } from "../plan/summary.ts";
import type { Release } from "../render/helm/release.ts";
import type { ChartFlags, CheckOptions } from "./arguments.ts";
import { type Input, readInputs } from "./inputs.ts";
import type { CheckSubject, Environment } from "./model.ts";
import { findRepositoryRoots } from "./workspaceOptions.ts";

export async function readRelease(flags: ChartFlags, options: CheckOptions, environment: Environment): Promise<CheckSubject> {
  const { cwd } = environment;
  const { inputs, problems } = await readInputs(flags.values, { ...environment, recursive: false });
  if (problems.length > 0) return { inputs: [], problems };
  const chart = resolveChart(flags, inputs, cwd);
  if (chart.remote === undefined && flags.version !== undefined)
    return { inputs: [], problems: [`--chart-version is for a chart in a repository, and ${flags.folder} is a local one`] };

  const given = inputs.map(({ name, path: file = name }) => file);
  const anchor = path.resolve(cwd, chart.remote?.declaredAt.file ?? findChartFile(chart.chart));
  const roots = findRepositoryRoots([anchor], cwd);
  const configs = createProjectConfigs(() => undefined);
  await configs.refresh([path.dirname(anchor)], roots, undefined);
  // The values of one release say nothing about another.
  const named = configs.listReleasesOf(anchor, roots).filter(({ name }) => name === (flags.release ?? name));
  const configured = chooseConfigured(named, given, options);
  // A configured release keeps its id. The namespace that it is rendered for is resolved later, and there the flag wins.
  const namespace = configured === undefined ? options.namespace : configured.rules.namespace;
  const name = flags.release ?? configured?.name;
  const release: ReleaseRequest = {
    ...chart,
    name: name ?? chart.name,
    namespace,
    values: given.length > 0 ? given : (configured?.values ?? []),
    flags: flags.passed,
    ...(configured && { rules: configured.rules }),
    ...(flags.valuesPolicy && { valuesPolicy: flags.valuesPolicy }),
  };
  const unit = createReleaseUnit(release, roots);
  return { inputs, problems, unit: flags.detectsTool ? { ...unit, tool: "kubectl" } : unit, isReleaseGuessed: name === undefined };
}

/** The returned `name` is a guess at the release name. */
function resolveChart({ folder, version }: ChartFlags, values: readonly Input[], cwd: string): Pick<Release, "chart" | "remote" | "name"> {
  const reference = parseChartReference(folder, cwd);
  const chart = path.resolve(cwd, folder);
  if (reference === undefined) return { chart, name: path.basename(chart).replace(/(?:-v?\d+\.\d+\.\d[\w.+-]{0,99})?\.tgz$/, "") };
  // No line names the chart, so its findings are shown at the top of the file in which its values can be
  // overridden.
  const { name = folder, path: file = name, text = "" } = values.at(-1) ?? {};
  const source = { kind: "chart", ...reference, ...(version !== undefined && { version }) } as const;
  return { chart: "", name: reference.chart, remote: { source, declaredAt: { file, text, range: { start: 0, end: 0 } } } };
}

/** Of several releases of the chart, the last of those that best match the flags. */
function chooseConfigured(
  releases: readonly ConfiguredRelease[],
  values: readonly string[],
  { namespace, context }: CheckOptions,
): ConfiguredRelease | undefined {
  const countMatches = ({ rules, values: own }: ConfiguredRelease): number =>
    [namespace && rules.namespace === namespace, context && rules.context === context, ...values.map((file) => own.includes(file))].filter(
      Boolean,
    ).length;
  return releases.toSorted((a, b) => countMatches(a) - countMatches(b)).at(-1);
}

/** Better flags for a release whose name was guessed, if the live objects contradict the guess. The plan must have states. */
export function correctGuessedRelease(flags: ChartFlags, { unit, objects }: Plan): ChartFlags | undefined {
  const existing = objects.flatMap(({ states }) => states?.before ?? []);
  const names = existing.flatMap(({ object }) => stringAt(object, "metadata", "annotations", "meta.helm.sh/release-name") ?? []);
  if (names.length > 0) return names.includes(unit.name) ? undefined : { ...flags, release: names[0] };
  const isApplied = existing.every(({ managedFields }) =>
    managedFields.some(({ manager, operation }) => operation === "Apply" || manager === kubectlClientSide),
  );
  return isApplied && 2 * existing.length > objects.length && !flags.detectsTool ? { ...flags, detectsTool: true } : undefined;
}

/** A guessed release of which nothing exists may be installed under another name. */
export function noteMissingRelease(plan: Plan): readonly string[] {
  const objects = listSentObjects([plan]);
  if (objects.length === 0 || objects.some(({ live }) => live.state !== "absent")) return [];
  return [`no object of release ${plan.unit.name} is in the cluster; if it has another name, pass --release NAME`];
}
