/**
 * Finds the dispute behind a finding: the field on which the file and another manager disagree, who changed it, and
 * whether that manager is likely to write it again.
 */

import { equalValues } from "../../../shared/fieldpath/compare.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { fieldPath, isAtOrBelow } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import { isCollection, isList, isMap, stringAt } from "../../../shared/fieldpath/value.ts";
import { listLeaves } from "../../../shared/hunks/pairItems.ts";
import { type Intent, orderIntents } from "../../../shared/intents.ts";
import { differsOnlyInNotation } from "../../../shared/ownership/model/compareValues.ts";
import type { Finding } from "../../../shared/ownership/model/finding.ts";
import type { CommitHistory } from "../../../shared/ownership/model/history.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { listSnapshotsPerApplier } from "../../../shared/ownership/owners/appliers/inferApplier.ts";
import { hasManagerTrait } from "../../../shared/ownership/owners/managers.ts";
import { classifyManager, isManualEdit } from "../../../shared/ownership/owners/roles.ts";
import { differsFromOthers, findContestedField } from "../../../shared/ownership/prediction/contestedFields.ts";
import { isCertificateInjection } from "../../../shared/ownership/prediction/fields/injectedCertificates.ts";
import { isScaleToZero } from "../../../shared/ownership/prediction/fields/rowFields.ts";
import type { Authorship } from "../../../shared/ownership/prediction/history/authorship.ts";
import { findAuthorship } from "../../../shared/ownership/prediction/history/authorship.ts";
import { findFieldBase, listPossibleBases } from "../../../shared/ownership/prediction/history/fieldBase.ts";
import { listFieldHunks } from "../../../shared/ownership/prediction/history/fieldHunks.ts";
import {
  hasOwnChange,
  isEditedByUser,
  mayOnlyKeepHotfix,
} from "../../../shared/ownership/prediction/history/mergeBase.ts";
import { listRespellings, withLiveNotation } from "../../../shared/ownership/prediction/history/normalization.ts";
import { isStoredAs } from "../../../shared/ownership/prediction/history/threeWayMerge.ts";
import type { FieldConflict } from "../../../shared/ownership/prediction/predict.ts";
import { judgeRow } from "../../../shared/ownership/prediction/threeWayDiff/outcome.ts";
import { findRowsOf } from "../../../shared/ownership/prediction/threeWayDiff/rows.ts";
import { findReplacement } from "../../../shared/ownership/refusals/excludedFields.ts";
import { getOrCompute, memoize, withOwnMemoizedResults } from "../../../shared/util/collections.ts";
import { willBeFilled } from "../rules/advice/filledFields.ts";
import { findFlippingField } from "../rules/advice/flippingField.ts";
import { isInjectedValue } from "../rules/advice/force.ts";
import { isRetirable } from "../rules/retirement/planRetirement.ts";
import { findDisputedKey, isNewInFile } from "../rules/validity/changedKeys.ts";
import { findDisputeSubject } from "./disputeSubject.ts";
import type { Dispute, WriterBehavior } from "./model.ts";

/** The dispute that `checkSnapshot` has found behind a finding. */
export function findDispute(
  snapshot: Snapshot,
  { path, isDisputed }: Pick<Finding, "path" | "isDisputed">,
): Dispute | undefined {
  return isDisputed ? findDisputeAt(snapshot, path) : undefined;
}

/** The dispute over a field, whether or not a finding reports it. Memoized. */
export function findDisputeAt(snapshot: Snapshot, path: FieldPath): Dispute | undefined {
  const disputes = getOrCompute(getDisputeCache(snapshot), snapshot.committed?.(), () => new Map());
  return getOrCompute(disputes, printPath(path), () => {
    if (!snapshot.applier.decided) return [findDisputeOfEveryApplier(snapshot, path)];
    const subject = findDisputeSubject(snapshot, path);
    return [subject && withOwnMemoizedResults(createDispute({ snapshot, ...subject }))];
  })[0];
}

/**
 * The two values of a field that is another manager's for every likely tool do not depend on the tool. The dispute is
 * that of a tool which overwrites the field if there is one, since its resolutions need no force.
 */
function findDisputeOfEveryApplier(snapshot: Snapshot, path: FieldPath): Dispute | undefined {
  const possibleSnapshots = listSnapshotsPerApplier(snapshot);
  const disputes = possibleSnapshots.flatMap((candidate) => findDisputeOfField(candidate, path) ?? []);
  const dispute = disputes.find(({ kind }) => kind === "overwrite") ?? disputes[0];
  if (dispute === undefined) return undefined;
  const isContested = (candidate: Snapshot): boolean =>
    findContestedField(candidate, path) !== undefined || differsFromOthers(candidate, dispute.field);
  return possibleSnapshots.every(isContested) ? { ...dispute, possibleSnapshots } : undefined;
}

