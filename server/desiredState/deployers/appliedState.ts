/** What a deployer leaves in a cluster besides the unit's manifests, for a simulation of its apply. */
import type { Value } from "../../../shared/fieldpath/value.ts";
import {
  managedByLabel,
  releaseNameAnnotation,
  releaseNamespaceAnnotation,
} from "../../../shared/manifest/helmMetadata.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { Release } from "../render/helm/release.ts";
import type { ApplyUnit } from "./applyUnit.ts";
import { createArgoStatus } from "./argo/appliedState.ts";
import type { ControllerObject } from "./deployer.ts";
import { getToolProfile } from "./tools.ts";

export type TrackingMetadata = Readonly<Record<"labels" | "annotations", Readonly<Record<string, string>>>>;

/** Whether Helm stores a release for the unit. Argo CD and `helm template` only render the chart. */
export function storesRelease(unit: ApplyUnit, release: Release | undefined): release is Release {
  return release !== undefined && getToolProfile(unit).charts.storesRelease;
}

/** Lists the labels and annotations by which the unit's deployer recognizes an object. */
export function listTrackingMetadata(unit: ApplyUnit, release: Release | undefined, key: ObjectKey): TrackingMetadata {
  const { deployer } = unit;
  const { records } = getToolProfile(unit);
  const isReleased = storesRelease(unit, release);
  return {
    labels: {
      ...(deployer && records?.listTrackingLabels?.(deployer)),
      ...(isReleased && { [managedByLabel]: "Helm" }),
    },
    annotations: {
      ...(deployer && records?.listTrackingAnnotations?.(deployer, key)),
      ...(isReleased && { [releaseNameAnnotation]: release.name, [releaseNamespaceAnnotation]: release.namespace }),
    },
  };
}

/** Creates the status of a generator that has generated these controller objects. */
export function createGeneratorStatus(generator: ControllerObject, keys: readonly ObjectKey[]): Value {
  return createArgoStatus(generator, keys);
}
