/** Validation of pods and of the kinds that create or scale them. */

import { compareQuantities } from "../../apply/quantity.ts";
import { compareNames } from "../../fieldpath/compare.ts";
import { printJson } from "../../fieldpath/json.ts";
import { field } from "../../fieldpath/pathElement.ts";
import { quote } from "../../fieldpath/printPath.ts";
import { isList, isMap, type ValueMap, valueAt } from "../../fieldpath/value.ts";
import { fieldType } from "../../schema/resolve.ts";
import { getChild, getDescendant, type InvalidField, isUnset, listItemsAt, type Node, reportMissing, type Validator } from "./model.ts";

/** A volume mount must refer to a pod volume or a StatefulSet claim template. */
export function validateVolumeMounts(...toPod: readonly string[]): Validator {
  return (node, value) => validateMountsIn(toPod.reduce<Node | undefined>(getDescendant, node), value);
}

function* validateMountsIn(pod: Node | undefined, value: ValueMap): Iterable<InvalidField> {
  if (pod === undefined || !isMap(pod.value)) return;
  const claims = value.get("volumeClaimTemplates");
  const volumeNames = new Set([
    ...listItemsAt(pod, pod.value, "volumes").map((volume) => valueAt(volume.value, "name")),
    ...(isList(claims) ? claims.map((claim) => valueAt(claim, "metadata", "name")) : []),
  ]);
  for (const key of ["initContainers", "containers"]) {
    for (const container of listItemsAt(pod, pod.value, key)) {
      if (!isMap(container.value)) continue;
      for (const mount of listItemsAt(container, container.value, "volumeMounts")) {
        const name = valueAt(mount.value, "name");
        if (name === undefined || volumeNames.has(name)) continue;
        yield { ...reportMissing(mount, "name", `Not found: ${quote(String(name))}`), problem: { kind: "noSuchVolume", value: name } };
      }
    }
  }
}

/** A workload's selector must fit its own template. */
export function* validateSelector(node: Node, value: ValueMap): Iterable<InvalidField> {
  const wanted = valueAt(value, "selector", "matchLabels") ?? valueAt(value, "selector");
  const labels = valueAt(value, "template", "metadata", "labels") ?? null;
  for (const [label, own] of isMap(wanted) ? wanted : []) {
    if (typeof own !== "string" || valueAt(labels, label) === own) continue;
    const shown = isMap(labels) ? new Map([...labels].sort(([a], [b]) => compareNames(a, b))) : labels;
    const serverError = `Invalid value: ${printJson(shown)}: \`selector\` does not match template \`labels\``;
    const path = [...node.path, ...["template", "metadata", "labels", label].map(field)];
    yield { path, name: `${node.name}.template.metadata.labels`, problem: { kind: "selectsOthers", label, value: own }, serverError };
    return;
  }
}

/** A container's resource requests must not exceed its limits. */
export function* validateRequests(node: Node, value: ValueMap): Iterable<InvalidField> {
  const [requests, limits] = [valueAt(value, "resources", "requests"), valueAt(value, "resources", "limits") ?? null];
  for (const [resource, quantity] of isMap(requests) ? requests : []) {
    const limit = valueAt(limits, resource);
    if (limit === undefined || (compareQuantities(String(quantity), String(limit)) ?? 0) <= 0) continue;
    const serverError = `Invalid value: ${quote(String(quantity))}: must be less than or equal to ${resource} limit of ${limit}`;
    const path = [...node.path, ...["resources", "requests", resource].map(field)];
    const problem = { kind: "notAllowed", value: quantity, keyword: "limit", bound: limit, serverError } as const;
    yield { path, name: `${node.name}.resources.requests`, problem, serverError };
  }
}

export function* validateContainerNames(node: Node, value: ValueMap): Iterable<InvalidField> {
  const containers = listItemsAt(node, value, "containers");
  for (const first of listItemsAt(node, value, "initContainers")) {
    const name = valueAt(first.value, "name");
    const other = containers.find((one) => valueAt(one.value, "name") === name);
    if (name === undefined || other === undefined) continue;
    const problem = { kind: "sameName", value: name, other: [...other.path, field("name")] } as const;
    yield { ...reportMissing(first, "name", `Duplicate value: ${quote(String(name))}`), problem };
  }
}

/** Host ports must be unique within a pod. */
export function* validateHostPorts(node: Node, value: ValueMap): Iterable<InvalidField> {
  const seen = new Set<string>();
  for (const container of listItemsAt(node, value, "containers")) {
    for (const port of isMap(container.value) ? listItemsAt(container, container.value, "ports") : []) {
      const own = valueAt(port.value, "hostPort");
      if (own === undefined || isUnset(own) || own === 0) continue;
      const text = [valueAt(port.value, "protocol") ?? "TCP", valueAt(port.value, "hostIP") ?? "", own].join("/");
      const serverError = `Duplicate value: ${quote(text)}`;
      const problem = { kind: "notAllowed", value: own, keyword: "once", bound: own, serverError } as const;
      if (seen.has(text)) yield { ...reportMissing(port, "hostPort", serverError), problem };
      seen.add(text);
    }
  }
}

