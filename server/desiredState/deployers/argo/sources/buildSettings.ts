/**
 * How the repository configures Argo CD to build kustomizations: `kustomize.buildOptions`, and plugins that do nothing
 * but call kustomize. Invariant: a plugin's command is only recognized, never run.
 */
import { isList, isMap, listAt, stringAt, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { splitDocuments } from "../../../../../shared/manifest/documents.ts";
import { readDocumentsAsKubectl } from "../../../../../shared/manifest/kubectlValues.ts";
import type { DeployerSetting, Repository } from "../../../../io/files/public.ts";
import type { DeployerBuildOptions } from "../../../render/kustomize/layerModel.ts";
import { parseFirstYamlValue } from "../../locatedFields.ts";

type KustomizeBuildFlags = Pick<DeployerBuildOptions, "loadsOutsideRoot" | "inflatesCharts" | "passesCapabilities">;

const buildOptionsKey = "kustomize.buildOptions";
const linksOutKey = "reposerver.allow.oob.symlinks";
/** The keys of argocd-cm that limit a sync. They are read here too, since they stand in the same files. */
const syncLimitKeys: readonly string[] = ["resource.exclusions", "resource.inclusions", "globalProjects"];
const buildSettingsPattern =
  /resource\.(?:ex|in)clusions|globalProjects|kustomize\.buildOptions|allow\.oob\.symlinks|[Cc]onfigManagementPlugin|\scmp:/;
const noLoadRestrictionsPattern = /--load[-_]restrictor[= ](?:LoadRestrictionsNone|none)\b/;
/** The nesting limit of the settings search, deep enough for a ConfigMap in a subchart's values in a HelmRelease. */
const maxSearchDepth = 10;
const maxVisitedValues = 100_000;
const maxCommandWords = 10;
const maxWordLength = 200;

/** Reads argocd-cm, ConfigManagementPlugins and the values of Argo CD's chart, wherever in a file they are nested. */
export function readBuildSettings(text: string): readonly DeployerSetting[] {
  const settings: DeployerSetting[] = [];
  let remainingValues = maxVisitedValues;
  function addPlugin(name: string | undefined, spec: Value | undefined): void {
    const nameParts = [name, stringAt(spec, "version")].flatMap((word) => (word ? word.slice(0, maxWordLength) : []));
    if (remainingValues-- > 0) settings.push({ name: `plugin ${nameParts.join("-")}`, value: readPluginCommand(spec) });
  }
  function visit(value: Value, key: string, depth: number): void {
    if (depth > maxSearchDepth || remainingValues-- <= 0) return;
    if (typeof value === "string" && key === buildOptionsKey)
      settings.push({ name: key, value: value.slice(0, maxCommandWords * maxWordLength) });
    else if (typeof value === "string" && syncLimitKeys.includes(key)) settings.push({ name: key, value });
    else if (key === linksOutKey) settings.push({ name: key, value: String(value === true || value === "true") });
    else if (typeof value === "string" && (key === "configManagementPlugins" || buildSettingsPattern.test(value))) {
      remainingValues -= value.length / 100;
      const embeddedYaml = parseFirstYamlValue(value);
      if (isMap(embeddedYaml) || isList(embeddedYaml)) visit(embeddedYaml, key, depth + 1);
    } else if (key === "configManagementPlugins")
      for (const plugin of listAt(value)) addPlugin(stringAt(plugin, "name"), plugin);
    else if (stringAt(value, "kind") === "ConfigManagementPlugin")
      addPlugin(stringAt(value, "metadata", "name"), valueAt(value, "spec"));
    else if (isMap(value) || isList(value)) {
      const plugins = key === "cmp" ? valueAt(value, "plugins") : undefined;
      if (isMap(plugins)) for (const [name, spec] of plugins) addPlugin(name, spec);
      for (const [name, child] of value.entries()) visit(child, String(name), depth + 1);
    }
  }
  if (!buildSettingsPattern.test(text)) return settings;
  const documents = splitDocuments(text).filter((document) => buildSettingsPattern.test(document.text));
  for (const value of documents.flatMap((document) => readDocumentsAsKubectl(document.text).documents))
    visit(value, "", 0);
  return settings;
}

/**
 * Returns a plugin's `generate` command line. Returns an empty string if it is too long to be a plain build, or if the
 * plugin has an `init` command, which may change any file.
 */
function readPluginCommand(spec: Value | undefined): string {
  const commandWords = ["command", "args"].flatMap((key) =>
    listAt(spec, "generate", key).slice(0, maxCommandWords + 1),
  );
  const isShort =
    commandWords.length <= maxCommandWords &&
    commandWords.every((word) => typeof word === "string" && word.length <= maxWordLength);
  return isShort && listAt(spec, "init", "command").length === 0 ? commandWords.join(" ").trim() : "";
}

/**
 * The build flags of a Kustomize source. `--enable-helm` is assumed, and compared with the live argocd-cm when the sync
 * is decided.
 */
export function findKustomizeBuildFlags({ findSetting }: Repository): KustomizeBuildFlags {
  const loadsOutsideRoot = findSetting(buildOptionsKey).some((options) => noLoadRestrictionsPattern.test(options));
  return { loadsOutsideRoot, inflatesCharts: true, passesCapabilities: true };
}

/** An argocd-cm with the limits of a sync that the repository sets to one value; undefined if it sets none. */
export function findWrittenSyncLimits({ findSetting }: Repository): Value | undefined {
  const entries = syncLimitKeys.flatMap((key) => {
    const [text, otherText] = new Set(findSetting(key));
    return text === undefined || otherText !== undefined ? [] : [[key, text] as const];
  });
  return entries.length === 0 ? undefined : new Map([["data", new Map(entries)]]);
}

export function enablesHelmInRepository({ findSetting }: Repository): boolean {
  return findSetting(buildOptionsKey).some((options) => options.includes("--enable-helm"));
}

export function allowsLinksOutOfRepository({ findSetting }: Repository): boolean {
  return findSetting(linksOutKey).includes("true");
}

/**
 * Whether argocd-cm has `--enable-helm` in `kustomize.buildOptions`, or in a per-version key such as
 * `kustomize.buildOptions.v5`.
 */
export function enablesHelmInCluster(argoConfigMap: Value): boolean {
  const data = valueAt(argoConfigMap, "data");
  return (
    isMap(data) &&
    [...data].some(([key, options]) => key.startsWith(buildOptionsKey) && String(options).includes("--enable-helm"))
  );
}

/**
 * The build flags of a plugin; undefined unless all its definitions in the repository are the same plain
 * `kustomize build`.
 */
export function findPluginKustomizeFlags(
  plugin: Value | undefined,
  { findSetting }: Repository,
): KustomizeBuildFlags | undefined {
  const [command = "", conflictingCommand] = new Set(findSetting(`plugin ${stringAt(plugin, "name")}`));
  const [, options] =
    /^(?:(?:\/bin\/)?(?:ba)?sh -c )?(?:kustomize build|kubectl kustomize)($| .*$)/.exec(command) ?? [];
  const remainingArguments = options?.replace(noLoadRestrictionsPattern, "").split(" ");
  if (
    conflictingCommand !== undefined ||
    !remainingArguments?.every((word) => ["", ".", "./", "--enable-helm"].includes(word))
  )
    return undefined;
  return {
    loadsOutsideRoot: noLoadRestrictionsPattern.test(command),
    inflatesCharts: remainingArguments.includes("--enable-helm"),
  };
}
