/** The final outcome of an apply: the merge result, unless the API server rejects the merged object. */

import type { ManagedFieldsEntry } from "../../apply/model.ts";
import { refuseFailedPrecondition } from "../../apply/refusals.ts";
import { type FieldPath, fieldPath } from "../../fieldpath/pathElement.ts";
import { isList, valueAt } from "../../fieldpath/value.ts";
import { findMetadataTypeError } from "../../manifest/kubectlValues.ts";
import { hasPlaceholderAtOrBelow } from "../../manifest/placeholders.ts";
import { memoize } from "../../util/collections.ts";
import { findGuess } from "../model/confidence.ts";
import { getServerAnswer, isAcceptedByServer } from "../model/serverAnswer.ts";
import type { Snapshot } from "../model/snapshot.ts";
import { listSnapshotsPerApplier } from "../owners/appliers/inferApplier.ts";
import { isEntryAdoptedByApplier } from "../owners/deployers.ts";
import {
  findHelmOwnershipMismatches,
  isReleaseMembershipInDoubt,
  unknownMembershipCaveat,
} from "../owners/releaseOwnership.ts";
import { mayDifferByAdmission } from "../prediction/admission/changes.ts";
import { failsOnMissingIgnoredFields, findMissingIgnoredFields } from "../prediction/fields/missingIgnoredFields.ts";
import { type OutcomeGivenInputs, softenOutcomeForUnknownInputs } from "../prediction/outcomeGivenInputs.ts";
import { maySendLiveValue } from "../prediction/placeholderValues.ts";
import { listRefusedPaths, type Prediction, predict } from "../prediction/predict.ts";
import {
  findFatalValidationErrors,
  getSchemaErrorCertainty,
  isServerSideOrUnknownApplier,
} from "../prediction/schemaProblems.ts";
import { assumeChartValuesAreNew, unknownLastReleaseCaveat } from "../prediction/unreadRelease.ts";
import { findQuotaRefusals } from "./admission/objectQuotas.ts";
import { getDecisiveSnapshot, listInvalidPaths } from "./decisiveWrite.ts";
import { findExclusiveFieldPairs, unknownRemovalCaveat } from "./excludedFields.ts";
import { claimSizePath, findDoubtfulClaimGrowth, isGrowthRefused } from "./validation/claimExpansion.ts";
import { findImmutableFieldChanges } from "./validation/immutable.ts";
import { findClashesWithAdmission, findInvalidFields, formatValidationError } from "./validation/invalidFields.ts";
import { findEntriesBlockingApply } from "./validation/oldVersionEntries.ts";
import {
  findFinalizersAddedWhileDeleting,
  findRemovedStoredVersions,
  patchClearsResourceVersion,
} from "./validation/stateRefusals.ts";

/** The verdict shared by hovers, the status bar, diagnostics and the CLI, so that they agree. */
export type FinalApplyOutcome = OutcomeGivenInputs;

export const getFinalApplyOutcome: (snapshot: Snapshot) => FinalApplyOutcome = memoize((snapshot) => {
  const outcome = getOutcomeOfDecisiveWrite(snapshot);
  const failsAfterDeletion = outcome.verdict === "changes" && listEntriesAdoptedAfterDeletion(snapshot).length > 0;
  return failsAfterDeletion ? { ...outcome, verdict: "refused" } : outcome;
});

function getOutcomeOfDecisiveWrite(snapshot: Snapshot): FinalApplyOutcome {
  const answer = getServerAnswer(snapshot);
  if (answer?.kind === "refused") return { verdict: answer.verdict, serverMessage: answer.message, uncertain: [] };
  const decisiveSnapshot = getDecisiveSnapshot(snapshot);
  if (decisiveSnapshot !== snapshot) {
    const outcome = getFinalApplyOutcome(decisiveSnapshot);
    return outcome.verdict === "creates" ? { ...outcome, verdict: "changes" } : outcome;
  }
  const caveat =
    findPendingCrdCaveat(snapshot) ?? findDeployerVersionCaveat(snapshot) ?? findOutdatedCrdCaveat(snapshot);
  return caveat === undefined
    ? getOutcomeGivenUnknownInputs(snapshot)
    : { verdict: "undecided", serverMessage: undefined, uncertain: [caveat] };
}

