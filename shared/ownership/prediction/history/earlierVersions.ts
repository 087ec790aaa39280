/**
 * Reads a field from the versions that the file has had. They show what the user has edited, but not what was
 * applied.
 */

import { type FieldPath, field } from "../../../fieldpath/pathElement.ts";
import type { Value } from "../../../fieldpath/value.ts";
import { valueAtPath } from "../../../typed/atPath.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";
import { findBase } from "./base.ts";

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

/** The field's values in the versions that the files had at the last write. Empty if Git does not show those. */
export function listValuesAtLastWrite(snapshot: Snapshot, path: FieldPath): readonly Value[] {
  const { candidates, isDated } = findBase(snapshot).files;
  return isDated ? candidates.map((manifest) => readStoredValue(snapshot, manifest, path)) : [];
}

/** Whether the files had the field at the last write already, so that it is no pending addition. */
export function wasInFilesAtLastWrite(snapshot: Snapshot, path: FieldPath): boolean {
  const values = listValuesAtLastWrite(snapshot, path);
  return values.length > 0 && !values.includes(null);
}
