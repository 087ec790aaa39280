/** Validation of pods and of the kinds that create or scale them. */

import { compareQuantities } from "../../../apply/quantity.ts";
import { compareUtf8Strings } from "../../../fieldpath/compare.ts";
import { printJson } from "../../../fieldpath/json.ts";
import { field } from "../../../fieldpath/pathElement.ts";
import { quoteAsGo } from "../../../fieldpath/printPath.ts";
import { isCollection, isMap, listAt, type Value, type ValueMap, valueAt } from "../../../fieldpath/value.ts";
import {
  createFieldError,
  createMissingFieldError,
  createNotAllowedError,
  type FieldUnderValidation,
  findChildField,
  type InvalidField,
  isUnset,
  listItemsOfListField,
  requireFields,
  requireUniqueNames,
  type StructValidator,
  type ValidatorsByStruct,
} from "./model.ts";
import { refuseNegativeQuantities } from "./quantities.ts";
import { validateDaemonSetStrategy, validateDeploymentStrategy } from "./rollingUpdates.ts";

/** A volume mount must refer to a pod volume or a StatefulSet claim template. */
function createVolumeMountsValidator(...keysToPodSpec: readonly string[]): StructValidator {
  return (node, value) =>
    validatePodMounts(keysToPodSpec.reduce<FieldUnderValidation | undefined>(findChildField, node), value);
}

/**
 * Lists a pod's containers only if one of them passes `isSuspect`. Few do, and building the containers' paths costs
 * more than this test.
 */
function listContainersIfAny(
  podSpec: FieldUnderValidation | undefined,
  key: string,
  isSuspect: (container: Value) => boolean,
): readonly FieldUnderValidation[] {
  return listAt(podSpec?.value, key).some(isSuspect) ? listItemsOfListField(podSpec, key) : [];
}

function* validatePodMounts(podSpec: FieldUnderValidation | undefined, workload: ValueMap): Iterable<InvalidField> {
  const volumeNames = new Set([
    ...listAt(podSpec?.value, "volumes").map((volume) => valueAt(volume, "name")),
    ...listAt(workload, "volumeClaimTemplates").map((claim) => valueAt(claim, "metadata", "name")),
  ]);
  const hasUnknownMount = (container: Value): boolean =>
    listAt(container, "volumeMounts").some((mount) => !volumeNames.has(valueAt(mount, "name")));
  const containers = ["initContainers", "containers"].flatMap((key) =>
    listContainersIfAny(podSpec, key, hasUnknownMount),
  );
  for (const mount of containers.flatMap((container) => listItemsOfListField(container, "volumeMounts"))) {
    const name = valueAt(mount.value, "name");
    if (name === undefined || volumeNames.has(name)) continue;
    yield createFieldError(mount, "name", `Not found: ${quoteAsGo(String(name))}`, {
      kind: "noSuchVolume",
      value: name,
    });
  }
}

/** A workload's selector must match the labels of its pod template. */
function* validateSelectorMatchesTemplate(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const selectorLabels = valueAt(value, "selector", "matchLabels") ?? valueAt(value, "selector");
  const templateLabels = valueAt(value, "template", "metadata", "labels") ?? null;
  for (const [label, selectorValue] of isMap(selectorLabels) ? selectorLabels : []) {
    if (typeof selectorValue !== "string" || valueAt(templateLabels, label) === selectorValue) continue;
    const sortedLabels = isMap(templateLabels)
      ? new Map([...templateLabels].sort(([a], [b]) => compareUtf8Strings(a, b)))
      : templateLabels;
    const serverError = `Invalid value: ${printJson(sortedLabels)}: \`selector\` does not match template \`labels\``;
    const problem = { kind: "selectsOthers", label, value: selectorValue } as const;
    const error = createFieldError(node, ["template", "metadata", "labels"], serverError, problem);
    yield { ...error, path: [...error.path, field(label)] };
    return;
  }
}

/** A container's resource requests must not exceed its limits. */
function* validateRequestsWithinLimits(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const requests = valueAt(value, "resources", "requests");
  const limits = valueAt(value, "resources", "limits") ?? null;
  for (const [resource, quantity] of isMap(requests) ? requests : []) {
    const limit = valueAt(limits, resource);
    if (limit === undefined || (compareQuantities(String(quantity), String(limit)) ?? 0) <= 0) continue;
    const serverError = `Invalid value: ${quoteAsGo(String(quantity))}: must be less than or equal to ${resource} limit of ${limit}`;
    const violation = { value: quantity, keyword: "limit", bound: limit, serverError };
    yield {
      ...createNotAllowedError(node, ["resources", "requests", resource], violation),
      name: `${node.name}.resources.requests`,
    };
  }
}