/**
 * Lists the managedFields entries that the deployer still tries to adopt after it has deleted the object in order to
 * recreate it. The adoption request fails, so the object is not created until the deployer's next retry. Counterpart in
 * Go: `ApplyAll` of Flux's pkg/ssa.
 */
export function listEntriesAdoptedAfterDeletion(snapshot: Snapshot): readonly ManagedFieldsEntry[] {
  const { live } = snapshot.deletedFirst?.refusedSnapshot ?? snapshot;
  if (snapshot.policy?.managerAdoption?.followsDryRun !== true || live.state !== "live") return [];
  const entries = live.live.managedFields.filter((entry) => isEntryAdoptedByApplier(snapshot, entry));
  return entries.length > 0 && (snapshot.deletedFirst !== undefined || isRecreatedByDeployer(snapshot)) ? entries : [];
}

const getOutcomeGivenUnknownInputs: (snapshot: Snapshot) => FinalApplyOutcome = memoize((snapshot) =>
  softenOutcomeForUnknownInputs(snapshot, computeOutcome(snapshot), () => [
    ...listRefusedFields(snapshot),
    ...listRefusedPaths(snapshot),
  ]),
);

/**
 * Returns a caveat if a new or changed object was validated only against the CRD in the chart's `crds/` folder. The
 * cluster keeps the CRD that it already has, which may be older.
 */
export function findOutdatedCrdCaveat(snapshot: Snapshot): string | undefined {
  const { keepsLiveCrd, kind, live, object } = snapshot;
  if (!keepsLiveCrd || kind.schemaSource === "server") return undefined;
  if ((live.state !== "live" && live.state !== "absent") || live.source.from !== "cluster") return undefined;
  const { verdict } = getOutcomeGivenUnknownInputs(snapshot);
  return verdict === "changes" || verdict === "creates"
    ? `the cluster's schema of ${object.kind} could not be read, and may be older than the chart's crds/`
    : undefined;
}

/**
 * Returns a caveat if the cluster's CRD rejects the object but the CRD in the workspace accepts it. The deployer may
 * apply the workspace's CRD first.
 */
export const findPendingCrdCaveat: (snapshot: Snapshot) => string | undefined = memoize((snapshot) => {
  const { kind, policy, keepsLiveCrd } = snapshot;
  if (
    kind.workspaceType === undefined ||
    policy === undefined ||
    keepsLiveCrd ||
    computeOutcome(snapshot).verdict !== "refused"
  )
    return undefined;
  const { verdict } = computeOutcome({ ...snapshot, kind: { ...kind, type: kind.workspaceType } });
  return verdict === "refused" ? undefined : "only the CRD in this workspace accepts it";
});

export const pendingCrdAdvice = "Run Check Workspace to see whether that CRD is applied first";

/** Returns a caveat if the apply fails only with some versions of the deployer. */
export const findDeployerVersionCaveat: (snapshot: Snapshot) => string | undefined = memoize((snapshot) => {
  const { applier, policy } = snapshot;
  if (
    !applier.decided ||
    policy?.clientSideVersionsText === undefined ||
    computeOutcome(snapshot).verdict !== "refused"
  )
    return undefined;
  const clientSideOutcome = computeOutcome({ ...snapshot, applier: { ...applier, with: "helm3", force: null } });
  return clientSideOutcome.verdict === "refused" ? undefined : `only ${policy.clientSideVersionsText} accept it`;
});

const computeOutcome: (snapshot: Snapshot) => FinalApplyOutcome = memoize((snapshot) => {
  const isBlocked = !isAcceptedByServer(snapshot) && findEntriesBlockingApply(snapshot).length > 0;
  if (findHelmOwnershipMismatches(snapshot).length > 0 || isBlocked)
    return { verdict: "refused", serverMessage: undefined, uncertain: [] };
  const prediction = predict(snapshot);
  if (prediction.verdict === "conflict" || prediction.verdict === "refused") return prediction;
  const outcomesPerApplier = listSnapshotsPerApplier(snapshot).map(getFinalApplyOutcome);
  if (
    outcomesPerApplier[0] !== undefined &&
    outcomesPerApplier.every(({ verdict }) => verdict === "conflict" || verdict === "refused")
  ) {
    return { verdict: outcomesPerApplier[0].verdict, serverMessage: undefined, uncertain: [] };
  }
  const refusedFields = listRefusedFields(snapshot);
  if (refusedFields.length === 0)
    return isRefusedForEveryApplier(snapshot)
      ? { verdict: "refused", serverMessage: undefined, uncertain: [] }
      : markUndecidedIfDeployerMayDiffer(snapshot, prediction);
  const invalidFields = findInvalidFields(snapshot);
  return {
    verdict: "refused",
    serverMessage:
      invalidFields.length === refusedFields.length ? formatValidationError(snapshot, invalidFields) : undefined,
    uncertain: [],
  };
});

