/**
 * Renders `helmCharts` with our own Helm renderer; kustomize gets only the objects. Counterpart in Go:
 * `HelmChartInflationGenerator`.
 */
import path from "node:path";
import {
  asMap,
  isMap,
  stringAt,
  stringsAt,
  type Value,
  valueAt,
  withEntry,
} from "../../../../shared/fieldpath/value.ts";
import { isWithin, pathExists } from "../../../io/files/public.ts";
import { toDeclaredRelease } from "../declaredRelease.ts";
import type { Release, ValuesSource } from "../helm/release.ts";
import type { ChartOptions } from "../helm/renderer.ts";
import {
  assembleLocatedMap,
  getFields,
  type LocatedValue,
  listItems,
  locateValue,
  locateValueOnly,
} from "../locatedValues.ts";
import type { FieldSource, RenderedObject, Rendering, RenderProblem } from "../model.ts";
import {
  findDoubtInChartOutput,
  readVersionField,
  throwFailureAt,
  throwRenderError,
  throwRenderErrorAt,
} from "../refusals.ts";
import type { Renderer } from "../renderer.ts";
import { createInMemoryManifestFile, type InMemoryManifestFile } from "./generatedFile.ts";
import type { DeployerBuildOptions } from "./layerModel.ts";
import { locateDeclaration } from "./sources.ts";

/** One entry of `helmCharts`. */
export interface HelmChartsEntry {
  readonly entry: LocatedValue;
  /** The text of the kustomization that contains the entry. */
  readonly text: string;
  /** The folder that holds local charts. */
  readonly chartHome: string;
  /** The root of the repository or fetched checkout that contains the kustomization. */
  readonly top: string;
  /** The `namespace` of the entry's kustomization, or of the nearest including kustomization that sets one. */
  readonly namespace: string | undefined;
  /** Returns the path of a values file, after checking that kustomize may read it. */
  resolveValuesFile(name: LocatedValue): Promise<string>;
}

export interface ChartInflater {
  hasInflated(): boolean;
  /** Names what is unknown about the charts, if that may be why kustomize has refused their objects. */
  findDoubt(problem: RenderProblem): string | undefined;
  /** Renders a chart into an in-memory file of objects for kustomize. Throws `RenderError`. */
  inflate(entry: HelmChartsEntry): Promise<InMemoryManifestFile>;
  /**
   * Maps the source locations of the built objects back to the charts' files, and adds the gaps, errors and notes from
   * rendering the charts.
   */
  restoreChartSources(rendering: Rendering): Rendering;
}

/** Since kustomize 5.8, `namespace` leaves objects with this annotation alone. */
const helmGeneratedAnnotation = "internal.config.kubernetes.io/helm-generated";
const maxHelmCharts = 100;

export function createChartInflater(
  helm: Renderer<Release, ChartOptions>,
  options: ChartOptions & { readonly overrides?: DeployerBuildOptions },
): ChartInflater {
  const { overrides, ...helmOptions } = options;
  const inflatedCharts: { readonly rendering: Rendering; readonly generatedFile: InMemoryManifestFile }[] = [];
  let chartCount = 0;
  return {
    hasInflated: () => inflatedCharts.length > 0,
    findDoubt: (problem) =>
      inflatedCharts.flatMap(({ rendering }) => findDoubtInChartOutput(rendering, problem) ?? [])[0],
    async inflate(chart) {
      const { entry, top } = chart;
      if (overrides === undefined ? options.isBuiltByKubectl : !overrides.inflatesCharts)
        throwFailureAt(
          entry,
          "the tool that deploys it does not support helmCharts",
          "Deploy the chart as a release of its own",
        );
      if (++chartCount > maxHelmCharts)
        throwRenderErrorAt(
          entry,
          `it has more than ${maxHelmCharts} helmCharts`,
          "Check its bases one by one",
          "tooLarge",
        );
      const release = await toRelease(chart, overrides);
      const rendering = await helm.render(release, { ...helmOptions, top });
      // Without these options, the chart names its objects after itself, and the deployer supplies the namespace.
      const name = stringAt(entry.value, "releaseName") || (stringAt(entry.value, "name") ?? "");
      const namespace = stringAt(entry.value, "namespace") || chart.namespace;
      overrides?.declareRelease?.(toDeclaredRelease({ ...release, name, namespace }, rendering.refusal));
      if (rendering.refusal !== undefined) throwRenderError(rendering.refusal);
      const isSkipped = ({ value }: RenderedObject): boolean =>
        valueAt(entry.value, "skipTests") === true &&
        /\btest\b/.test(stringAt(value, "metadata", "annotations", "helm.sh/hook") ?? "");
      const chartEntry = { file: entry.text.file, value: entry.value };
      const objects = rendering.objects
        .filter((object) => !isSkipped(object))
        .map((object) => ({
          ...relocatePulledChartSources(object, release, entry),
          chartEntry,
          value: setHelmGeneratedAnnotation(object.value, true),
        }));
      const entryPosition = entry.text.getLineIndex().positionAt(locateValue(entry).value.start);
      const generatedFile = createInMemoryManifestFile(
        `${entry.text.file}:${entryPosition.line + 1}:${entryPosition.column + 1}`,
        objects,
      );
      inflatedCharts.push({ rendering, generatedFile });
      return generatedFile;
    },
    restoreChartSources: (builtRendering) =>
      inflatedCharts.reduce(
        (restored, { rendering, generatedFile }) => restoreSourcesOfChart(restored, rendering, generatedFile),
        builtRendering,
      ),
  };
}

