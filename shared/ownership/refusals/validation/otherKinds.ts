/** Validation of Services, Ingresses, RBAC, claims, CRDs, selectors and labels. */

import { compareQuantities } from "../../../apply/quantity.ts";
import { field } from "../../../fieldpath/pathElement.ts";
import { quoteAsGo } from "../../../fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueList, type ValueMap, valueAt } from "../../../fieldpath/value.ts";
import { validateDataSize } from "./dataSize.ts";
import { validateDataKeys } from "./keys.ts";
import {
  createChildField,
  createFieldError,
  createMissingFieldError,
  createNotAllowedError,
  type FieldUnderValidation,
  type InvalidField,
  isUnset,
  listItemsOfListField,
  requireAnyOf,
  requireFields,
  requireUniqueNames,
  type StructValidator,
  type ValidatorsByStruct,
} from "./model.ts";
import { refuseNegativeQuantities } from "./quantities.ts";
import { requireKeysOfSecretType } from "./secretTypes.ts";

function* validateServicePorts(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const ports = listItemsOfListField(node, "ports");
  if (ports.length === 0 && value.get("type") !== "ExternalName" && value.get("clusterIP") !== "None")
    yield createMissingFieldError(node, "ports", "Required value");
  for (const port of ports) {
    const otherPort = ports.find((candidate) => candidate !== port);
    if (otherPort === undefined || !isUnset(valueAt(port.value, "name"))) continue;
    yield createFieldError(port, "name", "Required value", {
      kind: "unnamedPort",
      other: [...otherPort.path, field("name")],
    });
  }
}

/** Only NodePort and LoadBalancer Services have node ports, and neither can be headless. */
function* validateServiceType(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const type = value.get("type");
  const createServiceTypeError = (parentNode: FieldUnderValidation, key: string, rejectedValue: Value): InvalidField =>
    createNotAllowedError(parentNode, key, {
      value: rejectedValue,
      keyword: "serviceType",
      bound: type ?? null,
      serverError: "",
    });
  if ((type === "NodePort" || type === "LoadBalancer") && value.get("clusterIP") === "None")
    yield createServiceTypeError(node, "clusterIP", "None");
  for (const port of type === "ClusterIP" ? listItemsOfListField(node, "ports") : []) {
    const nodePort = valueAt(port.value, "nodePort");
    if (typeof nodePort === "number" && nodePort !== 0) yield createServiceTypeError(port, "nodePort", nodePort);
  }
}

/** An RBAC rule needs resources or non-resource URLs. */
function* validateRbacRuleResources(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const isEmpty = (key: string): boolean =>
    (value.get(key) as ValueList | undefined)?.length === 0 || isUnset(value.get(key));
  if (!isEmpty("nonResourceURLs")) return;
  if (isEmpty("apiGroups"))
    yield createMissingFieldError(
      node,
      "apiGroups",
      "Required value: resource rules must supply at least one api group",
    );
  if (isEmpty("resources"))
    yield createMissingFieldError(
      node,
      "resources",
      "Required value: resource rules must supply at least one resource",
    );
}

/**
 * Creates a validator for a selector requirement's operator and values. `extraOperators` are allowed besides the
 * standard ones; their number of values is not checked.
 */
function createSelectorValuesValidator(extraOperators: readonly string[]): StructValidator {
  const operators = ["In", "NotIn", "Exists", "DoesNotExist", ...extraOperators];
  return function* (node, value) {
    const operator = value.get("operator");
    const values = value.get("values") ?? [];
    if (typeof operator !== "string" || operator === "" || !isList(values)) return;
    if (!operators.includes(operator)) {
      const serverError = `Invalid value: ${quoteAsGo(operator)}: not a valid selector operator`;
      yield createNotAllowedError(node, "operator", {
        value: operator,
        keyword: "enum",
        bound: operators,
        serverError,
      });
    } else if (["In", "NotIn"].includes(operator) && values.length === 0) {
      yield createMissingFieldError(
        node,
        "values",
        "Required value: must be specified when `operator` is 'In' or 'NotIn'",
      );
    } else if (["Exists", "DoesNotExist"].includes(operator) && values.length > 0) {
      const serverError = "Forbidden: may not be specified when `operator` is 'Exists' or 'DoesNotExist'";
      yield createNotAllowedError(node, "values", { value: values, keyword: "operator", bound: operator, serverError });
    }
  };
}

/** A PersistentVolumeClaim must request storage. For an existing claim the server reports further errors. */
function* validateStorageRequest(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const resources = value.get("resources");
  if (!isMap(resources) || !isUnset(valueAt(resources, "requests", "storage"))) return;
  yield {
    ...createMissingFieldError(node, ["resources", "requests", "storage"], ""),
    name: `${node.name}.resources[storage]`,
  };
}

/**
 * A claim's storage request can shrink only while it stays above the capacity, and cannot change before the claim is
 * bound.
 */
