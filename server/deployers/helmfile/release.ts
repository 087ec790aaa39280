/** Renders one release of a helmfile. */
import path from "node:path";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { listAt, stringAt, textsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { Declaration } from "../../files/declarations.ts";
import type { Release, ValuesSource } from "../../render/helm/release.ts";
import type { LocatedValue } from "../../render/locatedValues.ts";
import { refuseAt } from "../../render/refusals.ts";
import { isInRange } from "../../sources/versionRanges.ts";
import {
  findUnknownStrings,
  parseSetName,
  readInlineValues,
  setParameter,
  toChartSource,
  toOciChartSource,
  toRemoteChart,
} from "../chartValues.ts";
import type { DeployedRendering, UnitWorkspace } from "../discovery.ts";
import { fieldAt, itemsAt, parseObjects } from "../locatedFields.ts";
import { findStrings, markUnknownStrings, refuseUnknownOptions } from "../uncertainty.ts";
import { buildFirst, expandReleaseFields, findLocalChart, type HelmfileState, readState } from "./state.ts";
import { keepWrittenText } from "./writtenText.ts";

/** Options of `helmDefaults` and releases that are modelled, or that change neither the objects nor how they are applied. */
const commonOptions: readonly string[] = [
  ...["reuseValues", "skipSchemaValidation", "kubeContext", "createNamespace", "verify", "keyring", "wait", "waitRetries", "waitForJobs"],
  ...["timeout", "atomic", "rollbackOnFailure", "cleanupOnFail", "historyMax", "skipDeps", "skipRefresh", "skipCRDs", "cascade"],
  ...["deleteWait", "deleteTimeout", "suppressOutputLineRegex", "disableValidation", "disableAutoDetectedKubeVersionForDiff", "diffArgs"],
  ...["insecureSkipTLSVerify", "plainHttp", "syncReleaseLabels", "trackMode", "recreatePods", "helmStuckGrace"],
  ...["takeOwnership", "forceConflicts"],
];
const releaseOptions: readonly string[] = [
  ...commonOptions,
  ...["name", "namespace", "chart", "chartPath", "version", "values", "secrets", "set", "setString", "installed", "condition", "labels"],
  ...["needs", "hooks", "description", "missingFileHandler", "suppressDiff", "disableValidationOnInstall", "apiVersions", "kubeVersion"],
  ...["trackTimeout", "trackLogs", "trackFailedLogs", "trackKinds", "skipKinds", "trackResources", "trackFailOnError", "unitTests"],
  ...["kubedogQPS", "kubedogBurst", "missingFileHandlerConfig"],
];
/** `helmfile build` has applied these, and still prints them. */
const templateOptions: readonly string[] = [
  "inherit",
  "valuesTemplate",
  "setTemplate",
  "installedTemplate",
  "waitTemplate",
  "verifyTemplate",
];

const referenceOrigin = "secret references that helmfile resolves";
const isReference = (text: string): boolean => /ref\+\w+:\/\//.test(text);

export async function renderRelease(
  declaration: Declaration,
  document: LocatedValue,
  workspace: UnitWorkspace,
): Promise<DeployedRendering> {
  const entry = keepWrittenText(itemsAt(document, "releases").find((item) => equalValues(item.value, declaration.value)) ?? document);
  const { value } = entry;
  const name = stringAt(value, "name") ?? declaration.name;
  const state = await readState(document, workspace);
  const settings = state.settings.value;
  refuseUnmodelled(entry, state);
  const condition = stringAt(value, "condition");
  if (condition && valueAt(settings, "renderedvalues", ...condition.split(".")) === false)
    return { rendering: { objects: [], files: new Map() } };
  const option = (key: string): Value | undefined =>
    valueAt(value, key) ?? valueAt(settings, "helmDefaults", key) ?? valueAt(settings, key);
  const parameters = ["set", "setString"].flatMap((key) =>
    itemsAt(entry, key).map((item) => readParameter(item, key === "setString", value, workspace)),
  );
  const values = await Promise.all(itemsAt(entry, "values").map((item) => readValues(item, value, state, workspace)));
  const { release, rendering } = await workspace.renderChart({
    ...(await locateChart(entry, state, workspace)),
    name,
    namespace: stringAt(settings, "namespace") || expandReleaseFields(stringAt(value, "namespace") ?? "", value) || undefined,
    values: [
      ...(option("reuseValues") === true ? [{ unknown: "the last release" }] : []),
      ...values.flat(),
      ...(listAt(value, "secrets").length > 0 ? [{ unknown: "the release's secrets files" }] : []),
      ...parameters.flatMap((item) => item.values),
    ],
    flags: parameters.flatMap(({ flags }) => flags),
    skipsCrds: option("skipCRDs") === true,
    skipSchemaValidation: option("skipSchemaValidation") === true,
    upgradeFlags: {
      createNamespace: option("createNamespace") !== false,
      // A release cannot switch this default off.
      takeOwnership: option("takeOwnership") === true || valueAt(settings, "helmDefaults", "takeOwnership") === true,
      forceConflicts: option("forceConflicts") === true,
    },
  });
  const context = option("kubeContext");
  const notes = [
    ...(rendering.notes ?? []),
    ...(option("namespace") ? [] : [`the release ${name} names no namespace, so ${release.namespace} is assumed`]),
    ...(context ? [`helmfile deploys ${name} to the context ${String(context)}; select it with --context`] : []),
  ];
  return { release, rendering: { ...markUnknownStrings(rendering, referenceOrigin, isReference), notes } };
}

function refuseUnmodelled(entry: LocatedValue, { isBuilt, settings }: HelmfileState): void {
  const { value } = entry;
  const usesTemplates =
    [...templateOptions, "condition"].some((key) => valueAt(value, key) !== undefined) ||
    valueAt(settings.value, "defaultInherit") !== undefined ||
    findStrings(value, (text) => expandReleaseFields(text, value).includes("{{")).some(([key]) => key !== "hooks") ||
    findStrings(valueAt(value, "values") ?? null, (text) => text.includes("{{")).some((keys) => keys.length > 1);
  if ((usesTemplates && !isBuilt) || textsAt(value, "values").some((file) => file.endsWith(".gotmpl")))
    refuseAt(entry, "the release uses templates, and helmfile is never run", buildFirst);
  const installed = fieldAt(entry, "installed");
  if (installed?.value === false)
    refuseAt(installed, "helmfile uninstalls this release if it exists", "Remove the entry once the release is gone");
  refuseUnknownOptions(entry, "releases", [...releaseOptions, ...templateOptions]);
  refuseUnknownOptions(fieldAt(settings, "helmDefaults"), "helmDefaults", commonOptions);
}

async function locateChart(
  entry: LocatedValue,
  state: HelmfileState,
  workspace: UnitWorkspace,
): Promise<Pick<Release, "chart" | "remote">> {
  const at = fieldAt(entry, "chart") ?? refuseAt(entry, "the release names no chart", "Add chart");
  const chart = expandReleaseFields(String(at.value), entry.value);
  const folder = await findLocalChart(chart, state.folder, workspace.repository);
  if (folder !== undefined) return { chart: folder };
  const versionField = fieldAt(entry, "version");
  const version = versionField && String(versionField.value ?? "");
  if (chart.startsWith("oci://"))
    return { chart: "", remote: toRemoteChart(toOciChartSource(chart, version), versionField ?? at, workspace) };
  const [, alias, name = ""] = /^(\w[\w.-]*)\/([\w./-]+)$/.exec(chart) ?? [];
  if (alias === undefined)
    refuseAt(
      at,
      `${chart} is not a chart of this repository or of a chart repository`,
      'Check the output of "helmfile template" with -f -',
    );
  const repository = state.repositories.findLast((item) => stringAt(item, "name") === alias);
  const url = stringAt(repository, "url") ?? alias;
  // The lock covers only the repositories that the helmfile declares.
  const pinned = repository === undefined ? version : applyLock(state, name, version, versionField ?? at);
  const source = valueAt(repository, "oci") === true ? toOciChartSource(`oci://${url}/${name}`, pinned) : toChartSource(url, name, pinned);
  return { chart: "", remote: toRemoteChart(source, versionField ?? at, workspace) };
}

/** Counterpart in Go: `ResolvedDependencies.Get`, which takes the first entry in range, whatever its repository. */
function applyLock({ lock }: HelmfileState, chart: string, version: string | undefined, at: LocatedValue): string | undefined {
  if (lock === undefined) return version;
  const range = version || "*";
  // A chart in a folder of an OCI registry is locked under its last name, or under its path by older versions.
  const locked = [path.posix.basename(chart), chart]
    .flatMap((name) => lock.entries.filter((entry) => stringAt(entry, "name") === name))
    .map((entry) => stringAt(entry, "version") ?? "")
    .find((candidate) => isInRange(candidate, range));
  return locked ?? refuseAt(at, `${lock.name} has no version of ${chart} that matches ${range}`, 'Run "helmfile deps"');
}

async function readValues(
  entry: LocatedValue,
  release: Value,
  state: HelmfileState,
  workspace: UnitWorkspace,
): Promise<readonly ValuesSource[]> {
  if (typeof entry.value !== "string")
    return [...readInlineValues(entry, workspace), ...findUnknownStrings(entry.value, referenceOrigin, isReference)];
  const name = expandReleaseFields(entry.value, release);
  if (/[*?[]|:\/\/|::/.test(name)) refuseAt(entry, "only helmfile resolves patterns and addresses of values files", buildFirst);
  const file = path.resolve(state.folder, name);
  const text = await workspace.readText(file, workspace.repository.top);
  if (text === undefined) {
    const handler = stringAt(release, "missingFileHandler") || stringAt(state.settings.value, "missingFileHandler") || "Error";
    return handler === "Error" ? refuseAt(entry, `the values file ${name} is not there`, "Correct the path") : [];
  }
  return [
    file,
    ...(isReference(text) ? parseObjects(file, text).flatMap(({ value }) => findUnknownStrings(value, referenceOrigin, isReference)) : []),
  ];
}

function readParameter(
  parameter: LocatedValue,
  isString: boolean,
  release: Value,
  workspace: UnitWorkspace,
): Pick<Release, "values" | "flags"> {
  const [name, written] = [stringAt(parameter.value, "name") ?? "", fieldAt(parameter, "value")];
  const items = listAt(parameter.value, "values").map((item) => String(item).replaceAll(",", "\\,"));
  const text =
    expandReleaseFields(String(written?.value ?? ""), release).replace(/^\{/, "\\{") || (items.length > 0 ? `{${items.join(",")}}` : "");
  if (stringAt(parameter.value, "file") || isReference(text))
    return { values: [{ unknown: `the parameter ${name}`, paths: [parseSetName(name)] }], flags: [] };
  return text === "" ? { values: [], flags: [] } : setParameter(name, text, written ?? parameter, isString, workspace);
}
