/** Validation of Services, Ingresses, RBAC, claims, CRDs, selectors and labels. */

import { compareQuantities } from "../../apply/quantity.ts";
import { field } from "../../fieldpath/pathElement.ts";
import { quote } from "../../fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap, valueAt } from "../../fieldpath/value.ts";
import {
  getChild,
  type InvalidField,
  isUnset,
  listItemsAt,
  type Node,
  reportMissing,
  requireUniqueNames,
  type Validator,
} from "./model.ts";

export function* validateServicePorts(node: Node, value: ValueMap): Iterable<InvalidField> {
  const ports = listItemsAt(node, value, "ports");
  if (ports.length === 0 && value.get("type") !== "ExternalName" && value.get("clusterIP") !== "None")
    yield reportMissing(node, "ports", "Required value");
  for (const port of ports) {
    const other = ports.find((one) => one !== port);
    if (other === undefined || !isUnset(valueAt(port.value, "name"))) continue;
    yield { ...reportMissing(port, "name", "Required value"), problem: { kind: "unnamedPort", other: [...other.path, field("name")] } };
  }
  yield* requireUniqueNames("ports")(node, value);
}

/** Only NodePort and LoadBalancer Services have node ports, and neither can be headless. */
export function* validateServiceType(node: Node, value: ValueMap): Iterable<InvalidField> {
  const type = value.get("type");
  const refuse = (at: Node, key: string, found: Value): InvalidField => ({
    ...reportMissing(at, key, ""),
    problem: { kind: "notAllowed", value: found, keyword: "serviceType", bound: type ?? null, serverError: "" },
  });
  if ((type === "NodePort" || type === "LoadBalancer") && value.get("clusterIP") === "None") yield refuse(node, "clusterIP", "None");
  for (const port of type === "ClusterIP" ? listItemsAt(node, value, "ports") : []) {
    const nodePort = valueAt(port.value, "nodePort");
    if (typeof nodePort === "number" && nodePort !== 0) yield refuse(port, "nodePort", nodePort);
  }
}

/** An RBAC rule needs resources or non-resource URLs. */
export function* validateRuleResources(node: Node, value: ValueMap): Iterable<InvalidField> {
  const isEmpty = (key: string): boolean => (value.get(key) as ValueList | undefined)?.length === 0 || isUnset(value.get(key));
  if (!isEmpty("nonResourceURLs")) return;
  if (isEmpty("apiGroups")) yield reportMissing(node, "apiGroups", "Required value: resource rules must supply at least one api group");
  if (isEmpty("resources")) yield reportMissing(node, "resources", "Required value: resource rules must supply at least one resource");
}