function* validatePvcResize(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const storageRequestKeys = ["spec", "resources", "requests", "storage"];
  const requestedSize = valueAt(value, ...storageRequestKeys);
  const liveRequestedSize = valueAt(node.live, ...storageRequestKeys);
  const capacity = valueAt(node.live, "status", "capacity", "storage");
  const phase = valueAt(node.live, "status", "phase");
  // Skip a StatefulSet's volumeClaimTemplates, which are not claims yet.
  if (node.path.length > 0 || requestedSize === undefined || liveRequestedSize === undefined || phase === undefined)
    return;
  const isBound = phase === "Bound";
  const compareRequestWith = (quantity: Value | undefined): number =>
    compareQuantities(String(requestedSize), String(quantity)) ?? 0;
  // After a failed expansion the request may shrink, as long as it stays above the capacity.
  const isResizing = (compareQuantities(String(capacity), String(liveRequestedSize)) ?? 0) < 0;
  const sizeChange = compareRequestWith(liveRequestedSize);
  const isAllowed = isBound ? sizeChange >= 0 || compareRequestWith(capacity) > 0 : sizeChange === 0;
  if (isAllowed) return;
  const sizeKeyword = isResizing ? "aboveCapacity" : "minimum";
  yield createNotAllowedError(node, storageRequestKeys, {
    value: requestedSize,
    keyword: isBound ? sizeKeyword : "unbound",
    bound: (isResizing ? capacity : liveRequestedSize) ?? null,
    serverError: "",
  });
}

/** An Ingress needs a default backend or rules. */
function* requireIngressBackendOrRules(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  if (!isUnset(value.get("defaultBackend")) || listItemsOfListField(node, "rules").length > 0) return;
  yield createMissingFieldError(
    node,
    isUnset(valueAt(node.live ?? null, "defaultBackend")) ? "rules" : "defaultBackend",
    "",
  );
}

/** Each limit type may occur only once. */
function* requireUniqueLimitRangeTypes(node: FieldUnderValidation): Iterable<InvalidField> {
  const seenTypes = new Set<Value | undefined>();
  for (const limit of listItemsOfListField(node, "limits")) {
    const type = valueAt(limit.value, "type");
    if (typeof type === "string" && seenTypes.has(type)) {
      const serverError = `Duplicate value: ${quoteAsGo(type)}`;
      yield createNotAllowedError(limit, "type", { value: type, keyword: "once", bound: type, serverError });
    }
    seenTypes.add(type);
  }
}

/** Service accounts in a cluster-scoped binding need a namespace. */
function* validateClusterRoleBindingSubjects(node: FieldUnderValidation): Iterable<InvalidField> {
  for (const subject of listItemsOfListField(node, "subjects")) {
    const isServiceAccount = valueAt(subject.value, "kind") === "ServiceAccount";
    if (isServiceAccount && isUnset(valueAt(subject.value, "namespace")))
      yield createMissingFieldError(subject, "namespace", "Required value");
  }
}

/** Validates the field types in a CRD. The server reports them at a different path than the file's. */
function* validateCrdSchemaType(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const type = value.get("type") ?? "";
  const [parentElement] = node.path.slice(-2);
  const isPropertySchema = parentElement?.kind === "field" && parentElement.name === "properties";
  if (typeof type === "string" && type !== "" && !openApiTypeNames.includes(type))
    yield createNotAllowedError(node, "type", {
      value: type,
      keyword: "enum",
      bound: openApiTypeNames,
      serverError: "",
    });
  else if (type === "" && isPropertySchema && !mayCrdSchemaOmitType(node, value))
    yield createMissingFieldError(node, "type", "");
  // The schema of the CRD kind does not declare these children as schemas, so descend explicitly.
  for (const key of ["items", "additionalProperties"]) yield* validateNestedSchemas(node, key, value.get(key));
}

function mayCrdSchemaOmitType({ path }: FieldUnderValidation, value: ValueMap): boolean {
  return (
    ["int-or-string", "preserve-unknown-fields"].some((name) => value.get(`x-kubernetes-${name}`) === true) ||
    path.some((step) => step.kind === "field" && /^(?:allOf|anyOf|oneOf|not)$/.test(step.name))
  );
}

function* validateNestedSchemas(
  node: FieldUnderValidation,
  key: string,
  value: Value | undefined,
): Iterable<InvalidField> {
  if (!isMap(value)) return;
  const schemaNode = createChildField(node, key, value, node.type);
  if (schemaNode.live === value) return;
  yield* validateCrdSchemaType(schemaNode, value);
  const fields = value.get("properties");
  if (!isMap(fields)) return;
  const propertiesNode = createChildField(schemaNode, "properties", fields, node.type);
  for (const [name, field] of fields) yield* validateNestedSchemas(propertiesNode, name, field);
}

const openApiTypeNames = ["array", "boolean", "integer", "number", "object", "string"];

