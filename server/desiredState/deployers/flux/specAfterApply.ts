/** The spec that a Flux object has once its own manifest has been applied. */

import { kubectlManager } from "../../../../shared/apply/lastApplied.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { has } from "../../../../shared/fieldpath/set.ts";
import { type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { decodeLiveObject } from "../../../../shared/ownership/model/snapshot.ts";
import { getManagerTool, isHelmManager } from "../../../../shared/ownership/owners/managers.ts";
import {
  beforeFirstApplyManager,
  fluxManager,
  kubectlClientSideManager,
} from "../../../../shared/ownership/owners/managerTable.ts";
import {
  type DecisionRequest,
  describeController,
  isSameTrackingOwner,
  toControllerObject,
  type UnitDecision,
} from "../deployer.ts";
import { kustomizeApiGroup, readOwnerLabels } from "./controller.ts";

/**
 * Reads a field of `spec` as the apply leaves it: a field that the manifest lacks stays if somebody else set it in the
 * cluster.
 */
export function readSpecAfterApply(manifest: Value, live: Value | undefined, name: string): Value | undefined {
  const written = valueAt(manifest, "spec", name);
  const liveValue = valueAt(live, "spec", name);
  if (written !== undefined || live === undefined || liveValue === undefined) return written;
  const { managedFields } = decodeLiveObject(live);
  const isAppliedByFlux = managedFields.some(({ manager }) => manager === fluxManager);
  const isRemovable = (manager: string): boolean =>
    isAppliedByFlux
      ? [fluxManager, beforeFirstApplyManager].includes(manager) || getManagerTool(manager) === "kubectl"
      : [kubectlManager, kubectlClientSideManager].includes(manager) ||
        isHelmManager(manager) ||
        getManagerTool(manager) === "argo";
  const owners = managedFields.filter(({ fields }) => has(fields, fieldPath("spec", name)));
  return owners.length > 0 && owners.every(({ manager }) => isRemovable(manager)) ? undefined : liveValue;
}

/** Returns the decision that nothing starts if the Kustomization or HelmRelease is suspended after the apply. */
export function decideIfSuspended({ controller, liveController }: DecisionRequest): UnitDecision | undefined {
  if (controller === undefined) return undefined;
  const parent = readOwnerLabels(kustomizeApiGroup, liveController);
  // A suspended Kustomization that applies its own manifest never sees the change that would resume it.
  const cannotResumeItself =
    valueAt(liveController, "spec", "suspend") === true &&
    valueAt(controller.value, "kind") === "Kustomization" &&
    parent !== undefined &&
    isSameTrackingOwner(parent, toControllerObject(liveController ?? null));
  if (!cannotResumeItself && readSpecAfterApply(controller.value, liveController, "suspend") !== true) return undefined;
  const isWritten = valueAt(controller.value, "spec", "suspend") === true;
  // If a commit suspends a Kustomization, that Kustomization and its parent both react to the new revision. So the
  // Kustomization may apply the revision before the parent has suspended it. A HelmRelease gets its changes in the same
  // write as `suspend`, so it has no such race.
  const isRacy =
    valueAt(controller.value, "kind") === "Kustomization" &&
    liveController !== undefined &&
    valueAt(liveController, "spec", "suspend") !== true;
  return {
    isRacy,
    action: "nothing",
    cause: "suspended",
    reason: `${describeController(controller)} is suspended${isRacy ? ", unless Flux applies this commit before it sees that" : isWritten ? "" : " in the cluster"}`,
    nextStep: isWritten ? "To apply it, remove suspend: true" : "To apply it, resume it with flux resume",
  };
}
