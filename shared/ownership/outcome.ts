/** The final outcome of an apply: the merge result, unless the API server rejects the merged object. */

import { refuseStaleObject } from "../apply/refusals.ts";
import { type FieldPath, fieldPath } from "../fieldpath/pathElement.ts";
import { isList, valueAt } from "../fieldpath/value.ts";
import { checkMetadata } from "../manifest/kubectlValues.ts";
import { mayResolveToLiveValue, touchesPlaceholder } from "../manifest/placeholders.ts";
import { findExclusiveFieldPairs } from "./excludedFields.ts";
import { findImmutableChanges } from "./immutable.ts";
import { findInvalidFields, formatValidationError } from "./invalidFields.ts";
import { memoize } from "./memoize.ts";
import { failsOnMissingIgnoredFields, findMissingIgnoredFields } from "./missingIgnoredFields.ts";
import { listSnapshotsPerApplier } from "./possibleAppliers.ts";
import { listRefusedPaths, type Prediction, predict } from "./predict.ts";
import { findOwnershipErrors } from "./releaseOwnership.ts";
import { findFatalValidationErrors, getSchemaCertainty, isServerSide } from "./schemaProblems.ts";
import type { Snapshot } from "./snapshot.ts";
import { clearsResourceVersion, findLateFinalizers, findRemovedStoredVersions } from "./stateRefusals.ts";
import { qualifyOutcome } from "./unknownInputs.ts";
import { findUnpatchedFields, unknownLastReleaseCaveat } from "./unpatchedFields.ts";

/** The verdict shared by hovers, the status bar, diagnostics and the CLI, so that they agree. */
export type Outcome = Pick<Prediction, "verdict" | "serverMessage" | "uncertain">;

export const getOutcome: (snapshot: Snapshot) => Outcome = memoize((snapshot) => {
  const caveat = findVersionCaveat(snapshot) ?? findSchemaCaveat(snapshot);
  return caveat === undefined ? getQualifiedOutcome(snapshot) : { verdict: "undecided", serverMessage: undefined, uncertain: [caveat] };
});

const getQualifiedOutcome: (snapshot: Snapshot) => Outcome = memoize((snapshot) =>
  qualifyOutcome(snapshot, computeOutcome(snapshot), () => [...listRefusedFields(snapshot), ...listRefusedPaths(snapshot)]),
);

/** Returns a caveat if only the chart's `crds/` accepts a new or changed object. The cluster keeps its own CRD, which may be older. */
export function findSchemaCaveat(snapshot: Snapshot): string | undefined {
  const { keepsLiveCrd, kind, live, object } = snapshot;
  if (!keepsLiveCrd || kind.schemaSource === "server") return undefined;
  if ((live.state !== "live" && live.state !== "absent") || live.source.from !== "cluster") return undefined;
  const { verdict } = getQualifiedOutcome(snapshot);
  return verdict === "changes" || verdict === "creates"
    ? `the cluster's schema of ${object.kind} could not be read, and may be older than the chart's crds/`
    : undefined;
}

/** Returns a caveat if the apply fails only with some versions of the deployer. */
export const findVersionCaveat: (snapshot: Snapshot) => string | undefined = memoize((snapshot) => {
  const { applier, policy } = snapshot;
  if (!applier.decided || policy?.clientSideVersions === undefined || computeOutcome(snapshot).verdict !== "refused") return undefined;
  const clientSideOutcome = computeOutcome({ ...snapshot, applier: { ...applier, with: "helm3", force: null } });
  return clientSideOutcome.verdict === "refused" ? undefined : `only ${policy.clientSideVersions} accept it`;
});

const computeOutcome: (snapshot: Snapshot) => Outcome = memoize((snapshot) => {
  if (findOwnershipErrors(snapshot).length > 0) return { verdict: "refused", serverMessage: undefined, uncertain: [] };
  const prediction = predict(snapshot);
  if (prediction.verdict === "conflict" || prediction.verdict === "refused") return prediction;
  const outcomesPerApplier = listSnapshotsPerApplier(snapshot).map(getOutcome);
  if (outcomesPerApplier[0] !== undefined && outcomesPerApplier.every(({ verdict }) => verdict === "conflict" || verdict === "refused")) {
    return { verdict: outcomesPerApplier[0].verdict, serverMessage: undefined, uncertain: [] };
  }
  const refusedFields = listRefusedFields(snapshot);
  if (refusedFields.length === 0)
    return isRefusedForEveryApplier(snapshot)
      ? { verdict: "refused", serverMessage: undefined, uncertain: [] }
      : qualifyByPolicy(snapshot, prediction);
  const invalidFields = findInvalidFields(snapshot);
  return {
    verdict: "refused",
    serverMessage: invalidFields.length === refusedFields.length ? formatValidationError(snapshot, invalidFields) : undefined,
    uncertain: [],
  };
});

