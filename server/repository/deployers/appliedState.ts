/** What a deployer leaves in a cluster besides the unit's manifests, for a simulation of its apply. */
import type { Value } from "../../../shared/fieldpath/value.ts";
import { managedByLabel, releaseNameAnnotation, releaseNamespaceAnnotation } from "../../../shared/manifest/helmMetadata.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { Release } from "../render/helm/release.ts";
import type { ApplyUnit } from "./applyUnit.ts";
import { createArgoStatus, listArgoTrackingAnnotations } from "./argo/appliedState.ts";
import type { ControllerObject } from "./deployer.ts";
import { createFluxStatus, listFluxOwnerLabels } from "./flux/appliedState.ts";

export type TrackingMetadata = Readonly<Record<"labels" | "annotations", Readonly<Record<string, string>>>>;

/** Whether Helm stores a release for the unit. Argo CD and `helm template` only render the chart. */
export function storesRelease({ tool }: ApplyUnit, release: Release | undefined): release is Release {
  return release !== undefined && tool !== "argo" && tool !== "kubectl";
}

/** Lists the labels and annotations by which the unit's deployer recognizes an object. */
export function listTrackingMetadata(unit: ApplyUnit, release: Release | undefined, key: ObjectKey): TrackingMetadata {
  const { tool, deployer } = unit;
  const isReleased = storesRelease(unit, release);
  return {
    labels: { ...(tool === "flux" && deployer && listFluxOwnerLabels(deployer)), ...(isReleased && { [managedByLabel]: "Helm" }) },
    annotations: {
      ...(tool === "argo" && deployer && listArgoTrackingAnnotations(deployer, key)),
      ...(isReleased && { [releaseNameAnnotation]: release.name, [releaseNamespaceAnnotation]: release.namespace }),
    },
  };
}

/** Creates the status of a deployer object that has applied, or generated, these objects. */
export function createAppliedStatus(
  tool: ApplyUnit["tool"],
  controller: ControllerObject,
  keys: readonly ObjectKey[],
  release?: Release,
): Value {
  return tool === "flux" ? createFluxStatus(controller, keys, release) : createArgoStatus(controller, keys);
}
