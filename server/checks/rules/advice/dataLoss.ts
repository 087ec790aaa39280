/** Tells which deletions and recreations destroy stored data, so that findings say so and no advice leads there. */
import { listAt, stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { getManagerDisplayName } from "../../../../shared/ownership/managers.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { formatList } from "../../../../shared/ownership/words.ts";
import { listFilledSecretKeys } from "./secrets.ts";

/** Describes the data that goes with a deleted object, as a suffix of its name; undefined if none does. */
export function describeDataLostByDeletion(live: Value | undefined): string | undefined {
  switch (stringAt(live, "kind")) {
    case "PersistentVolumeClaim":
      return " (its data may go too)";
    case "PersistentVolume":
      return stringAt(live, "spec", "persistentVolumeReclaimPolicy") === "Delete" ? " with its storage" : undefined;
    case "StatefulSet":
      return deletesClaims(live, "whenDeleted") ? " with its claims" : undefined;
    case "Secret": {
      const keys = listFilledSecretKeys(live);
      const writers = new Set(keys.flatMap(({ owners }) => owners.map((owner) => getManagerDisplayName(owner, { aliases: {} }))));
      return keys.length === 0 ? undefined : ` (${formatList([...writers])} wrote ${formatList(keys.map(({ key }) => key))} into it)`;
    }
    case "Namespace":
      return " with all that is in it";
    case "CustomResourceDefinition":
      return " with all objects of its kind";
    default:
      return undefined;
  }
}

export function deletesClaims(statefulSet: Value | undefined, occasion: "whenDeleted" | "whenScaled"): boolean {
  return (
    stringAt(statefulSet, "spec", "persistentVolumeClaimRetentionPolicy", occasion) === "Delete" &&
    listClaimTemplateNames(statefulSet).length > 0
  );
}

export function listClaimTemplateNames(statefulSet: Value | undefined): readonly string[] {
  if (stringAt(statefulSet, "kind") !== "StatefulSet") return [];
  return listAt(statefulSet, "spec", "volumeClaimTemplates").flatMap((template) => stringAt(template, "metadata", "name") ?? []);
}

/** The claims that a StatefulSet's pods stop mounting. */
export interface AbandonedClaims {
  /** "the pods will start on new, empty claims journal-queue-N" */
  readonly consequence: string;
  readonly advice: string;
}

/** Finds the claims that a StatefulSet leaves behind if it takes the place of `former`. A claim is named TEMPLATE-STATEFULSET-N. */
export function findAbandonedClaims(former: Value | undefined, manifest: Value): AbandonedClaims | undefined {
  const [oldClaims, newClaims] = [listClaimNames(former), listClaimNames(manifest)];
  const [abandoned, created] = [
    oldClaims.filter((name) => !newClaims.includes(name)),
    newClaims.filter((name) => !oldClaims.includes(name)),
  ];
  if (abandoned.length === 0) return undefined;
  return created.length === 0
    ? {
        consequence: `the pods will start without the claims ${formatList(abandoned)}`,
        advice: "Keep the template, or copy the data first",
      }
    : {
        consequence: `the pods will start on new, empty claims ${formatList(created)}`,
        advice: `Keep the old name, or first move the volumes of ${formatList(abandoned)} to the new claims`,
      };
}

function listClaimNames(statefulSet: Value | undefined): readonly string[] {
  return listClaimTemplateNames(statefulSet).map((name) => `${name}-${stringAt(statefulSet, "metadata", "name")}-N`);
}

/** Describes the data that is lost if a deployer deletes the object and creates it again, as a suffix of "the object". */
export function describeDataLostByRecreation({ live, object }: Snapshot): string | undefined {
  const liveObject = getUpToDateLiveObject(live);
  const abandonedClaims = findAbandonedClaims(liveObject, object.value);
  return describeDataLostByDeletion(liveObject) ?? (abandonedClaims && ` (${abandonedClaims.consequence})`);
}

export function readReplicas(workload: Value | undefined): number | undefined {
  const replicas = valueAt(workload, "spec", "replicas") ?? 1;
  return typeof replicas === "number" ? replicas : undefined;
}
