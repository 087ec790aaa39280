/**
 * Checks a schema's value constraints: `enum`, `minimum`, `maxLength`, …
 * Invariant: a keyword that is not understood, or whose bound is malformed, forbids nothing.
 * Counterpart in Go: kube-openapi's validation, and what apiextensions makes of its errors.
 */
import { compareValues, equalValues } from "../fieldpath/compare.ts";
import { printJson } from "../fieldpath/json.ts";
import { isList, isMap, type Value, type ValueMap } from "../fieldpath/value.ts";
import { matchesGoRegexp } from "./pattern.ts";

export const constraintKeywords: ReadonlySet<string> = new Set([
  ...["enum", "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum"],
  ...["minLength", "maxLength", "minItems", "maxItems", "minProperties", "maxProperties", "pattern"],
]);

/** A violated constraint. */
export interface ConstraintViolation {
  readonly value: Value;
  readonly keyword: string;
  readonly bound: Value;
  /** The server's error text after the field path. */
  readonly serverError: string;
}

/**
 * The first schema constraint that a value violates. `serverFieldPath`: the field's path as the server prints it in
 * errors.
 */
export function findViolatedConstraint(
  value: Value,
  bounds: ValueMap,
  serverFieldPath: string,
): ConstraintViolation | undefined {
  if (value === null) return undefined;
  for (const [keyword, bound] of bounds) {
    const serverError = checkConstraint(value, keyword, bound, bounds, serverFieldPath);
    if (serverError !== undefined) return { value, keyword, bound, serverError };
  }
  return undefined;
}

function checkConstraint(
  value: Value,
  keyword: string,
  bound: Value,
  bounds: ValueMap,
  serverFieldPath: string,
): string | undefined {
  const formatInvalidValue = (invalidValue: Value, requirement: string): string =>
    `Invalid value: ${printJson(invalidValue)}: ${serverFieldPath} in body should ${requirement}`;
  const isNumber = (candidate: Value): boolean => typeof candidate === "number" || typeof candidate === "bigint";
  const size = isList(value)
    ? value.length
    : isMap(value)
      ? value.size
      : typeof value === "string"
        ? [...value].length
        : 0;
  const sizeLimit = Number(bound);
  switch (keyword) {
    case "enum": {
      if (!isList(bound) || bound.some((allowedValue) => equalValues(allowedValue, value))) return undefined;
      return `Unsupported value: ${printJson(value)}: supported values: ${bound.map((allowedValue) => printJson(allowedValue)).join(", ")}`;
    }
    case "minimum":
    case "maximum": {
      if (!isNumber(value) || !isNumber(bound)) return undefined;
      const isMinimum = keyword === "minimum";
      const isExclusive = bounds.get(isMinimum ? "exclusiveMinimum" : "exclusiveMaximum") === true;
      const order = isMinimum ? compareValues(value, bound) : compareValues(bound, value);
      if (order > 0 || (order === 0 && !isExclusive)) return undefined;
      return formatInvalidValue(
        value,
        `be ${isMinimum ? "greater" : "less"} than ${isExclusive ? "" : "or equal to "}${printJson(bound)}`,
      );
    }
    case "minLength":
      return typeof value === "string" && size < sizeLimit
        ? formatInvalidValue(value, `be at least ${sizeLimit} chars long`)
        : undefined;
    case "maxLength":
      return typeof value === "string" && size > sizeLimit
        ? `Too long: may not be more than ${sizeLimit} bytes`
        : undefined;
    case "minItems":
      return isList(value) && size < sizeLimit
        ? formatInvalidValue(size, `have at least ${sizeLimit} items`)
        : undefined;
    case "maxItems":
      return isList(value) && size > sizeLimit ? `Too many: ${size}: must have at most ${sizeLimit} items` : undefined;
    case "minProperties":
      return isMap(value) && size < sizeLimit
        ? formatInvalidValue(size, `have at least ${sizeLimit} properties`)
        : undefined;
    case "maxProperties":
      return isMap(value) && size > sizeLimit ? `Too many: ${size}: must have at most ${sizeLimit} items` : undefined;
    case "pattern":
      if (typeof value !== "string" || typeof bound !== "string" || matchesGoRegexp(bound, value) !== false)
        return undefined;
      return formatInvalidValue(value, `match '${bound}'`);
    default:
      return undefined;
  }
}
