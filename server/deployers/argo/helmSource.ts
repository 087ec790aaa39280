/** A chart as Argo CD renders it. Counterpart in Go: `helmTemplate` of the repo-server. */
import path from "node:path";
import { isMap, stringAt, textsAt, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Release, ValuesSource } from "../../render/helm/release.ts";
import { refuseAt } from "../../render/refusals.ts";
import { readVersionField } from "../../render/versionFields.ts";
import {
  parseSetName,
  readInlineValues,
  setAsValues,
  setParameter,
  toChartSource,
  toOciChartSource,
  toRemoteChart,
} from "../chartValues.ts";
import type { DeployedRendering, SourceFolder } from "../discovery.ts";
import { fieldAt, itemsAt, parseEmbedded } from "../locatedFields.ts";
import { refuseUnknownOptions } from "../uncertainty.ts";
import { expandBuildVariables, locateRevision, type SourceRequest, unknownVariable, unknownVariableOrigin } from "./source.ts";
import { readFileParameter, resolveValueFiles } from "./valueFiles.ts";

const knownOptions: readonly string[] = [
  ...["valueFiles", "ignoreMissingValueFiles", "values", "valuesObject", "parameters", "fileParameters", "releaseName", "namespace"],
  ...["version", "passCredentials", "skipCrds", "skipTests", "skipSchemaValidation", "kubeVersion", "apiVersions"],
];

/** `folder` is undefined for a chart from a Helm repository or registry. */
export async function renderHelmSource(request: SourceRequest, folder: SourceFolder | undefined): Promise<DeployedRendering> {
  const { application, source, workspace } = request;
  const options = fieldAt(source, "helm");
  refuseUnknownOptions(options, "source.helm", knownOptions);
  const helm = options?.value;
  const name = stringAt(helm, "releaseName") || (stringAt(application.value, "metadata", "name") ?? "");
  if (name.includes("{{"))
    refuseAt(source, "its release name depends on a generator", "Set helm.releaseName, or connect to the cluster that runs Argo CD");
  const [asObject, asText] = [fieldAt(options, "valuesObject"), fieldAt(options, "values")];
  const inline = isMap(asObject?.value) || asText === undefined ? [asObject] : parseEmbedded(asText);
  const parameters = readParameters(request);
  const [kubeVersion, apiVersions] = [stringAt(helm, "kubeVersion"), textsAt(helm, "apiVersions")];
  return workspace.renderChart({
    ...locateChart(request, folder),
    name,
    namespace: stringAt(helm, "namespace") || stringAt(application.value, "spec", "destination", "namespace") || "default",
    values: [
      ...(await resolveValueFiles(request, folder)),
      ...inline.flatMap((part) => readInlineValues(part, workspace)),
      ...parameters.flatMap(({ values }) => values),
      ...(await readFileParameters(request, folder)),
    ],
    flags: parameters.flatMap(({ flags }) => flags),
    operation: "template",
    includeCrds: valueAt(helm, "skipCrds") !== true,
    skipSchemaValidation: valueAt(helm, "skipSchemaValidation") === true,
    capabilities: { ...(kubeVersion && { kubeVersion }), ...(apiVersions.length > 0 && { apiVersions }) },
  });
}

function locateChart({ source, workspace }: SourceRequest, folder: SourceFolder | undefined): Pick<Release, "chart" | "remote"> {
  const at = locateRevision(source);
  if (folder?.remote !== undefined)
    return { chart: path.relative(folder.top, folder.folder), remote: toRemoteChart(folder.remote, at, workspace) };
  if (folder !== undefined) return { chart: folder.folder };
  const [url = "", chart = ""] = ["repoURL", "chart"].map((key) => stringAt(source.value, key));
  const version = readVersionField(fieldAt(source, "targetRevision"));
  // An address without a scheme is an OCI registry; one with oci:// names the chart itself.
  const remote = url.startsWith("oci://")
    ? toOciChartSource(url, version)
    : toChartSource(url.includes("://") ? url : `oci://${url}`, chart, version);
  return { chart: "", remote: toRemoteChart(remote, at, workspace) };
}

function readParameters({ application, source, workspace }: SourceRequest): readonly Pick<Release, "values" | "flags">[] {
  const parameters = itemsAt(source, "helm", "parameters").map((part) => ({ part, isString: valueAt(part.value, "forceString") === true }));
  // Helm applies --set-string after --set.
  const byName = new Map(
    parameters
      .sort((a, b) => Number(a.isString) - Number(b.isString))
      .map((parameter) => [stringAt(parameter.part.value, "name") ?? "", parameter]),
  );
  return [...byName].map(([name, { part, isString }]) => {
    const text = expandBuildVariables(String(valueAt(part.value, "value") ?? ""), source.value, application.value);
    if (text.includes(unknownVariable)) return { values: [{ unknown: unknownVariableOrigin, paths: [parseSetName(name)] }], flags: [] };
    return setParameter(name, text, fieldAt(part, "value") ?? fieldAt(part, "name") ?? part, isString, workspace);
  });
}

async function readFileParameters(request: SourceRequest, folder: SourceFolder | undefined): Promise<readonly ValuesSource[]> {
  const values: ValuesSource[] = [];
  for (const parameter of itemsAt(request.source, "helm", "fileParameters")) {
    const [name, at] = [stringAt(parameter.value, "name") ?? "", fieldAt(parameter, "path") ?? parameter];
    const text = await readFileParameter(at, request, folder);
    const part = text === undefined ? undefined : setAsValues(name, text, at, true);
    values.push(
      ...(part ? readInlineValues(part, request.workspace) : [{ unknown: `the file parameter ${name}`, paths: [parseSetName(name)] }]),
    );
  }
  return values;
}
