/** The cluster-wide settings in the ConfigMap argocd-cm that concern an apply. */

import { asMap, isList, isMap, listAt, stringsAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { type ApplyRequest, type DeployerConfig, identifyObject } from "../deployer.ts";
import { matchesArgoGlob } from "../globs.ts";
import { parseFirstYamlValue } from "../locatedFields.ts";

interface ArgoCmResourceSettings {
  /** The global ignore rules, converted to the form of an Application's `ignoreDifferences`. */
  readonly ignoreDifferences: readonly Value[];
  readonly exclusions: readonly Value[];
  readonly inclusions: readonly Value[];
  readonly unreadableKey?: string | undefined;
}

export function readResourceSettings(argoConfigMap: Value | undefined): ArgoCmResourceSettings {
  const data = valueAt(argoConfigMap, "data");
  return isMap(data) ? parseSettings(data) : { ignoreDifferences: [], exclusions: [], inclusions: [] };
}

const ignoreDifferencesPrefix = "resource.customizations.ignoreDifferences.";

const parseSettings = memoize((data: ReadonlyMap<string, Value>): ArgoCmResourceSettings => {
  const legacyCustomizations = asMap(parseYamlSetting(data.get("resource.customizations")));
  const ruleYamlByGroupKind = new Map(
    [...legacyCustomizations].map(([kind, value]) => [kind, valueAt(value, "ignoreDifferences")]),
  );
  for (const [key, text] of data) {
    if (key.startsWith(ignoreDifferencesPrefix))
      ruleYamlByGroupKind.set(
        key === `${ignoreDifferencesPrefix}all` ? "*/*" : key.slice(ignoreDifferencesPrefix.length).replace("_", "/"),
        text,
      );
  }
  const ignoreDifferences = [...ruleYamlByGroupKind].flatMap(([groupKind, text]) => {
    const [kind = "", group = ""] = groupKind.split("/").reverse();
    const rule = parseYamlSetting(text);
    return isMap(rule) ? [new Map(rule).set("group", group).set("kind", kind)] : [];
  });
  return {
    ignoreDifferences,
    exclusions: listAt(parseYamlSetting(data.get("resource.exclusions"))),
    inclusions: listAt(parseYamlSetting(data.get("resource.inclusions"))),
    unreadableKey: [...data].find(([key, text]) => !isReadable(key, text))?.[0],
  };
});

export function parseYamlSetting(text: Value | undefined): Value | undefined {
  return typeof text !== "string" || text.length > 1_048_576 ? undefined : parseFirstYamlValue(text);
}

/**
 * Whether Argo CD can decode a setting. If it cannot, it compares and syncs no Application. Counterpart in Go:
 * `getComparisonSettings`.
 */
function isReadable(key: string, text: Value): boolean {
  const [, name, type, groupKind = ""] =
    /^resource\.(exclusions|inclusions|compareoptions|customizations)(?:\.(\w+)\.(.+))?$/.exec(key) ?? [];
  if (groupKind.split("_").length > 2) return false;
  if (name === undefined || ["health", "actions", "useOpenLibs"].includes(type ?? "")) return true;
  if (type !== undefined && !["ignoreDifferences", "ignoreResourceUpdates", "knownTypeFields"].includes(type))
    return false;
  const value = parseYamlSetting(text);
  const entries = name.endsWith("clusions") || type === "knownTypeFields" ? value : [value];
  const hasLists = (entry: Value | undefined): boolean =>
    listKeys.every((listKey) => isList(valueAt(entry, listKey) ?? []));
  return value === null || (Array.isArray(entries) && entries.every((entry) => isMap(entry) && hasLists(entry)));
}

const listKeys = ["apiGroups", "kinds", "clusters", "jsonPointers", "jqPathExpressions", "managedFieldsManagers"];

/**
 * Warns if resource.exclusions or resource.inclusions may make Argo CD skip the object. This is uncertain, since a
 * filter can be limited to cluster addresses that only Argo CD knows. Also warns of a setting that cannot be read.
 */
export function listSettingsWarnings(request: ApplyRequest): readonly string[] {
  const { unreadableKey } = readResourceSettings(request.settings);
  if (unreadableKey !== undefined) return [`Argo CD may sync nothing: ${unreadableKey} of argocd-cm is malformed`];
  return listExclusionWarnings(request, identifyObject(request));
}

export function listExclusionWarnings(
  { settings, controller }: Pick<DeployerConfig, "settings" | "controller">,
  { group, kind }: Record<"group" | "kind", string>,
): readonly string[] {
  const { exclusions, inclusions } = readResourceSettings(settings ?? controller?.writtenSettings);
  const matchesAny = (globs: readonly string[], text: string): boolean =>
    globs.length === 0 || globs.some((glob) => matchesArgoGlob(glob, text) !== false);
  const matchesFilter = (filter: Value): boolean =>
    matchesAny(stringsAt(filter, "apiGroups"), group) && matchesAny(stringsAt(filter, "kinds"), kind);
  if (exclusions.some(matchesFilter)) return [`Argo CD may skip it: resource.exclusions of argocd-cm has ${kind}`];
  return inclusions.length === 0 || inclusions.some(matchesFilter)
    ? []
    : [`Argo CD may skip it: resource.inclusions of argocd-cm lacks ${kind}`];
}
