/**
 * Reads from a live object who wrote a value, and from what. `fieldDeployment.ts` says whether a change of it lasts.
 *
 * Invariant: a source or an undo rests on a tool's own record, on a controlling owner, or on the exact name of a known
 * product. A word in a manager's name is no evidence.
 */

import { serializeManagerIdentity } from "../../../apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { equalPaths, type FieldPath, fieldPath, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { has } from "../../../fieldpath/set.ts";
import { replicasPath } from "../../model/defaults.ts";
import type { ValueOrigin } from "../../model/origin.ts";
import type { LiveObject } from "../../model/snapshot.ts";
import { isMarkOfEachRun, isMetadataAddedByManager, namesDeployerUnit } from "../deployers.ts";
import { findOperatorName, isKnownProduct } from "../managers.ts";
import { helmManager } from "../managerTable.ts";
import { holdsMostFields } from "../roleEvidence.ts";
import { classifyManager, type ManagerClassification, type RoleContext } from "../roles.ts";
import { type DeploymentContext, limitToPatchedKinds, predictFieldDeployment } from "./fieldDeployment.ts";
import { readOwnerOrigin } from "./owningResource.ts";
import { readPlatformOrigin } from "./platformOrigins.ts";
import { readProgramClues } from "./programClues.ts";
import { compareWithDefault } from "./sentValues.ts";

export interface OriginContext
  extends DeploymentContext,
    Pick<RoleContext, "evidentControllers" | "ownershipChanges"> {}

/** Without `path`, the origin is that of the entry as a whole. */
export function findValueOrigin(context: OriginContext, entry: ManagedFieldsEntry, path?: FieldPath): ValueOrigin {
  const unit = context.units?.find(({ entries }) => includesEntry(entries, entry));
  if (path === undefined)
    return unit === undefined
      ? readOrigin(context, entry)
      : { ...unit.origin, ...limitToPatchedKinds(context.live, unit, unit.origin.undo), entry };
  // Old servers record no subresource, and a write to the status of a Node or Pod can also set its metadata.
  if (isAtOrBelow(path, fieldPath("status"))) return { kind: "status", entry };
  const deployment = unit && predictFieldDeployment(context, unit, path, entry);
  const origin = deployment === undefined ? readOrigin(context, entry, path) : { ...deployment.origin, entry };
  if (isTrackingMark(origin, path)) return { ...origin, isTrackingMark: true };
  const isDefault =
    entry.operation === "Update" &&
    deployment?.isSent !== true &&
    (unit !== undefined || hasCreatedField(context.live, entry, path)) &&
    compareWithDefault(context, path) === "default";
  if (!isDefault || origin.kind === "autoscaler") return origin;
  return { ...origin, isDefault, undo: origin.undo && { ...origin.undo, isCertain: false } };
}

/**
 * The server fills in defaults when an object, a list item or a map is created. A manager that has taken such a field
 * later has written over another value.
 */
function hasCreatedField(live: LiveObject, entry: ManagedFieldsEntry, path: FieldPath): boolean {
  const parentPath = path
    .map((_, length) => path.slice(0, length))
    .findLast((ancestor) => live.managedFields.some(({ fields }) => has(fields, ancestor)));
  return parentPath === undefined ? holdsMostFields(entry, live) : has(entry.fields, parentPath);
}

/** Compares identities, because a Secret's entries are copied to rename `stringData`. */
export function includesEntry(entries: readonly ManagedFieldsEntry[], entry: ManagedFieldsEntry): boolean {
  return entries.some((other) => serializeManagerIdentity(other) === serializeManagerIdentity(entry));
}

/** Argo CD's instance label may come from the manifest, depending on a setting that the object does not show. */
function isTrackingMark({ kind, entry, source }: ValueOrigin, path: FieldPath): boolean {
  if (source !== undefined && isMarkOfEachRun(path)) return true;
  if (kind === "argoApplication") return namesDeployerUnit(path);
  return isMetadataAddedByManager(kind === "helmRelease" ? helmManager : entry.manager, path);
}

function readOrigin(context: OriginContext, entry: ManagedFieldsEntry, path: FieldPath = []): ValueOrigin {
  const { names, live, evidentControllers, ownershipChanges } = context;
  // The role is asked without an applier, since the origin does not depend on which file is open.
  const manager = classifyManager({ names, live, evidentControllers, ownershipChanges }, entry);
  if (manager.role === "hand") return { kind: "hand", entry };
  if (path.length === 0 && entry.subresource === "status") return { kind: "status", entry };
  const originOfRole = { ...readOriginOfRole(entry, manager, path), clues: readProgramClues(live, entry, path) };
  // One program may both apply an object and reconcile it, so its finalizer need not come from the source.
  if (entry.subresource !== "" || isAtOrBelow(path, fieldPath("metadata", "finalizers"))) return originOfRole;
  // An owner comes first, because a controller copies the labels and annotations of the object that it works from.
  return readOwnerOrigin(live, entry, manager) ?? readPlatformOrigin(live, entry, path) ?? originOfRole;
}

function readOriginOfRole(
  entry: ManagedFieldsEntry,
  { role, kind }: ManagerClassification,
  path: FieldPath,
): ValueOrigin {
  if (role !== "controller") return { kind: role === "deployer" ? "manifest" : "unknown", entry };
  const undo = { isCertain: isKnownProduct(entry), at: "change" } as const;
  const isScaled = entry.subresource === "scale" || equalPaths(path, replicasPath);
  if (kind === "autoscaler" && isScaled) return { kind, entry, undo };
  if (kind === "injector" && isKnownProduct(entry)) return { kind: "controller", entry, undo };
  // An Apply entry is the controller's own record of what it sends, and a `managed-by` label its claim to the object.
  const hasRecord = entry.operation === "Apply" || findOperatorName(entry) !== undefined;
  return { kind: "controller", entry, undo: hasRecord ? { ...undo, isCertain: false } : undefined };
}
