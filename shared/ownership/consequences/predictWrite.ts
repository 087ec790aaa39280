/**
 * Predicts how any write changes a live object's values and owners: a PUT or any of the four patch types, on the
 * object, its status or its scale.
 * Invariant: a rejection has the server's status code, and its message if the exact text is known. Immutability is the
 * only validation modelled; admission and unknown server defaults are not.
 * Counterpart in Go: apiserver's handlers for update and patch, registry's `Store.Update`.
 */
import { equalManagedFields, serverSetMetadata } from "../../apply/acceptedOutcome.ts";
import { normalizeAsServerStores, normalizeCustomResourceMetadata } from "../../apply/asStored.ts";
import { refuseForbiddenNull } from "../../apply/forbiddenNull.ts";
import { restoreResetFields, validateLiveObject, withoutManagedFields } from "../../apply/liveObject.ts";
import { sortManagedFieldsEntries } from "../../apply/managedFields.ts";
import type { ApplyOutcome } from "../../apply/model.ts";
import { predictApply } from "../../apply/predictApply.ts";
import { predictUpdate } from "../../apply/predictUpdate.ts";
import {
  createRefusal,
  formatInvalidObjectError,
  formatMissingVersionError,
  formatPreconditionError,
  getQualifiedResourceName,
  objectModifiedMessage,
} from "../../apply/refusals.ts";
import { getResetFields } from "../../apply/resetFields.ts";
import { fromScaleManagedFields, toScaleManagedFields } from "../../apply/scaleManagedFields.ts";
import { withServerSetFields } from "../../apply/serverFields.ts";
import { isZeroResourceVersion, requiresResourceVersion } from "../../apply/unconditionalUpdate.ts";
import { applyJsonMergePatch } from "../../clientside/jsonMerge.ts";
import { applyJsonPatch } from "../../clientside/jsonPatch.ts";
import type { PatchProblem } from "../../clientside/patching.ts";
import { applyStrategicPatch } from "../../clientside/strategicApply.ts";
import { equalValues } from "../../fieldpath/compare.ts";
import { utf8Length } from "../../fieldpath/json.ts";
import { fieldPath } from "../../fieldpath/pathElement.ts";
import { createFieldSet, emptySet, union } from "../../fieldpath/set.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../../fieldpath/value.ts";
import { isBuiltInKind } from "../../schema/bundled.ts";
import { deducedType } from "../../schema/deduced.ts";
import type { SchemaType } from "../../schema/model.ts";
import { getFieldType, getListItemType } from "../../schema/resolve.ts";
import { typeAtPath } from "../../typed/atPath.ts";
import { printValidationProblems, validate } from "../../typed/validate.ts";
import { replicasPath, withDefaults } from "../model/defaults.ts";
import type { LiveObject, Snapshot } from "../model/snapshot.ts";
import { convertMaskedStringData } from "../model/stringData.ts";
import { findImmutableChangeInUpdate } from "../refusals/validation/immutable.ts";

/** A request to the API server. */
export interface WriteRequest {
  /** `replace` is a PUT request; the other values are PATCH types. */
  readonly how: "replace" | "apply" | "merge" | "strategic" | "json";
  /** The subresource to write, such as "status" or "scale"; "" for the main resource. */
  readonly subresource: string;
  readonly body: Value;
  readonly manager: string;
  /** Whether an apply forces conflicts. */
  readonly force: boolean;
  /** The RFC 3339 timestamp for new managedFields entries, if any. */
  readonly time?: string;
}

/** The object that is written. */
export interface WriteTarget {
  readonly object: Pick<Snapshot["object"], "apiVersion" | "kind"> & { readonly name: string };
  readonly kind: Pick<Snapshot["kind"], "type" | "typeAt" | "schemaSource" | "subresources" | "served" | "resetFields">;
  /** Undefined if the object does not exist yet. */
  readonly live: LiveObject | undefined;
}

/**
 * Predicts the API server's response to a write. The resulting object has no managedFields; they are returned
 * separately.
 */
export function predictWrite(target: WriteTarget, write: WriteRequest): WriteOutcome {
  const { object, kind, live } = target;
  const { how, subresource } = write;
  if (subresource !== "" && kind.schemaSource !== "deduced" && !kind.subresources.includes(subresource))
    return createRefusal(404, "the server could not find the requested resource");
  if (how === "strategic" && !isBuiltInKind(object)) return createRefusal(415, unsupportedPatchMessage);
  if (
    live === undefined &&
    !(subresource === "" && (how === "apply" || (how === "replace" && kindsCreatedByPut.has(object.kind))))
  )
    return createRefusal(404, `${getQualifiedResourceName(object)} "${object.name}" not found`);
  return live !== undefined && subresource === "scale"
    ? predictScaleWrite(target, live, write)
    : predictObjectWrite(target, write);
}

