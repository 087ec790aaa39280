/**
 * Finds the errors with which the API server refuses an apply, either before or right after it merges the manifest into
 * the live object.
 *
 * Invariant: status codes and messages match the server's, except for Go internals. Only the server's first error is
 * returned. Counterpart in Go: managedfields/internal structuredmerge.go, apiserver's patch handler.
 */
import { fieldPath } from "../fieldpath/pathElement.ts";
import { has } from "../fieldpath/set.ts";
import { isList, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { findBundledKind } from "../schema/bundled.ts";
import { printValidationProblems, validate } from "../typed/validate.ts";
import { findUnparsableValues } from "./goValues.ts";
import { withoutManagedFields } from "./liveObject.ts";
import { isInSameApiGroup } from "./managedFields.ts";
import type { ApplyOutcome, ServerSideApplyRequest } from "./model.ts";
import { isZeroResourceVersion, requiresResourceVersion } from "./unconditionalUpdate.ts";

type ApplyRefusal = Extract<ApplyOutcome, { verdict: "refused" }>;

/**
 * Returns the first error that the server would report before merging. It checks, in this order: undecodable
 * managedFields entries, managedFields in the manifest, schema errors, removed API versions.
 */
export function findRefusalBeforeMerge(request: ServerSideApplyRequest): ApplyRefusal | undefined {
  const { live, config, type } = request;
  const [decodeError] = live?.problems ?? [];
  if (decodeError !== undefined) return createRefusal(500, `failed to decode managed fields: ${decodeError}`);
  if (isList(valueAt(config, "metadata", "managedFields")))
    return createRefusal(400, "metadata.managedFields must be nil");
  const problems = validate(config, type, { allowDuplicates: false });
  const [firstProblem] = problems;
  if (firstProblem !== undefined) {
    return {
      ...createRefusal(
        500,
        `failed to create typed patch object (${formatObjectIdentity(request)}): ${printValidationProblems(problems)}`,
      ),
      path: firstProblem.path,
    };
  }
  return refuseFailedVersionConversion(request);
}

/**
 * Rejects a manifest value that cannot be decoded into the built-in kind's Go type. If managedFields entries at another
 * API version force a conversion, the server reports this error before it checks for conflicts.
 */
export function refuseUnparsableValue(
  request: ServerSideApplyRequest,
  needsConversion: boolean,
): ApplyRefusal | undefined {
  const [unreadableValue] = findUnparsableValues(request.config, request.type);
  if (unreadableValue === undefined) return undefined;
  const conversionDetail = needsConversion ? "" : ` (${formatObjectIdentity(request)}) to proper version`;
  const message = `failed to convert new object${conversionDetail}: unable to convert unstructured object to ${formatGroupVersionKind(request.config)}: ${unreadableValue.reason}`;
  return { ...createRefusal(500, message), path: unreadableValue.path };
}

/** Rejects a manifest that has no name, or whose uid or resourceVersion does not match the live object. */
export function refuseFailedPrecondition({
  live,
  config,
  resetFields,
}: Pick<ServerSideApplyRequest, "live" | "config" | "resetFields">): ApplyRefusal | undefined {
  const name = stringAt(live?.object, "metadata", "name") ?? stringAt(config, "metadata", "name") ?? "";
  if (name === "") return createRefusal(400, "the name of the object was undeterminable: name must be provided");
  const objectRef = { apiVersion: stringAt(config, "apiVersion") ?? "", kind: stringAt(config, "kind") ?? "", name };
  const uid = stringAt(config, "metadata", "uid") ?? "";
  const resourceVersion = stringAt(config, "metadata", "resourceVersion") ?? "";
  if (live === undefined) {
    const reason = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
    return uid === "" ? undefined : createRefusal(409, formatPreconditionError(objectRef, reason));
  }
  if (isZeroResourceVersion(resourceVersion)) {
    if (requiresResourceVersion(objectRef.apiVersion, objectRef.kind))
      return createRefusal(422, formatMissingVersionError(objectRef));
  } else if (resourceVersion !== "" && resourceVersion !== stringAt(live.object, "metadata", "resourceVersion")) {
    return createRefusal(409, formatPreconditionError(objectRef, objectModifiedMessage));
  }
  if (uid === "" || uid === stringAt(live.object, "metadata", "uid") || has(resetFields, fieldPath("metadata")))
    return undefined;
  return createRefusal(
    422,
    formatInvalidObjectError(live.object, `metadata.uid: Invalid value: "${uid}": field is immutable`),
  );
}

/** The server's error message for an object that fails validation. */
export function formatInvalidObjectError(object: Value, reasons: string): string {
  const kind = stringAt(object, "kind") ?? "";
  const name = stringAt(object, "metadata", "name") ?? "";
  return `${kind}${formatGroupSuffix(stringAt(object, "apiVersion") ?? "")} "${name}" is invalid: ${reasons}`;
}

/** The server's error message for an update without the resourceVersion that its kind requires. */
export function formatMissingVersionError(object: ObjectRef): string {
  const reason = "metadata.resourceVersion: Invalid value: 0: must be specified for an update";
  return `${getQualifiedResourceName(object)} "${object.name}" is invalid: ${reason}`;
}

/** The server's error message for a stale resourceVersion. */
export const objectModifiedMessage =
  "the object has been modified; please apply your changes to the latest version and try again";

interface ObjectRef {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
}

/** The server's error message for a failed precondition. */
export function formatPreconditionError(object: ObjectRef, reason: string): string {
  return `Operation cannot be fulfilled on ${getQualifiedResourceName(object)} "${object.name}": ${reason}`;
}

/** The qualified resource name, "deployments.apps". Custom kinds are assumed to have a regular plural. */
export function getQualifiedResourceName({ apiVersion, kind }: Omit<ObjectRef, "name">): string {
  return `${findBundledKind(apiVersion, kind)?.resource ?? `${kind.toLowerCase()}s`}${formatGroupSuffix(apiVersion)}`;
}

function formatGroupSuffix(apiVersion: string): string {
  return apiVersion.includes("/") ? `.${apiVersion.slice(0, apiVersion.indexOf("/"))}` : "";
}

/**
 * Returns the server's error if it cannot convert the live object to another API version. The server converts the
 * object whenever a managedFields entry has an API version other than the manifest's. The conversion fails if the
 * object has duplicate keys, or if the entry's version has been removed.
 */
function refuseFailedVersionConversion({
  live,
  config,
  type,
  versions,
}: ServerSideApplyRequest): ApplyRefusal | undefined {
  const apiVersion = stringAt(config, "apiVersion") ?? "";
  const isBuiltIn = findBundledKind(apiVersion, stringAt(config, "kind") ?? "") !== undefined;
  // For a built-in kind, the server silently drops the managedFields entries of another API group, so skip them.
  const otherVersionEntries =
    live?.managedFields.filter(
      (entry) => entry.apiVersion !== apiVersion && (!isBuiltIn || isInSameApiGroup(entry, apiVersion)),
    ) ?? [];
  if (live === undefined || otherVersionEntries.length === 0) return undefined;
  const removedVersionEntry = otherVersionEntries.find((entry) => versions?.includes(entry.apiVersion) === false);
  if (removedVersionEntry !== undefined && !isBuiltIn) {
    return createRefusal(500, `request to convert CR to an invalid group/version: ${removedVersionEntry.apiVersion}`);
  }
  const problems = validate(withoutManagedFields(live.object), type, { allowDuplicates: false });
  return problems.length === 0
    ? undefined
    : createRefusal(500, `failed to convert the live object: ${printValidationProblems(problems)}`);
}

function formatObjectIdentity({ config }: ServerSideApplyRequest): string {
  const namespace = stringAt(config, "metadata", "namespace") ?? "";
  const name = stringAt(config, "metadata", "name") ?? "";
  return `${namespace}/${name}; ${formatGroupVersionKind(config)}`;
}

export function createRefusal(code: number, message: string): ApplyRefusal {
  return { verdict: "refused", code, message };
}

/** The group, version and kind as Go prints them: "/v1" for the core group. */
function formatGroupVersionKind(config: Value): string {
  const apiVersion = stringAt(config, "apiVersion") ?? "";
  return `${apiVersion.includes("/") ? "" : "/"}${apiVersion}, Kind=${stringAt(config, "kind") ?? ""}`;
}
