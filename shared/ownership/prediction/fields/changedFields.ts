/**
 * Finds and counts the existing values that an accepted apply changes. Equal subtrees are skipped, so a one-field
 * change costs only a few comparisons.
 */

import { lastAppliedPath } from "../../../apply/lastApplied.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import { type FieldPath, field, fieldPath, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { type FieldSet, hasAtOrBelow, iteratePaths, leaves } from "../../../fieldpath/set.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import type { SchemaType } from "../../../schema/model.ts";
import { getFieldType, resolveSchemaType } from "../../../schema/resolve.ts";
import { compare } from "../../../typed/compare.ts";
import { memoize } from "../../../util/collections.ts";
import { findNotationDifferences, pairSentAndLiveItems } from "../../model/compareValues.ts";
import { withDefaults } from "../../model/defaults.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { mayDifferByAdmission } from "../admission/changes.ts";
import { predict, predictObjectAfterApply } from "../predict.ts";
import { mayKeepLiveValue } from "../unknownInputs.ts";

/** A field that exists both before and after the apply, with different values. */
export interface ChangedField {
  readonly path: FieldPath;
  readonly type: SchemaType;
  readonly before: Value;
  readonly after: Value;
  /** Whether the API server treats it as a single value: a scalar, or an atomic list or map. */
  readonly isLeaf: boolean;
}

/** All changed values, parents first. Empty unless the apply is known to succeed. */
export const listChangedFields: (snapshot: Snapshot) => readonly ChangedField[] = memoize((snapshot) =>
  listChangesTo(snapshot, predict(snapshot).result?.object),
);

/** Like `listChangedFields`, but an apply that conflicts is forced. */
export function listChangedFieldsDespiteConflicts(snapshot: Snapshot): readonly ChangedField[] {
  return predict(snapshot).verdict === "conflict"
    ? listChangesTo(snapshot, predictObjectAfterApply(snapshot))
    : listChangedFields(snapshot);
}

function listChangesTo({ live, kind }: Snapshot, after: Value | undefined): readonly ChangedField[] {
  return live.state === "live" && after !== undefined
    ? [...walkChangedFields([], live.live.object, after, kind.type)]
    : [];
}

/** Whether server defaulting restores the previous value. */
export function isRestoredByDefaulting(snapshot: Snapshot, { path, before, after }: ChangedField): boolean {
  return equalValues(withDefaults(snapshot, path, after, before).value, before);
}

function* walkChangedFields(path: FieldPath, before: Value, after: Value, type: SchemaType): Generator<ChangedField> {
  if (equalValues(before, after)) return;
  const atom = resolveSchemaType(type);
  const isGranularMap = isMap(before) && isMap(after) && atom?.map !== undefined && atom.map.relationship !== "atomic";
  const isKeyedList = isList(before) && isList(after) && atom?.list?.relationship === "associative";
  yield { path, type, before, after, isLeaf: !isGranularMap && !isKeyedList };
  if (isGranularMap) {
    for (const [key, oldValue] of before) {
      const newValue = after.get(key);
      const childType = newValue === oldValue ? undefined : getFieldType(type, key);
      if (newValue !== undefined && childType !== undefined)
        yield* walkChangedFields([...path, field(key)], oldValue, newValue, childType);
    }
  } else if (isKeyedList) {
    for (const pair of pairSentAndLiveItems(path, after, before, type))
      yield* walkChangedFields(pair.path, pair.live, pair.sent, pair.type);
  }
}

/** How much an apply changes. */
export interface ChangeExtent {
  /** The number of changed fields, excluding those that defaulting restores. */
  readonly fields: number;
  /** Whether the apply changes the pod template, so that the workload's controller replaces the pods. */
  readonly rollsOut: boolean;
  /** Whether it does so unless admission puts the live values back. */
  readonly mayRollOut: boolean;
}

/**
 * Counts the fields that an apply changes and detects a rollout; undefined unless the apply is predicted to change the
 * live object. Memoized.
 */
export const measureChangeExtent: (snapshot: Snapshot) => ChangeExtent | undefined = memoize((snapshot) => {
  const prediction = predict(snapshot);
  if (prediction.verdict !== "changes" || prediction.result === undefined || snapshot.live.state !== "live")
    return undefined;
  const { added, modified, removed } = compare(snapshot.live.live.object, prediction.result.object, snapshot.kind.type);
  const selectLeaves = (test: (change: ChangedField) => boolean): ReadonlySet<string> =>
    new Set(
      listChangedFields(snapshot).flatMap((change) => (change.isLeaf && test(change) ? printPath(change.path) : [])),
    );
  const refilled = selectLeaves((change) => isRestoredByDefaulting(snapshot, change));
  // A value that changes only in notation, such as 1Gi to 1024Mi, starts no rollout, because controllers compare pod
  // templates semantically.
  const respelled = selectLeaves(
    ({ path, before, after }) => findNotationDifferences(snapshot, path, before, after) !== undefined,
  );
  const lostPaths = selectLostPaths(
    snapshot,
    snapshot.live.live.object,
    prediction.result.object,
    listLeafPaths(removed),
  );
  const changedPaths = [...listLeafPaths(added), ...listLeafPaths(modified), ...lostPaths].filter(
    (path) => !refilled.has(printPath(path)),
  );
  const templatePaths = (rollsOutTemplateChanges(prediction.result.object) ? changedPaths : []).filter(
    (path) =>
      isAtOrBelow(path, podTemplatePath) && !respelled.has(printPath(path)) && !mayKeepLiveValue(snapshot, path),
  );
  const rollsOut = templatePaths.some((path) => !mayDifferByAdmission(snapshot, path));
  // A client-side apply rewrites its annotation with every change, which the user does not count as a field.
  const countedPaths = changedPaths.filter((path) => !isAtOrBelow(path, lastAppliedPath));
  return { fields: countedPaths.length, rollsOut, mayRollOut: !rollsOut && templatePaths.length > 0 };
});

/** Leaves out the removed fields that the server sets to the same default again, which no diff shows. */
function selectLostPaths(
  snapshot: Snapshot,
  before: Value,
  after: Value,
  removedPaths: readonly FieldPath[],
): readonly FieldPath[] {
  if (removedPaths.length === 0) return removedPaths;
  const { modified, removed } = compare(before, withDefaults(snapshot, [], after, before).value, snapshot.kind.type);
  return removedPaths.filter((path) => hasAtOrBelow(removed, path) || hasAtOrBelow(modified, path));
}

export const podTemplatePath: FieldPath = fieldPath("spec", "template");
const managedFieldsPath = fieldPath("metadata", "managedFields");
const rollingWorkloadKinds: readonly string[] = ["Deployment", "StatefulSet", "DaemonSet"];

/**
 * Whether the object is a workload that replaces its pods when their template changes. A pause or OnDelete defers that.
 */
export function rollsOutTemplateChanges(object: Value): boolean {
  if (!rollingWorkloadKinds.includes(stringAt(object, "kind") ?? "")) return false;
  return valueAt(object, "spec", "paused") !== true && valueAt(object, "spec", "updateStrategy", "type") !== "OnDelete";
}

function listLeafPaths(set: FieldSet): FieldPath[] {
  return [...iteratePaths(leaves(set))].filter((path) => !isAtOrBelow(path, managedFieldsPath));
}