/**
 * Downgrades a predicted success to "undecided" if the deployer has an option that is not modelled or that may make the apply fail, or if
 * the result depends on an unknown previous Helm release.
 */
function qualifyByPolicy(snapshot: Snapshot, prediction: Prediction): Outcome {
  const { policy, released } = snapshot;
  const possibleFailures = (policy?.warnings ?? []).filter(({ verdict }) => verdict === "mayFail").map(({ detail }) => detail);
  const reasons = [...(policy?.unmodelled ?? []), ...possibleFailures];
  if (released === undefined && findUnpatchedFields(snapshot).length > 0) {
    // The previous release is unknown. Try the extreme case: it held only apiVersion, kind and metadata, so Helm 3's patch sends every
    // other field.
    const identityOnlyObject = new Map(["apiVersion", "kind", "metadata"].map((key) => [key, valueAt(snapshot.object.value, key) ?? null]));
    if (prediction.verdict === "unchanged" || computeOutcome({ ...snapshot, released: identityOnlyObject }).verdict === "refused")
      reasons.push(unknownLastReleaseCaveat);
  }
  return reasons.length === 0
    ? prediction
    : { verdict: "undecided", serverMessage: undefined, uncertain: [...prediction.uncertain, ...reasons] };
}

/**
 * Whether the deployer has options that are not modelled. Such an option may ignore a field or recreate the object, so changing an
 * immutable field need not fail.
 */
export function isPartlyModelled({ policy }: Snapshot): boolean {
  return (policy?.unmodelled?.length ?? 0) > 0;
}

/** Whether the deployer deletes the live object and creates it again. */
export function isRecreated(snapshot: Snapshot): boolean {
  const recreation = snapshot.live.state === "live" ? snapshot.policy?.recreation : undefined;
  return recreation !== undefined && (recreation.isUnconditional === true || findImmutableChanges(snapshot).length > 0);
}

/**
 * Whether the apply fails for every applier: kubectl or the cluster's schema rejects it, or the manifest does not match the live object's
 * identity.
 */
function isRefusedForEveryApplier(snapshot: Snapshot): boolean {
  const { live, object, kind } = snapshot;
  if (live.state === "live" && live.stale === undefined) {
    if (refuseStaleObject({ live: live.live, config: object.value, resetFields: kind.resetFields }) !== undefined) return true;
    if (isServerSide(snapshot) && live.live.problems.length > 0) return true;
  }
  if (isServerSide(snapshot) && isList(valueAt(object.value, "metadata", "managedFields"))) return true;
  if (clearsResourceVersion(snapshot)) return true;
  if (findRemovedStoredVersions(snapshot).length > 0 || findLateFinalizers(snapshot).length > 0) return true;
  if (hasNamespaceMismatch(snapshot) || isKindUnknown(snapshot) || checkMetadata(snapshot.object.value) !== undefined) return true;
  return findFatalValidationErrors(snapshot).some(
    (validationError) => getSchemaCertainty(snapshot, validationError.kind).severity === "error",
  );
}

/** Whether the object's namespace differs from the apply's namespace flag. */
export function hasNamespaceMismatch({ object, kind, namespaceFlag }: Snapshot): boolean {
  if (namespaceFlag === undefined || object.namespace === undefined || object.namespace === namespaceFlag) return false;
  const path = fieldPath("metadata", "namespace");
  return kind.namespaced && kind.schemaSource !== "deduced" && !touchesPlaceholder(object, path, kind.type);
}

/** Whether the cluster lacks the kind and no CRD in the same apply defines it. */
export function isKindUnknown({ live, definesKind = false }: Snapshot): boolean {
  return live.state === "noSuchKind" && live.source.from === "cluster" && !definesKind;
}

/** The rejected fields: immutable ones that change (unless the object is recreated), mutually exclusive ones and invalid ones. */
export const listRefusedFields: (snapshot: Snapshot) => readonly FieldPath[] = memoize((snapshot) => {
  const { object, kind, live, applier, policy } = snapshot;
  if (!applier.decided || (live.state === "live" && live.stale !== undefined)) return [];
  const immutableChanges =
    live.state !== "live" || policy?.recreation !== undefined || isPartlyModelled(snapshot) ? [] : findImmutableChanges(snapshot);
  return [
    ...(failsOnMissingIgnoredFields(snapshot) ? findMissingIgnoredFields(snapshot) : []),
    ...immutableChanges.filter((change) => !mayResolveToLiveValue(object, change.path, kind.type, change.live)),
    ...[...findExclusiveFieldPairs(snapshot), ...findInvalidFields(snapshot)].filter(
      ({ path }) => !touchesPlaceholder(object, path, kind.type),
    ),
  ].map(({ path }) => path);
});
