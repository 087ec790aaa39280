/** Collects the evidence that a field is the user's content, although another manager or nobody owns it. */

import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { type FieldPath, isAtOrBelow } from "../../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import { isMap } from "../../../../shared/fieldpath/value.ts";
import { areControllers, includesAutoscaler } from "../../../../shared/ownership/consequences/controllers.ts";
import { isGoZeroValue } from "../../../../shared/ownership/model/compareValues.ts";
import { isDeployerDeclared } from "../../../../shared/ownership/model/confidence.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { classifyManager, getManagerRole } from "../../../../shared/ownership/owners/roles.ts";
import { listContestedFields } from "../../../../shared/ownership/prediction/contestedFields.ts";
import { isFilledByClusterIfOmitted } from "../../../../shared/ownership/prediction/fields/injectedFields.ts";
import {
  listValueChildren,
  type MapFieldOrListItem,
  typeAtPath,
  valueAtPath,
} from "../../../../shared/typed/atPath.ts";
import { findDisputeOfField } from "../../resolutions/dispute.ts";
import type { Dispute } from "../../resolutions/model.ts";
import type { OwnContent } from "../../resolutions/reasonToAsk.ts";
import { toWrittenPath } from "../../resolutions/writeLiveValue.ts";
import { isAtomic, isBookkeeping, type UnownedFieldCandidate } from "./candidates.ts";
import { isClusterRecord } from "./clusterRecords.ts";
import {
  findLastAppliedRecord,
  findLastAppliedValue,
  isApplierKnown,
  isExportedFromCluster,
  isUsersManagedFieldsEntry,
} from "./usersContent.ts";

export function findOwnContent(snapshot: Snapshot, candidate: UnownedFieldCandidate): OwnContent | undefined {
  const certainReason = explainUsersContent(snapshot, candidate);
  if (certainReason !== undefined) return { reason: certainReason, isDoubtOnly: false };
  const reason = describeRemovalRisk(snapshot, candidate);
  return reason === undefined
    ? undefined
    : { reason, isDoubtOnly: !isExportedFromCluster(snapshot) && ownsFields(snapshot) };
}

/** Before the first apply under this manager's name, all of the user's own fields belong to another. */
function ownsFields(snapshot: Snapshot): boolean {
  const { live } = snapshot;
  return live.state === "live" && live.live.managedFields.some((entry) => isUsersManagedFieldsEntry(snapshot, entry));
}

/**
 * Explains why another manager's field counts as the user's content. A manifest's last-applied field that another
 * manager has changed is contested, so its dispute decides.
 */
export function explainUsersContent(snapshot: Snapshot, candidate: UnownedFieldCandidate): string | undefined {
  const { path, cause, owners } = candidate;
  if (cause !== "otherManager" || !mayExpressUserIntent(snapshot, candidate)) return undefined;
  if (isExportedFromCluster(snapshot) && owners.some((owner) => getManagerRole(snapshot, owner) === "hand"))
    return "a person set it, and a new cluster would lack it";
  if (!isApplierKnown(snapshot)) return "it is not known who applies this file";
  const isLastApplied = isExportedFromCluster(snapshot) && findLastAppliedValue(snapshot, path) !== undefined;
  return isLastApplied && !includesAutoscaler(snapshot, owners) ? "it is in the last applied file" : undefined;
}

/**
 * Explains why the field may be the user's own content although another manager or nobody owns it. Returns undefined if
 * it is safe to remove.
 */
