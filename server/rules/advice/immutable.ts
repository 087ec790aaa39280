/** Advises on a change to an immutable field, by kind and tool. Invariant: deleting is never advised where it can lose data. */
import { isMap, valueAt } from "../../../shared/fieldpath/value.ts";
import type { ImmutableFieldChange } from "../../../shared/ownership/immutable.ts";
import { getUpToDateLiveObject, type Snapshot } from "../../../shared/ownership/snapshot.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { formatKubectlPipeline } from "./tool.ts";

export function adviseOnImmutableChange(snapshot: Snapshot, change: ImmutableFieldChange): string {
  const { apiVersion, kind } = snapshot.object;
  const deletionRisk = findBundledKind(apiVersion, kind) === undefined ? "may delete what it manages" : deletionRisksByKind.get(kind);
  if (deletionRisk !== undefined)
    return `Keep the live value, or create a new ${kind} under another name: deleting this one ${deletionRisk}`;
  if (workloadKinds.includes(kind)) return adviseOnWorkloadRecreation(snapshot, change);
  const recreationGoal = recreationGoalsByKind.get(kind) ?? "recreate the object";
  return snapshot.policy?.advice?.recreate ?? `To ${recreationGoal}, ${describeDeleteAndReapply(snapshot, [])}`;
}

const deletionRisksByKind: ReadonlyMap<string, string> = new Map([
  ["PersistentVolumeClaim", "may delete its data"],
  ["PersistentVolume", "may delete its data"],
  ["Secret", "loses the keys that the file does not have"],
  ["CustomResourceDefinition", "deletes all objects of its kind"],
]);

const recreationGoalsByKind: ReadonlyMap<string, string> = new Map([
  ["Job", "recreate the Job and run it again"],
  ["Service", "recreate the Service, which changes its addresses"],
  ["StorageClass", "recreate the class (existing volumes stay as they are)"],
  ["RoleBinding", "recreate the binding, which briefly revokes its permissions"],
  ["ClusterRoleBinding", "recreate the binding, which briefly revokes its permissions"],
]);

const workloadKinds = ["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"];

function adviseOnWorkloadRecreation(snapshot: Snapshot, change: ImmutableFieldChange): string {
  const label = findNewSelectorLabel(snapshot, change);
  if (label !== undefined && mayComeFromCommonLabels(snapshot, label))
    return `If commonLabels adds ${label}, use labels without includeSelectors instead. commonLabels also changes the selectors of Services, which then match no pod`;
  const recreateAdvice = snapshot.policy?.advice?.recreate;
  return [
    `To recreate it and keep the pods running, ${describeDeleteAndReapply(snapshot, ["--cascade=orphan"])}`,
    ...(change.immutablePath === ".spec.volumeClaimTemplates" ? ["Existing claims don't change"] : []),
    ...(label === undefined
      ? []
      : [`Then delete any old ${snapshot.object.kind === "Deployment" ? "ReplicaSets" : "pods"} that the new selector misses`]),
    ...(recreateAdvice === undefined ? [] : [`${recreateAdvice} (this stops the pods)`]),
  ].join(". ");
}

function describeDeleteAndReapply(snapshot: Snapshot, flags: readonly string[]): string {
  const command = formatKubectlPipeline(snapshot, (resource) => [["delete", resource, ...flags]]);
  return `run ${command ?? ["kubectl delete", ...flags].join(" ")} and ${snapshot.policy === undefined ? "apply again" : `let ${snapshot.policy.tool} apply it again`}`;
}

/** The first label that this change adds to the selector or gives another value. */
export function findNewSelectorLabel({ object, live }: Snapshot, { immutablePath }: ImmutableFieldChange): string | undefined {
  const [manifestLabels, liveLabels] = [object.value, getUpToDateLiveObject(live)].map((value) =>
    valueAt(value, "spec", "selector", "matchLabels"),
  );
  if (immutablePath !== ".spec.selector" || !isMap(manifestLabels)) return undefined;
  return [...manifestLabels].find(([key, value]) => valueAt(liveLabels, key) !== value)?.[0];
}

/** Whether the new selector label may come from kustomize's `commonLabels`, which adds a label to both the object and its selector. */
function mayComeFromCommonLabels({ object, live, rendered, applier }: Snapshot, label: string): boolean {
  if (rendered === undefined || (applier.decided && applier.manager.startsWith("helm"))) return false;
  const isNewInSelector = valueAt(getUpToDateLiveObject(live), "spec", "selector", "matchLabels", label) === undefined;
  return isNewInSelector && valueAt(object.value, "metadata", "labels", label) !== undefined;
}
