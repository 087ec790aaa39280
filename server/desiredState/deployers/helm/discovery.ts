/**
 * Finds the releases that the Helm command installs. No object declares them: they come from `.field-ownership.yaml`,
 * flags or the cluster.
 */

import path from "node:path";
import type { HelmRelease } from "../../../../shared/manifest/helmMetadata.ts";
import {
  type ConfiguredRelease,
  isChartRole,
  listFolderAndAncestors,
  type WorkspaceFiles,
} from "../../../io/files/public.ts";
import {
  type ApplyUnit,
  findReleasePlace,
  getRepositoryRelativeName,
  locateFileStart,
  type ReleaseRequest,
} from "../applyUnit.ts";
import { readConfiguredOptions } from "./configuredFlags.ts";

/** Creates the apply unit for `helm upgrade --install` of a release. */
export function createReleaseUnit(release: ReleaseRequest, repositoryRoots: readonly string[]): ApplyUnit {
  const { name, namespace, chart, remote, rules } = release;
  const { file, range } = remote?.declaredAt ?? locateFileStart(findChartFile(chart));
  const id = ["helm", getRepositoryRelativeName(path.dirname(file), repositoryRoots), rules?.context, namespace, name]
    .filter(Boolean)
    .join(":");
  return { id, name, tool: "helm", source: { kind: "chart", release }, declaredAt: { file, range } };
}

/** Returns the file that represents a local chart: its Chart.yaml, or its archive. */
export function findChartFile(chart: string): string {
  return chart.endsWith(".tgz") ? chart : path.join(chart, "Chart.yaml");
}

/** Creates the unit of the release that an entry of `.field-ownership.yaml` describes. */
export function createConfiguredUnit(entry: ConfiguredRelease, files: WorkspaceFiles): ApplyUnit {
  const { name, chart, remote, rules, text } = entry;
  const release = { name, chart, ...readConfiguredOptions(entry), namespace: rules.namespace, rules };
  const { repositoryRoots } = files.getWorkspaceScope();
  const locate = (one: ConfiguredRelease) => ({
    name: one.name,
    namespace: one.rules.namespace,
    context: one.rules.context,
  });
  const place = findReleasePlace(locate(entry), files.listReleasesOfConfig(rules.file).map(locate));
  if (remote === undefined) return { ...createReleaseUnit(release, repositoryRoots), place };
  const { range, ...reference } = remote;
  const source =
    "isInstalled" in reference ? ({ kind: "installed" } as const) : ({ kind: "chart", ...reference } as const);
  const declaredAt = { file: rules.file, range, text };
  return { ...createReleaseUnit({ ...release, remote: { source, declaredAt } }, repositoryRoots), place };
}

/** Tells the user which release was chosen for a chart without being named. */
export function describeOnlyRelease({ name, namespace }: HelmRelease): string {
  return `checked against release ${name} in namespace ${namespace}, the only one of this chart in the cluster`;
}

/** Returns the folder of the chart whose Chart.yaml, values file or template this is. */
export function findChartFolder(file: string, files: WorkspaceFiles): string | undefined {
  const role = files.getRole(file);
  if (!isChartRole(role)) return undefined;
  return path.dirname(
    (role.kind === "template" &&
      listFolderAndAncestors(file).find((folder) => path.basename(folder) === "templates")) ||
      file,
  );
}

/**
 * Returns an "unavailable" unit for a file of a chart that has no known release. Empty if the file is not part of a
 * chart.
 */
export function findChartWithoutRelease(file: string, files: WorkspaceFiles): readonly ApplyUnit[] {
  const chart = findChartFolder(file, files);
  if (chart === undefined) return [];
  const name = getRepositoryRelativeName(chart, files.getWorkspaceScope().repositoryRoots);
  const source = {
    kind: "unavailable",
    cause: "unknown-applier",
    reason: "no release of this chart is known",
    nextStep: { text: "Check it with --helm, or name its release in .field-ownership.yaml", flag: "helm" },
  } as const;
  return [
    { id: `helm:${name}`, name, tool: "helm", source, declaredAt: locateFileStart(path.join(chart, "Chart.yaml")) },
  ];
}
