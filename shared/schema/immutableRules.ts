/**
 * Recognizes the CEL rules in a CRD that only declare immutability: `self == oldSelf`, or the same for a nested field
 * (`self.a ==
 * oldSelf.a`). Comparisons may be joined with `&&`, and may apply only once the field is set (`!has(oldSelf.a) ||
 * self.a == oldSelf.a`). Invariant: all other rules, and rules with `optionalOldSelf`, are ignored.
 */
import { isList, isMap, listAt, maxNestingDepth, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import type { CelImmutabilityRule, TypeRef } from "./model.ts";

/** A schema's immutability rules as TypeRef properties; empty if it has none. */
export function readImmutabilityRules(definition: Value): Pick<TypeRef, "frozen"> {
  const immutableRules = listAt(definition, "x-kubernetes-validations").flatMap(readImmutabilityRule);
  return immutableRules.length === 0 ? {} : { frozen: immutableRules };
}

/** Whether a schema contains any CEL validation rule. */
export function detectCelRules(definition: Value, depth = 0): Pick<TypeRef, "ruled"> {
  const children = isMap(definition) ? [...definition.values()] : isList(definition) ? definition : [];
  const hasOwnRules = valueAt(definition, "x-kubernetes-validations") !== undefined;
  return hasOwnRules || (depth < maxNestingDepth && children.some((child) => detectCelRules(child, depth + 1).ruled))
    ? { ruled: true }
    : {};
}

function readImmutabilityRule(rule: Value): readonly CelImmutabilityRule[] {
  if (valueAt(rule, "optionalOldSelf") === true) return [];
  const message = valueAt(rule, "messageExpression") === undefined ? stringAt(rule, "message") : undefined;
  const comparedPaths = (stringAt(rule, "rule") ?? "").split("&&").map(parseSelfEqualsOldSelfPath);
  return comparedPaths.every((fieldNames) => fieldNames !== undefined)
    ? comparedPaths.map((fieldNames) => ({ at: fieldNames, message }))
    : [];
}

/** The path of the field that a CEL comparison makes immutable; undefined if the text is not such a comparison. */
function parseSelfEqualsOldSelfPath(text: string): readonly string[] | undefined {
  const comparisonPattern =
    /^\(?\s*(?:!\s*has\(\s*oldSelf((?:\.\w+)+)\s*\)\s*\|\|\s*)?(self|oldSelf)((?:\.\w+)*)\s*==\s*(self|oldSelf)((?:\.\w+)*)\s*\)?$/;
  const [, guardedPath, leftVariable, leftPath, rightVariable, rightPath] = comparisonPattern.exec(text.trim()) ?? [];
  if (
    leftPath === undefined ||
    leftPath !== rightPath ||
    leftVariable === rightVariable ||
    (guardedPath !== undefined && guardedPath !== leftPath)
  )
    return undefined;
  const names = leftPath.split(".").slice(1);
  // CEL escapes special characters in property names with double underscores, as in `a__dash__b`. Such names are not
  // decoded, so the rule is skipped.
  return names.some((name) => name.includes("__")) ? undefined : names;
}
