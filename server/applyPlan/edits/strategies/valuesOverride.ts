/**
 * Applies a fix for an object of a Helm chart by editing the user's values. Invariant: no file of a fetched or packed
 * chart is edited.
 */
import path from "node:path";
import { toJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { isList, isMap, type Value } from "../../../../shared/fieldpath/value.ts";
import { orderKeysLike } from "../../../../shared/manifest/neighbourStyle.ts";
import {
  type KeyPath,
  parseYamlDocumentAt,
  setValueInYamlText,
  valueAtKeyPath,
} from "../../../../shared/manifest/setValue.ts";
import { formatShortValue } from "../../../../shared/ownership/wording/words.ts";
import { formatCount } from "../../../../shared/util/text.ts";
import type { FieldSource, RenderedObject } from "../../../desiredState/render/public.ts";
import {
  doAllUsesMatchLiveValue,
  type OverlayOrValuesEdit,
  type RenderedObjectFix,
  stripPrefixAndSuffix,
  type ValueChange,
} from "../renderedFix.ts";
import { markValueOverrides } from "./valueMarks.ts";
import { isUnderPrivateKey } from "./valueSlots.ts";
import { locateHelmChartsEntryValues, locateReleaseValues } from "./valuesLocation.ts";

interface ChartValueEdit {
  readonly keys: KeyPath;
  readonly value: Value;
  readonly source: FieldSource;
}

/**
 * Writes the fix to the user's chart values. `textsByPath` holds the unit's files, including the overrides that earlier
 * fixes wrote.
 */
export function writeFixAsChartValues(
  fix: RenderedObjectFix,
  textsByPath: ReadonlyMap<string, string>,
): OverlayOrValuesEdit | undefined {
  const { build, object } = fix;
  const valuesLocation =
    build.release === undefined
      ? locateHelmChartsEntryValues(build, object)
      : locateReleaseValues(build, build.release);
  const valueEdits = fix.changes.map((change) => toChartValueEdit(fix, change));
  if (valuesLocation === undefined || !valueEdits.every((valueEdit) => valueEdit !== undefined)) return undefined;
  // Give up if a value comes from a Helm parameter or another values file, which may take precedence over the file to
  // edit.
  if (
    valueEdits.some(
      ({ source }) => source.isText || (!source.chartValue?.isChartDefault && source.file !== valuesLocation.file),
    )
  )
    return undefined;
  let text = textsByPath.get(valuesLocation.file);
  for (const { keys, value } of valueEdits)
    text =
      text === undefined
        ? undefined
        : setValueInYamlText(text, valuesLocation.offset, [...valuesLocation.keys, ...keys], value);
  if (text === undefined) return undefined;
  const unit = { ...build, rendering: { ...build.rendering, files: textsByPath } };
  text = markValueOverrides(unit, fix, new Map([[valuesLocation.file, text]])).get(valuesLocation.file) ?? text;
  const editLabels = [...new Set(valueEdits.map(describeValueEdit))];
  const editSummary = editLabels.length === 1 ? editLabels.join() : formatCount(editLabels.length, "value");
  const title = `Set ${editSummary} in ${path.basename(valuesLocation.file)}`;
  // A chart that a kustomize base inflates is shared by every overlay of that base.
  const otherAffectedUnits = object.chartEntry === undefined ? [] : build.listOtherUnitNamesUsing(valuesLocation.file);
  return { title, file: valuesLocation.file, text, otherAffectedUnits };
}

function describeValueEdit({ keys, value }: ChartValueEdit): string {
  return isMap(value) || isList(value)
    ? `the live ${keys.join(".")}`
    : `${keys.join(".")}: ${formatShortValue(value, 24)}`;
}

/**
 * Finds the chart value to set for a change: the field's own value, or that of an enclosing list or map that the
 * template copies whole.
 */
function toChartValueEdit(fix: RenderedObjectFix, change: ValueChange): ChartValueEdit | undefined {
  const getSourceAtDepth = (depth: number): FieldSource | undefined =>
    fix.object.sources.get(toJsonPointer(change.keys.slice(0, depth)));
  const depth = change.keys.findLastIndex((_, index) => getSourceAtDepth(index + 1)?.chartValue !== undefined) + 1;
  const source = getSourceAtDepth(depth);
  // A removal can't be made through values, because it is unknown how the template renders a missing value.
  if (source?.chartValue === undefined || change.value === undefined) return undefined;
  if (source.chartValue.isChangedByKustomize) return undefined;
  const { path: keys, around } = source.chartValue;
  // Only rendering shows which public key overrides a private default.
  if (source.chartValue.isChartDefault && isUnderPrivateKey(keys)) return undefined;
  const fixedSubtree = valueAtKeyPath(fix.fixedObject, change.keys.slice(0, depth)) ?? null;
  const newValue =
    isMap(fixedSubtree) || isList(fixedSubtree) ? fixedSubtree : stripPrefixAndSuffix(fixedSubtree, around);
  const usesSameChartValue = (otherSource: FieldSource, { chartEntry }: RenderedObject): boolean =>
    chartEntry === fix.object.chartEntry && toJsonPointer(otherSource.chartValue?.path ?? []) === toJsonPointer(keys);
  // Helm's `default` and `with` treat 0, false and "" as not set.
  if (!newValue || !doAllUsesMatchLiveValue(fix, newValue, usesSameChartValue)) return undefined;
  // Helm merges maps but replaces lists, so set the deepest key above the first list index.
  const remainingKeys = change.keys.slice(depth);
  const firstListIndexPosition = remainingKeys.findIndex((key) => typeof key === "number");
  const nestedMapKeys = firstListIndexPosition < 0 ? remainingKeys : remainingKeys.slice(0, firstListIndexPosition);
  const valueKeys = [...keys, ...nestedMapKeys];
  const value = valueAtKeyPath(newValue, nestedMapKeys) ?? null;
  if (!isList(value) || !source.chartValue.isChartDefault) return { keys: valueKeys, value, source };
  // Helm's `toYaml` sorted the keys in the rendered list. Restore the key order that the chart's default values use.
  const defaults = parseYamlDocumentAt(fix.build.rendering.files.get(source.file) ?? "", source.value.start)?.value;
  return { keys: valueKeys, value: orderKeysLike(value, [valueAtKeyPath(defaults, valueKeys) ?? null]), source };
}
