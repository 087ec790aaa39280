/**
 * Finds what programs have recorded in an exported object about its life in one cluster. Such a field is nobody's
 * content, so it goes even if the applier is not known.
 */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { has, hasAtOrBelow } from "../../../../shared/fieldpath/set.ts";
import { isList, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { areControllers } from "../../../../shared/ownership/consequences/controllers.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isMarkOfEachRun } from "../../../../shared/ownership/owners/deployers.ts";
import { isKubectlManager } from "../../../../shared/ownership/owners/managers.ts";
import {
  findDeploymentRecord,
  hasCreatedObject,
  holdsMostFields,
} from "../../../../shared/ownership/owners/roleEvidence.ts";
import { getManagerRole } from "../../../../shared/ownership/owners/roles.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { findLastAppliedValue, isExportedFromCluster, isUsersManagedFieldsEntry } from "./usersContent.ts";

export function isClusterRecord(snapshot: Snapshot, path: FieldPath, owners: readonly ManagedFieldsEntry[]): boolean {
  if (owners.length === 0 || !isExportedFromCluster(snapshot)) return false;
  if (findLastAppliedValue(snapshot, path) !== undefined || owners.some((owner) => isWrittenByPerson(snapshot, owner)))
    return false;
  const [exported = null, stored = null] = [snapshot.object.value, getUpToDateLiveObject(snapshot.live)].map((object) =>
    valueAtPath(object, path, snapshot.kind.type),
  );
  // Another value may be the user's edit since the export.
  return isRecordField(snapshot, path, owners) && equalValues(exported, stored);
}

function isRecordField(snapshot: Snapshot, path: FieldPath, owners: readonly ManagedFieldsEntry[]): boolean {
  const printedPath = printPath(path);
  if (printedPath.startsWith(".metadata.ownerReferences") || isMarkOfEachRun(path)) return true;
  if (!areControllers(snapshot, owners)) return false;
  if (printedPath.startsWith(".metadata.finalizers") || isGeneratedValue(snapshot, path)) return true;
  const isMark = /^\.metadata\.(?:labels|annotations)\./.test(printedPath);
  return isMark && !owners.some((owner) => listAuthors(snapshot).includes(owner));
}

function isWrittenByPerson({ names }: Snapshot, entry: ManagedFieldsEntry): boolean {
  return isKubectlManager(entry.manager) || getManagerRole({ names }, entry) === "hand";
}

/** Whether the field binds the object to a volume, a claim or a token that the cluster has generated. */
function isGeneratedValue({ object, kind }: Snapshot, path: FieldPath): boolean {
  const printedPath = printPath(path);
  switch (object.kind) {
    case "PersistentVolumeClaim":
      return printedPath === ".spec.volumeName"
        ? valueAt(object.value, "metadata", "annotations", "pv.kubernetes.io/bound-by-controller") !== undefined
        : /^\.metadata\.annotations\..*kubernetes\.io\/(?:storage-provisioner|selected-node)$/.test(printedPath);
    case "PersistentVolume":
      return /^\.spec\.claimRef\.(?:uid|resourceVersion)$/.test(printedPath);
    case "Secret":
      return (
        valueAt(object.value, "type") === "kubernetes.io/service-account-token" &&
        /^\.data\.|kubernetes\.io\/service-account\.uid$/.test(printedPath)
      );
    case "ServiceAccount": {
      const value = valueAtPath(object.value, path, kind.type);
      const isGenerated = (reference: Value | undefined): boolean =>
        /-(?:token|dockercfg)-\w{5}$/.test(stringAt(reference, "name") ?? "");
      return (
        /^\.(?:secrets|imagePullSecrets)\b/.test(printedPath) && (isList(value) ? value : [value]).every(isGenerated)
      );
    }
    default:
      return false;
  }
}

/** The entries that may hold the object's content. A controller counts only if it may have made the object. */
const listAuthors = memoize((snapshot: Snapshot): readonly ManagedFieldsEntry[] => {
  if (snapshot.live.state !== "live") return [];
  const { live } = snapshot.live;
  const entries = live.managedFields.filter(
    (entry) => entry.subresource === "" && getManagerRole(snapshot, entry) !== "hand",
  );
  const isController = (entry: ManagedFieldsEntry): boolean => areControllers(snapshot, [entry]);
  const holdsContent = (entry: ManagedFieldsEntry): boolean =>
    hasCreatedObject(entry, live) || holdsMostFields(entry, live) || findDeploymentRecord(entry) !== undefined;
  // An object without a spec shows its creator only by the time, or by who made the map of its labels.
  const mayBeFirst = ({ time, fields }: ManagedFieldsEntry): boolean =>
    time === stringAt(live.object, "metadata", "creationTimestamp") || has(fields, fieldPath("metadata", "labels"));
  const hasOtherCreator = entries.some((entry) => !isController(entry) && (holdsContent(entry) || mayBeFirst(entry)));
  const authors = entries.filter(
    (entry) => !isController(entry) || holdsContent(entry) || (!hasOtherCreator && mayBeFirst(entry)),
  );
  return authors.length > 0 ? authors : entries;
});

/**
 * A kind without the status subresource stores the status that is sent, so there it stays if the user sent it. A live
 * status that no manager owns is a default of its kind.
 */
export function hasReportedStatus(snapshot: Snapshot): boolean {
  const { live } = snapshot;
  const path = fieldPath("status");
  if (live.state !== "live" || !isExportedFromCluster(snapshot) || findLastAppliedValue(snapshot, path) !== undefined)
    return false;
  const owners = live.live.managedFields.filter(({ fields }) => hasAtOrBelow(fields, path));
  if (owners.length === 0)
    return (
      live.live.managedFields.length > 0 &&
      equalValues(valueAt(snapshot.object.value, "status") ?? null, valueAt(live.live.object, "status") ?? null)
    );
  const isAppliedByUser = (owner: ManagedFieldsEntry): boolean =>
    owner.operation === "Apply" && isUsersManagedFieldsEntry(snapshot, owner);
  return owners.some((owner) => !isWrittenByPerson(snapshot, owner)) && !owners.some(isAppliedByUser);
}