/**
 * Downgrades a predicted success to "undecided" if the deployer has an option that is not modelled or that may make the
 * apply fail, or if the result depends on admission or on an unknown previous Helm release.
 */
function markUndecidedIfDeployerMayDiffer(snapshot: Snapshot, prediction: Prediction): FinalApplyOutcome {
  const { policy } = snapshot;
  const possibleFailures = (policy?.warnings ?? [])
    .filter(({ verdict }) => verdict === "mayFail")
    .map(({ detail }) => detail);
  const reasons = [...(policy?.unmodelled ?? []), ...possibleFailures];
  const withNewValues = assumeChartValuesAreNew(snapshot);
  if (
    withNewValues !== undefined &&
    (prediction.verdict === "unchanged" || computeOutcome(withNewValues).verdict === "refused")
  )
    reasons.push(unknownLastReleaseCaveat);
  if (failsIfReleaseIsServerSide(snapshot)) reasons.push(unknownMethodCaveat);
  if (isReleaseMembershipInDoubt(snapshot)) reasons.push(unknownMembershipCaveat);
  if (findExclusiveFieldPairs(snapshot).some(({ mayBeRemoved }) => mayBeRemoved)) reasons.push(unknownRemovalCaveat);
  if (failsUnlessAdmitted(snapshot)) reasons.push(unknownAdmissionCaveat);
  return reasons.length === 0
    ? prediction
    : { verdict: "undecided", serverMessage: undefined, uncertain: [...prediction.uncertain, ...reasons] };
}

export const unknownAdmissionCaveat = "whether the server accepts it depends on what admission changes";

function failsUnlessAdmitted(snapshot: Snapshot): boolean {
  if (findClashesWithAdmission(snapshot).some(({ isFollowed }) => !isFollowed)) return true;
  if (!snapshot.applier.decided || snapshot.policy?.recreation !== undefined) return false;
  return findImmutableFieldChanges(snapshot).some(({ path }) => mayDifferByAdmission(snapshot, path));
}

export const unknownMethodCaveat = "the upgrade fails if Helm 4 last applied the release server-side";

/** Whether the method of the last Helm release is in doubt, and the upgrade of a server-side release would fail. */
function failsIfReleaseIsServerSide(snapshot: Snapshot): boolean {
  const { applier, policy } = snapshot;
  if (!applier.decided || findGuess(applier.confidence.method) !== "mixed-writes") return false;
  const confidence = { ...applier.confidence, method: "evidenced" } as const;
  const { verdict } = computeOutcome({
    ...snapshot,
    applier: { ...applier, confidence, with: "server-side", force: applier.force ?? false },
    policy: policy && { ...policy, managerAdoption: undefined },
  });
  return verdict === "conflict" || verdict === "refused";
}

/**
 * Whether the deployer has options that are not modelled. Such an option may ignore a field or recreate the object, so
 * changing an immutable field need not fail.
 */
export function hasUnmodelledDeployerOptions({ policy }: Snapshot): boolean {
  return (policy?.unmodelled?.length ?? 0) > 0;
}

/** Whether the deployer deletes the live object and creates it again. */
export function isRecreatedByDeployer(snapshot: Snapshot): boolean {
  if (getDecisiveSnapshot(snapshot).deletedFirst !== undefined) return snapshot.live.state === "live";
  const recreation = snapshot.live.state === "live" ? snapshot.policy?.recreation : undefined;
  return (
    recreation !== undefined &&
    (recreation.recreatesOnEveryApply === true ||
      (!isAcceptedByServer(snapshot) && findImmutableFieldChanges(snapshot).length > 0))
  );
}

/**
 * Whether the apply fails for every applier: kubectl or the cluster's schema rejects it, or the manifest does not match
 * the live object's identity.
 */
