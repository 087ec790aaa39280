/**
 * Answers one question: will somebody fill this field after this apply, also on a new cluster? Leave is recommended, and
 * a value is said to come back, only if the answer is yes.
 *
 * Invariant: the evidence is about the field and the resulting object. A manager's name is none: a controller may have
 * written a field only once, as when it adds a finalizer with an update of the whole object.
 */

import {
  equalPaths,
  type FieldPath,
  fieldPath,
  getFieldName,
  isAtOrBelow,
} from "../../../../shared/fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../../shared/fieldpath/set.ts";
import { isMap, isTruthy, listAt, stringAt, valueAt } from "../../../../shared/fieldpath/value.ts";
import { areControllers, isInstanceKey } from "../../../../shared/ownership/consequences/controllers.ts";
import { replicasPath } from "../../../../shared/ownership/model/defaults.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { classifyManager, isManualEdit } from "../../../../shared/ownership/owners/roles.ts";
import { isScaleToZero } from "../../../../shared/ownership/prediction/fields/rowFields.ts";
import { isEditedByUser } from "../../../../shared/ownership/prediction/history/mergeBase.ts";
import type { FieldConflict } from "../../../../shared/ownership/prediction/predict.ts";
import { findFlippingField } from "./flippingField.ts";
import { isInjectedValue } from "./force.ts";
import { isTightenedAfterInstall } from "./installOnly.ts";

export function willBeFilled(snapshot: Snapshot, field: FieldConflict): boolean {
  const { path, managers } = field;
  if (isAtOrBelow(path, fieldPath("status")) || findFlippingField(snapshot, path) !== undefined) return true;
  if (isManualEdit(snapshot, managers)) return false;
  if (isInjectedValue(snapshot, field) || isAutoscaledField(snapshot, field)) return true;
  if (managers.length === 0) return false;
  return (
    isHeldByControllingOwner(snapshot, field) ||
    hasInstanceKey(field) ||
    isTightenedAfterInstall(snapshot, field) ||
    (isRuntimePlaceholder(snapshot, field) && !isEditedByUser(snapshot, path))
  );
}

/** An autoscaler among the files targets the object, or one has written through its scale subresource. */
function isAutoscaledField(snapshot: Snapshot, field: FieldConflict): boolean {
  const { path, managers } = field;
  if (managers.length === 0) return isScaleToZero(field) && snapshot.zeroScalerName !== undefined;
  if (snapshot.scalerName !== undefined && equalPaths(path, replicasPath) && areControllers(snapshot, managers))
    return true;
  return managers.some((owner) => owner.subresource === "scale" && areControllers(snapshot, [owner]));
}

/** The manager of the field has also made its own object the controlling owner of this one. */
function isHeldByControllingOwner(snapshot: Snapshot, { managers }: FieldConflict): boolean {
  const references = listAt(getUpToDateLiveObject(snapshot.live), "metadata", "ownerReferences");
  const uid = stringAt(
    references.find((reference) => valueAt(reference, "controller") === true),
    "uid",
  );
  if (uid === undefined) return false;
  const referencePath: FieldPath = [
    ...fieldPath("metadata", "ownerReferences"),
    { kind: "key", keys: [{ name: "uid", value: uid }] },
  ];
  return managers.some(({ fields }) => hasAtOrBelow(fields, referencePath));
}

/** Whether the live map has a key that names one revision, as Argo Rollouts adds a hash to a selector at each rollout. */
export function hasInstanceKey({ live, sent }: FieldConflict): boolean {
  return isMap(live) && [...live.keys()].some((key) => isInstanceKey(key) && valueAt(sent, key) !== valueAt(live, key));
}

/**
 * Whether the file's value is only a placeholder for a running program to fill in: a field of a Lease's spec, or an
 * empty string whose live value is not empty. An empty annotation may instead be meant to reset what a program has saved.
 */
export function isRuntimePlaceholder({ object }: Snapshot, { path, live, sent }: FieldConflict): boolean {
  if (object.kind === "Lease") return isAtOrBelow(path, fieldPath("spec"));
  return sent === "" && isTruthy(live) && getFieldName(path.at(-2)) !== "annotations";
}

/** Whether the other managers put their value back: they fill the field, or they deploy the object continuously. */
export function willBeWrittenBack(snapshot: Snapshot, field: FieldConflict): boolean {
  return (
    field.managers.some((owner) => classifyManager(snapshot, owner).kind === "deployer") ||
    willBeFilled(snapshot, field)
  );
}
