/**
 * Finds values that the merge accepts but a built-in Go type cannot parse: quantities, timestamps, int-or-string.
 * Invariant: results are in manifest order. Live values were already parsed by the server.
 * Counterpart in Go: UnmarshalJSON of resource.Quantity, meta/v1 Time and MicroTime, intstr.IntOrString.
 */
import { printJsonNumber } from "../fieldpath/json.ts";
import { type FieldPath, field, type PathElement } from "../fieldpath/pathElement.ts";
import { quoteAsGo } from "../fieldpath/printPath.ts";
import { isList, isMap, type Value } from "../fieldpath/value.ts";
import type { SchemaType } from "../schema/model.ts";
import { getFieldType, getListItemType, resolveSchemaType } from "../schema/resolve.ts";
import { listItemPathElements } from "../typed/listItem.ts";

/** An unparsable value and Go's error message. */
export interface UnparsableValue {
  readonly path: FieldPath;
  readonly reason: string;
}

/** Finds the manifest values that fail when the server converts the merged object to its Go type. */
export function findUnparsableValues(value: Value, type: SchemaType): readonly UnparsableValue[] {
  const validator = validatorsByTypeName.get(type.type.named ?? "");
  if (value === null || (validator === undefined && typeof value !== "object")) return [];
  const atom = resolveSchemaType(type);
  if (validator !== undefined) {
    // Schema validation has already reported a map or list of the wrong type.
    const reason = typeof value === "object" && atom?.map === undefined ? undefined : validator(value);
    return reason === undefined ? [] : [{ path: [], reason }];
  }
  if (atom?.scalar !== undefined) return [];
  const found: UnparsableValue[] = [];
  // Path elements are built only for what is found, since nearly every value parses.
  if (isMap(value))
    value.forEach((child, name) => {
      const childType = getFieldType(type, name);
      if (childType === undefined) return;
      for (const { path, reason } of findUnparsableValues(child, childType))
        found.push({ path: [field(name), ...path], reason });
    });
  const itemType = isList(value) ? getListItemType(type) : undefined;
  if (isList(value) && itemType !== undefined)
    value.forEach((item, index) => {
      for (const { path, reason } of findUnparsableValues(item, itemType))
        found.push({ path: [listItemPathElements(value, type)[index] as PathElement, ...path], reason });
    });
  return found;
}

function validateQuantity(value: Value): string | undefined {
  if (typeof value === "number" || typeof value === "bigint") return undefined;
  const text = typeof value === "string" ? value.trim() : "?";
  const match = /^[+-]?\d*(?:\.\d*)?((?:[eEinumkKMGTP]+[-+]?|[-+])\d*)?$/.exec(text);
  if (text === "" || match === null)
    return "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
  return /^(?:[numkMGTPE]?|[KMGTPE]i|[eE][-+]?\d+)$/.test(match[1] ?? "")
    ? undefined
    : "unable to parse quantity's suffix";
}

function validateIntOrString(value: Value): string | undefined {
  if (typeof value === "string" || (typeof value === "number" && (value | 0) === value)) return undefined;
  const valueDescription =
    typeof value === "number" || typeof value === "bigint"
      ? `number ${printJsonNumber(value)}`
      : getGoJsonTypeName(value);
  return `json: cannot unmarshal ${valueDescription} into Go value of type int32`;
}

/** Creates a timestamp validator that, like Go's parser, matches the layout part by part. */
function createTimeValidator(fractionPart: readonly [string, RegExp]): (value: Value) => string | undefined {
  const layoutParts = [...dateTimeLayoutParts, fractionPart, ["Z07:00", /^(?:Z|[+-]\d\d:\d\d)/]] as const;
  const layout = layoutParts.map(([text]) => text).join("");
  return (value) => {
    if (typeof value !== "string")
      return `json: cannot unmarshal ${getGoJsonTypeName(value)} into Go value of type string`;
    let remainingText = value;
    for (const [text, pattern] of layoutParts) {
      const match = pattern.exec(remainingText);
      if (match === null)
        return `parsing time ${quoteAsGo(value)} as ${quoteAsGo(layout)}: cannot parse ${quoteAsGo(remainingText)} as ${quoteAsGo(text)}`;
      remainingText = remainingText.slice(match[0].length);
    }
    return remainingText === ""
      ? undefined
      : `parsing time ${quoteAsGo(value)}: extra text: ${quoteAsGo(remainingText)}`;
  };
}

export function getGoJsonTypeName(value: Value): string {
  if (typeof value === "boolean") return "bool";
  return typeof value === "object"
    ? Array.isArray(value)
      ? "array"
      : "object"
    : typeof value === "string"
      ? "string"
      : "number";
}

const dateTimeLayoutParts: readonly (readonly [string, RegExp])[] = [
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

const validatorsByTypeName: ReadonlyMap<string, (value: Value) => string | undefined> = new Map([
  ["io.k8s.apimachinery.pkg.api.resource.Quantity", validateQuantity],
  ["io.k8s.apimachinery.pkg.util.intstr.IntOrString", validateIntOrString],
  ["io.k8s.apimachinery.pkg.apis.meta.v1.Time", createTimeValidator(["", /^(?:[.,]\d+)?/])],
  ["io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime", createTimeValidator([".000000", /^[.,]\d{6}(?!\d)/])],
]);
