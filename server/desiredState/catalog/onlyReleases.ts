/**
 * For a chart whose release the repository does not name, finds the release in the cluster, provided that there is
 * exactly one. Only the metadata of objects is listed, because Helm's own record of a release's chart is inside the
 * release Secret.
 *
 * Invariant: a release that may belong to another chart is never chosen, because the predicted upgrade would seem to
 * delete that release's objects.
 */

import path from "node:path";
import { listAt, stringAt } from "../../../shared/fieldpath/value.ts";
import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { chartLabelKey, type HelmRelease, parseChartLabel } from "../../../shared/manifest/helmMetadata.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { InstalledRelease } from "../../../shared/ownership/owners/installedReleases.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { findStats, isWithin, readTextWithin, toComparableText, type WorkspaceFiles } from "../../io/files/public.ts";
import type { ApplyUnit, ReleaseRequest } from "../deployers/applyUnit.ts";
import { createReleaseUnit, findChartFile, findChartFolder } from "../deployers/helm/discovery.ts";
import { findReleaseStorageNamespace } from "../deployers/registry.ts";
import type { UnitCatalog, UnitRenderContext } from "./model.ts";
import type { ChartClusterLookup } from "./renderings.ts";
import type { UnitFinder } from "./unitFinder.ts";

export interface OnlyReleaseFinder extends Pick<UnitCatalog, "findOnlyRelease"> {
  /**
   * For each chart that an open file belongs to, finds the chart's only release in the cluster and passes it to the
   * unit finder. Returns whether the set of releases changed.
   */
  discover(context: UnitRenderContext): Promise<boolean>;
  /** Makes the next discovery ask the cluster again. */
  forget(): void;
}

interface ChartDescription {
  readonly name: string;
  readonly dependencyNames: readonly string[];
  /**
   * Whether the chart's `_helpers.tpl` writes the `helm.sh/chart` label, so that any release of the chart would have
   * that label.
   */
  readonly hasLabel: boolean;
}

/** Limits the runs of Helm that compare a chart with releases that have no chart label. */
const maxTrialsPerChart = 8;
const maxTrialsPerDiscovery = 32;

/** Without a delay, each discovery would wait for a slow cluster again. */
const retryDelayMs = 30_000;

