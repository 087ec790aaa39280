/** What makes a list item the same item after an edit, where no schema says so. */

import { isList, isMap, type Value, type ValueList } from "../fieldpath/value.ts";
import { getOrCompute, memoize } from "../util/collections.ts";

/**
 * The keys that say what an item is about, best first: its name, the route that it serves, or what a rule applies to.
 */
const identityKeys: readonly string[] = [
  ...["name", "key", "host", "resources", "nonResourceURLs", "path", "mountPath", "containerPort", "port", "ip"],
  ...["from", "to", "matches", "match", "hosts", "podSelector", "cidr", "type"],
];

/** Inside an identity, these keys have the same value in most items, and are often filled in by the server. */
const qualifierKeys: ReadonlySet<string> = new Set(["type", "protocol", "operator", "kind", "group"]);

export interface ItemIdentity {
  readonly key: string;
  /** Two identities with the same key agree if they share a value, so a rule stays itself when it gains a resource. */
  readonly values: readonly IdentityValue[];
}

interface IdentityValue {
  /** The keys that lead to the value. */
  readonly place: string;
  readonly value: Value;
}

/** Undefined if nothing but its whole content identifies the item. */
export function findIdentity(item: Value): ItemIdentity | undefined {
  const flag = typeof item === "string" && !item.includes("\n") ? /^[\w.-]+=/.exec(item)?.[0] : undefined;
  if (flag !== undefined) return { key: "flag", values: [{ place: "flag", value: flag }] };
  if (!isMap(item)) return undefined;
  for (const key of identityKeys) {
    const values = listIdentityValues(item.get(key), key);
    if (values.length > 0) return { key, values };
  }
  return undefined;
}

/** An identity may be a list of thousands, such as a rule's address ranges, and each sentence about its item asks. */
const getValuesByPlace = memoize((_: ValueList) => new Map<string, readonly IdentityValue[]>());

/** Lists the scalars of a value without its qualifiers, in an order that does not depend on the order of its keys. */
export function listIdentityValues(value: Value | undefined, place = ""): readonly IdentityValue[] {
  if (value === undefined || value === null) return [];
  if (isList(value))
    return getOrCompute(getValuesByPlace(value), place, () => value.flatMap((item) => listIdentityValues(item, place)));
  if (!isMap(value)) return [{ place, value }];
  return [...value.keys()]
    .filter((key) => !qualifierKeys.has(key))
    .sort()
    .flatMap((key) => listIdentityValues(value.get(key), `${place}.${key}`));
}
