/**
 * Finds the ResourceQuotas and LimitRanges that a claim or a Service cannot meet even in an empty namespace.
 * Counterparts in Go: the quota's evaluators of these two kinds, and the LimitRanger admission plugin.
 */

import { listAt, stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import { hasPlaceholderAtOrBelow } from "../../../manifest/placeholders.ts";
import { memoize } from "../../../util/collections.ts";
import {
  getPodField,
  getPolicyName,
  isChargedToQuota,
  type PodField,
  type PodViolation,
  selectPodFields,
} from "../../model/admission.ts";
import { getUpToDateLiveObject, isSimulated, type Snapshot } from "../../model/snapshot.ts";
import { predictObjectAfterApply } from "../../prediction/predict.ts";
import { formatAmount, readAmount } from "./podResources.ts";

/** What an object takes of one resource of a quota, in thousandths. */
interface Charge {
  readonly resource: string;
  readonly amount: number;
  readonly field: PodField;
  /** The edit that avoids the charge. */
  readonly advice: string;
}

/** Where to read a quota's limits. Admission enforces `status`, which the quota controller copies from `spec`. */
type QuotaSection = "spec" | "status";

const storageResource = "requests.storage";
const oneObject = 1000;

function listClaimCharges(claim: PodField): readonly Charge[] {
  const size = getPodField(claim, "spec", "resources", "requests", "storage");
  const className =
    stringAt(claim.value, "metadata", "annotations", "volume.beta.kubernetes.io/storage-class") ??
    stringAt(claim.value, "spec", "storageClassName");
  const storage = {
    resource: storageResource,
    amount: readAmount(size.value) ?? 0,
    field: size,
    advice: "Request less",
  };
  const count = { resource: "persistentvolumeclaims", amount: oneObject, field: size, advice: "Use another namespace" };
  const charges = [storage, count, { ...count, resource: "count/persistentvolumeclaims" }];
  if (className) {
    const prefix = `${className}.storageclass.storage.k8s.io/`;
    charges.push(
      { ...storage, resource: prefix + storage.resource },
      { ...count, resource: prefix + count.resource, advice: "Use another StorageClass" },
    );
  }
  return charges;
}

function listServiceCharges(service: PodField): readonly Charge[] {
  const field = getPodField(service, "spec", "type");
  if (field.value !== "LoadBalancer" && field.value !== "NodePort") return [];
  const allocatesPorts =
    field.value === "NodePort" || valueAt(service.value, "spec", "allocateLoadBalancerNodePorts") !== false;
  const nodePorts = listAt(service.value, "spec", "ports").filter(
    (port) => allocatesPorts || valueAt(port, "nodePort"),
  );
  const advice = "Use another type";
  return [
    { resource: "services.loadbalancers", amount: field.value === "LoadBalancer" ? oneObject : 0, field, advice },
    { resource: "services.nodeports", amount: nodePorts.length * oneObject, field, advice },
  ];
}

/**
 * Lists the charges that an apply raises. Quota admission checks only increases. Without a cluster connection, every
 * object counts as new.
 */
export const listRaisedCharges: (snapshot: Snapshot) => readonly Charge[] = memoize((snapshot) => {
  const { object, live, kind } = snapshot;
  if (!isChargedToQuota(object) || kind.schemaSource === "deduced") return [];
  const liveObject = getUpToDateLiveObject(live);
  const isNew = live.state === "absent" || live.state === "off";
  const listCharges = (value: Value | undefined): readonly Charge[] =>
    value === undefined
      ? []
      : (object.kind === "Service" ? listServiceCharges : listClaimCharges)({ path: [], value, type: kind.type });
  const formerAmounts = new Map(listCharges(liveObject).map(({ resource, amount }) => [resource, amount]));
  return listCharges(isNew ? object.value : liveObject && predictObjectAfterApply(snapshot)).filter(
    ({ resource, amount, field }) =>
      amount > (formerAmounts.get(resource) ?? 0) && !hasPlaceholderAtOrBelow(object, field.path, kind.type),
  );
});

/**
 * Lists the quotas and LimitRanges that refuse the object. `isCertain` is set if the policy is already enforced; a
 * policy from the same commit may be applied only after the object.
 */
export function findQuotaRefusals(snapshot: Snapshot): readonly (PodViolation & { readonly isCertain: boolean })[] {
  const { podPolicies: policies, live, applier } = snapshot;
  if (policies === undefined) return [];
  const charges = listRaisedCharges(snapshot);
  const listViolations = (policy: Value, section: QuotaSection): readonly PodViolation[] => [
    ...checkQuota(policy, section, charges, 1),
    ...checkLimitRange(policy, charges),
  ];
  const enforcedPolicies = policies.before.filter(
    (policy) => listViolations(policy, isSimulated(live) ? "spec" : "status").length > 0,
  );
  const enforcedNames = new Set(live.state === "off" || !applier.decided ? [] : enforcedPolicies.map(getPolicyName));
  return policies.after
    .flatMap((policy) => listViolations(policy, "spec"))
    .map((violation) => ({ ...violation, isCertain: enforcedNames.has(getPolicyName(violation.policy)) }))
    .sort((a, b) => Number(b.isCertain) - Number(a.isCertain));
}

/** Lists what stops a StatefulSet's controller from creating the claims of its pods. */
export function findClaimTemplateViolations(
  workload: PodField,
  policies: readonly Value[],
  replicas: number,
): readonly PodViolation[] {
  const charges = selectPodFields(workload, "spec.volumeClaimTemplates").flatMap(listClaimCharges);
  return policies.flatMap((policy) => [
    ...checkQuota(policy, "spec", charges, replicas),
    ...checkLimitRange(policy, charges),
  ]);
}

function checkQuota(
  policy: Value,
  section: QuotaSection,
  charges: readonly Charge[],
  replicas: number,
): readonly PodViolation[] {
  // Skip scoped quotas. A scope selects either pods, or claims by their VolumeAttributesClass, which may be set later.
  const hasScope =
    listAt(policy, "spec", "scopes").length + listAt(policy, "spec", "scopeSelector", "matchExpressions").length > 0;
  if (stringAt(policy, "kind") !== "ResourceQuota" || hasScope) return [];
  const totals = new Map<string, Charge>();
  for (const charge of charges)
    totals.set(charge.resource, { ...charge, amount: charge.amount + (totals.get(charge.resource)?.amount ?? 0) });
  return [...totals.values()].flatMap(({ resource, amount, field, advice }) => {
    const hard = readAmount(valueAt(policy, section, "hard", resource));
    if (hard === undefined || !(amount * replicas > hard)) return [];
    const need = `${replicas > 1 ? "each pod" : "this alone"} needs ${formatAmount(amount, resource)}`;
    const reason = `${getPolicyName(policy)} allows ${formatAmount(hard, resource)} of ${resource} in all, and ${need}`;
    const admittedCount = Math.floor(hard / amount);
    return {
      path: field.path,
      policy,
      reason,
      advice: `${advice}, or raise the quota`,
      ...(admittedCount > 0 && { admittedCount }),
    };
  });
}

function checkLimitRange(policy: Value, charges: readonly Charge[]): readonly PodViolation[] {
  const limits = listAt(policy, "spec", "limits").filter(
    (limit) => stringAt(limit, "type") === "PersistentVolumeClaim",
  );
  const sizes = charges.filter(({ resource, amount }) => resource === storageResource && amount > 0);
  return limits.flatMap((limit) =>
    sizes.flatMap(({ amount, field }) => {
      const min = readAmount(valueAt(limit, "min", "storage")) ?? 0;
      const max = readAmount(valueAt(limit, "max", "storage")) ?? Number.POSITIVE_INFINITY;
      if (!(amount < min || amount > max)) return [];
      const bound =
        amount < min ? `at least ${formatAmount(min, "storage")}` : `at most ${formatAmount(max, "storage")}`;
      const reason = `${getPolicyName(policy)} requires a PVC of ${bound}, and this one has ${formatAmount(amount, "storage")}`;
      return { path: field.path, policy, reason, advice: `Request ${bound}, or change the LimitRange` };
    }),
  );
}
