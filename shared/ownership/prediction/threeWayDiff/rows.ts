/**
 * The three-way diff of one object. It has a row for each field in which the file (mine), the live object (theirs) and
 * the result of the apply do not all agree. `outcome.ts` compares a row with its base.
 *
 * Invariant: whether a field has a row, and what its outcome is, never depends on a manager's name or role.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import type { FieldPath, PathElement } from "../../../fieldpath/pathElement.ts";
import { field, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { fieldSetFromPaths, has, hasAtOrBelow, iteratePaths } from "../../../fieldpath/set.ts";
import type { Value, ValueMap } from "../../../fieldpath/value.ts";
import { asMap, hasChildren, isList, isMap, valueAt } from "../../../fieldpath/value.ts";
import type { SchemaType } from "../../../schema/model.ts";
import {
  appendToPathId,
  findExistingPathPrefix,
  getChildType,
  getElementId,
  identifyPath,
  listCopiesAtPath,
  listValueChildren,
  valueAtPath,
} from "../../../typed/atPath.ts";
import { groupBy, groupByEachKey, memoize } from "../../../util/collections.ts";
import type { AdmissionChange } from "../../model/admissionChange.ts";
import { isGoZeroValue } from "../../model/compareValues.ts";
import { findDefaultOfLiveField, findDefaultOrigin } from "../../model/defaults.ts";
import type { LiveObject, Snapshot } from "../../model/snapshot.ts";
import { getUpToDateLiveObject } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";
import { findAtomicAncestor } from "../../owners/owners.ts";
import { findAdmissionChange } from "../admission/changes.ts";
import { isOwnedAsWhole } from "../fields/valueDifferences.ts";
import type { FieldConflict } from "../predict.ts";
import { predict, predictObjectAfterApply } from "../predict.ts";
import { isAddedByDeployer } from "../sentObject.ts";
import {
  getStoredManifest,
  isRecordField,
  isSameStoredValue,
  toStoredObject,
  withoutDiscardedFields,
} from "./storedForm.ts";

/** A scalar, an atomic list or map, or an item of a set. Its values are in stored form, and undefined where absent. */
export interface DiffRow {
  readonly path: FieldPath;
  /** Which item is meant, if a list has several with the key at the end of `path`. */
  readonly ordinal: number;
  /** The value as the file spells it, without defaults. */
  readonly written: Value | undefined;
  readonly mine: Value | undefined;
  readonly theirs: Value | undefined;
  /** For an apply that conflicts, the result with force. */
  readonly result: Value | undefined;
  /** Whether the result differs from theirs. */
  readonly isChanged: boolean;
  /** Whether the result differs from mine. */
  readonly isUnmet: boolean;
  /** The server's conflict on this field, or the one that force overrides. */
  readonly conflict: FieldConflict | undefined;
  /** The entries that own the live value. There may be none, and the applier's own may be among them. */
  readonly holders: readonly ManagedFieldsEntry[];
  /** Set if the live value may be what admission made of the last apply. */
  readonly admission: AdmissionChange | undefined;
}

type Sides = Pick<DiffRow, "mine" | "theirs" | "result">;
type Difference = Sides & Pick<DiffRow, "path" | "ordinal">;

/** The rows in the order of a field set. Empty if the live object or the applier is not known. Memoized. */
export const listDiffRows: (snapshot: Snapshot) => readonly DiffRow[] = memoize((snapshot) => {
  const { applier, live, kind, object } = snapshot;
  if (!applier.decided || live.state !== "live" || live.stale !== undefined) return [];
  const liveObject = live.live.object;
  const theirs = toStoredObject(snapshot, liveObject, liveObject);
  const mine = withoutDiscardedFields(snapshot, getStoredManifest(snapshot, object.value));
  const result = withoutDiscardedFields(snapshot, predictStoredResult(snapshot));
  const differences: Difference[] = [];
  collectDifferences(snapshot, { path: [], ordinal: 0, mine, theirs, result }, kind.type, differences);

  // The server compares literally, so it also has conflicts over values that are equal once they are stored.
  const conflicts = listUnforcedConflicts(snapshot);
  const conflictingFields = fieldSetFromPaths(conflicts.map(({ path }) => path));
  const conflictRows = conflicts.map((conflict) => {
    const read = (version: Value): Value | undefined => valueAtPath(version, conflict.path, kind.type) ?? undefined;
    const sides = { mine: read(mine), theirs: read(theirs), result: read(result) };
    return toRow(snapshot, live.live, { path: conflict.path, ordinal: 0, ...sides }, conflict);
  });
  const otherRows = differences
    .filter(({ path, ordinal }) => ordinal > 0 || !has(conflictingFields, path))
    .map((difference) => toRow(snapshot, live.live, difference, undefined))
    .filter((row) =>
      (row.written ?? row.theirs) === undefined ? isNewDefault(snapshot, theirs, row) : row.isChanged || row.isUnmet,
    );
  return sortByPath([...conflictRows, ...otherRows]);
});

