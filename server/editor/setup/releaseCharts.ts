/** Finds a release's chart by its name and version. A release does not record where its chart came from. */

import path from "node:path";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import {
  findStats,
  installedChartReference,
  isWithin,
  listFolderAndAncestors,
  readTextWithin,
} from "../../io/files/public.ts";
import { listChartFolders } from "../queries/releaseSources.ts";
import type { ReleaseDeployment } from "./deployments.ts";
import type { KnownRelease } from "./entries.ts";
import { findInHelmRepositories } from "./helmRepositories.ts";
import type { ChartName, ReleaseRecord, SetupScope } from "./model.ts";

export type ChartSource = Pick<KnownRelease, "chart" | "version">;

export interface WorkspaceChart extends ChartName {
  readonly folder: string;
}

const maxCharts = 200;

/** Finds the outermost chart that contains the open file. */
export async function findEnclosingChart(scope: SetupScope): Promise<WorkspaceChart | undefined> {
  const folders = listFolderAndAncestors(path.dirname(scope.path)).filter((folder) => isWithin(folder, scope.root));
  return (await readCharts(scope, folders)).at(-1);
}

/** What the workspace has or names wins over the release's own copy, since that is what the next upgrade will use. */
export function createChartFinder(
  scope: SetupScope,
  deployments: readonly ReleaseDeployment[],
): (record: ReleaseRecord) => Promise<ChartSource | undefined> {
  const references = [
    ...scope.context.sources.files
      .listReleasesOfConfig(scope.path)
      .flatMap(({ remote }) => (remote && "chart" in remote ? `${remote.repository}/${remote.chart}` : [])),
    ...deployments.flatMap(({ chart }) => ("reference" in chart ? chart.reference : [])),
  ];
  let chartsPromise: Promise<readonly WorkspaceChart[]> | undefined;
  return async ({ charts: [chart, otherChart], holdsWholeChart }) => {
    const { name, version } = chart ?? {};
    if (name === undefined || version === undefined || otherChart !== undefined) return undefined;
    chartsPromise ??= listNearestCharts(scope);
    const namesakes = (await chartsPromise).filter((candidate) => candidate.name === name);
    const local =
      namesakes.find((candidate) => candidate.version === version)?.folder ??
      (await findArchive(scope, `${name}-${version}.tgz`)) ??
      namesakes[0]?.folder;
    if (local !== undefined) return { chart: { path: local } };
    const named = references.find((candidate) => candidate.endsWith(`/${name}`));
    if (named === undefined && holdsWholeChart) return { chart: { reference: installedChartReference } };
    const reference = named ?? (await findInHelmRepositories(name, version));
    return reference === undefined ? undefined : { chart: { reference }, version };
  };
}

async function listNearestCharts(scope: SetupScope): Promise<readonly WorkspaceChart[]> {
  const measure = (folder: string): number => path.relative(scope.path, folder).split(path.sep).length;
  const folders = (await listChartFolders(scope.context, scope.root)).toSorted((a, b) => measure(a) - measure(b));
  return readCharts(scope, folders.slice(0, maxCharts));
}

async function readCharts({ root }: SetupScope, folders: readonly string[]): Promise<readonly WorkspaceChart[]> {
  const charts: WorkspaceChart[] = [];
  for (const folder of folders) {
    const read = await readTextWithin(path.join(folder, "Chart.yaml"), root, maxFileBytes.chartDescription);
    if (read.kind !== "text") continue;
    const [metadata] = readDocumentsAsKubectl(read.text).documents;
    charts.push({ folder, name: stringAt(metadata, "name"), version: stringAt(metadata, "version") });
  }
  return charts;
}

/** Looks on the disk, beside and above the open file, since Git often ignores what `helm pull` has left there. */
async function findArchive({ path: file, root }: SetupScope, name: string): Promise<string | undefined> {
  for (const folder of listFolderAndAncestors(path.dirname(file)).filter((candidate) => isWithin(candidate, root)))
    for (const subfolder of [".", "charts", "vendor"]) {
      const archive = path.join(folder, subfolder, path.basename(name));
      if ((await findStats(archive)) !== undefined) return archive;
    }
  return undefined;
}