function* validateContainerNames(node: FieldUnderValidation): Iterable<InvalidField> {
  const initContainers = listItemsOfListField(node, "initContainers");
  if (initContainers.length === 0) return;
  const containers = listItemsOfListField(node, "containers");
  for (const initContainer of initContainers) {
    const name = valueAt(initContainer.value, "name");
    const sameNamedContainer = containers.find((container) => valueAt(container.value, "name") === name);
    if (name === undefined || sameNamedContainer === undefined) continue;
    const problem = { kind: "sameName", value: name, other: [...sameNamedContainer.path, field("name")] } as const;
    yield createFieldError(initContainer, "name", `Duplicate value: ${quoteAsGo(String(name))}`, problem);
  }
}

/** Host ports must be unique within a pod. */
function* validateHostPorts(node: FieldUnderValidation): Iterable<InvalidField> {
  const seenPortKeys = new Set<string>();
  const hasHostPort = (container: Value): boolean =>
    listAt(container, "ports").some((port) => valueAt(port, "hostPort") !== undefined);
  for (const container of listContainersIfAny(node, "containers", hasHostPort)) {
    for (const port of listItemsOfListField(container, "ports")) {
      const hostPort = valueAt(port.value, "hostPort");
      if (hostPort === undefined || isUnset(hostPort) || hostPort === 0) continue;
      const portKey = [valueAt(port.value, "protocol") ?? "TCP", valueAt(port.value, "hostIP") ?? "", hostPort].join(
        "/",
      );
      const serverError = `Duplicate value: ${quoteAsGo(portKey)}`;
      const violation = { value: hostPort, keyword: "once", bound: hostPort, serverError };
      if (seenPortKeys.has(portKey)) yield createNotAllowedError(port, "hostPort", violation);
      seenPortKeys.add(portKey);
    }
  }
}

/** The allowed restart policies depend on the workload kind. */
function createRestartPolicyValidator(allowedPolicies: readonly string[]): StructValidator {
  return function* (node, value) {
    const policy = valueAt(value, "template", "spec", "restartPolicy") ?? "Always";
    if (!isMap(valueAt(value, "template", "spec")) || allowedPolicies.includes(String(policy))) return;
    const allowedPoliciesText = allowedPolicies.map(quoteAsGo).join(", ");
    const unsupportedMessage = `Unsupported value: ${quoteAsGo(String(policy))}: supported values: ${allowedPoliciesText}`;
    // For an unknown policy the server reports further errors.
    const isKnownPolicy = ["OnFailure", "Never"].includes(String(policy));
    const serverError =
      policy === "Always"
        ? `Required value: valid values: ${allowedPoliciesText}`
        : isKnownPolicy
          ? unsupportedMessage
          : "";
    const violation = { value: policy, keyword: "enum", bound: allowedPolicies, serverError };
    yield createNotAllowedError(node, ["template", "spec", "restartPolicy"], violation);
  };
}

function* validateHpaReplicaRange(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const min = value.get("minReplicas");
  const max = value.get("maxReplicas");
  if (typeof min !== "number" || typeof max !== "number" || max === 0 || min <= max) return;
  const serverError = `Invalid value: ${max}: must be greater than or equal to \`minReplicas\``;
  yield createNotAllowedError(node, "maxReplicas", { value: max, keyword: "minimum", bound: min, serverError });
}

function* validateMetricTargetType(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const type = value.get("type");
  if (typeof type !== "string" || type === "" || metricTargetTypes.includes(type)) return;
  const serverError = `Invalid value: ${quoteAsGo(type)}: must be either Utilization, Value, or AverageValue`;
  yield createNotAllowedError(node, "type", { value: type, keyword: "enum", bound: metricTargetTypes, serverError });
}

const metricTargetTypes = ["Utilization", "Value", "AverageValue"];

