/**
 * Lets Helm validate values against values.schema.json without following the schema's references to other files or
 * hosts.
 */

import { splitJsonPointer } from "../../../../shared/fieldpath/jsonPointer.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { locateKey } from "../locatedValues.ts";
import type { Rendering } from "../model.ts";
import type { ChartFile } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";
import { findEffectiveChartValue } from "./values.ts";

export interface OfflineSchema {
  /** The schema without external references. It accepts every value that the original schema accepts. */
  readonly text: string;
  readonly isComplete: boolean;
  /** Whether Helm reads `text` as it reads the original, so that a refusal of one holds for the other. */
  readonly isUnchanged: boolean;
}

/** Whether the file is a values.schema.json. The match is case-insensitive, as some file systems are. */
export function isValuesSchemaFile(name: string): boolean {
  return /(?:^|\/)values\.schema\.json$/i.test(name);
}

const builtInDraftPattern = /^https?:\/\/json-schema\.org\/(?:draft-0[467]\/|draft\/(?:2019-09|2020-12)\/)?schema#?$/;
const referenceKeywords: ReadonlySet<string> = new Set(["$ref", "$dynamicRef", "$recursiveRef"]);
/**
 * Under these keywords, loosening a subschema can make the whole schema stricter, so removing a reference is not safe.
 */
const nonMonotonicKeywords: ReadonlySet<string> = new Set([
  "not",
  "oneOf",
  "if",
  "maxContains",
  "unevaluatedProperties",
  "unevaluatedItems",
]);

/** Whether Helm may load another document because of this key of a schema. */
export function isExternalReference(key: string, value: string): boolean {
  return (
    (referenceKeywords.has(key) && !value.startsWith("#")) || (key === "$schema" && !builtInDraftPattern.test(value))
  );
}

/** Whether the key sets the base URL against which references are resolved. */
export function isIdKeyword(key: string): boolean {
  return key === "$id" || key === "id";
}

export const makeOfflineSchema: (file: ChartFile) => OfflineSchema = memoize(({ content }) => {
  let isComplete = true;
  let isMonotonic = true;
  let idCount = 0;
  const sanitize = (key: string, value: unknown): unknown => {
    if (nonMonotonicKeywords.has(key)) isMonotonic = false;
    if (typeof value !== "string") return value;
    const isExternal = isExternalReference(key, value);
    if (isExternal) isComplete = false;
    if (isIdKeyword(key)) idCount++;
    return isExternal || isIdKeyword(key) ? undefined : value;
  };
  try {
    const text = JSON.stringify(JSON.parse(content.toString("utf8").replace(/^\uFEFF/, "")), sanitize);
    // An ID below the root changes what the references beside it mean.
    return { text: isComplete || isMonotonic ? text : "{}", isComplete, isUnchanged: isComplete && idCount <= 1 };
  } catch (error) {
    // Helm must still refuse a file that is not JSON, but may not find a reference in it.
    const isInvalid = error instanceof SyntaxError;
    return { text: isInvalid ? "{" : "{}", isComplete: isInvalid, isUnchanged: isInvalid };
  }
});

export function isValuesSchemaFailure(stderr: string): boolean {
  return stderr.includes("values don't meet the specifications") || /^- at '/m.test(stderr);
}

/** Parses the schema violations that Helm printed, and locates each at the value in the user's files. */
export function parseValuesSchemaViolations(
  stderr: string,
  { chart, layers }: HelmInputs,
): NonNullable<Rendering["errors"]> {
  let subchartKeys: readonly string[] = [];
  return stderr.split("\n").flatMap((line, lineIndex, lines) => {
    if (/^[\w.-]+:$/.test(line))
      subchartKeys = chart.scopes.find(({ valuesPath }) => `${valuesPath.at(-1)}:` === line)?.valuesPath ?? [];
    // Before 3.18.5, Helm prints dotted paths.
    const [, jsonPointer, dottedPath, problem] =
      /^- (?:at '([^']*)'|([^\s:]+)): (.*)$/.exec(findReasonLine(lines, lineIndex)) ?? [];
    if (problem === undefined) return [];
    const keysInChart = jsonPointer === undefined ? (dottedPath ?? "").split(".") : splitJsonPointer(jsonPointer);
    const unexpectedKey = /^additional propert(?:y|ies) '?([^' ]+)/i.exec(problem)?.[1];
    const keys = [...subchartKeys, ...keysInChart.filter((key) => key !== "(root)")];
    if (unexpectedKey !== undefined) keys.push(unexpectedKey);
    const editableLayers = layers.filter(({ scope }) => scope?.isReadOnly !== true);
    const nearestValue = keys
      .flatMap((_, index) => findEffectiveChartValue(editableLayers, keys.slice(0, index + 1)) ?? [])
      .at(-1);
    const { file, range } =
      nearestValue && !nearestValue.layer.storedRelease ? locateKey(nearestValue.locatedValue) : chart.declaredAt;
    const subject = keys.length === 0 ? "the values" : keys.join(".");
    return {
      keys,
      message: `values.schema.json rejects ${subject} (${unexpectedKey === undefined ? describeSchemaViolation(problem) : "no such value"})`,
      file,
      range,
    };
  });
}

/**
 * Returns the most specific reason for the schema violation on line `index`. Helm lists indented reasons below a line
 * such as "'oneOf' failed", and the reason about the most deeply nested value is chosen.
 */
function findReasonLine(lines: readonly string[], index: number): string {
  const line = lines[index] ?? "";
  let end = index + 1;
  while (line.startsWith("- at ") && /^ +- at '/.test(lines[end] ?? "")) end++;
  const reasons = lines
    .slice(index + 1, end)
    .filter((reason) => !/': (?:validation|'\w+') failed/.test(reason))
    .map((reason) => reason.trim());
  const measureDepth = (reason: string): number => (reason.split("'")[1] ?? "").split("/").length;
  return reasons.sort((a, b) => measureDepth(b) - measureDepth(a))[0] ?? line;
}

/**
 * Describes a schema violation without the offending value, which may be a password. Only messages that never quote the
 * value are passed on unchanged.
 */
function describeSchemaViolation(problem: string): string {
  if (
    /^(?:got \w+, want |missing propert|value must be |Invalid type\.|\S+ is required$|\S+ must be one of)/.test(
      problem,
    )
  )
    return problem.slice(0, 200);
  if (/^(?:false schema|'\w+' failed[, \w]*)$/.test(problem))
    return problem === "false schema" ? "not allowed here" : problem;
  const [, format] = / is not valid ([\w-]{1,30})(?::|$)/.exec(problem) ?? [];
  if (format !== undefined) return `not a valid ${format}`;
  const [, keyword, limit] = /^(\w+): got [^ ]+ want (.*)$/.exec(problem) ?? [];
  if (keyword !== undefined) return `${keyword} is ${limit}`;
  return /does not match pattern/i.test(problem) ? "does not match the pattern" : "invalid value";
}