/** A webhook's service needs a name and a namespace. If one is missing, the server's error names the other field. */
function* validateWebhookService(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  if (isUnset(value.get("name")))
    yield { ...createMissingFieldError(node, "name", "Required value"), name: `${node.name}.namespace` };
  if (isUnset(value.get("namespace")))
    yield { ...createMissingFieldError(node, "namespace", "Required value"), name: `${node.name}.name` };
}

function createApiServicePriorityValidator(key: string, max: number): StructValidator {
  return function* (node, value) {
    const priority = value.get(key) ?? 0;
    const serverError = `Invalid value: ${priority}: must be positive and less than ${max}`;
    if (priority === 0) yield createMissingFieldError(node, key, serverError);
    else if (typeof priority === "number" && priority > max) {
      yield createNotAllowedError(node, key, { value: priority, keyword: "maximum", bound: max, serverError });
    }
  };
}

/** Validates a namespace's Pod Security labels. */
function* validatePodSecurityLabels(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  for (const mode of ["enforce", "audit", "warn"]) {
    const label = `pod-security.kubernetes.io/${mode}`;
    const level = valueAt(value, "metadata", "labels", label);
    if (
      typeof level !== "string" ||
      podSecurityLevels.includes(level) ||
      valueAt(node.live, "metadata", "labels", label) === level
    )
      continue;
    const serverError = `Invalid value: ${quoteAsGo(level)}: must be one of ${podSecurityLevels.join(", ")}`;
    const problem = {
      kind: "notAllowed",
      value: level,
      keyword: "enum",
      bound: podSecurityLevels,
      serverError,
    } as const;
    yield { path: ["metadata", "labels", label].map(field), name: `metadata.labels[${label}]`, problem, serverError };
  }
}

const podSecurityLevels = ["privileged", "baseline", "restricted"];

/** Validates the labels of an object or pod template. */
export function* validateLabels(node: FieldUnderValidation, value: ValueMap): Iterable<InvalidField> {
  const labels = value.get("labels");
  const liveLabels = valueAt(node.live ?? null, "labels") ?? null;
  for (const [label, labelValue] of isMap(labels) ? labels : []) {
    if (typeof labelValue !== "string" || labelValue === valueAt(liveLabels, label)) continue;
    const isTooLong = labelValue.length > 63;
    if (!isTooLong && /^(?:[A-Za-z0-9](?:[-A-Za-z0-9_.]*[A-Za-z0-9])?)?$/.test(labelValue)) continue;
    const serverError = `Invalid value: ${quoteAsGo(labelValue)}: ${isTooLong ? "must be no more than 63 bytes" : invalidLabelMessage}`;
    const violation = { value: labelValue, keyword: isTooLong ? "maxLength" : "label", bound: 63, serverError };
    const name = `${node.name.replace(/\.template\.metadata$/, ".template")}.labels`;
    yield { ...createNotAllowedError(node, ["labels", label], violation), name };
  }
}

const invalidLabelMessage =
  "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')";

export const otherKindValidators: ValidatorsByStruct = {
  "api.core.EndpointSubset": [
    requireAnyOf(["addresses", "notReadyAddresses"], "Required value: must specify `addresses` or `notReadyAddresses`"),
  ],
  "api.core.ServiceSpec": [validateServicePorts, requireUniqueNames("ports"), validateServiceType],
  "api.core.ConfigMap": [validateDataKeys, validateDataSize],
  "api.core.Secret": [validateDataKeys, validateDataSize, requireKeysOfSecretType],
  "api.core.Namespace": [validatePodSecurityLabels],
  "api.core.ResourceQuotaSpec": [refuseNegativeQuantities("hard")],
  "api.core.LimitRangeSpec": [requireUniqueLimitRangeTypes],
  "api.core.PersistentVolumeClaimSpec": [validateStorageRequest],
  "api.core.PersistentVolumeClaim": [validatePvcResize],
  "api.core.NodeSelectorRequirement": [createSelectorValuesValidator(["Gt", "Lt"])],
  "api.rbac.PolicyRule": [validateRbacRuleResources],
  "api.rbac.ClusterRoleBinding": [validateClusterRoleBindingSubjects],
  "api.networking.NetworkPolicyPeer": [
    requireAnyOf(["podSelector", "namespaceSelector", "ipBlock"], "Required value: must specify a peer"),
  ],
  "api.networking.IngressSpec": [requireIngressBackendOrRules],
  "api.admissionregistration.ServiceReference": [validateWebhookService],
  "apimachinery.pkg.apis.meta.LabelSelectorRequirement": [createSelectorValuesValidator([])],
  "apiextensions-apiserver.pkg.apis.apiextensions.JSONSchemaProps": [validateCrdSchemaType],
  "kube-aggregator.pkg.apis.apiregistration.ServiceReference": [requireFields("namespace", "name")],
  "kube-aggregator.pkg.apis.apiregistration.APIServiceSpec": [
    createApiServicePriorityValidator("groupPriorityMinimum", 20_000),
    createApiServicePriorityValidator("versionPriority", 1000),
  ],
};
