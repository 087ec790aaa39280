/** The cluster-wide settings in the ConfigMap argocd-cm that concern an apply. */
import { isList, isMap, stringsAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../shared/manifest/kubectlValues.ts";
import { memoize } from "../../../shared/ownership/memoize.ts";
import { matchesGoRegexp } from "../../../shared/schema/pattern.ts";
import { type ApplyRequest, identifyObject } from "../deployer.ts";

interface ArgoCmResourceSettings {
  /** The global ignore rules, converted to the form of an Application's `ignoreDifferences`. */
  readonly ignoreDifferences: readonly Value[];
  readonly exclusions: readonly Value[];
  readonly inclusions: readonly Value[];
}

export function readResourceSettings(argoConfigMap: Value | undefined): ArgoCmResourceSettings {
  const data = valueAt(argoConfigMap, "data");
  return isMap(data) ? parseSettings(data) : { ignoreDifferences: [], exclusions: [], inclusions: [] };
}

const ignoreDifferencesPrefix = "resource.customizations.ignoreDifferences.";
const maxResourceFilters = 200;

const parseSettings = memoize((data: ReadonlyMap<string, Value>): ArgoCmResourceSettings => {
  const legacyCustomizations = parseYaml(data.get("resource.customizations"));
  const ruleYamlByGroupKind = new Map(
    isMap(legacyCustomizations) ? [...legacyCustomizations].map(([kind, value]) => [kind, valueAt(value, "ignoreDifferences")]) : [],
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
    const rule = parseYaml(text);
    return isMap(rule) ? [new Map(rule).set("group", group).set("kind", kind)] : [];
  });
  const readFilters = (key: string): readonly Value[] => {
    const filters = parseYaml(data.get(key));
    return isList(filters) ? filters.slice(0, maxResourceFilters) : [];
  };
  return { ignoreDifferences, exclusions: readFilters("resource.exclusions"), inclusions: readFilters("resource.inclusions") };
});

export function parseYaml(text: Value | undefined): Value | undefined {
  if (typeof text !== "string" || text.length > 200_000) return undefined;
  // Nest the text under a key, since the manifest parser expects a top-level map and some settings are lists.
  return valueAt(readDocumentsAsKubectl(`setting:\n  ${text.replaceAll("\n", "\n  ")}`).documents[0], "setting");
}

/**
 * Warns if resource.exclusions or resource.inclusions may make Argo CD skip the object. This is uncertain, since a filter can be limited to
 * cluster addresses that only Argo CD knows.
 */
export function listResourceFilterWarnings(request: ApplyRequest): readonly string[] {
  const { exclusions, inclusions } = readResourceSettings(request.settings);
  const { group, kind } = identifyObject(request);
  const matchesAny = (globs: readonly string[], text: string): boolean =>
    globs.length === 0 || globs.some((glob) => matchesGlob(glob, text));
  const matchesFilter = (filter: Value): boolean =>
    matchesAny(stringsAt(filter, "apiGroups"), group) && matchesAny(stringsAt(filter, "kinds"), kind);
  if (exclusions.some(matchesFilter)) return [`Argo CD may skip it: resource.exclusions of argocd-cm has ${kind}`];
  return inclusions.length === 0 || inclusions.some(matchesFilter)
    ? []
    : [`Argo CD may skip it: resource.inclusions of argocd-cm lacks ${kind}`];
}

export function matchesGlob(glob: string, text: string): boolean {
  return (
    glob === text || (glob.includes("*") && matchesGoRegexp(`^${glob.replace(/[^\w*-]/g, "\\$&").replaceAll("*", ".*")}$`, text) !== false)
  );
}
