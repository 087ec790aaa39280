/**
 * Judges what a patch does to later edits of the base or the values, which no rendering of today's files shows. A whole
 * text hides them, and a position fails on them. Where a chart's values feed that text or list, the patch is refused.
 */

import { isList, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { isMultiLineText } from "../../../../shared/hunks/lines.ts";
import { mergeKeysByList } from "../../../../shared/manifest/kustomizeMergeKeys.ts";
import { type KeyPath, valueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { formatList } from "../../../../shared/util/text.ts";
import type { RenderedUnit } from "../../../desiredState/catalog/public.ts";
import { readPointer } from "../../../desiredState/deployers/public.ts";
import type { PrintedField } from "../../../desiredState/render/public.ts";
import type { WrittenPatch } from "../candidate.ts";
import { findPrintedField } from "../strategies/templateLine.ts";
import type { Effect } from "./policy.ts";

export function judgePatch(unit: RenderedUnit, patch: WrittenPatch | undefined): readonly Effect[] {
  if (patch === undefined) return [];
  const isFromChart = unit.release !== undefined || patch.object.chartEntry !== undefined;
  const text = isFromChart ? (explainFedText(unit, patch) ?? explainFedList(unit, patch)) : describeBaseCaveat(patch);
  if (text !== undefined) return [{ hazard: isFromChart ? "overreach" : "overridesBase", text }];
  return patch.isOverride ? [{ hazard: "pinsInOverlay", text: `the base's value stops counting in ${unit.name}` }] : [];
}

function describeBaseCaveat(patch: WrittenPatch): string | undefined {
  const { object, changes } = patch;
  const whole = changes.find(({ keys, value }) => {
    const before = valueAtKeyPath(object.value, keys);
    const isNewList = before === undefined && isList(value) && !mergeKeysByList.has(String(keys.at(-1)));
    return isNewList || (value !== undefined && isMultiLineText(before));
  });
  if (whole !== undefined) return `later changes of ${nameKey(whole.keys)} in the base no longer arrive`;
  const position = listPositions(patch).at(-1);
  return position && `the build fails if the base moves or changes that item of ${nameKey(position.keys)}`;
}

function explainFedText(unit: RenderedUnit, { object, changes }: WrittenPatch): string | undefined {
  for (const { keys, value } of changes) {
    if (value === undefined || typeof valueAtKeyPath(object.value, keys) !== "string") continue;
    const printed = findPrintedField(unit, object, keys);
    if (!printed?.isConstant) return `a patch would freeze a text that the chart builds from ${nameValues(printed)}`;
  }
  return undefined;
}

function explainFedList(unit: RenderedUnit, patch: WrittenPatch): string | undefined {
  for (const { keys, index, testsContent } of listPositions(patch)) {
    const printed = findPrintedField(unit, patch.object, keys);
    const item = printed?.fixedItems[index];
    if (printed?.isConstant || (item !== undefined && (item.isConstant || !testsContent))) continue;
    return `a patch would go by position in ${nameKey(keys)}, which the chart builds from ${nameValues(printed)}`;
  }
  return undefined;
}

interface Position {
  /** The list. */
  readonly keys: KeyPath;
  readonly index: number;
  /** Whether the patch knows the item by more than its name. */
  readonly testsContent: boolean;
}

function listPositions({ object, operations }: WrittenPatch): readonly Position[] {
  return operations.flatMap((operation: Value) => {
    const keys = readPointer(object.value, stringAt(operation, "path") ?? "");
    return keys.flatMap((index, depth) => {
      if (typeof index !== "number") return [];
      const isNamed = stringAt(valueAtKeyPath(object.value, keys.slice(0, depth + 1)), "name") !== undefined;
      return { keys: keys.slice(0, depth), index, testsContent: !isNamed };
    });
  });
}

function nameValues(printed: PrintedField | undefined): string {
  return formatList(printed?.valueNames ?? []) || "its values";
}

function nameKey(keys: KeyPath): string {
  return String(keys.findLast((key) => typeof key === "string"));
}
