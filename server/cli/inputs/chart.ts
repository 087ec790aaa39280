/**
 * Resolves the Helm release for `--helm`. Whatever the flags do not specify is taken from `.field-ownership.yaml` and
 * the live objects.
 */

import path from "node:path";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { HelmRelease } from "../../../shared/manifest/helmMetadata.ts";
import { hideLogin } from "../../../shared/masking/commandValues.ts";
import { kubectlClientSideManager } from "../../../shared/ownership/owners/managerTable.ts";
import { listSentObjects } from "../../applyPlan/plan/public.ts";
import type { InputFileText, OwnershipService, Plan } from "../../applyPlan/types/public.ts";
import {
  type ApplyUnit,
  createReleaseUnit,
  findChartFile,
  type ReleaseRequest,
  readConfiguredOptions,
} from "../../desiredState/deployers/public.ts";
import type { Release } from "../../desiredState/render/public.ts";
import { type ConfiguredRelease, createProjectConfigs, parseChartReference } from "../../io/files/public.ts";
import type { ChartFlags, CheckOptions } from "../flags/arguments.ts";
import type { CheckInputs, CliEnvironment } from "../model.ts";
import { readInputs } from "./inputs.ts";
import { createAddressReader } from "./remoteFiles.ts";
import { findRepositoryRoots } from "./workspaceOptions.ts";

export async function resolveReleaseFromFlags(
  flags: ChartFlags,
  options: CheckOptions,
  environment: CliEnvironment,
): Promise<CheckInputs> {
  const { cwd } = environment;
  const isCommand = options.deployCommand !== undefined;
  // A file is read once, and in Helm its last mention decides which values it overrides.
  const valuesNames = flags.values.filter((name, index) => flags.values.lastIndexOf(name) === index);
  const { inputs, ...failures } = await readInputs(valuesNames, {
    ...environment,
    readAddress: createAddressReader(options, environment),
  });
  if (failures.problems.length > 0) return { inputs: [], ...failures };
  const chart = resolveChart(flags, inputs, cwd);
  // Helm itself ignores the version of a local chart.
  if (chart.remote === undefined && flags.version !== undefined && !isCommand)
    return {
      inputs: [],
      problems: [`--chart-version is for a chart in a repository, and ${flags.folder} is a local one`],
    };

  const valuesFiles = inputs.map(({ name, path: file = name }) => file);
  const entryFile = path.resolve(cwd, chart.remote?.declaredAt.file ?? findChartFile(chart.chart));
  const roots = findRepositoryRoots([entryFile], cwd);
  const projectConfigs = createProjectConfigs(
    () => undefined,
    () => roots,
  );
  await projectConfigs.refresh([path.dirname(entryFile)], undefined);
  // If `--release` is given, ignore configured releases with other names: their values do not apply.
  const matchingReleases = projectConfigs
    .listConfiguredReleases(entryFile)
    .filter(({ name }) => name === (flags.release ?? name));
  const configuredRelease = chooseConfiguredRelease(matchingReleases, valuesFiles, options);
  // Use a configured release's own namespace, so that its unit ID stays the same. The namespace for rendering is
  // resolved later, where the flag takes precedence.
  const namespace =
    configuredRelease === undefined || isCommand ? options.namespace : configuredRelease.rules.namespace;
  const name = flags.release ?? configuredRelease?.name;
  const { fileValuePaths: paths, ...releaseOptions } = flags.options;
  const fileValues =
    paths.length === 0 ? [] : [{ unknown: "values from --set-file", paths, nextStep: "Pass them with --set-literal" }];
  // An entry's flags belong to its values files. Given files replace both, and a given flag overrides the entry's.
  const configured =
    configuredRelease === undefined || valuesFiles.length > 0 || isCommand
      ? { values: valuesFiles, flags: [] }
      : readConfiguredOptions(configuredRelease);
  const release: ReleaseRequest = {
    ...chart,
    ...configured,
    ...releaseOptions,
    name: name ?? chart.name,
    namespace,
    values: [...configured.values, ...fileValues],
    flags: [...configured.flags, ...flags.passed],
    postRenderer: flags.postRenderer === undefined ? null : path.resolve(cwd, flags.postRenderer),
    workingFolder: cwd,
    ...(options.deployCommand?.action === "install" && { operation: "install" }),
    ...(configuredRelease && { rules: configuredRelease.rules }),
    ...(flags.valuesPolicy && { valuesPolicy: flags.valuesPolicy }),
  };
  const unit = createReleaseUnit(release, roots);
  return {
    inputs,
    problems: [],
    unit: flags.detectsTool ? { ...unit, tool: "kubectl" } : unit,
    remoteChart: chart.remote?.source.kind === "installed" ? undefined : chart.remote?.source,
    isReleaseGuessed: name === undefined,
  };
}

