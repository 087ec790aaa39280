/**
 * The `HelmChart` and `HelmChartConfig` of k3s and RKE2. When the spec of one changes, a controller runs `helm upgrade`
 * with a chart that is not rendered here, so only the values tell what becomes of its data.
 */

import { equalValues } from "../../../fieldpath/compare.ts";
import { asMap, isMap, listAt, mergeValues, stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import { readDocumentsAsKubectl } from "../../../manifest/kubectlValues.ts";
import { withValueAtKeyPath } from "../../../manifest/setValue.ts";
import { listStorageValues, listSwitchedOffStorage, type StorageValue } from "./chartStorage.ts";

export function isK3sChart(object: Value | undefined): boolean {
  return (
    stringAt(object, "apiVersion")?.startsWith("helm.cattle.io/") === true &&
    /^HelmChart(?:Config)?$/.test(stringAt(object, "kind") ?? "")
  );
}

/** Whether the apply makes the controller run Helm. `live` is undefined for a new object. */
export function runsK3sChart(live: Value | undefined, result: Value | undefined): boolean {
  return isK3sChart(result) && !equalValues(valueAt(live, "spec") ?? null, valueAt(result, "spec") ?? null);
}

/** Lists the storage that the values ask for, and that Helm is not told to keep. */
export function listK3sStorage(chart: Value): readonly StorageValue[] {
  return listStorageValues(readValues(chart)).filter(({ isKept }) => !isKept);
}

export function listSwitchedOffK3sStorage(live: Value | undefined, result: Value): readonly StorageValue[] {
  // A new HelmChartConfig overrides the values of a chart that is installed already.
  if (live === undefined && stringAt(result, "kind") === "HelmChart") return [];
  const countSecrets = (chart: Value | undefined): number => listAt(chart, "spec", "valuesSecrets").length;
  const mayHaveMoved = countSecrets(result) > countSecrets(live);
  return listSwitchedOffStorage(readValues(live), readValues(result), () => !mayHaveMoved).filter(
    ({ isKept }) => !isKept,
  );
}

function readValues(chart: Value | undefined): Value {
  const [content] = readDocumentsAsKubectl(stringAt(chart, "spec", "valuesContent") ?? "").documents;
  const values = [content, valueAt(chart, "spec", "values")].filter(isMap).reduce<Value>(mergeValues, new Map());
  // `set` takes only texts and integers, and Helm reads two of the texts as switches.
  return [...asMap(valueAt(chart, "spec", "set"))].reduce(
    (result, [key, value]) =>
      withValueAtKeyPath(result, key.split(".", maxSetDepth), value === "true" || (value !== "false" && value)),
    values,
  );
}

const maxSetDepth = 32;
