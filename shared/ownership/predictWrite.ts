/**
 * Predicts how any write changes a live object's values and owners: a PUT or any of the four patch types, on the object, its status or its
 * scale.
 * Invariant: a rejection has the server's status code, and its message if the exact text is known. Immutability is the only validation
 * modelled; admission and unknown server defaults are not.
 * Counterpart in Go: apiserver's handlers for update and patch, registry's `Store.Update`.
 */
import { equalManagedFields, setByServer } from "../apply/acceptedOutcome.ts";
import { normalizeAsStored, normalizeStoredMetadata } from "../apply/asStored.ts";
import { refuseForbiddenNull } from "../apply/forbiddenNull.ts";
import { restoreResetFields, validateLiveObject, withoutManagedFields } from "../apply/liveObject.ts";
import { sortEntries } from "../apply/managedFields.ts";
import type { ApplyOutcome } from "../apply/model.ts";
import { predictApply } from "../apply/predictApply.ts";
import { predictUpdate } from "../apply/predictUpdate.ts";
import { formatInvalidObjectError, formatPreconditionError, getResourceName, modified } from "../apply/refusals.ts";
import { resetFieldsOf } from "../apply/resetFields.ts";
import { fromScaleManagedFields, toScaleManagedFields } from "../apply/scaleManagedFields.ts";
import { withServerFields } from "../apply/serverFields.ts";
import { applyJsonMergePatch } from "../clientside/jsonMerge.ts";
import { applyJsonPatch } from "../clientside/jsonPatch.ts";
import type { PatchProblem } from "../clientside/patching.ts";
import { applyStrategicPatch } from "../clientside/strategicApply.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { fieldPath } from "../fieldpath/pathElement.ts";
import { emptySet, setOf, union } from "../fieldpath/set.ts";
import { isList, isMap, stringAt, type Value, valueAt } from "../fieldpath/value.ts";
import { findBundledKind } from "../schema/bundled.ts";
import { deducedType } from "../schema/deduced.ts";
import type { SchemaType } from "../schema/model.ts";
import { elementType, fieldType } from "../schema/resolve.ts";
import { typeAtPath } from "../typed/atPath.ts";
import { printProblems } from "../typed/problem.ts";
import { validate } from "../typed/validate.ts";
import { withDefaults } from "./defaults.ts";
import { findImmutableInAtomic } from "./immutable.ts";
import { convertMaskedStringData } from "./secrets.ts";
import type { LiveObject, Snapshot } from "./snapshot.ts";

