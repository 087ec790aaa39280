/** The rows of a plan in the JSON report. */

import { printJson } from "../../../shared/fieldpath/json.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { replaceMaskedSecretValues } from "../../../shared/masking/tokens.ts";
import { isLong } from "../../checks/printers/public.ts";
import type { PlanRow } from "../../checks/rules/public.ts";

export interface JsonRow extends Pick<PlanRow, "effect" | "managers" | "summary"> {
  readonly path: string;
  /** A value is absent if that side lacks the field, or if the row has a `summary`. */
  readonly before?: unknown;
  readonly after?: unknown;
}

export function toJsonRow(row: PlanRow): JsonRow {
  const { path, effect, managers = [], summary = isLong(row) ? "too long to show" : undefined } = row;
  const common = { path: printPath(path), effect, managers };
  if (summary !== undefined) return { ...common, summary };
  const { before, after } = row;
  return {
    ...common,
    ...(before !== undefined && { before: toPlainJson(before) }),
    ...(after !== undefined && { after: toPlainJson(after) }),
  };
}

export function toPlainJson(value: Value): unknown {
  return JSON.parse(printJson(replaceMaskedSecretValues(value)));
}
