/**
 * Models part of the API server's validation of built-in kinds, organized by Go struct. The OpenAPI schemas describe little of this
 * validation.
 * Invariant: every error was seen on a real server. The tables were recorded from one (test/cluster/tables).
 */

import { parseJson } from "../../fieldpath/json.ts";
import { field } from "../../fieldpath/pathElement.ts";
import { quoteAsGo } from "../../fieldpath/printPath.ts";
import { isMap, type ValueMap } from "../../fieldpath/value.ts";
import { isBase64SchemaField } from "../../schema/base64Fields.ts";
import type { SchemaType } from "../../schema/model.ts";
import data from "../../schema/required.json" with { type: "json" };
import { isInvalidBase64 } from "../secrets.ts";
import { conditionalValidatorsByStruct } from "./conditionalFields.ts";
import { unionFieldsByStruct, validateMutuallyExclusiveFields } from "./exclusions.ts";
import { validateFieldFormats } from "./formats.ts";
import { validateDataKeys, validateMetadataKeys } from "./keys.ts";
import {
  createMissingFieldError,
  type FieldUnderValidation,
  getUnversionedGoStructName,
  type InvalidField,
  requireAnyOf,
  requireFields,
  requireUniqueNames,
  type StructValidator,
} from "./model.ts";
import {
  createApiServicePriorityValidator,
  createSelectorValuesValidator,
  requireIngressBackendOrRules,
  requireUniqueLimitRangeTypes,
  validateBackendPort,
  validateClusterRoleBindingSubjects,
  validateCrdSchemaType,
  validateIngressBackend,
  validateLabels,
  validatePodSecurityLabels,
  validatePvcResize,
  validateRbacRuleResources,
  validateServicePorts,
  validateServiceType,
  validateStorageRequest,
  validateWebhookService,
} from "./otherKinds.ts";
import { refuseNegativeQuantities } from "./quantities.ts";
import { validateDaemonSetStrategy, validateDeploymentStrategy } from "./rollingUpdates.ts";
import {
  createRestartPolicyValidator,
  createVolumeMountsValidator,
  validateContainerNames,
  validateCronSchedule,
  validateHostPorts,
  validateHpaReplicaRange,
  validateHpaResourceTarget,
  validateJobCompletions,
  validateMetricTargetType,
  validateRequestsWithinLimits,
  validateSelectorMatchesTemplate,
} from "./workloads.ts";

/**
 * Keyed by type and field. `required`: the server's error for a new object without the field, or "" if it reports further errors.
 * `allowed`: the valid values, as the server lists them.
 */
export interface RecordedValidationRules {
  readonly version: string;
  readonly required: TextByTypeAndField;
  readonly allowed: TextByTypeAndField;
}

type TextByTypeAndField = Readonly<Record<string, Readonly<Record<string, string>>>>;

const recordedValidationRules: RecordedValidationRules = data;

function getRuleTextsByField(types: TextByTypeAndField, { type: { named = "" } }: SchemaType): Readonly<Record<string, string>> {
  return Object.hasOwn(types, named) ? (types[named] ?? {}) : {};
}

/** The required fields of a built-in struct, each with the server's error for omitting it. */
export function listRequiredFields(type: SchemaType): Iterable<readonly [field: string, serverError: string]> {
  return Object.entries(getRuleTextsByField(recordedValidationRules.required, type));
}

/** Validates a built-in struct, except for required fields. */
export function* validateBuiltInStruct(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  yield* validateEnums(node, value);
  yield* validateBase64(node, value);
  yield* validateFieldFormats(node, value);
  yield* validateMutuallyExclusiveFields(node, value);
  const structName = getUnversionedGoStructName(node.type);
  for (const validator of validatorsByStruct.get(structName) ?? []) yield* validator(node, value);
  for (const validator of conditionalValidatorsByStruct.get(structName) ?? []) yield* validator(node, value);
}

/** Reports unsupported enum values in a built-in kind. */
function* validateEnums(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  for (const [key, allowedValuesText] of Object.entries(getRuleTextsByField(recordedValidationRules.allowed, node.type))) {
    const text = value.get(key);
    if (typeof text !== "string" || text === "" || allowedValuesText.split(", ").includes(quoteAsGo(text))) continue;
    if (isMap(node.live) && node.live.get(key) === text) continue;
    const problem = { kind: "notAllowed", value: text, keyword: "enum", bound: parseJson(`[${allowedValuesText}]`).value } as const;
    const serverError = `Unsupported value: ${quoteAsGo(text)}: supported values: ${allowedValuesText}`;
    yield { ...createMissingFieldError(node, key, serverError), problem: { ...problem, serverError } };
  }
}

/** Reports byte fields that are not valid base64. */
function* validateBase64(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const problem = { kind: "noBase64" } as const;
  for (const [key, bytes] of value) {
    if (!isBase64SchemaField(node.type.type.named, key)) continue;
    if (typeof bytes === "string" && isInvalidBase64(bytes)) yield { ...createMissingFieldError(node, key, ""), problem };
    for (const [name, text] of isMap(bytes) ? bytes : []) {
      const fieldError = createMissingFieldError(node, key, "");
      if (typeof text === "string" && isInvalidBase64(text)) yield { ...fieldError, path: [...fieldError.path, field(name)], problem };
    }
  }
}

