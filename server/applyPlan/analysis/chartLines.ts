/**
 * Finds the source lines that name a unit's charts. A deletion that cannot be traced to a Helm value is reported on one
 * of these lines.
 */
import path from "node:path";
import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { readChartLabel } from "../../../shared/manifest/helmMetadata.ts";
import type { RenderedUnit } from "../../desiredState/catalog/public.ts";
import { fieldAt, itemsAt, type SourceLocation } from "../../desiredState/deployers/public.ts";
import {
  type LocatedValue,
  locateValue,
  mapRangeThroughEdit,
  parseDocumentsIfValid,
  type Release,
  type Rendering,
  type ValueLocation,
} from "../../desiredState/render/public.ts";

/** A dependency of an umbrella chart, or an entry of a kustomization's `helmCharts`. */
export interface IncludedChart extends SourceLocation {
  /** The chart's name as its templates see it: the alias, if it has one. */
  readonly name: string;
  readonly releaseName: string | undefined;
  /** True if the unit has no other source of objects. */
  readonly isOnlyObjectSource: boolean;
}

/** The version or chart line of a fetched chart, or the name in the Chart.yaml of a local one. */
export function locateChartLine(release: Release, files: Rendering["files"]): SourceLocation | undefined {
  const { chart, remote, entry, upgradeFlags } = release;
  if (upgradeFlags?.uninstalls) return entry;
  if (remote !== undefined) {
    const { file, range, text } = remote.declaredAt;
    return { file, range: mapRangeThroughEdit(range, text, files.get(file) ?? text) };
  }
  const nameField = fieldAt(parseFile(files, path.join(chart, "Chart.yaml")), "name");
  return nameField && toSourceLocation(locateValue(nameField));
}

export function listIncludedCharts({ release, rendering }: RenderedUnit): readonly IncludedChart[] {
  const { files, objects } = rendering;
  if (release === undefined) {
    const kustomizationFiles = new Set<string>();
    for (const { chartEntry } of objects)
      if (chartEntry !== undefined && !chartEntry.isFetched) kustomizationFiles.add(chartEntry.file);
    return [...kustomizationFiles]
      .flatMap((file) => itemsAt(parseFile(files, file), "helmCharts"))
      .map((entry) => toIncludedChart(entry, false));
  }
  if (release.remote !== undefined) return [];
  const dependencies = ["Chart.yaml", "requirements.yaml"].flatMap((name) =>
    itemsAt(parseFile(files, path.join(release.chart, name)), "dependencies"),
  );
  const templatesFolder = path.join(release.chart, "templates") + path.sep;
  const hasOwnObjects = [...files.keys()].some((file) => file.startsWith(templatesFolder) && /\.ya?ml$/.test(file));
  return dependencies.map((entry) => toIncludedChart(entry, dependencies.length === 1 && !hasOwnObjects));
}

/**
 * Finds the chart that rendered a live object from Helm's standard labels; undefined if they match no chart or several.
 */
export function findChartOfLiveObject(charts: readonly IncludedChart[], liveObject: Value): IncludedChart | undefined {
  const getLabel = (name: string): string | undefined => stringAt(liveObject, "metadata", "labels", name);
  const chartLabel = readChartLabel(liveObject);
  const matchesLabels = ({ name }: IncludedChart): boolean =>
    chartLabel === undefined
      ? getLabel("app.kubernetes.io/name") === name
      : chartLabel.startsWith(name) && /^-v?\d+\./.test(chartLabel.slice(name.length));
  const matchingCharts = charts.filter((chart) => chart.isOnlyObjectSource || matchesLabels(chart));
  const [chart, secondChart] =
    matchingCharts.length > 1
      ? matchingCharts.filter(({ releaseName }) => releaseName === getLabel("app.kubernetes.io/instance"))
      : matchingCharts;
  return secondChart === undefined ? chart : undefined;
}

function toIncludedChart(entry: LocatedValue, isOnlySource: boolean): IncludedChart {
  return {
    ...toSourceLocation(locateValue(fieldAt(entry, "version") ?? fieldAt(entry, "name") ?? entry)),
    name: stringAt(entry.value, "alias") ?? stringAt(entry.value, "name") ?? "",
    releaseName: stringAt(entry.value, "releaseName"),
    isOnlyObjectSource: isOnlySource,
  };
}

export function toSourceLocation({ file, key, value }: ValueLocation): SourceLocation {
  return { file, range: key ?? value };
}

function parseFile(files: Rendering["files"], file: string): LocatedValue | undefined {
  return parseDocumentsIfValid(file, files.get(file) ?? "")[0];
}
