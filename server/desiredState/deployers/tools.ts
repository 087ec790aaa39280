/**
 * The profile of every tool. Code outside this folder reads a profile, and never compares `ApplyUnit.tool` with a name.
 */

import type { Value } from "../../../shared/fieldpath/value.ts";
import { describeHelmOrArgoHook } from "../../../shared/ownership/owners/deployers.ts";
import { createArgoSequence } from "./applySequence.ts";
import type { ApplyUnit } from "./applyUnit.ts";
import { createArgoStatus, listArgoTrackingAnnotations } from "./argo/appliedState.ts";
import { createFluxStatus, createUnrenderedFluxStatus, listFluxOwnerLabels } from "./flux/appliedState.ts";
import type { ToolProfile } from "./toolProfile.ts";

const profilesByTool: Readonly<Record<ApplyUnit["tool"], ToolProfile>> = {
  kubectl: {
    displayName: "kubectl",
    isAssumed: true,
    keepsInventory: false,
    folders: {},
    charts: { storesRelease: false },
  },
  helm: {
    displayName: "Helm",
    isAssumed: false,
    keepsInventory: true,
    folders: {},
    charts: { storesRelease: true, isStandaloneRelease: true, reusesStoredValues: true, postRendererOption: "flags" },
  },
  helmfile: {
    displayName: "helmfile",
    isAssumed: false,
    keepsInventory: true,
    folders: {},
    charts: { storesRelease: true, postRendererOption: "setting" },
  },
  flux: {
    displayName: "Flux",
    isAssumed: false,
    keepsInventory: true,
    folders: { alwaysUsesKustomize: true, isClusterIndependent: true, lacksDefaultNamespace: true, decryptsSops: true },
    charts: {
      storesRelease: true,
      overwritesCrds: true,
      patchAdvice: "with a patch in postRenderers of the HelmRelease",
    },
    records: {
      listTrackingLabels: listFluxOwnerLabels,
      createStatus: createFluxStatus,
      createUnrenderedStatus: createUnrenderedFluxStatus,
    },
  },
  argo: {
    displayName: "Argo CD",
    isAssumed: false,
    keepsInventory: true,
    prunesOnRequest: true,
    operation: "Sync",
    restsWhileUnchanged: true,
    isSyncHook: (object) => describeHelmOrArgoHook(object) !== undefined,
    createSequence: createArgoSequence,
    folders: { evaluatesJsonnet: true },
    charts: { storesRelease: false },
    records: { listTrackingAnnotations: listArgoTrackingAnnotations, createStatus: createArgoStatus },
  },
};

/** Returns the profile of the tool of a unit, a declaration or a controller object. */
export function getToolProfile({ tool }: Pick<ApplyUnit, "tool">): ToolProfile {
  return profilesByTool[tool];
}

/** Whether an object of a unit is a hook that its tool keeps out of its inventory. */
export function isSyncHook(unit: ApplyUnit, object: Value): boolean {
  return getToolProfile(unit).isSyncHook?.(object) === true;
}