/** A request to the API server. */
export interface WriteRequest {
  /** `replace`: PUT; else the kind of patch. */
  readonly how: "replace" | "apply" | "merge" | "strategic" | "json";
  /** "" for the object itself. */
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

/** The server's answer; the object in it has no managedFields. */
export function predictWrite(target: WriteTarget, write: WriteRequest): WriteOutcome {
  const { object, kind, live } = target;
  const { how, subresource } = write;
  if (subresource !== "" && kind.schemaSource !== "deduced" && !kind.subresources.includes(subresource))
    return createRefusal(404, "the server could not find the requested resource");
  if (how === "strategic" && isCustom(object)) return createRefusal(415, noStrategicPatch);
  if (live === undefined && !(subresource === "" && (how === "apply" || (how === "replace" && createdByPut.has(object.kind)))))
    return createRefusal(404, `${getResourceName(object)} "${object.name}" not found`);
  return live !== undefined && subresource === "scale" ? writeScale(target, live, write) : writeObject(target, write);
}

/** The default field manager of a request: the user agent up to the first slash. Counterpart in Go: apiserver's `prefixFromUserAgent`. */
export function deriveManagerFromUserAgent(userAgent: string): string {
  let name = "";
  let bytes = 0;
  for (const character of (userAgent.split("/")[0] ?? "").replace(/[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu, "")) {
    const code = character.codePointAt(0) ?? 0;
    bytes += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
    if (bytes > maxManagerBytes) break;
    name += character;
  }
  return name;
}

const maxManagerBytes = 128;

const noStrategicPatch =
  "the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml";

/** Kinds for which a PUT creates a missing object. */
const createdByPut: ReadonlySet<string> = new Set([
  ...["ClusterRole", "ClusterRoleBinding", "Endpoints", "Event", "Lease", "LeaseCandidate", "LimitRange", "Role", "RoleBinding"],
  ...["RuntimeClass", "Service"],
]);

/** Built-in kinds that require a resourceVersion in a PUT. All custom kinds require it. */
const neverUnconditional: ReadonlySet<string> = new Set([
  ...["APIService", "CSIDriver", "CSINode", "CSIStorageCapacity", "ClusterTrustBundle", "CustomResourceDefinition", "Lease"],
  ...[
    "LeaseCandidate",
    "MutatingAdmissionPolicy",
    "MutatingAdmissionPolicyBinding",
    "MutatingWebhookConfiguration",
    "PodCertificateRequest",
  ],
  ...["PodDisruptionBudget", "RuntimeClass", "StorageVersion", "StorageVersionMigration", "ValidatingAdmissionPolicy"],
  ...["ValidatingAdmissionPolicyBinding", "ValidatingWebhookConfiguration", "VolumeAttachment"],
]);

/** `reason`: the cause, which the server's response omits. */
type Refusal = Extract<ApplyOutcome, { verdict: "refused" }> & { readonly reason?: string };

export type WriteOutcome = Exclude<ApplyOutcome, { verdict: "refused" }> | Refusal;

type NoObject = Extract<WriteOutcome, { verdict: "refused" | "undecided" }>;

function createRefusal(code: number, message: string): Refusal {
  return { verdict: "refused", code, message };
}

function isCustom({ apiVersion, kind }: Pick<WriteTarget["object"], "apiVersion" | "kind">): boolean {
  return findBundledKind(apiVersion, kind) === undefined;
}

/** `addressed`: the underlying object for the version check, if `target` is a view such as Scale. */
function writeObject(target: WriteTarget, write: WriteRequest, addressed = target): WriteOutcome {
  const { object, kind, live } = target;
  const resetFields = resetFieldsOf(object.apiVersion, object.kind, write.subresource, kind.subresources.includes("status"));
  if (write.how === "apply") {
    const { served: versions } = kind;
    const request = { ...kind, ...write, live, config: write.body, resetFields, ...(versions !== undefined && { versions }) };
    return refuseOtherObject(write.body, target) ?? predictApply(request);
  }

  const sent = buildRequestedObject(target, write.how, write.body);
  if ("verdict" in sent) return sent;
  const before = live === undefined ? null : withoutManagedFields(live.object);
  const custom = isCustom(object);
  const written = (custom ? normalizeStoredMetadata : normalizeAsStored)(sent.object, before, kind.type);
  const filled = withDefaults(target, [], written, before ?? undefined).value;
  // Keep managedFields as sent, because an empty list differs from an absent one.
  const fullObject = restoreResetFields(filled, sent.object, setOf(fieldPath("metadata", "managedFields")));
  const stale = refuseStaleWrite(addressed, write.how, fullObject);
  if (stale !== undefined) return stale;
  const managedFields = predictUpdate({ ...write, live, object: fullObject, type: kind.type, resetFields });
  // A custom resource's status endpoint writes only status, even if there are top-level fields besides spec and metadata.
  const after =
    custom && write.subresource === "status" && before !== null
      ? restoreResetFields(before, fullObject, setOf(fieldPath("status")))
      : withServerFields(restoreResetFields(withoutManagedFields(fullObject), before, union(setByServer, resetFields)), before);
  const invalid = (custom ? refuseForbiddenNull(after, before, kind.type) : undefined) ?? refuseImmutableChange(target, after, before);
  if (invalid !== undefined) return invalid;
  const unchanged = live !== undefined && equalValues(after, before) && equalManagedFields(managedFields, live.managedFields);
  return { verdict: "accepted", created: live === undefined, unchanged, object: after, managedFields };
}

/** The requested object: the body of a PUT, or the patched live object. */
function buildRequestedObject(
  target: WriteTarget,
  how: Exclude<WriteRequest["how"], "apply">,
  body: Value,
): { readonly object: Value } | NoObject {
  const { object, kind, live } = target;
  const patched = how === "replace" ? { value: body } : patch(how, live?.object ?? null, body, kind.type);
  if ("verdict" in patched) return patched;
  if (!isMap(patched.value)) return createRefusal(how === "replace" ? 400 : 422, "an object is a map");
  const named = new Map<string, Value>([["apiVersion", object.apiVersion], ["kind", object.kind], ...patched.value]);
  const fullObject = convertMaskedStringData(dropUndeclared(named, kind.type));
  const other = refuseOtherObject(fullObject, target);
  if (other !== undefined) return other;
  const problems = validate(fullObject, kind.type, { allowDuplicates: !isCustom(object) });
  // Do not blame the write if the live object is already invalid.
  if (problems.length === 0 || (live !== undefined && validateLiveObject(live.object, kind.type).length > 0)) return { object: fullObject };
  return createRefusal(how === "replace" && !isCustom(object) ? 400 : 422, printProblems(problems));
}

function patch(how: "merge" | "strategic" | "json", live: Value, body: Value, type: SchemaType): { readonly value: Value } | NoObject {
  if (how === "json") {
    const patched = applyJsonPatch(live, body);
    return "refusal" in patched ? { verdict: "refused", ...patched.refusal } : patched;
  }
  if (!isMap(live) || !isMap(body)) return createRefusal(400, "a merge patch is a map");
  if (how === "merge") return { value: applyJsonMergePatch(live, body) };
  const patched = applyStrategicPatch(live, body, type);
  return "value" in patched ? patched : refusePatch(patched.problem);
}

/** Counterpart in Go: apiserver's `interpretStrategicMergePatchError`. */
function refusePatch({ message, undecided }: PatchProblem): NoObject {
  if (undecided) return { verdict: "undecided", reasons: [message], conflicts: [] };
  if (message.startsWith("invalid patch format")) return createRefusal(400, message);
  if (!/lists of lists|retainKeys list/.test(message)) return createRefusal(500, message);
  return { ...createRefusal(422, "the server rejected our request due to an error in our request"), reason: message };
}

/** Removes undeclared fields, which the server drops with a warning. */
function dropUndeclared(value: Value, type: SchemaType): Value {
  if (isList(value)) {
    const item = elementType(type);
    return item === undefined ? value : value.map((one) => dropUndeclared(one, item));
  }
  if (!isMap(value)) return value;
  const declared = new Map<string, Value>();
  for (const [key, child] of value) {
    const below = fieldType(type, key);
    if (below !== undefined) declared.set(key, dropUndeclared(child, below));
  }
  return declared;
}

/** Rejects a body that identifies a different object than the request's target. */
function refuseOtherObject(body: Value, { object, live }: WriteTarget): Refusal | undefined {
  const [apiVersion = "", kind = ""] = [stringAt(body, "apiVersion"), stringAt(body, "kind")];
  if (apiVersion !== object.apiVersion || kind !== object.kind)
    return createRefusal(400, `invalid object type: ${apiVersion.includes("/") ? "" : "/"}${apiVersion}, Kind=${kind}`);
  const name = stringAt(body, "metadata", "name") ?? "";
  if (name !== object.name)
    return createRefusal(400, `the name of the object (${name}) does not match the name on the URL (${object.name})`);
  const namespace = stringAt(body, "metadata", "namespace") ?? "";
  if (live === undefined || namespace === "" || namespace === stringAt(live.object, "metadata", "namespace")) return undefined;
  return createRefusal(400, "the namespace of the provided object does not match the namespace sent on the request");
}

/** Rejects a write with a stale resourceVersion, or without a required one. A saved live object may have none. */
function refuseStaleWrite({ object, live }: WriteTarget, how: WriteRequest["how"], fullObject: Value): Refusal | undefined {
  if (live === undefined) return undefined;
  const [uid, ownUid] = [fullObject, live.object].map((one) => stringAt(one, "metadata", "uid") ?? "");
  const [version, ownVersion] = [fullObject, live.object].map((one) => stringAt(one, "metadata", "resourceVersion") ?? "");
  const isOther = uid !== "" && ownUid !== "" && uid !== ownUid;
  if (isOther && how === "replace")
    return createRefusal(
      409,
      formatPreconditionError(object, `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${ownUid}`),
    );
  const isUnconditional = version === "" && (how === "replace" || ownVersion !== "");
  if (isUnconditional && (isCustom(object) || neverUnconditional.has(object.kind))) {
    const reason = "metadata.resourceVersion: Invalid value: 0: must be specified for an update";
    return createRefusal(422, `${getResourceName(object)} "${object.name}" is invalid: ${reason}`);
  }
  if (version !== "" && ownVersion !== "" && version !== ownVersion) return createRefusal(409, formatPreconditionError(object, modified));
  return isOther
    ? createRefusal(422, formatInvalidObjectError(live.object, `metadata.uid: Invalid value: "${uid}": field is immutable`))
    : undefined;
}

function refuseImmutableChange({ object, kind }: WriteTarget, after: Value, before: Value): Refusal | undefined {
  const change = before === null ? undefined : findImmutableInAtomic({ object: { ...object, value: after }, kind, live: before });
  return (
    change && {
      ...createRefusal(422, formatInvalidObjectError(after, `${change.immutablePath.slice(1)}: ${change.reason}`)),
      path: change.path,
    }
  );
}

/** Predicts a write to `/scale`, which changes only the value and owners of the replicas field. */
function writeScale(target: WriteTarget, live: LiveObject, write: WriteRequest): WriteOutcome {
  const { apiVersion, name } = target.object;
  const before = withoutManagedFields(live.object);
  const metadata = ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"].map((key): [string, Value] => [
    key,
    valueAt(before, "metadata", key) ?? "",
  ]);
  const scale = new Map<string, Value>([
    ["apiVersion", "autoscaling/v1"],
    ["kind", "Scale"],
    ["metadata", new Map(metadata)],
    ["spec", new Map([["replicas", valueAt(before, "spec", "replicas") ?? 0]])],
  ]);
  const versions = [apiVersion, ...live.managedFields.map((entry) => entry.apiVersion)];
  const paths = new Map(versions.map((version) => [version, replicas]));
  const view: WriteTarget = {
    object: { apiVersion: "autoscaling/v1", kind: "Scale", name },
    kind: { type: deducedType, typeAt: () => undefined, schemaSource: "deduced", subresources: [], resetFields: emptySet },
    live: { object: scale, managedFields: toScaleManagedFields(live.managedFields, paths), problems: live.problems },
  };
  if (target.kind.schemaSource !== "deduced" && typeAtPath(target.kind.type, replicas) === undefined) {
    return { verdict: "undecided", reasons: [`only its CRD says where a ${target.object.kind} keeps its replicas`], conflicts: [] };
  }
  // Without lists, a strategic merge patch is the same as a merge patch.
  const outcome = writeObject(view, write.how === "strategic" ? { ...write, how: "merge" } : write, target);
  if (outcome.verdict !== "accepted") return outcome;
  if (write.how === "apply" && isCustom(target.object)) return createRefusal(500, refuseScaleApply(write.body));
  const object = restoreResetFields(before, outcome.object, setOf(replicas));
  const managedFields = sortEntries(fromScaleManagedFields(live.managedFields, outcome.managedFields, paths, apiVersion));
  return {
    ...outcome,
    unchanged: equalValues(object, before) && equalManagedFields(managedFields, live.managedFields),
    object,
    managedFields,
  };
}

const replicas = fieldPath("spec", "replicas");

/** An apply to the scale of a custom resource gets as far as the conflicts, and then fails on a conversion. */
function refuseScaleApply(body: Value): string {
  const [namespace = "", name = ""] = [stringAt(body, "metadata", "namespace"), stringAt(body, "metadata", "name")];
  const reason = "request to convert CR to an invalid group/version: autoscaling/v1";
  return `failed to convert new object (${namespace}/${name}; autoscaling/v1, Kind=Scale) to proper version: ${reason}`;
}