/**
 * The default field manager of a request: the user agent up to the first slash. Counterpart in Go: apiserver's
 * `prefixFromUserAgent`.
 */
export function deriveManagerFromUserAgent(userAgent: string): string {
  let name = "";
  for (const character of (userAgent.split("/")[0] ?? "").replace(/[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, "")) {
    if (utf8Length(name + character) > maxManagerBytes) break;
    name += character;
  }
  return name;
}

const maxManagerBytes = 128;

const unsupportedPatchMessage =
  "the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml";

/** Kinds for which a PUT creates a missing object. */
const kindsCreatedByPut: ReadonlySet<string> = new Set([
  "ClusterRole",
  "ClusterRoleBinding",
  "Endpoints",
  "Event",
  "Lease",
  "LeaseCandidate",
  "LimitRange",
  "Role",
  "RoleBinding",
  "RuntimeClass",
  "Service",
]);

/** A rejected write. `reason` is the underlying cause, which the server's response omits. */
type WriteRefusal = Extract<ApplyOutcome, { verdict: "refused" }> & { readonly reason?: string };

export type WriteOutcome = Exclude<ApplyOutcome, { verdict: "refused" }> | WriteRefusal;

type RefusedOrUndecidedWrite = Extract<WriteOutcome, { verdict: "refused" | "undecided" }>;

/**
 * Predicts a write to an object or its status. If `target` is a view such as Scale, `underlyingTarget` is the real
 * object, whose resourceVersion is checked.
 */
function predictObjectWrite(target: WriteTarget, write: WriteRequest, underlyingTarget = target): WriteOutcome {
  const { object, kind, live } = target;
  const resetFields = getResetFields(
    object.apiVersion,
    object.kind,
    write.subresource,
    kind.subresources.includes("status"),
  );
  if (write.how === "apply") {
    const { served: versions } = kind;
    const request = {
      ...kind,
      ...write,
      live,
      config: write.body,
      resetFields,
      ...(versions !== undefined && { versions }),
    };
    return refuseIdentityMismatch(write.body, target) ?? predictApply(request);
  }

  const requestedObject = buildRequestedObject(target, write.how, write.body);
  if ("verdict" in requestedObject) return requestedObject;
  const objectBefore = live === undefined ? null : withoutManagedFields(live.object);
  const isCustomResource = !isBuiltInKind(object);
  const normalizedObject = (isCustomResource ? normalizeCustomResourceMetadata : normalizeAsServerStores)(
    requestedObject.object,
    objectBefore,
    kind.type,
  );
  const defaultedObject = withDefaults(target, [], normalizedObject, objectBefore ?? undefined).value;
  // Keep managedFields as sent, because an empty list differs from an absent one.
  const fullObject = restoreResetFields(
    defaultedObject,
    requestedObject.object,
    createFieldSet(fieldPath("metadata", "managedFields")),
  );
  const staleWriteRefusal = refuseStaleWrite(underlyingTarget, write.how, fullObject);
  if (staleWriteRefusal !== undefined) return staleWriteRefusal;
  const managedFields = predictUpdate({ ...write, live, object: fullObject, type: kind.type, resetFields });
  // A custom resource's status endpoint writes only status, even if there are top-level fields besides spec and
  // metadata.
  const objectAfter =
    isCustomResource && write.subresource === "status" && objectBefore !== null
      ? restoreResetFields(objectBefore, fullObject, createFieldSet(fieldPath("status")))
      : withServerSetFields(
          restoreResetFields(withoutManagedFields(fullObject), objectBefore, union(serverSetMetadata, resetFields)),
          objectBefore,
        );
  const validationRefusal =
    (isCustomResource ? refuseForbiddenNull(objectAfter, objectBefore, kind.type) : undefined) ??
    refuseImmutableChange(target, objectAfter, objectBefore);
  if (validationRefusal !== undefined) return validationRefusal;
  const isUnchanged =
    live !== undefined &&
    equalValues(objectAfter, objectBefore) &&
    equalManagedFields(managedFields, live.managedFields);
  return {
    verdict: "accepted",
    created: live === undefined,
    unchanged: isUnchanged,
    object: objectAfter,
    managedFields,
  };
}

/** The requested object: the body of a PUT, or the patched live object. */
function buildRequestedObject(
  target: WriteTarget,
  writeMethod: Exclude<WriteRequest["how"], "apply">,
  body: Value,
): { readonly object: Value } | RefusedOrUndecidedWrite {
  const { object, kind, live } = target;
  const patchResult =
    writeMethod === "replace" ? { value: body } : applyPatch(writeMethod, live?.object ?? null, body, kind.type);
  if ("verdict" in patchResult) return patchResult;
  if (!isMap(patchResult.value)) return createRefusal(writeMethod === "replace" ? 400 : 422, "an object is a map");
  const objectWithTypeMeta = new Map<string, Value>([
    ["apiVersion", object.apiVersion],
    ["kind", object.kind],
    ...patchResult.value,
  ]);
  const fullObject = convertMaskedStringData(dropUndeclaredFields(objectWithTypeMeta, kind.type));
  const identityRefusal = refuseIdentityMismatch(fullObject, target);
  if (identityRefusal !== undefined) return identityRefusal;
  const validationErrors = validate(fullObject, kind.type, { allowDuplicates: isBuiltInKind(object) });
  // Do not blame the write if the live object is already invalid.
  if (validationErrors.length === 0 || (live !== undefined && validateLiveObject(live.object, kind.type).length > 0))
    return { object: fullObject };
  return createRefusal(
    writeMethod === "replace" && isBuiltInKind(object) ? 400 : 422,
    printValidationProblems(validationErrors),
  );
}

function applyPatch(
  patchType: "merge" | "strategic" | "json",
  live: Value,
  body: Value,
  type: SchemaType,
): { readonly value: Value } | RefusedOrUndecidedWrite {
  if (patchType === "json") {
    const patchResult = applyJsonPatch(live, body);
    return "refusal" in patchResult ? { verdict: "refused", ...patchResult.refusal } : patchResult;
  }
  if (!isMap(live) || !isMap(body)) return createRefusal(400, "a merge patch is a map");
  if (patchType === "merge") return { value: applyJsonMergePatch(live, body) };
  const patched = applyStrategicPatch(live, body, type);
  return "value" in patched ? patched : refusePatch(patched.problem);
}

/** Counterpart in Go: apiserver's `interpretStrategicMergePatchError`. */
function refusePatch({ message, isUnpredictable }: PatchProblem): RefusedOrUndecidedWrite {
  if (isUnpredictable) return { verdict: "undecided", reasons: [message], conflicts: [] };
  if (message.startsWith("invalid patch format")) return createRefusal(400, message);
  if (!/lists of lists|retainKeys list/.test(message)) return createRefusal(500, message);
  return { ...createRefusal(422, "the server rejected our request due to an error in our request"), reason: message };
}

/** Removes undeclared fields, which the server drops with a warning. */
export function dropUndeclaredFields(value: Value, type: SchemaType): Value {
  if (isList(value)) {
    const itemType = getListItemType(type);
    return itemType === undefined ? value : value.map((listItem) => dropUndeclaredFields(listItem, itemType));
  }
  if (!isMap(value)) return value;
  const declaredFields = new Map<string, Value>();
  for (const [key, child] of value) {
    const childType = getFieldType(type, key);
    if (childType !== undefined) declaredFields.set(key, dropUndeclaredFields(child, childType));
  }
  return declaredFields;
}

/** Rejects a body that identifies a different object than the request's target. */
function refuseIdentityMismatch(body: Value, { object, live }: WriteTarget): WriteRefusal | undefined {
  const apiVersion = stringAt(body, "apiVersion") ?? "";
  const kind = stringAt(body, "kind") ?? "";
  if (apiVersion !== object.apiVersion || kind !== object.kind)
    return createRefusal(400, `invalid object type: ${apiVersion.includes("/") ? "" : "/"}${apiVersion}, Kind=${kind}`);
  const name = stringAt(body, "metadata", "name") ?? "";
  if (name !== object.name)
    return createRefusal(400, `the name of the object (${name}) does not match the name on the URL (${object.name})`);
  const namespace = stringAt(body, "metadata", "namespace") ?? "";
  if (live === undefined || namespace === "" || namespace === stringAt(live.object, "metadata", "namespace"))
    return undefined;
  return createRefusal(400, "the namespace of the provided object does not match the namespace sent on the request");
}

/** Rejects a write with a stale resourceVersion, or without a required one. A saved live object may have none. */
function refuseStaleWrite(
  { object, live }: WriteTarget,
  writeMethod: WriteRequest["how"],
  fullObject: Value,
): WriteRefusal | undefined {
  if (live === undefined) return undefined;
  const uid = stringAt(fullObject, "metadata", "uid") ?? "";
  const liveUid = stringAt(live.object, "metadata", "uid") ?? "";
  const writtenVersion = stringAt(fullObject, "metadata", "resourceVersion") ?? "";
  const sentResourceVersion = isZeroResourceVersion(writtenVersion) ? "" : writtenVersion;
  const liveResourceVersion = stringAt(live.object, "metadata", "resourceVersion") ?? "";
  const hasUidMismatch = uid !== "" && liveUid !== "" && uid !== liveUid;
  if (hasUidMismatch && writeMethod === "replace")
    return createRefusal(
      409,
      formatPreconditionError(
        object,
        `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${liveUid}`,
      ),
    );
  const isUnconditional = sentResourceVersion === "" && (writeMethod === "replace" || liveResourceVersion !== "");
  if (isUnconditional && requiresResourceVersion(object.apiVersion, object.kind))
    return createRefusal(422, formatMissingVersionError(object));
  if (sentResourceVersion !== "" && liveResourceVersion !== "" && sentResourceVersion !== liveResourceVersion)
    return createRefusal(409, formatPreconditionError(object, objectModifiedMessage));
  return hasUidMismatch
    ? createRefusal(
        422,
        formatInvalidObjectError(live.object, `metadata.uid: Invalid value: "${uid}": field is immutable`),
      )
    : undefined;
}

function refuseImmutableChange(
  { object, kind }: WriteTarget,
  objectAfter: Value,
  objectBefore: Value,
): WriteRefusal | undefined {
  const change =
    objectBefore === null
      ? undefined
      : findImmutableChangeInUpdate({ object: { ...object, value: objectAfter }, kind, live: objectBefore });
  return (
    change && {
      ...createRefusal(
        422,
        formatInvalidObjectError(objectAfter, `${change.immutablePath.slice(1)}: ${change.reason}`),
      ),
      path: change.path,
    }
  );
}

/** Predicts a write to `/scale`, which changes only the value and owners of the replicas field. */
function predictScaleWrite(target: WriteTarget, live: LiveObject, write: WriteRequest): WriteOutcome {
  const { apiVersion, name } = target.object;
  const objectBefore = withoutManagedFields(live.object);
  const metadata = ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"].map((key): [string, Value] => [
    key,
    valueAt(objectBefore, "metadata", key) ?? "",
  ]);
  const scale = new Map<string, Value>([
    ["apiVersion", "autoscaling/v1"],
    ["kind", "Scale"],
    ["metadata", new Map(metadata)],
    ["spec", new Map([["replicas", valueAt(objectBefore, "spec", "replicas") ?? 0]])],
  ]);
  const versions = [apiVersion, ...live.managedFields.map((entry) => entry.apiVersion)];
  const replicasPathByVersion = new Map(versions.map((version) => [version, replicasPath]));
  const scaleTarget: WriteTarget = {
    object: { apiVersion: "autoscaling/v1", kind: "Scale", name },
    kind: {
      type: deducedType,
      typeAt: () => undefined,
      schemaSource: "deduced",
      subresources: [],
      resetFields: emptySet,
    },
    live: {
      object: scale,
      managedFields: toScaleManagedFields(live.managedFields, replicasPathByVersion),
      problems: live.problems,
    },
  };
  if (target.kind.schemaSource !== "deduced" && typeAtPath(target.kind.type, replicasPath) === undefined) {
    return {
      verdict: "undecided",
      reasons: [`only its CRD says where a ${target.object.kind} keeps its replicas`],
      conflicts: [],
    };
  }
  // Without lists, a strategic merge patch is the same as a merge patch.
  const outcome = predictObjectWrite(
    scaleTarget,
    write.how === "strategic" ? { ...write, how: "merge" } : write,
    target,
  );
  if (outcome.verdict !== "accepted") return outcome;
  if (write.how === "apply" && !isBuiltInKind(target.object))
    return createRefusal(500, formatScaleApplyError(write.body));
  const object = restoreResetFields(objectBefore, outcome.object, createFieldSet(replicasPath));
  const managedFields = sortManagedFieldsEntries(
    fromScaleManagedFields(live.managedFields, outcome.managedFields, replicasPathByVersion, apiVersion),
  );
  return {
    ...outcome,
    unchanged: equalValues(object, objectBefore) && equalManagedFields(managedFields, live.managedFields),
    object,
    managedFields,
  };
}

/**
 * The server's error for an apply to a custom resource's scale subresource, which passes the conflict check and then
 * fails on a version conversion.
 */
function formatScaleApplyError(body: Value): string {
  const namespace = stringAt(body, "metadata", "namespace") ?? "";
  const name = stringAt(body, "metadata", "name") ?? "";
  const reason = "request to convert CR to an invalid group/version: autoscaling/v1";
  return `failed to convert new object (${namespace}/${name}; autoscaling/v1, Kind=Scale) to proper version: ${reason}`;
}
