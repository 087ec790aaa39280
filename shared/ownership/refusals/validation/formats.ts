/**
 * The formats of names, ports and counts, where typos are common.
 * Invariant: where Kubernetes versions differ, the most lenient one counts. Counterpart in Go: apimachinery's
 * util/validation.
 */
import { fieldPath } from "../../../fieldpath/pathElement.ts";
import { type Value, type ValueMap, valueAt } from "../../../fieldpath/value.ts";
import type { ManifestObject } from "../../../manifest/model.ts";
import { findBundledKind } from "../../../schema/bundled.ts";
import {
  createFieldError,
  type FieldProblem,
  type FieldUnderValidation,
  getUnversionedGoStructName,
  type InvalidField,
} from "./model.ts";

/**
 * Checks the format of a value. Returns undefined if the value is valid, unset, or of a type that the schema rejects
 * anyway.
 */
type FormatCheck = (value: Value) => FieldProblem | undefined;

function createNameFormatCheck(
  maxLength: number,
  charactersDescription: string,
  isValid: (name: string) => boolean,
): FormatCheck {
  return (value) =>
    typeof value !== "string" || value === "" || (value.length <= maxLength && isValid(value))
      ? undefined
      : { kind: "invalidName", value, format: `up to ${maxLength} ${charactersDescription}` };
}

function isDnsLabel(name: string): boolean {
  return /^[a-z0-9-]+$/.test(name) && !name.startsWith("-") && !name.endsWith("-");
}

export function isDnsSubdomain(name: string): boolean {
  return name.split(".").every(isDnsLabel);
}

function createTextFormatCheck(noun: string, format: string, isValid: (text: string) => boolean): FormatCheck {
  return (value) =>
    typeof value !== "string" || value === "" || isValid(value)
      ? undefined
      : { kind: "invalidName", value, noun, format };
}

function createDnsSubdomainCheck(maxLength: number): FormatCheck {
  return createNameFormatCheck(
    maxLength,
    'lower-case letters and digits, with "-" or "." between them',
    isDnsSubdomain,
  );
}

function createNumberRangeCheck(min: number, max: number): FormatCheck {
  return (value) => {
    // Zero means unset, which the check for required fields handles.
    if (typeof value !== "number" || value === 0 || (min <= value && value <= max)) return undefined;
    return {
      kind: "notAllowed",
      value,
      keyword: value < min ? "minimum" : "maximum",
      bound: value < min ? min : max,
      serverError: "",
    };
  };
}

const checkDnsLabel = createNameFormatCheck(63, 'lower-case letters and digits, with "-" between them', isDnsLabel);
const checkSubdomain = createDnsSubdomainCheck(253);
const checkPortName = createNameFormatCheck(
  15,
  'lower-case letters and digits, not only digits, with single "-" between them',
  (name) => isDnsLabel(name) && /[a-z]/.test(name) && !name.includes("--"),
);
const checkPortNumber = createNumberRangeCheck(1, 65_535);
const checkPortNumberOrName: FormatCheck = (value) => checkPortNumber(value) ?? checkPortName(value);
const checkNonNegativeNumber = createNumberRangeCheck(0, Number.POSITIVE_INFINITY);
const checkPercentage = createTextFormatCheck(
  "percentage",
  'a number without quotes, or a percentage like "25%"',
  (text) => /^\d+%$/.test(text),
);
const checkCountOrPercentage: FormatCheck = (value) => checkNonNegativeNumber(value) ?? checkPercentage(value);
const checkHost = createTextFormatCheck("host", "a lower-case DNS name, without a scheme or a port", (text) =>
  isDnsSubdomain(text.replace(/^\*\./, "")),
);
const checkUrlPath = createTextFormatCheck("path", 'a path that starts with "/"', (text) => text.startsWith("/"));

const counts = (...keys: readonly string[]) => Object.fromEntries(keys.map((key) => [key, checkNonNegativeNumber]));

