/** Plays what follows a fix: the apply, the other manager's next write, and a second apply. */

import type { ManagedFieldsEntry } from "../../../shared/apply/model.ts";
import { predictUpdate } from "../../../shared/apply/predictUpdate.ts";
import { getOrCompute, memoize } from "../../../shared/fieldpath/collections.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { has } from "../../../shared/fieldpath/set.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../shared/manifest/keyPaths.ts";
import { withValueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import { mergeWithLiveValue } from "../../../shared/ownership/mergeBase.ts";
import { isEntryOfApplier } from "../../../shared/ownership/owners.ts";
import { findContestedField, predict } from "../../../shared/ownership/predict.ts";
import { classifyManager } from "../../../shared/ownership/roles.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/snapshot.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { replaceLiveObject } from "./simulate.ts";

/** Finds the other manager of a field that is known to write it again. */
export function findStandingWriter(snapshot: Snapshot, path: FieldPath): ManagedFieldsEntry | undefined {
  const entries = snapshot.live.state === "live" ? snapshot.live.live.managedFields : [];
  return entries.find(
    (entry) => classifyManager(snapshot, entry).revertsChanges === "yes" && has(entry.fields, path) && !isEntryOfApplier(snapshot, entry),
  );
}

/**
 * Whether the second apply conflicts with `writer` again, or overwrites it. `before` and `after` are the snapshots around the fix. The first
 * apply is forced if other conflicts remain, because the user resolves those separately.
 */
export function isContestedAtSecondApply(before: Snapshot, after: Snapshot, path: FieldPath, writer: ManagedFieldsEntry): boolean {
  return getOrCompute(getSecondApplyResults(after), printPath(path), () => playSecondApply(before, after, path, writer));
}

/** The snapshot after a fix stays the same while the user types in the value, and the typed text does not affect the result. */
const getSecondApplyResults = memoize((_after: Snapshot) => new Map<string, boolean>());

function playSecondApply(before: Snapshot, after: Snapshot, path: FieldPath, writer: ManagedFieldsEntry): boolean {
  const { applier, kind, object } = after;
  const { result, predictWithForce } = predict(after);
  const forcedOutcome = result === undefined ? predictWithForce?.() : undefined;
  const applied = forcedOutcome?.verdict === "accepted" ? forcedOutcome : result;
  const keys = applied && toKeyPath(applied.object, path, kind.type);
  if (applied === undefined || keys === undefined || !applier.decided) return false;
  const appliedValue = valueAtPath(applied.object, path, kind.type) ?? null;
  const nextValue = predictNextValue(before, path, appliedValue, writer);
  if (equalValues(nextValue, appliedValue)) return false;
  const written = withValueAtKeyPath(applied.object, keys, nextValue);
  const managedFields = predictUpdate({
    live: { object: applied.object, managedFields: applied.managedFields, problems: [] },
    object: written,
    type: kind.type,
    manager: writer.manager,
    subresource: writer.subresource,
    resetFields: kind.resetFields,
  });
  const secondApply = { ...replaceLiveObject(after, { object: written, managedFields }), released: object.value, isInLastRelease: true };
  return findContestedField(secondApply, path) !== undefined;
}

/** An autoscaler moves on, a controller adds its items again, and anything else restores its value. */
function predictNextValue(before: Snapshot, path: FieldPath, appliedValue: Value, writer: ManagedFieldsEntry): Value {
  const live = valueAtPath(getUpToDateLiveObject(before.live), path, before.kind.type) ?? null;
  const writerKind = classifyManager(before, writer).kind;
  if (writerKind === "autoscaler" && typeof live === "number") return Math.max(live, Number(appliedValue) || 0) + 1;
  return (writerKind === "deployer" ? undefined : mergeWithLiveValue(before, { path, live, sent: appliedValue })) ?? live;
}
