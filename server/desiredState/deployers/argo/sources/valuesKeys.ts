import { isList, type Value, valueAt } from "../../../../../shared/fieldpath/value.ts";
import { type KeyPath, valueAtKeyPath } from "../../../../../shared/manifest/setValue.ts";

/** Returns the key path to an Application's Helm values; undefined unless exactly one of its sources is rendered. */
export function findHelmValuesKeyPath(application: Value): KeyPath | undefined {
  const sources = valueAt(application, "spec", "sources");
  const renderedSourceKeys = isList(sources)
    ? sources.flatMap((source, index) =>
        valueAt(source, "chart") || valueAt(source, "path") ? [["spec", "sources", index]] : [],
      )
    : [["spec", "source"]];
  const [sourceKeys] = renderedSourceKeys;
  if (sourceKeys === undefined || renderedSourceKeys.length > 1) return undefined;
  // Argo CD ignores `values` once there is a `valuesObject`.
  const hasHelmKey = (key: string): boolean => Boolean(valueAtKeyPath(application, [...sourceKeys, "helm", key]));
  return [...sourceKeys, "helm", hasHelmKey("values") && !hasHelmKey("valuesObject") ? "values" : "valuesObject"];
}
