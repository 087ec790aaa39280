/** Whether a change of a field lasts. That depends on who deploys the object now, and not on who wrote the field. */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { type FieldPath, fieldPath, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { readObjectKey } from "../../../manifest/objectKey.ts";
import { isBuiltInKind } from "../../../schema/bundled.ts";
import type { IgnoredFieldsRule } from "../../model/applyPolicy.ts";
import { selectPaths } from "../../model/ignoredFields.ts";
import type { DeployingUnit, FieldDeployment, Undo, ValueOrigin } from "../../model/origin.ts";
import type { LiveObject, Snapshot } from "../../model/snapshot.ts";
import { isEntryAdoptedByApplier } from "../deployers.ts";
import { getTypicalKind } from "../managers.ts";
import { ownsLastAppliedAnnotation } from "../owners.ts";
import { findSentValue } from "./sentValues.ts";

export interface DeploymentContext extends Pick<Snapshot, "kind" | "names"> {
  readonly live: LiveObject;
  /** The present deployer comes first. `server/desiredState/deployers/deployingUnits.ts` lists them. */
  readonly units?: readonly DeployingUnit[] | undefined;
}

/** Asks the first unit that may undo what `writer` writes to the field, or else the present deployer. */
export function findFieldDeployment(
  context: DeploymentContext,
  path: FieldPath,
  writer: ManagedFieldsEntry,
): FieldDeployment | undefined {
  if (isAtOrBelow(path, fieldPath("status"))) return undefined;
  const deployments = (context.units ?? []).map((unit) => predictFieldDeployment(context, unit, path, writer));
  return deployments.find(({ origin }) => origin.undo !== undefined) ?? deployments[0];
}

export function predictFieldDeployment(
  context: DeploymentContext,
  unit: DeployingUnit,
  path: FieldPath,
  writer: ManagedFieldsEntry,
): FieldDeployment {
  const sent = findSentValue(context, unit, path);
  return { unit, ...sent, origin: { ...unit.origin, ...predictUndo(context, unit, path, writer, sent.isSent) } };
}

function predictUndo(
  context: DeploymentContext,
  unit: DeployingUnit,
  path: FieldPath,
  writer: ManagedFieldsEntry,
  isSent: boolean | undefined,
): Pick<ValueOrigin, "undo" | "pauseReason"> {
  const { origin, applier, policy, fullRun } = unit;
  const { undo } = origin;
  if (undo === undefined) return {};
  const undoByFullRun = undo.at === fullRun ? undo : { isCertain: undo.isCertain, at: fullRun };
  const ignoreRule = policy?.ignore?.rules.find((rule) => isIgnoredBy(context, rule, path, writer));
  if (ignoreRule !== undefined && policy?.ignore?.liveValuePatchType !== "none")
    return { undo: undefined, pauseReason: "an ignore rule selects the field" };
  if (isSent !== true && (applier.with === "replace" || isEntryAdoptedByApplier(unit, writer)))
    return { undo: undoByFullRun };
  if (isSent === false) return { undo: undefined };
  // A client-side apply overwrites or deletes every field in the annotation, even if another manager recorded it.
  const isRecorded =
    applier.with === "client-side" && ownsLastAppliedAnnotation(writer) && !unit.entries.includes(writer);
  const nextUndo = ignoreRule === undefined ? undo : undoByFullRun;
  const mayBeSkipped = ignoreRule !== undefined && policy?.comparison?.skipsEqualObjects === true;
  return limitToPatchedKinds(context.live, unit, {
    ...nextUndo,
    isCertain: nextUndo.isCertain && (isSent === true || isRecorded) && !mayBeSkipped,
  });
}

/** Helm's client-side upgrade ignores the live state of a custom resource. */
export function limitToPatchedKinds(
  { object }: LiveObject,
  { applier, origin }: DeployingUnit,
  undo: Undo | undefined,
): Pick<ValueOrigin, "undo" | "pauseReason"> {
  if (undo?.at !== "upgrade" || applier.with !== "helm3" || isBuiltInKind(readObjectKey(object))) return { undo };
  // A program that embeds Helm may correct drift by itself.
  const isPlainHelm = origin.entry.manager === applier.manager;
  return {
    undo: undefined,
    pauseReason: isPlainHelm ? "an upgrade patches this kind only where the chart changes" : undefined,
  };
}

function isIgnoredBy(
  { live, kind }: DeploymentContext,
  { selectors, managers }: IgnoredFieldsRule,
  path: FieldPath,
  { manager }: ManagedFieldsEntry,
): boolean {
  const ignoredPaths = selectors.flatMap((selector) => [...selectPaths(live.object, kind.type, selector)]);
  return managers.includes(manager) || ignoredPaths.some((ignoredPath) => isAtOrBelow(path, ignoredPath));
}

/** Whether the deployment is worth stating for a field whose value has these origins. */
export function isEvidentFor(
  { isSent, origin }: FieldDeployment,
  writers: readonly ValueOrigin[],
  path: FieldPath,
): boolean {
  return isSent === true || origin.undo?.isCertain === true || writers.some((writer) => mayBeDeployed(writer, path));
}

/**
 * Whether the deployer may send a field too, although no record says so. That is unlikely for a default, for a field
 * that its writer keeps up itself, and for a controller's own labels and annotations.
 */
function mayBeDeployed({ kind, entry, undo, isDefault }: ValueOrigin, path: FieldPath): boolean {
  if (kind === "hand") return true;
  const typicalKind = getTypicalKind(entry);
  if (isDefault || typicalKind === "nobody") return false;
  if (kind === "manifest" || kind === "unknown") return true;
  const isOwnMark = typicalKind !== "library" && isAtOrBelow(path, fieldPath("metadata"));
  return kind === "controller" && undo === undefined && !isOwnMark;
}
