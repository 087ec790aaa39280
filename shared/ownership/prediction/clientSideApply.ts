/**
 * What a client-side apply does: `kubectl apply` without --server-side, Argo CD by default, Helm 3. The client compares
 * what it sent last, the manifest and the live object, and sends the difference as a patch. Field ownership is ignored.
 * With `Replace=true` Argo CD sends the manifest as the whole object instead.
 * Counterparts in Go: kubectl's `patcher`, Helm 3's `createPatch`.
 */

import { namespaceFieldSet, serverSetMetadata } from "../../apply/acceptedOutcome.ts";
import { normalizeAsServerStores, normalizeCustomResourceMetadata } from "../../apply/asStored.ts";
import { maxAnnotationBytes } from "../../apply/lastApplied.ts";
import { restoreResetFields, withoutManagedFields } from "../../apply/liveObject.ts";
import type { ApplyOutcome, ManagedFieldsEntry } from "../../apply/model.ts";
import { predictUpdate } from "../../apply/predictUpdate.ts";
import { withServerSetFields } from "../../apply/serverFields.ts";
import { applyJsonMergePatch, createJsonMergePatch, withoutNulls } from "../../clientside/jsonMerge.ts";
import { parseLastApplied, refuseOversizedAnnotations, withLastApplied } from "../../clientside/lastApplied.ts";
import type { PatchResult } from "../../clientside/patching.ts";
import { applyStrategicPatch } from "../../clientside/strategicApply.ts";
import { createStrategicPatch } from "../../clientside/strategicDiff.ts";
import { equalValues } from "../../fieldpath/compare.ts";
import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { printPath } from "../../fieldpath/printPath.ts";
import { fieldSetFromPaths, union } from "../../fieldpath/set.ts";
import { asMap, isList, isMap, mapValues, type Value, type ValueMap } from "../../fieldpath/value.ts";
import { readReleaseAnnotations } from "../../manifest/helmMetadata.ts";
import { readMaskedByteLength } from "../../masking/tokens.ts";
import { isBuiltInKind } from "../../schema/bundled.ts";
import type { SchemaType } from "../../schema/model.ts";
import { getChildValue, listValueChildren } from "../../typed/atPath.ts";
import { removeItems } from "../../typed/remove.ts";
import { computeFieldSet } from "../../typed/toFieldSet.ts";
import { memoize } from "../../util/collections.ts";
import { copyFieldsFromLive, listIgnoredPaths, removeFieldsAt } from "../model/ignoredFields.ts";
import { getLikelyReleasedManifest, getReleasedManifest, isReleaseInstalled } from "../model/releaseState.ts";
import type { LiveObject, Snapshot } from "../model/snapshot.ts";
import { getTrackingLabelManager } from "../owners/deployers.ts";
import { findAppliersManagedFieldsEntry, readLastAppliedObject } from "../owners/owners.ts";
import { withOwnedValues } from "./history/ownedValues.ts";
import { dropsUnknownFields, findValidationErrors, getValidationErrorPath } from "./schemaProblems.ts";
import { addTrackingMetadata, getSentObject } from "./sentObject.ts";

/**
 * Predicts the result of a client-side apply. It never conflicts, and no request is sent if the client cannot build the
 * patch.
 */
export function applyClientSide(snapshot: Snapshot, live: LiveObject): ApplyOutcome {
  const { object, kind } = snapshot;
  const liveObject = asMap(withoutManagedFields(live.object));
  const isBuiltIn = isBuiltInKind(object);
  const patchResult = buildWrittenObject(snapshot, live, liveObject);
  if ("problem" in patchResult) {
    const { message, isUnpredictable, path } = patchResult.problem;
    return isUnpredictable
      ? { verdict: "undecided", reasons: [message], conflicts: [] }
      : { verdict: "refused", code: 400, message, path };
  }
  const unknownFieldErrors = dropsUnknownFields(snapshot)
    ? findValidationErrors(snapshot).filter(({ kind }) => kind === "undeclared")
    : [];
  const directivePaths = isBuiltIn ? listLeftDirectives(patchResult.value, liveObject, kind.type, []) : [];
  if (directivePaths[0] !== undefined && !dropsUnknownFields(snapshot))
    return {
      verdict: "refused",
      code: 400,
      message: `strict decoding error: unknown field "${printPath(directivePaths[0])}"`,
    };
  const patchedObject = removeFieldsAt(patchResult.value, directivePaths, kind.type);
  const withoutUnknownFields =
    unknownFieldErrors.length === 0
      ? patchedObject
      : removeItems(patchedObject, fieldSetFromPaths(unknownFieldErrors.map(getValidationErrorPath)), kind.type);
  const normalizedObject = (isBuiltIn ? normalizeAsServerStores : normalizeCustomResourceMetadata)(
    withoutUnknownFields,
    liveObject,
    kind.type,
  );
  // A cluster-scoped object gets no namespace, even if the file sets one.
  const writtenObject = restoreResetFields(
    normalizedObject,
    liveObject,
    union(union(serverSetMetadata, namespaceFieldSet), kind.resetFields),
  );
  const storedObject = withServerSetFields(writtenObject, liveObject);
  const update = {
    live,
    object: writtenObject,
    type: kind.type,
    manager: getUpdateManager(snapshot),
    subresource: "",
    resetFields: kind.resetFields,
  };
  let managedFields: readonly ManagedFieldsEntry[] | undefined;
  return {
    verdict: "accepted",
    created: false,
    unchanged: equalValues(storedObject, liveObject),
    object: storedObject,
    // Lazy, because validation reads only the object.
    get managedFields() {
      managedFields ??= predictUpdate(update);
      return managedFields;
    },
  };
}

