/**
 * What the API server's validation says of built-in kinds, struct by struct: fields that it needs, texts that it allows, names that may stand
 * there only once. No schema tells of most of it.
 * Invariant: each answer is what a real server said. The tables were learned from one (test/cluster/tables), the rules were tried on it.
 */
import { compareQuantities } from "../apply/quantity.ts";
import { compareNames } from "../fieldpath/compare.ts";
import { parseJson, printJson } from "../fieldpath/json.ts";
import { type FieldPath, field } from "../fieldpath/pathElement.ts";
import { quote } from "../fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap, valueAt } from "../fieldpath/value.ts";
import { isBase64 } from "../schema/base64Fields.ts";
import type { BrokenBound } from "../schema/bounds.ts";
import type { SchemaType } from "../schema/model.ts";
import data from "../schema/required.json" with { type: "json" };
import { fieldType } from "../schema/resolve.ts";
import { partsOf, valueBelow } from "../typed/atPath.ts";
import { isPlainText } from "./secrets.ts";

export interface InvalidField {
  readonly path: FieldPath;
  readonly problem: Problem;
  /** The server's words behind its name for the field: "Required value"; "" where they are not known. */
  readonly answer: string;
  /** The server's name for the field: `spec.ports[0].port`. */
  readonly name: string;
}

export type Problem =
  | { readonly kind: "missing" }
  | ({ readonly kind: "notAllowed" } & BrokenBound)
  /** `other` has the name too. */
  | { readonly kind: "sameName"; readonly value: Value; readonly other: FieldPath }
  /** A Service with several ports needs a name for each; `other`: one that stays beside it. */
  | { readonly kind: "unnamedPort"; readonly other: FieldPath }
  | { readonly kind: "noSuchVolume"; readonly value: Value }
  /** None of these fields is set. */
  | { readonly kind: "noneOf"; readonly fields: readonly string[] }
  /** Plain text where bytes belong. */
  | { readonly kind: "noBase64" }
  | { readonly kind: "selectsOthers"; readonly label: string; readonly value: Value };

/**
 * By type and field. `required`: what the server says of a new object without it, "" where that is not all it says. `allowed`: the texts that
 * it may hold, as the server lists them.
 */
export interface RequiredTable {
  readonly version: string;
  readonly required: ByType;
  readonly allowed: ByType;
}

type ByType = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** A value on the way through an object. */
export interface Place {
  readonly path: FieldPath;
  readonly name: string;
  readonly type: SchemaType;
  readonly value: Value;
  readonly live: Value | undefined;
}

export function childOf({ path, name, live }: Place, key: string, value: Value, type: SchemaType): Place {
  return {
    path: [...path, field(key)],
    name: name === "" ? key : `${name}.${key}`,
    type,
    value,
    live: isMap(live) ? live.get(key) : undefined,
  };
}

export function missing({ path, name }: Place, key: string, answer: string): InvalidField {
  return { path: [...path, field(key)], name: name === "" ? key : `${name}.${key}`, problem: { kind: "missing" }, answer };
}

/** Each with the live item that it belongs to. */
export function itemsOf({ path, name, type, live }: Place, items: ValueList): readonly Place[] {
  return partsOf(items, type).flatMap(({ element, value, type: below }, index) => {
    const other = live === undefined ? undefined : valueBelow(live, element, type);
    return below === undefined ? [] : [{ path: [...path, element], name: `${name}[${index}]`, type: below, value, live: other }];
  });
}

const table: RequiredTable = data;

function entriesOf(types: ByType, { type: { named = "" } }: SchemaType): Readonly<Record<string, string>> {
  return Object.hasOwn(types, named) ? (types[named] ?? {}) : {};
}

/** The fields that a struct of a built-in kind must have, each with what the server says without it. */
export function requiredIn(type: SchemaType): Iterable<readonly [field: string, answer: string]> {
  return Object.entries(entriesOf(table.required, type));
}