/** The object after the apply, in stored form. It is the live object if the result is not known. Memoized. */
export const predictStoredResult: (snapshot: Snapshot) => Value = memoize((snapshot) => {
  const liveObject = getUpToDateLiveObject(snapshot.live) ?? null;
  const objectAfter = predict(snapshot).verdict === "unchanged" ? undefined : predictObjectAfterApply(snapshot);
  return toStoredObject(snapshot, objectAfter ?? liveObject, liveObject);
});

/**
 * Whether a field that neither the file nor the cluster has is a default that follows from a changed sibling, as those
 * of a Service do from its type. One that the live object should have already is unknown to this server's version.
 */
function isNewDefault(snapshot: Snapshot, theirs: Value, { path, result }: DiffRow): boolean {
  if (result === undefined || isGoZeroValue(result) || isAddedByDeployer(snapshot, path)) return false;
  const { object, kind } = snapshot;
  const outermostPath = path.slice(0, findExistingPathPrefix(theirs, path, kind.type).length + 1);
  return (
    valueAtPath(object.value, outermostPath, kind.type) === undefined &&
    findDefaultOfLiveField(snapshot, outermostPath) === "none" &&
    findDefaultOrigin(object, outermostPath) !== undefined
  );
}

function listUnforcedConflicts(snapshot: Snapshot): readonly FieldConflict[] {
  const { applier } = snapshot;
  const isForced = applier.decided && applier.with === "server-side" && applier.force === true;
  return predict(isForced ? { ...snapshot, applier: { ...applier, force: false } } : snapshot).conflicts;
}

function collectDifferences(
  snapshot: Snapshot,
  whole: Difference,
  type: SchemaType | undefined,
  differences: Difference[],
): void {
  const { path, ordinal, mine, theirs, result } = whole;
  if ((mine === theirs && theirs === result) || isRecordField(snapshot, path)) return;
  const values = [mine, theirs, result].filter((value) => value !== undefined);
  const isSplit = ordinal === 0 && (values.every(isMap) || values.every(isList)) && values.some(hasChildren);
  if (!isSplit || (path.length > 0 && isOwnedAsWhole(values[0], type))) {
    differences.push(whole);
    return;
  }
  for (const child of pairChildren(whole, type))
    if (child.mine !== child.theirs || child.theirs !== child.result)
      collectDifferences(
        snapshot,
        {
          path: [...path, child.element],
          ordinal: child.ordinal,
          mine: child.mine,
          theirs: child.theirs,
          result: child.result,
        },
        type && getChildType(type, child.element),
        differences,
      );
}

interface Child extends Sides, Pick<DiffRow, "ordinal"> {
  readonly element: PathElement;
}

/** Pairs the entries of maps by name, and the items of lists by key and then in their order. A null counts as absent. */
function pairChildren({ mine, theirs, result }: Sides, type: SchemaType | undefined): readonly Child[] {
  const versions = [mine, theirs, result];
  if (versions.some(isMap))
    return [...listDifferingKeys(asMap(mine), asMap(theirs), asMap(result))].map((name) => ({
      element: field(name),
      ordinal: 0,
      mine: valueAt(mine, name) ?? undefined,
      theirs: valueAt(theirs, name) ?? undefined,
      result: valueAt(result, name) ?? undefined,
    }));
  const items = versions.flatMap((list, side) =>
    listValueChildren(list, type).map(({ element, value }) => ({ element, value, side })),
  );
  return [...groupBy(items, ({ element }) => getElementId(element)).values()].flatMap((copies) => {
    const copiesBySide = groupBy(copies, ({ side }) => side);
    const length = Math.max(...[...copiesBySide.values()].map((sideCopies) => sideCopies.length));
    return Array.from({ length }, (_, ordinal) => {
      const read = (side: number): Value | undefined => copiesBySide.get(side)?.[ordinal]?.value ?? undefined;
      return { element: copies[0].element, ordinal, mine: read(0), theirs: read(1), result: read(2) };
    });
  });
}

