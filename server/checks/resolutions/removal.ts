/**
 * Says whether a field can be taken out of the files, and what that costs. A removal works if the apply succeeds, the
 * live value stays, and the files still create the object.
 */

import { type FieldPath, fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection, isList, isMap } from "../../../shared/fieldpath/value.ts";
import { hasItemsToKeep, isNeededForCreation } from "../../../shared/ownership/consequences/controllers.ts";
import { differsInAccessRules } from "../../../shared/ownership/model/accessRules.ts";
import { findDefaultOfLiveField } from "../../../shared/ownership/model/defaults.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { isAtomicCollection } from "../../../shared/ownership/owners/owners.ts";
import { isHelmReleaseMetadata } from "../../../shared/ownership/owners/releaseOwnership.ts";
import { findContestedField } from "../../../shared/ownership/prediction/contestedFields.ts";
import { keepsLiveValueIfOmitted } from "../../../shared/ownership/prediction/fields/droppedFields.ts";
import { isFilledByClusterIfOmitted } from "../../../shared/ownership/prediction/fields/injectedFields.ts";
import { toStoredManifest } from "../../../shared/ownership/prediction/ledger/storedForm.ts";
import type { FieldConflict } from "../../../shared/ownership/prediction/predict.ts";
import { formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { formatCount } from "../../../shared/util/text.ts";
import { type FieldToLeave, keepsLiveValue, withoutManifestFields } from "./leaveField.ts";
import type { Dispute, Proposal } from "./model.ts";
import { toWrittenPath } from "./writeLiveValue.ts";

/** Whether a proposal is the act that users know as Remove. */
export function isRemoval({ intent, leaving }: Proposal): boolean {
  return intent === "leave" && leaving === "removal";
}

/** Whether every cluster supplies the field, so that the files lose nothing with it. */
export function isSuppliedByCluster(snapshot: Snapshot, { path, managers }: FieldToLeave): boolean {
  return isFilledByClusterIfOmitted(snapshot, path, managers) || isAtOrBelow(path, fieldPath("status"));
}

export function keepsLiveValueWithout(snapshot: Snapshot, field: FieldConflict): boolean {
  const { applier } = snapshot;
  // The last release most likely had the chart's null too, even if it was not read.
  if (applier.decided && applier.with === "helm3" && field.sent === null) return false;
  const writtenPath = toWrittenPath(snapshot, field.path);
  // `keepsLiveValueIfOmitted` is faster here, since it shares one prediction among all contested fields of the object.
  if (findContestedField(snapshot, writtenPath) !== undefined) return keepsLiveValueIfOmitted(snapshot, field);
  return keepsLiveValue(withoutManifestFields(snapshot, [writtenPath]), field.path);
}

/** Whether one command can stop the apply from deleting a field that it sent before, as with plain `kubectl apply`. */
export function canForgetRemovedField({ applier, policy }: Snapshot): boolean {
  return applier.decided && applier.with === "client-side" && policy === undefined;
}

/** Whether the file and the cluster both have the disputed field, so that there is something to remove and to keep. */
export function concernsRemoval({ kind, field }: Dispute): boolean {
  return (kind === "conflict" || kind === "overwrite") && field.live !== undefined && field.sent !== undefined;
}

/** Why removing the disputed field does not work, phrased to follow "Remove image: ". Undefined if it works. */
export function findRemovalObstacle({ snapshot, field, possibleSnapshots = [] }: Dispute): string | undefined {
  const { applier, kind, policy } = snapshot;
  if (!applier.decided || !possibleSnapshots.every((candidate) => keepsLiveValueWithout(candidate, field)))
    return "it is not known who applies this file";
  if (isHelmReleaseMetadata(snapshot, field.path)) return "Helm always sets it";
  if (!isSuppliedByCluster(snapshot, field) && isNeededForCreation(snapshot, toWrittenPath(snapshot, field.path)))
    return describeNeed(snapshot, field.path);
  if (keepsLiveValueWithout(snapshot, field) || canForgetRemovedField(snapshot)) return undefined;
  if (applier.with === "helm3") return "Helm 3 would delete the live value";
  if (kind.schemaSource === "deduced") return "without a schema, it is not known whether the live value stays";
  return `${policy?.tool ?? "the apply"} would not keep the live value`;
}

function describeNeed({ object }: Snapshot, path: FieldPath): string {
  const list = path.at(-3);
  const isOfContainer = list?.kind === "field" && /^(?:c|initC)ontainers$/.test(list.name);
  return isOfContainer ? "a container needs one" : `a new ${object.kind} needs it`;
}

/** What the files lose with a field. */
export interface RemovalCost {
  /** What an object lacks that is created without the field: "a new cluster gets none". Undefined if nothing. */
  readonly lack: string | undefined;
  /** The user's own items of a list or map, which go with it: "2 items". */
  readonly ownItems: string | undefined;
  /** Whether the field decides who may do or reach what. An absent rule often allows everything. */
  readonly isAccessRule: boolean;
}

export const noRemovalCost: RemovalCost = { lack: undefined, ownItems: undefined, isAccessRule: false };

export function findRemovalCost(snapshot: Snapshot, field: FieldToLeave): RemovalCost {
  if (isSuppliedByCluster(snapshot, field)) return noRemovalCost;
  const { object, live, kind } = snapshot;
  const path = toWrittenPath(snapshot, field.path);
  const sent = valueAtPath(object.value, path, kind.type);
  const liveValue = valueAtPath(getUpToDateLiveObject(live), field.path, kind.type);
  let ownItems: string | undefined;
  // In any other collection, each item has an owner of its own.
  const isOwnedWhole =
    findContestedField(snapshot, field.path) !== undefined ||
    isAtomicCollection(typeAtPath(kind.type, path), sent ?? null);
  if (isOwnedWhole && hasItemsToKeep(snapshot, path)) {
    if (isList(sent)) ownItems = formatCount(sent.length, "item");
    if (isMap(sent)) ownItems = formatCount(sent.size, "key");
  }
  return {
    lack: describeLack(snapshot, path),
    ownItems,
    isAccessRule: [liveValue, undefined].some((other) => differsInAccessRules(object.value, path, sent, other)),
  };
}

export function removesAccessRule({ snapshot, field }: Dispute, proposal: Proposal): boolean {
  return isRemoval(proposal) && findRemovalCost(snapshot, field).isAccessRule;
}

/** Whether a removal costs too much to be ticked along with the others. */
export function needsOwnClick({ ownItems, isAccessRule }: RemovalCost): boolean {
  return ownItems !== undefined || isAccessRule;
}

/** A title has no room for a longer one. */
const maxDefaultLength = 15;

function describeLack(snapshot: Snapshot, path: FieldPath): string {
  if (path.at(-1)?.kind !== "field") return "a new cluster lacks it";
  const fieldDefault = findDefaultOfLiveField(snapshot, path);
  if (fieldDefault === "unknown") return "a new cluster lacks yours";
  // A default may depend on the file's other fields, and is not set below a parent that goes with the field.
  const created =
    fieldDefault === "none"
      ? undefined
      : toStoredManifest(snapshot, withoutManifestFields(snapshot, [path]).object.value, null);
  const value = valueAtPath(created, path, snapshot.kind.type);
  if (value === undefined) return "a new cluster gets none";
  const text = formatShortValue(value);
  return isCollection(value) || text.length > maxDefaultLength
    ? "a new cluster gets a default"
    : `a new cluster starts with ${text}`;
}
