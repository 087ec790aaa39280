/**
 * A finding for a field that the text lacks is shown at its nearest ancestor. Fields with the same ancestor share one
 * finding.
 */
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { printPath } from "../fieldpath/printPath.ts";
import { isList, isMap, type Value } from "../fieldpath/value.ts";
import { existingPart } from "../typed/atPath.ts";
import type { Snapshot } from "./snapshot.ts";
import { formatCount, formatList, shortenPath, shortenValue } from "./words.ts";

/** Groups fields missing from the manifest by their nearest existing ancestor, preserving order. */
export function groupByAncestor<T extends { readonly path: FieldPath }>(
  { object, kind }: Snapshot,
  absent: readonly T[],
): readonly Group<T>[] {
  const groups = new Map<string, Group<T>>();
  for (const item of absent) {
    const ancestor = printPath(existingPart(object.value, item.path.slice(0, -1), kind.type));
    const group = groups.get(ancestor);
    if (group === undefined) groups.set(ancestor, [item]);
    else group.push(item);
  }
  return [...groups.values()];
}

/** A non-empty array. */
export type Group<T> = [T, ...T[]];

/** Lists up to five field names: "replicas and containers[web].image". */
export function formatPaths(group: readonly { readonly path: FieldPath }[]): string {
  return formatList(
    group.map(({ path }) => shortenPath(path)),
    5,
  );
}

/** Describes one field with its live value, or several by name: "data.level (live 5)", "3 fields (a, b and c)". */
export function describeFieldGroup(group: readonly { readonly path: FieldPath }[], live: Value): string {
  if (group.length > 1) return `${formatCount(group.length, "field")} (${formatPaths(group)})`;
  return isList(live) || isMap(live) ? formatPaths(group) : `${formatPaths(group)} (live ${shortenValue(live, 40)})`;
}
