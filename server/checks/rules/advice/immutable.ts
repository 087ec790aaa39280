/**
 * Advises on a change to an immutable field, by kind and tool. Invariant: deleting is never advised where it can lose
 * data.
 */

import { isMap, valueAt } from "../../../../shared/fieldpath/value.ts";
import { deletesClaims } from "../../../../shared/ownership/consequences/data/judgeDeletion.ts";
import {
  type Advice,
  type AdviceText,
  composeAdvice,
  type FindingStatement,
  warn,
} from "../../../../shared/ownership/model/finding.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isHelmManager } from "../../../../shared/ownership/owners/managers.ts";
import {
  findImmutableFieldChanges,
  type ImmutableFieldChange,
} from "../../../../shared/ownership/refusals/validation/immutable.ts";
import { findBundledKind } from "../../../../shared/schema/bundled.ts";
import { memoize } from "../../../../shared/util/collections.ts";
import { planDisowning } from "../retirement/disownFields.ts";
import { findAbandonedClaims, readReplicas } from "./dataLoss.ts";
import { buildKubectlPipeline } from "./tool.ts";

export function adviseOnImmutableChange(
  snapshot: Snapshot,
  change: ImmutableFieldChange,
): Advice & Pick<FindingStatement, "dataLoss"> {
  const { apiVersion, kind, value } = snapshot.object;
  const deletionRisk =
    findBundledKind(apiVersion, kind) === undefined ? "may delete what it manages" : deletionRisksByKind.get(kind);
  // The advice says to add the new object "beside" the old one, because after a rename a deployer that prunes would
  // delete the old one.
  if (deletionRisk !== undefined) {
    const alternative = `add a new ${kind} beside it: deleting or renaming this one ${deletionRisk}`;
    const command = planKeepingDroppedFields(snapshot);
    if (command === undefined) return warn(`Keep the live value, or ${alternative}`);
    return {
      ...composeAdvice(
        "The apply unsets it because its field manager owns it. To keep the live value, give up that ownership",
        warn(`Otherwise ${alternative}`),
      ),
      command,
    };
  }
  const abandonedClaims = findAbandonedClaims(getUpToDateLiveObject(snapshot.live), value);
  if (abandonedClaims !== undefined)
    return {
      ...composeAdvice(warn(`Data loss: ${abandonedClaims.consequence} if you recreate it`), abandonedClaims.advice),
      dataLoss: true,
    };
  if (workloadKinds.includes(kind)) return adviseOnWorkloadRecreation(snapshot, change);
  const recreateAdvice = snapshot.policy?.advice?.recreate;
  if (recreateAdvice !== undefined) return { advice: recreateAdvice };
  return {
    advice: `To ${recreationGoalsByKind.get(kind) ?? "recreate the object"}, delete it and ${describeNextApply(snapshot)}`,
    command: buildKubectlPipeline(
      snapshot,
      "delete the live object",
      { kind: "delete", orphans: false },
      (resource) => [["delete", resource]],
    ),
  };
}

/** The command for an apply whose only immutable changes are fields that it drops. Their findings share it. */
const planKeepingDroppedFields = memoize((snapshot: Snapshot) => {
  const changes = findImmutableFieldChanges(snapshot);
  if (changes.some(({ sent }) => sent !== undefined)) return undefined;
  const paths = changes.map(({ path }) => path);
  return planDisowning(snapshot, paths, (after) => findImmutableFieldChanges(after).length === 0);
});

const deletionRisksByKind: ReadonlyMap<string, string> = new Map([
  ["PersistentVolumeClaim", "may delete its data"],
  ["PersistentVolume", "may delete its data"],
  ["Secret", "loses the keys that the file does not have"],
  ["CustomResourceDefinition", "deletes all objects of its kind"],
]);

