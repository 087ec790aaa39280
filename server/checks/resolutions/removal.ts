/** Says what the files lose with a field. `removability.ts` says whether it can be removed at all. */

import { type FieldPath, getFieldName } from "../../../shared/fieldpath/pathElement.ts";
import { isCollection, isList, isMap } from "../../../shared/fieldpath/value.ts";
import { hasItemsToKeep } from "../../../shared/ownership/consequences/controllers.ts";
import { differsInAccessRules } from "../../../shared/ownership/model/accessRules.ts";
import { findDefaultOfLiveField } from "../../../shared/ownership/model/defaults.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { isAtomicCollection } from "../../../shared/ownership/owners/owners.ts";
import { findContestedField } from "../../../shared/ownership/prediction/contestedFields.ts";
import { toStoredManifest } from "../../../shared/ownership/prediction/threeWayDiff/storedForm.ts";
import { formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { typeAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { formatCount } from "../../../shared/util/text.ts";
import { type FieldToLeave, isSuppliedByCluster, withoutManifestFields } from "./leaveField.ts";
import type { Dispute, Proposal } from "./model.ts";
import { findEmptiedVariable } from "./removability.ts";
import { toWrittenPath } from "./writeLiveValue.ts";

/** Whether a proposal is the act that users know as Remove. */
export function isRemoval({ intent, leaving }: Proposal): boolean {
  return intent === "leave" && leaving === "removal";
}

/** Whether the file and the cluster both have the disputed field, so that there is something to remove and to keep. */
export function concernsRemoval({ kind, field }: Dispute): boolean {
  return (kind === "conflict" || kind === "overwrite") && field.live !== undefined && field.sent !== undefined;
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

/** The cost of a proposal that `isRemoval`. */
export function findCostOfProposal({ snapshot, field }: Dispute, { removedPath = field.path }: Proposal): RemovalCost {
  return findRemovalCost(snapshot, { ...field, path: removedPath });
}

/** A title has no room for a longer one. */
const maxDefaultLength = 15;

function describeLack(snapshot: Snapshot, path: FieldPath): string {
  if (path.at(-1)?.kind !== "field") return "a new cluster lacks it";
  if (findEmptiedVariable(snapshot, path) !== undefined) return "a new cluster gets it empty";
  const fieldDefault = findDefaultOfLiveField(snapshot, path);
  if (fieldDefault === "unknown") return "a new cluster lacks yours";
  // A default may depend on the file's other fields, and is not set below a parent that goes with the field.
  const created =
    fieldDefault === "none"
      ? undefined
      : toStoredManifest(snapshot, withoutManifestFields(snapshot, [path]).object.value, null);
  const value = valueAtPath(created, path, snapshot.kind.type);
  const parentName = getFieldName(path.at(-2));
  if (created !== undefined && parentName && valueAtPath(created, path.slice(0, -1), snapshot.kind.type) === undefined)
    return `a new cluster gets no ${parentName}`;
  if (value === undefined) return "a new cluster gets none";
  const text = formatShortValue(value);
  return isCollection(value) || text.length > maxDefaultLength
    ? "a new cluster gets a default"
    : `a new cluster starts with ${text}`;
}
