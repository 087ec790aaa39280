/** Finds the lines that name a unit's charts. A deletion that no value causes is shown at one of them. */
import path from "node:path";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { RenderedUnit } from "../catalog/renderings.ts";
import type { SourceLocation } from "../deployers/applyUnit.ts";
import { fieldAt, itemsAt, parseIfValid } from "../deployers/locatedFields.ts";
import type { Release } from "../render/helm/release.ts";
import { type LocatedValue, locateValue } from "../render/locatedValues.ts";
import type { Rendering } from "../render/model.ts";
import { followEdit } from "../render/typing.ts";

/** A dependency of an umbrella chart, or an entry of a kustomization's `helmCharts`. */
export interface IncludedChart extends SourceLocation {
  /** The chart's name as its templates see it: the alias, if it has one. */
  readonly name: string;
  readonly releaseName: string | undefined;
  /** True if the unit has no other source of objects. */
  readonly isOnlySource: boolean;
}

/** The version or chart line of a fetched chart, or the name in the Chart.yaml of a local one. */
export function locateChartLine({ chart, remote }: Release, files: Rendering["files"]): SourceLocation | undefined {
  if (remote !== undefined) {
    const { file, range, text } = remote.declaredAt;
    return { file, range: followEdit(range, text, files.get(file) ?? text) };
  }
  const name = fieldAt(parseFile(files, path.join(chart, "Chart.yaml")), "name");
  return name && toLocation(name);
}

export function listIncludedCharts({ release, rendering }: RenderedUnit): readonly IncludedChart[] {
  const { files, objects } = rendering;
  if (release === undefined) {
    return [...new Set(objects.flatMap(({ chartEntry }) => (chartEntry === undefined || chartEntry.isFetched ? [] : chartEntry.file)))]
      .flatMap((file) => itemsAt(parseFile(files, file), "helmCharts"))
      .map((entry) => toIncludedChart(entry, false));
  }
  if (release.remote !== undefined) return [];
  const entries = ["Chart.yaml", "requirements.yaml"].flatMap((name) =>
    itemsAt(parseFile(files, path.join(release.chart, name)), "dependencies"),
  );
  const templates = path.join(release.chart, "templates") + path.sep;
  const hasOwnObjects = [...files.keys()].some((file) => file.startsWith(templates) && /\.ya?ml$/.test(file));
  return entries.map((entry) => toIncludedChart(entry, entries.length === 1 && !hasOwnObjects));
}

/** The chart that rendered a live object, going by Helm's customary labels; undefined if they fit none or several. */
export function findRenderingChart(charts: readonly IncludedChart[], live: Value): IncludedChart | undefined {
  const getLabel = (name: string): string | undefined => stringAt(live, "metadata", "labels", name);
  const label = getLabel("helm.sh/chart") ?? getLabel("chart");
  const isLabelled = ({ name }: IncludedChart): boolean =>
    label === undefined
      ? getLabel("app.kubernetes.io/name") === name
      : label.startsWith(name) && /^-v?\d+\./.test(label.slice(name.length));
  const named = charts.filter((chart) => chart.isOnlySource || isLabelled(chart));
  const [chart, other] =
    named.length > 1 ? named.filter(({ releaseName }) => releaseName === getLabel("app.kubernetes.io/instance")) : named;
  return other === undefined ? chart : undefined;
}

function toIncludedChart(entry: LocatedValue, isOnlySource: boolean): IncludedChart {
  return {
    ...toLocation(fieldAt(entry, "version") ?? fieldAt(entry, "name") ?? entry),
    name: stringAt(entry.value, "alias") ?? stringAt(entry.value, "name") ?? "",
    releaseName: stringAt(entry.value, "releaseName"),
    isOnlySource,
  };
}

function toLocation(part: LocatedValue): SourceLocation {
  const { file, key, value } = locateValue(part);
  return { file, range: key ?? value };
}

function parseFile(files: Rendering["files"], file: string): LocatedValue | undefined {
  return parseIfValid(file, files.get(file) ?? "")[0];
}
