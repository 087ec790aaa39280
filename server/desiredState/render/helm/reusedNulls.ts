/**
 * Applies the user's `null` values as an upgrade that reuses values does. Helm spends such a `null` on removing the
 * stored value, so it never reaches the chart's default. With `--reuse-values` that default is the stored value again.
 * Counterpart in Go: `CoalesceTables`.
 */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isMap, mergeValues, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { removeSelectedFields } from "../../../../shared/ownership/consequences/comparison/normalize.ts";
import type { StoredRelease } from "../../../io/cluster/ports.ts";
import type { HelmInputs } from "./model.ts";
import { findFlagAssignment, listFlagAssignments } from "./valueFlags.ts";
import { findEffectiveChartValue, listNullKeyPaths, startsWithKeys, type ValuesLayer } from "./values.ts";

type KeyPath = readonly string[];

interface ReusedValues {
  /** The values that go between the chart's defaults and the user's. */
  readonly stored: Value;
  readonly userLayers: readonly ValuesLayer[];
  readonly flags: readonly string[];
}

export function combineWithStoredValues(
  { release, chart }: Pick<HelmInputs, "release" | "chart">,
  userLayers: readonly ValuesLayer[],
  { supplied, chartDefaults }: NonNullable<StoredRelease["values"]>,
): ReusedValues {
  const { valuesPolicy, flags } = release;
  if (valuesPolicy === undefined) return { stored: supplied, userLayers, flags };
  const nullPaths = listUserNulls(userLayers, flags);
  const isSupplied = (keys: KeyPath): boolean => (valueAt(supplied, ...keys) ?? null) !== null;
  const spentPaths = nullPaths.filter(isSupplied);
  if (valuesPolicy !== "reuse")
    return { stored: removeAll(supplied, spentPaths), ...removeFromUserValues(userLayers, flags, spentPaths) };
  // The last chart's defaults may hold secrets, so they are passed as values. A null removes only a default, though.
  const isOfSubchart = (keys: KeyPath): boolean =>
    chart.scopes.some(({ valuesPath }) => valuesPath.length > 0 && startsWithKeys(keys, valuesPath));
  // A stored null has removed the default already, so a second one reaches the templates.
  const hasDefault = (keys: KeyPath): boolean =>
    valueAt(supplied, ...keys) === undefined && valueAt(chartDefaults, ...keys) !== undefined;
  const removedDefaultPaths = nullPaths.filter((keys) => hasDefault(keys) && !isOfSubchart(keys));
  return {
    stored: removeAll(mergeValues(chartDefaults, supplied), removedDefaultPaths),
    ...removeFromUserValues(userLayers, flags, [...spentPaths, ...removedDefaultPaths]),
  };
}

function listUserNulls(userLayers: readonly ValuesLayer[], flags: readonly string[]): readonly KeyPath[] {
  const inFiles = userLayers
    .flatMap((layer) => layer.documents().flatMap(({ value }) => listNullKeyPaths(value, [])))
    .filter(
      (keys) =>
        findEffectiveChartValue(userLayers, keys)?.locatedValue.value === null &&
        findFlagAssignment(flags, keys) === undefined,
    );
  const inFlags = listFlagAssignments(flags)
    .map(({ keys }) => keys)
    .filter((keys) => findFlagAssignment(flags, keys)?.value === null);
  return [...inFiles, ...inFlags].filter((keys) => keys.length > 0);
}

function removeAll(values: Value, paths: readonly KeyPath[]): Value {
  return paths.reduce(removeSelectedFields, values);
}

function removeFromUserValues(
  userLayers: readonly ValuesLayer[],
  flags: readonly string[],
  paths: readonly KeyPath[],
): Omit<ReusedValues, "stored"> {
  const isRemoved = ({ keys }: { readonly keys: KeyPath }): boolean => paths.some((path) => startsWithKeys(keys, path));
  return {
    userLayers: userLayers.map((layer) => {
      if (!paths.some((keys) => findEffectiveChartValue([layer], keys))) return layer;
      const documents = layer.documents().filter(({ value }) => isMap(value));
      const content = documents.map(({ value }) => printJson(removeAll(value, paths))).join("\n---\n");
      return { ...layer, content, bytes: undefined };
    }),
    flags: flags.flatMap((word) => {
      const assignments = listFlagAssignments([word]);
      if (!assignments.some(isRemoved)) return word;
      return assignments.filter((assignment) => !isRemoved(assignment)).map(({ flag, source }) => `${flag}=${source}`);
    }),
  };
}
