/** Finds the place in the user's files where an override of a chart's value belongs. */
import path from "node:path";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isList, isMap, listAt, stringAt, textsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../shared/manifest/documents.ts";
import { getValue, type Keys, readSection } from "../../../shared/manifest/setValue.ts";
import type { YamlNode } from "../../../shared/yaml/node.ts";
import type { Release, ValuesSource } from "../../render/helm/release.ts";
import { locateValue } from "../../render/locatedValues.ts";
import type { RenderedObject } from "../../render/model.ts";
import type { Build } from "../builds.ts";

/** Where a release's values are written: a file, a document in it, and the keys within that. */
export interface ValuesLocation {
  readonly file: string;
  readonly offset: number;
  readonly keys: Keys;
}

/** Like `findReleaseValues`, for the entry of a kustomization's `helmCharts` that renders an object. */
export function findChartEntryValues({ rendering: { files } }: Build, { chartEntry }: RenderedObject): ValuesLocation | undefined {
  if (chartEntry === undefined || chartEntry.isFetched) return undefined;
  const { file, value: entry } = chartEntry;
  const locateFile = (name: string): ValuesLocation | undefined => locateValues(path.resolve(path.dirname(file), name), files);
  const additional = textsAt(entry, "additionalValuesFiles").at(-1);
  if (additional !== undefined) return locateFile(additional);
  const named = locateFile(stringAt(entry, "valuesFile") ?? "");
  // A values file beside a Chart.yaml came with the chart, and the next pull replaces it.
  const main = named && files.has(path.join(path.dirname(named.file), "Chart.yaml")) ? undefined : named;
  const [inline, mode] = [valueAt(entry, "valuesInline"), stringAt(entry, "valuesMerge")];
  const hasInline = isMap(inline) && inline.size > 0;
  // With `merge`, inline values lose against the values file and the chart's defaults.
  if (mode === "merge" || (main !== undefined && !hasInline)) return main;
  // With `replace`, the first inline value would switch the values file off.
  if (mode === "replace" && !hasInline && stringAt(entry, "valuesFile")) return undefined;
  for (const { start, text } of splitDocuments(files.get(file) ?? "")) {
    const index = listAt(readSection(text, 0)?.value, "helmCharts").findIndex((other) => equalValues(other, entry));
    if (index >= 0) return { file, offset: start, keys: ["helmCharts", index, "valuesInline"] };
  }
  return undefined;
}

/** The user's values with the highest precedence, or the place for them if the release has none yet. */
export function findReleaseValues(build: Build, release: Release): ValuesLocation | undefined {
  const { files } = build.rendering;
  const locate = (values: ValuesSource): ValuesLocation | undefined => locateValues(values, files);
  const own = release.values.map(locate).findLast((location) => location !== undefined);
  if (own !== undefined || release.deployer !== undefined) return own ?? locateInDeployer(build);
  return release.remote === undefined ? locate(path.join(release.chart, "values.yaml")) : undefined;
}

function locateValues(values: ValuesSource, files: ReadonlyMap<string, string>): ValuesLocation | undefined {
  if (typeof values === "string") return files.has(values) ? { file: values, offset: files.get(values)?.length ?? 0, keys: [] } : undefined;
  if (!("part" in values)) return undefined;
  const { file, value: range } = locateValue(values.part);
  const section = readSection(files.get(file) ?? "", range.start);
  if (section?.root === undefined) return undefined;
  const keys = findKeys(section.root, range.start - section.start);
  const written = getValue(section.value, keys);
  const map = typeof written === "string" ? readSection(written, written.length)?.value : written;
  // Parameters and patches become inline values too, but are written in another shape.
  const isValues = isMap(map) && [...map.keys()].every((key) => valueAt(values.part.value, key) !== undefined);
  return isValues ? { file, offset: section.start, keys } : undefined;
}

/** The keys of the map that starts at an offset, or of the scalar around it. */
function findKeys(node: YamlNode, offset: number): Keys {
  if (!("entries" in node) || node.start >= offset) return [];
  const index = node.entries.findLastIndex(({ value }) => value.start <= offset && offset <= value.end);
  const entry = node.entries[index];
  return entry === undefined ? [] : [node.kind === "map" ? (entry.name ?? "") : index, ...findKeys(entry.value, offset)];
}

function locateInDeployer({ unit: { declaredAt }, rendering }: Build): ValuesLocation | undefined {
  const section = readSection(rendering.files.get(declaredAt.file) ?? "", declaredAt.range.start);
  const keys = section && findValuesKeys(section.value);
  return section && keys && { file: declaredAt.file, offset: section.start, keys };
}

/** Not for an ApplicationSet, whose template serves other Applications too. */
function findValuesKeys(deployer: Value): Keys | undefined {
  const kind = stringAt(deployer, "kind");
  if (kind !== "Application") return kind === "HelmRelease" ? ["spec", "values"] : undefined;
  const sources = valueAt(deployer, "spec", "sources");
  const rendered = isList(sources)
    ? sources.flatMap((source, index) => (valueAt(source, "chart") || valueAt(source, "path") ? [["spec", "sources", index]] : []))
    : [["spec", "source"]];
  const [source] = rendered;
  if (source === undefined || rendered.length > 1) return undefined;
  // Argo CD ignores `values` once there is a `valuesObject`.
  const isSet = (key: string): boolean => Boolean(getValue(deployer, [...source, "helm", key]));
  return [...source, "helm", isSet("values") && !isSet("valuesObject") ? "values" : "valuesObject"];
}
