/**
 * What a client-side apply does: `kubectl apply` without --server-side, Argo CD by default, Helm 3. The client compares what it sent last,
 * the manifest and the live object, and sends the difference as a patch. Field ownership is ignored. With `Replace=true` Argo CD sends the
 * manifest as the whole object instead.
 * Counterparts in Go: kubectl's `patcher`, Helm 3's `createPatch`.
 */

import { namespaceField, setByServer } from "../apply/acceptedOutcome.ts";
import { normalizeAsStored, normalizeStoredMetadata } from "../apply/asStored.ts";
import { maxAnnotationBytes } from "../apply/lastApplied.ts";
import { restoreResetFields, withoutManagedFields } from "../apply/liveObject.ts";
import type { ApplyOutcome } from "../apply/model.ts";
import { predictUpdate } from "../apply/predictUpdate.ts";
import { withServerFields } from "../apply/serverFields.ts";
import { applyJsonMergePatch, createJsonMergePatch, withoutNulls } from "../clientside/jsonMerge.ts";
import { parseLastApplied, refuseOversizedAnnotations, withLastApplied } from "../clientside/lastApplied.ts";
import type { Patched } from "../clientside/patching.ts";
import { applyStrategicPatch } from "../clientside/strategicApply.ts";
import { createStrategicPatch } from "../clientside/strategicDiff.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { iteratePaths, leaves, setOfAll, union } from "../fieldpath/set.ts";
import { isMap, type Value, type ValueMap } from "../fieldpath/value.ts";
import { findBundledKind } from "../schema/bundled.ts";
import { extractItems, removeItems } from "../typed/remove.ts";
import { fieldSetOf } from "../typed/toFieldSet.ts";
import { compareWithDefault, wasSentEmpty } from "./defaults.ts";
import { getTrackingManager, isAddedByManager } from "./deployers.ts";
import { copyFields, listIgnoredPaths } from "./ignoredFields.ts";
import { findKnownManager, nameManager } from "./managers.ts";
import { memoize } from "./memoize.ts";
import { findOwnEntry, readLastAppliedObject } from "./owners.ts";
import { dropsUnknownFields, findValidationErrors, getValidationErrorPath } from "./schemaProblems.ts";
import { addTrackingMetadata, getSentObject } from "./sentObject.ts";
import type { Applier, LiveObject, Names, Snapshot } from "./snapshot.ts";

/** Predicts the result of a client-side apply. It never conflicts, and no request is sent if the client cannot build the patch. */
export function applyClientSide(snapshot: Snapshot, live: LiveObject): ApplyOutcome {
  const { object, kind, applier } = snapshot;
  const before = asMap(withoutManagedFields(live.object));
  const isBuiltIn = findBundledKind(object.apiVersion, object.kind) !== undefined;
  const patched = buildWrittenObject(snapshot, live, before);
  if ("problem" in patched) {
    const { message, undecided, path } = patched.problem;
    return undecided ? { verdict: "undecided", reasons: [message], conflicts: [] } : { verdict: "refused", code: 400, message, path };
  }
  const unknown = dropsUnknownFields(snapshot) ? findValidationErrors(snapshot).filter(({ kind }) => kind === "undeclared") : [];
  const declared =
    unknown.length === 0 ? patched.value : removeItems(patched.value, setOfAll(unknown.map(getValidationErrorPath)), kind.type);
  const stored = (isBuiltIn ? normalizeAsStored : normalizeStoredMetadata)(declared, before, kind.type);
  // A cluster-scoped object gets no namespace, even if the file sets one.
  const written = restoreResetFields(stored, before, union(union(setByServer, namespaceField), kind.resetFields));
  const after = withServerFields(written, before);
  const manager = applier.decided ? applier.manager : "";
  const managedFields = predictUpdate({ live, object: written, type: kind.type, manager, subresource: "", resetFields: kind.resetFields });
  return { verdict: "accepted", created: false, unchanged: equalValues(after, before), object: after, managedFields };
}

/** The patched live object, or the manifest itself for a replace. */
function buildWrittenObject(snapshot: Snapshot, live: LiveObject, before: ValueMap): Patched {
  const { object, kind, applier } = snapshot;
  const isBuiltIn = findBundledKind(object.apiVersion, object.kind) !== undefined;
  if (applier.decided && applier.with === "replace") {
    const sent = addTrackingMetadata(
      getSentObject(snapshot),
      { manager: applier.manager, fields: fieldSetOf(before, kind.type) },
      before,
      snapshot.policy,
    );
    return { value: asMap(isBuiltIn ? sent : withoutNulls(sent)) };
  }
  const patch = computeClientPatch(snapshot, live);
  if ("problem" in patch) return patch;
  return isBuiltIn ? applyStrategicPatch(before, patch.value, kind.type) : { value: applyJsonMergePatch(before, patch.value) };
}