export function createOnlyReleaseFinder(
  files: WorkspaceFiles,
  finder: UnitFinder,
  render: UnitCatalog["render"],
  getChartTargets: () => ChartClusterLookup | undefined,
): OnlyReleaseFinder {
  const releasesByChart = new Map<string, Promise<HelmRelease | undefined>>();
  /** When to ask again for a chart whose cluster did not list its releases. */
  const retryTimesByChart = new Map<string, number>();
  /**
   * The results of `rendersRelease` by unit ID. They are never cleared, so that a chart stays matched to its release
   * after an edit that renames its objects.
   */
  const trialResults = new Map<string, boolean>();
  let trialCount = 0;
  let publishedIds = "";

  const toUnit = (request: ReleaseRequest): ApplyUnit =>
    createReleaseUnit(request, files.getWorkspaceScope().repositoryRoots);
  const findRoot = (file: string): string | undefined =>
    files.getWorkspaceScope().repositoryRoots.find((root) => isWithin(file, root));

  /** Undefined if Chart.yaml cannot be read. The folder's name is no substitute: it may be another chart's name. */
  async function describeChart({ chart, remote, name }: ReleaseRequest): Promise<ChartDescription | undefined> {
    const chartFile = findChartFile(chart);
    const root = findRoot(chartFile);
    if (remote !== undefined || chartFile === chart || root === undefined)
      return { name, dependencyNames: [], hasLabel: false };
    const readChartFile = async (file: string): Promise<string | undefined> =>
      toComparableText(await readTextWithin(file, root, maxFileBytes.chartDescription));
    const chartText = await readChartFile(chartFile);
    if (chartText === undefined) return undefined;
    const [metadata] = readDocumentsAsKubectl(chartText).documents;
    const helpers = await readChartFile(path.join(chart, "templates", "_helpers.tpl"));
    return {
      name: stringAt(metadata, "name") ?? name,
      dependencyNames: listAt(metadata, "dependencies").flatMap(
        (entry) => stringAt(entry, "alias") ?? stringAt(entry, "name") ?? [],
      ),
      // If `_helpers.tpl` cannot be read, assume that it writes the chart label. A release without the label may then
      // belong to another chart.
      hasLabel: helpers === undefined || helpers.includes(chartLabelKey),
    };
  }

  /**
   * Whether the chart, rendered under the release's name, produces that release's objects. Undefined if the chart fails
   * to render or the limit on trial renders is reached.
   */
  async function rendersRelease(
    request: ReleaseRequest,
    chartName: string,
    release: InstalledRelease,
    context: UnitRenderContext,
  ) {
    const unit = toUnit({ ...request, name: release.name, namespace: release.namespace, isOnlyInCluster: true });
    if (!trialResults.has(unit.id) && trialCount++ < maxTrialsPerDiscovery) {
      const { rendering } = await render(unit, { ...context, trace: "objects" });
      const renderedKeys = rendering.objects.map(({ value }) => readObjectKey(value));
      if (rendering.refusal === undefined)
        trialResults.set(unit.id, hasObjectsOfChart(release, chartName, renderedKeys));
    }
    return trialResults.get(unit.id);
  }

  /** Lists the releases that may be the chart's. Empty if there are too many to try, or a trial gives no result. */
  async function listCandidates(
    request: ReleaseRequest,
    chart: ChartDescription,
    releases: readonly InstalledRelease[],
    context: UnitRenderContext,
  ): Promise<readonly InstalledRelease[]> {
    const labelledReleases = releases.filter((release) => listChartNames(release).includes(chart.name));
    if (labelledReleases.length > 0) return labelledReleases;
    // The labels of its dependencies do not show that the chart itself writes one.
    const unlabelledReleases = releases.filter((release) =>
      release.chartLabels.length === 0
        ? !chart.hasLabel
        : listChartNames(release).every((name) => chart.dependencyNames.includes(name)),
    );
    if (unlabelledReleases.length > maxTrialsPerChart) return [];
    const results = await Promise.all(
      unlabelledReleases.map((release) => rendersRelease(request, chart.name, release, context)),
    );
    return results.includes(undefined) ? [] : unlabelledReleases.filter((_, index) => results[index]);
  }

  async function findOnlyRelease(
    request: ReleaseRequest,
    context: UnitRenderContext,
  ): Promise<HelmRelease | undefined> {
    const unit = toUnit(request);
    const chartTargets = getChartTargets();
    const releases = chartTargets === undefined ? [] : await chartTargets.listReleases(unit);
    if (releases === undefined) retryTimesByChart.set(request.chart, Date.now() + retryDelayMs);
    if (releases === undefined || releases.length === 0) return undefined;
    const chart = await describeChart(request);
    if (chart === undefined) return undefined;
    const [release, second] = await listCandidates(request, chart, releases, context);
    if (release === undefined || second !== undefined) return undefined;
    // If the release's objects also carry the label of another chart that is not a dependency of this chart, the
    // release belongs to a parent chart.
    if (listChartNames(release).some((name) => name !== chart.name && !chart.dependencyNames.includes(name)))
      return undefined;
    return (await isUpgradedByController(unit, release))
      ? undefined
      : { name: release.name, namespace: release.namespace };
  }

  /**
   * Whether Flux's helm-controller manages the release. It takes the chart and values from its HelmRelease, so a
   * prediction for the helm command would be wrong.
   */
  async function isUpgradedByController(unit: ApplyUnit, release: InstalledRelease): Promise<boolean> {
    const [key] = release.objects;
    const object =
      key && (await getChartTargets()?.readLookup(unit, release, { ...key, namespace: key.namespace ?? "" }));
    return object !== undefined && findReleaseStorageNamespace(object) !== undefined;
  }

  /**
   * Returns the top-level chart that contains `chart` in its `charts/` folder, or else `chart`. A subchart is deployed
   * with its parent.
   */
  async function findOutermostChart(chart: string): Promise<string> {
    const parent = path.dirname(path.dirname(chart));
    const mayBeSubchart = path.basename(path.dirname(chart)) === "charts" && findRoot(parent) !== undefined;
    return mayBeSubchart && (await findStats(findChartFile(parent))) !== undefined ? findOutermostChart(parent) : chart;
  }

  async function discoverRelease(chart: string, context: UnitRenderContext): Promise<readonly ReleaseRequest[]> {
    const request = { chart, name: path.basename(chart), namespace: undefined, values: [], flags: [] };
    if (Date.now() >= (retryTimesByChart.get(chart) ?? Number.POSITIVE_INFINITY)) {
      retryTimesByChart.delete(chart);
      releasesByChart.delete(chart);
    }
    const release = await getOrCompute(releasesByChart, chart, () => findOnlyRelease(request, context));
    return release === undefined ? [] : [{ ...request, ...release, isOnlyInCluster: true }];
  }

  return {
    findOnlyRelease,
    forget: () => releasesByChart.clear(),
    async discover(context) {
      trialCount = 0;
      const chartFolders = new Set(
        [...(context.open?.keys() ?? [])].flatMap((file) => findChartFolder(file, files) ?? []),
      );
      const outermostCharts = new Set(await Promise.all([...chartFolders].map(findOutermostChart)));
      const charts = [...outermostCharts].filter((chart) => !finder.hasDeclaredUnit(findChartFile(chart)));
      const releases = (await Promise.all(charts.map((chart) => discoverRelease(chart, context)))).flat();
      const ids = releases.map((release) => toUnit(release).id).join("\n");
      if (ids === publishedIds) return false;
      publishedIds = ids;
      finder.setDiscoveredReleases(releases);
      return true;
    },
  };
}

function listChartNames({ chartLabels }: InstalledRelease): readonly string[] {
  return chartLabels.map((label) => parseChartLabel(label).name ?? label);
}

/**
 * Whether a release without a `helm.sh/chart` label has the objects that the chart renders under that release's name.
 * Nearly every chart names an object after its release, so a match of such objects alone counts only if the release
 * name contains the chart name. If the release name equals the chart name, matching kinds are enough.
 */
function hasObjectsOfChart(
  { name, objects }: InstalledRelease,
  chartName: string,
  renderedKeys: InstalledRelease["objects"],
): boolean {
  const sharedKeys = objects.filter((key) =>
    renderedKeys.some((rendered) => rendered.kind === key.kind && rendered.name === key.name),
  );
  if (name === chartName)
    return sharedKeys.length > 0 || objects.every((key) => renderedKeys.some(({ kind }) => kind === key.kind));
  const isNamedAfterChart = `-${name}-`.includes(`-${chartName}-`);
  return 2 * sharedKeys.length >= objects.length && (isNamedAfterChart || sharedKeys.some((key) => key.name !== name));
}