/** Resolves the `--helm` argument to a local or remote chart. The returned `name` is a guess at the release name. */
function resolveChart(
  { folder, allowsPrerelease, version = allowsPrerelease ? ">0.0.0-0" : undefined }: ChartFlags,
  valuesInputs: readonly InputFileText[],
  cwd: string,
): Pick<Release, "chart" | "remote" | "name"> {
  const reference = parseChartReference(folder, cwd);
  const chart = path.resolve(cwd, folder);
  if (reference === undefined)
    return { chart, name: path.basename(chart).replace(/(?:-v?\d+\.\d+\.\d[\w.+-]{0,99})?\.tgz$/, "") };
  // No file declares a remote chart given by flag, so its findings are shown at the top of the last values file, where
  // its values can be overridden.
  const { name = hideLogin(folder), path: file = name, text = "" } = valuesInputs.at(-1) ?? {};
  const source = { kind: "chart", ...reference, ...(version !== undefined && { version }) } as const;
  return {
    chart: "",
    name: reference.chart,
    remote: { source, declaredAt: { file, text, range: { start: 0, end: 0 } } },
  };
}

/** Picks the configured release that best matches the namespace, context and values flags. The last one wins a tie. */
function chooseConfiguredRelease(
  releases: readonly ConfiguredRelease[],
  valuesFiles: readonly string[],
  { namespace, context }: CheckOptions,
): ConfiguredRelease | undefined {
  const countMatches = ({ rules, values: configuredValues }: ConfiguredRelease): number =>
    [
      namespace && rules.namespace === namespace,
      context && rules.context === context,
      ...valuesFiles.map((file) => configuredValues.includes(file)),
    ].filter(Boolean).length;
  return releases.toSorted((a, b) => countMatches(a) - countMatches(b)).at(-1);
}

/**
 * Returns corrected flags if the live objects contradict a guessed release name or tool. The plan must include object
 * states.
 */
export function correctGuessedRelease(flags: ChartFlags, { unit, objects }: Plan): ChartFlags | undefined {
  const liveObjects = objects.flatMap(({ states }) => states?.before ?? []);
  const releaseNames = liveObjects.flatMap(
    ({ object }) => stringAt(object, "metadata", "annotations", "meta.helm.sh/release-name") ?? [],
  );
  if (releaseNames.length > 0)
    return releaseNames.includes(unit.name) ? undefined : { ...flags, release: releaseNames[0] };
  const areAllApplied = liveObjects.every(({ managedFields }) =>
    managedFields.some(({ manager, operation }) => operation === "Apply" || manager === kubectlClientSideManager),
  );
  return areAllApplied && 2 * liveObjects.length > objects.length && !flags.detectsTool
    ? { ...flags, detectsTool: true }
    : undefined;
}

/**
 * Looks for the right Helm release when the guessed release has no namespaced object in the cluster. Returns the
 * chart's release if the cluster has exactly one and it differs from the guess. The plan must include object states.
 */
export async function findOtherOnlyRelease(
  service: OwnershipService,
  unit: ApplyUnit,
  plan: Plan,
): Promise<HelmRelease | undefined> {
  const liveObjects = plan.objects.flatMap(({ states }) => states?.before ?? []);
  if (liveObjects.some(({ object }) => stringAt(object, "metadata", "namespace") !== undefined)) return undefined;
  const release = await service.findOnlyRelease(unit);
  const isGuessedRelease =
    release?.name === unit.name &&
    plan.objects.some(({ readableRelease }) => readableRelease?.namespace === release.namespace);
  return isGuessedRelease ? undefined : release;
}

/**
 * Returns a hint to pass `--release` if no object of a guessed release is in the cluster, since it may be installed
 * under another name.
 */
export function hintIfReleaseNotInCluster(plan: Plan): readonly string[] {
  const objects = listSentObjects([plan]);
  if (objects.length === 0 || objects.some(({ live }) => live.state !== "absent")) return [];
  return [`no object of release ${plan.unit.name} is in the cluster; if it has another name, pass --release NAME`];
}
