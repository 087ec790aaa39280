/**
 * Required fields of built-in kinds that the recorded table lacks: they depend on a sibling, or the server reports them
 * at another path. The server's exact text is therefore not predicted.
 */
import { isBlank, isMap, stringAt, type ValueMap, valueAt } from "../../../fieldpath/value.ts";
import {
  createMissingFieldError,
  type FieldUnderValidation,
  findChildField,
  isUnset,
  listItemsOfListField,
  requireAnyOf,
  type StructValidator,
} from "./model.ts";

/** Requires the field at `keys`, below the struct, wherever the condition holds. */
function requireField(
  keys: readonly string[],
  isRequired: (value: ValueMap, node: FieldUnderValidation) => boolean = () => true,
): StructValidator {
  return function* (node, value) {
    if (!isBlank(valueAt(value, ...keys)) || !isRequired(value, node)) return;
    const parent = keys.slice(0, -1).reduce<FieldUnderValidation | undefined>(findChildField, node);
    yield parent === undefined
      ? createMissingFieldError(node, keys[0] ?? "", "")
      : createMissingFieldError(parent, keys.at(-1) ?? "", "");
  };
}

function validateChild(key: string, validator: StructValidator): StructValidator {
  return (node) => {
    const child = findChildField(node, key);
    return child !== undefined && isMap(child.value) ? validator(child, child.value) : [];
  };
}

function validateItems(key: string, validator: StructValidator): StructValidator {
  return (node) =>
    listItemsOfListField(node, key).flatMap((item) => (isMap(item.value) ? [...validator(item, item.value)] : []));
}

// The server accepts an empty `localhostProfile` for seccomp, so only a missing one is reported.
const requireLocalhostProfile = requireField(
  ["localhostProfile"],
  (profile) => profile.get("type") === "Localhost" && profile.get("localhostProfile") !== "",
);
const requireSelectorTerms = validateChild("selector", requireAnyOf(["matchLabels", "matchExpressions"], ""));

const requirePortNameOrNumber: StructValidator = (node, backend) =>
  ["name", "number"].every((key) => isUnset(valueAt(backend, "port", key)))
    ? [createMissingFieldError(node, "port", "")]
    : [];

const metricSources = ["ContainerResource", "External", "Object", "Pods", "Resource"];

/** Validators by unversioned type name. */
export const conditionalValidatorsByStruct: ReadonlyMap<string, readonly StructValidator[]> = new Map(
  Object.entries({
    "api.core.ServiceSpec": [requireField(["externalName"], (spec) => spec.get("type") === "ExternalName")],
    "api.core.PodSpec": [requireField(["dnsConfig"], (spec) => spec.get("dnsPolicy") === "None")],
    "api.core.HTTPHeader": [requireField(["name"])],
    "api.core.SeccompProfile": [requireLocalhostProfile],
    "api.core.AppArmorProfile": [requireLocalhostProfile],
    "api.core.Toleration": [
      requireField(["key"], (toleration) => toleration.get("operator") !== "Exists"),
      requireField(["effect"], (toleration) => !isUnset(toleration.get("tolerationSeconds"))),
    ],
    "api.core.PodDNSConfigOption": [requireField(["name"])],
    "api.core.ContainerResizePolicy": [requireField(["resourceName"]), requireField(["restartPolicy"])],
    "api.core.DownwardAPIVolumeFile": [
      requireField(["path"]),
      requireAnyOf(["fieldRef", "resourceFieldRef"], ""),
      validateChild("resourceFieldRef", requireField(["containerName"])),
    ],
    "api.core.ServiceAccountTokenProjection": [requireField(["path"])],
    "api.core.ClusterTrustBundleProjection": [requireAnyOf(["name", "signerName"], "")],
    "api.core.CSIVolumeSource": [validateChild("nodePublishSecretRef", requireField(["name"]))],
    "api.core.FCVolumeSource": [
      requireField(["targetWWNs"], (source) => isBlank(source.get("wwids"))),
      requireField(["lun"], (source) => !isBlank(source.get("targetWWNs"))),
    ],
    "api.core.GCEPersistentDiskVolumeSource": [requireField(["pdName"])],
    "api.apps.DeploymentSpec": [requireSelectorTerms],
    "api.apps.DaemonSetSpec": [requireSelectorTerms],
    // A claim silently drops a dataSource without a kind, but a claim template does not.
    "api.apps.StatefulSetSpec": [
      requireSelectorTerms,
      validateItems("volumeClaimTemplates", requireField(["metadata", "name"])),
      validateItems("volumeClaimTemplates", validateChild("spec", validateChild("dataSource", requireField(["kind"])))),
    ],
    "api.batch.JobSpec": [
      // If a new Job sets neither `completions` nor `parallelism`, both default to 1.
      requireField(
        ["completions"],
        (spec, { live }) => spec.get("completionMode") === "Indexed" && (spec.has("parallelism") || live !== undefined),
      ),
      requireField(["selector"], (spec) => spec.get("manualSelector") === true),
    ],
    "api.networking.HTTPIngressPath": [
      requireField(["path"], (path) => ["Exact", "Prefix"].includes(String(path.get("pathType")))),
    ],
    "api.networking.NetworkPolicyPort": [requireField(["port"], (port) => !isUnset(port.get("endPort")))],
    "api.networking.IngressBackend": [
      requireField(["service"], (backend) => isUnset(backend.get("resource"))),
      validateChild("resource", requireField(["kind"])),
    ],
    "api.networking.IngressServiceBackend": [requirePortNameOrNumber],
    "api.autoscaling.MetricSpec": metricSources.map((type) =>
      requireField([`${type.charAt(0).toLowerCase()}${type.slice(1)}`], (metric) => stringAt(metric, "type") === type),
    ),
    "api.autoscaling.PodsMetricSource": [requireField(["target", "averageValue"])],
    "api.autoscaling.ObjectMetricSource": [validateChild("target", requireAnyOf(["value", "averageValue"], ""))],
    "api.autoscaling.ExternalMetricSource": [validateChild("target", requireAnyOf(["value", "averageValue"], ""))],
  }),
);
