/** Finds the workspace's source of a release that the helm command deploys. No object in the cluster names it. */

import path from "node:path";
import type { OriginSource } from "../../../shared/ownership/model/origin.ts";
import type { QueryContext } from "../../applyPlan/queries/public.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { type ApplyUnit, createReleaseUnit } from "../../desiredState/deployers/public.ts";
import { isWithin, projectConfigName } from "../../io/files/public.ts";

/** Each costs a run of Helm. */
const maxCharts = 4;

/** `chartName` is that of the live object's chart label. Open files come first, since they are rendered already. */
export async function renderWorkspaceRelease(
  context: QueryContext,
  source: OriginSource,
  chartName: string | undefined,
): Promise<readonly RenderedUnit[]> {
  const { builds, sources } = context;
  const { renderings } = sources.options;
  const isWanted = ({ release }: RenderedUnit): boolean =>
    release?.name === source.name && release.namespace === source.namespace;
  const openBuilds = sources.openFiles.listAll().flatMap((file) => builds.listAllBuilds(file));
  if (openBuilds.some(isWanted) || renderings === undefined) return openBuilds.filter(isWanted);
  const configuredUnits = listConfiguredUnits(context, source);
  const units = configuredUnits.length > 0 ? configuredUnits : await findOnlyReleases(context, source, chartName);
  const rendered = await Promise.all(
    units.slice(0, maxCharts).map((unit) => renderings.render(unit, { trace: "fields" })),
  );
  return rendered.filter(isWanted);
}

function listConfiguredUnits(
  { sources: { files, options } }: QueryContext,
  { name }: OriginSource,
): readonly ApplyUnit[] {
  const units = files
    .getWorkspaceScope()
    .repositoryRoots.flatMap((root) => files.listReleasesOfConfig(path.join(root, projectConfigName)))
    .filter((release) => release.name === name)
    .flatMap(({ anchor }) => options.renderings?.findAllUnitsUsing(anchor) ?? [])
    .filter(({ source }) => source.kind === "chart" && source.release.name === name);
  return [...new Map(units.map((unit) => [unit.id, unit])).values()];
}

/** Tries the charts in folders that are named like the chart or the release. */
async function findOnlyReleases(
  context: QueryContext,
  { name, namespace }: OriginSource,
  chartName: string | undefined,
): Promise<readonly ApplyUnit[]> {
  const { files, options } = context.sources;
  const { repositoryRoots } = files.getWorkspaceScope();
  const units: ApplyUnit[] = [];
  for (const root of repositoryRoots) {
    const charts = (await listChartFolders(context, root)).filter((chart) =>
      [name, chartName].includes(path.basename(chart)),
    );
    for (const chart of charts.slice(0, maxCharts)) {
      const request = { chart, name: path.basename(chart), namespace: undefined, values: [], flags: [] };
      const release = await options.renderings?.findOnlyRelease(request, {});
      if (release?.name === name && release.namespace === namespace)
        units.push(createReleaseUnit({ ...request, ...release, isOnlyInCluster: true }, repositoryRoots));
    }
  }
  return units;
}

export async function listChartFolders({ sources }: QueryContext, root: string): Promise<readonly string[]> {
  const repository = await sources.files.index.getRepository(path.join(root, projectConfigName));
  return (await repository.listFiles())
    .filter((file) => path.posix.basename(file) === "Chart.yaml")
    .map((file) => path.dirname(path.join(repository.top, file)))
    .filter((folder) => isWithin(folder, root));
}