function describeRemovalRisk(snapshot: Snapshot, candidate: UnownedFieldCandidate): string | undefined {
  const { applier, live, kind } = snapshot;
  const { path, value, cause, owners } = candidate;
  if (cause === "noManager") return "no manager owns it, but it is not a known default";
  if (live.state !== "live" || !mayExpressUserIntent(snapshot, candidate)) return undefined;
  const isOwnedAtomically = containsAtomic({ value, type: typeAtPath(kind.type, path) });
  if (!isOwnedAtomically && owners.every((owner) => classifyManager(snapshot, owner).kind === "autoscaler"))
    return undefined;
  if (!ownsFields(snapshot)) {
    const areAutomatic = owners.every((owner) =>
      ["controller", "injector"].includes(classifyManager(snapshot, owner).kind),
    );
    if (isExportedFromCluster(snapshot) || !areAutomatic) return "this file owns nothing in the cluster yet";
  }
  if (isExportedFromCluster(snapshot)) {
    // A program keeps an item that it added up to date, such as a sidecar's image, so an older export differs from it.
    // The disputes in the item then say whether the user has edited it.
    const isUpdatedItem = path.at(-1)?.kind === "key" && listDisputesIn(snapshot, candidate).length > 0;
    if (!isUpdatedItem && !equalValues(value, valueAtPath(live.live.object, path, kind.type) ?? null))
      return "the file has a different value";
    // A user who names the applier has said whose fields to keep. Otherwise only a known controller's field goes.
    const mayBePerson = applier.decided && !isDeployerDeclared(applier) && !areControllers(snapshot, owners);
    if (wasAddedByOwner(snapshot, candidate)) return mayBePerson ? "it is not known to be a controller" : undefined;
    if (mayBePerson) return changedFieldReason;
  }
  if (owners.some((owner) => getManagerRole(snapshot, owner) === "hand")) return changedFieldReason;
  return isOwnedAtomically && path.at(-1)?.kind === "field"
    ? "owned as a whole, so your own entries would go too"
    : undefined;
}

const changedFieldReason = "may be your own field, changed in the cluster";

export function listDisputesIn(snapshot: Snapshot, { path, cause }: UnownedFieldCandidate): readonly Dispute[] {
  if (cause !== "otherManager") return [];
  return listContestedFields(snapshot)
    .filter((contested) => isAtOrBelow(toWrittenPath(snapshot, contested.path), path))
    .flatMap((contested) => findDisputeOfField(snapshot, contested.path) ?? []);
}

/**
 * Whether the field may express the user's intent. False for what every cluster fills in, and for bookkeeping such as a
 * restart time.
 */
export function mayExpressUserIntent(snapshot: Snapshot, { path, cause, owners }: UnownedFieldCandidate): boolean {
  if (cause === "serverSet" || cause === "default") return false;
  return (
    !isFilledByClusterIfOmitted(snapshot, path, owners) &&
    !isBookkeeping(path) &&
    !isClusterRecord(snapshot, path, owners)
  );
}

function containsAtomic(node: Pick<MapFieldOrListItem, "value" | "type">): boolean {
  return isAtomic(node) || listValueChildren(node.value, node.type).some(containsAtomic);
}

/** Whether the field's current owner added it, as opposed to changing or replacing a field that the user wrote. */
function wasAddedByOwner(snapshot: Snapshot, { path, owners }: UnownedFieldCandidate): boolean {
  if (findLastAppliedRecord(snapshot) !== undefined)
    return findLastAppliedValue(snapshot, path) === undefined && !hasLostSibling(snapshot, path);
  // A managedFields entry lists a map or list item itself only if that manager created it.
  return path.at(-1)?.kind !== "field" || owners.every(({ fields }) => has(fields, path.slice(0, -1)));
}

/**
 * Whether a last-applied field beside this one is gone, so that this one may stand in its place, as `valueFrom` does for
 * `value`. The server drops empty values by itself.
 */
function hasLostSibling(snapshot: Snapshot, path: FieldPath): boolean {
  const parentPath = path.slice(0, -1);
  const appliedParent = findLastAppliedValue(snapshot, parentPath);
  const parent = valueAtPath(snapshot.object.value, parentPath, snapshot.kind.type);
  if (!isMap(appliedParent) || !isMap(parent)) return false;
  return [...appliedParent].some(([key, value]) => !parent.has(key) && value !== null && !isGoZeroValue(value));
}
