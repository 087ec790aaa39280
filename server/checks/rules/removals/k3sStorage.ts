import { type FieldPath, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import { listSwitchedOffK3sStorage, runsK3sChart } from "../../../../shared/ownership/consequences/data/k3sCharts.ts";
import { createPossibleLoss, type DeletionRow } from "../../../../shared/ownership/model/deletion.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import type { Prediction } from "../../../../shared/ownership/prediction/predict.ts";

/** Gives a row to the storage that the values of a k3s `HelmChart` switch off. They cannot prove a loss. */
export function findK3sStorageRow({ object, live: answer }: Snapshot, { result }: Prediction): DeletionRow | undefined {
  const live = getUpToDateLiveObject(answer);
  const isCompared = live !== undefined || answer.state === "absent";
  if (!isCompared || result === undefined || !runsK3sChart(live, result.object)) return undefined;
  const [storage] = listSwitchedOffK3sStorage(live, result.object);
  if (storage === undefined) return undefined;
  return createPossibleLoss(readObjectKey(object.value), {
    subject: `the PVCs of release ${object.name}`,
    cause: `its values switch off the storage in ${storage.keys.join(".")}, and its chart is not rendered`,
    advice: "Back up the data first. To see what is deleted, check the chart itself with --helm",
  });
}

export function locateK3sValues(chart: Value): FieldPath {
  const valuesKey = ["valuesContent", "values", "set"].find((key) => valueAt(chart, "spec", key) !== undefined);
  return valuesKey === undefined ? fieldPath("metadata", "name") : fieldPath("spec", valuesKey);
}
