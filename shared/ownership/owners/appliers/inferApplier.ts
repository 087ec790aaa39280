/**
 * Infers the applier of a manifest from the live object's managedFields, last-applied annotation and tracking labels.
 * As for the API server, the same kind, namespace and name is the same object, however much the file has changed.
 */

import { kubectlManager } from "../../../apply/lastApplied.ts";
import { difference, type FieldSet, isEmpty, size } from "../../../fieldpath/set.ts";
import { memoize } from "../../../util/collections.ts";
import { formatCount } from "../../../util/text.ts";
import { knownFromEvidence } from "../../model/confidence.ts";
import type { Applier, ApplyMethod, DecidedApplier, LiveObject, Snapshot } from "../../model/snapshot.ts";
import { isTrackingLabel } from "../deployers.ts";
import { findKnownManager, forcesConflicts, getManagerDisplayName } from "../managers.ts";
import { helmManager, kubectlClientSideManager } from "../managerTable.ts";
import { ownsLastAppliedAnnotation } from "../owners.ts";
import {
  type ApplierCandidate,
  type ApplierEvidence,
  type ApplierInferenceInput,
  gatherApplierEvidence,
  getEntryTime,
  type ManifestOverlap,
  manifestResemblesLiveObject,
  unionSharedFields,
} from "./applierEvidence.ts";
import { isAdoptedByHand, type MajorityApplier } from "./folderVotes.ts";

/** Infers the applier, as far as the live object's managedFields prove it. */
export function inferApplier(
  query: ApplierInferenceInput & { readonly live: LiveObject | undefined; readonly vote: MajorityApplier | undefined },
): Applier {
  if (query.manifestObjects.length === 0) return createUndecidedApplier("nothing to compare");
  if (query.live === undefined)
    return query.vote?.isClearMajority
      ? inferFromFolderMajority(query.vote)
      : createUndecidedApplier("there is no live object that could tell");
  const evidence = gatherApplierEvidence(query, query.live);
  const { object } = query.live;
  const isDoubtful =
    query.isNamespaceAssumed === true && query.live.managedFields.length > 0 && sharesFewFieldsWithLive(evidence);
  if (isDoubtful && !query.manifestObjects.some((manifest) => manifestResemblesLiveObject(manifest, object))) {
    return createUndecidedApplier(
      "the file names no namespace, and the live object of this name has almost nothing in common with it: set the namespace",
      evidence,
    );
  }
  const applier = inferApplierFromSharedFields(evidence) ?? inferFromSoleToolOrFolder(evidence, query.vote);
  return query.hasDeclaredDeployer ? applier : preferLaterClientSideApply(applier, evidence);
}

/**
 * Detects a switch from `earlierApplier` to client-side apply, and returns the applier to use. A client-side apply owns
 * only the values that it changed, so the previous tool still owns nearly all fields. The switch shows in a
 * last-applied annotation that is newer than the previous tool's entry.
 *
 * If the client-side apply also set a value that differs from the file, it may have been only a hotfix. The applier is
 * then undecided.
 */
function preferLaterClientSideApply(earlierApplier: Applier, evidence: ApplierEvidence): Applier {
  const { candidates, lastAppliedOverlap } = evidence;
  const clientSide = candidates.find(({ entry }) => ownsLastAppliedAnnotation(entry));
  if (
    clientSide?.entry.time === undefined ||
    lastAppliedOverlap === undefined ||
    !matchesLastApplied(lastAppliedOverlap)
  )
    return earlierApplier;
  if (!earlierApplier.decided || earlierApplier.with === "client-side" || isAdoptedByHand(earlierApplier))
    return earlierApplier;
  const isDeployment = (candidate: ApplierCandidate): boolean =>
    candidate.hasHelmLabels || (candidate.entry.operation === "Apply" && entryMatchesManifest(candidate));
  const deployments = candidates.filter((candidate) => candidate !== clientSide && isDeployment(candidate));
  const isLater =
    deployments.length > 0 && deployments.every(({ entry }) => getEntryTime(entry) < getEntryTime(clientSide.entry));
  if (!isLater) return earlierApplier;
  const reason = `the last-applied annotation is newer than the last apply of "${earlierApplier.manager}"`;
  const laterApplier = createDecidedApplier(clientSide.entry.manager, "client-side", reason);
  if (evidence.countDifferingFields(clientSide) === 0) return laterApplier;
  return {
    ...createUndecidedApplier(
      `"${laterApplier.manager}" applied other values after "${earlierApplier.manager}"`,
      evidence,
      true,
    ),
    possible: [earlierApplier, laterApplier],
  };
}

