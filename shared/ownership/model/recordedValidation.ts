/** The required fields and enum values of built-in kinds, as recorded from a real server (test/cluster/tables). */

import type { SchemaType } from "../../schema/model.ts";
import data from "../../schema/required.json" with { type: "json" };

/**
 * Keyed by type and field. `required`: the server's error for a new object without the field, or "" if it reports
 * further errors. `allowed`: the valid values, as the server lists them.
 */
export interface RecordedValidationRules {
  readonly version: string;
  readonly required: TextByTypeAndField;
  readonly allowed: TextByTypeAndField;
}

type TextByTypeAndField = Readonly<Record<string, Readonly<Record<string, string>>>>;

export const recordedValidationRules: RecordedValidationRules = data;

export function getRuleTextsByField(
  types: TextByTypeAndField,
  { type: { named = "" } }: SchemaType,
): Readonly<Record<string, string>> {
  return Object.hasOwn(types, named) ? (types[named] ?? {}) : {};
}

/** The required fields of a built-in struct, each with the server's error for omitting it. */
export function listRequiredFields(type: SchemaType): Iterable<readonly [field: string, serverError: string]> {
  return Object.entries(getRuleTextsByField(recordedValidationRules.required, type));
}
