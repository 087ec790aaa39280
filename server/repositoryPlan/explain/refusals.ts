/** The errors with which the API server or kubectl refuses one object. Specific patterns come before generic ones. */
import type { KnownApplyError } from "./knownError.ts";

const unknownField = {
  reason: "is not in the cluster's schema",
  advice: "Correct its spelling or indentation. If the field is new, update the CRD first",
  ruleCodes: ["unknown-field"],
};
const wrongType = {
  reason: "has the wrong type",
  advice: "Quote the value if it must be a string, and remove the quotes if it must be a number or a boolean",
  ruleCodes: ["wrong-type", "yaml-problem"],
};
const missingMergeKey = {
  reason: "has a list item without its key, such as name or containerPort",
  advice: "Complete the item, or check its dash and indentation",
  ruleCodes: ["missing-merge-key"],
};

const blockingEntry = {
  fieldPathFormat: "schema",
  advice:
    "The manifest is right. Run kubectl ownership check on it for the manager's name and a patch that updates that entry's version",
  ruleCodes: ["unreadable-owners"],
} as const;

const decodingErrors: readonly KnownApplyError[] = [
  {
    pattern:
      /: field not declared in schema(?<=failed to convert \w{1,10} object at version (?<version>[\w./-]{1,300}): .{1,500})/g,
    reason: "does not exist in {version}, at which a managedFields entry of the live object is recorded",
    ...blockingEntry,
  },
  {
    pattern:
      /: field not declared in schema(?<=failed to convert (?:new|old|merged|pruned) object(?: to last applied version)?: .{1,500})/g,
    reason: "does not exist in an older version, at which a managedFields entry of the live object is recorded",
    ...blockingEntry,
  },
  { pattern: /: field not declared in schema/g, fieldPathFormat: "schema", ...unknownField },
  { pattern: /unknown field "(?<path>[^"\s]{1,400})"/g, ...unknownField },
  { pattern: /: expected (?:string|numeric|boolean|list|map)/g, fieldPathFormat: "schema", ...wrongType },
  {
    pattern: /cannot unmarshal [^:]{1,60}? into Go struct field \w{0,80}(?<path>\.[\w.]{1,400}) of type/g,
    ...wrongType,
  },
  { pattern: /in body must be of type/g, fieldPathFormat: "validation", ...wrongType },
  {
    pattern: /unrecognized type: \w|cannot convert \w{1,20} to \w|cannot restore (?:slice|map|struct) from/g,
    ...wrongType,
    reason: "has a value of the wrong type",
  },
  {
    pattern: /quantities must match the regular expression|unable to parse quantity's suffix/g,
    reason: "has a quantity that cannot be read",
    advice: "Write it like 500m, 2 or 512Mi",
    ruleCodes: ["wrong-type"],
  },
  {
    pattern: /illegal base64 data at input byte/g,
    reason: "has a value that is not base64",
    advice: "Encode it. In a Secret, plain text belongs under stringData",
    ruleCodes: ["wrong-type"],
  },
  {
    pattern: /: duplicate entries for key/g,
    fieldPathFormat: "schema",
    reason: "has two items with the same key",
    advice: "Remove or rename one of them",
    ruleCodes: ["duplicate-item"],
  },
  {
    pattern: /doesn't match \$setElementOrder list/g,
    reason: "has two list items with the same key, in the manifest or in the cluster",
    advice: "Remove one of them. If it is in the cluster, use kubectl edit",
    ruleCodes: ["duplicate-item"],
  },
  { pattern: /: element \d{1,6}: associative list/g, fieldPathFormat: "schema", ...missingMergeKey },
  { pattern: /does not contain declared merge key/g, ...missingMergeKey },
];

