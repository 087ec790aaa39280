/** Finds and renders Flux HelmReleases. */

import path from "node:path";
import { isMap, listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../../shared/manifest/kubectlValues.ts";
import { joinWithin } from "../../../io/files/public.ts";
import { normalizeVersion, pinOciChartAdvice } from "../../../io/remoteSources/public.ts";
import { toDeclaredRelease } from "../../render/declaredRelease.ts";
import type { Release } from "../../render/helm/release.ts";
import { type LocatedValue, locateGeneratedText } from "../../render/locatedValues.ts";
import type { ChartIdentity, Rendering } from "../../render/model.ts";
import {
  isMissedForBackslash,
  readVersionField,
  refuseBackslash,
  throwRenderError,
  throwRenderErrorAt,
  toRenderProblem,
} from "../../render/refusals.ts";
import type { ReleaseRequest } from "../applyUnit.ts";
import { toOciChartSource, toRemoteChart, toRemoteChartSource } from "../chartValues.ts";
import { toControllerObject } from "../deployer.ts";
import type { UnitDiscovery, UnitWorkspace } from "../discovery.ts";
import { fieldAt, isKind, itemsAt, setFields } from "../locatedFields.ts";
import { runPostRenderer } from "../postRender.ts";
import { refuseUnknownOptions } from "../uncertainty.ts";
import { listFluxOwnerLabels } from "./appliedState.ts";
import { listCommonMetadataEdits } from "./commonMetadata.ts";
import { findWrittenFlags } from "./controllerFlags.ts";
import { composeReleaseName } from "./releaseName.ts";
import { readReleaseValues } from "./releaseValues.ts";
import { renderWithSecretValues } from "./secretValues.ts";
import { findFluxSourceObject, findLocalFolder, mentionsFlux, openSourceFolder } from "./sources.ts";
import { computeValuesDigest } from "./valuesDigest.ts";

const isHelmRelease = (object: Value): boolean => isKind(object, "helm.toolkit.fluxcd.io", "HelmRelease");

export const helmReleaseDiscovery: UnitDiscovery = {
  mayDeclareApplies: mentionsFlux,
  canRender: ({ value }) => isHelmRelease(value),

  async readDeclaredApplies(value, _file, repository) {
    const name = stringAt(value, "metadata", "name");
    const spec = valueAt(value, "spec");
    if (!isHelmRelease(value) || name === undefined || !isMap(spec)) return [];
    const referencedHelmCharts =
      stringAt(spec, "chartRef", "kind") === "HelmChart"
        ? repository.findObjects("HelmChart", stringAt(spec, "chartRef", "name"))
        : [];
    const chartSpec = valueAt(referencedHelmCharts[0] ?? spec.get("chart"), "spec");
    const chart = stringAt(chartSpec, "chart");
    const sourceRef = valueAt(chartSpec, "sourceRef");
    const folder =
      chart === undefined || stringAt(sourceRef, "kind") === undefined
        ? undefined
        : await findLocalFolder(sourceRef, chart, repository);
    const valuesFiles =
      folder === undefined
        ? []
        : listValuesFiles(chartSpec).map((file) => resolveValuesFilePath(folder, chart ?? "", file));
    const deployer = {
      tool: "flux",
      name,
      namespace: stringAt(value, "metadata", "namespace"),
      value,
      folder: folder ?? "",
      ...findWrittenFlags(repository),
    } as const;
    const references = [spec.get("chartRef") ?? [], listAt(spec, "valuesFrom")]
      .flat()
      .map((objectRef) => `${stringAt(objectRef, "kind")} ${stringAt(objectRef, "name")}`);
    return [
      {
        tool: "flux",
        name,
        value,
        deployer,
        references,
        sources: [{ folder, readMode: "chart", inputs: valuesFiles }],
        changes: "fields",
      },
    ];
  },

  async render({ name, deployer }, object, workspace) {
    const spec = fieldAt(object, "spec") ?? object;
    const targetNamespace = stringAt(spec.value, "targetNamespace") || undefined;
    const values = await readReleaseValues(spec, deployer?.namespace, workspace);
    const target = {
      name: composeReleaseName(name, stringAt(spec.value, "releaseName"), targetNamespace),
      namespace: targetNamespace ?? deployer?.namespace,
    };
    const chart = await resolveChart(spec, deployer?.namespace, workspace).catch((error: unknown) => {
      const request = { ...target, chart: "", values: values.sources };
      workspace.declareRelease(toDeclaredRelease(request, toRenderProblem(error)));
      throw error;
    });
    const crdUpgradePolicy = stringAt(spec.value, "upgrade", "crds") || "Create";
    const identifyChart = (metadata: Pick<ChartIdentity, "name" | "version">): ChartIdentity => ({
      ...metadata,
      versionSuffix: classifyVersionSuffix(spec.value, chart),
      valuesDigest: computeValuesDigest(values.sources),
      isLocal: chart.remote === undefined,
    });
    async function addChartToFailure(error: unknown): Promise<never> {
      const problem = toRenderProblem(error);
      const metadata =
        problem.failure && chart.remote === undefined
          ? await readChartNameAndVersion(chart.chart, workspace)
          : undefined;
      return throwRenderError(
        metadata ? { ...problem, failure: { ...problem.failure, chart: identifyChart(metadata) } } : problem,
      );
    }
    const request: ReleaseRequest = {
      ...chart,
      ...target,
      flags: [],
      refusesDuplicateKeys: true,
      ...(crdUpgradePolicy !== "Skip" && { upgradesCrds: crdUpgradePolicy === "Create" ? "create" : "replace" }),
      // The deprecated skipCRDs counts only where crds is not set.
      skipsCrds:
        (stringAt(spec.value, "install", "crds") || (valueAt(spec.value, "install", "skipCRDs") === true && "Skip")) ===
        "Skip",
      skipsHooksOn: (["install", "upgrade"] as const).filter(
        (operation) => valueAt(spec.value, operation, "disableHooks") === true,
      ),
      skipSchemaValidation: valueAt(spec.value, "upgrade", "disableSchemaValidation") === true,
    };
    const { release, rendering } = await renderWithSecretValues(request, values, workspace).catch(addChartToFailure);
    const identity = rendering.chart && identifyChart(rendering.chart);
    return {
      release: { ...release, ...(identity && { identity }) },
      rendering: await applyPostRenderers(rendering, object, release, workspace).catch(addChartToFailure),
    };
  },
};

async function readChartNameAndVersion(
  folder: string,
  workspace: UnitWorkspace,
): Promise<Pick<ChartIdentity, "name" | "version"> | undefined> {
  const text = await workspace
    .readText(path.join(folder, "Chart.yaml"), workspace.repository.top)
    .catch(() => undefined);
  if (text === undefined) return undefined;
  const [metadata] = readDocumentsAsKubectl(text).documents;
  const name = stringAt(metadata, "name");
  const version = stringAt(metadata, "version");
  return name === undefined || version === undefined ? undefined : { name, version };
}

function classifyVersionSuffix(spec: Value, { hasUnknownVersion }: ResolvedChart): ChartIdentity["versionSuffix"] {
  if (!hasUnknownVersion) return undefined;
  if (stringAt(spec, "chartRef", "kind") === "HelmChart") return "unknown";
  const chartSpec = valueAt(spec, "chart", "spec");
  const followsRevision =
    stringAt(chartSpec, "reconcileStrategy") === "Revision" &&
    stringAt(chartSpec, "sourceRef", "kind") !== "HelmRepository";
  return followsRevision ? "revision" : "stable";
}

async function applyPostRenderers(
  chartRendering: Rendering,
  helmRelease: LocatedValue,
  release: Release,
  workspace: UnitWorkspace,
): Promise<Rendering> {
  let rendering = chartRendering;
  for (const renderer of itemsAt(helmRelease, "spec", "postRenderers")) {
    const options = fieldAt(renderer, "kustomize");
    refuseUnknownOptions(renderer, "postRenderers", ["kustomize"]);
    refuseUnknownOptions(options, "postRenderers.kustomize", [
      "patches",
      "patchesStrategicMerge",
      "patchesJson6902",
      "images",
    ]);
    if (options !== undefined) rendering = await runPostRenderer(rendering, options, workspace);
  }
  const nameField = fieldAt(helmRelease, "metadata", "name") ?? helmRelease;
  const owner = toControllerObject(helmRelease.value);
  const originLabels = Object.entries(
    listFluxOwnerLabels({ ...owner, namespace: owner.namespace ?? release.namespace }),
  ).map(([key, value]) => ({
    path: ["metadata", "labels", key],
    newValue: { ...nameField, value, text: locateGeneratedText(nameField) },
  }));
  const edits = [...listCommonMetadataEdits(fieldAt(helmRelease, "spec") ?? helmRelease), ...originLabels];
  return { ...rendering, objects: rendering.objects.map((item) => setFields(item, edits)) };
}

/**
 * The chart of a HelmRelease, ready to render. `hasUnknownVersion` is set if Flux appends a digest, commit or
 * generation to the chart's version.
 */
type ResolvedChart = Pick<Release, "chart" | "remote" | "values" | "replacesDefaults" | "hasUnknownVersion">;

async function resolveChart(
  spec: LocatedValue,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<ResolvedChart> {
  const chartRef = fieldAt(spec, "chartRef");
  if (chartRef === undefined) {
    const template = fieldAt(spec, "chart") ?? spec;
    return stringAt(template.value, "kind") === "OCIRepository"
      ? resolveOciChart(template, template, workspace)
      : resolveChartSpec(template, namespace, workspace);
  }
  const source = (await findFluxSourceObject(chartRef, namespace, workspace)) ?? refuseMissingSource(chartRef);
  const kind = stringAt(chartRef.value, "kind");
  if (kind === "HelmChart")
    return resolveChartSpec(source, stringAt(source.value, "metadata", "namespace") ?? namespace, workspace);
  if (kind !== "OCIRepository")
    throwRenderErrorAt(
      chartRef,
      `charts from a ${kind} are not fetched`,
      { text: "Check the chart with --helm", flag: "helm" },
      "remote",
    );
  return resolveOciChart(source, chartRef, workspace);
}

/** `source` is an OCIRepository, or a HelmRelease's `spec.chart` template of that kind. `reference` is what names it. */
function resolveOciChart(source: LocatedValue, reference: LocatedValue, workspace: UnitWorkspace): ResolvedChart {
  const ref = fieldAt(source, "spec", "ref");
  const refKey = ["digest", "semver", "tag"].find((key) => readVersionField(fieldAt(ref, key)));
  const versionField = (refKey && fieldAt(ref, refKey)) || ref || reference;
  const declaredVersion = refKey === undefined ? "latest" : String(versionField.value);
  const version = declaredVersion.replace("_", "+");
  const semverFilter = refKey === "semver" ? fieldAt(ref, "semverFilter") : undefined;
  if (semverFilter !== undefined)
    throwRenderErrorAt(semverFilter, "semverFilter is not modelled", pinOciChartAdvice, "remote");
  // Flux and Helm read versions differently: Helm would treat a tag such as 1.x as a range, and a range such as 1.2 as
  // a tag.
  if ((refKey ?? "tag") === "tag" && normalizeVersion(version) === undefined)
    throwRenderErrorAt(
      versionField,
      `helm pulls only tags that are versions, and not ${declaredVersion}`,
      pinOciChartAdvice,
      "remote",
    );
  const isPartialVersion = refKey === "semver" && /^v?\d+(?:\.\d+)?$/.test(version);
  const chart = toOciChartSource(
    stringAt(source.value, "spec", "url") ?? "",
    isPartialVersion ? `${version}.x` : version,
  );
  return { chart: "", remote: toRemoteChart(chart, versionField, workspace), values: [], hasUnknownVersion: true };
}

const knownChartOptions: readonly string[] = [
  ...[
    "chart",
    "version",
    "sourceRef",
    "interval",
    "reconcileStrategy",
    "valuesFiles",
    "valuesFile",
    "ignoreMissingValuesFiles",
  ],
  ...["verify", "suspend"],
];

/** Resolves the chart named by `helmChart`, which is a HelmChart object or a HelmRelease's `spec.chart` template. */
async function resolveChartSpec(
  helmChart: LocatedValue,
  namespace: string | undefined,
  workspace: UnitWorkspace,
): Promise<ResolvedChart> {
  const spec = fieldAt(helmChart, "spec");
  const chartField = fieldAt(spec, "chart");
  const sourceRef = fieldAt(spec, "sourceRef");
  if (spec === undefined || chartField === undefined || sourceRef === undefined)
    throwRenderErrorAt(
      helmChart,
      "it names no chart and source",
      "Add spec.chartRef, or chart and sourceRef in spec.chart.spec",
    );
  refuseUnknownOptions(spec, "chart.spec", knownChartOptions);
  const chart = String(chartField.value);
  const valuesFiles = listValuesFiles(spec.value);
  const ignoresMissingFiles = valueAt(spec.value, "ignoreMissingValuesFiles") === true;
  const sharedFields = {
    replacesDefaults: valuesFiles.length > 0,
    hasUnknownVersion: valuesFiles.length > 0 || stringAt(spec.value, "reconcileStrategy") === "Revision",
  };
  const source = await findFluxSourceObject(sourceRef, namespace, workspace);
  if (stringAt(sourceRef.value, "kind") === "HelmRepository") {
    const url = stringAt(source?.value, "spec", "url") ?? refuseMissingSource(sourceRef);
    const version = fieldAt(spec, "version");
    const remote = toRemoteChart(
      toRemoteChartSource(url, chart, readVersionField(version)),
      version ?? chartField,
      workspace,
    );
    return {
      ...sharedFields,
      chart: "",
      remote,
      values: valuesFiles.map((inChart) => ({ inChart, optional: ignoresMissingFiles })),
    };
  }
  const { folder, top, remote } = await openSourceFolder(spec, "chart", source, workspace);
  const valuesFilePaths = valuesFiles.map((file) => resolveValuesFilePath(folder, chart, file));
  if (remote !== undefined) {
    const values = valuesFilePaths.map((file) => ({
      inChart: path.relative(folder, file),
      optional: ignoresMissingFiles,
    }));
    const versionField =
      fieldAt(source, "spec", "ref", "semver") ?? fieldAt(source, "spec", "ref", "tag") ?? chartField;
    return {
      ...sharedFields,
      chart: path.relative(top, folder),
      remote: toRemoteChart(remote, versionField, workspace),
      values,
    };
  }
  const keepFlags = await Promise.all(
    valuesFilePaths.map(async (file, index) => {
      const name = valuesFiles[index] ?? "";
      if (ignoresMissingFiles) return !(await isMissedForBackslash(name, file)) && workspace.exists(file);
      await refuseBackslash(name, file, fieldAt(spec, "valuesFiles") ?? chartField);
      return true;
    }),
  );
  const values = valuesFilePaths.filter((_, index) => keepFlags[index]);
  return { ...sharedFields, chart: folder, values, replacesDefaults: values.length > 0 };
}

function listValuesFiles(chartSpec: Value | undefined): readonly string[] {
  const deprecatedFile = stringAt(chartSpec, "valuesFile");
  const files = stringsAt(chartSpec, "valuesFiles");
  return deprecatedFile === undefined ? files : [deprecatedFile, ...files];
}

/** Resolves a values file, whose path is relative to the same source root as the chart's path. */
function resolveValuesFilePath(folder: string, chart: string, file: string): string {
  return joinWithin(path.resolve(folder, path.posix.relative(path.posix.join("/", chart), "/")), file);
}

function refuseMissingSource(reference: LocatedValue): never {
  const source = `${stringAt(reference.value, "kind")} ${stringAt(reference.value, "name")}`;
  return throwRenderErrorAt(
    reference,
    `its chart comes from the ${source}, which the repository lacks or defines in several ways`,
    { text: "Add that object to the repository, or check the chart with --helm", flag: "helm" },
    "remote",
  );
}
