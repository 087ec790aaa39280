/**
 * Renders a Helm source the way Argo CD does.
 * Counterpart in Go: `helmTemplate` of the repo-server.
 */
import path from "node:path";
import { isMap, stringAt, stringsAt, valueAt } from "../../../../../shared/fieldpath/value.ts";
import type { Release, ValuesSource } from "../../../render/helm/release.ts";
import type { LocatedValue } from "../../../render/locatedValues.ts";
import { readVersionField, throwRenderErrorAt } from "../../../render/refusals.ts";
import {
  convertSetFlagToValues,
  convertSetParameter,
  parseSetFlagKeys,
  readInlineValues,
  toOciChartSource,
  toRemoteChart,
  toRemoteChartSource,
} from "../../chartValues.ts";
import type { RenderingWithRelease, SourceFolder } from "../../discovery.ts";
import { fieldAt, itemsAt, parseEmbeddedYaml } from "../../locatedFields.ts";
import { refuseUnknownOptions } from "../../uncertainty.ts";
import {
  expandBuildVariables,
  findRevisionField,
  type SourceRenderRequest,
  unknownVariableOrigin,
  unknownVariableSentinel,
} from "./source.ts";
import { locateValuesFile, resolveValueFiles } from "./valueFiles.ts";

const knownHelmOptions: readonly string[] = [
  ...[
    "valueFiles",
    "ignoreMissingValueFiles",
    "values",
    "valuesObject",
    "parameters",
    "fileParameters",
    "releaseName",
    "namespace",
  ],
  ...["version", "passCredentials", "skipCrds", "skipTests", "skipSchemaValidation", "kubeVersion", "apiVersions"],
];

/** Renders an Application's Helm source. `folder` is undefined for a chart from a Helm repository or registry. */
export async function renderHelmSource(
  request: SourceRenderRequest,
  folder: SourceFolder | undefined,
): Promise<RenderingWithRelease> {
  const { application, source, workspace } = request;
  const helmField = fieldAt(source, "helm");
  refuseUnknownOptions(helmField, "source.helm", knownHelmOptions);
  const helmOptions = helmField?.value;
  const releaseName = stringAt(helmOptions, "releaseName") || (stringAt(application.value, "metadata", "name") ?? "");
  if (releaseName.includes("{{"))
    throwRenderErrorAt(
      source,
      "its release name depends on a generator",
      "Set helm.releaseName, or connect to the cluster that runs Argo CD",
    );
  const valuesObjectField = fieldAt(helmField, "valuesObject");
  const valuesTextField = fieldAt(helmField, "values");
  const inlineValues =
    isMap(valuesObjectField?.value) || valuesTextField === undefined
      ? [valuesObjectField]
      : parseEmbeddedYaml(valuesTextField);
  const parameters = readHelmParameters(request);
  const kubeVersion = stringAt(helmOptions, "kubeVersion");
  const apiVersions = stringsAt(helmOptions, "apiVersions");
  return workspace.renderChart({
    ...locateChart(request, folder),
    name: releaseName,
    namespace:
      stringAt(helmOptions, "namespace") ||
      stringAt(application.value, "spec", "destination", "namespace") ||
      "default",
    values: [
      ...(await resolveValueFiles(request, folder)),
      ...inlineValues.flatMap((valuesField) => readInlineValues(valuesField, workspace)),
      ...parameters.flatMap(({ values }) => values),
      ...(await readFileParameters(request, folder)),
    ],
    flags: parameters.flatMap(({ flags }) => flags),
    operation: "template",
    includeHooks: "deploying",
    hasUnknownKubePatch: !kubeVersion,
    includeCrds: valueAt(helmOptions, "skipCrds") !== true,
    skipSchemaValidation: valueAt(helmOptions, "skipSchemaValidation") === true,
    capabilities: { ...(kubeVersion && { kubeVersion }), ...(apiVersions.length > 0 && { apiVersions }) },
  });
}

function locateChart(
  { source, workspace }: SourceRenderRequest,
  folder: SourceFolder | undefined,
): Pick<Release, "chart" | "remote"> {
  const revisionField = findRevisionField(source);
  if (folder?.remote !== undefined)
    return {
      chart: path.relative(folder.top, folder.folder),
      remote: toRemoteChart(folder.remote, revisionField, workspace),
    };
  if (folder !== undefined) return { chart: folder.folder };
  const url = stringAt(source.value, "repoURL") ?? "";
  const chart = stringAt(source.value, "chart") ?? "";
  const version = readVersionField(fieldAt(source, "targetRevision"));
  // A repoURL without a scheme is an OCI registry. A repoURL with oci:// includes the chart's name.
  const remoteSource = url.startsWith("oci://")
    ? toOciChartSource(url, version)
    : toRemoteChartSource(url.includes("://") ? url : `oci://${url}`, chart, version);
  return { chart: "", remote: toRemoteChart(remoteSource, revisionField, workspace) };
}

function readHelmParameters({
  application,
  source,
  workspace,
}: SourceRenderRequest): readonly Pick<Release, "values" | "flags">[] {
  const isString = ({ value }: LocatedValue): boolean => valueAt(value, "forceString") === true;
  // Helm applies --set-string after --set.
  const parameters = itemsAt(source, "helm", "parameters").toSorted(
    (a, b) => Number(isString(a)) - Number(isString(b)),
  );
  const parametersByName = new Map(parameters.map((part) => [stringAt(part.value, "name") ?? "", part]));
  return [...parametersByName].map(([name, part]) => {
    const valueText = expandBuildVariables(String(valueAt(part.value, "value") ?? ""), source.value, application.value);
    if (valueText.includes(unknownVariableSentinel))
      return { values: [{ unknown: unknownVariableOrigin, paths: [parseSetFlagKeys(name)] }], flags: [] };
    return convertSetParameter(
      name,
      valueText,
      fieldAt(part, "value") ?? fieldAt(part, "name") ?? part,
      isString(part),
      workspace,
    );
  });
}

async function readFileParameters(
  request: SourceRenderRequest,
  folder: SourceFolder | undefined,
): Promise<readonly ValuesSource[]> {
  const values: ValuesSource[] = [];
  for (const parameter of itemsAt(request.source, "helm", "fileParameters")) {
    const name = stringAt(parameter.value, "name") ?? "";
    const pathField = fieldAt(parameter, "path") ?? parameter;
    const location = await locateValuesFile(pathField, request, folder);
    const fileText = location && (await request.workspace.readText(location.file, location.top, pathField));
    const deployedText =
      location && fileText !== undefined ? await request.workspace.toDeployedText(location.file, fileText) : undefined;
    const locatedValues =
      deployedText === undefined ? undefined : convertSetFlagToValues(name, deployedText, pathField, true);
    if (locatedValues) values.push(...readInlineValues(locatedValues, request.workspace));
    else values.push({ unknown: `the file parameter ${name}`, paths: [parseSetFlagKeys(name)] });
  }
  return values;
}
