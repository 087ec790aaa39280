/**
 * Finds the autoscalers among the checked files that may scale a workload to zero. That write leaves `replicas` without
 * an owner, so only the autoscaler's own object shows who made it.
 */

import { stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ObjectKey } from "../../../shared/manifest/model.ts";
import { listReferences } from "../../../shared/ownership/refusals/references.ts";
import type { DocumentCache } from "../openFiles/documentCache.ts";
import type { OpenFile } from "../openFiles/openFile.ts";

export interface ZeroScaler {
  /** Such as "ScaledObject worker". */
  readonly name: string;
  readonly workload: Pick<ObjectKey, "kind" | "namespace" | "name">;
}

function isScaler({ kind }: ObjectKey): boolean {
  return kind === "ScaledObject" || kind === "HorizontalPodAutoscaler";
}

export function listZeroScalers(files: readonly OpenFile[], documentCache: DocumentCache): readonly ZeroScaler[] {
  return files
    .filter((file) => documentCache.listObjects(file).some((part) => part.some(({ key }) => isScaler(key))))
    .flatMap((file) =>
      documentCache
        .findManifests(file, isScaler)
        .filter(({ value }) => mayScaleToZero(value))
        .flatMap(({ key, value }) =>
          listReferences(value).map(({ kind, name }) => ({
            name: `${key.kind} ${key.name}`,
            workload: { kind, name, namespace: key.namespace ?? file.target.namespace },
          })),
        ),
    );
}

/** A HorizontalPodAutoscaler's minimum defaults to 1, and a ScaledObject's to 0. */
function mayScaleToZero(scaler: Value): boolean {
  const spec = valueAt(scaler, "spec");
  if (stringAt(scaler, "kind") !== "ScaledObject") return valueAt(spec, "minReplicas") === 0;
  return (valueAt(spec, "minReplicaCount") ?? 0) === 0 || valueAt(spec, "idleReplicaCount") === 0;
}

export function findZeroScalerName(scalers: readonly ZeroScaler[], file: OpenFile, key: ObjectKey): string | undefined {
  const namespace = key.namespace ?? file.target.namespace;
  return scalers.find(
    ({ workload }) => workload.kind === key.kind && workload.name === key.name && workload.namespace === namespace,
  )?.name;
}
