/**
 * The formats of names, ports and counts, where typos are common.
 * Invariant: where Kubernetes versions differ, the most lenient one counts. Counterpart in Go: apimachinery's util/validation.
 */
import { fieldPath } from "../../fieldpath/pathElement.ts";
import { type Value, type ValueMap, valueAt } from "../../fieldpath/value.ts";
import type { ManifestObject } from "../../manifest/model.ts";
import { findBundledKind } from "../../schema/bundled.ts";
import { getStructName, type InvalidField, type Node, type Problem, reportMissing } from "./model.ts";

/** Undefined where the value is valid, unset, or of a type that the schema rejects anyway. */
type Format = (value: Value) => Problem | undefined;

function defineName(maxLength: number, characters: string, isValid: (name: string) => boolean): Format {
  return (value) =>
    typeof value !== "string" || value === "" || (value.length <= maxLength && isValid(value))
      ? undefined
      : { kind: "invalidName", value, format: `up to ${maxLength} ${characters}` };
}

function isDnsLabel(name: string): boolean {
  return /^[a-z0-9-]+$/.test(name) && !name.startsWith("-") && !name.endsWith("-");
}

export function isSubdomain(name: string): boolean {
  return name.split(".").every(isDnsLabel);
}

function defineText(noun: string, format: string, isValid: (text: string) => boolean): Format {
  return (value) =>
    typeof value !== "string" || value === "" || isValid(value) ? undefined : { kind: "invalidName", value, noun, format };
}

function defineSubdomain(maxLength: number): Format {
  return defineName(maxLength, 'lower-case letters and digits, with "-" or "." between them', isSubdomain);
}

function defineRange(min: number, max: number): Format {
  return (value) => {
    // Zero means unset: the table of required fields decides about that.
    if (typeof value !== "number" || value === 0 || (min <= value && value <= max)) return undefined;
    return { kind: "notAllowed", value, keyword: value < min ? "minimum" : "maximum", bound: value < min ? min : max, serverError: "" };
  };
}

const dnsLabel = defineName(63, 'lower-case letters and digits, with "-" between them', isDnsLabel);
const subdomain = defineSubdomain(253);
const portName = defineName(
  15,
  'lower-case letters and digits, not only digits, with single "-" between them',
  (name) => isDnsLabel(name) && /[a-z]/.test(name) && !name.includes("--"),
);
const portNumber = defineRange(1, 65_535);
const port: Format = (value) => portNumber(value) ?? portName(value);
const count = defineRange(0, Number.POSITIVE_INFINITY);
const percentage = defineText("percentage", 'a number without quotes, or a percentage like "25%"', (text) => /^\d+%$/.test(text));
const countOrPercentage: Format = (value) => count(value) ?? percentage(value);
const host = defineText("host", "a lower-case DNS name, without a scheme or a port", (text) => isSubdomain(text.replace(/^\*\./, "")));
const urlPath = defineText("path", 'a path that starts with "/"', (text) => text.startsWith("/"));

const formatsByStruct: ReadonlyMap<string, Readonly<Record<string, Format>>> = new Map(
  Object.entries({
    "api.core.Container": { name: dnsLabel },
    "api.core.PodSpec": { serviceAccountName: subdomain },
    "api.core.Volume": { name: dnsLabel },
    "api.core.ContainerPort": { name: portName, containerPort: portNumber, hostPort: portNumber },
    "api.core.ServicePort": { name: dnsLabel, port: portNumber, targetPort: port, nodePort: portNumber },
    "api.core.HTTPGetAction": { port },
    "api.core.TCPSocketAction": { port },
    "api.core.GRPCAction": { port: portNumber },
    "api.core.Probe": {
      initialDelaySeconds: count,
      timeoutSeconds: count,
      periodSeconds: count,
      successThreshold: count,
      failureThreshold: count,
    },
    "api.networking.NetworkPolicyPort": { port, endPort: portNumber },
    "api.networking.ServiceBackendPort": { name: portName, number: portNumber },
    "api.networking.IngressRule": { host },
    "api.networking.HTTPIngressPath": { path: urlPath },
    "api.apps.DeploymentSpec": { replicas: count, minReadySeconds: count, revisionHistoryLimit: count, progressDeadlineSeconds: count },
    "api.apps.RollingUpdateDeployment": { maxSurge: countOrPercentage, maxUnavailable: countOrPercentage },
    "api.apps.StatefulSetSpec": { replicas: count, minReadySeconds: count },
    "api.apps.ReplicaSetSpec": { replicas: count, minReadySeconds: count },
    "api.apps.DaemonSetSpec": { minReadySeconds: count, revisionHistoryLimit: count },
    "api.batch.JobSpec": {
      parallelism: count,
      completions: count,
      backoffLimit: count,
      activeDeadlineSeconds: count,
      ttlSecondsAfterFinished: count,
    },
    "api.batch.CronJobSpec": { startingDeadlineSeconds: count, successfulJobsHistoryLimit: count, failedJobsHistoryLimit: count },
    "api.policy.PodDisruptionBudgetSpec": { minAvailable: countOrPercentage, maxUnavailable: countOrPercentage },
    "api.autoscaling.HorizontalPodAutoscalerSpec": { minReplicas: count },
  }),
);

export function* validateFormats(node: Node, struct: ValueMap): Iterable<InvalidField> {
  for (const [key, format] of Object.entries(formatsByStruct.get(getStructName(node.type)) ?? {})) {
    const value = struct.get(key);
    const problem = value === undefined || value === valueAt(node.live, key) ? undefined : format(value);
    if (problem !== undefined) yield { ...reportMissing(node, key, ""), problem };
  }
}

/** Built-in kinds that are not listed, such as those of RBAC, take almost any name. */
const nameFormatsByKind: ReadonlyMap<string, Format> = new Map([
  ...["Namespace", "Service", "StatefulSet"].map((kind) => [kind, dnsLabel] as const),
  ...[
    "ConfigMap",
    "DaemonSet",
    "Deployment",
    "HorizontalPodAutoscaler",
    "Ingress",
    "Job",
    "LimitRange",
    "NetworkPolicy",
    "PersistentVolume",
    "PersistentVolumeClaim",
    "Pod",
    "ReplicaSet",
    "ResourceQuota",
    "Secret",
    "ServiceAccount",
    "StorageClass",
  ].map((kind) => [kind, subdomain] as const),
  ["CronJob", defineSubdomain(52)],
]);

/** Validates the name of an object that does not exist yet. */
export function validateObjectName({ apiVersion, kind, name = "" }: ManifestObject): readonly InvalidField[] {
  // Aggregated API servers have their own rules, and their kinds look like custom resources here.
  const mayBeAggregated = apiVersion.includes(".openshift.io/") || /[:@]/.test(name);
  const customFormat = mayBeAggregated ? undefined : subdomain;
  const problem = (findBundledKind(apiVersion, kind) === undefined ? customFormat : nameFormatsByKind.get(kind))?.(name);
  return problem === undefined ? [] : [{ path: fieldPath("metadata", "name"), name: "metadata.name", problem, serverError: "" }];
}
