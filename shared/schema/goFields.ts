/**
 * How the API server's Go types of built-in kinds write a field that is empty; OpenAPI documents don't say it.
 * Invariant: a type that the table lacks has no such fields, or is no Go type. The table is made by scripts/goFields.
 * Counterpart in Go: the `json` tags of the types in k8s.io/api, of which the table is made.
 */
import { plainValue, type Value } from "../fieldpath/value.ts";
import data from "./goFields.json" with { type: "json" };
import type { SchemaType, TypeRef } from "./model.ts";

export interface GoFields {
  /** Fields that are always serialized, with their zero values. */
  readonly written: ReadonlyMap<string, Value>;
  /** Scalars that are left out where they hold 0, "" or false. */
  readonly omitted: ReadonlySet<string>;
}

/** The serialization rules for the fields of a named type. */
export function getGoFields({ named }: TypeRef): GoFields {
  if (named === undefined) return nothing;
  const cached = decoded.get(named);
  if (cached !== undefined) return cached;
  const entry = Object.hasOwn(table, named) ? table[named] : undefined;
  const fields: GoFields = {
    written: new Map(Object.entries(entry?.written ?? {}).map(([name, zero]) => [name, plainValue(zero)])),
    omitted: new Set(entry?.omitted),
  };
  decoded.set(named, fields);
  return fields;
}

const table = data as Readonly<
  Record<string, { readonly written?: Readonly<Record<string, unknown>>; readonly omitted?: readonly string[] }>
>;
const nothing: GoFields = { written: new Map(), omitted: new Set() };
const decoded = new Map<string, GoFields>();

/**
 * The empty object: the fields that a built-in Go type always serializes, or nothing for a custom kind.
 * Counterpart in Go: the empty object of managedfields/internal skipnonapplied.go.
 */
export function getZeroValue({ type }: SchemaType): Value {
  return getGoFields(type).written;
}