/**
 * Lists the patch directives that are left in a patched object. The server appends an item that the live list lacks as
 * it is, with the directives for the edits that the user has made inside it.
 */
function listLeftDirectives(value: Value, live: Value | undefined, type: SchemaType, path: FieldPath): FieldPath[] {
  if (value === live) return [];
  return listValueChildren(value, type).flatMap(({ element, value: child, type: childType }) => {
    if (childType !== undefined)
      return listLeftDirectives(child, live && getChildValue(live, element, type), childType, [...path, element]);
    return element.kind === "field" && element.name.startsWith("$") ? [[...path, element]] : [];
  });
}

/** The field manager that the server records for the applier's patch or replace. */
export function getUpdateManager({ applier, policy }: Pick<Snapshot, "applier" | "policy">): string {
  if (!applier.decided) return "";
  return applier.with === "replace" ? (policy?.replaceManager ?? applier.manager) : applier.manager;
}

/** The patched live object, or the manifest itself for a replace. */
function buildWrittenObject(snapshot: Snapshot, live: LiveObject, liveObject: ValueMap): PatchResult {
  const { object, kind, applier } = snapshot;
  const isBuiltIn = isBuiltInKind(object);
  if (applier.decided && applier.with === "replace") {
    const sentObject = addTrackingMetadata(
      getSentObject(snapshot),
      { manager: applier.manager, fields: computeFieldSet(liveObject, kind.type) },
      liveObject,
      snapshot.policy,
    );
    return { value: asMap(isBuiltIn ? sentObject : withoutNulls(sentObject)) };
  }
  const patch = computeClientPatch(snapshot, live);
  if ("problem" in patch) return patch;
  return isBuiltIn
    ? applyStrategicPatch(liveObject, patch.value, kind.type)
    : { value: applyJsonMergePatch(liveObject, patch.value) };
}

/** Computes the patch that a client-side apply sends (empty if nothing differs), or the problem that prevents it. */
export function computeClientPatch(snapshot: Snapshot, live: LiveObject): PatchResult {
  const { object, kind, applier } = snapshot;
  const isHelm = applier.decided && applier.with === "helm3";
  const isBuiltIn = isBuiltInKind(object);
  const current = asMap(withoutManagedFields(live.object));
  const original = getPatchOriginal(snapshot) ?? new Map<string, Value>();
  // Helm adds its tracking labels to the request but does not store them in the release, so for Helm they are copied
  // from the live object.
  const trackingSource = isHelm ? current : original;
  const previousOwnership = {
    manager: applier.decided ? getTrackingLabelManager(applier) : "",
    fields: computeFieldSet(trackingSource, kind.type),
  };
  const sentObject = addTrackingMetadata(getSentObject(snapshot), previousOwnership, trackingSource, snapshot.policy);
  const modified = asMap(isHelm ? sentObject : withLastApplied(sentObject));
  if (!isHelm && parseLastApplied(live.object).problem !== undefined)
    return { problem: { path: [], message: isBuiltIn ? "invalid JSON document" : "Invalid JSON Document" } };
  if (isBuiltIn) return createStrategicPatch({ original, modified, current }, kind.type);
  // For a custom resource, Helm 3 sends the diff between releases and ignores the live object.
  if (isHelm && !snapshot.policy?.correctsDrift && !isAdoptedByInstall(snapshot, live))
    return createJsonMergePatch({ original, modified, current: original });
  // With drift correction, the patch is computed against the live object, except for the fields that the deployer
  // ignores.
  const comparisonBase = isHelm
    ? asMap(copyFieldsFromLive(current, original, fieldSetFromPaths(listIgnoredPaths(snapshot)), kind.type))
    : current;
  return createJsonMergePatch({ original, modified, current: comparisonBase });
}

