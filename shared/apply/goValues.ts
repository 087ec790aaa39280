/**
 * Finds values that the merge accepts but a built-in Go type cannot parse: quantities, timestamps, int-or-string.
 * Invariant: results are in manifest order. Live values were already parsed by the server.
 * Counterpart in Go: UnmarshalJSON of resource.Quantity, meta/v1 Time and MicroTime, intstr.IntOrString.
 */
import { printJsonNumber } from "../fieldpath/json.ts";
import { type FieldPath, field, type PathElement } from "../fieldpath/pathElement.ts";
import { quote } from "../fieldpath/printPath.ts";
import { isList, isMap, type Value } from "../fieldpath/value.ts";
import type { SchemaType, TypeRef } from "../schema/model.ts";
import { keyType, resolveRef } from "../schema/resolve.ts";
import { listItemElements } from "../typed/listItem.ts";

/** An unparsable value and Go's error message. */
export interface Unreadable {
  readonly path: FieldPath;
  readonly reason: string;
}

/** Finds the manifest values that fail when the server converts the merged object to its Go type. */
export function findUnreadableValues(config: Value, { schema, type }: SchemaType): readonly Unreadable[] {
  const found: Unreadable[] = [];
  const steps: PathElement[] = [];
  const visitAt = (step: PathElement, value: Value, ref: TypeRef): void => {
    steps.push(step);
    visit(value, ref);
    steps.pop();
  };
  const visit = (value: Value, ref: TypeRef): void => {
    if (value === null) return;
    const read = ref.named === undefined ? undefined : readers.get(ref.named);
    if (read !== undefined) {
      // Schema validation has already reported a map or list of the wrong type.
      const isValidationError = typeof value === "object" && resolveRef(schema, ref)?.map === undefined;
      const reason = isValidationError ? undefined : read(value);
      if (reason !== undefined) found.push({ path: [...steps], reason });
      return;
    }
    const atom = resolveRef(schema, ref);
    if (atom === undefined || atom.scalar !== undefined) return;
    if (isMap(value) && atom.map !== undefined) {
      for (const [key, child] of value) {
        const below = keyType(atom.map, key);
        if (below !== undefined) visitAt(field(key), child, below);
      }
    } else if (isList(value) && atom.list !== undefined) {
      const elements = listItemElements(value, { schema, type: ref });
      for (const [index, item] of value.entries()) visitAt(elements[index] as PathElement, item, atom.list.element);
    }
  };
  visit(config, type);
  return found;
}

function validateQuantity(value: Value): string | undefined {
  if (typeof value === "number" || typeof value === "bigint") return undefined;
  const text = typeof value === "string" ? value.trim() : "?";
  const match = /^[+-]?\d*(?:\.\d*)?((?:[eEinumkKMGTP]+[-+]?|[-+])\d*)?$/.exec(text);
  if (text === "" || match === null) return "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
  return /^(?:[numkMGTPE]?|[KMGTPE]i|[eE][-+]?\d+)$/.test(match[1] ?? "") ? undefined : "unable to parse quantity's suffix";
}

function validateIntOrString(value: Value): string | undefined {
  if (typeof value === "string" || (typeof value === "number" && (value | 0) === value)) return undefined;
  const number = typeof value === "number" || typeof value === "bigint" ? `number ${printJsonNumber(value)}` : jsonKind(value);
  return `json: cannot unmarshal ${number} into Go value of type int32`;
}

/** Go parses a timestamp by matching its layout part by part. */
function validateTime(fraction: readonly [string, RegExp]): (value: Value) => string | undefined {
  const parts = [...dateAndTime, fraction, ["Z07:00", /^(?:Z|[+-]\d\d:\d\d)/]] as const;
  const layout = parts.map(([text]) => text).join("");
  return (value) => {
    if (typeof value !== "string") return `json: cannot unmarshal ${jsonKind(value)} into Go value of type string`;
    let rest = value;
    for (const [text, pattern] of parts) {
      const match = pattern.exec(rest);
      if (match === null) return `parsing time ${quote(value)} as ${quote(layout)}: cannot parse ${quote(rest)} as ${quote(text)}`;
      rest = rest.slice(match[0].length);
    }
    return rest === "" ? undefined : `parsing time ${quote(value)}: extra text: ${quote(rest)}`;
  };
}

function jsonKind(value: Value): string {
  if (typeof value === "boolean") return "bool";
  return typeof value === "object" ? (Array.isArray(value) ? "array" : "object") : "number";
}

const dateAndTime: readonly (readonly [string, RegExp])[] = [
  ["2006", /^\d{4}/],
  ["-", /^-/],
  ["01", /^\d\d/],
  ["-", /^-/],
  ["02", /^\d\d/],
  ["T", /^T/],
  ["15", /^\d\d/],
  [":", /^:/],
  ["04", /^\d\d/],
  [":", /^:/],
  ["05", /^\d\d/],
];

const readers: ReadonlyMap<string, (value: Value) => string | undefined> = new Map([
  ["io.k8s.apimachinery.pkg.api.resource.Quantity", validateQuantity],
  ["io.k8s.apimachinery.pkg.util.intstr.IntOrString", validateIntOrString],
  ["io.k8s.apimachinery.pkg.apis.meta.v1.Time", validateTime(["", /^(?:[.,]\d+)?/])],
  ["io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime", validateTime([".000000", /^[.,]\d{6}(?!\d)/])],
]);
