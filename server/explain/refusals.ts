/** The errors, other than field conflicts, that the Explain Apply Error command recognizes. Specific patterns come before generic ones. */

export interface KnownApplyError {
  readonly pattern: RegExp;
  /** Where the field path appears: right before the match, or at the start of a "PATH: Invalid value: …" error. */
  readonly fieldPathFormat?: "schema" | "validation";
  /** The error is about the command's flags, not about an object. */
  readonly isAboutFlags?: true;
  readonly reason: string;
  readonly advice: string;
}

const unknownFieldTexts = {
  reason: "is not in the cluster's schema",
  advice: "Correct its spelling or indentation. If the field is new, update the CRD first",
};
const defineValidationError = (pattern: RegExp, reason: string, advice: string): KnownApplyError => ({
  pattern,
  fieldPathFormat: "validation",
  reason,
  advice,
});

export const knownApplyErrors: readonly KnownApplyError[] = [
  { pattern: /: field not declared in schema/g, fieldPathFormat: "schema", ...unknownFieldTexts },
  { pattern: /unknown field "(?<path>[^"\s]{1,400})"/g, ...unknownFieldTexts },
  {
    pattern: /: expected (?:string|numeric|boolean|list|map)/g,
    fieldPathFormat: "schema",
    reason: "has the wrong type",
    advice: "Quote the value if it must be a string, and remove the quotes if it must be a number or a boolean",
  },
  {
    pattern: /: duplicate entries for key/g,
    fieldPathFormat: "schema",
    reason: "has two items with the same key",
    advice: "Remove or rename one of them",
  },
  {
    pattern: /: the object has been modified/g,
    reason: "was sent with an outdated resourceVersion",
    advice: "Remove metadata.resourceVersion from the manifest. If it has none, retry",
  },
  {
    pattern: /exists and cannot be imported into the current release/g,
    reason: "already exists and is not part of this Helm release",
    advice: "Rename it in the chart, or adopt it with --take-ownership once no other release deploys it",
  },
  {
    pattern: /is part of applications /g,
    reason: "is deployed by two Argo CD Applications",
    advice: "Deploy it from one only. Make sure that the other does not prune it",
  },
  {
    pattern: /forceConflicts enabled when serverSideApply disabled/g,
    isAboutFlags: true,
    reason: "Helm's --force-conflicts needs server-side apply",
    advice: "Use --server-side=true --force-conflicts together",
  },
  {
    pattern: /cannot use server-side apply and force replace together/g,
    isAboutFlags: true,
    reason: "Helm's --force-replace does not work with server-side apply",
    advice: "To overwrite conflicting fields, use --force-conflicts instead",
  },
  defineValidationError(
    /is immutable|may not change once set|cannot change roleRef/g,
    "cannot be changed after the object is created",
    "Restore the live value, or create the object under a new name. --force-conflicts does not help",
  ),
  defineValidationError(
    /updates to statefulset spec for fields other than/g,
    "changes an immutable field, such as volumeClaimTemplates, serviceName or selector",
    "Restore the live value, or delete the StatefulSet with --cascade=orphan and apply again",
  ),
  defineValidationError(/field can not be less than/g, "cannot shrink", "Use at least the live size"),
  defineValidationError(
    /must be specified for an update/g,
    "is missing from the update",
    "If the last-applied annotation has a resourceVersion, remove it with kubectl apply edit-last-applied",
  ),
  defineValidationError(
    /missing from spec\.versions|must appear in spec\.versions/g,
    "names a version that the CRD no longer has",
    "Keep that version in spec.versions until its objects are migrated and it is removed from status.storedVersions",
  ),
  defineValidationError(
    /annotations: Too long/g,
    "is too large, usually because of kubectl's last-applied annotation",
    "Apply with --server-side",
  ),
  defineValidationError(/: Required value/g, "is required", "Add it to the manifest"),
  defineValidationError(
    /(?<!patch): (?:Invalid value|Forbidden|Unsupported value|Duplicate value|Too long|Not found):/g,
    "failed the server's validation",
    "Correct it as the error says. This is not an ownership conflict, so force does not help",
  ),
];
