/**
 * A server-side apply of a kept hotfix changes no value, and so leaves no time. After the next hotfix of that field, the
 * commit that kept the first one looks like an edit that was never applied. This finds the base that the field has if
 * the commit was applied after all. Files that are saved and not committed count like a commit.
 */

import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../fieldpath/set.ts";
import { hasChildren, isCollection, type Value } from "../../../fieldpath/value.ts";
import { isTooLargeToMerge } from "../../../hunks/hunks.ts";
import { isMultiLineText, selectOverwrittenChanges } from "../../../hunks/lines.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../model/snapshot.ts";
import { getManagerRole } from "../../owners/roles.ts";
import { findBase } from "./base.ts";
import { readStoredValue } from "./earlierVersions.ts";
import { isStoredAs, type MergeResult, mergeThreeWays } from "./threeWayMerge.ts";

export interface KeptBase {
  readonly value: Value;
  /** The version of the object in the commit, and that commit's name. */
  readonly manifest: Value;
  readonly evidence: string;
  /** Set if the cluster has the value's changes, or a revision had them. Otherwise they may never have arrived. */
  readonly hasArrived: boolean;
}

/**
 * `original` is the field's value at the last write that left a time. The result has those of the commit's changes whose
 * places have changed in the cluster too: any other is still pending. Undefined if there is none.
 */
export function findKeptBase(snapshot: Snapshot, path: FieldPath, original: Value): KeptBase | undefined {
  const { files, revision } = findBase(snapshot);
  const commit = files.beforeLaterWrites.find(
    ({ laterWrite }) =>
      hasAtOrBelow(laterWrite.fields, path) && !["own", "controller"].includes(getManagerRole(snapshot, laterWrite)),
  );
  if (commit === undefined) return undefined;
  const read = (manifest: Value | undefined): Value => readStoredValue(snapshot, manifest ?? null, path);
  const [committed, live] = [read(commit.manifest), read(getUpToDateLiveObject(snapshot.live))];
  if (committed === null || live === null || [original, committed, live].some(isTooLargeToMerge)) return undefined;
  if ([original, committed].some((value) => value !== null && isStoredAs(snapshot, path, value, live)))
    return undefined;
  const merge = (base: Value, file: Value, other: Value): MergeResult =>
    mergeThreeWays(snapshot, { path, base, file, live: other }, "applied");

  let value: Value = committed;
  if (isMultiLineText(original) && typeof committed === "string" && typeof live === "string")
    value = selectOverwrittenChanges(original, committed, live);
  // The first merge adds the pending changes to the live value, and the second takes them out of the commit's.
  else if (isCollection(committed)) value = merge(merge(original, live, committed).value, committed, live).value;
  const isEmpty = isCollection(value) && !hasChildren(value);
  if (original === null ? isEmpty : isStoredAs(snapshot, path, original, value)) return undefined;

  const withLive = merge(original, value, live);
  const hasArrived =
    (!withLive.hasConflict && isStoredAs(snapshot, path, withLive.value, live)) ||
    revision?.later.some((version) => isStoredAs(snapshot, path, value, read(version))) === true;
  // A file that has their changes already is merged, whichever base is right.
  if (!hasArrived && !merge(original, read(snapshot.object.value), live).hasConflict) return undefined;
  return { value, manifest: commit.manifest, evidence: commit.name, hasArrived };
}
