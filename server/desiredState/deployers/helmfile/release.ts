/** Renders one release of a helmfile. */
import path from "node:path";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { asMap, listAt, stringAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { ApplyDeclaration } from "../../../io/files/public.ts";
import { isVersionInRange } from "../../../io/remoteSources/public.ts";
import type { Release, ValuesSource } from "../../render/helm/release.ts";
import { assembleLocatedMap, getFields, type LocatedValue, locateKey } from "../../render/locatedValues.ts";
import { throwFailureAt, throwRenderErrorAt } from "../../render/refusals.ts";
import {
  convertSetParameter,
  findUnknownHelmValues,
  parseSetFlagKeys,
  readInlineValues,
  toOciChartSource,
  toRemoteChart,
  toRemoteChartSource,
} from "../chartValues.ts";
import type { RenderingWithRelease, UnitWorkspace } from "../discovery.ts";
import { fieldAt, itemsAt, parseLocatedObjects } from "../locatedFields.ts";
import { findMatchingStringPaths, markUnknownStrings, refuseUnknownOptions } from "../uncertainty.ts";
import { readPostRenderer } from "./postRenderer.ts";
import {
  expandReleasePlaceholders,
  findLocalChart,
  type HelmfileState,
  helmfileBuildAdvice,
  readHelmfileState,
} from "./state.ts";
import { restoreStringScalars } from "./writtenText.ts";

/**
 * Options of `helmDefaults` and releases that are modelled, or that change neither the objects nor how they are
 * applied.
 */
const knownCommonOptions: readonly string[] = [
  ...[
    "reuseValues",
    "skipSchemaValidation",
    "kubeContext",
    "createNamespace",
    "verify",
    "keyring",
    "wait",
    "waitRetries",
    "waitForJobs",
  ],
  ...["timeout", "atomic", "rollbackOnFailure", "cleanupOnFail", "historyMax", "skipDeps", "skipRefresh", "cascade"],
  ...[
    "deleteWait",
    "deleteTimeout",
    "suppressOutputLineRegex",
    "disableValidation",
    "disableAutoDetectedKubeVersionForDiff",
    "diffArgs",
  ],
  ...["insecureSkipTLSVerify", "plainHttp", "syncReleaseLabels", "trackMode", "recreatePods", "helmStuckGrace"],
  ...["takeOwnership", "forceConflicts", "serverSide", "postRenderer", "postRendererArgs"],
];
const knownHelmDefaultsOptions: readonly string[] = [...knownCommonOptions, "skipCRDs"];
const knownReleaseOptions: readonly string[] = [
  ...knownCommonOptions,
  ...[
    "name",
    "namespace",
    "chart",
    "chartPath",
    "version",
    "values",
    "secrets",
    "set",
    "setString",
    "installed",
    "condition",
    "labels",
  ],
  ...[
    "needs",
    "hooks",
    "description",
    "missingFileHandler",
    "suppressDiff",
    "disableValidationOnInstall",
    "apiVersions",
    "kubeVersion",
  ],
  ...[
    "trackTimeout",
    "trackLogs",
    "trackFailedLogs",
    "trackKinds",
    "skipKinds",
    "trackResources",
    "trackFailOnError",
    "unitTests",
  ],
  ...["kubedogQPS", "kubedogBurst", "missingFileHandlerConfig"],
];
/** Release options that use templates. `helmfile build` has already applied them, but still prints them. */
const templatedReleaseOptions: readonly string[] = [
  "inherit",
  "valuesTemplate",
  "setTemplate",
  "installedTemplate",
  "waitTemplate",
  "verifyTemplate",
];

const secretReferenceOrigin = "secret references that helmfile resolves";
const hasSecretReference = (text: string): boolean => /ref\+\w+:\/\//.test(text);

export async function renderRelease(
  declaration: ApplyDeclaration,
  document: LocatedValue,
  workspace: UnitWorkspace,
): Promise<RenderingWithRelease> {
  const state = await readHelmfileState(document, workspace);
  const writtenEntry = state.releases.find((item) => equalValues(item.value, declaration.value));
  // The release is missing from the state if a later document of the helmfile replaces the list of releases.
  if (writtenEntry === undefined) return { rendering: { objects: [], files: new Map() } };
  const releaseEntry = withCommonFields(withoutUnusedOptions(restoreStringScalars(writtenEntry)), state);
  const { value } = releaseEntry;
  const name = stringAt(value, "name") ?? declaration.name;
  const settings = state.settings.value;
  refuseUnsupportedRelease(releaseEntry, state);
  const condition = stringAt(value, "condition");
  if (condition && valueAt(settings, "renderedvalues", ...condition.split(".")) === false)
    return { rendering: { objects: [], files: new Map() } };
  const target = {
    name,
    namespace: expandReleasePlaceholders(stringAt(value, "namespace") ?? "", value) || undefined,
    contexts: listContexts(value, state),
  };
  if (isUninstalled(value)) return renderUninstall(target, releaseEntry, state, workspace);
  const serverSide = readServerSideOption([
    fieldAt(releaseEntry, "serverSide"),
    fieldAt(state.settings, "helmDefaults", "serverSide"),
  ]);
  const getOption = (key: string): Value | undefined =>
    valueAt(value, key) ?? valueAt(settings, "helmDefaults", key) ?? valueAt(settings, key);
  const nameField = fieldAt(writtenEntry, "name");
  const parameters = ["set", "setString"].flatMap((key) =>
    itemsAt(releaseEntry, key).map((item) => readSetParameter(item, key === "setString", value, workspace)),
  );
  const values = await Promise.all(
    itemsAt(releaseEntry, "values").map((item) => readValuesEntry(item, value, state, workspace)),
  );
  const { release, rendering } = await workspace.renderChart({
    ...(await locateChart(releaseEntry, state, workspace)),
    ...target,
    values: [
      ...(getOption("reuseValues") === true ? [{ unknown: "the last release" }] : []),
      ...values.flat(),
      ...(listAt(value, "secrets").length > 0 ? [{ unknown: "the release's secrets files" }] : []),
      ...parameters.flatMap((item) => item.values),
    ],
    flags: parameters.flatMap(({ flags }) => flags),
    postRenderer: readPostRenderer(releaseEntry, state),
    workingFolder: state.folder,
    ...(nameField && !state.isBuildOutput && { entry: locateKey(nameField) }),
    skipsCrds: valueAt(settings, "helmDefaults", "skipCRDs") === true,
    skipSchemaValidation: getOption("skipSchemaValidation") === true,
    upgradeFlags: {
      createNamespace: getOption("createNamespace") !== false,
      // A release cannot override `takeOwnership: true` in `helmDefaults`.
      takeOwnership: getOption("takeOwnership") === true || valueAt(settings, "helmDefaults", "takeOwnership") === true,
      forceConflicts: getOption("forceConflicts") === true,
      serverSide,
      rollsBackOnFailure: getOption("atomic") === true || getOption("rollbackOnFailure") === true,
      cleansUpOnFailure: getOption("cleanupOnFail") === true,
      waits: getOption("wait") === true,
      verifiesChart: getOption("verify") === true,
      recreatesPods: getOption("recreatePods") === true,
      isSetByHelmfile: true,
    },
  });
  return { release, rendering: markUnknownStrings(rendering, secretReferenceOrigin, hasSecretReference) };
}

function isUninstalled(release: Value): boolean {
  return valueAt(release, "installed") === false;
}

/** The options that decide whether a release is uninstalled, and where. */
const uninstallOptions = [
  "name",
  "namespace",
  "kubeContext",
  "chart",
  "installed",
  "installedTemplate",
  "condition",
  "inherit",
];

/** An uninstall needs no values, so those that cannot be read must not keep it from being checked. */
function withoutUnusedOptions(entry: LocatedValue): LocatedValue {
  if (!isUninstalled(entry.value)) return entry;
  return { ...entry, value: new Map([...asMap(entry.value)].filter(([key]) => uninstallOptions.includes(key))) };
}

/** The chart is neither fetched nor rendered. Its folder only selects the project config's entries. */
async function renderUninstall(
  target: Pick<Parameters<UnitWorkspace["renderChart"]>[0], "name" | "namespace"> & {
    readonly contexts: readonly string[];
  },
  releaseEntry: LocatedValue,
  { folder, isBuildOutput }: HelmfileState,
  workspace: UnitWorkspace,
): Promise<RenderingWithRelease> {
  const { value } = releaseEntry;
  const installedField = isBuildOutput ? undefined : fieldAt(releaseEntry, "installed");
  const reference = expandReleasePlaceholders(stringAt(value, "chart") ?? "", value);
  const chart = (await findLocalChart(reference, folder, workspace.repository)) ?? folder;
  const upgradeFlags = { isSetByHelmfile: true, uninstalls: true } as const;
  return workspace.renderChart({
    ...target,
    ...(installedField && { entry: locateKey(installedField) }),
    chart,
    values: [],
    flags: [],
    valuesPolicy: "reset",
    upgradeFlags,
  });
}

/** The helmfile's namespace and chart replace the release's, the former also in `{{ .Release.Namespace }}`. */
function withCommonFields(releaseEntry: LocatedValue, { settings }: HelmfileState): LocatedValue {
  const common = [...getFields(settings)].filter(([key, { value }]) => ["namespace", "chart"].includes(key) && value);
  return common.length === 0
    ? releaseEntry
    : assembleLocatedMap(new Map([...getFields(releaseEntry), ...common]), releaseEntry);
}

/** Counterparts in Go: `ApplyOverrides`, `ExecuteTemplates` and `kubeConnectionFlags`. */
function listContexts(
  release: Value,
  { settings: { value: settings }, isBuildOutput }: HelmfileState,
): readonly string[] {
  const named = [settings, release, valueAt(settings, "helmDefaults")]
    .map((one) => stringAt(one, "kubeContext"))
    .find(Boolean);
  if (named) return [named];
  // `helmfile build` prints all environments, and not which of them it was run for.
  const environments = isBuildOutput
    ? [...asMap(valueAt(settings, "environments")).values()]
    : [valueAt(settings, "environments", "default")];
  return [...new Set(environments.flatMap((environment) => stringAt(environment, "kubeContext") || []))];
}

function refuseUnsupportedRelease(releaseEntry: LocatedValue, { isBuildOutput, settings }: HelmfileState): void {
  const { value } = releaseEntry;
  const usesTemplates =
    [...templatedReleaseOptions, "condition"].some((key) => valueAt(value, key) !== undefined) ||
    valueAt(settings.value, "defaultInherit") !== undefined ||
    findMatchingStringPaths(value, (text) => expandReleasePlaceholders(text, value).includes("{{")).some(
      ([key]) => key !== "hooks",
    ) ||
    findMatchingStringPaths(valueAt(value, "values") ?? null, (text) => text.includes("{{")).some(
      (keys) => keys.length > 1,
    );
  if ((usesTemplates && !isBuildOutput) || stringsAt(value, "values").some((file) => file.endsWith(".gotmpl")))
    throwRenderErrorAt(
      releaseEntry,
      "the release uses templates, and helmfile is never run",
      helmfileBuildAdvice,
      "plugin",
    );
  if (isUninstalled(value)) return;
  refuseUnknownOptions(releaseEntry, "releases", [...knownReleaseOptions, ...templatedReleaseOptions]);
  refuseUnknownOptions(fieldAt(settings, "helmDefaults"), "helmDefaults", knownHelmDefaultsOptions);
}

/**
 * Reads `serverSide`; undefined for Helm's default, "auto". The first of `fields` that is set decides, and an unquoted
 * `false` is set. Counterpart in Go: `resolveServerSideValue`.
 */
function readServerSideOption(fields: readonly (LocatedValue | undefined)[]): boolean | undefined {
  const field = fields.find((candidate) => (candidate?.value ?? "") !== "");
  if (field === undefined || field.value === "auto") return undefined;
  const text = String(field.value);
  if (text !== "true" && text !== "false")
    throwRenderErrorAt(field, "helmfile rejects this value of serverSide", 'Use "true", "false" or "auto"');
  return text === "true";
}

async function locateChart(
  releaseEntry: LocatedValue,
  state: HelmfileState,
  workspace: UnitWorkspace,
): Promise<Pick<Release, "chart" | "remote">> {
  const chartField =
    fieldAt(releaseEntry, "chart") ?? throwRenderErrorAt(releaseEntry, "the release names no chart", "Add chart");
  const chart = expandReleasePlaceholders(String(chartField.value), releaseEntry.value);
  const folder = await findLocalChart(chart, state.folder, workspace.repository);
  if (folder !== undefined) return { chart: folder };
  const versionField = fieldAt(releaseEntry, "version");
  const version = versionField && String(versionField.value ?? "");
  if (chart.startsWith("oci://"))
    return {
      chart: "",
      remote: toRemoteChart(toOciChartSource(chart, version), versionField ?? chartField, workspace),
    };
  const [, repositoryAlias, name = ""] = /^(\w[\w.-]*)\/([\w./-]+)$/.exec(chart) ?? [];
  if (repositoryAlias === undefined)
    throwRenderErrorAt(
      chartField,
      `${chart} is not a chart of this repository or of a chart repository`,
      'Check the output of "helmfile template" with -f -',
    );
  const repository = state.chartRepositories.findLast((item) => stringAt(item, "name") === repositoryAlias);
  const url = stringAt(repository, "url") ?? repositoryAlias;
  // The lock file covers only the chart repositories that the helmfile declares.
  const pinnedVersion =
    repository === undefined ? version : resolveLockedVersion(state, name, version, versionField ?? chartField);
  const source =
    valueAt(repository, "oci") === true
      ? toOciChartSource(`oci://${url}/${name}`, pinnedVersion)
      : toRemoteChartSource(url, name, pinnedVersion);
  return { chart: "", remote: toRemoteChart(source, versionField ?? chartField, workspace) };
}

/**
 * Returns the first version in the lock file that satisfies the range, regardless of its repository.
 * Counterpart in Go: `ResolvedDependencies.Get`.
 */
function resolveLockedVersion(
  { lockFile }: HelmfileState,
  chart: string,
  version: string | undefined,
  errorLocation: LocatedValue,
): string | undefined {
  if (lockFile === undefined) return version;
  const versionRange = version || "*";
  // A chart in a subfolder of an OCI registry is locked under its last path segment, or under its full path by older
  // helmfile versions.
  const lockedVersion = [path.posix.basename(chart), chart]
    .flatMap((name) => lockFile.entries.filter((entry) => stringAt(entry, "name") === name))
    .map((entry) => stringAt(entry, "version") ?? "")
    .find((candidate) => isVersionInRange(candidate, versionRange));
  return (
    lockedVersion ??
    throwRenderErrorAt(
      errorLocation,
      `${lockFile.name} has no version of ${chart} that matches ${versionRange}`,
      'Run "helmfile deps"',
    )
  );
}

async function readValuesEntry(
  entry: LocatedValue,
  release: Value,
  state: HelmfileState,
  workspace: UnitWorkspace,
): Promise<readonly ValuesSource[]> {
  if (typeof entry.value !== "string")
    return [
      ...readInlineValues(entry, workspace),
      ...findUnknownHelmValues(entry.value, secretReferenceOrigin, hasSecretReference),
    ];
  const name = expandReleasePlaceholders(entry.value, release);
  if (/[*?[]|:\/\/|::/.test(name))
    throwRenderErrorAt(
      entry,
      "only helmfile resolves patterns and addresses of values files",
      helmfileBuildAdvice,
      "plugin",
    );
  const file = path.resolve(state.folder, name);
  const text = await workspace.readText(file, workspace.repository.top);
  if (text === undefined) {
    const missingFileHandler =
      stringAt(release, "missingFileHandler") || stringAt(state.settings.value, "missingFileHandler") || "Error";
    return missingFileHandler === "Error"
      ? throwFailureAt(entry, `the values file ${name} is not there`, "Correct the path", { missingPath: file })
      : [];
  }
  if (!hasSecretReference(text)) return [file];
  const unknownValues = parseLocatedObjects(file, text).flatMap(({ value }) =>
    findUnknownHelmValues(value, secretReferenceOrigin, hasSecretReference),
  );
  return [file, ...unknownValues];
}

function readSetParameter(
  parameter: LocatedValue,
  isString: boolean,
  release: Value,
  workspace: UnitWorkspace,
): Pick<Release, "values" | "flags"> {
  const name = stringAt(parameter.value, "name") ?? "";
  const valueField = fieldAt(parameter, "value");
  const escapedItems = listAt(parameter.value, "values").map((item) => String(item).replaceAll(",", "\\,"));
  const text =
    expandReleasePlaceholders(String(valueField?.value ?? ""), release).replace(/^\{/, "\\{") ||
    (escapedItems.length > 0 ? `{${escapedItems.join(",")}}` : "");
  if (stringAt(parameter.value, "file") || hasSecretReference(text))
    return { values: [{ unknown: `the parameter ${name}`, paths: [parseSetFlagKeys(name)] }], flags: [] };
  return text === ""
    ? { values: [], flags: [] }
    : convertSetParameter(name, text, valueField ?? parameter, isString, workspace);
}
