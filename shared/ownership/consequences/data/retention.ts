/**
 * Reads the settings with which a custom resource keeps its data when it is deleted. Operators spell them in a few
 * common ways.
 */

import { isMap, stringAt, stringsAt, type Value, type ValueMap, valueAt } from "../../../fieldpath/value.ts";

/** `setting` is written as in the manifest: "deletionPolicy: Orphan". */
export interface Retention {
  readonly keepsData: boolean;
  readonly setting: string;
}

const policyKeyPattern =
  /^(?:pvc|volume|volumeClaim|database|storage)?(?:deletion|delete|reclaim|cleanup|termination|lifecycle)Policy$/i;
const keepingPolicyPattern =
  /^(?:retain|orphan|keep|skip|abandon|halt|DoNotTerminate|KeepAfterDeletion|DeleteOnScaledownOnly)$/i;
const claimPolicyKeyPattern = /^(?:pvc|persistentVolumeClaim)RetentionPolicy$/;
const keepingFlagPattern =
  /^(?:keepAfterDelet(?:e|ion)|(?:keep|retain|preserve)(?:Data|Pvcs?|Volumes?|Pools|Filesystem)?OnDelet(?:e|ion))$/i;
const deletingFlagPattern = /^(?:deleteClaim|dropOnDelete)$/;

/**
 * The annotations of AWS Controllers for Kubernetes, Config Connector, Azure Service Operator and Strimzi, with the
 * values that keep the data.
 */
const keepingValuesByAnnotation: ReadonlyMap<string, readonly string[]> = new Map([
  ["services.k8s.aws/deletion-policy", ["retain"]],
  ["cnrm.cloud.google.com/deletion-policy", ["abandon"]],
  ["serviceoperator.azure.com/reconcile-policy", ["detach-on-delete", "skip"]],
  ["strimzi.io/managed", ["false"]],
]);

export function isRetentionKey(key: string): boolean {
  const patterns = [policyKeyPattern, claimPolicyKeyPattern, keepingFlagPattern, deletingFlagPattern];
  return (
    key === "managementPolicies" || keepingValuesByAnnotation.has(key) || patterns.some((pattern) => pattern.test(key))
  );
}

/** Reads the retention that a map's own fields set. If they disagree, the one that deletes counts. */
export function readRetention(fields: ValueMap): Retention | undefined {
  const settings = [...fields].flatMap(([key, value]) => readSetting(key, value) ?? []);
  return settings.find(({ keepsData }) => !keepsData) ?? settings[0];
}

function readSetting(key: string, value: Value): Retention | undefined {
  if (typeof value === "string" && policyKeyPattern.test(key))
    return { keepsData: keepingPolicyPattern.test(value), setting: `${key}: ${value}` };
  // A "keep" flag that is false is ignored: it is often just a default beside another flag that the user has set.
  if (value === true && keepingFlagPattern.test(key)) return { keepsData: true, setting: `${key}: true` };
  if (typeof value === "boolean" && deletingFlagPattern.test(key))
    return { keepsData: !value, setting: `${key}: ${value}` };
  const whenDeleted = claimPolicyKeyPattern.test(key) ? stringAt(value, "whenDeleted") : undefined;
  return whenDeleted === undefined
    ? undefined
    : { keepsData: whenDeleted === "Retain", setting: `whenDeleted: ${whenDeleted}` };
}

/** Reads the retention that holds for a whole object: from its annotations, or from the top of its spec. */
export function readObjectRetention(object: Value): Retention | undefined {
  for (const [annotation, keepingValues] of keepingValuesByAnnotation) {
    const value = stringAt(object, "metadata", "annotations", annotation) ?? "";
    if (keepingValues.includes(value)) return { keepsData: true, setting: `${annotation}: ${value}` };
  }
  // In Crossplane, management policies other than the default override the deletion policy.
  const policies = stringsAt(object, "spec", "managementPolicies");
  if (policies.length > 0 && !policies.includes("*"))
    return { keepsData: !policies.includes("Delete"), setting: "managementPolicies without Delete" };
  const spec = valueAt(object, "spec");
  return isMap(spec) ? readRetention(spec) : undefined;
}
