/** Builds the parent maps and list items around values whose parents the manifest lacks. */

import type { FieldPath } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { asMap, type Value } from "../fieldpath/value.ts";
import { groupBy } from "../util/collections.ts";

interface Write {
  readonly path: FieldPath;
  readonly value: Value;
}

/** Builds one nested value that contains all of these writes. Their paths must share the first `depth` elements. */
export function nestValues(writes: readonly [Write, ...Write[]], depth: number): Value {
  const whole = writes.find(({ path }) => path.length === depth);
  if (whole !== undefined) return whole.value;
  const children = [...groupBy(writes, ({ path }) => printPath(path.slice(depth, depth + 1))).values()].map(
    (group) => ({
      element: group[0].path[depth],
      value: nestValues(group, depth + 1),
      // If the write supplies a whole list item, do not add the path's merge keys to the item. It may deliberately omit
      // a merge key that has a default.
      isWhole: group.some(({ path }) => path.length === depth + 1),
    }),
  );
  if (children.every(({ element }) => element?.kind === "field"))
    return new Map(children.map(({ element, value }) => [element?.kind === "field" ? element.name : "", value]));
  return children.map(({ element, value, isWhole }) =>
    element?.kind === "key" && !isWhole
      ? new Map([...element.keys.map((key): [string, Value] => [key.name, key.value]), ...asMap(value)])
      : value,
  );
}
