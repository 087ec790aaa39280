/** Splits a contested field into hunks, and says who made each. */

import { equalValues } from "../../../fieldpath/compare.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { valueAt } from "../../../fieldpath/value.ts";
import { type Hunk, type HunkOptions, listHunks, type Versions } from "../../../hunks/hunks.ts";
import { findServerDefault } from "../../model/defaults.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import type { FieldValueChange } from "../../wording/changeText.ts";
import { findAuthorship } from "./authorship.ts";
import { findFieldBase } from "./fieldBase.ts";
import { memoizeByHistory } from "./memoizeByHistory.ts";
import { findMergeKeys, isStoredAs } from "./threeWayMerge.ts";

/** Defaults and notation make no hunk. The hunks' paths start at the field. Memoized. */
export const listFieldHunks: (snapshot: Snapshot, change: FieldValueChange) => readonly Hunk[] =
  memoizeByHistory(computeHunks);

function computeHunks(snapshot: Snapshot, change: FieldValueChange): readonly Hunk[] {
  const { path, sent, live } = change;
  const { changedBy } = findAuthorship(snapshot, change);
  const fieldBase = findFieldBase(snapshot, path);
  const base = changedBy !== "unknown" && fieldBase.kind === "proven" ? fieldBase.value : undefined;
  const hunks = listStoredHunks(snapshot, path, { base, file: sent, live });
  // The field's authorship has more evidence than its base, such as who owns a default.
  return changedBy === "me" || changedBy === "them" ? hunks.map((hunk) => ({ ...hunk, changedBy })) : hunks;
}

/** The hunks of a field's versions, without those that differ only until the server has stored them. */
export function listStoredHunks(snapshot: Snapshot, path: FieldPath, versions: Versions): readonly Hunk[] {
  return listHunks(versions, {
    ...getSchemaHunkOptions(snapshot, path),
    isStoredAs: (innerPath, written, stored) => isStoredAs(snapshot, [...path, ...innerPath], written, stored),
  });
}

/** The merge keys and the server's defaults below a field. */
export function getSchemaHunkOptions(snapshot: Snapshot, path: FieldPath): HunkOptions {
  return {
    findMergeKeys: (listPath) => findMergeKeys(snapshot, [...path, ...listPath]),
    isDefault(innerPath, map) {
      const key = innerPath.at(-1);
      const fieldDefault = findServerDefault(snapshot, [...path, ...innerPath], map);
      if (key?.kind !== "field" || typeof fieldDefault === "string") return false;
      return equalValues(fieldDefault.value, valueAt(map, key.name) ?? null);
    },
  };
}
