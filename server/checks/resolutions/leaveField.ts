/**
 * Decides whether a field can be left to the manager that writes it, and what the first apply without the field does.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import { hasChildren } from "../../../shared/fieldpath/value.ts";
import { areControllers, hasItemsToKeep } from "../../../shared/ownership/consequences/controllers.ts";
import { findDefaultOfLiveField, replicasPath } from "../../../shared/ownership/model/defaults.ts";
import type { AdvisedCommand } from "../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { readLastAppliedObject } from "../../../shared/ownership/owners/owners.ts";
import { classifyManager } from "../../../shared/ownership/owners/roles.ts";
import { listContestedFields } from "../../../shared/ownership/prediction/contestedFields.ts";
import { isFilledByClusterIfOmitted } from "../../../shared/ownership/prediction/fields/injectedFields.ts";
import {
  type FieldConflict,
  predictObjectAfterApply,
  withoutFields,
} from "../../../shared/ownership/prediction/predict.ts";
import { formatShortValue } from "../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../shared/typed/atPath.ts";
import { hasPendingEdit } from "../rules/advice/ignoreRule.ts";
import { buildLastAppliedRemoval } from "../rules/advice/lastApplied.ts";
import { isLiveObjectEffect, simulateCommand } from "../rules/commands/simulateCommand.ts";

/** A field of the manifest, with the other managers that own it. */
export type FieldToLeave = Pick<FieldConflict, "path" | "managers">;

/** Whether every cluster supplies the field, so that the files lose nothing with it. */
export function isSuppliedByCluster(snapshot: Snapshot, { path, managers }: FieldToLeave): boolean {
  return isFilledByClusterIfOmitted(snapshot, path, managers) || isAtOrBelow(path, fieldPath("status"));
}

/**
 * Whether the cluster or a known controller has set the field, so that it is no content of the user's in an export. A
 * list or map with the user's own items does not count, since a new cluster would lack those items.
 */
export function isControllersField(snapshot: Snapshot, { path, managers }: FieldToLeave): boolean {
  if (isFilledByClusterIfOmitted(snapshot, path, managers)) return true;
  return areControllers(snapshot, managers) && !hasItemsToKeep(snapshot, path);
}

/**
 * Like `isControllersField`, but also true if unrecognized programs own the field, unless it is a non-empty list or map.
 */
export function mayBeControllersField(snapshot: Snapshot, field: FieldToLeave): boolean {
  const { path, managers } = field;
  const arePrograms = managers.every(
    (owner) => areControllers(snapshot, [owner]) || classifyManager(snapshot, owner).kind === "program",
  );
  return isControllersField(snapshot, field) || (managers.length > 0 && arePrograms && !hasContent(snapshot, path));
}

/**
 * Whether the deployer's ignore rule (such as Argo CD's `ignoreDifferences`) is the only way to leave the field to
 * another manager. That is the case for a list or map that holds the user's own items, because removing the field from
 * the manifest would lose those items.
 */
export function needsIgnoreRule(snapshot: Snapshot, field: FieldToLeave): boolean {
  if (
    snapshot.policy?.advice?.ignoreField === undefined ||
    isFilledByClusterIfOmitted(snapshot, field.path, field.managers)
  )
    return false;
  return hasItemsToKeep(snapshot, field.path) && !hasPendingEdit(snapshot, field.path);
}

/**
 * Lists the field and the same field of other list items that the same managers contest, such as the `caBundle` of each
 * webhook.
 */
export function listSameFields(snapshot: Snapshot, { path, managers }: FieldToLeave): readonly FieldPath[] {
  const identify = (at: FieldPath): string => printPath(at.filter(({ kind }) => kind === "field"));
  const namesakes = listContestedFields(snapshot).filter(
    (other) =>
      identify(other.path) === identify(path) &&
      !equalPaths(other.path, path) &&
      other.managers.every((owner) => managers.includes(owner)),
  );
  return [path, ...namesakes.map((other) => other.path)];
}

function hasContent({ object, kind }: Snapshot, path: FieldPath): boolean {
  return hasChildren(valueAtPath(object.value, path, kind.type));
}

/**
 * The replica count that a new object starts with until it is autoscaled; undefined if no autoscaler owns the field.
 */
export function getInitialReplicas(snapshot: Snapshot, { path, managers }: FieldToLeave): string | undefined {
  if (
    !equalPaths(path, replicasPath) ||
    !managers.every((owner) => classifyManager(snapshot, owner).kind === "autoscaler")
  )
    return undefined;
  const initialReplicas = findDefaultOfLiveField(snapshot, path);
  return typeof initialReplicas === "string" ? undefined : formatShortValue(initialReplicas.value);
}

export function withoutManifestFields(snapshot: Snapshot, paths: readonly FieldPath[]): Snapshot {
  const { object, kind } = snapshot;
  return { ...snapshot, object: { ...object, value: withoutFields(object.value, paths, kind.type) } };
}

/** Whether applying the snapshot leaves the live value of a field as it is. */
export function keepsLiveValue(snapshot: Snapshot, path: FieldPath): boolean {
  const liveValue = valueAtPath(getUpToDateLiveObject(snapshot.live), path, snapshot.kind.type);
  const valueAfterApply = valueAtPath(predictObjectAfterApply(snapshot), path, snapshot.kind.type);
  return liveValue !== undefined && valueAfterApply !== undefined && equalValues(liveValue, valueAfterApply);
}

/** A command to run before the first apply without a field, and the snapshot after it has run. */
export interface ResetPrevention {
  readonly command: AdvisedCommand;
  readonly snapshot: Snapshot;
}

/**
 * Finds the command that stops plain `kubectl apply` from deleting a field that it sent before. Returns undefined if a
 * deployer such as Argo CD applies the file, because the deployer may apply the old manifest again after the user runs
 * the command and before the user commits the edit.
 */
export function findResetPrevention(snapshot: Snapshot, ...paths: readonly FieldPath[]): ResetPrevention | undefined {
  const { applier, live, kind, policy } = snapshot;
  if (!applier.decided || applier.with !== "client-side" || policy !== undefined || live.state !== "live")
    return undefined;
  const lastApplied = readLastAppliedObject(live.live);
  if (paths.some((path) => valueAtPath(lastApplied, path, kind.type) === undefined)) return undefined;
  const command = buildLastAppliedRemoval(snapshot, ...paths);
  const snapshotAfter =
    command && isLiveObjectEffect(command.effect) ? simulateCommand(snapshot, command.effect) : undefined;
  if (command === undefined || snapshotAfter === undefined) return undefined;
  const fixed = withoutManifestFields(snapshotAfter, paths);
  return paths.every((path) => keepsLiveValue(fixed, path)) ? { command, snapshot: snapshotAfter } : undefined;
}
