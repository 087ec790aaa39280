/** Helpers shared by the deployers for Flux's kustomize-controller and helm-controller. */

import { asMap, isMap, listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import type { ApplyPolicy } from "../../../../shared/ownership/model/applyPolicy.ts";
import type { ObjectKey } from "../../../io/cluster/ports.ts";
import {
  type ApplyRequest,
  type ControllerObject,
  describeController,
  isSameTrackingOwner,
  type ObjectReference,
  type TrackingOwner,
} from "../deployer.ts";
import { listFluxOwnerLabels } from "./appliedState.ts";

export const kustomizeApiGroup = "kustomize.toolkit.fluxcd.io";

/** Whether one of the objects has the label or annotation. Flux compares the value in any letter case. */
export function hasLabelOrAnnotation(key: string, value: string, ...objects: readonly (Value | undefined)[]): boolean {
  return objects.some((object) =>
    ["annotations", "labels"].some(
      (metadataField) => stringAt(object, "metadata", metadataField, key)?.toLowerCase() === value,
    ),
  );
}

export function readOwnerLabels(group: string, liveObject: Value | undefined): TrackingOwner | undefined {
  const name = stringAt(liveObject, "metadata", "labels", `${group}/name`);
  const namespace = stringAt(liveObject, "metadata", "labels", `${group}/namespace`);
  return name === undefined ? undefined : { name, namespace };
}

/**
 * Returns the owner labels that Flux adds when this Kustomization or HelmRelease first applies an object that already
 * exists. Undefined in all other cases.
 */
export function createOwnerLabels(
  group: string,
  manager: string,
  { controller, live }: ApplyRequest,
): ApplyPolicy["trackingLabels"] {
  if (controller?.namespace === undefined || live === undefined) return undefined;
  const tracker = readOwnerLabels(group, live.object);
  const isTakenOver = tracker !== undefined && !isSameTrackingOwner(tracker, controller);
  if (!isTakenOver && live.managedFields.some((entry) => entry.manager === manager)) return undefined;
  return new Map(Object.entries(listFluxOwnerLabels(controller)));
}

export function getPauseReason({ decision }: ApplyRequest): ApplyPolicy["pauseReason"] {
  if (decision?.cause === "suspended") return "suspended";
  return decision?.action === "nothing" ? "no upgrade" : undefined;
}

/**
 * Lists the objects that `spec.dependsOn` names. A dependency with a `readyExpr` is left out, since the expression may
 * replace Flux's usual readiness check.
 */
export function readDependencies(controller: ControllerObject): readonly ObjectKey[] {
  const references = listAt(controller.value, "spec", "dependsOn").filter(
    (reference) => !stringAt(reference, "readyExpr"),
  );
  return references.map((reference) => resolveReference(reference, controller));
}

/** Lists the ConfigMaps and Secrets that a list such as `valuesFrom` names and does not mark as optional. */
export function listRequiredSources(
  { value, namespace }: ControllerObject,
  ...listKeys: readonly string[]
): readonly ObjectReference[] {
  // List nothing if `kubeConfig` is set: the ConfigMaps and Secrets are then in a different cluster from the applied
  // objects.
  if (namespace === undefined || isMap(valueAt(value, "spec", "kubeConfig"))) return [];
  return listAt(value, ...listKeys).flatMap((reference, index) => {
    const kind = stringAt(reference, "kind") ?? "";
    const name = stringAt(reference, "name") ?? "";
    const isRequired = ["ConfigMap", "Secret"].includes(kind) && valueAt(reference, "optional") !== true;
    return isRequired && /^[\w.-]+ [\w-]+$/.test(`${name} ${namespace}`)
      ? { key: { apiVersion: "v1", kind, namespace, name }, listKeys, index }
      : [];
  });
}

/** Completes a reference with the type and namespace of the object that holds it. */
export function resolveReference(reference: Value | undefined, { value, namespace }: ControllerObject): ObjectKey {
  return {
    apiVersion: stringAt(reference, "apiVersion") ?? stringAt(value, "apiVersion") ?? "",
    kind: stringAt(reference, "kind") ?? stringAt(value, "kind") ?? "",
    namespace: stringAt(reference, "namespace") || namespace,
    name: stringAt(reference, "name") ?? "",
  };
}

export function readInventory(liveController: Value): readonly ObjectKey[] {
  return listAt(liveController, "status", "inventory", "entries").flatMap((entry) => {
    // The id is namespace_name_group_kind, where two underscores in a name stand for a colon.
    const [namespace, ...idSegments] = (stringAt(entry, "id") ?? "").split("_");
    const [group, kind] = idSegments.splice(-2);
    const version = stringAt(entry, "v");
    const name = idSegments.join("_").replaceAll("__", ":");
    if (!version || !kind || !name) return [];
    return { apiVersion: group ? `${group}/${version}` : version, kind, namespace: namespace || undefined, name };
  });
}

/**
 * Returns a Flux object's inventory of applied objects. Undefined if it records none, or applies to another cluster
 * through `spec.kubeConfig`.
 */
export function readSameClusterInventory(liveController: Value): readonly ObjectKey[] | undefined {
  const hasLocalInventory =
    isMap(valueAt(liveController, "status", "inventory")) && !isMap(valueAt(liveController, "spec", "kubeConfig"));
  return hasLocalInventory ? readInventory(liveController) : undefined;
}

/** Lists unknown options, which a newer Flux may have added at this path of the controller object. */
export function findUnknownOptions(
  { controller }: ApplyRequest,
  path: readonly string[],
  knownOptions: readonly string[],
): readonly string[] {
  const unknownOptions = [...asMap(valueAt(controller?.value, ...path)).keys()].filter(
    (key) => !knownOptions.includes(key),
  );
  return unknownOptions
    .slice(0, 5)
    .map((key) => `${[...path, key].join(".")} of ${describeController(controller)} is not modelled`);
}

/** The cluster's interval counts, since an edit of it has no effect before it is pushed. */
export function readDriftSchedule({ controller, liveController }: ApplyRequest): ApplyPolicy["driftSchedule"] {
  const spec = valueAt(liveController ?? controller?.value, "spec");
  return valueAt(spec, "suspend") === true ? undefined : { interval: stringAt(spec, "interval") };
}