export const formatChecksByStruct: ReadonlyMap<string, Readonly<Record<string, FormatCheck>>> = new Map(
  Object.entries({
    "api.core.Container": { name: checkDnsLabel },
    "api.core.PodSpec": { serviceAccountName: checkSubdomain },
    "api.core.Volume": { name: checkDnsLabel },
    "api.core.ContainerPort": { name: checkPortName, containerPort: checkPortNumber, hostPort: checkPortNumber },
    "api.core.ServicePort": {
      name: checkDnsLabel,
      port: checkPortNumber,
      targetPort: checkPortNumberOrName,
      nodePort: checkPortNumber,
    },
    "api.core.HTTPGetAction": { port: checkPortNumberOrName },
    "api.core.TCPSocketAction": { port: checkPortNumberOrName },
    "api.core.GRPCAction": { port: checkPortNumber },
    "api.core.Probe": counts(
      "initialDelaySeconds",
      "timeoutSeconds",
      "periodSeconds",
      "successThreshold",
      "failureThreshold",
    ),
    "api.networking.NetworkPolicyPort": { port: checkPortNumberOrName, endPort: checkPortNumber },
    "api.networking.ServiceBackendPort": { name: checkPortName, number: checkPortNumber },
    "api.networking.IngressRule": { host: checkHost },
    "api.networking.HTTPIngressPath": { path: checkUrlPath },
    "api.apps.DeploymentSpec": counts("replicas", "minReadySeconds", "revisionHistoryLimit", "progressDeadlineSeconds"),
    "api.apps.RollingUpdateDeployment": { maxSurge: checkCountOrPercentage, maxUnavailable: checkCountOrPercentage },
    "api.apps.StatefulSetSpec": counts("replicas", "minReadySeconds"),
    "api.apps.ReplicaSetSpec": counts("replicas", "minReadySeconds"),
    "api.apps.DaemonSetSpec": counts("minReadySeconds", "revisionHistoryLimit"),
    "api.batch.JobSpec": counts(
      "parallelism",
      "completions",
      "backoffLimit",
      "activeDeadlineSeconds",
      "ttlSecondsAfterFinished",
    ),
    "api.batch.CronJobSpec": counts("startingDeadlineSeconds", "successfulJobsHistoryLimit", "failedJobsHistoryLimit"),
    "api.policy.PodDisruptionBudgetSpec": {
      minAvailable: checkCountOrPercentage,
      maxUnavailable: checkCountOrPercentage,
    },
    "api.autoscaling.HorizontalPodAutoscalerSpec": counts("minReplicas"),
  }),
);

export function* validateFieldFormats(node: FieldUnderValidation, struct: ValueMap): Iterable<InvalidField> {
  for (const [key, checkFormat] of Object.entries(
    formatChecksByStruct.get(getUnversionedGoStructName(node.type)) ?? {},
  )) {
    const value = struct.get(key);
    const problem = value === undefined || value === valueAt(node.live, key) ? undefined : checkFormat(value);
    if (problem !== undefined) yield createFieldError(node, key, "", problem);
  }
}

/**
 * The format of `metadata.name` by kind. Built-in kinds that are not listed, such as the RBAC kinds, accept almost any
 * name.
 */
const nameFormatsByKind: ReadonlyMap<string, FormatCheck> = new Map([
  ...["Namespace", "Service", "StatefulSet"].map((kind) => [kind, checkDnsLabel] as const),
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
  ].map((kind) => [kind, checkSubdomain] as const),
  ["CronJob", createDnsSubdomainCheck(52)],
]);

/** Validates the name of an object that does not exist yet. */
export function validateObjectName({ apiVersion, kind, name = "" }: ManifestObject): readonly InvalidField[] {
  // Aggregated API servers have their own rules, and their kinds look like custom resources here.
  const mayBeAggregated = apiVersion.includes(".openshift.io/") || /[:@]/.test(name);
  const customFormat = mayBeAggregated ? undefined : checkSubdomain;
  const problem = (findBundledKind(apiVersion, kind) === undefined ? customFormat : nameFormatsByKind.get(kind))?.(
    name,
  );
  return problem === undefined
    ? []
    : [{ path: fieldPath("metadata", "name"), name: "metadata.name", problem, serverError: "" }];
}
