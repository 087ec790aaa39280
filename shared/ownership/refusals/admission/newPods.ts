/** Decides which pods an apply starts, and which of their violations are worth reporting. */

import { equalValues } from "../../../fieldpath/compare.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { listAt, stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../manifest/placeholders.ts";
import { memoize } from "../../../util/collections.ts";
import {
  findTemplateKeys,
  getPodField,
  getPolicyName,
  type PodField,
  type PodPolicies,
  type PodViolation,
} from "../../model/admission.ts";
import { withDefaults } from "../../model/defaults.ts";
import { getUpToDateLiveObject, isSimulated, type Snapshot } from "../../model/snapshot.ts";
import { predict } from "../../prediction/predict.ts";
import { getDecisiveSnapshot } from "../decisiveWrite.ts";

/**
 * Lists the ways in which a pod template violates `policies.after`, the policies in force once the change is applied.
 */
export type PodJudge = (
  template: PodField,
  policies: PodPolicies,
  replicas: number,
  workload: PodField,
) => readonly PodViolation[];

/**
 * Returns the workload as the apply leaves it, if it has a new pod template or more replicas. Without a cluster
 * connection, every workload counts as new.
 */
export const findWorkloadWithNewPods: (snapshot: Snapshot) => Value | undefined = memoize((ownSnapshot) => {
  const snapshot = getDecisiveSnapshot(ownSnapshot);
  const { object, live, kind } = snapshot;
  const keys = findTemplateKeys(object);
  if (keys === undefined || kind.schemaSource === "deduced") return undefined;
  const { verdict, result } = predict(snapshot);
  if (live.state === "absent" || live.state === "off")
    return verdict === "refused" || countPods(object.value) === 0 ? undefined : object.value;
  const liveObject = getUpToDateLiveObject(live);
  if (liveObject === undefined || result === undefined || verdict === "unchanged" || object.kind === "Pod")
    return undefined;
  const workload = withDefaults(snapshot, [], result.object, liveObject).value;
  const isSameTemplate = equalValues(valueAt(workload, ...keys) ?? null, valueAt(liveObject, ...keys) ?? null);
  return countPods(workload) > (isSameTemplate ? countPods(liveObject) : 0) ? workload : undefined;
});

function countPods(workload: Value): number {
  const replicas = valueAt(workload, "spec", "replicas");
  return valueAt(workload, "spec", "suspend") === true ? 0 : typeof replicas === "number" ? replicas : 1;
}

/**
 * Lists the policy violations of the pods that an apply starts.
 *
 * Exemptions and mutating webhooks cannot be seen from here. But if the live workload already runs although it violates
 * a policy, one of them is probably in effect. Violations that the live workload also has are then left out, and new
 * violations of that policy are marked as doubtful.
 */
export function findPodViolations(
  snapshot: Snapshot,
  judge: PodJudge,
): readonly (PodViolation & { readonly isDoubtful: boolean })[] {
  const { podPolicies: policies, object, kind, live } = snapshot;
  const workload = policies && findWorkloadWithNewPods(snapshot);
  if (policies === undefined || workload === undefined) return [];
  const judgeWorkload = (value: Value, after: readonly Value[]): readonly PodViolation[] => {
    const root = { path: [], value, type: kind.type };
    return judge(
      getPodField(root, ...(findTemplateKeys(object) ?? [])),
      { ...policies, after },
      countPods(value),
      root,
    );
  };
  const violations = judgeWorkload(workload, policies.after).filter(
    ({ path }) => !hasPlaceholderAtOrBelow(object, path, kind.type),
  );
  const liveObject = getUpToDateLiveObject(live);
  const tolerated =
    liveObject === undefined || violations.length === 0 || failsToCreatePods(liveObject)
      ? []
      : judgeWorkload(
          liveObject,
          policies.before.filter((policy) => isSimulated(live) || findLastWrite(policy) < findLastWrite(liveObject)),
        );
  const identify = ({ path, reason }: PodViolation): string => `${printPath(path)} ${reason}`;
  const toleratedIds = new Set(tolerated.map(identify));
  const lenientPolicies = new Set(tolerated.map(({ policy }) => getPolicyName(policy)));
  return violations
    .filter((violation) => !toleratedIds.has(identify(violation)))
    .map((violation) => ({ ...violation, isDoubtful: lenientPolicies.has(getPolicyName(violation.policy)) }));
}

/** Whether the status shows that a controller has seen the workload, and has no pod of its current template. */
function failsToCreatePods(workload: Value): boolean {
  const status = valueAt(workload, "status");
  const hasPods =
    valueAt(status, "updatedReplicas") ||
    valueAt(status, "updatedNumberScheduled") ||
    valueAt(status, "fullyLabeledReplicas");
  return countPods(workload) === 0 || (valueAt(status, "observedGeneration") !== undefined && !hasPods);
}

/**
 * Returns the RFC 3339 time of the object's last write, excluding status writes. Running pods suggest an exemption from
 * a policy only if they started after the policy's last write.
 */
function findLastWrite(object: Value): string {
  const times: string[] = [];
  for (const entry of listAt(object, "metadata", "managedFields")) {
    const time = stringAt(entry, "time");
    if (time !== undefined && valueAt(entry, "subresource") !== "status") times.push(time);
  }
  return times.sort().at(-1) ?? stringAt(object, "metadata", "creationTimestamp") ?? "";
}
