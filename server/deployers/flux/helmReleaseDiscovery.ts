/** Finds and renders Flux HelmReleases. */
import { createHash } from "node:crypto";
import path from "node:path";
import { isMap, listAt, stringAt, textsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { joinWithin, pathExists } from "../../files/repository.ts";
import type { Release } from "../../render/helm/release.ts";
import { type LocatedValue, locateGeneratedText } from "../../render/locatedValues.ts";
import type { Rendering } from "../../render/model.ts";
import { refuseAt } from "../../render/refusals.ts";
import { readVersionField } from "../../render/versionFields.ts";
import { pinOciChart } from "../../sources/address.ts";
import { normalizeVersion } from "../../sources/versionRanges.ts";
import { toChartSource, toOciChartSource, toRemoteChart } from "../chartValues.ts";
import type { Discovery, UnitWorkspace } from "../discovery.ts";
import { fieldAt, isKind, itemsAt } from "../locatedFields.ts";
import { setFields } from "../objectEdits.ts";
import { refuseUnknownOptions } from "../uncertainty.ts";
import { listCommonMetadataEdits, runPostRenderer } from "./postRender.ts";
import { readReleaseValues } from "./releaseValues.ts";
import { findLocalFolder, findSource, mentionsFlux, openSourceFolder } from "./sources.ts";

const isHelmRelease = (object: Value): boolean => isKind(object, "helm.toolkit.fluxcd.io", "HelmRelease");

export const helmReleaseDiscovery: Discovery = {
  mentions: mentionsFlux,
  accepts: ({ value }) => isHelmRelease(value),

  async declare(value, _file, repository) {
    const [name, spec] = [stringAt(value, "metadata", "name"), valueAt(value, "spec")];
    if (!isHelmRelease(value) || name === undefined || !isMap(spec)) return [];
    const referenced =
      stringAt(spec, "chartRef", "kind") === "HelmChart" ? repository.findObjects("HelmChart", stringAt(spec, "chartRef", "name")) : [];
    const chartSpec = valueAt(referenced[0] ?? spec.get("chart"), "spec");
    const [chart, reference] = [stringAt(chartSpec, "chart"), valueAt(chartSpec, "sourceRef")];
    const folder =
      chart === undefined || stringAt(reference, "kind") === undefined ? undefined : await findLocalFolder(reference, chart, repository);
    const inputs = folder === undefined ? [] : listValuesFiles(chartSpec).map((file) => resolveBesideChart(folder, chart ?? "", file));
    const deployer = { tool: "flux", name, namespace: stringAt(value, "metadata", "namespace"), value, folder: folder ?? "" } as const;
    const references = [spec.get("chartRef") ?? [], listAt(spec, "valuesFrom")]
      .flat()
      .map((objectRef) => `${stringAt(objectRef, "kind")} ${stringAt(objectRef, "name")}`);
    return [{ tool: "flux", name, value, deployer, references, sources: [{ folder, reads: "chart", inputs }], changes: "fields" }];
  },

  async render({ name, deployer }, object, workspace) {
    const spec = fieldAt(object, "spec") ?? object;
    const target = stringAt(spec.value, "targetNamespace") || undefined;
    const chart = await resolveChart(spec, deployer?.namespace, workspace);
    const values = await readReleaseValues(spec, deployer?.namespace, workspace);
    const crds = stringAt(spec.value, "upgrade", "crds") ?? "Skip";
    const { release, rendering } = await workspace.renderChart({
      ...chart,
      values: [...chart.values, ...values],
      flags: [],
      name: shortenReleaseName(stringAt(spec.value, "releaseName") || (target === undefined ? name : `${target}-${name}`)),
      namespace: target ?? deployer?.namespace,
      ...(crds !== "Skip" && { upgradesCrds: crds === "Create" ? "create" : "replace" }),
      // The deprecated skipCRDs counts only where crds is not set.
      skipsCrds: (stringAt(spec.value, "install", "crds") || (valueAt(spec.value, "install", "skipCRDs") === true && "Skip")) === "Skip",
      skipSchemaValidation: valueAt(spec.value, "upgrade", "disableSchemaValidation") === true,
    });
    return { release, rendering: await postRender(rendering, object, release, workspace) };
  },
};

async function postRender(rendered: Rendering, object: LocatedValue, release: Release, workspace: UnitWorkspace): Promise<Rendering> {
  let rendering = rendered;
  for (const renderer of itemsAt(object, "spec", "postRenderers")) {
    const options = fieldAt(renderer, "kustomize");
    refuseUnknownOptions(renderer, "postRenderers", ["kustomize"]);
    refuseUnknownOptions(options, "postRenderers.kustomize", ["patches", "patchesStrategicMerge", "patchesJson6902", "images"]);
    if (options !== undefined) rendering = await runPostRenderer(rendering, options, workspace);
  }
  const at = fieldAt(object, "metadata", "name") ?? object;
  const originLabels = ["name", "namespace"].map((key) => ({
    path: ["metadata", "labels", `helm.toolkit.fluxcd.io/${key}`],
    part: { ...at, value: stringAt(object.value, "metadata", key) ?? release.namespace, text: locateGeneratedText(at) },
  }));
  const edits = [...listCommonMetadataEdits(fieldAt(object, "spec") ?? object), ...originLabels];
  return { ...rendering, objects: rendering.objects.map((item) => setFields(item, edits)) };
}

/** The version is unknown where Flux appends a digest, commit or generation to it. */
type ResolvedChart = Pick<Release, "chart" | "remote" | "values" | "replacesDefaults" | "hasUnknownVersion">;

async function resolveChart(spec: LocatedValue, namespace: string | undefined, workspace: UnitWorkspace): Promise<ResolvedChart> {
  const reference = fieldAt(spec, "chartRef");
  if (reference === undefined) return resolveChartSpec(fieldAt(spec, "chart") ?? spec, namespace, workspace);
  const source = (await findSource(reference, namespace, workspace)) ?? refuseMissingSource(reference);
  const kind = stringAt(reference.value, "kind");
  if (kind === "HelmChart") return resolveChartSpec(source, stringAt(source.value, "metadata", "namespace") ?? namespace, workspace);
  if (kind !== "OCIRepository") refuseAt(reference, `charts from a ${kind} are not fetched`, "Check the chart with --helm", "remote");
  const ref = fieldAt(source, "spec", "ref");
  const selector = ["digest", "semver", "tag"].find((key) => readVersionField(fieldAt(ref, key)));
  const at = (selector && fieldAt(ref, selector)) || ref || reference;
  const written = selector === undefined ? "latest" : String(at.value);
  const version = written.replace("_", "+");
  const filter = selector === "semver" ? fieldAt(ref, "semverFilter") : undefined;
  if (filter !== undefined) refuseAt(filter, "semverFilter is not modelled", pinOciChart, "remote");
  // Helm would take a tag such as 1.x for a range, and a range such as 1.2 for a tag.
  if ((selector ?? "tag") === "tag" && normalizeVersion(version) === undefined)
    refuseAt(at, `helm pulls only tags that are versions, and not ${written}`, pinOciChart, "remote");
  const isPartial = selector === "semver" && /^v?\d+(?:\.\d+)?$/.test(version);
  const chart = toOciChartSource(stringAt(source.value, "spec", "url") ?? "", isPartial ? `${version}.x` : version);
  return { chart: "", remote: toRemoteChart(chart, at, workspace), values: [], hasUnknownVersion: true };
}

const chartOptions: readonly string[] = [
  ...["chart", "version", "sourceRef", "interval", "reconcileStrategy", "valuesFiles", "valuesFile", "ignoreMissingValuesFiles"],
  ...["verify", "suspend"],
];

/** `helmChart`: a HelmChart, or the template for one in a HelmRelease. */
async function resolveChartSpec(helmChart: LocatedValue, namespace: string | undefined, workspace: UnitWorkspace): Promise<ResolvedChart> {
  const spec = fieldAt(helmChart, "spec");
  const [name, reference] = [fieldAt(spec, "chart"), fieldAt(spec, "sourceRef")];
  if (spec === undefined || name === undefined || reference === undefined)
    refuseAt(helmChart, "it names no chart and source", "Add spec.chartRef, or chart and sourceRef in spec.chart.spec");
  refuseUnknownOptions(spec, "chart.spec", chartOptions);
  const [chart, files] = [String(name.value), listValuesFiles(spec.value)];
  const optional = valueAt(spec.value, "ignoreMissingValuesFiles") === true;
  const common = {
    replacesDefaults: files.length > 0,
    hasUnknownVersion: files.length > 0 || stringAt(spec.value, "reconcileStrategy") === "Revision",
  };
  const source = await findSource(reference, namespace, workspace);
  if (stringAt(reference.value, "kind") === "HelmRepository") {
    const url = stringAt(source?.value, "spec", "url") ?? refuseMissingSource(reference);
    const version = fieldAt(spec, "version");
    const remote = toRemoteChart(toChartSource(url, chart, readVersionField(version)), version ?? name, workspace);
    return { ...common, chart: "", remote, values: files.map((inChart) => ({ inChart, optional })) };
  }
  const { folder, top, remote } = await openSourceFolder(spec, "chart", source, workspace);
  const paths = files.map((file) => resolveBesideChart(folder, chart, file));
  if (remote !== undefined) {
    const values = paths.map((file) => ({ inChart: path.relative(folder, file), optional }));
    return {
      ...common,
      chart: path.relative(top, folder),
      remote: toRemoteChart(remote, fieldAt(source, "spec", "ref", "semver") ?? fieldAt(source, "spec", "ref", "tag") ?? name, workspace),
      values,
    };
  }
  const exist = await Promise.all(paths.map((file) => !optional || pathExists(file)));
  const values = paths.filter((_, index) => exist[index]);
  return { ...common, chart: folder, values, replacesDefaults: values.length > 0 };
}

function listValuesFiles(chartSpec: Value | undefined): readonly string[] {
  return [stringAt(chartSpec, "valuesFile") ?? [], textsAt(chartSpec, "valuesFiles")].flat();
}

/** Resolves a values file, whose path is relative to the same source root as the chart's path. */
function resolveBesideChart(folder: string, chart: string, file: string): string {
  return joinWithin(path.resolve(folder, path.posix.relative(path.posix.join("/", chart), "/")), file);
}

function refuseMissingSource(reference: LocatedValue): never {
  const source = `${stringAt(reference.value, "kind")} ${stringAt(reference.value, "name")}`;
  return refuseAt(
    reference,
    `its chart comes from the ${source}, which the repository lacks or defines in several ways`,
    "Add that object to the repository, or check the chart with --helm",
    "remote",
  );
}

const maxReleaseName = 53;

/** Counterpart in Go: `ShortenName` of helm-controller. */
function shortenReleaseName(name: string): string {
  const hash = createHash("sha256").update(name).digest("hex").slice(0, 12);
  return name.length <= maxReleaseName ? name : `${name.slice(0, maxReleaseName - hash.length - 1)}-${hash}`;
}
