import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { valueAt } from "../../../../shared/fieldpath/value.ts";
import { readObjectKey } from "../../../../shared/manifest/objectKey.ts";
import { listSwitchedOffK3sStorage, runsK3sChart } from "../../../../shared/ownership/consequences/data/k3sCharts.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import type { Prediction } from "../../../../shared/ownership/prediction/predict.ts";
import type { RuleFinding } from "../rule.ts";

/** Reports the storage that the values of a k3s `HelmChart` switch off. They cannot prove a loss. */
export function describeK3sStorageLoss(
  { object, live: answer }: Snapshot,
  { result }: Prediction,
): RuleFinding | undefined {
  const live = getUpToDateLiveObject(answer);
  const isCompared = live !== undefined || answer.state === "absent";
  if (!isCompared || result === undefined || !runsK3sChart(live, result.object)) return undefined;
  const [storage] = listSwitchedOffK3sStorage(live, result.object);
  if (storage === undefined) return undefined;
  const valuesKey = ["valuesContent", "values", "set"].find((key) => valueAt(object.value, "spec", key) !== undefined);
  return {
    path: valuesKey === undefined ? fieldPath("metadata", "name") : fieldPath("spec", valuesKey),
    verdict: "mayLoseData",
    dataLoss: true,
    lostObjects: [readObjectKey(object.value)],
    detail: `delete the PVCs of release ${object.name}: its values switch off the storage in ${storage.keys.join(".")}, and its chart is not rendered`,
    advice: "Back up the data first. To see what is deleted, check the chart itself with --helm",
  };
}