/** The dispute over a field whose value the apply would conflict on or overwrite. */
export function findDisputeOfField(snapshot: Snapshot, path: FieldPath): Dispute | undefined {
  return findContestedField(snapshot, path) && findDisputeAt(snapshot, path);
}

/**
 * Caches disputes by snapshot and by Git history, because the history is read in the background and can arrive for an
 * existing snapshot.
 */
const getDisputeCache = memoize(
  (_: Snapshot) => new Map<CommitHistory | undefined, Map<string, readonly (Dispute | undefined)[]>>(),
);

/** Completes a dispute with who changed its field, and how the field's other managers behave. */
export function createDispute(subject: Omit<Dispute, "authorship" | "behavior" | "respellings">): Dispute {
  const { snapshot, kind, field } = subject;
  const authorship = kind === "changed-key" ? findKeyAuthorship(snapshot, field) : findAuthorship(snapshot, field);
  const behavior = findWriterBehavior(snapshot, field);
  // A notation matters only where it fails the apply, and would do so again after force.
  const mayRecur = kind === "conflict" && behavior !== "hand" && behavior !== "former";
  const respellings = mayRecur ? listRespellings(snapshot, field, field.sent) : [];
  if (respellings.length === 0 || listFieldHunks(snapshot, field).length === 0)
    return { ...subject, authorship, behavior, respellings: [] };
  const changedBy = authorship.changedBy === "me" ? "both-apart" : authorship.changedBy;
  const merged = authorship.merged && withLiveNotation(snapshot, field, authorship.merged);
  return { ...subject, authorship: { ...authorship, changedBy, merged }, behavior, respellings };
}

/** If the user has changed an item's key, its base is at the live item's path, and none is at the file's. */
function findKeyAuthorship(snapshot: Snapshot, field: FieldConflict): Authorship {
  const authorship = findAuthorship(snapshot, field);
  const path = findDisputedKey(snapshot, field.path)?.liveItem.path;
  const isUntouched = path !== undefined && findAuthorship(snapshot, { path, live: field.live }).changedBy === "me";
  return isUntouched ? { ...authorship, changedBy: "me" } : authorship;
}

/** Whether the merge keeps every value of the file, and only writes some in the other manager's notation. */
export function mergesOnlyNotation({ snapshot, field, authorship: { merged }, respellings }: Dispute): boolean {
  if (respellings.length === 0 || merged === undefined || field.sent === undefined) return false;
  return isStoredAs(snapshot, field.path, field.sent, merged);
}

function findWriterBehavior(snapshot: Snapshot, field: FieldConflict): WriterBehavior {
  const { path, managers } = field;
  const isFilled = willBeFilled(snapshot, field);
  // A deployer that has stopped may own a field that the cluster fills.
  if (isFilled && (managers.length === 0 || isInjectedValue(snapshot, field) || isAtOrBelow(path, fieldPath("status"))))
    return "rewrites";
  if (managers.length === 0) return "unknown";
  if (managers.every((owner) => isRetirable(snapshot, owner))) return "former";
  const areDeployers = managers
    .map((owner) => classifyManager(snapshot, owner))
    .every(({ role, isGuess }) => role === "deployer" && !isGuess);
  if (areDeployers && findFlippingField(snapshot, path) === undefined) return "deployer";
  if (isFilled) return "rewrites";
  if (!isManualEdit(snapshot, managers)) return "unknown";
  return !isInjectedValue(snapshot, field) && mayBeWrittenByJob(snapshot, field) ? "unknown" : "hand";
}

/** Whether the field is a certificate that was written with a hand tool which Jobs use too, such as a chart's hooks. */
export function mayBeWrittenByJob({ object }: Snapshot, { path, live, managers }: FieldConflict): boolean {
  return managers.some(
    (owner) => hasManagerTrait(owner.manager, "used-by-jobs") && isCertificateInjection(object.kind, owner, path, live),
  );
}

/** Names who wrote a field that has no owner, if that is known. */
export function findUnownedWriterName({ zeroScalerName }: Snapshot, field: FieldConflict): string | undefined {
  return field.managers.length === 0 && isScaleToZero(field) ? zeroScalerName : undefined;
}

/**
 * Whether a choice discards an edit that the user made to the field, which every surface must then say. For a list or
 * map, a change in an earlier commit counts too, since no surface shows all its values. A recommendation never does.
 */
