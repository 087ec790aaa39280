/**
 * Compares the live objects with the values that the user chose in a review. That the next apply changes nothing does
 * not show this: a field that was left to another manager is not in the file, so its loss leaves no difference.
 */

import type { ManagerIdentity } from "../../../shared/apply/model.ts";
import { equalPaths, type FieldPath, pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../shared/manifest/objectKey.ts";
import type { ObjectName } from "../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { toStoredPath } from "../../../shared/ownership/model/stringData.ts";
import { isEntryOfApplier, listOwnersAtOrBelow } from "../../../shared/ownership/owners/owners.ts";
import { splitDifference } from "../../../shared/ownership/prediction/fields/valueDifferences.ts";
import { isStoredAs } from "../../../shared/ownership/prediction/history/threeWayMerge.ts";
import { typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import type { UnownedFieldRemoval } from "../../applyPlan/types/public.ts";
import type { Consequence } from "../../checks/rules/public.ts";

export interface ChosenValue {
  readonly objectId: string;
  /** The object as the review saw it. */
  readonly reviewed: Snapshot;
  readonly path: FieldPath;
  /** Undefined if the field is to be absent. */
  readonly value: Value | undefined;
  /** Whether it was the live value already. Otherwise only the apply brings it. */
  readonly isKept: boolean;
}

/** A chosen value, or a part of one, that the live object does not have. */
export interface UnmetChoice extends ChosenValue {
  readonly current: Snapshot;
  readonly liveValue: Value | undefined;
  /** The other managers that own the live value. There are none if the apply has written, reset or deleted it. */
  readonly writers: readonly ManagerIdentity[];
}

/** Lists the value that the review has promised for each field with a choice. */
export function listChosenValues(accepted: UnownedFieldRemoval): readonly ChosenValue[] {
  return listChosenFields(accepted).flatMap(({ objectId, path: writtenPath, isLeft }): readonly ChosenValue[] => {
    const reviewed = accepted.basis?.snapshotsById.get(objectId);
    const liveObject = reviewed && getUpToDateLiveObject(reviewed.live);
    if (reviewed === undefined || liveObject === undefined) return [];
    const path = toStoredPath(reviewed.object.kind, writtenPath);
    const announced = listAnnouncedChanges(accepted, liveObject).filter((change) => pathsOverlap(change.path, path));
    if (announced.length === 0)
      return [{ objectId, reviewed, path, value: valueAtPath(liveObject, path, reviewed.kind.type), isKept: true }];
    // The review has warned that this field is reset, and nobody chose the value that it gets.
    if (isLeft) return [];
    return announced.flatMap(({ path: changedPath, change, isUncertain }) =>
      change === undefined || change.after === change.before || isUncertain
        ? []
        : { objectId, reviewed, path: changedPath, value: change.after, isKept: false },
    );
  });
}

interface ChosenField {
  readonly objectId: string;
  readonly path: FieldPath;
  /** Whether the field is left to another manager. */
  readonly isLeft: boolean;
}

function listChosenFields({ disputes, fields }: UnownedFieldRemoval): readonly ChosenField[] {
  const decided = disputes.flatMap(({ objectId, finding: { dispute, fields: paths, path } }) =>
    dispute.chosen === undefined
      ? []
      : (paths ?? [path]).map((each) => ({ objectId, path: each, isLeft: dispute.chosen === "leave" })),
  );
  const removed = fields
    .filter(({ state, cause }) => state === "ticked" && cause !== "serverSet" && cause !== "default")
    .filter(({ id }) => !disputes.some(({ fieldId }) => fieldId === id))
    .map(({ objectId, path }) => ({ objectId, path, isLeft: true }));
  return [...decided, ...removed];
}

function listAnnouncedChanges({ preview }: UnownedFieldRemoval, liveObject: Value): readonly Consequence[] {
  return (preview?.effects ?? [])
    .filter(({ object }) => isNameOf(object, liveObject))
    .flatMap(({ consequences }) => consequences.filter(({ category }) => category !== "restart"));
}

export function isNameOf({ kind, name, namespace }: ObjectName, liveObject: Value | undefined): boolean {
  const live = readObjectKey(liveObject);
  return kind === live.kind && name === live.name && (namespace === undefined || namespace === live.namespace);
}

/** Lists the parts of a chosen value that the object lacks now. What was added beside them takes nothing away. */
export function listUnmetParts(chosen: ChosenValue, current: Snapshot): readonly UnmetChoice[] {
  const { live, kind } = current;
  const liveObject = getUpToDateLiveObject(live);
  if (liveObject === undefined) return [];
  const whole = { path: chosen.path, before: chosen.value, after: valueAtPath(liveObject, chosen.path, kind.type) };
  return [...splitDifference(whole, typeAtPath(kind.type, chosen.path), () => false)]
    .filter(({ path, before, after }) =>
      before === undefined
        ? equalPaths(path, chosen.path)
        : after === undefined || !isStoredAs(current, path, before, after),
    )
    .map(({ path, before, after }) => {
      const owners =
        live.state === "live" && after !== undefined ? listOwnersAtOrBelow(live.live, path, kind.type) : [];
      const writers = owners.filter((owner) => !isEntryOfApplier(current, owner));
      return { ...chosen, path, value: before, current, liveValue: after, writers };
    });
}