/**
 * Whether a first install takes the object over. Helm then compares a custom resource with the live one too.
 * Counterpart in Go: `UpdateThreeWayMerge` in `performInstall`.
 */
function isAdoptedByInstall(snapshot: Snapshot, live: LiveObject): boolean {
  const { policy, release } = snapshot;
  const mayBeInstall = getReleasedManifest(snapshot) === undefined && !isReleaseInstalled(release?.history);
  return (
    mayBeInstall && policy?.release?.skipsOwnershipCheck === true && readReleaseAnnotations(live.object) === undefined
  );
}

/**
 * Returns the `original` of the client's three-way patch: the last-applied annotation, whoever wrote it, or Helm's
 * release. In place of an unread release stands the base from Git, or else the manifest, with the values that Helm owns.
 */
export const getPatchOriginal: (snapshot: Snapshot) => ValueMap | undefined = memoize((snapshot) => {
  const { applier, live, object } = snapshot;
  if (!applier.decided || live.state !== "live") return undefined;
  if (applier.with !== "helm3") return readLastAppliedObject(live.live);
  // A release holds what its own lookups returned.
  const renderFacts = { ...snapshot.renderFacts, lookedUpFields: [] };
  const toSent = (value: Value | undefined): ValueMap =>
    asMap(getSentObject(value === undefined ? snapshot : { ...snapshot, renderFacts, object: { ...object, value } }));
  // When Helm adopts an object, it uses the new manifest as the previous one too, and so deletes nothing.
  const isAdopted =
    findAppliersManagedFieldsEntry(snapshot) === undefined && readReleaseAnnotations(live.live.object) === undefined;
  const released = getReleasedManifest(snapshot);
  if (released !== undefined || isAdopted) return toSent(released);
  const likelyReleased = getLikelyReleasedManifest(snapshot);
  return withOwnedValues(snapshot, live.live, toSent(likelyReleased), likelyReleased !== undefined);
});

/** The server's error if the last-applied annotation exceeds the size limit, otherwise undefined. */
export const findAnnotationSizeError: (snapshot: Snapshot) => string | undefined = memoize((snapshot) => {
  const { applier } = snapshot;
  if (!applier.decided || applier.with === "helm3" || applier.with === "replace") return undefined;
  const sentObject = padMaskedSecretValues(getSentObject(snapshot));
  // Skip serialization if the object is too small to exceed the limit. Each character adds at most nine bytes to the
  // annotations: six as escaped JSON in the last-applied annotation, and three more if the character is part of another
  // annotation.
  const isSurelyWithinLimit = countCharacters(sentObject) * 9 <= maxAnnotationBytes;
  return isSurelyWithinLimit ? undefined : refuseOversizedAnnotations(withLastApplied(sentObject));
});

/**
 * Replaces the mask tokens in a Secret's `data` and `stringData` with filler of the length of the values that they
 * hide.
 */
function padMaskedSecretValues(object: Value): Value {
  if (!isMap(object) || object.get("kind") !== "Secret") return object;
  const pad = (value: Value, key: string): Value => {
    const byteCount = typeof value === "string" ? readMaskedByteLength(value) : undefined;
    if (byteCount === undefined) return value;
    return "x".repeat(Math.min(key === "data" ? Math.ceil(byteCount / 3) * 4 : byteCount, maxAnnotationBytes));
  };
  return mapValues(object, (values, key) =>
    (key === "data" || key === "stringData") && isMap(values) ? mapValues(values, (value) => pad(value, key)) : values,
  );
}

/** The characters of a value's keys and strings, plus three for each value to allow for punctuation and numbers. */
function countCharacters(value: Value): number {
  let count = typeof value === "string" ? 3 + value.length : 3;
  if (isMap(value)) for (const [key, child] of value) count += 1 + key.length + countCharacters(child);
  else if (isList(value)) for (const item of value) count += countCharacters(item);
  return count;
}

export const serverSideFlag = "--server-side";

/** The option, or the replacement tool, that switches this client to server-side apply. */
export function getServerSideOptionName({ applier, policy }: Pick<Snapshot, "applier" | "policy">): string {
  // Without its flag, Helm 4 upgrades a release as it was last applied.
  const isHelm = applier.decided && applier.with === "helm3";
  return policy?.advice?.serverSideOption ?? (isHelm ? `Helm 4 and ${serverSideFlag}=true` : serverSideFlag);
}