/** What is wrong in a struct of a built-in kind, beside fields that are missing. */
export function* brokenRules(place: Place, value: ValueMap): Iterable<InvalidField> {
  yield* notAllowed(place, value);
  yield* plainTexts(place, value);
  const name = place.type.type.named?.replace(/^io\.k8s\./, "").replace(/\.v\d\w*\./, ".") ?? "";
  for (const rule of rules.get(name) ?? []) yield* rule(place, value);
}

/** Texts that the server does not take in a field of a built-in kind. */
function* notAllowed(place: Place, value: ValueMap): Iterable<InvalidField> {
  for (const [key, list] of Object.entries(entriesOf(table.allowed, place.type))) {
    const text = value.get(key);
    if (typeof text !== "string" || text === "" || list.split(", ").includes(quote(text))) continue;
    if (isMap(place.live) && place.live.get(key) === text) continue;
    const problem = { kind: "notAllowed", value: text, keyword: "enum", bound: parseJson(`[${list}]`).value } as const;
    const answer = `Unsupported value: ${quote(text)}: supported values: ${list}`;
    yield { ...missing(place, key, answer), problem: { ...problem, answer } };
  }
}

/** Bytes are written as base64. */
function* plainTexts(place: Place, value: ValueMap): Iterable<InvalidField> {
  const problem = { kind: "noBase64" } as const;
  for (const [key, bytes] of value) {
    if (!isBase64(place.type.type.named, key)) continue;
    if (typeof bytes === "string" && isPlainText(bytes)) yield { ...missing(place, key, ""), problem };
    for (const [name, text] of isMap(bytes) ? bytes : []) {
      const found = missing(place, key, "");
      if (typeof text === "string" && isPlainText(text)) yield { ...found, path: [...found.path, field(name)], problem };
    }
  }
}

export function isUnset(value: Value | undefined): boolean {
  return value === undefined || value === null || value === "";
}

type Rule = (place: Place, value: ValueMap) => Iterable<InvalidField>;

/** Structs that say one of several things, by the type's name without its version. */
export const alternatives: Readonly<Record<string, readonly string[]>> = {
  "api.core.EnvVarSource": ["configMapKeyRef", "fieldRef", "fileKeyRef", "resourceFieldRef", "secretKeyRef"],
  "api.core.Probe": ["exec", "grpc", "httpGet", "tcpSocket"],
  "api.core.LifecycleHandler": ["exec", "httpGet", "sleep", "tcpSocket"],
};

