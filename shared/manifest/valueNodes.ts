/** Lists a value and all values inside it, each with its place. */

import type { Value } from "../fieldpath/value.ts";
import { isCollection } from "../fieldpath/value.ts";
import type { KeyPath } from "./setValue.ts";
export interface ValueNode {
  readonly keys: KeyPath;
  readonly value: Value;
}

export function listNodes(value: Value, keys: KeyPath = []): readonly ValueNode[] {
  const children = isCollection(value) ? [...value.entries()] : [];
  return [{ keys, value }, ...children.flatMap(([key, child]) => listNodes(child, [...keys, key]))];
}
