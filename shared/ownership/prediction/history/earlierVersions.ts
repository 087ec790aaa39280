/**
 * Reads a field from the versions that the file has had. They show what the user has edited, but not what was
 * applied.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { type FieldPath, field } from "../../../fieldpath/pathElement.ts";
import { emptySet, iteratePaths, subsetAt } from "../../../fieldpath/set.ts";
import type { Value } from "../../../fieldpath/value.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../typed/atPath.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";
import { findBase, someKnownVersion } from "./base.ts";

/** A field's value in any version of the object, or null. A Secret's key is found in `data` and `stringData` alike. */
export function readStoredValue({ object, kind }: Snapshot, manifest: Value, path: FieldPath): Value {
  if (object.kind !== "Secret") return valueAtPath(manifest, path, kind.type) ?? null;
  const [first, ...rest] = path;
  const storedPath = first?.kind === "field" && first.name === "stringData" ? [field("data"), ...rest] : path;
  return valueAtPath(mergeStringDataIntoData(manifest), storedPath, kind.type) ?? null;
}

/** The field's values in the editor's earlier texts, and in all commits that have been read, newest first. */
export function listKnownValues(snapshot: Snapshot, path: FieldPath): readonly Value[] {
  return findBase(snapshot).knownVersions.map((manifest) => readStoredValue(snapshot, manifest, path));
}

/** Whether any of `listKnownValues` passes the test. */
export function someKnownValue(snapshot: Snapshot, path: FieldPath, test: (value: Value) => boolean): boolean {
  return someKnownVersion(snapshot, (manifest) => test(readStoredValue(snapshot, manifest, path)));
}

/** The field's values in the versions that the files had at the last write. Empty if Git does not show those. */
export function listValuesAtLastWrite(snapshot: Snapshot, path: FieldPath): readonly Value[] {
  const { candidates, isDated } = findBase(snapshot).files;
  return isDated ? candidates.map((manifest) => readStoredValue(snapshot, manifest, path)) : [];
}

/** Whether the files had the field at the last write already, so that it may be no pending addition. */
export function wasInFilesAtLastWrite(snapshot: Snapshot, path: FieldPath): boolean {
  const values = listValuesAtLastWrite(snapshot, path);
  return (values.length > 0 && !values.includes(null)) || listReplacedValues(snapshot, path).length > 0;
}

/** Whether the files had the field when an entry was written. Without that commit, the deployer's last write counts. */
export function wasInFilesAtWriteOf(snapshot: Snapshot, path: FieldPath, entry: ManagedFieldsEntry): boolean {
  const manifest = findBase(snapshot).files.findVersionBefore(entry);
  return manifest === undefined
    ? wasInFilesAtLastWrite(snapshot, path)
    : readStoredValue(snapshot, manifest, path) !== null;
}

/**
 * The values of a missing field that an apply may have sent without leaving its time. One counts only if a later write
 * has put something new in the field's place: otherwise each pending addition would be in doubt.
 */
export function listReplacedValues(snapshot: Snapshot, path: FieldPath): readonly Value[] {
  const { untimed, isDated } = findBase(snapshot).files;
  if (untimed.length === 0 || !isDated) return [];
  const parent = findExistingPathPrefix(getUpToDateLiveObject(snapshot.live) ?? null, path, snapshot.kind.type);
  if (parent.length === path.length) return [];
  return untimed.flatMap(({ manifest, laterWrite }) => {
    const value = readStoredValue(snapshot, manifest, path);
    if (value === null) return [];
    for (const written of iteratePaths(subsetAt(laterWrite.fields, parent) ?? emptySet))
      if (readStoredValue(snapshot, manifest, [...parent, ...written.slice(0, 1)]) === null) return [value];
    return [];
  });
}
