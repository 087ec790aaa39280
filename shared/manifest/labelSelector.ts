/**
 * Label selectors in their text form, such as `app=web,tier notin (db)`. Counterpart in Go: apimachinery's
 * `labels.Parse`.
 */
import { asMap, listAt, stringAt, stringsAt, type Value, valueAt } from "../fieldpath/value.ts";

/** Prints a workload's `spec.selector` in this form. */
export function printLabelSelector(selector: Value | undefined): string {
  const labels = [...asMap(valueAt(selector, "matchLabels"))].map(([key, value]) => `${key}=${value}`);
  const expressions = listAt(selector, "matchExpressions").map((expression) => {
    const key = stringAt(expression, "key") ?? "";
    const operator = stringAt(expression, "operator") ?? "";
    if (operator === "Exists") return key;
    if (operator === "DoesNotExist") return `!${key}`;
    return `${key} ${operator.toLowerCase()} (${stringsAt(expression, "values").join(",")})`;
  });
  return [...labels, ...expressions].join(",");
}

/** Checks the syntax, but not the lengths of keys and values. */
export function isValidLabelSelector(selector: string): boolean {
  const requirements = listRequirements(selector);
  const isCovered = requirements.join(",").replace(/\s/g, "") === selector.replace(/\s/g, "");
  return isCovered && requirements.every((requirement) => requirementPattern.test(requirement));
}

const requirementPattern =
  /^(?:!\s*[\w./-]+|[\w./-]+(?:\s*(?:==?|!=|[<>])\s*[\w.-]*|\s+(?:in|notin)\s*\([\w\s.,-]*\))?)$/;

/**
 * Whether the object's labels match; undefined if a requirement cannot be evaluated. An empty selector matches every
 * object.
 */
export function matchesLabelSelector(selector: string, object: Value): boolean | undefined {
  const results = listRequirements(selector).map((requirement) =>
    matchesSelectorRequirement(requirement.replace(/^!\s+/, "!"), (key) => stringAt(object, "metadata", "labels", key)),
  );
  return results.includes(undefined) ? undefined : !results.includes(false);
}

function listRequirements(selector: string): readonly string[] {
  return splitSelectorRequirements(selector)
    .map((requirement) => requirement.trim())
    .filter((requirement) => requirement !== "");
}

/** Splits a label selector at the commas outside parentheses. */
export function splitSelectorRequirements(selector: string): readonly string[] {
  return selector.match(/[^,(]+(?:\([^()]*\))?/g) ?? [];
}

/**
 * Whether the labels meet one requirement of a selector. Undefined if the requirement does not parse, or compares
 * numbers.
 */
export function matchesSelectorRequirement(
  requirement: string,
  getValue: (key: string) => string | undefined,
): boolean | undefined {
  const [keyPrefix, negation, key = ""] = /^(!?)([\w./-]+)\s*/.exec(requirement) ?? [];
  if (keyPrefix === undefined) return undefined;
  const operatorAndValues = requirement.slice(keyPrefix.length);
  const actualValue = getValue(key);
  if (operatorAndValues === "") return (actualValue === undefined) === (negation === "!");
  const [operator] = /^(?:==?|!=|in\b|notin\b)/.exec(operatorAndValues) ?? [];
  if (operator === undefined) return undefined;
  const values = operatorAndValues
    .slice(operator.length)
    .replace(/[()\s]/g, "")
    .split(",");
  return (actualValue !== undefined && values.includes(actualValue)) !== (operator === "!=" || operator === "notin");
}