function restoreSourcesOfChart(
  builtRendering: Rendering,
  rendering: Rendering,
  generatedFile: InMemoryManifestFile,
): Rendering {
  const { files, leftOut, possibleFailures, errors, notes } = rendering;
  return {
    ...builtRendering,
    // Each chart knows only its own templates.
    readPrintedField: (key, source) =>
      rendering.readPrintedField?.(key, source) ?? builtRendering.readPrintedField?.(key, source),
    objects: builtRendering.objects.map((object) =>
      generatedFile.restoreOriginalSources({ ...object, value: setHelmGeneratedAnnotation(object.value, false) }),
    ),
    files: new Map([...builtRendering.files, ...files].filter(([file]) => file !== generatedFile.file)),
    ...(leftOut && { leftOut: [...(builtRendering.leftOut ?? []), ...leftOut] }),
    ...(possibleFailures && { possibleFailures: [...(builtRendering.possibleFailures ?? []), ...possibleFailures] }),
    ...(errors && { errors: [...(builtRendering.errors ?? []), ...errors] }),
    ...(notes && { notes: [...(builtRendering.notes ?? []), ...notes] }),
  };
}

/**
 * Converts a `helmCharts` entry to a release. `overrides` is set if a deployer runs the build. Hooks are then left out,
 * since the deployer runs them itself.
 */
async function toRelease(chart: HelmChartsEntry, overrides: DeployerBuildOptions | undefined): Promise<Release> {
  const { value } = chart.entry;
  const kubeVersion = stringAt(value, "kubeVersion");
  const apiVersions = stringsAt(value, "apiVersions");
  const name = stringAt(value, "releaseName") || stringAt(value, "nameTemplate") || "release-name";
  if (name.includes("{{") || valueAt(value, "devel") === true)
    throwRenderErrorAt(chart.entry, "nameTemplate and devel are not modelled", "Set releaseName and version", "helm");
  return {
    ...(await locateChart(chart)),
    name,
    namespace: stringAt(value, "namespace") || chart.namespace || "default",
    values: await listValuesSources(chart),
    flags: [],
    operation: "template",
    includeCrds: valueAt(value, "includeCRDs") === true,
    includeHooks: overrides === undefined && valueAt(value, "skipHooks") !== true,
    // If the entry sets no `kubeVersion`, render with the cluster's version. The real build would use the default
    // version of whichever Helm it runs.
    ...(!overrides?.passesCapabilities && { capabilities: { apiVersions, ...(kubeVersion && { kubeVersion }) } }),
  };
}

/**
 * Locates an entry's chart: in `chartHome` if it is there, for example from an earlier pull by kustomize, and otherwise
 * in its remote repository.
 */