export function dropsOwnEdit(
  { snapshot, kind, field, leftovers, authorship, behavior }: Dispute,
  intent: Intent,
  isRecommended: boolean,
): boolean {
  if (isRecommended || (intent !== "take-theirs" && intent !== "leave")) return false;
  if (kind === "extra") {
    const displaced = intent === "take-theirs" ? findReplacement(snapshot, field.path)?.removed : undefined;
    if (displaced?.some((path) => isEditedByUser(snapshot, path))) return true;
    if (leftovers[0]?.outcome !== "dropped") return intent === "take-theirs" && authorship.changedBy === "me";
    // A field that was never in the file is dropped too, if the user removes its parent.
    if (intent === "take-theirs") return authorship.changedBy !== "them";
    // Leaving a field that others have replaced is what its removal means. Only a part that is still the user's counts.
    return findRowsOf(snapshot, leftovers).some((row) => judgeRow(snapshot, row) === "arrives");
  }
  if (kind === "changed-key" && isNewInFile(snapshot, field.path)) return true;
  if (keepsOwnItems(snapshot, field) || mayOnlyKeepHotfix(snapshot, field.path)) return false;
  // An outdated export holds a value that this manager wrote earlier, which only looks like an edit.
  if (behavior === "rewrites" && isOutdatedExport(snapshot)) return false;
  return authorship.hasOwnEdit || (isCollection(field.sent) && hasOwnChange(snapshot, field));
}

/** Whether a choice lets the live value win, while no base shows whether the file has an edit there. */
export function mayDropUnknownEdit({ snapshot, field }: Dispute, intent: Intent): boolean {
  const keepsTheirs = intent === "take-theirs" || intent === "leave" || intent === "merge";
  return keepsTheirs && findFieldBase(snapshot, field.path).kind === "unproven";
}

/**
 * Whether the live value would replace one of the file's that no version from the time of the last apply vouches for.
 * An edit that is committed and not applied yet looks the same.
 */
export function mayOverwriteUnknownEdit({ snapshot, kind, field }: Dispute): boolean {
  const { path, sent, live } = field;
  if (kind === "extra" || sent === undefined || onlyAddsTo(sent, live) || differsOnlyInNotation(snapshot, field))
    return false;
  return listPossibleBases(snapshot, path).length === 0;
}

/**
 * Without a base, a merge is the union of both sides, which brings back what they removed. So it is not first, unless
 * Take theirs would drop a known edit.
 */
export function orderChoices(dispute: Dispute, recommended?: Intent): readonly Intent[] {
  const intents = orderIntents(recommended);
  if (recommended === "merge" || dispute.authorship.hasOwnEdit || !mayRestoreRemovedPart(dispute)) return intents;
  return intents
    .filter((intent) => intent !== "merge")
    .flatMap((intent) => (intent === "leave" ? ["merge", intent] : intent));
}

/** Whether a merge keeps a part of the file that the live value lacks, and nothing shows which side changed that. */
export function mayRestoreRemovedPart({ snapshot, kind, field }: Dispute): boolean {
  if (kind !== "conflict" && kind !== "overwrite") return false;
  const base = findFieldBase(snapshot, field.path);
  if (base.kind === "proven" || !listFieldHunks(snapshot, field).some(({ live }) => live === undefined)) return false;
  // A part that no earlier version of the file had is the user's own addition.
  const liveLeaves = new Set(listLeaves(field.live ?? null));
  const missingLeaves = new Set(listLeaves(field.sent ?? null).filter((leaf) => !liveLeaves.has(leaf)));
  const hadMissingPart = (value: Value): boolean => listLeaves(value).some((leaf) => missingLeaves.has(leaf));
  return base.candidates.length === 0 || base.candidates.some(hadMissingPart);
}

/** Whether the live value has all of the user's items, and the user has removed none that it would bring back. */
function keepsOwnItems(snapshot: Snapshot, { path, sent, live }: Dispute["field"]): boolean {
  if (!onlyAddsTo(sent, live)) return false;
  const base = findFieldBase(snapshot, path);
  const values = base.kind === "proven" ? [base.value] : base.candidates;
  return values.length > 0 && values.every((value) => value === null || onlyAddsTo(value, sent));
}

function isOutdatedExport({ object, live }: Snapshot): boolean {
  const version = stringAt(object.value, "metadata", "resourceVersion");
  return version !== undefined && version !== stringAt(getUpToDateLiveObject(live), "metadata", "resourceVersion");
}

/**
 * Whether `value` contains everything in `sent`, with list items in the same order. It may have further items and
 * fields.
 */
export function onlyAddsTo(sent: Value | undefined, value: Value | undefined): boolean {
  if (isMap(sent) && isMap(value)) return [...sent].every(([key, child]) => onlyAddsTo(child, value.get(key)));
  if (!isList(sent) || !isList(value)) return sent !== undefined && value !== undefined && equalValues(sent, value);
  let matchedCount = 0;
  for (const item of value) if (matchedCount < sent.length && onlyAddsTo(sent[matchedCount], item)) matchedCount++;
  return matchedCount === sent.length;
}

/** Whether a `lookup` of the field would replace a value of the user's, so that their later edits of it do nothing. */
export function replacesOwnValueByLookup({ field }: Dispute): boolean {
  return !onlyAddsTo(field.sent, field.live);
}