/** Validators by unversioned type name. */
const validatorsByStruct: ReadonlyMap<string, readonly StructValidator[]> = new Map<string, readonly StructValidator[]>([
  ...Object.entries(unionFieldsByStruct).map(([type, fields]): [string, readonly StructValidator[]] => [
    type,
    [requireAnyOf(fields, type.endsWith("Source") ? "" : "Required value: must specify a handler type")],
  ]),
  [
    "api.core.EndpointSubset",
    [requireAnyOf(["addresses", "notReadyAddresses"], "Required value: must specify `addresses` or `notReadyAddresses`")],
  ],
  ["api.core.ObjectFieldSelector", [requireFields("fieldPath")]],
  ["api.core.ResourceFieldSelector", [requireFields("resource")]],
  ["api.core.ServiceSpec", [validateServicePorts, validateServiceType]],
  ["api.core.ConfigMap", [validateDataKeys]],
  ["api.core.Secret", [validateDataKeys]],
  [
    "api.core.Container",
    [
      requireUniqueNames("ports"),
      refuseNegativeQuantities("resources", "limits"),
      refuseNegativeQuantities("resources", "requests"),
      validateRequestsWithinLimits,
    ],
  ],
  ["api.core.ResourceQuotaSpec", [refuseNegativeQuantities("hard")]],
  ["api.core.Pod", [createVolumeMountsValidator("spec")]],
  ["api.core.PodSpec", [validateContainerNames, validateHostPorts]],
  ...["apps.Deployment", "apps.ReplicaSet", "apps.StatefulSet", "apps.DaemonSet", "core.ReplicationController"].map(
    (kind): [string, readonly StructValidator[]] => [
      `api.${kind}Spec`,
      [validateSelectorMatchesTemplate, createRestartPolicyValidator(["Always"]), createVolumeMountsValidator("template", "spec")],
    ],
  ),
  ["api.apps.DeploymentStrategy", [validateDeploymentStrategy]],
  ["api.apps.DaemonSetUpdateStrategy", [validateDaemonSetStrategy]],
  [
    "api.batch.JobSpec",
    [createRestartPolicyValidator(["OnFailure", "Never"]), createVolumeMountsValidator("template", "spec"), validateJobCompletions],
  ],
  ["api.batch.CronJobSpec", [validateCronSchedule]],
  ["api.autoscaling.HorizontalPodAutoscalerSpec", [validateHpaReplicaRange]],
  ["api.autoscaling.MetricTarget", [validateMetricTargetType]],
  ["api.autoscaling.ResourceMetricSource", [validateHpaResourceTarget]],
  ["api.autoscaling.ContainerResourceMetricSource", [validateHpaResourceTarget]],
  ["api.rbac.PolicyRule", [validateRbacRuleResources]],
  ["api.rbac.ClusterRoleBinding", [validateClusterRoleBindingSubjects]],
  [
    "api.networking.NetworkPolicyPeer",
    [requireAnyOf(["podSelector", "namespaceSelector", "ipBlock"], "Required value: must specify a peer")],
  ],
  ["api.core.PersistentVolumeClaimSpec", [validateStorageRequest]],
  ["api.core.PersistentVolumeClaim", [validatePvcResize]],
  ["api.core.LimitRangeSpec", [requireUniqueLimitRangeTypes]],
  ["api.networking.IngressSpec", [requireIngressBackendOrRules]],
  ["api.networking.IngressBackend", [validateIngressBackend]],
  ["api.networking.IngressServiceBackend", [validateBackendPort]],
  ["api.core.NodeSelectorRequirement", [createSelectorValuesValidator(["Gt", "Lt"])]],
  ["apimachinery.pkg.apis.meta.LabelSelectorRequirement", [createSelectorValuesValidator([])]],
  ["api.admissionregistration.ServiceReference", [validateWebhookService]],
  ["kube-aggregator.pkg.apis.apiregistration.ServiceReference", [requireFields("namespace", "name")]],
  ["apiextensions-apiserver.pkg.apis.apiextensions.JSONSchemaProps", [validateCrdSchemaType]],
  [
    "kube-aggregator.pkg.apis.apiregistration.APIServiceSpec",
    [createApiServicePriorityValidator("groupPriorityMinimum", 20_000), createApiServicePriorityValidator("versionPriority", 1000)],
  ],
  ["apimachinery.pkg.apis.meta.ObjectMeta", [validateMetadata]],
  ["api.core.Namespace", [validatePodSecurityLabels]],
]);

/** Validates the labels and annotation keys in the ObjectMeta of an object or template. */
export function* validateMetadata(node: FieldUnderValidation, metadata: ValueMap): Iterable<InvalidField> {
  yield* validateLabels(node, metadata);
  yield* validateMetadataKeys(node, metadata);
}
