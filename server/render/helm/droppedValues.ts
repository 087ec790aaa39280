/** Finds the stored values of the last release that an upgrade with other values discards. Only keys leave this file, never values. */
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { isMap, type Value } from "../../../shared/fieldpath/value.ts";
import type { Release } from "./release.ts";
import { findEffectiveChartValue, startsWithKeys, type ValuesLayer } from "./values.ts";

/** Lists the dropped values as dotted key paths. A value that equals the chart's default is no loss. */
export function listDroppedValues(storedValues: Value, { flags }: Release, layers: readonly ValuesLayer[]): readonly string[] {
  const userLayers = layers.filter(({ name }) => !name.startsWith("chart/"));
  const flagPaths = flags.flatMap(listKeyPathsOfFlag);

  function visit(storedValue: Value, keys: readonly string[]): readonly (readonly string[])[] {
    const givenValue = findEffectiveChartValue(userLayers, keys)?.locatedValue.value;
    const isMerged = isMap(storedValue) && (givenValue === undefined || isMap(givenValue) || keys.length === 0);
    if ((givenValue !== undefined && !isMerged) || flagPaths.some((flagPath) => startsWithKeys(keys, flagPath))) return [];
    const newValue = findEffectiveChartValue(layers, keys)?.locatedValue.value;
    const isPartlySet = flagPaths.some((flagPath) => startsWithKeys(flagPath, keys));
    if (!isMerged) return isPartlySet || equalValues(newValue ?? null, storedValue) ? [] : [keys];
    const droppedPaths = [...storedValue].flatMap(([key, child]) => visit(child, [...keys, key]));
    // Below a key that neither the chart nor the user has, the keys are the release's own data.
    return droppedPaths.length > 0 && keys.length > 0 && newValue === undefined && !isPartlySet ? [keys] : droppedPaths;
  }
  return visit(storedValues, []).map((keys) => keys.join("."));
}

/** The key paths that `--set` or one of its variants assigns. A path ends at its first list index. */
function listKeyPathsOfFlag(flag: string): readonly (readonly string[])[] {
  const argument = flag.slice(flag.indexOf("=") + 1);
  // Helm 4 also takes a whole JSON object. It is not parsed, so it may set anything.
  if (argument.trimStart().startsWith("{")) return [[]];
  return (flag.startsWith("--set-literal") ? [argument] : argument.split(/(?<!\\),/)).flatMap((assignment) => {
    const [dottedKeys = ""] = assignment.split(/[=[]/, 1);
    return assignment.includes("=") ? [dottedKeys.split(/(?<!\\)\./).map((key) => key.replaceAll("\\.", "."))] : [];
  });
}