/** By the type's name without its version. */
const rules: ReadonlyMap<string, readonly Rule[]> = new Map<string, readonly Rule[]>([
  ...Object.entries(alternatives).map(([type, fields]): [string, readonly Rule[]] => [
    type,
    [anyOf(fields, type.endsWith("Source") ? "" : "Required value: must specify a handler type")],
  ]),
  [
    "api.core.EndpointSubset",
    [anyOf(["addresses", "notReadyAddresses"], "Required value: must specify `addresses` or `notReadyAddresses`")],
  ],
  ["api.core.ObjectFieldSelector", [needed("fieldPath")]],
  ["api.core.ResourceFieldSelector", [needed("resource")]],
  ["api.core.ServiceSpec", [servicePorts]],
  ["api.core.Container", [sameNames("ports"), requests]],
  ["api.core.Pod", [mounts("spec")]],
  ["api.core.PodSpec", [containerNames, hostPorts]],
  ...["apps.Deployment", "apps.ReplicaSet", "apps.StatefulSet", "apps.DaemonSet", "core.ReplicationController"].map(
    (kind): [string, readonly Rule[]] => [`api.${kind}Spec`, [selected, restarts(["Always"]), mounts("template", "spec")]],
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
  ["apimachinery.pkg.apis.meta.ObjectMeta", [labels]],
  ["api.core.Namespace", [podSecurity]],
]);

function inside(place: Place | undefined, key: string): Place | undefined {
  const value = place && valueAt(place.value, key);
  const type = place && fieldType(place.type, key);
  return place === undefined || value === undefined || type === undefined ? undefined : childOf(place, key, value, type);
}

function listIn(place: Place, value: ValueMap, key: string): readonly Place[] {
  const [items, type] = [value.get(key), fieldType(place.type, key)];
  return isList(items) && type !== undefined ? itemsOf(childOf(place, key, items, type), items) : [];
}

/** Names in a list that tells its items apart by something else. */
function sameNames(key: string): Rule {
  return function* (place, value) {
    const seen = new Map<Value, Place>();
    for (const item of listIn(place, value, key)) {
      const name = valueAt(item.value, "name");
      if (name === undefined || isUnset(name)) continue;
      const first = seen.get(name);
      const problem = { kind: "sameName", value: name, other: [...(first?.path ?? []), field("name")] } as const;
      if (first === undefined) seen.set(name, item);
      else yield { ...missing(item, "name", `Duplicate value: ${quote(String(name))}`), problem };
    }
  };
}

function* servicePorts(place: Place, value: ValueMap): Iterable<InvalidField> {
  const ports = listIn(place, value, "ports");
  if (ports.length === 0 && value.get("type") !== "ExternalName" && value.get("clusterIP") !== "None")
    yield missing(place, "ports", "Required value");
  for (const port of ports) {
    const other = ports.find((one) => one !== port);
    if (other === undefined || !isUnset(valueAt(port.value, "name"))) continue;
    yield { ...missing(port, "name", "Required value"), problem: { kind: "unnamedPort", other: [...other.path, field("name")] } };
  }
  yield* sameNames("ports")(place, value);
}

/** What containers mount is one of the pod's volumes, or of a StatefulSet's claims. */
function mounts(...toPod: readonly string[]): Rule {
  return (place, value) => mountsIn(toPod.reduce<Place | undefined>(inside, place), value);
}

function* mountsIn(pod: Place | undefined, value: ValueMap): Iterable<InvalidField> {
  if (pod === undefined || !isMap(pod.value)) return;
  const claims = value.get("volumeClaimTemplates");
  const known = new Set([
    ...listIn(pod, pod.value, "volumes").map((volume) => valueAt(volume.value, "name")),
    ...(isList(claims) ? claims.map((claim) => valueAt(claim, "metadata", "name")) : []),
  ]);
  for (const key of ["initContainers", "containers"]) {
    for (const container of listIn(pod, pod.value, key)) {
      if (!isMap(container.value)) continue;
      for (const mount of listIn(container, container.value, "volumeMounts")) {
        const name = valueAt(mount.value, "name");
        if (name === undefined || known.has(name)) continue;
        yield { ...missing(mount, "name", `Not found: ${quote(String(name))}`), problem: { kind: "noSuchVolume", value: name } };
      }
    }
  }
}

/** A workload's selector must fit its own template. */
function* selected(place: Place, value: ValueMap): Iterable<InvalidField> {
  const wanted = valueAt(value, "selector", "matchLabels") ?? valueAt(value, "selector");
  const labels = valueAt(value, "template", "metadata", "labels") ?? null;
  for (const [label, own] of isMap(wanted) ? wanted : []) {
    if (typeof own !== "string" || valueAt(labels, label) === own) continue;
    const shown = isMap(labels) ? new Map([...labels].sort(([a], [b]) => compareNames(a, b))) : labels;
    const answer = `Invalid value: ${printJson(shown)}: \`selector\` does not match template \`labels\``;
    const path = [...place.path, ...["template", "metadata", "labels", label].map(field)];
    yield { path, name: `${place.name}.template.metadata.labels`, problem: { kind: "selectsOthers", label, value: own }, answer };
    return;
  }
}

/** What a container asks for is no more than its limit. */
function* requests(place: Place, value: ValueMap): Iterable<InvalidField> {
  const [asked, limits] = [valueAt(value, "resources", "requests"), valueAt(value, "resources", "limits") ?? null];
  for (const [resource, amount] of isMap(asked) ? asked : []) {
    const limit = valueAt(limits, resource);
    if (limit === undefined || (compareQuantities(String(amount), String(limit)) ?? 0) <= 0) continue;
    const answer = `Invalid value: ${quote(String(amount))}: must be less than or equal to ${resource} limit of ${limit}`;
    const path = [...place.path, ...["resources", "requests", resource].map(field)];
    const problem = { kind: "notAllowed", value: amount, keyword: "limit", bound: limit, answer } as const;
    yield { path, name: `${place.name}.resources.requests`, problem, answer };
  }
}

function* containerNames(place: Place, value: ValueMap): Iterable<InvalidField> {
  const containers = listIn(place, value, "containers");
  for (const first of listIn(place, value, "initContainers")) {
    const name = valueAt(first.value, "name");
    const other = containers.find((one) => valueAt(one.value, "name") === name);
    if (name === undefined || other === undefined) continue;
    const problem = { kind: "sameName", value: name, other: [...other.path, field("name")] } as const;
    yield { ...missing(first, "name", `Duplicate value: ${quote(String(name))}`), problem };
  }
}

/** A port of the node leads to one container. */
function* hostPorts(place: Place, value: ValueMap): Iterable<InvalidField> {
  const seen = new Set<string>();
  for (const container of listIn(place, value, "containers")) {
    for (const port of isMap(container.value) ? listIn(container, container.value, "ports") : []) {
      const own = valueAt(port.value, "hostPort");
      if (own === undefined || isUnset(own) || own === 0) continue;
      const text = [valueAt(port.value, "protocol") ?? "TCP", valueAt(port.value, "hostIP") ?? "", own].join("/");
      const answer = `Duplicate value: ${quote(text)}`;
      const problem = { kind: "notAllowed", value: own, keyword: "once", bound: own, answer } as const;
      if (seen.has(text)) yield { ...missing(port, "hostPort", answer), problem };
      seen.add(text);
    }
  }
}

/** Whether pods may be started anew is up to who makes them. */
function restarts(allowed: readonly string[]): Rule {
  return function* (place, value) {
    const policy = valueAt(value, "template", "spec", "restartPolicy") ?? "Always";
    if (!isMap(valueAt(value, "template", "spec")) || allowed.includes(String(policy))) return;
    const list = allowed.map(quote).join(", ");
    const path = [...place.path, ...["template", "spec", "restartPolicy"].map(field)];
    const unsupported = `Unsupported value: ${quote(String(policy))}: supported values: ${list}`;
    // Of a policy that no pod has the server says more.
    const isKnown = ["OnFailure", "Never"].includes(String(policy));
    const answer = policy === "Always" ? `Required value: valid values: ${list}` : isKnown ? unsupported : "";
    const problem = { kind: "notAllowed", value: policy, keyword: "enum", bound: allowed, answer } as const;
    yield { path, name: `${place.name}.template.spec.restartPolicy`, problem, answer };
  };
}

function* replicas(place: Place, value: ValueMap): Iterable<InvalidField> {
  const [min, max] = [value.get("minReplicas"), value.get("maxReplicas")];
  if (typeof min !== "number" || typeof max !== "number" || max === 0 || min <= max) return;
  const answer = `Invalid value: ${max}: must be greater than or equal to \`minReplicas\``;
  yield {
    ...missing(place, "maxReplicas", answer),
    problem: { kind: "notAllowed", value: max, keyword: "minimum", bound: min, answer },
  };
}

function* targetType(place: Place, value: ValueMap): Iterable<InvalidField> {
  const type = value.get("type");
  if (typeof type !== "string" || type === "" || targetTypes.includes(type)) return;
  const answer = `Invalid value: ${quote(type)}: must be either Utilization, Value, or AverageValue`;
  yield { ...missing(place, "type", answer), problem: { kind: "notAllowed", value: type, keyword: "enum", bound: targetTypes, answer } };
}

const targetTypes = ["Utilization", "Value", "AverageValue"];

function* utilization(place: Place, value: ValueMap): Iterable<InvalidField> {
  const [target, type] = [value.get("target"), fieldType(place.type, "target")];
  if (!isMap(target) || type === undefined || target.has("averageValue") || target.has("averageUtilization")) return;
  const answer = "Required value: must set either a target raw value or a target utilization";
  yield missing(childOf(place, "target", target, type), "averageUtilization", answer);
}

/** A rule is about resources, or about paths that are none. */
function* resources(place: Place, value: ValueMap): Iterable<InvalidField> {
  const isEmpty = (key: string): boolean => (value.get(key) as ValueList | undefined)?.length === 0 || isUnset(value.get(key));
  if (!isEmpty("nonResourceURLs")) return;
  if (isEmpty("apiGroups")) yield missing(place, "apiGroups", "Required value: resource rules must supply at least one api group");
  if (isEmpty("resources")) yield missing(place, "resources", "Required value: resource rules must supply at least one resource");
}

/** `more`: operators beside those that every selector has; how many values those take is left to the server. */
function selectorValues(more: readonly string[]): Rule {
  const known = ["In", "NotIn", "Exists", "DoesNotExist", ...more];
  return function* (place, value) {
    const [operator, values] = [value.get("operator"), value.get("values") ?? []];
    if (typeof operator !== "string" || operator === "" || !isList(values)) return;
    const notAllowed = (key: string, found: Value, keyword: string, bound: Value, answer: string): InvalidField => ({
      ...missing(place, key, answer),
      problem: { kind: "notAllowed", value: found, keyword, bound, answer },
    });
    if (!known.includes(operator)) {
      yield notAllowed("operator", operator, "enum", known, `Invalid value: ${quote(operator)}: not a valid selector operator`);
    } else if (["In", "NotIn"].includes(operator) && values.length === 0) {
      yield missing(place, "values", "Required value: must be specified when `operator` is 'In' or 'NotIn'");
    } else if (["Exists", "DoesNotExist"].includes(operator) && values.length > 0) {
      yield notAllowed(
        "values",
        values,
        "operator",
        operator,
        "Forbidden: may not be specified when `operator` is 'Exists' or 'DoesNotExist'",
      );
    }
  };
}

/** A claim says how much it wants. Of one that is there the server says more than that. */
function* storage(place: Place, value: ValueMap): Iterable<InvalidField> {
  const resources = value.get("resources");
  if (!isMap(resources) || !isUnset(valueAt(resources, "requests", "storage"))) return;
  const path = [...place.path, ...["resources", "requests", "storage"].map(field)];
  yield { path, name: `${place.name}.resources[storage]`, problem: { kind: "missing" }, answer: "" };
}

/** A claim never asks for less than before, even where it got more, and for nothing else before it has anything. */
function* size(place: Place, value: ValueMap): Iterable<InvalidField> {
  const steps = ["spec", "resources", "requests", "storage"];
  const [now, before, capacity, phase] = [
    valueAt(value, ...steps),
    ...[steps, ["status", "capacity", "storage"], ["status", "phase"]].map((at) => valueAt(place.live, ...at)),
  ];
  // The templates of a StatefulSet are no claims yet.
  if (place.path.length > 0 || now === undefined || before === undefined || phase === undefined) return;
  const isBound = phase === "Bound";
  const against = (amount: Value | undefined): number => compareQuantities(String(now), String(amount)) ?? 0;
  // What could not grow may shrink again, to more than there is.
  const least = (compareQuantities(String(capacity), String(before)) ?? 0) < 0 ? capacity : before;
  if (isBound ? against(before) >= 0 || against(capacity) > 0 : against(before) === 0) return;
  const problem = { kind: "notAllowed", value: now, keyword: isBound ? "minimum" : "unbound", bound: least ?? null, answer: "" } as const;
  yield { path: steps.map(field), name: steps.join("."), problem, answer: "" };
}

/** An Ingress leads somewhere. */
function* backends(place: Place, value: ValueMap): Iterable<InvalidField> {
  if (!isUnset(value.get("defaultBackend")) || listIn(place, value, "rules").length > 0) return;
  yield missing(place, isUnset(valueAt(place.live ?? null, "defaultBackend")) ? "rules" : "defaultBackend", "");
}

function* backend(place: Place, value: ValueMap): Iterable<InvalidField> {
  if (isUnset(value.get("service")) && isUnset(value.get("resource"))) yield missing(place, "service", "");
}

/** The server names the backend around it. */
function* backendPort(place: Place, value: ValueMap): Iterable<InvalidField> {
  if (["name", "number"].every((key) => isUnset(valueAt(value, "port", key)))) yield missing(place, "port", "");
}

/** How often a Job runs never changes, but where its pods are numbered. */
function* completions(place: Place, value: ValueMap): Iterable<InvalidField> {
  const [now = null, before] = [value.get("completions"), valueAt(place.live ?? null, "completions")];
  if (isMap(now) || isList(now) || typeof before !== "number" || now === before || value.get("completionMode") === "Indexed") return;
  const answer = `Invalid value: ${now}: field is immutable`;
  yield { ...missing(place, "completions", answer), problem: { kind: "notAllowed", value: now, keyword: "frozen", bound: before, answer } };
}

/** The server says more of what is wrong in it. Counterpart in Go: robfig/cron's ParseStandard. */
function* schedule(place: Place, value: ValueMap): Iterable<InvalidField> {
  const text = value.get("schedule");
  if (typeof text !== "string" || text === "" || /^\s*@|TZ=/.test(text) || text.length > 200) return;
  const parts = text.trim().split(/\s+/);
  if (
    parts.length === scheduleParts.length &&
    parts.every((part, index) => part.split(",").every((one) => one === "" || isTimes(one, index)))
  )
    return;
  yield { ...missing(place, "schedule", ""), problem: { kind: "notAllowed", value: text, keyword: "schedule", bound: null, answer: "" } };
}

/** Minutes, hours, days, months, days of the week: the least and the most; names are left to the server. */
const scheduleParts = [
  [0, 59],
  [0, 23],
  [1, 31],
  [1, 12],
  [0, 6],
] as const;

function isTimes(text: string, part: number): boolean {
  const [min, max] = scheduleParts[part] ?? [0, 0];
  const found = /^(?:[*?](?:-\d+)?|(\d+|[a-z]{3})(?:-(\d+|[a-z]{3}))?)(?:\/\d+)?$/i.exec(text);
  const ends = found?.slice(1).filter((end) => end !== undefined && /^\d/.test(end)) ?? [];
  return found !== null && ends.every((end) => Number(end) >= min && Number(end) <= max);
}

/** Each type of limit stands there once. */
function* limitTypes(place: Place, value: ValueMap): Iterable<InvalidField> {
  const seen = new Set<Value | undefined>();
  for (const limit of listIn(place, value, "limits")) {
    const type = valueAt(limit.value, "type");
    if (typeof type === "string" && seen.has(type)) {
      const answer = `Duplicate value: ${quote(type)}`;
      yield { ...missing(limit, "type", answer), problem: { kind: "notAllowed", value: type, keyword: "once", bound: type, answer } };
    }
    seen.add(type);
  }
}

/** Where the binding has no namespace of its own, its accounts say theirs. */
function* accounts(place: Place, value: ValueMap): Iterable<InvalidField> {
  for (const subject of listIn(place, value, "subjects")) {
    const isAccount = valueAt(subject.value, "kind") === "ServiceAccount";
    if (isAccount && isUnset(valueAt(subject.value, "namespace"))) yield missing(subject, "namespace", "Required value");
  }
}

/** A struct that says nothing without one of these fields. */
function anyOf(fields: readonly string[], answer: string): Rule {
  return function* ({ path, name }, value) {
    if (fields.every((key) => isUnset(value.get(key)))) yield { path, name, problem: { kind: "noneOf", fields }, answer };
  };
}

function needed(...keys: readonly string[]): Rule {
  return function* (place, value) {
    for (const key of keys) if (isUnset(value.get(key))) yield missing(place, key, "Required value");
  };
}

/** The types of a definition's fields. The server calls their place otherwise than the file does. */
function* schemaType(place: Place, value: ValueMap): Iterable<InvalidField> {
  const type = value.get("type") ?? "";
  const [around] = place.path.slice(-2);
  const isField = around?.kind === "field" && around.name === "properties";
  if (typeof type === "string" && type !== "" && !schemaTypes.includes(type))
    yield { ...missing(place, "type", ""), problem: { kind: "notAllowed", value: type, keyword: "enum", bound: schemaTypes, answer: "" } };
  else if (type === "" && isField && !isFreeSchema(place, value)) yield missing(place, "type", "");
  // The schema of a definition doesn't say that its own items are schemas too.
  for (const key of ["items", "additionalProperties"]) yield* schemasBelow(place, key, value.get(key));
}

function isFreeSchema({ path }: Place, value: ValueMap): boolean {
  return (
    ["int-or-string", "preserve-unknown-fields"].some((name) => value.get(`x-kubernetes-${name}`) === true) ||
    path.some((step) => step.kind === "field" && /^(?:allOf|anyOf|oneOf|not)$/.test(step.name))
  );
}

function* schemasBelow(place: Place, key: string, value: Value | undefined): Iterable<InvalidField> {
  if (!isMap(value)) return;
  const below = childOf(place, key, value, place.type);
  if (below.live === value) return;
  yield* schemaType(below, value);
  const fields = value.get("properties");
  if (!isMap(fields)) return;
  const around = childOf(below, "properties", fields, place.type);
  for (const [name, field] of fields) yield* schemasBelow(around, name, field);
}

const schemaTypes = ["array", "boolean", "integer", "number", "object", "string"];

/** Where one of the two is missing, the server names the other. */
function* webhookService(place: Place, value: ValueMap): Iterable<InvalidField> {
  if (isUnset(value.get("name"))) yield { ...missing(place, "name", "Required value"), name: `${place.name}.namespace` };
  if (isUnset(value.get("namespace"))) yield { ...missing(place, "namespace", "Required value"), name: `${place.name}.name` };
}

function priority(key: string, max: number): Rule {
  return function* (place, value) {
    const number = value.get(key) ?? 0;
    const answer = `Invalid value: ${number}: must be positive and less than ${max}`;
    if (number === 0) yield missing(place, key, answer);
    else if (typeof number === "number" && number > max) {
      yield { ...missing(place, key, answer), problem: { kind: "notAllowed", value: number, keyword: "maximum", bound: max, answer } };
    }
  };
}

/** What the pods of a namespace may do. */
function* podSecurity(place: Place, value: ValueMap): Iterable<InvalidField> {
  for (const mode of ["enforce", "audit", "warn"]) {
    const label = `pod-security.kubernetes.io/${mode}`;
    const level = valueAt(value, "metadata", "labels", label);
    if (typeof level !== "string" || securityLevels.includes(level) || valueAt(place.live, "metadata", "labels", label) === level) continue;
    const answer = `Invalid value: ${quote(level)}: must be one of ${securityLevels.join(", ")}`;
    const problem = { kind: "notAllowed", value: level, keyword: "enum", bound: securityLevels, answer } as const;
    yield { path: ["metadata", "labels", label].map(field), name: `metadata.labels[${label}]`, problem, answer };
  }
}

const securityLevels = ["privileged", "baseline", "restricted"];

/** Of every object, and of the pods that it makes. */
export function* labels(place: Place, value: ValueMap): Iterable<InvalidField> {
  const [own, before] = [value.get("labels"), valueAt(place.live ?? null, "labels") ?? null];
  for (const [label, text] of isMap(own) ? own : []) {
    if (typeof text !== "string" || text === valueAt(before, label)) continue;
    const isLong = text.length > 63;
    if (!isLong && /^(?:[A-Za-z0-9](?:[-A-Za-z0-9_.]*[A-Za-z0-9])?)?$/.test(text)) continue;
    const answer = `Invalid value: ${quote(text)}: ${isLong ? "must be no more than 63 bytes" : noLabel}`;
    const path = [...place.path, field("labels"), field(label)];
    const name = `${place.name.replace(/\.template\.metadata$/, ".template")}.labels`;
    yield { path, name, problem: { kind: "notAllowed", value: text, keyword: isLong ? "maxLength" : "label", bound: 63, answer }, answer };
  }
}

const noLabel =
  "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')";
