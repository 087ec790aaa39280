/**
 * Parses the JSON pointers and jq path expressions of ignore rules. A parser returns undefined for what it does not
 * support.
 */
import { splitJsonPointer } from "../../../shared/fieldpath/jsonPointer.ts";
import type { FieldSelector, SelectorStep } from "../../../shared/ownership/model/fieldSelector.ts";

/** Each selector may walk the whole object, so their number and length are bounded. */
export const maxFieldSelectors = 200;
const maxSelectorLength = 1_000;

export function parseJsonPointer(pointer: string): FieldSelector | undefined {
  if (!pointer.startsWith("/") || pointer.length > maxSelectorLength) return undefined;
  return splitJsonPointer(pointer);
}

/** Supports `.a.b`, `."a.b"`, `["a/b"]`, `[0]`, `[]`, `?`, pipes, and `select` that compares one field with strings. */
export function parseJqPath(expression: string): FieldSelector | undefined {
  if (expression.length > maxSelectorLength) return undefined;
  const steps: SelectorStep[] = [];
  let remainingText = expression.trim().replace(/^\.\s*\|\s*/, "");
  while (remainingText !== "") {
    const [match, name, quotedKey, bracketedKey, index, wildcard, condition] = jqStepPattern.exec(remainingText) ?? [];
    const step =
      condition !== undefined
        ? parseJqSelectCondition(condition)
        : wildcard !== undefined
          ? wildcardStep
          : (name ?? quotedKey ?? bracketedKey ?? index);
    if (match === undefined || step === undefined) return undefined;
    steps.push(step);
    remainingText = remainingText.slice(match.length).replace(/^\??\s*\|?\s*/, "");
  }
  return steps.length === 0 ? undefined : steps;
}

const wildcardStep: SelectorStep = { kind: "wildcard" };
const jqStepPattern =
  /^(?:\.([A-Za-z_]\w*)|\."([^"\\]*)"|\.?\["([^"\\]*)"\]|\.?\[(\d+)\]|\.?(\[\])|select ?\(([^()]*)\))/;

/** Parses `.name == "a" or .name == "b"`, or a single `.name != "a"`. */
function parseJqSelectCondition(condition: string): SelectorStep | undefined {
  const comparisons = condition.split(" or ").map((text) => /^([^\s=!]+)\s*([=!]=)\s*"([^"\\]*)"$/.exec(text.trim()));
  const [, field = "", operator] = comparisons[0] ?? [];
  const fieldPath = parseJqPath(field);
  const isNegated = operator === "!=";
  if (fieldPath === undefined || !fieldPath.every((step) => typeof step === "string") || /\[\d/.test(field))
    return undefined;
  if (
    comparisons.some((comparison) => comparison?.[1] !== field || comparison[2] !== operator) ||
    (isNegated && comparisons.length > 1)
  )
    return undefined;
  return {
    kind: "filter",
    where: fieldPath,
    values: comparisons.map((comparison) => comparison?.[3] ?? ""),
    isNegated,
  };
}
