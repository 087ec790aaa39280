/**
 * Finds the rows whose value in the file, or whose result, is not known. The three-way diff blames nobody for those.
 */

import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { field, fieldPath, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { fieldSetFromPaths, has, hasAtOrBelow, isEmpty } from "../../../fieldpath/set.ts";
import type { Value, ValueMap } from "../../../fieldpath/value.ts";
import { isList, isMap } from "../../../fieldpath/value.ts";
import {
  hasPlaceholderAtOrBelow,
  mayHavePlaceholder,
  nameContainsPlaceholder,
} from "../../../manifest/placeholders.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import { findDefaultOfLiveField } from "../../model/defaults.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";
import { memoizeByHistory } from "../history/memoizeByHistory.ts";
import { predictObjectAfterApply, widenMergeKeyToListItem } from "../predict.ts";
import {
  findFatalValidationErrors,
  findValidationErrors,
  getValidationErrorPath,
  listIntendedPathsOfTypos,
} from "../schemaProblems.ts";
import { differsBesidePlaceholders } from "../takenPlaceholders.ts";
import { findUnknownInputAffecting } from "../unknownInputs.ts";
import type { DiffRow } from "./rows.ts";
import { readRowValue } from "./rows.ts";
export const isRowInDoubt: (snapshot: Snapshot, row: DiffRow) => boolean = memoizeByHistory(computeDoubt);

function computeDoubt(snapshot: Snapshot, row: DiffRow): boolean {
  const { kind } = snapshot;
  const { path, mine, theirs } = row;
  if (isLeftToLaterCopy(snapshot, row) || predictObjectAfterApply(snapshot) === undefined) return true;
  if (touchesInvalidField(snapshot, row)) return true;
  // Without a schema, it is not known how lists merge, or whether status is a subresource.
  if (kind.schemaSource === "deduced" && ([mine, theirs].some(isList) || isAtOrBelow(path, fieldPath("status"))))
    return true;
  return dependsOnUnknownValue(snapshot, row) && !differsBesidePlaceholders(snapshot, row);
}

/** Whether a later declaration of the same object decides the row, and so has its finding. */
export function isLeftToLaterCopy(snapshot: Snapshot, row: DiffRow): boolean {
  const laterCopy = snapshot.duplicates?.after;
  if (laterCopy === undefined) return false;
  return row.written === undefined || readRowValue(snapshot, mergeStringDataIntoData(laterCopy), row) !== undefined;
}

/** Whether the row is at, above or below a field that the server refuses or drops. */
export function touchesInvalidField(snapshot: Snapshot, { path }: DiffRow): boolean {
  const invalidFields = getInvalidFields(snapshot);
  const isInvalid = (_: unknown, index: number): boolean => has(invalidFields, path.slice(0, index + 1));
  return !isEmpty(invalidFields) && (path.some(isInvalid) || hasAtOrBelow(invalidFields, path));
}

/** The fields that the server refuses or drops, and those that a misspelled name was meant to set. */
const getInvalidFields = memoize((snapshot: Snapshot) => {
  const errors = [
    ...findValidationErrors(snapshot).filter(({ kind }) => kind !== "duplicate"),
    ...findFatalValidationErrors(snapshot),
  ];
  const paths = [
    ...errors.map(getValidationErrorPath).map(widenMergeKeyToListItem),
    ...listIntendedPathsOfTypos(snapshot),
  ];
  // The rows have a Secret's `stringData` under `data`.
  const isStringData = (path: FieldPath): boolean =>
    snapshot.object.kind === "Secret" && isAtOrBelow(path, fieldPath("stringData"));
  return fieldSetFromPaths(paths.map((path) => (isStringData(path) ? [field("data"), ...path.slice(1)] : path)));
});

/** Whether the field, or its absence, depends on a placeholder or on an input that is known only at apply time. */
export function dependsOnUnknownValue(snapshot: Snapshot, { path, written }: DiffRow): boolean {
  const { object } = snapshot;
  if (findUnknownInputAffecting(snapshot, path) !== undefined) return true;
  if (!mayHavePlaceholder(object)) return false;
  const isSecretKey = object.kind === "Secret" && isAtOrBelow(path, fieldPath("data"));
  const places = isSecretKey ? [path, [field("stringData"), ...path.slice(1)]] : [path];
  return places.some((place) => dependsOnPlaceholder(snapshot, place, written));
}

function dependsOnPlaceholder(snapshot: Snapshot, path: FieldPath, written: Value | undefined): boolean {
  const { object, kind } = snapshot;
  if (hasPlaceholderAtOrBelow(object, path, kind.type)) return true;
  if (written !== undefined) return false;
  // A placeholder may stand for the field's parent or for its key, and a default may follow from a sibling.
  const parentPath = findExistingPathPrefix(object.value, path, kind.type);
  const parent = valueAtPath(object.value, parentPath, kind.type);
  const mayStandForField =
    !isMap(parent) || hasPlaceholderKey(parent) || findDefaultOfLiveField(snapshot, path) !== "none";
  return mayStandForField && hasPlaceholderAtOrBelow(object, parentPath, kind.type);
}

const hasPlaceholderKey = memoize((map: ValueMap) => [...map.keys()].some(nameContainsPlaceholder));
