/** Lets Helm validate values against values.schema.json without following the schema's references to other files or hosts. */
import { memoize } from "../../../shared/ownership/memoize.ts";
import { locateValue } from "../locatedValues.ts";
import type { Rendering } from "../model.ts";
import type { ChartFile } from "./chartFiles.ts";
import type { HelmInputs } from "./model.ts";
import { findValue } from "./values.ts";

export interface OfflineSchema {
  /** Accepts at least what the original does. */
  readonly text: string;
  readonly isComplete: boolean;
}

/** Case-insensitive, as some file systems are. */
export function isSchemaFile(name: string): boolean {
  return /(?:^|\/)values\.schema\.json$/i.test(name);
}

const builtInDraft = /^https?:\/\/json-schema\.org\/(?:draft-0[467]\/|draft\/(?:2019-09|2020-12)\/)?schema#?$/;
const references: ReadonlySet<string> = new Set(["$ref", "$dynamicRef", "$recursiveRef"]);
/** Below these, a subschema that accepts more can make the whole accept less. */
const nonMonotonic: ReadonlySet<string> = new Set(["not", "oneOf", "if", "maxContains", "unevaluatedProperties", "unevaluatedItems"]);

export const makeOfflineSchema: (file: ChartFile) => OfflineSchema = memoize(({ content }) => {
  let [isComplete, isMonotonic] = [true, true];
  const sanitize = (key: string, value: unknown): unknown => {
    if (nonMonotonic.has(key)) isMonotonic = false;
    if (typeof value !== "string") return value;
    const isExternal = (references.has(key) && !value.startsWith("#")) || (key === "$schema" && !builtInDraft.test(value));
    if (isExternal) isComplete = false;
    // An id changes the address against which local references are resolved.
    return isExternal || key === "$id" || key === "id" ? undefined : value;
  };
  try {
    const text = JSON.stringify(JSON.parse(content.toString("utf8")), sanitize);
    return { text: isComplete || isMonotonic ? text : "{}", isComplete };
  } catch {
    return { text: "{}", isComplete: false };
  }
});

export function isSchemaFailure(stderr: string): boolean {
  return stderr.includes("values don't meet the specifications") || /^- at '/m.test(stderr);
}

/** The violations that Helm printed, each at the user's value. */
export function parseViolations(stderr: string, { chart, layers }: HelmInputs): NonNullable<Rendering["errors"]> {
  let prefix: readonly string[] = [];
  return stderr.split("\n").flatMap((line) => {
    if (/^[\w.-]+:$/.test(line)) prefix = chart.scopes.find(({ valuesPath }) => `${valuesPath.at(-1)}:` === line)?.valuesPath ?? [];
    // Before 3.18.5, Helm prints dotted paths.
    const [, jsonPointer, dotted, problem] = /^- (?:at '([^']*)'|([^\s:]+)): (.*)$/.exec(line) ?? [];
    if (problem === undefined) return [];
    const inChart =
      jsonPointer
        ?.split("/")
        .slice(1)
        .map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~")) ?? (dotted ?? "").split(".");
    const extra = /^additional propert(?:y|ies) '?([^' ]+)/i.exec(problem)?.[1];
    const keys = [...prefix, ...inChart.filter((key) => key !== "(root)"), ...(extra === undefined ? [] : [extra])];
    const editable = layers.filter(({ scope }) => scope?.isReadOnly !== true);
    const nearest = keys.flatMap((_, index) => findValue(editable, keys.slice(0, index + 1)) ?? []).at(-1);
    const location = nearest === undefined || nearest.layer.storedIn ? undefined : locateValue(nearest.part);
    const { file, range } = location === undefined ? chart.declaredAt : { file: location.file, range: location.key ?? location.value };
    const subject = keys.length === 0 ? "the values" : keys.join(".");
    return {
      keys,
      message: `values.schema.json rejects ${subject} (${extra === undefined ? describeProblem(problem) : "no such value"})`,
      file,
      range,
    };
  });
}

/** Only messages that never quote the value are passed on: it may be a password. */
function describeProblem(problem: string): string {
  if (/^(?:got \w+, want |missing propert|value must be |Invalid type\.|\S+ is required$|\S+ must be one of)/.test(problem))
    return problem.slice(0, 200);
  const [, keyword, limit] = /^(\w+): got [^ ]+ want (.*)$/.exec(problem) ?? [];
  return keyword !== undefined
    ? `${keyword} is ${limit}`
    : /does not match pattern/i.test(problem)
      ? "does not match the pattern"
      : "invalid value";
}