function listDifferingKeys(mine: ValueMap, theirs: ValueMap, result: ValueMap): ReadonlySet<string> {
  const keys = new Set<string>();
  for (const [key, value] of theirs) if (mine.get(key) !== value || result.get(key) !== value) keys.add(key);
  for (const map of [mine, result]) for (const key of map.keys()) if (!theirs.has(key)) keys.add(key);
  return keys;
}

function toRow(
  snapshot: Snapshot,
  live: LiveObject,
  difference: Difference,
  conflict: FieldConflict | undefined,
): DiffRow {
  const { path, ordinal, theirs, result } = difference;
  const written = readRowValue(snapshot, getWrittenObject(snapshot.object), difference);
  const mine = isAddedByDeployer(snapshot, path) ? result : difference.mine;
  const holders = live.managedFields.filter(({ fields }) => hasAtOrBelow(fields, path));
  return {
    path,
    ordinal,
    written,
    mine,
    theirs,
    result,
    isChanged: !isSameStoredValue(snapshot, path, result, theirs),
    isUnmet: !isSameStoredValue(snapshot, path, result, mine),
    conflict,
    holders,
    admission: ordinal === 0 && holders.length === 1 ? findAdmissionChange(snapshot, path) : undefined,
  };
}

/** The manifest, with a Secret's keys where the rows have them. */
export function getWrittenObject({ value }: Snapshot["object"]): Value {
  return mergeStringDataIntoData(value);
}

/** Reads a row's field from any version of the object. */
export function readRowValue(
  { kind }: Snapshot,
  object: Value,
  { path, ordinal }: Pick<DiffRow, "path" | "ordinal">,
): Value | undefined {
  return listCopiesAtPath(object, path, kind.type)[ordinal] ?? undefined;
}

function sortByPath(rows: readonly DiffRow[]): readonly DiffRow[] {
  if (rows.length < 2) return rows;
  const rowsByPath = groupBy(rows, ({ path }) => identifyPath(path));
  const paths = iteratePaths(fieldSetFromPaths(rows.map(({ path }) => path)));
  return [...paths].flatMap((path) => rowsByPath.get(identifyPath(path)) ?? []);
}

const indexRowsByAncestor = memoize((snapshot: Snapshot) =>
  groupByEachKey(listDiffRows(snapshot), ({ path }) => {
    const ids: string[] = [];
    for (const element of path) ids.push(appendToPathId(ids.at(-1) ?? "", element));
    return ids;
  }),
);

/** The rows at or below these fields, or the row of the atomic value that a field is part of. */
export function findRowsOf(snapshot: Snapshot, fields: readonly { readonly path: FieldPath }[]): readonly DiffRow[] {
  if (fields.length === 0) return [];
  const rows = listDiffRows(snapshot);
  return fields.flatMap(({ path }) => {
    const ownedPath = findAtomicAncestor(snapshot.kind.type, path) ?? path;
    if (rows.length > maxScannedRows) return indexRowsByAncestor(snapshot).get(identifyPath(ownedPath)) ?? [];
    return ownedPath.length === 0 ? [] : rows.filter((row) => isAtOrBelow(row.path, ownedPath));
  });
}

/** Most objects have a few rows, which cost less to scan than to index. */
const maxScannedRows = 16;

/** The rows of the live fields that the file lacks. Memoized. */
export const listOmittedRows: (snapshot: Snapshot) => readonly DiffRow[] = memoize((snapshot) =>
  listDiffRows(snapshot).filter(({ written, theirs }) => written === undefined && theirs !== undefined),
);
