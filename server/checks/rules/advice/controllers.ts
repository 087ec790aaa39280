/**
 * How to leave a field to the controller that keeps writing it, for conflicts and overwrites alike.
 * Invariant: the advice does not begin with copying the controller's value, and the file still creates the object on an empty cluster.
 */

import { hasChildren, isList } from "../../../../shared/fieldpath/value.ts";
import { areControllers, hasItemsToKeep, includesAutoscaler, isNeededForCreation } from "../../../../shared/ownership/controllers.ts";
import { keepsLiveValueIfOmitted } from "../../../../shared/ownership/fields/droppedFields.ts";
import { type Advice, adviseFieldRemoval } from "../../../../shared/ownership/finding.ts";
import { isEditedByUser } from "../../../../shared/ownership/mergeBase.ts";
import { type FieldConflict, findConflict } from "../../../../shared/ownership/predict.ts";
import type { Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { formatOwnerNames, formatShortValue } from "../../../../shared/ownership/words.ts";
import { adviseForce, isInjectedValue } from "./force.ts";
import { adviseOnIgnoreRule, hasPendingEdit } from "./ignoreRule.ts";
import { buildLastAppliedRemoval, lastAppliedRemovalInstruction } from "./lastApplied.ts";
import { isSecretData } from "./secrets.ts";
import { getForceOption } from "./tool.ts";

/** Undefined unless controllers own the field, or if the user's own edit of a list or map must be merged with theirs first. */
export function adviseLeavingToController(snapshot: Snapshot, conflict: FieldConflict): Advice | undefined {
  const { path, managers, live } = conflict;
  if (!areControllers(snapshot, managers)) return undefined;
  const advice = adviseRemovalOrIgnoreRule(snapshot, conflict);
  if (advice !== undefined) return warnOfDroppedEdit(snapshot, conflict, advice);
  if (hasItemsToKeep(snapshot, path) && hasPendingEdit(snapshot, path)) return undefined;
  const ownerNames = formatOwnerNames(snapshot, managers);
  if (hasItemsToKeep(snapshot, path) && !isNeededForCreation(snapshot, path) && keepsLiveValueIfOmitted(snapshot, conflict))
    return adviseFieldRemoval(
      ` to leave it to ${ownerNames}, unless a new cluster needs your ${isList(live) ? "items" : "keys"}`,
      `the ${isList(live) ? "list" : "map"} from the file`,
    );
  const reconfiguration = `The file can't leave it to ${ownerNames}: configure ${ownerNames} to write your value, or to leave this field alone`;
  const lastResort = isSecretData(snapshot, path) ? "" : ". If writing it is its job, use the live value";
  const forceOption = findForceOption(snapshot, conflict);
  if (forceOption === undefined) return { advice: reconfiguration + lastResort };
  return adviseForce(`${reconfiguration} and then apply once with ${forceOption}${lastResort}`, reconfiguration + lastResort);
}

/** Undefined if the field is no conflict, because every apply takes it anyway. */
function findForceOption(snapshot: Snapshot, { path }: FieldConflict): string | undefined {
  return findConflict(snapshot, path) === undefined ? undefined : getForceOption(snapshot);
}

/**
 * Whether leaving a field to its controllers drops an edit that could last. Many operators only fill in or rewrite their own custom
 * resource, and then accept a forced value. An autoscaler never does.
 */
export function dropsLastingEdit(snapshot: Snapshot, conflict: FieldConflict): boolean {
  const { path, managers, sent } = conflict;
  if (hasChildren(sent) || !areControllers(snapshot, managers)) return false;
  return !includesAutoscaler(snapshot, managers) && !isInjectedValue(snapshot, conflict) && isEditedByUser(snapshot, path);
}

/** Adds to the advice to leave a field that the user's edit of it goes too, and how to keep that. */
export function warnOfDroppedEdit(snapshot: Snapshot, conflict: FieldConflict, leaving: Advice): Advice {
  if (leaving.advice === undefined || !dropsLastingEdit(snapshot, conflict)) return leaving;
  const forceOption = findForceOption(snapshot, conflict);
  const ownerNames = formatOwnerNames(snapshot, conflict.managers);
  const reconfiguration = `. That drops your edit: to keep it, configure ${ownerNames} to write your value`;
  const warning =
    forceOption === undefined
      ? reconfiguration
      : `. That drops your edit: to keep it, apply once with ${forceOption}, and configure ${ownerNames} if it writes the field again`;
  return {
    ...leaving,
    advice: leaving.advice + warning,
    ...(forceOption !== undefined && { adviceWithoutForce: leaving.advice + reconfiguration }),
    // An overlay rebuilds the advice from this text, and could not take force back if that would damage another field.
    ...(leaving.removalResult !== undefined && { removalResult: leaving.removalResult + reconfiguration }),
  };
}

/** A client-side apply deletes what it sent before, even if another manager owns it now. */
export function adviseRemovalOrIgnoreRule(snapshot: Snapshot, conflict: FieldConflict): Advice | undefined {
  const { applier, policy } = snapshot;
  const { path, managers, live, sent } = conflict;
  const ownerNames = formatOwnerNames(snapshot, managers);
  const target = hasChildren(sent) ? "it from the file" : undefined;
  const isRemovable = !hasItemsToKeep(snapshot, path) && !isNeededForCreation(snapshot, path);
  // Drift is corrected from the last release, which an edit of the chart alone does not replace.
  const ignoreDrift = policy?.advice?.ignoreDrift;
  const driftClause = ignoreDrift === undefined ? "" : `, and ${ignoreDrift}`;
  if (isRemovable && keepsLiveValueIfOmitted(snapshot, conflict)) {
    const showsValue = findConflict(snapshot, path) !== undefined && typeof live !== "object" && live !== undefined;
    const result = showsValue ? ` to keep ${formatShortValue(live, 40)}` : ` to leave it to ${ownerNames}`;
    return adviseFieldRemoval(result + driftClause, target);
  }
  const ignoreFieldAdvice = adviseOnIgnoreRule(snapshot, path);
  if (ignoreFieldAdvice !== undefined) return { advice: ignoreFieldAdvice };
  const method = isRemovable && applier.decided ? applier.with : undefined;
  if (method === "helm3") return adviseFieldRemoval(` to leave it to ${ownerNames}, after one reset to the default${driftClause}`, target);
  if (method === "client-side")
    return {
      ...adviseFieldRemoval(`, but first ${lastAppliedRemovalInstruction}`, target),
      command: buildLastAppliedRemoval(snapshot, path),
    };
  return ignoreDrift === undefined ? undefined : { advice: adviseIgnoringDrift(ownerNames, ignoreDrift) };
}

export function adviseIgnoringDrift(ownerNames: string, ignoreDrift: string): string {
  return `To leave it to ${ownerNames} between upgrades, ${ignoreDrift}. Each upgrade still overwrites it`;
}
