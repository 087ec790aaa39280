/** Finds the releases that the Helm command installs. No object declares them: they come from `.field-ownership.yaml` or from flags. */

import path from "node:path";
import { type ConfiguredRelease, listFolderAndAncestors, type WorkspaceFiles } from "../../../io/files/public.ts";
import { type ApplyUnit, getRepositoryRelativeName, locateFileStart, type ReleaseRequest } from "../applyUnit.ts";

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
export function createConfiguredUnit({ name, chart, remote, values, rules, text }: ConfiguredRelease, files: WorkspaceFiles): ApplyUnit {
  const release = { name, chart, values, flags: [], namespace: rules.namespace, rules };
  const { repositoryRoots } = files.getWorkspaceScope();
  if (remote === undefined) return createReleaseUnit(release, repositoryRoots);
  const { range, ...source } = remote;
  const declaredAt = { file: rules.file, range, text };
  return createReleaseUnit({ ...release, remote: { source: { kind: "chart", ...source }, declaredAt } }, repositoryRoots);
}

/** Returns an "unavailable" unit for a file of a chart that has no known release. Empty if the file is not part of a chart. */
export function findChartWithoutRelease(file: string, files: WorkspaceFiles): readonly ApplyUnit[] {
  const { kind } = files.getRole(file);
  if (kind !== "chart" && kind !== "values" && kind !== "template") return [];
  const chart = path.dirname(
    (kind === "template" && listFolderAndAncestors(file).find((folder) => path.basename(folder) === "templates")) || file,
  );
  const name = getRepositoryRelativeName(chart, files.getWorkspaceScope().repositoryRoots);
  const source = {
    kind: "unavailable",
    cause: "unknown-applier",
    reason: "no release of this chart is known",
    nextStep: "Check it with --helm, or name its release in .field-ownership.yaml",
  } as const;
  return [{ id: `helm:${name}`, name, tool: "helm", source, declaredAt: locateFileStart(path.join(chart, "Chart.yaml")) }];
}
