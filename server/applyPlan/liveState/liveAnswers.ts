/** Converts cluster responses and saved files into the live state of a snapshot. */

import { isList, isMap, stringAt, type Value, valueAt } from "../../../shared/fieldpath/value.ts";
import type { GapCause } from "../../../shared/manifest/gapCause.ts";
import { maskSecret } from "../../../shared/masking/maskSecret.ts";
import { decodeLiveObject, type LiveLookupResult, type LiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { updateOwnershipHistory } from "../../../shared/ownership/owners/ownershipChanges.ts";
import { getUid } from "../../../shared/ownership/wording/kubectlCommands.ts";
import type { Settings } from "../../../shared/settings.ts";
import { isSameJson } from "../../io/caching/graph.ts";
import type { ClusterKind, ListFailure, ObjectKey, ObjectReadResult } from "../../io/cluster/ports.ts";
import { hashWithProcessKey } from "../../io/files/processDigest.ts";
import type { SavedLiveObject } from "../../io/files/public.ts";

/** Decodes a cluster response and masks Secret values. */
export function decodeClusterAnswer(answer: ObjectReadResult): LiveLookupResult {
  if (answer.state !== "live") return answer;
  const { object, isMasked, source, readAt } = answer;
  return {
    state: "live",
    live: decodeLiveObject(isMasked ? object : maskSecret(object, hashWithProcessKey)),
    source,
    readAt,
  };
}

/**
 * Flags ownership as unknown if the API server does not track managedFields for the object. `kind` is the cluster's
 * description of the object's kind, if that was read.
 */
export function markIfOwnersNotTracked(
  answer: LiveLookupResult,
  key: ObjectKey,
  kind: ClusterKind | undefined,
): LiveLookupResult {
  if (answer.state !== "live" || kind === undefined) return answer;
  const untracked = { state: "ownersNotTracked", source: answer.source } as const;
  const server = `The API server of ${key.apiVersion}`;
  if (!kind.verbs.includes("patch"))
    return { ...untracked, message: `${server} does not let anybody patch a ${key.kind}` };
  if (kind.type !== undefined || valueAt(answer.live.object, "metadata", "managedFields") !== undefined) return answer;
  return { ...untracked, message: `${server} publishes no schema and keeps no managed fields of a ${key.kind}` };
}

/**
 * Limits the other API versions that are read: malicious managedFields can name any number, and each costs requests and
 * a copy of the object.
 */
const maxOtherApiVersions = 8;

/** Lists the other API versions in managedFields. Interpreting those entries requires the object at each version. */
export function listOtherApiVersions(answer: LiveLookupResult, { apiVersion }: ObjectKey): readonly string[] {
  if (answer.state !== "live") return [];
  const versions = new Set(answer.live.managedFields.map((entry) => entry.apiVersion));
  return [...versions].filter((version) => version !== apiVersion).slice(0, maxOtherApiVersions);
}

/**
 * Attaches the object as read at other API versions. Ignores reads that failed or returned a different resourceVersion.
 */
export function attachOtherApiVersions(
  answer: LiveLookupResult,
  otherVersionAnswers: readonly (readonly [apiVersion: string, answer: LiveLookupResult])[],
): LiveLookupResult {
  if (answer.state !== "live" || otherVersionAnswers.length === 0) return answer;
  const atVersions = new Map<string, Value>();
  for (const [apiVersion, otherAnswer] of otherVersionAnswers) {
    if (otherAnswer.state === "live" && isSameAnswer(answer, otherAnswer))
      atVersions.set(apiVersion, otherAnswer.live.object);
  }
  return { ...answer, live: { ...answer.live, objectsByApiVersion: atVersions } };
}

/** An answer that contains a live object. */
export type LiveAnswerWithObject = Extract<LiveLookupResult, { readonly live: LiveObject }>;

export function decodeSavedObject({ file, readAt, value }: SavedLiveObject): LiveAnswerWithObject {
  return toSavedAnswer(maskSecret(value(), hashWithProcessKey), file, readAt);
}

/**
 * Wraps a saved object whose Secret values are already masked. Missing managedFields mean that it was saved without
 * `--show-managed-fields`, unless it has no ownable fields.
 */
export function toSavedAnswer(object: Value, file: string, readAt: number): LiveAnswerWithObject {
  const hasManagedFields = valueAt(object, "metadata", "managedFields") !== undefined || hasNoOwnableFields(object);
  return {
    state: hasManagedFields ? "live" : "ownersUnknown",
    live: decodeLiveObject(object),
    source: { from: "file", file },
    readAt,
  };
}

/** Whether an object has only a name and the server's defaults for its kind. */
function hasNoOwnableFields(object: Value): boolean {
  const isNamespace = stringAt(object, "kind") === "Namespace";
  const omitKeys = (value: Value | undefined, keys: readonly string[]): Value =>
    isMap(value) ? new Map([...value].filter(([key]) => !keys.includes(key))) : (value ?? null);
  const unownableKeys = ["apiVersion", "kind", "metadata", "status"];
  if (isNamespace) unownableKeys.push("spec");
  const ownableContent = omitKeys(object, unownableKeys);
  const metadataKeys = isNamespace ? [...unownableMetadataKeys, "labels"] : unownableMetadataKeys;
  const metadata = omitKeys(valueAt(object, "metadata"), metadataKeys);
  return isEmpty(ownableContent) && isEmpty(metadata);
}

const unownableMetadataKeys = [
  "creationTimestamp",
  "generation",
  "name",
  "namespace",
  "resourceVersion",
  "selfLink",
  "uid",
];

function isEmpty(value: Value): boolean {
  return (
    value === null || (isMap(value) && [...value.values()].every(isEmpty)) || (isList(value) && value.length === 0)
  );
}

/**
 * Whether two answers have the same object version or failure reason. Stale answers never match, since their displayed
 * age changes.
 */
export function isSameAnswer(before: LiveLookupResult, after: LiveLookupResult): boolean {
  if (before.state !== after.state || isStale(before) || isStale(after)) return false;
  if (!("live" in before) || !("live" in after)) return isSameJson(before, after);
  return (
    getUid(before.live) === getUid(after.live) && getResourceVersion(before.live) === getResourceVersion(after.live)
  );
}

/**
 * Whether an answer is an older version of the same object. Watches lag behind reads, and reads can complete out of
 * order.
 */
export function hasOlderResourceVersion(answer: LiveLookupResult, cachedAnswer: LiveLookupResult): boolean {
  if (answer.state !== "live" || cachedAnswer.state !== "live" || getUid(answer.live) !== getUid(cachedAnswer.live))
    return false;
  const version = getResourceVersion(answer.live) ?? "";
  const cachedVersion = getResourceVersion(cachedAnswer.live) ?? "";
  return /^\d{1,20}$/.test(version) && /^\d{1,20}$/.test(cachedVersion) && BigInt(version) < BigInt(cachedVersion);
}

/**
 * Merges a new answer into the cached one. A newer version records ownership changes; a failed read keeps the last
 * object, flagged as stale.
 */
export function mergeIntoCachedAnswer(cachedAnswer: LiveLookupResult, answer: LiveLookupResult): LiveLookupResult {
  if (cachedAnswer.state !== "live") return answer;
  if (answer.state === "live" && getUid(cachedAnswer.live) === getUid(answer.live)) {
    const ownershipChanges = updateOwnershipHistory(
      cachedAnswer.ownershipChanges ?? [],
      cachedAnswer.live,
      answer.live,
    );
    return ownershipChanges.length === 0 ? answer : { ...answer, ownershipChanges };
  }
  const { state } = answer;
  if (state !== "signedOut" && state !== "unreachable" && state !== "slow") return answer;
  return { ...cachedAnswer, stale: { state, message: answer.message } };
}

/** Flags an answer as current at `readAt`. */
export function markAnswerUpToDate(answer: LiveLookupResult, readAt: number): LiveLookupResult {
  if (answer.state !== "live") return answer;
  const { stale, ...freshAnswer } = answer;
  return { ...freshAnswer, readAt };
}

export function isStale(answer: LiveLookupResult): boolean {
  return answer.state === "live" && answer.stale !== undefined;
}

/** Whether the last read got no response, even if an older object is cached. */
export function isUnreachable(answer: LiveLookupResult): boolean {
  const state = answer.state === "live" ? answer.stale?.state : answer.state;
  return state === "unreachable" || state === "slow";
}

function getResourceVersion({ object }: LiveObject): string | undefined {
  return stringAt(object, "metadata", "resourceVersion");
}

/**
 * If saved live objects are configured, extends the "cluster access is off" message to say that no saved object was
 * found either.
 */
export function addNoSavedObjectNote(answer: LiveLookupResult, settings: Settings): LiveLookupResult {
  if (answer.state !== "off" || answer.connect !== undefined || settings["live.files"].length === 0) return answer;
  const advice = "Save it with kubectl get -o yaml --show-managed-fields, or connect to a cluster";
  return { ...answer, message: `it was not found in the dump. ${advice} (${answer.message})` };
}

const causesByState: Readonly<Partial<Record<LiveLookupResult["state"], GapCause>>> = {
  denied: "not-permitted",
  signedOut: "unreachable",
  unreachable: "unreachable",
  slow: "unreachable",
  pending: "unreachable",
  noSuchKind: "no-schema",
  ownersNotTracked: "unsupported",
  live: "stale",
};

/** Classifies a list that the cluster refused or did not answer. Undefined if it was not asked. */
export function getGapCauseOfList({ isDenied, isUnanswered }: ListFailure): GapCause | undefined {
  if (isDenied) return "not-permitted";
  return isUnanswered ? "unreachable" : undefined;
}

/** Classifies a read that gave no usable live object. */
export function getGapCauseOfRead({ state }: Pick<LiveLookupResult, "state">): GapCause {
  return causesByState[state] ?? "no-live-object";
}