const metadataErrors: readonly KnownApplyError[] = [
  {
    pattern:
      /(?<kind>persistentvolumeclaims) "(?<name>[\w.-]{1,253})" is forbidden: only dynamically provisioned pvc can be resized/g,
    reason: "cannot grow: its StorageClass does not allow expansion, or it has none",
    advice:
      "Keep the live size, or first set allowVolumeExpansion: true in the class if its driver supports that. Force does not help",
    ruleCodes: ["claim-cannot-grow"],
  },
  {
    pattern: /: the object has been modified/g,
    reason: "was sent with an outdated resourceVersion",
    advice: "Remove metadata.resourceVersion from the manifest. If it has none, retry",
    ruleCodes: ["stale-resource-version"],
  },
  {
    pattern:
      /metadata\.managedFields must be nil|uid mismatch: |resourceVersion should not be set on objects to be created/g,
    reason: "was sent with metadata that only the server sets",
    advice: "Remove managedFields, uid and resourceVersion from the manifest",
    ruleCodes: ["server-set-field", "stale-resource-version"],
  },
  {
    pattern: /cannot use generate name with apply|resource name may not be empty|name must be provided/g,
    reason: "has no name",
    advice: "Set metadata.name. A manifest with generateName needs kubectl create",
    ruleCodes: ["generate-name"],
  },
  {
    pattern: /failed to decode managed fields/g,
    reason: "has managedFields in the cluster that the server cannot read",
    advice: "Reset the live object's managedFields. Force does not help",
    ruleCodes: ["unreadable-owners"],
  },
  {
    pattern: /request to convert CR to an invalid group\/version: (?<version>[\w./-]{0,300}\w)/g,
    reason: "has managedFields at {version}, which its CRD no longer has",
    advice:
      "Run kubectl ownership check for a patch that updates that entry's version, or put the version back into the CRD with served: false",
    ruleCodes: ["unreadable-owners"],
  },
  {
    pattern: /(?:: |")[iI]nvalid JSON [dD]ocument/g,
    reason: "has a last-applied annotation in the cluster that is not valid JSON",
    advice:
      "Remove the annotation kubectl.kubernetes.io/last-applied-configuration from the live object, then apply again",
    ruleCodes: ["unreadable-last-applied"],
  },
  {
    pattern: /[:*] (?<kind>[a-z0-9]{1,63})(?:\.[\w.-]{1,253})? "(?<name>[\w.:-]{1,253})" already exists/g,
    reason: "already exists",
    advice: "If the same object is declared twice, merge the two. Otherwise apply it instead of creating it",
    ruleCodes: ["same-object-twice", "existing-hook"],
  },
];

const validationErrors: readonly KnownApplyError[] = [
  {
    pattern: /: Too long(?<="sh\.helm\.release\.v1\.[\w.-]{1,80}" is invalid: data: Too long)/g,
    reason: "exceeds 1 MiB: the Helm release is too large",
    advice: "Helm stores every file of the chart's folder. List those that no template needs, and .git, in .helmignore",
    ruleCodes: ["release-too-large"],
  },
  {
    pattern:
      /is immutable|may not change once set|may not be changed in an update|cannot change roleRef|updates to \w{1,40} are forbidden|pod updates may not/g,
    reason: "cannot be changed after the object is created",
    advice: "Restore the live value, or create the object under a new name. --force-conflicts does not help",
    ruleCodes: ["immutable-field", "same-object-twice"],
  },
  {
    pattern: /updates to statefulset spec for fields other than/g,
    reason: "changes an immutable field, such as volumeClaimTemplates, serviceName or selector",
    advice:
      "Restore the live value, or run kubectl delete --cascade=orphan on the StatefulSet and apply again. Do not do that after renaming a volumeClaimTemplate: the pods would start on empty PVCs",
    ruleCodes: ["immutable-field"],
  },
  {
    pattern:
      /may not be specified when (?:`value`|strategy)|only allowed for updateStrategy|may not have more than one field specified|may not specify more than 1 \w{1,20} type|cannot be both set|may (?:not|only) be used when `type` is/g,
    reason: "cannot be combined with another field",
    advice:
      "The other field may be left over in the live object. If a previous tool holds it, remove that manager with kubectl ownership migrate --retire. Otherwise change both there in one kubectl edit",
    ruleCodes: ["excluded-field", "invalid-field"],
  },
  {
    pattern: /field can not be less than/g,
    reason: "cannot shrink",
    advice: "Use at least the live size",
    ruleCodes: ["invalid-field"],
  },
  {
    pattern: /must be specified for an update/g,
    reason: "is missing from the update",
    advice: "If the last-applied annotation has a resourceVersion, remove it with kubectl apply edit-last-applied",
    ruleCodes: ["stale-resource-version"],
  },
  {
    pattern: /missing from spec\.versions|must appear in spec\.versions/g,
    reason: "names a version that the CRD no longer has",
    advice:
      "Keep that version in spec.versions until its objects are migrated and it is removed from status.storedVersions",
    ruleCodes: ["crd-ownership-change"],
  },
  {
    pattern: /annotations: Too long/g,
    reason: "is too large, usually because of kubectl's last-applied annotation",
    advice: ({ serverSide }) =>
      serverSide === undefined ? "Shorten its annotations, or apply it server-side" : `Apply with ${serverSide}`,
    ruleCodes: ["annotation-too-large"],
  },
  {
    pattern: /no new finalizers can be added/g,
    reason: "takes no new finalizer, because the object is being deleted",
    advice: "Wait until it is gone, then apply",
    ruleCodes: ["being-deleted"],
  },
  {
    pattern: /: Duplicate value:/g,
    reason: "is the same as in another item of its list",
    advice:
      "Rename or remove one. The other item may be left over in the live object: if so, remove it with kubectl edit",
    ruleCodes: ["invalid-field", "duplicate-item"],
  },
  {
    pattern: /: Required value/g,
    reason: "is required",
    advice: "Add it to the manifest",
    ruleCodes: ["invalid-field"],
  },
  {
    pattern: /(?<!patch|""): (?:Invalid value|Forbidden|Unsupported value|Too long|Too many|Not found):/g,
    reason: "failed the server's validation",
    advice:
      "Correct it as the error says. If the manifest lacks this field, it is left over in the live object. Force does not help",
    ruleCodes: ["invalid-field", "excluded-field", "immutable-field"],
  },
];

const adviceOnResources = "Set the container's resources as the error says, or change that policy of the namespace";

/** Errors that a workload's controller gets when it creates a pod, and records in an event. */
const podRefusals: readonly KnownApplyError[] = [
  {
    pattern: /violates? PodSecurity "(?<level>baseline|restricted):/g,
    reason: "The pod violates the Pod Security level {level}. Where that is enforced, it does not start",
    advice:
      "Change the fields that the error lists, or use a namespace whose pod-security.kubernetes.io/enforce label allows them",
    ruleCodes: ["pod-security"],
  },
  {
    pattern: /is forbidden: (?:failed|exceeded) quota: (?<quota>[\w.-]{1,253})/g,
    reason: "ResourceQuota {quota} refuses the object: it lacks a request or limit, or there is no room for it",
    advice: adviceOnResources,
    ruleCodes: ["pod-resources"],
  },
  {
    pattern:
      /is forbidden: \[?(?:m(?:in|ax)imum [\w./-]{1,317} usage|[\w./-]{1,317} max limit to request ratio) per (?:Container|Pod)/g,
    reason: "A LimitRange of the namespace refuses the pod's resources",
    advice: adviceOnResources,
    ruleCodes: ["pod-resources"],
  },
];

export const objectRefusals: readonly KnownApplyError[] = [
  ...podRefusals.map((error): KnownApplyError => ({ ...error, isSentence: true })),
  ...decodingErrors,
  ...metadataErrors,
  ...validationErrors.map((error): KnownApplyError => ({ ...error, fieldPathFormat: "validation" })),
];
