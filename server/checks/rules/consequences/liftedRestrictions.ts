/**
 * Finds the removals that widen an access rule. They read like less access, but an empty or absent restriction often
 * means "all".
 */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { fieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { hasChildren, isCollection, isList, isMap, stringAt, type Value } from "../../../../shared/fieldpath/value.ts";
import { pairItems } from "../../../../shared/hunks/pairItems.ts";
import { findAccessTopic, isSelectorKey } from "../../../../shared/ownership/model/accessRules.ts";
import type { DifferingField } from "../../../../shared/ownership/prediction/fields/valueDifferences.ts";

/** What a rule covers if it lacks the key. */
const scopesByKey: ReadonlyMap<string, string> = new Map(
  Object.entries({
    "every name": ["resourceNames"],
    "every source": ["from", "source", "principals", "sourceRange", "ipBlocks"],
    "every destination": ["to", "destination"],
    "every port": ["ports", "toPorts", "port"],
    "every host": ["host", "hosts", "hostname", "hostnames"],
    "every namespace": ["namespaces"],
    "every request": ["match", "matches", "matchConditions", "methods", "when"],
  }).flatMap(([scope, keys]) => keys.map((key) => [key, scope] as const)),
);

/** The lists in which every item forbids something. */
const prohibitionKeys = /^(?:except|policyTypes|validations|webhooks|ingressDeny|egressDeny|not[A-Z]\w+)$/;

/** Says how a difference widens access, such as "without resourceNames, a rule covers every name". */
export function describeLiftedRestrictions(object: Value, { path, before, after }: DifferingField): readonly string[] {
  if (isAtOrBelow(path, fieldPath("metadata"))) return [];
  const keys = path.flatMap((step) => (step.kind === "field" ? step.name : []));
  const isItem = path.at(-1)?.kind !== "field";
  if (keys.at(-1) === "loadBalancerSourceRanges" && !isItem && isEmptied(before, after))
    return ["without loadBalancerSourceRanges, every address is let in"];
  if (findAccessTopic(object) === undefined)
    return stringAt(object, "kind") === "Service" && keys.at(-1) === "selector" && hasChildren(after)
      ? listLifted(keys, before, after)
      : [];
  return [...new Set(isItem && after === undefined ? describeRemovedItem(keys) : listLifted(keys, before, after))];
}

function isEmptied(before: Value | undefined, after: Value | undefined): boolean {
  const isSet = (value: Value | undefined): boolean =>
    isCollection(value) ? hasChildren(value) : (value ?? "") !== "";
  return isSet(before) && !isSet(after);
}

/** `keys` are the names of the fields that lead to the two values. */
function listLifted(keys: readonly string[], before: Value | undefined, after: Value | undefined): readonly string[] {
  if (before === undefined || (after !== undefined && equalValues(before, after))) return [];
  if (isEmptied(before, after)) return describeEmptiedField(keys, after);
  if (isMap(before) && isMap(after))
    return [...before].flatMap(([key, value]) => listLifted([...keys, key], value, after.get(key)));
  if (!isList(before) || !isList(after)) return [];
  const pairs = pairItems(before, after);
  const gainsEmptyItem = after.some(isEmptyMap) && !before.some(isEmptyMap);
  return [
    ...(gainsEmptyItem ? [`an empty item of ${keys.at(-1)} matches everything`] : []),
    ...before.flatMap((item, index) => {
      const itemAfter = after[pairs.get(index) ?? -1];
      return itemAfter === undefined ? describeRemovedItem(keys) : listLifted(keys, item, itemAfter);
    }),
  ];
}

function isEmptyMap(value: Value): boolean {
  return isMap(value) && value.size === 0;
}

function describeEmptiedField(keys: readonly string[], after: Value | undefined): readonly string[] {
  const key = keys.at(-1) ?? "";
  const selector = keys.findLast((name) => isSelectorKey(name) && !name.startsWith("match"));
  // A peer without a namespace selector is limited to the policy's own namespace, and no selectors aggregate no roles.
  const isPeer = keys.includes("from") || keys.includes("to");
  if ((key === "namespaceSelector" && isPeer && after === undefined) || key === "clusterRoleSelectors") return [];
  if (key === selector) return [`an empty ${key} selects everything`];
  if (selector !== undefined) return [`without ${key}, ${selector} selects more`];
  if (prohibitionKeys.test(key)) return [`without ${key}, less is forbidden`];
  const scope = scopesByKey.get(key);
  return scope === undefined ? [] : [`without ${key}, a rule covers ${scope}`];
}

function describeRemovedItem(keys: readonly string[]): readonly string[] {
  const key = keys.at(-1) ?? "";
  if (key === "matchExpressions") return ["with fewer matchExpressions, a selector selects more"];
  return prohibitionKeys.test(key) ? [`with fewer items in ${key}, less is forbidden`] : [];
}