/** The patch that the client sends, empty where nothing differs; or why it can't make one. */
export function computeClientPatch(snapshot: Snapshot, live: LiveObject): Patched {
  const { object, kind, applier } = snapshot;
  const isHelm = applier.decided && applier.with === "helm3";
  const isBuiltIn = findBundledKind(object.apiVersion, object.kind) !== undefined;
  const current = asMap(withoutManagedFields(live.object));
  const original = readLastSent(snapshot) ?? new Map<string, Value>();
  // The stored release lacks the tracking labels that Helm adds to the request.
  const marked = isHelm ? current : original;
  const before = { manager: applier.decided ? getTrackingManager(applier) : "", fields: fieldSetOf(marked, kind.type) };
  const sent = addTrackingMetadata(getSentObject(snapshot), before, marked, snapshot.policy);
  const modified = asMap(isHelm ? sent : withLastApplied(sent));
  if (!isHelm && parseLastApplied(live.object).problem !== undefined)
    return { problem: { path: [], message: isBuiltIn ? "invalid JSON document" : "Invalid JSON Document" } };
  if (isBuiltIn) return createStrategicPatch({ original, modified, current }, kind.type);
  // For a custom resource, Helm 3 sends the diff between releases and ignores the live object.
  if (isHelm && !snapshot.policy?.correctsDrift) return createJsonMergePatch({ original, modified, current: original });
  // Drift correction then resets the other fields, except those that it ignores.
  const compared = isHelm ? asMap(copyFields(current, original, setOfAll(listIgnoredPaths(snapshot)), kind.type)) : current;
  return createJsonMergePatch({ original, modified, current: compared });
}

/**
 * The last-applied configuration, if any. kubectl and Argo CD store it in an annotation, Helm in its release. Without the release it is
 * approximated by the current values of the fields that Helm owns, minus possible server defaults, so fields that other managers have since
 * taken are missing.
 */
export const readLastSent: (snapshot: Snapshot) => ValueMap | undefined = memoize((snapshot) => {
  const { applier, live, kind, object, released } = snapshot;
  if (!applier.decided || live.state !== "live") return undefined;
  if (applier.with !== "helm3") return readLastAppliedObject(live.live);
  if (released !== undefined) return asMap(getSentObject({ ...snapshot, object: { ...object, value: released } }));
  const own = findOwnEntry(snapshot);
  if (own === undefined) return undefined;
  const sent = [...iteratePaths(leaves(own.fields))].filter(
    (path) =>
      isAddedByManager(getTrackingManager(applier), path) || wasSentEmpty(snapshot, path) || compareWithDefault(snapshot, path) === "other",
  );
  const liveValue = withoutManagedFields(live.live.object);
  const found = asMap(extractItems(liveValue, setOfAll(sent), kind.type, true));
  if (findBundledKind(object.apiVersion, object.kind) !== undefined) return found;
  const recorded = asMap(extractItems(liveValue, leaves(own.fields), kind.type, true));
  return estimateLastSent(asMap(getSentObject(snapshot)), { found, recorded, live: asMap(liveValue) });
});

/**
 * For a custom resource, Helm 3 sends only what changed in the chart. A live field that Helm does not own has since been set by another
 * manager. Until the release is read, assume that the chart's value for such a field is unchanged.
 */
function estimateLastSent(manifest: ValueMap, { found, recorded, live }: Record<"found" | "recorded" | "live", ValueMap>): ValueMap {
  const before = new Map(found);
  for (const [key, value] of manifest) {
    const [own, liveValue] = [recorded.get(key), live.get(key)];
    if (liveValue === undefined) continue;
    if (own !== undefined && equalValues(own, liveValue)) before.set(key, liveValue);
    else if (!isMap(value) || !isMap(liveValue)) before.set(key, value);
    else before.set(key, estimateLastSent(value, { found: asMap(found.get(key) ?? null), recorded: asMap(own ?? null), live: liveValue }));
  }
  return before;
}

/** The server's error if the last-applied annotation exceeds the size limit, otherwise undefined. */
export const checkAnnotationSize: (snapshot: Snapshot) => string | undefined = memoize((snapshot) => {
  const { applier, object } = snapshot;
  // JSON escapes a character to at most six characters.
  const isShort = (object.range.end - object.range.start) * 6 <= maxAnnotationBytes;
  if (isShort || !applier.decided || applier.with === "helm3" || applier.with === "replace") return undefined;
  return refuseOversizedAnnotations(withLastApplied(getSentObject(snapshot)));
});

/** The name of the client that computes the patch: "kubectl apply", "Argo CD", "Helm 3". */
export function nameClient(applier: Applier, names: Pick<Names, "aliases">): string {
  if (!applier.decided || applier.with === "helm3") return "Helm 3";
  const identity = { manager: applier.manager, operation: "Update", apiVersion: "", subresource: "" } as const;
  return findKnownManager(identity)?.kind === "deployer" || applier.with === "replace" ? nameManager(identity, names) : "kubectl apply";
}

/** The option, or the replacement tool, that switches this client to server-side apply. */
export function nameServerSideOption({ applier, policy }: Pick<Snapshot, "applier" | "policy">): string {
  return policy?.advice?.serverSideOption ?? (applier.decided && applier.with === "helm3" ? "Helm 4" : "--server-side");
}

function asMap(value: Value): ValueMap {
  return isMap(value) ? value : new Map();
}
