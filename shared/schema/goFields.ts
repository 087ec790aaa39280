/**
 * Describes how the Go types of built-in kinds serialize empty fields, which the OpenAPI documents do not say.
 * Invariant: a type that is missing from the table has no such fields, or is not a Go type. scripts/goFields generates
 * the table. Counterpart in Go: the `json` tags of the types in k8s.io/api, from which the table is generated.
 */

import { fromPlainJson, type Value } from "../fieldpath/value.ts";
import { getOrCompute } from "../util/collections.ts";
import data from "./goFields.json" with { type: "json" };
import type { SchemaType, TypeRef } from "./model.ts";

export interface GoSerializationRules {
  /** Fields that are always serialized, with their zero values. */
  readonly zeroValuesByField: ReadonlyMap<string, Value>;
  /** Scalars that are left out where they hold 0, "" or false. */
  readonly omitEmptyFields: ReadonlySet<string>;
}

/** The serialization rules for the fields of a named type. */
export function getGoSerializationRules({ named }: TypeRef): GoSerializationRules {
  if (named === undefined) return noSerializationRules;
  return getOrCompute(decodedFieldsByType, named, () => {
    const entry = Object.hasOwn(goFieldsByTypeName, named) ? goFieldsByTypeName[named] : undefined;
    return {
      zeroValuesByField: new Map(
        Object.entries(entry?.written ?? {}).map(([name, zeroValue]) => [name, fromPlainJson(zeroValue)]),
      ),
      omitEmptyFields: new Set(entry?.omitted),
    };
  });
}

const goFieldsByTypeName = data as Readonly<
  Record<string, { readonly written?: Readonly<Record<string, unknown>>; readonly omitted?: readonly string[] }>
>;
const noSerializationRules: GoSerializationRules = { zeroValuesByField: new Map(), omitEmptyFields: new Set() };
const decodedFieldsByType = new Map<string, GoSerializationRules>();

/**
 * Returns the serialized form of an empty object of this type. For a built-in kind it has the fields that the Go type
 * always serializes, and for a custom kind it has none.
 *
 * Counterpart in Go: the empty object of managedfields/internal skipnonapplied.go.
 */
export function getGoZeroValue({ type }: SchemaType): Value {
  return getGoSerializationRules(type).zeroValuesByField;
}