/** The allowed restart policies depend on the workload kind. */
export function validateRestartPolicy(allowed: readonly string[]): Validator {
  return function* (node, value) {
    const policy = valueAt(value, "template", "spec", "restartPolicy") ?? "Always";
    if (!isMap(valueAt(value, "template", "spec")) || allowed.includes(String(policy))) return;
    const list = allowed.map(quote).join(", ");
    const path = [...node.path, ...["template", "spec", "restartPolicy"].map(field)];
    const unsupported = `Unsupported value: ${quote(String(policy))}: supported values: ${list}`;
    // For an unknown policy the server reports further errors.
    const isKnown = ["OnFailure", "Never"].includes(String(policy));
    const serverError = policy === "Always" ? `Required value: valid values: ${list}` : isKnown ? unsupported : "";
    const problem = { kind: "notAllowed", value: policy, keyword: "enum", bound: allowed, serverError } as const;
    yield { path, name: `${node.name}.template.spec.restartPolicy`, problem, serverError };
  };
}

export function* validateReplicaRange(node: Node, value: ValueMap): Iterable<InvalidField> {
  const [min, max] = [value.get("minReplicas"), value.get("maxReplicas")];
  if (typeof min !== "number" || typeof max !== "number" || max === 0 || min <= max) return;
  const serverError = `Invalid value: ${max}: must be greater than or equal to \`minReplicas\``;
  yield {
    ...reportMissing(node, "maxReplicas", serverError),
    problem: { kind: "notAllowed", value: max, keyword: "minimum", bound: min, serverError },
  };
}

export function* validateMetricTargetType(node: Node, value: ValueMap): Iterable<InvalidField> {
  const type = value.get("type");
  if (typeof type !== "string" || type === "" || targetTypes.includes(type)) return;
  const serverError = `Invalid value: ${quote(type)}: must be either Utilization, Value, or AverageValue`;
  yield {
    ...reportMissing(node, "type", serverError),
    problem: { kind: "notAllowed", value: type, keyword: "enum", bound: targetTypes, serverError },
  };
}

const targetTypes = ["Utilization", "Value", "AverageValue"];

export function* validateUtilization(node: Node, value: ValueMap): Iterable<InvalidField> {
  const [target, type] = [value.get("target"), fieldType(node.type, "target")];
  if (!isMap(target) || type === undefined || target.has("averageValue") || target.has("averageUtilization")) return;
  const serverError = "Required value: must set either a target raw value or a target utilization";
  yield reportMissing(getChild(node, "target", target, type), "averageUtilization", serverError);
}

/** A Job's completions are immutable unless it is an Indexed Job. */
export function* validateCompletions(node: Node, value: ValueMap): Iterable<InvalidField> {
  const [now = null, before] = [value.get("completions"), valueAt(node.live ?? null, "completions")];
  if (isMap(now) || isList(now) || typeof before !== "number" || now === before || value.get("completionMode") === "Indexed") return;
  const serverError = `Invalid value: ${now}: field is immutable`;
  yield {
    ...reportMissing(node, "completions", serverError),
    problem: { kind: "notAllowed", value: now, keyword: "immutable", bound: before, serverError },
  };
}

/** Validates a cron schedule, with less detail than the server's error. Counterpart in Go: robfig/cron's ParseStandard. */
export function* validateSchedule(node: Node, value: ValueMap): Iterable<InvalidField> {
  const text = value.get("schedule");
  if (typeof text !== "string" || text === "" || /^\s*@|TZ=/.test(text) || text.length > 200) return;
  const parts = text.trim().split(/\s+/);
  if (
    parts.length === scheduleParts.length &&
    parts.every((part, index) => part.split(",").every((one) => one === "" || isValidScheduleField(one, index)))
  )
    return;
  yield {
    ...reportMissing(node, "schedule", ""),
    problem: { kind: "notAllowed", value: text, keyword: "schedule", bound: null, serverError: "" },
  };
}

/** The ranges for minute, hour, day, month and weekday. Names are not checked. */
const scheduleParts = [
  [0, 59],
  [0, 23],
  [1, 31],
  [1, 12],
  [0, 6],
] as const;

function isValidScheduleField(text: string, part: number): boolean {
  const [min, max] = scheduleParts[part] ?? [0, 0];
  const found = /^(?:[*?](?:-\d+)?|(\d+|[a-z]{3})(?:-(\d+|[a-z]{3}))?)(?:\/\d+)?$/i.exec(text);
  const ends = found?.slice(1).filter((end) => end !== undefined && /^\d/.test(end)) ?? [];
  return found !== null && ends.every((end) => Number(end) >= min && Number(end) <= max);
}
