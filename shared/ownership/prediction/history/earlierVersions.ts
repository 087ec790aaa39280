/**
 * Reads a field from the versions that the file has recently had. They show what the user has edited, but not what was
 * applied.
 */

import { type FieldPath, field } from "../../../fieldpath/pathElement.ts";
import type { Value } from "../../../fieldpath/value.ts";
import { isMap } from "../../../fieldpath/value.ts";
import { valueAtPath } from "../../../typed/atPath.ts";
import type { CommitHistory, HistoryCommit } from "../../model/history.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { mergeStringDataIntoData } from "../../model/stringData.ts";

/** How many commits are searched for an edit. One is not enough, since edits are often committed before the apply. */
const recentCommitCount = 4;

/** A field's value in any version of the object, or null. A Secret's key is found in `data` and `stringData` alike. */
export function readStoredValue({ object, kind }: Snapshot, manifest: Value, path: FieldPath): Value {
  if (object.kind !== "Secret") return valueAtPath(manifest, path, kind.type) ?? null;
  const [first, ...rest] = path;
  const storedPath = first?.kind === "field" && first.name === "stringData" ? [field("data"), ...rest] : path;
  return valueAtPath(mergeStringDataIntoData(manifest), storedPath, kind.type) ?? null;
}

/** The field's values in earlier texts of the file, newest first: recent saves, the text as opened, recent commits. */
export function listEarlierValues(snapshot: Snapshot, path: FieldPath): readonly Value[] {
  const manifests = [...(snapshot.earlier?.() ?? []).toReversed(), ...listRecentManifests(snapshot.committed?.())];
  return manifests.map((manifest) => readStoredValue(snapshot, manifest, path));
}

/** The field's values in the editor's earlier texts, and in all commits that have been read. */
export function listKnownValues(snapshot: Snapshot, path: FieldPath): readonly Value[] {
  const history = snapshot.committed?.();
  const commitIds = [...(history?.commits.map(({ id }) => id) ?? []), ...(snapshot.appliedRevisions?.commitIds ?? [])];
  const manifests = [...(snapshot.earlier?.() ?? []), ...commitIds.map((id) => history?.findVersion(id)?.manifest)];
  return manifests.filter(isMap).map((manifest) => readStoredValue(snapshot, manifest, path));
}

/** The object in its last commits, newest first, as far as they have been read. */
export function listRecentManifests(history: CommitHistory | undefined): readonly Value[] {
  const manifests = history?.commits
    .slice(0, recentCommitCount)
    .map(({ id }) => history.findVersion(id)?.manifest ?? null);
  return manifests?.filter((manifest) => manifest !== null) ?? [];
}

/**
 * Whether the recent commits would reveal a recent edit: they have all been read, and there are at least two versions
 * of the object to compare.
 */
export function showsRecentEdits(history: CommitHistory | undefined): boolean {
  return listRecentManifests(history).length > 1 && areRecentCommitsKnown(history);
}

/** Whether the object is committed, and has had the field in each of its recent commits. */
export function wasInRecentCommits(snapshot: Snapshot, path: FieldPath): boolean {
  const history = snapshot.committed?.();
  const manifests = listRecentManifests(history);
  return (
    manifests.length > 0 &&
    areRecentCommitsKnown(history) &&
    manifests.every((manifest) => readStoredValue(snapshot, manifest, path) !== null)
  );
}

function areRecentCommitsKnown(history: CommitHistory | undefined): boolean {
  const isKnown = ({ id }: HistoryCommit): boolean => history?.findVersion(id)?.manifest !== undefined;
  return history?.commits.slice(0, recentCommitCount).every(isKnown) === true;
}

export function listUnreadRecentCommits(history: CommitHistory | undefined): readonly string[] {
  const ids = history?.commits.slice(0, recentCommitCount).map(({ id }) => id) ?? [];
  return ids.filter((id) => history?.findVersion(id) === undefined);
}
