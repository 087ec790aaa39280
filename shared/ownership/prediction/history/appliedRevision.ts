/**
 * Finds the pod template that the applier's last write left, among the workload's revisions. A revision names no
 * writer, so it is chosen by its time, and must have every value that the applier still owns.
 */

import { equalValues } from "../../../fieldpath/compare.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { iteratePaths, leaves } from "../../../fieldpath/set.ts";
import { isCollection, stringAt, type Value } from "../../../fieldpath/value.ts";
import { typeAtPath, valueAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import type { WorkloadRevision } from "../../model/history.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { isAtomicCollection } from "../../owners/owners.ts";
import { findLastWrite, isFilledInLater } from "./lastWrite.ts";

export interface AppliedRevision {
  readonly number: number;
  /** An object that has nothing but the template. It includes defaults, and what others had set until then. */
  readonly manifest: Value;
  /** The same for the revisions before it and after it. */
  readonly earlier: readonly Value[];
  readonly later: readonly Value[];
}

const templatePath = fieldPath("spec", "template");

export function isInPodTemplate(path: FieldPath): boolean {
  return isAtOrBelow(path, templatePath);
}

/** Both times are rounded down to seconds, and the controller usually needs milliseconds. */
const usualDelayMs = 1_000;
const maxDelayMs = 5_000;
/** The strategy Recreate waits for the old pods to end. */
const maxRecreateDelayMs = 60_000;

export function findAppliedRevision(snapshot: Snapshot): AppliedRevision | undefined {
  const write = snapshot.revisions?.length ? findLastWrite(snapshot) : undefined;
  if (write?.by !== "own") return undefined;
  const revisions = snapshot.revisions?.toReversed() ?? [];
  const getDelay = ({ startedAt = "" }: WorkloadRevision): number => Date.parse(startedAt) - write.latest;
  const isRecreated = stringAt(snapshot.object.value, "spec", "strategy", "type") === "Recreate";
  const lastBefore = revisions.findLastIndex((revision) => getDelay(revision) < 0);
  const firstTooLate = revisions.findIndex(
    (revision) => getDelay(revision) > (isRecreated ? maxRecreateDelayMs : maxDelayMs),
  );
  // A rollback has no time, so any of those in between may be the write's.
  const candidates = revisions
    .slice(Math.max(lastBefore, 0), firstTooLate < 0 ? undefined : firstTooLate)
    .filter((revision) => hasOwnedValues(snapshot, toManifest(revision)));
  const prompt = candidates.find((revision) => getDelay(revision) >= 0 && getDelay(revision) <= usualDelayMs);
  const applied = prompt ?? (candidates.length === 1 ? candidates[0] : undefined);
  if (applied === undefined) return undefined;
  const index = revisions.indexOf(applied);
  return {
    number: applied.revision,
    manifest: toManifest(applied),
    earlier: revisions.slice(0, index).map(toManifest),
    later: revisions.slice(index + 1).map(toManifest),
  };
}

/** Whether any revision had this value, which shows that the server stores it as it is sent. */
export function wasRolledOut(
  { revisions = [], kind }: Snapshot,
  path: FieldPath,
  isValue: (value: Value) => boolean,
): boolean {
  return (
    isInPodTemplate(path) &&
    revisions.some((revision) => isValue(valueAtPath(toManifest(revision), path, kind.type) ?? null))
  );
}

const toManifest = memoize(
  ({ template }: WorkloadRevision): Value => new Map([["spec", new Map([["template", template]])]]),
);

function hasOwnedValues(snapshot: Snapshot, manifest: Value): boolean {
  const { live, kind } = snapshot;
  const entry = findLastWrite(snapshot)?.entry;
  if (live.state !== "live" || entry === undefined) return false;
  return [...iteratePaths(leaves(entry.fields))].filter(isInPodTemplate).every((path) => {
    const value = valueAtPath(live.live.object, path, kind.type);
    if (value === undefined || (isCollection(value) && !isAtomicCollection(typeAtPath(kind.type, path), value)))
      return true;
    // What was filled in is masked in the live object.
    return equalValues(value, valueAtPath(manifest, path, kind.type) ?? null) || isFilledInLater(snapshot, path);
  });
}
