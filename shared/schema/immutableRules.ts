/**
 * The validation rules of a custom kind's definition that say no more than "this never changes": `self == oldSelf`, also of fields below
 * (`self.a == oldSelf.a`), several with `&&`, each possibly only once it is set (`!has(oldSelf.a) || self.a == oldSelf.a`).
 * Invariant: nothing is made of any other rule, nor of one that sees an absent old value (`optionalOldSelf`).
 */
import { isList, isMap, maxDepth, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import type { ImmutableRule, TypeRef } from "./model.ts";

/** As part of a type; nothing where there are none. */
export function immutableRules(definition: Value): Pick<TypeRef, "frozen"> {
  const rules = valueAt(definition, "x-kubernetes-validations");
  const frozen = (isList(rules) ? rules : []).flatMap(readRule);
  return frozen.length === 0 ? {} : { frozen };
}

/** Whether any rule stands in a definition. */
export function ruled(definition: Value, depth = 0): Pick<TypeRef, "ruled"> {
  const below = isMap(definition) ? [...definition.values()] : isList(definition) ? definition : [];
  const found = valueAt(definition, "x-kubernetes-validations") !== undefined;
  return found || (depth < maxDepth && below.some((one) => ruled(one, depth + 1).ruled)) ? { ruled: true } : {};
}

function readRule(rule: Value): readonly ImmutableRule[] {
  if (valueAt(rule, "optionalOldSelf") === true) return [];
  const message = valueAt(rule, "messageExpression") === undefined ? stringAt(rule, "message") : undefined;
  const parts = (stringAt(rule, "rule") ?? "").split("&&").map(fieldOf);
  return parts.every((at) => at !== undefined) ? parts.map((at) => ({ at, message })) : [];
}

/** The field that one comparison is about. */
function fieldOf(text: string): readonly string[] | undefined {
  const comparison =
    /^\(?\s*(?:!\s*has\(\s*oldSelf((?:\.\w+)+)\s*\)\s*\|\|\s*)?(self|oldSelf)((?:\.\w+)*)\s*==\s*(self|oldSelf)((?:\.\w+)*)\s*\)?$/;
  const [, set, left, at, right, same] = comparison.exec(text.trim()) ?? [];
  if (at === undefined || at !== same || left === right || (set !== undefined && set !== at)) return undefined;
  const names = at.split(".").slice(1);
  // Names that no expression can hold are escaped.
  return names.some((name) => name.includes("__")) ? undefined : names;
}
