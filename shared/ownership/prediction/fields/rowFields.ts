/**
 * Joins the rows of the three-way diff into the fields that a person would name, such as a whole list item in place of
 * its parts.
 */

import { equalValues } from "../../../fieldpath/compare.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { equalPaths, field } from "../../../fieldpath/pathElement.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { isMap } from "../../../fieldpath/value.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { resolveSchemaType } from "../../../schema/resolve.ts";
import { findExistingPathPrefix, typeAtPath, valueAtPath } from "../../../typed/atPath.ts";
import { groupBy } from "../../../util/collections.ts";
import { replicasPath } from "../../model/defaults.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { getUpToDateLiveObject } from "../../model/snapshot.ts";
import type { NonEmptyArray } from "../../wording/groupByAncestor.ts";
import { listOtherHolders } from "../otherHolders.ts";
import type { FieldConflict } from "../predict.ts";
import type { DiffRow } from "../threeWayDiff/rows.ts";
import { findRowsOf, getWrittenObject, predictStoredResult } from "../threeWayDiff/rows.ts";
/** A field with its rows. `managers` are the holders other than this deployer, and may be empty. */
export interface RowField extends FieldConflict {
  readonly rows: NonEmptyArray<DiffRow>;
}

export function joinRows(snapshot: Snapshot, rows: readonly DiffRow[]): readonly RowField[] {
  const placedRows = rows.flatMap((row) => {
    const addedKeys = listAddedKeys(row);
    return (addedKeys.length > 0 ? addedKeys : [widenRow(snapshot, row)]).map((path) => ({ row, path }));
  });
  return [...groupBy(placedRows, ({ path }) => printPath(path)).values()].map(([{ path, row }, ...others]) => {
    const fieldRows: NonEmptyArray<DiffRow> = [row, ...others.map((other) => other.row)];
    return { ...toRowField(snapshot, path, fieldRows), rows: fieldRows };
  });
}

/** Reads the field at `path` as the file and the cluster spell it, with the other holders of its rows. */
export function toRowField(
  snapshot: Snapshot,
  path: FieldPath,
  rows: readonly DiffRow[] = findRowsOf(snapshot, [{ path }]),
): FieldConflict {
  const { object, live, kind } = snapshot;
  const liveValue = valueAtPath(getUpToDateLiveObject(live), path, kind.type);
  return {
    path,
    managers: liveValue === undefined ? [] : [...new Set(rows.flatMap((row) => listOtherHolders(snapshot, row)))],
    live: liveValue,
    sent: valueAtPath(getWrittenObject(object), path, kind.type),
    certainty: { kind: "certain" },
  };
}

/**
 * The outermost item or struct around a row that the cluster lacks, or the outermost item that the file or the
 * result lacks. A list or map vanishes with its last entry, but its entries are decided one by one.
 */
function widenRow(snapshot: Snapshot, { path, theirs, written, result }: DiffRow): FieldPath {
  const { object, live, kind } = snapshot;
  if (theirs !== undefined && written !== undefined && result !== undefined) return path;
  let lackingObject = written === undefined ? getWrittenObject(object) : predictStoredResult(snapshot);
  if (theirs === undefined) lackingObject = getUpToDateLiveObject(live) ?? null;
  const existingLength = findExistingPathPrefix(lackingObject, path, kind.type).length;
  const index = path.findIndex(
    (element, at) =>
      at >= existingLength &&
      (element.kind !== "field" || (theirs === undefined && isStruct(typeAtPath(kind.type, path.slice(0, at + 1))))),
  );
  return index < 0 ? path : path.slice(0, index + 1);
}

/** The keys that the apply adds to an atomic map, if it changes nothing else in it. The map's owner has none of them. */
export function listAddedKeys({ path, theirs, result, written }: DiffRow): readonly FieldPath[] {
  if (!isMap(theirs) || !isMap(result) || !isMap(written)) return [];
  if (![...theirs].every(([key, value]) => equalValues(value, result.get(key) ?? null))) return [];
  return [...result.keys()].filter((key) => !theirs.has(key)).map((key) => [...path, field(key)]);
}

/** Whether the apply only adds to the live object in this row. */
export function isAddition(row: DiffRow): boolean {
  return row.theirs === undefined || listAddedKeys(row).length > 0;
}

function isStruct(type: SchemaType | undefined): boolean {
  return type !== undefined && (resolveSchemaType(type)?.map?.fields.size ?? 0) > 0;
}

export function isScaleToZero({ path, live }: Pick<FieldConflict, "path" | "live">): boolean {
  return live === 0 && equalPaths(path, replicasPath);
}