function isRefusedForEveryApplier(snapshot: Snapshot): boolean {
  const { live, object, kind } = snapshot;
  const isRefusedByClient =
    lacksRequiredNamespace(snapshot) ||
    hasNamespaceMismatch(snapshot) ||
    findMetadataTypeError(object.value) !== undefined;
  if (isRefusedByClient || isAcceptedByServer(snapshot)) return isRefusedByClient;
  if (live.state === "live" && live.stale === undefined) {
    if (
      refuseFailedPrecondition({ live: live.live, config: object.value, resetFields: kind.resetFields }) !== undefined
    )
      return true;
    if (isServerSideOrUnknownApplier(snapshot) && live.live.problems.length > 0) return true;
  }
  if (isServerSideOrUnknownApplier(snapshot) && isList(valueAt(object.value, "metadata", "managedFields"))) return true;
  if (patchClearsResourceVersion(snapshot)) return true;
  if (findRemovedStoredVersions(snapshot).length > 0 || findFinalizersAddedWhileDeleting(snapshot).length > 0)
    return true;
  if (isKindMissingFromCluster(snapshot)) return true;
  return findFatalValidationErrors(snapshot).some(
    (validationError) => getSchemaErrorCertainty(snapshot, validationError.kind).severity === "error",
  );
}

/** Whether the object's namespace differs from the apply's namespace flag. */
export function hasNamespaceMismatch({ object, kind, namespaceFlag }: Snapshot): boolean {
  if (namespaceFlag === undefined || object.namespace === undefined || object.namespace === namespaceFlag) return false;
  const path = fieldPath("metadata", "namespace");
  return kind.namespaced && kind.schemaSource !== "deduced" && !hasPlaceholderAtOrBelow(object, path, kind.type);
}

/** Whether a namespaced object names no namespace, although its deployer has no default. */
export function lacksRequiredNamespace({ object, kind, policy, rendered, live, applier }: Snapshot): boolean {
  if (
    policy?.requiresNamespace !== true ||
    object.namespace !== undefined ||
    !kind.namespaced ||
    kind.schemaSource === "deduced"
  )
    return false;
  if (!applier.decided) return false;
  if (rendered !== undefined) return rendered === "as deployed";
  // The manifest is a plain file, not rendered output. If the deployer has applied it before, the namespace must come
  // from something that is not visible here, so it is not reported as missing.
  if (live.state !== "live") return live.state === "absent";
  return !live.live.managedFields.some(({ manager }) => manager === applier.manager);
}

/** Whether the cluster lacks the kind and no CRD in the same apply defines it. */
export function isKindMissingFromCluster({ live, definesKind = false }: Snapshot): boolean {
  return live.state === "noSuchKind" && live.source.from === "cluster" && !definesKind;
}

/**
 * The rejected fields: immutable ones that change (unless the object is recreated), mutually exclusive ones and invalid
 * ones.
 */
export const listRefusedFields: (snapshot: Snapshot) => readonly FieldPath[] = memoize((snapshot) => {
  if (getDecisiveSnapshot(snapshot) !== snapshot) return listRefusedFields(getDecisiveSnapshot(snapshot));
  const { live, applier, policy } = snapshot;
  if (!applier.decided || (live.state === "live" && live.stale !== undefined)) return [];
  const immutableChanges =
    live.state !== "live" || policy?.recreation !== undefined || hasUnmodelledDeployerOptions(snapshot)
      ? []
      : findImmutableFieldChanges(snapshot);
  const missingFields = failsOnMissingIgnoredFields(snapshot) ? findMissingIgnoredFields(snapshot) : [];
  if (isAcceptedByServer(snapshot)) return missingFields.map(({ path }) => path);
  const quotaRefusals = findQuotaRefusals(snapshot).filter(({ isCertain }) => isCertain);
  const certainChanges = immutableChanges.filter(
    (change) => !maySendLiveValue(snapshot, change.path, change.live) && !mayDifferByAdmission(snapshot, change.path),
  );
  const paths = [...missingFields, ...quotaRefusals, ...certainChanges]
    .map(({ path }) => path)
    .concat(listInvalidPaths(snapshot));
  if (isGrowthRefused(findDoubtfulClaimGrowth(snapshot))) paths.push(claimSizePath);
  return paths;
});
