/** Renders `helmCharts` with our own Helm renderer; kustomize gets only the objects. Counterpart in Go: `HelmChartInflationGenerator`. */
import path from "node:path";
import { isMap, stringAt, textsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { pathExists } from "../../files/repository.ts";
import type { Release, ValuesSource } from "../helm/release.ts";
import type { ChartOptions } from "../helm/renderer.ts";
import { assembleMap, getFields, type LocatedValue, listItems, locateValue } from "../locatedValues.ts";
import type { RenderedObject, Rendering } from "../model.ts";
import { refuseAt, throwRefusal } from "../refusals.ts";
import type { Renderer } from "../renderer.ts";
import { readVersionField } from "../versionFields.ts";
import { createGeneratedFile, type GeneratedFile } from "./generatedFile.ts";
import type { BuildOverrides } from "./layerModel.ts";
import { relocatePulledChart } from "./pulledChart.ts";

/** One entry of `helmCharts`. */
export interface ChartEntry {
  readonly entry: LocatedValue;
  /** The text of its kustomization. */
  readonly text: string;
  /** The folder that holds local charts. */
  readonly chartHome: string;
  /** The repository or checkout that it lies in. */
  readonly top: string;
  /** The namespace of its kustomization, or of the nearest one above that has any. */
  readonly namespace: string | undefined;
  /** Returns the path of a values file, after checking that kustomize may read it. */
  locate(name: LocatedValue): Promise<string>;
}

export interface ChartInflater {
  /** Throws `Refused`. */
  inflate(entry: ChartEntry): Promise<GeneratedFile>;
  /** Maps the built objects back to the charts' files, and adds what the charts left out. */
  restore(rendering: Rendering): Rendering;
}

/** Since kustomize 5.8, `namespace` leaves objects with this annotation alone. */
const generatedAnnotation = "internal.config.kubernetes.io/helm-generated";
const maxCharts = 100;

export function createChartInflater(
  helm: Renderer<Release, ChartOptions>,
  options: ChartOptions & { readonly overrides?: BuildOverrides },
): ChartInflater {
  const { overrides, ...helmOptions } = options;
  const charts: InflatedChart[] = [];
  let count = 0;
  return {
    async inflate(chart) {
      const { entry, top } = chart;
      if (overrides !== undefined && !overrides.inflatesCharts)
        refuseAt(entry, "its deployer does not support helmCharts", "Deploy the chart as a release of its own", "helm");
      if (++count > maxCharts) refuseAt(entry, `it has more than ${maxCharts} helmCharts`, "Check its bases one by one", "tooLarge");
      const release = await toRelease(chart, overrides);
      const rendering = await helm.render(release, { ...helmOptions, top });
      if (rendering.refusal !== undefined) throwRefusal(rendering.refusal);
      const isSkipped = ({ value }: RenderedObject): boolean =>
        valueAt(entry.value, "skipTests") === true && /\btest\b/.test(stringAt(value, "metadata", "annotations", "helm.sh/hook") ?? "");
      const chartEntry = { file: entry.text.file, value: entry.value };
      const objects = rendering.objects
        .filter((one) => !isSkipped(one))
        .map((one) => ({ ...relocatePulledChart(one, release, entry), chartEntry, value: markGenerated(one.value, true) }));
      const line = entry.text.lines().positionAt(locateValue(entry).value.start);
      const generated = createGeneratedFile(`${entry.text.file}:${line.line + 1}:${line.column + 1}`, objects);
      charts.push({ rendering, generated });
      return generated;
    },
    restore: (built) => charts.reduce(restoreChart, built),
  };
}

interface InflatedChart {
  readonly rendering: Rendering;
  readonly generated: GeneratedFile;
}

function restoreChart(built: Rendering, { rendering: { files, leftOut, errors, notes }, generated }: InflatedChart): Rendering {
  return {
    ...built,
    objects: built.objects.map((one) => generated.restore({ ...one, value: markGenerated(one.value, false) })),
    files: new Map([...built.files, ...files].filter(([file]) => file !== generated.file)),
    ...(leftOut && { leftOut: [...(built.leftOut ?? []), ...leftOut] }),
    ...(errors && { errors: [...(built.errors ?? []), ...errors] }),
    ...(notes && { notes: [...(built.notes ?? []), ...notes] }),
  };
}

/** `overrides`: those of the deployer, which runs hooks itself. */
async function toRelease(chart: ChartEntry, overrides: BuildOverrides | undefined): Promise<Release> {
  const { value } = chart.entry;
  const [kubeVersion, apiVersions] = [stringAt(value, "kubeVersion"), textsAt(value, "apiVersions")];
  const name = stringAt(value, "releaseName") || stringAt(value, "nameTemplate") || "release-name";
  if (name.includes("{{") || valueAt(value, "devel") === true)
    refuseAt(chart.entry, "nameTemplate and devel are not modelled", "Set releaseName and version", "helm");
  return {
    ...(await locateChart(chart)),
    name,
    namespace: stringAt(value, "namespace") || chart.namespace || "default",
    values: await listValues(chart),
    flags: [],
    operation: "template",
    includeCrds: valueAt(value, "includeCRDs") === true,
    includeHooks: overrides === undefined && valueAt(value, "skipHooks") !== true,
    // Without a kubeVersion, the cluster's is used instead of the default of whichever Helm runs the real build.
    ...(!overrides?.passesCapabilities && { capabilities: { apiVersions, ...(kubeVersion && { kubeVersion }) } }),
  };
}

/** A chart that kustomize has pulled into `chartHome` before is read from there. */
async function locateChart({ entry, text, chartHome }: ChartEntry): Promise<Pick<Release, "chart" | "remote">> {
  const fields = getFields(entry);
  const [chart = "", repository] = ["name", "repo"].map((key) => String(fields.get(key)?.value ?? ""));
  const version = readVersionField(fields.get("version"));
  const folder = path.join(chartHome, repository && version ? `${chart}-${version}` : "", chart);
  if (await pathExists(path.join(folder, "Chart.yaml"))) return { chart: folder };
  if (!repository)
    refuseAt(
      entry,
      `the chart ${chart} is not in ${path.basename(chartHome)}/ and has no repo`,
      "Add repo, or correct helmGlobals.chartHome",
      "helm",
    );
  const { file, value: range } = locateValue(fields.get("version") ?? fields.get("name") ?? entry);
  return {
    chart: "",
    remote: { source: { kind: "chart", repository, chart, ...(version && { version }) }, declaredAt: { file, range, text } },
  };
}

async function listValues({ entry, text, locate }: ChartEntry): Promise<readonly ValuesSource[]> {
  const fields = getFields(entry);
  const [named, inline, additional] = ["valuesFile", "valuesInline", "additionalValuesFiles"].map((key) => fields.get(key));
  const main = named?.value ? [await locate(named)] : [];
  const more = await Promise.all((additional === undefined ? [] : listItems(additional)).map(locate));
  if (inline === undefined || getFields(inline).size === 0) return [...main, ...more];
  const mode = stringAt(entry.value, "valuesMerge");
  if (mode === "replace") return [{ part: inline, text }, ...more];
  const merged = { part: withoutNulls(inline), text };
  return mode === "merge" ? [merged, main[0] ?? { inChart: "values.yaml" }, ...more] : [...main, merged, ...more];
}

/** kustomize's merge consumes a null, so that it never removes a default of the chart. */
function withoutNulls(part: LocatedValue): LocatedValue {
  const fields = [...getFields(part)].filter(([, { value }]) => value !== null);
  return isMap(part.value) ? assembleMap(new Map(fields.map(([key, field]) => [key, withoutNulls(field)])), part) : part;
}

/** Older versions of kustomize do not remove the annotation themselves. */
function markGenerated(object: Value, isMarked: boolean): Value {
  const [before, written] = [valueAt(object, "metadata"), valueAt(object, "metadata", "annotations")];
  const annotations = new Map(isMap(written) ? written : []);
  if (!isMap(object) || !isMap(before) || annotations.has(generatedAnnotation) === isMarked) return object;
  if (isMarked) annotations.set(generatedAnnotation, "true");
  else annotations.delete(generatedAnnotation);
  const metadata = new Map(before).set("annotations", annotations);
  if (annotations.size === 0) metadata.delete("annotations");
  return new Map(object).set("metadata", metadata);
}
