/** Types and helpers for pod admission: the policies of a namespace, and a pod's violations of them. */
import { type FieldPath, field } from "../../fieldpath/pathElement.ts";
import { isList, stringAt, type Value, valueAt } from "../../fieldpath/value.ts";
import type { SchemaType } from "../../schema/model.ts";
import { getFieldType } from "../../schema/resolve.ts";
import { listValueChildren } from "../../typed/atPath.ts";

/** The Namespace, ResourceQuotas and LimitRanges of one namespace. */
export interface PodPolicies {
  readonly namespace: string;
  readonly before: readonly Value[];
  /** The policy objects after the commit has been applied. */
  readonly after: readonly Value[];
  /**
   * Whether all LimitRanges of the namespace are known. If not, an unknown LimitRange may fill in defaults for a pod's
   * resources.
   */
  readonly knowsLimitRanges: boolean;
  /** The API server's minor version, if it was read. */
  readonly serverMinor?: number | undefined;
}

/** A Namespace, ResourceQuota or LimitRange that the commit applies, or deletes if it has no `value`. */
export interface PodPolicyChange {
  readonly kind: string;
  readonly name: string;
  /** For a Namespace, its own name. */
  readonly namespace: string | undefined;
  readonly value: Value | undefined;
}

/** One reason why a pod is refused. */
export interface PodViolation {
  readonly path: FieldPath;
  readonly policy: Value;
  /** A clause that names the policy: "ResourceQuota compute requires limits.cpu". */
  readonly reason: string;
  readonly advice: string;
  /** Set if the quota has room for some of the replicas. */
  readonly admittedCount?: number;
}

/** A field of a pod template, which may be absent. */
export interface PodField {
  readonly path: FieldPath;
  readonly value: Value | undefined;
  readonly type: SchemaType | undefined;
}

const templateKeysByKind: ReadonlyMap<string, readonly string[]> = new Map<string, readonly string[]>([
  ...["apps/v1 Deployment", "apps/v1 StatefulSet", "apps/v1 DaemonSet", "apps/v1 ReplicaSet", "batch/v1 Job"].map(
    (kindId) => [kindId, ["spec", "template"]] as const,
  ),
  ["v1 ReplicationController", ["spec", "template"]],
  ["batch/v1 CronJob", ["spec", "jobTemplate", "spec", "template"]],
  ["v1 Pod", []],
]);

type KindName = { readonly apiVersion: string; readonly kind: string };

/** The keys that lead to a kind's pod template; undefined if it has none. */
export function findTemplateKeys({ apiVersion, kind }: KindName): readonly string[] | undefined {
  return templateKeysByKind.get(`${apiVersion} ${kind}`);
}

/** Whether a quota or LimitRange may refuse the object itself. */
export function isChargedToQuota({ apiVersion, kind }: KindName): boolean {
  return apiVersion === "v1" && (kind === "PersistentVolumeClaim" || kind === "Service");
}

export function isPodPolicy({ apiVersion, kind }: KindName): boolean {
  return apiVersion === "v1" && (kind === "Namespace" || kind === "ResourceQuota" || kind === "LimitRange");
}

/** Creates the change record for a policy object. `defaultNamespace` is used if the object has no namespace. */
export function toPodPolicyChange(
  { kind, name, namespace }: Omit<PodPolicyChange, "value">,
  defaultNamespace: string | undefined,
  value: Value | undefined,
): PodPolicyChange {
  return { kind, name, namespace: kind === "Namespace" ? name : (namespace ?? defaultNamespace), value };
}

export function getPolicyName(policy: Value): string {
  return `${stringAt(policy, "kind")} ${stringAt(policy, "metadata", "name")}`;
}

export function getPodField(parent: PodField, ...keys: readonly string[]): PodField {
  return keys.reduce<PodField>(
    ({ path, value, type }, key) => ({
      path: [...path, field(key)],
      value: valueAt(value, key),
      type: type && getFieldType(type, key),
    }),
    parent,
  );
}

/**
 * Lists the fields that are set at a selector such as "ports.hostPort". Each list along the selector is expanded to its
 * items.
 */
export function selectPodFields(parent: PodField, selector: string): readonly PodField[] {
  const expand = (one: PodField): readonly PodField[] =>
    isList(one.value)
      ? listValueChildren(one.value, one.type).map(({ element, value, type }) => ({
          path: [...one.path, element],
          value,
          type,
        }))
      : [one];
  return selector
    .split(".")
    .reduce(
      (fields, key) => fields.flatMap((one) => expand(getPodField(one, key))).filter(({ value }) => value != null),
      [parent],
    );
}

export function listContainers(spec: PodField): readonly PodField[] {
  return [...selectPodFields(spec, "initContainers"), ...selectPodFields(spec, "containers")];
}