/** `more`: operators allowed in addition to the standard ones. Their value counts are not checked. */
export function validateSelectorValues(more: readonly string[]): Validator {
  const operators = ["In", "NotIn", "Exists", "DoesNotExist", ...more];
  return function* (node, value) {
    const [operator, values] = [value.get("operator"), value.get("values") ?? []];
    if (typeof operator !== "string" || operator === "" || !isList(values)) return;
    const notAllowed = (key: string, found: Value, keyword: string, bound: Value, serverError: string): InvalidField => ({
      ...reportMissing(node, key, serverError),
      problem: { kind: "notAllowed", value: found, keyword, bound, serverError },
    });
    if (!operators.includes(operator)) {
      yield notAllowed("operator", operator, "enum", operators, `Invalid value: ${quote(operator)}: not a valid selector operator`);
    } else if (["In", "NotIn"].includes(operator) && values.length === 0) {
      yield reportMissing(node, "values", "Required value: must be specified when `operator` is 'In' or 'NotIn'");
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

/** A PersistentVolumeClaim must request storage. For an existing claim the server reports further errors. */
export function* validateStorageRequest(node: Node, value: ValueMap): Iterable<InvalidField> {
  const resources = value.get("resources");
  if (!isMap(resources) || !isUnset(valueAt(resources, "requests", "storage"))) return;
  const path = [...node.path, ...["resources", "requests", "storage"].map(field)];
  yield { path, name: `${node.name}.resources[storage]`, problem: { kind: "missing" }, serverError: "" };
}

/** A claim's storage request cannot shrink, even if its capacity is larger, and cannot change before the claim is bound. */
export function* validateClaimSize(node: Node, value: ValueMap): Iterable<InvalidField> {
  const steps = ["spec", "resources", "requests", "storage"];
  const [requested, before, capacity, phase] = [
    valueAt(value, ...steps),
    ...[steps, ["status", "capacity", "storage"], ["status", "phase"]].map((at) => valueAt(node.live, ...at)),
  ];
  // Skip a StatefulSet's volumeClaimTemplates, which are not claims yet.
  if (node.path.length > 0 || requested === undefined || before === undefined || phase === undefined) return;
  const isBound = phase === "Bound";
  const compareWith = (quantity: Value | undefined): number => compareQuantities(String(requested), String(quantity)) ?? 0;
  // After a failed expansion the request may shrink, as long as it stays above the capacity.
  const least = (compareQuantities(String(capacity), String(before)) ?? 0) < 0 ? capacity : before;
  if (isBound ? compareWith(before) >= 0 || compareWith(capacity) > 0 : compareWith(before) === 0) return;
  const problem = {
    kind: "notAllowed",
    value: requested,
    keyword: isBound ? "minimum" : "unbound",
    bound: least ?? null,
    serverError: "",
  } as const;
  yield { path: steps.map(field), name: steps.join("."), problem, serverError: "" };
}

/** An Ingress needs a default backend or rules. */
export function* validateIngressBackends(node: Node, value: ValueMap): Iterable<InvalidField> {
  if (!isUnset(value.get("defaultBackend")) || listItemsAt(node, value, "rules").length > 0) return;
  yield reportMissing(node, isUnset(valueAt(node.live ?? null, "defaultBackend")) ? "rules" : "defaultBackend", "");
}

export function* validateIngressBackend(node: Node, value: ValueMap): Iterable<InvalidField> {
  if (isUnset(value.get("service")) && isUnset(value.get("resource"))) yield reportMissing(node, "service", "");
}

/** The server reports a missing port at the enclosing backend. */
export function* validateBackendPort(node: Node, value: ValueMap): Iterable<InvalidField> {
  if (["name", "number"].every((key) => isUnset(valueAt(value, "port", key)))) yield reportMissing(node, "port", "");
}

/** Each limit type may occur only once. */
export function* validateLimitTypes(node: Node, value: ValueMap): Iterable<InvalidField> {
  const seen = new Set<Value | undefined>();
  for (const limit of listItemsAt(node, value, "limits")) {
    const type = valueAt(limit.value, "type");
    if (typeof type === "string" && seen.has(type)) {
      const serverError = `Duplicate value: ${quote(type)}`;
      yield {
        ...reportMissing(limit, "type", serverError),
        problem: { kind: "notAllowed", value: type, keyword: "once", bound: type, serverError },
      };
    }
    seen.add(type);
  }
}

/** Service accounts in a cluster-scoped binding need a namespace. */
export function* validateBindingSubjects(node: Node, value: ValueMap): Iterable<InvalidField> {
  for (const subject of listItemsAt(node, value, "subjects")) {
    const isAccount = valueAt(subject.value, "kind") === "ServiceAccount";
    if (isAccount && isUnset(valueAt(subject.value, "namespace"))) yield reportMissing(subject, "namespace", "Required value");
  }
}

/** Validates the field types in a CRD. The server reports them at a different path than the file's. */
export function* validateCrdSchemaType(node: Node, value: ValueMap): Iterable<InvalidField> {
  const type = value.get("type") ?? "";
  const [around] = node.path.slice(-2);
  const isField = around?.kind === "field" && around.name === "properties";
  if (typeof type === "string" && type !== "" && !schemaTypes.includes(type))
    yield {
      ...reportMissing(node, "type", ""),
      problem: { kind: "notAllowed", value: type, keyword: "enum", bound: schemaTypes, serverError: "" },
    };
  else if (type === "" && isField && !isFreeSchema(node, value)) yield reportMissing(node, "type", "");
  // The schema of the CRD kind does not declare these children as schemas, so descend explicitly.
  for (const key of ["items", "additionalProperties"]) yield* schemasBelow(node, key, value.get(key));
}

function isFreeSchema({ path }: Node, value: ValueMap): boolean {
  return (
    ["int-or-string", "preserve-unknown-fields"].some((name) => value.get(`x-kubernetes-${name}`) === true) ||
    path.some((step) => step.kind === "field" && /^(?:allOf|anyOf|oneOf|not)$/.test(step.name))
  );
}

function* schemasBelow(node: Node, key: string, value: Value | undefined): Iterable<InvalidField> {
  if (!isMap(value)) return;
  const below = getChild(node, key, value, node.type);
  if (below.live === value) return;
  yield* validateCrdSchemaType(below, value);
  const fields = value.get("properties");
  if (!isMap(fields)) return;
  const around = getChild(below, "properties", fields, node.type);
  for (const [name, field] of fields) yield* schemasBelow(around, name, field);
}

const schemaTypes = ["array", "boolean", "integer", "number", "object", "string"];

/** If the service's name or namespace is missing, the server's error names the other field. */
export function* validateWebhookService(node: Node, value: ValueMap): Iterable<InvalidField> {
  if (isUnset(value.get("name"))) yield { ...reportMissing(node, "name", "Required value"), name: `${node.name}.namespace` };
  if (isUnset(value.get("namespace"))) yield { ...reportMissing(node, "namespace", "Required value"), name: `${node.name}.name` };
}

export function validatePriority(key: string, max: number): Validator {
  return function* (node, value) {
    const number = value.get(key) ?? 0;
    const serverError = `Invalid value: ${number}: must be positive and less than ${max}`;
    if (number === 0) yield reportMissing(node, key, serverError);
    else if (typeof number === "number" && number > max) {
      yield {
        ...reportMissing(node, key, serverError),
        problem: { kind: "notAllowed", value: number, keyword: "maximum", bound: max, serverError },
      };
    }
  };
}

/** Validates a namespace's Pod Security labels. */
export function* validatePodSecurityLabels(node: Node, value: ValueMap): Iterable<InvalidField> {
  for (const mode of ["enforce", "audit", "warn"]) {
    const label = `pod-security.kubernetes.io/${mode}`;
    const level = valueAt(value, "metadata", "labels", label);
    if (typeof level !== "string" || securityLevels.includes(level) || valueAt(node.live, "metadata", "labels", label) === level) continue;
    const serverError = `Invalid value: ${quote(level)}: must be one of ${securityLevels.join(", ")}`;
    const problem = { kind: "notAllowed", value: level, keyword: "enum", bound: securityLevels, serverError } as const;
    yield { path: ["metadata", "labels", label].map(field), name: `metadata.labels[${label}]`, problem, serverError };
  }
}

const securityLevels = ["privileged", "baseline", "restricted"];

/** Validates the labels of an object or pod template. */
export function* validateLabels(node: Node, value: ValueMap): Iterable<InvalidField> {
  const [own, before] = [value.get("labels"), valueAt(node.live ?? null, "labels") ?? null];
  for (const [label, text] of isMap(own) ? own : []) {
    if (typeof text !== "string" || text === valueAt(before, label)) continue;
    const isLong = text.length > 63;
    if (!isLong && /^(?:[A-Za-z0-9](?:[-A-Za-z0-9_.]*[A-Za-z0-9])?)?$/.test(text)) continue;
    const serverError = `Invalid value: ${quote(text)}: ${isLong ? "must be no more than 63 bytes" : noLabel}`;
    const path = [...node.path, field("labels"), field(label)];
    const name = `${node.name.replace(/\.template\.metadata$/, ".template")}.labels`;
    yield {
      path,
      name,
      problem: { kind: "notAllowed", value: text, keyword: isLong ? "maxLength" : "label", bound: 63, serverError },
      serverError,
    };
  }
}

const noLabel =
  "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')";