const recreationGoalsByKind: ReadonlyMap<string, string> = new Map([
  ["Job", "recreate the Job and run it again"],
  ["Pod", "recreate the Pod, which empties its temporary volumes"],
  ["ConfigMap", "recreate it with only the keys in the file"],
  ["Service", "recreate the Service, which changes its addresses"],
  ["StorageClass", "recreate the class (existing volumes stay as they are)"],
  ["RoleBinding", "recreate the binding, which briefly revokes its permissions"],
  ["ClusterRoleBinding", "recreate the binding, which briefly revokes its permissions"],
]);

const workloadKinds = ["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"];

function adviseOnWorkloadRecreation(snapshot: Snapshot, change: ImmutableFieldChange): Advice {
  const label = findNewSelectorLabel(snapshot, change);
  if (label !== undefined && mayComeFromCommonLabels(snapshot, label))
    return {
      advice: `If commonLabels adds ${label}, use labels without includeSelectors instead. commonLabels also changes the selectors of Services, which then match no pod`,
    };
  const manifest = snapshot.object.value;
  const liveObject = getUpToDateLiveObject(snapshot.live);
  // A recreated workload starts with the file's replica count, even if another manager scaled the old one.
  const liveReplicas = readReplicas(liveObject) ?? 0;
  const newReplicas = readReplicas(manifest) ?? liveReplicas;
  if (newReplicas < liveReplicas && deletesClaims(manifest, "whenScaled"))
    return warn(
      `Keep the live value, or set replicas: ${liveReplicas} before you recreate it: with fewer, whenScaled deletes PVCs`,
    );
  // A deployer recreates an object without `--cascade=orphan`, so with `whenDeleted: Delete` its option would delete
  // the claims.
  const recreateAdvice = deletesClaims(liveObject, "whenDeleted") ? undefined : snapshot.policy?.advice?.recreate;
  const sentences: (string | AdviceText)[] = [
    `To recreate it and keep the pods running, delete it with --cascade=orphan and ${describeNextApply(snapshot)}`,
  ];
  if (newReplicas < liveReplicas) sentences.push(warn(`That cuts replicas from ${liveReplicas} to ${newReplicas}`));
  if (change.immutablePath === ".spec.volumeClaimTemplates") sentences.push("Existing PVCs don't change");
  if (label !== undefined) {
    const dependents = snapshot.object.kind === "Deployment" ? "ReplicaSets" : "pods";
    sentences.push(`Then delete any old ${dependents} that the new selector misses`);
  }
  if (recreateAdvice !== undefined) sentences.push(`${recreateAdvice} (this stops the pods)`);
  return {
    ...composeAdvice(...sentences),
    command: buildKubectlPipeline(
      snapshot,
      "delete it and keep its pods",
      { kind: "delete", orphans: true },
      (resource) => [["delete", resource, "--cascade=orphan"]],
    ),
  };
}

function describeNextApply({ policy }: Snapshot): string {
  return policy === undefined ? "apply again" : `let ${policy.tool} apply it again`;
}

/** The first label that this change adds to the selector or gives another value. */
export function findNewSelectorLabel(
  { object, live }: Snapshot,
  { immutablePath }: ImmutableFieldChange,
): string | undefined {
  const manifestLabels = valueAt(object.value, "spec", "selector", "matchLabels");
  const liveLabels = valueAt(getUpToDateLiveObject(live), "spec", "selector", "matchLabels");
  if (immutablePath !== ".spec.selector" || !isMap(manifestLabels)) return undefined;
  return [...manifestLabels].find(([key, value]) => valueAt(liveLabels, key) !== value)?.[0];
}

/**
 * Whether the new selector label may come from kustomize's `commonLabels`, which adds a label to both the object and
 * its selector.
 */
function mayComeFromCommonLabels({ object, live, rendered, applier }: Snapshot, label: string): boolean {
  if (rendered === undefined || (applier.decided && isHelmManager(applier.manager))) return false;
  const isNewInSelector = valueAt(getUpToDateLiveObject(live), "spec", "selector", "matchLabels", label) === undefined;
  return isNewInSelector && valueAt(object.value, "metadata", "labels", label) !== undefined;
}
