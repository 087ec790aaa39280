/**
 * The part of the API server's validation of built-in kinds that is modelled, by Go struct. Schemas describe little of it.
 * Invariant: every error was seen on a real server. The tables were recorded from one (test/cluster/tables).
 */

import { parseJson } from "../../fieldpath/json.ts";
import { field } from "../../fieldpath/pathElement.ts";
import { quote } from "../../fieldpath/printPath.ts";
import { isMap, type ValueMap } from "../../fieldpath/value.ts";
import { isBase64 } from "../../schema/base64Fields.ts";
import type { SchemaType } from "../../schema/model.ts";
import data from "../../schema/required.json" with { type: "json" };
import { isPlainText } from "../secrets.ts";
import { alternatives, validateExclusions } from "./exclusions.ts";
import { validateFormats } from "./formats.ts";
import { validateDataKeys, validateMetadataKeys } from "./keys.ts";
import { anyOf, getStructName, type InvalidField, missing, type Node, needed, sameNames, type Validator } from "./model.ts";
import {
  accounts,
  backend,
  backendPort,
  backends,
  labels,
  limitTypes,
  podSecurity,
  priority,
  resources,
  schemaType,
  selectorValues,
  servicePorts,
  size,
  storage,
  validateServiceType,
  webhookService,
} from "./otherKinds.ts";
import {
  completions,
  containerNames,
  hostPorts,
  mounts,
  replicas,
  requests,
  restarts,
  schedule,
  selected,
  targetType,
  utilization,
} from "./workloads.ts";

/**
 * Keyed by type and field. `required`: the server's error for a new object without the field, or "" if it reports further errors.
 * `allowed`: the valid values, as the server lists them.
 */
export interface RequiredTable {
  readonly version: string;
  readonly required: ByType;
  readonly allowed: ByType;
}

type ByType = Readonly<Record<string, Readonly<Record<string, string>>>>;

const table: RequiredTable = data;

function entriesOf(types: ByType, { type: { named = "" } }: SchemaType): Readonly<Record<string, string>> {
  return Object.hasOwn(types, named) ? (types[named] ?? {}) : {};
}

/** The required fields of a built-in struct, each with the server's error for omitting it. */
export function requiredIn(type: SchemaType): Iterable<readonly [field: string, answer: string]> {
  return Object.entries(entriesOf(table.required, type));
}

/** Validates a built-in struct, except for required fields. */
export function* validateStruct(node: Node, value: ValueMap): Iterable<InvalidField> {
  yield* notAllowed(node, value);
  yield* plainTexts(node, value);
  yield* validateFormats(node, value);
  yield* validateExclusions(node, value);
  for (const rule of rules.get(getStructName(node.type)) ?? []) yield* rule(node, value);
}

/** Reports unsupported enum values in a built-in kind. */
function* notAllowed(node: Node, value: ValueMap): Iterable<InvalidField> {
  for (const [key, list] of Object.entries(entriesOf(table.allowed, node.type))) {
    const text = value.get(key);
    if (typeof text !== "string" || text === "" || list.split(", ").includes(quote(text))) continue;
    if (isMap(node.live) && node.live.get(key) === text) continue;
    const problem = { kind: "notAllowed", value: text, keyword: "enum", bound: parseJson(`[${list}]`).value } as const;
    const answer = `Unsupported value: ${quote(text)}: supported values: ${list}`;
    yield { ...missing(node, key, answer), problem: { ...problem, answer } };
  }
}

/** Reports byte fields that are not valid base64. */
function* plainTexts(node: Node, value: ValueMap): Iterable<InvalidField> {
  const problem = { kind: "noBase64" } as const;
  for (const [key, bytes] of value) {
    if (!isBase64(node.type.type.named, key)) continue;
    if (typeof bytes === "string" && isPlainText(bytes)) yield { ...missing(node, key, ""), problem };
    for (const [name, text] of isMap(bytes) ? bytes : []) {
      const found = missing(node, key, "");
      if (typeof text === "string" && isPlainText(text)) yield { ...found, path: [...found.path, field(name)], problem };
    }
  }
}

/** Validators by unversioned type name. */
const rules: ReadonlyMap<string, readonly Validator[]> = new Map<string, readonly Validator[]>([
  ...Object.entries(alternatives).map(([type, fields]): [string, readonly Validator[]] => [
    type,
    [anyOf(fields, type.endsWith("Source") ? "" : "Required value: must specify a handler type")],
  ]),
  [
    "api.core.EndpointSubset",
    [anyOf(["addresses", "notReadyAddresses"], "Required value: must specify `addresses` or `notReadyAddresses`")],
  ],
  ["api.core.ObjectFieldSelector", [needed("fieldPath")]],
  ["api.core.ResourceFieldSelector", [needed("resource")]],
  ["api.core.ServiceSpec", [servicePorts, validateServiceType]],
  ["api.core.ConfigMap", [validateDataKeys]],
  ["api.core.Secret", [validateDataKeys]],
  ["api.core.Container", [sameNames("ports"), requests]],
  ["api.core.Pod", [mounts("spec")]],
  ["api.core.PodSpec", [containerNames, hostPorts]],
  ...["apps.Deployment", "apps.ReplicaSet", "apps.StatefulSet", "apps.DaemonSet", "core.ReplicationController"].map(
    (kind): [string, readonly Validator[]] => [`api.${kind}Spec`, [selected, restarts(["Always"]), mounts("template", "spec")]],
  ),
  ["api.batch.JobSpec", [restarts(["OnFailure", "Never"]), mounts("template", "spec"), completions]],
  ["api.batch.CronJobSpec", [schedule]],
  ["api.autoscaling.HorizontalPodAutoscalerSpec", [replicas]],
  ["api.autoscaling.MetricTarget", [targetType]],
  ["api.autoscaling.ResourceMetricSource", [utilization]],
  ["api.autoscaling.ContainerResourceMetricSource", [utilization]],
  ["api.rbac.PolicyRule", [resources]],
  ["api.rbac.ClusterRoleBinding", [accounts]],
  ["api.networking.NetworkPolicyPeer", [anyOf(["podSelector", "namespaceSelector", "ipBlock"], "Required value: must specify a peer")]],
  ["api.core.PersistentVolumeClaimSpec", [storage]],
  ["api.core.PersistentVolumeClaim", [size]],
  ["api.core.LimitRangeSpec", [limitTypes]],
  ["api.networking.IngressSpec", [backends]],
  ["api.networking.IngressBackend", [backend]],
  ["api.networking.IngressServiceBackend", [backendPort]],
  ["api.core.NodeSelectorRequirement", [selectorValues(["Gt", "Lt"])]],
  ["apimachinery.pkg.apis.meta.LabelSelectorRequirement", [selectorValues([])]],
  ["api.admissionregistration.ServiceReference", [webhookService]],
  ["kube-aggregator.pkg.apis.apiregistration.ServiceReference", [needed("namespace", "name")]],
  ["apiextensions-apiserver.pkg.apis.apiextensions.JSONSchemaProps", [schemaType]],
  [
    "kube-aggregator.pkg.apis.apiregistration.APIServiceSpec",
    [priority("groupPriorityMinimum", 20_000), priority("versionPriority", 1000)],
  ],
  ["apimachinery.pkg.apis.meta.ObjectMeta", [labels, validateMetadataKeys]],
  ["api.core.Namespace", [podSecurity]],
]);