async function locateChart({ entry, text, chartHome }: HelmChartsEntry): Promise<Pick<Release, "chart" | "remote">> {
  const fields = getFields(entry);
  const chart = String(fields.get("name")?.value ?? "");
  const repository = String(fields.get("repo")?.value ?? "");
  const version = readVersionField(fields.get("version"));
  const folder = path.join(chartHome, repository && version ? `${chart}-${version}` : "", chart);
  if (await pathExists(path.join(folder, "Chart.yaml"))) return { chart: folder };
  if (!repository)
    throwRenderErrorAt(
      entry,
      `the chart ${chart} is not in ${path.basename(chartHome)}/ and has no repo`,
      "Add repo, or correct helmGlobals.chartHome",
      "helm",
    );
  const declaredAt = { ...locateValueOnly(fields.get("version") ?? fields.get("name") ?? entry), text };
  return {
    chart: "",
    remote: { source: { kind: "chart", repository, chart, ...(version && { version }) }, declaredAt },
  };
}

async function listValuesSources({
  entry,
  text,
  resolveValuesFile,
}: HelmChartsEntry): Promise<readonly ValuesSource[]> {
  const fields = getFields(entry);
  const valuesFile = fields.get("valuesFile");
  const valuesInline = fields.get("valuesInline");
  const additionalFiles = fields.get("additionalValuesFiles");
  const mainValuesPaths = valuesFile?.value ? [await resolveValuesFile(valuesFile)] : [];
  const additionalPaths = await Promise.all(listItems(additionalFiles).map(resolveValuesFile));
  if (valuesInline === undefined || getFields(valuesInline).size === 0) return [...mainValuesPaths, ...additionalPaths];
  const mergeMode = stringAt(entry.value, "valuesMerge");
  if (mergeMode === "replace") return [{ part: valuesInline, text }, ...additionalPaths];
  const inlineSource = { part: withoutNulls(valuesInline), text };
  return mergeMode === "merge"
    ? [inlineSource, mainValuesPaths[0] ?? { inChart: "values.yaml" }, ...additionalPaths]
    : [...mainValuesPaths, inlineSource, ...additionalPaths];
}

/**
 * Removes null values. kustomize drops them when it merges `valuesInline`, so they never unset a default of the chart.
 */
function withoutNulls(locatedValue: LocatedValue): LocatedValue {
  const fields = [...getFields(locatedValue)].filter(([, { value }]) => value !== null);
  return isMap(locatedValue.value)
    ? assembleLocatedMap(new Map(fields.map(([key, field]) => [key, withoutNulls(field)])), locatedValue)
    : locatedValue;
}

/**
 * Adds or removes the `helm-generated` annotation. Removal is needed because older versions of kustomize leave it on
 * the object.
 */
function setHelmGeneratedAnnotation(object: Value, isMarked: boolean): Value {
  const metadata = valueAt(object, "metadata");
  const oldAnnotations = asMap(valueAt(metadata, "annotations"));
  if (!isMap(object) || !isMap(metadata) || oldAnnotations.has(helmGeneratedAnnotation) === isMarked) return object;
  const annotations = withEntry(oldAnnotations, helmGeneratedAnnotation, isMarked ? "true" : undefined);
  return withEntry(
    object,
    "metadata",
    withEntry(metadata, "annotations", annotations.size > 0 ? annotations : undefined),
  );
}

/**
 * kustomize keeps the charts that it pulls in `chartHome`. They are downloads, so no finding or fix may point into
 * them.
 * Relocates the fields that come only from a pulled chart to the `version` line of its `helmCharts` entry, as is done
 * for a fetched chart.
 */
function relocatePulledChartSources(
  object: RenderedObject,
  { chart, remote }: Release,
  entry: LocatedValue,
): RenderedObject {
  if (remote !== undefined || !stringAt(entry.value, "repo")) return object;
  const fields = getFields(entry);
  const declaration = locateDeclaration(locateValueOnly(fields.get("version") ?? fields.get("name") ?? entry));
  const relocateSource = (source: FieldSource): FieldSource => {
    const { chartValue, writtenBy = source } = source;
    // Do not relocate a source in the user's values, even if it lies inside the chart: the `helmCharts` entry may name
    // a file of the chart as its values file.
    if (!isWithin(source.file, chart) || chartValue?.isChartDefault === false) return source;
    return { ...declaration, writtenBy, ...(chartValue && { chartValue }) };
  };
  return { ...object, sources: new Map([...object.sources].map(([field, source]) => [field, relocateSource(source)])) };
}
