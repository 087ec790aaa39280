/**
 * Finds the autoscalers among the checked files. managedFields does not show one that has not scaled yet, nor one that
 * has scaled to zero, since that write leaves `replicas` without an owner.
 */

import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ObjectKey } from "../../../shared/manifest/model.ts";
import { containsVariable } from "../../../shared/manifest/placeholders.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import type { DocumentCache } from "../openFiles/documentCache.ts";
import type { OpenFile } from "../openFiles/openFile.ts";

export interface Scaler {
  /** Such as "ScaledObject worker". */
  readonly name: string;
  readonly mayScaleToZero: boolean;
  readonly workload: Pick<ObjectKey, "kind" | "namespace" | "name">;
}

/** By kind: whether a scaler with this spec may scale to zero. Only a HorizontalPodAutoscaler's minimum defaults to 1. */
const zeroTestsByKind: ReadonlyMap<string, (spec: Value | undefined) => boolean> = new Map([
  ["HorizontalPodAutoscaler", (spec) => valueAt(spec, "minReplicas") === 0],
  ["ScaledObject", (spec) => (valueAt(spec, "minReplicaCount") ?? 0) === 0 || valueAt(spec, "idleReplicaCount") === 0],
  ["HTTPScaledObject", (spec) => (valueAt(spec, "replicas", "min") ?? 0) === 0],
]);

export function isScaler({ kind }: Pick<ObjectKey, "kind">): boolean {
  return zeroTestsByKind.has(kind);
}

export function listScalers(files: readonly OpenFile[], documentCache: DocumentCache): readonly Scaler[] {
  return files
    .filter((file) => documentCache.listObjects(file).some((part) => part.some(({ key }) => isScaler(key))))
    .flatMap((file) =>
      documentCache.findManifests(file, isScaler).map(({ value }) => toScaler(value, file.target.namespace)),
    );
}

export function toScaler(object: Value, defaultNamespace?: string): Scaler {
  const kind = stringAt(object, "kind") ?? "";
  return {
    name: `${kind} ${stringAt(object, "metadata", "name")}`,
    mayScaleToZero: zeroTestsByKind.get(kind)?.(valueAt(object, "spec")) === true,
    workload: {
      kind: stringAt(object, "spec", "scaleTargetRef", "kind") ?? "Deployment",
      name: stringAt(object, "spec", "scaleTargetRef", "name") ?? "",
      namespace: stringAt(object, "metadata", "namespace") || defaultNamespace,
    },
  };
}

export function findScalerNames(
  scalers: readonly Scaler[],
  file: OpenFile,
  key: ObjectKey,
): Pick<Snapshot, "scalerName" | "zeroScalerName"> {
  const namespace = key.namespace ?? file.target.namespace;
  const ownScalers = scalers.filter(
    // A variable that could not be filled in may stand for any kind.
    ({ workload }) =>
      (workload.kind === key.kind || containsVariable(workload.kind)) &&
      workload.name === key.name &&
      workload.namespace === namespace,
  );
  return {
    scalerName: ownScalers[0]?.name,
    zeroScalerName: ownScalers.find(({ mayScaleToZero }) => mayScaleToZero)?.name,
  };
}