function* validateHpaResourceTarget(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const target = value.get("target");
  if (!isMap(target) || target.has("averageValue") || target.has("averageUtilization")) return;
  const serverError = "Required value: must set either a target raw value or a target utilization";
  yield createMissingFieldError(node, ["target", "averageUtilization"], serverError);
}

/** A Job's completions are immutable unless it is an Indexed Job. Those in a CronJob's template may change. */
function* validateJobCompletions(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const newCompletions = value.get("completions") ?? null;
  const liveCompletions = valueAt(node.live ?? null, "completions");
  if (
    node.name !== "spec" ||
    isCollection(newCompletions) ||
    typeof liveCompletions !== "number" ||
    newCompletions === liveCompletions ||
    value.get("completionMode") === "Indexed"
  )
    return;
  const serverError = `Invalid value: ${newCompletions}: field is immutable`;
  yield createNotAllowedError(node, "completions", {
    value: newCompletions,
    keyword: "immutable",
    bound: liveCompletions,
    serverError,
  });
}

/**
 * Validates a cron schedule, with less detail than the server's error. Counterpart in Go: robfig/cron's ParseStandard.
 */
function* validateCronSchedule(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const schedule = value.get("schedule");
  if (typeof schedule !== "string" || schedule === "" || /^\s*@|TZ=/.test(schedule) || schedule.length > 200) return;
  const cronFields = schedule.trim().split(/\s+/);
  if (
    cronFields.length === cronFieldRanges.length &&
    cronFields.every((cronField, index) =>
      cronField.split(",").every((cronRange) => cronRange === "" || isValidScheduleField(cronRange, index)),
    )
  )
    return;
  yield createNotAllowedError(node, "schedule", { value: schedule, keyword: "schedule", bound: null, serverError: "" });
}

/**
 * The valid numeric ranges of a cron schedule's minute, hour, day, month and weekday. Month and weekday names are not
 * checked.
 */
const cronFieldRanges = [
  [0, 59],
  [0, 23],
  [1, 31],
  [1, 12],
  [0, 6],
] as const;

function isValidScheduleField(text: string, fieldIndex: number): boolean {
  const [min, max] = cronFieldRanges[fieldIndex] ?? [0, 0];
  const match = /^(?:[*?](?:-\d+)?|(\d+|[a-z]{3})(?:-(\d+|[a-z]{3}))?)(?:\/\d+)?$/i.exec(text);
  const numericBounds = match?.slice(1).filter((end) => end !== undefined && /^\d/.test(end)) ?? [];
  return match !== null && numericBounds.every((end) => Number(end) >= min && Number(end) <= max);
}

const replicatedPodValidators = [
  validateSelectorMatchesTemplate,
  createRestartPolicyValidator(["Always"]),
  createVolumeMountsValidator("template", "spec"),
];

export const workloadValidators: ValidatorsByStruct = {
  "api.core.ObjectFieldSelector": [requireFields("fieldPath")],
  "api.core.ResourceFieldSelector": [requireFields("resource")],
  "api.core.Container": [
    requireUniqueNames("ports"),
    refuseNegativeQuantities("resources", "limits"),
    refuseNegativeQuantities("resources", "requests"),
    validateRequestsWithinLimits,
  ],
  "api.core.Pod": [createVolumeMountsValidator("spec")],
  "api.core.PodSpec": [validateContainerNames, validateHostPorts],
  "api.core.ReplicationControllerSpec": replicatedPodValidators,
  ...Object.fromEntries(
    ["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet"].map((kind) => [
      `api.apps.${kind}Spec`,
      replicatedPodValidators,
    ]),
  ),
  "api.apps.DeploymentStrategy": [validateDeploymentStrategy],
  "api.apps.DaemonSetUpdateStrategy": [validateDaemonSetStrategy],
  "api.batch.JobSpec": [
    createRestartPolicyValidator(["OnFailure", "Never"]),
    createVolumeMountsValidator("template", "spec"),
    validateJobCompletions,
  ],
  "api.batch.CronJobSpec": [validateCronSchedule],
  "api.autoscaling.HorizontalPodAutoscalerSpec": [validateHpaReplicaRange],
  "api.autoscaling.MetricTarget": [validateMetricTargetType],
  "api.autoscaling.ResourceMetricSource": [validateHpaResourceTarget],
  "api.autoscaling.ContainerResourceMetricSource": [validateHpaResourceTarget],
};