function matchesLastApplied(overlap: ManifestOverlap): boolean {
  return overlap.fractionOfManifest >= 0.5 && resemblesEarlierManifest(overlap);
}

/**
 * Whether an unknown manager may have taken all of the file's fields by force, which would have erased the real
 * applier's managedFields entry. This is only a possibility: the object looks the same if that manager is the applier
 * and the user has since edited all of those fields in the file, or added most of it. The values of a manager with so
 * small a share prove nothing if they equal the file's, since Take theirs makes them so.
 */
function mayHaveTakenFields(candidate: ApplierCandidate, evidence: ApplierEvidence): boolean {
  const { entry, sharedFields, trackingFields, fractionOfManifest } = candidate;
  if (findKnownManager(entry) !== undefined || trackingFields.length > 0) return false;
  const hasSmallShare = fractionOfManifest < 0.5 && evidence.ownedFraction < 0.5;
  const isDoubtful = hasSmallShare || evidence.countDifferingFields(candidate) === size(sharedFields);
  return getEntryTime(entry) > evidence.createdAt && isDoubtful;
}

function sharesFewFieldsWithLive({
  manifestLeafCount,
  ownedFraction,
  candidates,
  creatorEntry,
  lastAppliedOverlap,
}: ApplierEvidence): boolean {
  return (
    manifestLeafCount > 0 &&
    ownedFraction < 0.5 &&
    [...candidates, creatorEntry, lastAppliedOverlap].every((overlap) => (overlap?.fractionOfEntry ?? 0) < 0.5)
  );
}

/**
 * Infers the applier from the managedFields entry or last-applied annotation whose fields look like a version of this
 * file.
 */
function inferApplierFromSharedFields(evidence: ApplierEvidence): Applier | undefined {
  const { candidates, lastAppliedOverlap, manifestLeafCount } = evidence;
  if (manifestLeafCount === 0) return undefined;
  const describeFieldShare = (set: FieldSet): string =>
    `${size(set)} of this file's ${formatCount(manifestLeafCount, "field")}`;
  const toApplier = ({ entry, sharedFields }: ApplierCandidate, method: ApplyMethod, note = ""): DecidedApplier =>
    createDecidedApplier(entry.manager, method, `it set ${describeFieldShare(sharedFields)} in the cluster${note}`);
  const applyCandidate = chooseBestApplyEntry(
    candidates.filter((candidate) => candidate.entry.operation === "Apply" && entryMatchesManifest(candidate)),
  );
  if (applyCandidate !== undefined) {
    const applier = toApplier(applyCandidate, hasSwitchedToHelm3(applyCandidate, evidence) ? "helm3" : "server-side");
    return mayHaveTakenFields(applyCandidate, evidence)
      ? { ...applier, confidence: { deployer: { guess: "fields-taken" }, method: "evidenced" } }
      : applier;
  }
  const releaseApplier = inferApplierFromHelmLabels(evidence);
  if (releaseApplier !== undefined) return releaseApplier;
  if (lastAppliedOverlap !== undefined && matchesLastApplied(lastAppliedOverlap)) {
    return createDecidedApplier(
      evidence.lastAppliedOwner,
      "client-side",
      `kubectl's last-applied annotation has ${describeFieldShare(lastAppliedOverlap.sharedFields)}`,
    );
  }
  // A file exported from the cluster includes server defaults. The last-applied annotation lacks them, but the Update
  // entry owns them.
  const updateCandidates = candidates.filter(({ entry }) => entry.operation === "Update");
  const clientSideCandidate = updateCandidates.find(
    ({ entry, fractionOfAppliedFields }) =>
      entry.manager === evidence.lastAppliedOwner && fractionOfAppliedFields >= 0.8,
  );
  if (
    lastAppliedOverlap !== undefined &&
    lastAppliedOverlap.fractionOfEntry >= 0.8 &&
    clientSideCandidate !== undefined
  )
    return toApplier(clientSideCandidate, "client-side");
  const helmCandidate = pickCandidateOwningMostFields(
    updateCandidates.filter((candidate) => candidate.hasHelmLabels && candidate.fractionOfAppliedFields >= 0.5),
  );
  return helmCandidate && toApplier(helmCandidate, "helm3", ", with Helm's labels");
}

/**
 * The fallback for a file that resembles no earlier apply: picks the only tool that ever applied the object, or else
 * the applier of most objects in the folder.
 */
