/**
 * Recognizes CEL rules in a CRD that only declare immutability: `self == oldSelf`, also on nested fields (`self.a == oldSelf.a`), several
 * with `&&`, each possibly only once it is set (`!has(oldSelf.a) || self.a == oldSelf.a`).
 * Invariant: all other rules, and rules with `optionalOldSelf`, are ignored.
 */
import { isList, isMap, maxDepth, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import type { ImmutableRule, TypeRef } from "./model.ts";

/** A schema's immutability rules as TypeRef properties; empty if it has none. */
export function readImmutabilityRules(definition: Value): Pick<TypeRef, "frozen"> {
  const rules = valueAt(definition, "x-kubernetes-validations");
  const frozen = (isList(rules) ? rules : []).flatMap(readRule);
  return frozen.length === 0 ? {} : { frozen };
}

/** Whether a schema contains any CEL validation rule. */
export function hasCelRules(definition: Value, depth = 0): Pick<TypeRef, "ruled"> {
  const below = isMap(definition) ? [...definition.values()] : isList(definition) ? definition : [];
  const found = valueAt(definition, "x-kubernetes-validations") !== undefined;
  return found || (depth < maxDepth && below.some((one) => hasCelRules(one, depth + 1).ruled)) ? { ruled: true } : {};
}

function readRule(rule: Value): readonly ImmutableRule[] {
  if (valueAt(rule, "optionalOldSelf") === true) return [];
  const message = valueAt(rule, "messageExpression") === undefined ? stringAt(rule, "message") : undefined;
  const parts = (stringAt(rule, "rule") ?? "").split("&&").map(parseComparedField);
  return parts.every((at) => at !== undefined) ? parts.map((at) => ({ at, message })) : [];
}

/** The field that one comparison is about. */
function parseComparedField(text: string): readonly string[] | undefined {
  const comparison =
    /^\(?\s*(?:!\s*has\(\s*oldSelf((?:\.\w+)+)\s*\)\s*\|\|\s*)?(self|oldSelf)((?:\.\w+)*)\s*==\s*(self|oldSelf)((?:\.\w+)*)\s*\)?$/;
  const [, set, left, at, right, same] = comparison.exec(text.trim()) ?? [];
  if (at === undefined || at !== same || left === right || (set !== undefined && set !== at)) return undefined;
  const names = at.split(".").slice(1);
  // Skip escaped CEL property names.
  return names.some((name) => name.includes("__")) ? undefined : names;
}
