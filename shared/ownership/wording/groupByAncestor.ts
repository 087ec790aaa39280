/**
 * Groups fields that are missing from the manifest. A finding for such a field is shown at its nearest existing
 * ancestor, and fields with the same ancestor share one finding.
 */

import { equalPaths, type FieldPath } from "../../fieldpath/pathElement.ts";
import { printPath } from "../../fieldpath/printPath.ts";
import { isList, isMap, type Value } from "../../fieldpath/value.ts";
import { findExistingPathPrefix } from "../../typed/atPath.ts";
import { groupBy } from "../../util/collections.ts";
import { formatCount, formatList } from "../../util/text.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { formatShortFieldPath, formatShortValue } from "./words.ts";

/** Groups fields missing from the manifest by their nearest existing ancestor, preserving order. */
export function groupByExistingAncestor<T extends { readonly path: FieldPath }>(
  { object, kind }: Snapshot,
  missingFields: readonly T[],
): readonly NonEmptyArray<T>[] {
  const getAncestor = ({ path }: T): string =>
    printPath(findExistingPathPrefix(object.value, path.slice(0, -1), kind.type));
  return [...groupBy(missingFields, getAncestor).values()];
}

/** The group that has the field at `path`; empty if none has. */
export function findAncestorGroup<T extends { readonly path: FieldPath }>(
  snapshot: Snapshot,
  fields: readonly T[],
  path: FieldPath,
): T[] {
  return (
    groupByExistingAncestor(snapshot, fields).find((group) => group.some((field) => equalPaths(field.path, path))) ?? []
  );
}

/** A non-empty array. */
export type NonEmptyArray<T> = [T, ...T[]];

/** Lists field names: "replicas and containers[web].image". */
export function formatFieldPaths(group: readonly { readonly path: FieldPath }[], maxNames = 5): string {
  const names = group.map(({ path }) => formatShortFieldPath(path));
  return formatList(names, maxNames);
}

/** Describes one field with its live value, or several by name: "data.level (live 5)", "3 fields (a, b and c)". */
export function describeFieldGroup(group: readonly { readonly path: FieldPath }[], liveValue: Value): string {
  if (group.length > 1) return `${formatCount(group.length, "field")} (${formatFieldPaths(group)})`;
  return isList(liveValue) || isMap(liveValue)
    ? formatFieldPaths(group)
    : `${formatFieldPaths(group)} (live ${formatShortValue(liveValue, 40)})`;
}