function inferFromSoleToolOrFolder(evidence: ApplierEvidence, folderMajority: MajorityApplier | undefined): Applier {
  const { creatorEntry, backupToolManager, platformManager, manifestLeafCount } = evidence;
  const tools = creatorEntry === undefined ? listPastAppliers(evidence) : [];
  const [firstTool, secondTool] = tools;
  if (firstTool !== undefined && secondTool === undefined) return firstTool;
  if (folderMajority?.isClearMajority) return inferFromFolderMajority(folderMajority);
  if (manifestLeafCount === 0)
    return {
      ...createUndecidedApplier("the file says no more than the object's name", evidence),
      ...(tools.length === 0 && { isBare: true }),
    };
  const ownerReason =
    platformManager === undefined
      ? "no manager set enough of its fields"
      : `"${platformManager}" set most of its fields`;
  const reason =
    backupToolManager === undefined ? ownerReason : `"${backupToolManager}" restored the object, which hides who does`;
  const kubectlAppliers = [
    createDecidedApplier(kubectlManager, "server-side", reason),
    createDecidedApplier(kubectlClientSideManager, "client-side", reason),
  ];
  return {
    ...createUndecidedApplier(reason, evidence, true),
    ...(tools.length <= maxPossibleAppliers && { possible: tools.length > 0 ? tools : kubectlAppliers }),
    ...(tools.length === 0 && { hasNoPastApplier: true }),
    ...(creatorEntry && { createdBy: getManagerDisplayName(creatorEntry.entry, { aliases: {} }) }),
  };
}

/** Limits the possible appliers of an undecided object, because each one costs a prediction per keystroke. */
export const maxPossibleAppliers = 5;

/**
 * Lists every tool that has applied the object or installed it in a Helm release, with the apply method that the tool
 * used last.
 */
function listPastAppliers(evidence: ApplierEvidence): readonly DecidedApplier[] {
  const methodsByManager = new Map<string, ApplyMethod>();
  for (const candidate of evidence.candidates) {
    const { manager, operation } = candidate.entry;
    if (operation === "Apply")
      methodsByManager.set(manager, hasSwitchedToHelm3(candidate, evidence) ? "helm3" : "server-side");
    else if ((candidate.hasHelmLabels || manager === helmManager) && !methodsByManager.has(manager))
      methodsByManager.set(manager, "helm3");
  }
  const isMigrated =
    methodsByManager.has(evidence.lastAppliedOwner) ||
    methodsByManager.has(kubectlManager) ||
    (methodsByManager.size > 0 && !evidence.hasClientSideEntry);
  if (evidence.lastAppliedOverlap !== undefined && !isMigrated)
    methodsByManager.set(evidence.lastAppliedOwner, "client-side");
  return [...methodsByManager].map(([manager, method]) =>
    createDecidedApplier(manager, method, "no other tool has applied the object"),
  );
}

/**
 * Whether an Apply entry could come from applying this file. Of the file's fields that any possible applier owns, the
 * entry must own most. Half is enough if the entry owns few fields that the file lacks.
 */
function entryMatchesManifest(candidate: ApplierCandidate): boolean {
  const { fractionOfAppliedFields, fractionOfEntry } = candidate;
  return (
    resemblesEarlierManifest(candidate) &&
    (fractionOfAppliedFields >= 0.8 || (fractionOfAppliedFields >= 0.5 && fractionOfEntry >= 0.8))
  );
}

/**
 * Whether the fields look like an earlier version of the file. A 50% overlap in both directions is enough, because one
 * added, removed or renamed field is a large share of a small file.
 */
function resemblesEarlierManifest({ sharedFields, fractionOfManifest, fractionOfEntry }: ManifestOverlap): boolean {
  return size(sharedFields) >= 3 || fractionOfEntry >= 0.8 || (fractionOfManifest >= 0.5 && fractionOfEntry >= 0.5);
}

/**
 * Breaks a tie: prefers the candidate with exclusive fields, then the only one with tracking labels, then the newest.
 */
function chooseBestApplyEntry(matchingCandidates: readonly ApplierCandidate[]): ApplierCandidate | undefined {
  const bestCandidate = pickCandidateOwningMostFields(matchingCandidates);
  if (bestCandidate === undefined) return undefined;
  const otherCandidates = matchingCandidates.filter((candidate) => candidate !== bestCandidate);
  if (!isEmpty(difference(bestCandidate.sharedFields, unionSharedFields(otherCandidates)))) return bestCandidate;
  const tiedCandidates = matchingCandidates.filter(
    (candidate) => candidate.fractionOfAppliedFields === bestCandidate.fractionOfAppliedFields,
  );
  const labelledCandidates = tiedCandidates.filter((candidate) => candidate.trackingFields.some(isTrackingLabel));
  if (labelledCandidates.length === 1) return labelledCandidates[0];
  return tiedCandidates.reduce((newest, candidate) =>
    getEntryTime(candidate.entry) > getEntryTime(newest.entry) ? candidate : newest,
  );
}

