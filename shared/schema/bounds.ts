/**
 * Checks a schema's value constraints: `enum`, `minimum`, `maxLength`, …
 * Invariant: a keyword that is not understood, or whose bound is malformed, forbids nothing.
 * Counterpart in Go: kube-openapi's validation, and what apiextensions makes of its errors.
 */
import { compareValues, equalValues } from "../fieldpath/compare.ts";
import { printJson } from "../fieldpath/json.ts";
import { isList, isMap, type Value, type ValueMap } from "../fieldpath/value.ts";
import { matches } from "./pattern.ts";

export const boundingKeywords: ReadonlySet<string> = new Set([
  ...["enum", "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum"],
  ...["minLength", "maxLength", "minItems", "maxItems", "minProperties", "maxProperties", "pattern"],
]);

/** A violated constraint. */
export interface BrokenBound {
  readonly value: Value;
  readonly keyword: string;
  readonly bound: Value;
  /** The server's error text after the field path. */
  readonly serverError: string;
}

/** The first bound that a value breaks; `name`: the server's name for the field. */
export function findViolatedBound(value: Value, bounds: ValueMap, name: string): BrokenBound | undefined {
  if (value === null) return undefined;
  for (const [keyword, bound] of bounds) {
    const serverError = breaks(value, keyword, bound, bounds, name);
    if (serverError !== undefined) return { value, keyword, bound, serverError };
  }
  return undefined;
}

function breaks(value: Value, keyword: string, bound: Value, bounds: ValueMap, name: string): string | undefined {
  const invalid = (found: Value, should: string): string => `Invalid value: ${printJson(found)}: ${name} in body should ${should}`;
  const isNumber = (one: Value): boolean => typeof one === "number" || typeof one === "bigint";
  const size = isList(value) ? value.length : isMap(value) ? value.size : typeof value === "string" ? [...value].length : 0;
  const max = Number(bound);
  switch (keyword) {
    case "enum": {
      if (!isList(bound) || bound.some((one) => equalValues(one, value))) return undefined;
      return `Unsupported value: ${printJson(value)}: supported values: ${bound.map((one) => printJson(one)).join(", ")}`;
    }
    case "minimum": {
      if (!isNumber(value) || !isNumber(bound)) return undefined;
      const strict = bounds.get("exclusiveMinimum") === true;
      const order = compareValues(value, bound);
      return order > 0 || (order === 0 && !strict)
        ? undefined
        : invalid(value, `be greater than ${strict ? "" : "or equal to "}${printJson(bound)}`);
    }
    case "maximum": {
      if (!isNumber(value) || !isNumber(bound)) return undefined;
      const strict = bounds.get("exclusiveMaximum") === true;
      const order = compareValues(value, bound);
      return order < 0 || (order === 0 && !strict)
        ? undefined
        : invalid(value, `be less than ${strict ? "" : "or equal to "}${printJson(bound)}`);
    }
    case "minLength":
      return typeof value === "string" && size < max ? invalid(value, `be at least ${max} chars long`) : undefined;
    case "maxLength":
      return typeof value === "string" && size > max ? `Too long: may not be more than ${max} bytes` : undefined;
    case "minItems":
      return isList(value) && size < max ? invalid(size, `have at least ${max} items`) : undefined;
    case "maxItems":
      return isList(value) && size > max ? `Too many: ${size}: must have at most ${max} items` : undefined;
    case "minProperties":
      return isMap(value) && size < max ? invalid(size, `have at least ${max} properties`) : undefined;
    case "maxProperties":
      return isMap(value) && size > max ? `Too many: ${size}: must have at most ${max} items` : undefined;
    case "pattern":
      if (typeof value !== "string" || typeof bound !== "string" || matches(bound, value) !== false) return undefined;
      return invalid(value, `match '${bound}'`);
    default:
      return undefined;
  }
}