/**
 * Infers the applier from Helm's tracking labels, which remain even if other managers took all of the file's fields.
 */
function inferApplierFromHelmLabels({ trackingLabelEntry, mayBeApplier }: ApplierEvidence): Applier | undefined {
  if (trackingLabelEntry === undefined) return undefined;
  const { entry, hasHelmLabels } = trackingLabelEntry;
  const { manager, operation } = entry;
  const createReleaseApplier = (name: string, method: ApplyMethod): DecidedApplier =>
    createDecidedApplier(name, method, `the object is marked as part of a release of ${name}`);
  if (operation === "Apply" && mayBeApplier(entry)) return createReleaseApplier(manager, "server-side");
  if (!hasHelmLabels) return undefined;
  return mayBeApplier(entry)
    ? createReleaseApplier(manager, "helm3")
    : {
        ...createReleaseApplier("helm", "server-side"),
        confidence: { deployer: "evidenced", method: { guess: "adopted" } },
      };
}

/** Whether Helm 3 upgraded a Helm 4 release, leaving an Update entry next to an older Apply entry of the same name. */
function hasSwitchedToHelm3(applier: ApplierCandidate, evidence: ApplierEvidence): boolean {
  return (
    evidence.candidates.some(({ hasHelmLabels }) => hasHelmLabels) &&
    evidence.candidates.some(
      ({ entry, sharedFields }) =>
        entry.operation === "Update" &&
        entry.manager === applier.entry.manager &&
        !isEmpty(sharedFields) &&
        getEntryTime(entry) > getEntryTime(applier.entry),
    )
  );
}

function pickCandidateOwningMostFields(candidates: readonly ApplierCandidate[]): ApplierCandidate | undefined {
  return [...candidates].sort((a, b) => b.fractionOfAppliedFields - a.fractionOfAppliedFields)[0];
}

export function createDecidedApplier(manager: string, method: ApplyMethod, evidence: string): DecidedApplier {
  return {
    decided: true,
    manager,
    with: method,
    force: forcesConflicts(manager, method),
    confidence: knownFromEvidence,
    evidence: `because ${evidence}`,
  };
}

function inferFromFolderMajority(folderMajority: MajorityApplier): Applier {
  return createDecidedApplier(
    folderMajority.manager,
    folderMajority.with,
    `it applies ${folderMajority.agreeing} of the ${formatCount(folderMajority.totalObjectCount, "object")} in this folder`,
  );
}

/**
 * Returns the applier to assume for an object that has never been applied: the most common tool in the folder, or else
 * kubectl. A wrong guess is harmless for a new object, which has no other owners to conflict with.
 *
 * `createdBy` is the command that created the object, if it exists already. Users typically follow such a command with
 * a plain `kubectl apply`.
 */
export function inferApplierForFirstApply(
  folderMajority: MajorityApplier | undefined,
  { createdBy, isBare }: Pick<Exclude<Applier, DecidedApplier>, "createdBy" | "isBare"> = {},
): Applier {
  if (folderMajority !== undefined) return inferFromFolderMajority(folderMajority);
  const guess = (manager: string, method: ApplyMethod, evidence: string): DecidedApplier => ({
    ...createDecidedApplier(manager, method, evidence),
    confidence: { deployer: { guess: "first-apply" }, method: { guess: "usual" } },
  });
  if (isBare) return guess(kubectlManager, "server-side", "the file says no more than the object's name");
  if (createdBy === undefined)
    return guess(kubectlManager, "server-side", "the object is new, and nothing says otherwise");
  return guess(
    kubectlClientSideManager,
    "client-side",
    `it was made with ${createdBy}, and nothing has applied it yet`,
  );
}

function createUndecidedApplier(
  evidence: string,
  facts?: ApplierEvidence,
  shouldAskUser = false,
): Exclude<Applier, DecidedApplier> {
  return { decided: false, ask: shouldAskUser, candidates: facts?.managerFieldCounts ?? [], evidence };
}

/**
 * Returns a copy of the snapshot for each candidate of an undecided applier. The list is empty if the applier is
 * decided, or if there are no candidates.
 */
export const listSnapshotsPerApplier: (snapshot: Snapshot) => readonly Snapshot[] = memoize((snapshot) =>
  snapshot.applier.decided
    ? []
    : (snapshot.applier.possible ?? []).map((applier, index) => ({
        ...snapshot,
        applier,
        policy: snapshot.possiblePolicies?.[index],
      })),
);
