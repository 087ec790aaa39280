/**
 * Reads one field of `findBase`'s result, and holds it against the field's owners. A value that the deployer still
 * shares, or still owns as the file had it, was applied whatever the commits say. It is no base of these files if
 * another branch has kept it from a hotfix.
 *
 * Invariant: a field's base is proven only if every version that may have been applied agrees on it.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import type { FieldPath } from "../../../fieldpath/pathElement.ts";
import type { FieldSet } from "../../../fieldpath/set.ts";
import { emptySet, has, hasAtOrBelow } from "../../../fieldpath/set.ts";
import { isCollection, isList, isMap, type Value, valueAt } from "../../../fieldpath/value.ts";
import { isBuiltInKind } from "../../../schema/bundled.ts";
import { typeAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import { findNotationDifferences } from "../../model/compareValues.ts";
import { compareLiveValueWithDefault, findDefaultOfLiveField, wasSentEmpty } from "../../model/defaults.ts";
import type { BranchVersions } from "../../model/history.ts";
import { findIgnoredField } from "../../model/ignoredFields.ts";
import { findFailedRevision, isInLastRelease } from "../../model/releaseState.ts";
import type { Snapshot } from "../../model/snapshot.ts";
import { getUpToDateLiveObject } from "../../model/snapshot.ts";
import { renameStringDataToData } from "../../model/stringData.ts";
import { writesWholeObjects } from "../../owners/managers.ts";
import {
  findAppliersManagedFieldsEntry,
  findAtomicAncestor,
  isAppliersSecondaryEntry,
  isAtomicCollection,
} from "../../owners/owners.ts";
import { isOwnedAsWhole } from "../fields/valueDifferences.ts";
import { listOtherHolders } from "../otherHolders.ts";
import { isInPodTemplate } from "./appliedRevision.ts";
import { findBase } from "./base.ts";
import {
  listKnownValues,
  listReplacedValues,
  listValuesAtLastWrite,
  readStoredValue,
  someKnownValue,
} from "./earlierVersions.ts";
import { findFormerItemPath } from "./formerKeys.ts";
import { findKeptBase } from "./keptBase.ts";
import { findLastWrite, hasNeverApplied, isSentAsWritten } from "./lastWrite.ts";
import { memoizeByHistory } from "./memoizeByHistory.ts";
import { isStoredAs } from "./threeWayMerge.ts";

export interface ProvenBase {
  readonly kind: "proven";
  /** Null if the field was not applied. */
  readonly value: Value;
  /** The version of the object that has the value. */
  readonly manifest: Value;
  /** Where the value was found, for messages: "Helm's release", "commit 1a2b3c4". */
  readonly evidence: string;
  /** Set if no version in Git fits the last write. The value has never changed there, but may never have been sent. */
  readonly mayBeUnapplied?: true;
  /** Set if the value is what arrived in the cluster, and so has whatever was filled in on the way. */
  readonly isRecorded?: true;
}

export type FieldBase =
  | ProvenBase
  /** `candidates` are the values that may be the base. With `mayBeKept`, the first is that of `findKeptBase`. */
  | { readonly kind: "unproven"; readonly candidates: readonly Value[]; readonly mayBeKept?: true };

export function findFieldBase(snapshot: Snapshot, path: FieldPath): FieldBase {
  const { applied, beforeHotfix } = findBaseFacts(snapshot, path);
  return beforeHotfix ?? applied;
}

interface BaseFacts {
  readonly applied: FieldBase;
  readonly branchSinceHotfix: BranchVersions | undefined;
  readonly beforeHotfix: FieldBase | undefined;
}

const findBaseFacts = memoizeByHistory((snapshot, path: FieldPath): BaseFacts => {
  const applied = findAppliedBase(snapshot, path);
  const branchSinceHotfix = findBranchSinceHotfix(snapshot, path, applied);
  const beforeHotfix = branchSinceHotfix && findBaseBeforeHotfix(snapshot, path, branchSinceHotfix);
  return { applied, branchSinceHotfix, beforeHotfix };
});

function findAppliedBase(snapshot: Snapshot, path: FieldPath): FieldBase {
  const recorded = findRecordedBase(snapshot, path);
  // A value that the applier co-owns is certainly the one that it applied. It overrides the recorded manifest, which is
  // out of date after a failed upgrade.
  const shared = findSharedBase(snapshot, path);
  const isRecordValid =
    recorded !== undefined && (shared === undefined || isSameValue(snapshot, path, recorded.value, shared.value));
  const proven = isRecordValid ? recorded : shared;
  if (proven === undefined)
    return (
      findOwnedBase(snapshot, path) ??
      findUnappliedBase(snapshot, path) ??
      findRevisionBase(snapshot, path) ??
      findCommittedBase(snapshot, path)
    );
  if (findFailedRevision(snapshot) !== undefined && isOnlyAppliers(snapshot, path))
    return findOwnedBase(snapshot, path) ?? { kind: "unproven", candidates: [proven.value] };
  return proven;
}

/**
 * The base of a field whose last applied value another manager set, and which this branch has never had. That value was
 * kept and applied from other files, so these still differ from it by the other manager's change, and not by an edit.
 */
function findBaseBeforeHotfix(snapshot: Snapshot, path: FieldPath, branch: BranchVersions): FieldBase | undefined {
  const { manifests, evidence } = branch;
  const manifest = manifests?.at(-1);
  if (manifest === undefined) return undefined;
  const value = readStoredValue(snapshot, manifest, path);
  return evidence === undefined
    ? { kind: "unproven", candidates: [value] }
    : { kind: "proven", value, manifest, evidence };
}

/** Undefined unless another manager set the last applied value, and no version of this branch at hand has it. */
function findBranchSinceHotfix(snapshot: Snapshot, path: FieldPath, applied: FieldBase): BranchVersions | undefined {
  const { live, object } = snapshot;
  if (applied.kind !== "proven" || applied.value === null || live.state !== "live") return undefined;
  const hasValue = (manifest: Value): boolean =>
    isSameValue(snapshot, path, readStoredValue(snapshot, manifest, path), applied.value);
  if (hasValue(object.value) || !hasValue(live.live.object) || !isSentAsWritten(snapshot, path)) return undefined;
  const holders =
    readStoredValue(snapshot, object.value, path) === null
      ? live.live.managedFields.filter(({ fields }) => hasAtOrBelow(fields, path))
      : listValueOwners(snapshot, path);
  // An entry without a time has never changed a value.
  const [setter] = listOtherHolders(snapshot, { holders }).filter(({ time }) => time !== undefined);
  if (setter === undefined) return undefined;
  const { branchVersions, files } = findBase(snapshot);
  return branchVersions.some(hasValue) ? undefined : files.findBranchSince(setter);
}

/** Whether a field's last applied value is another manager's change that only another branch has kept. */
export function isHotfixOfOtherBranch(snapshot: Snapshot, path: FieldPath): boolean {
  return findBaseFacts(snapshot, path).beforeHotfix !== undefined;
}

/** The commits that must still be read to tell whether a field's last applied value is a hotfix of another branch. */
export function listUnreadSinceHotfix(snapshot: Snapshot, path: FieldPath): readonly string[] {
  return findBaseFacts(snapshot, path).branchSinceHotfix?.unreadCommits ?? [];
}

/** The field's base, or else its values in the files at the last write. Empty if neither is known. */
export function listPossibleBases(snapshot: Snapshot, path: FieldPath): readonly Value[] {
  const base = findFieldBase(snapshot, path);
  return base.kind === "proven" ? [base.value] : listValuesAtLastWrite(snapshot, path);
}

/** Whether an earlier apply may have sent a field of the file, since nothing shows what it sent. */
export function mayHaveBeenApplied(snapshot: Snapshot, path: FieldPath): boolean {
  const base = findFieldBase(snapshot, path);
  if (base.kind === "proven" || findLastWrite(snapshot) === undefined) return false;
  return base.candidates.length === 0 || base.candidates.some((value) => value !== null);
}

/**
 * Whether the user has removed a field that the file lacks. `pending`: the last apply had it. `applied`: an earlier
 * version had it, and the last apply did not. `unknown`: it is one of the two. Git alone cannot tell which, since an
 * apply that changes nothing leaves no trace.
 */
export function findRemoval(snapshot: Snapshot, path: FieldPath): Removal | undefined {
  const removal = findRemovalAtPath(snapshot, path);
  if (removal !== undefined) return removal;
  const formerPath = findFormerItemPath(snapshot, path, findBase(snapshot).record);
  if (formerPath === undefined) return undefined;
  // That the two items are one is a guess, so their removal is never certain to be pending.
  return findRemovalAtPath(snapshot, formerPath) === "applied" ? "applied" : "unknown";
}

type Removal = "pending" | "unknown" | "applied";

function findRemovalAtPath(snapshot: Snapshot, path: FieldPath): Removal | undefined {
  if (isHotfixOfOtherBranch(snapshot, path))
    return listPossibleBases(snapshot, path).some((value) => isSet(snapshot, path, value)) ? "pending" : undefined;
  if (hasAtOrBelow(getLastAppliedFields(snapshot), path) && !wasSentEmpty(snapshot, path)) return "pending";
  const recorded = findRecordedBase(snapshot, path);
  if (recorded !== undefined && isSet(snapshot, path, recorded.value)) return "pending";
  if (wasSentUnderOldEntry(snapshot, path)) return "unknown";
  if (!someKnownValue(snapshot, path, (value) => isSet(snapshot, path, value))) return undefined;
  if (hasReleasedSharedValue(snapshot, path)) return "applied";
  const values = listPossibleBases(snapshot, path);
  return values.length > 0 && values.every((value) => value === null) ? "applied" : "unknown";
}

/** Whether another manager applies the value that the files last had. The applier would share it if it still sent it. */
function hasReleasedSharedValue(snapshot: Snapshot, path: FieldPath): boolean {
  const mayBeShared =
    findAppliersManagedFieldsEntry(snapshot)?.operation === "Apply" &&
    listValueOwners(snapshot, path).some(({ operation }) => operation === "Apply");
  if (!mayBeShared) return false;
  const lastWritten = listKnownValues(snapshot, path).find((value) => value !== null) ?? null;
  return isLostThoughUnchanged(snapshot, path, lastWritten);
}

/** Whether a server-side applier still shares the field through the entry of its earlier method or name. */
function wasSentUnderOldEntry(snapshot: Snapshot, path: FieldPath): boolean {
  const { applier } = snapshot;
  const owners = applier.decided && applier.with === "server-side" ? listValueOwners(snapshot, path) : [];
  const isShared = owners.length > 1 && owners.some((owner) => isAppliersSecondaryEntry(snapshot, owner));
  return isShared && compareLiveValueWithDefault(snapshot, path) === "other";
}

/** The server fills in a field that is sent empty, as it does one that is absent. */
function isSet(snapshot: Snapshot, path: FieldPath, value: Value): boolean {
  return !isEmpty(value) && !(value === "" && findDefaultOfLiveField(snapshot, path) !== "none");
}

/** An Update entry also owns the server's defaults, so only an Apply entry proves that the file had a field. */
const getLastAppliedFields = memoize((snapshot: Snapshot): FieldSet => {
  const entry = findAppliersManagedFieldsEntry(snapshot);
  return entry?.operation === "Apply" ? renameStringDataToData(entry.fields) : emptySet;
});

/** Whether two versions of a field differ at most in defaults and notation. The server drops an empty list. */
export function isSameValue(snapshot: Snapshot, path: FieldPath, a: Value, b: Value): boolean {
  if (a === null || b === null) return isEmpty(a) && isEmpty(b);
  return isStoredAs(snapshot, path, a, b) || isStoredAs(snapshot, path, b, a);
}

function isEmpty(value: Value): boolean {
  return value === null || (isList(value) && value.length === 0);
}

function findRecordedBase(snapshot: Snapshot, path: FieldPath): ProvenBase | undefined {
  const { record } = findBase(snapshot);
  if (record === undefined) return undefined;
  const manifest = snapshot.lastFill?.manifest ?? record;
  const evidence = isInLastRelease(snapshot) ? "Helm's release" : "the last-applied annotation";
  return { kind: "proven", value: readStoredValue(snapshot, manifest, path), manifest, evidence, isRecorded: true };
}

/** A revision also has what the applier never sent, so it says nothing of a field that the file lacks. */
function findRevisionBase(snapshot: Snapshot, path: FieldPath): ProvenBase | undefined {
  const { revision } = findBase(snapshot);
  if (revision === undefined || !isInPodTemplate(path) || findIgnoredField(snapshot, path) !== undefined)
    return undefined;
  const manifest = snapshot.lastFill?.manifest ?? revision.manifest;
  const written = readStoredValue(snapshot, snapshot.object.value, path);
  const value = readStoredValue(snapshot, manifest, path);
  const isAsWritten = (version: Value): boolean =>
    isSameValue(snapshot, path, written, readStoredValue(snapshot, version, path));
  const base = { kind: "proven", manifest, evidence: `revision ${revision.number}`, isRecorded: true } as const;
  if (written === null) return undefined;
  if (isAsWritten(manifest)) return { ...base, value: written };
  // An apply that adopts a later revision's value leaves no time. After an earlier revision had the file's value, the
  // applier's own may be a colleague's.
  const others = isOnlyAppliers(snapshot, path) ? [...revision.earlier, ...revision.later] : revision.later;
  if (others.some(isAsWritten)) return undefined;
  // The value may be another manager's from before the write, in a field that the user has added since.
  const isStillOthers =
    isSameValue(snapshot, path, value, readLiveValue(snapshot, path)) && !isOnlyAppliers(snapshot, path);
  if (value !== null && (isStillOthers || listValuesAtLastWrite(snapshot, path).includes(null))) return undefined;
  return value === null || isOwnedAsWhole(value, typeAtPath(snapshot.kind.type, path)) || !isCollection(value)
    ? { ...base, value }
    : undefined;
}

/** Uses the live value if only the applier or `kubectl create` owns it, and a version of the file had it. */
function findOwnedBase(snapshot: Snapshot, path: FieldPath): ProvenBase | undefined {
  const isOwn = isOnlyAppliers(snapshot, path) || isOnlyCreators(snapshot, path);
  if (!isOwn || findIgnoredField(snapshot, path) !== undefined) return undefined;
  const value = readLiveValue(snapshot, path);
  if (value === null || !wasInFiles(snapshot, path, value)) return undefined;
  return { kind: "proven", value, manifest: getUpToDateLiveObject(snapshot.live) ?? null, evidence: "managedFields" };
}

/**
 * The base of a field that is missing from an object which the deployer has never applied. A field that the object has
 * keeps an unproven base, since its creator may have used an earlier version of the file.
 */
export function findUnappliedBase(snapshot: Snapshot, path: FieldPath): ProvenBase | undefined {
  if (!hasNeverApplied(snapshot) || readLiveValue(snapshot, path) !== null) return undefined;
  return { kind: "proven", value: null, manifest: null, evidence: "managedFields" };
}

/** Whether Git has all commits since before the last write, and no known version of the files had this value. */
export function wasNeverCommitted(snapshot: Snapshot, path: FieldPath, value: Value): boolean {
  return findBase(snapshot).files.sinceLastWrite.length > 0 && !wasInFiles(snapshot, path, value);
}

export function isRecordedInRelease(snapshot: Snapshot, path: FieldPath, value: Value): boolean {
  const recorded = isInLastRelease(snapshot) ? findRecordedBase(snapshot, path) : undefined;
  return recorded !== undefined && isSameValue(snapshot, path, recorded.value, value);
}

/** Whether any known earlier version of the user's files had this value. */
export function wasInFiles(snapshot: Snapshot, path: FieldPath, value: Value): boolean {
  return someKnownValue(snapshot, path, (known) => isSameValue(snapshot, path, known, value));
}

function isOnlyAppliers(snapshot: Snapshot, path: FieldPath): boolean {
  const owners = listValueOwners(snapshot, path);
  return owners.length === 1 && owners[0] === findAppliersManagedFieldsEntry(snapshot);
}

function isOnlyCreators(snapshot: Snapshot, path: FieldPath): boolean {
  const [owner, ...others] = listValueOwners(snapshot, path);
  if (owner === undefined || others.length > 0) return false;
  return writesWholeObjects(owner.manager) && owner === findLastWrite(snapshot)?.entry;
}

function readLiveValue(snapshot: Snapshot, path: FieldPath): Value {
  return readStoredValue(snapshot, getUpToDateLiveObject(snapshot.live) ?? null, path);
}

/**
 * Uses the live value as the last applied value if the applier shares ownership of it with another manager. An Apply
 * entry keeps a field only while the field has the applied value. Sole ownership is weaker evidence, because a mutating
 * webhook may have changed the value that the applier sent.
 */
function findSharedBase(snapshot: Snapshot, path: FieldPath): ProvenBase | undefined {
  const { live } = snapshot;
  const entry = findAppliersManagedFieldsEntry(snapshot);
  if (live.state !== "live" || entry?.operation !== "Apply") return undefined;
  const owners = listValueOwners(snapshot, path);
  if (owners.length < 2 || !owners.includes(entry)) return undefined;
  if (!isSentAsWritten(snapshot, path)) return undefined;
  return {
    kind: "proven",
    value: readStoredValue(snapshot, live.live.object, path),
    manifest: live.live.object,
    evidence: "managedFields",
  };
}

/** The entries that own the whole live value. The owner of a granular map or list owns only its existence. */
function listValueOwners(snapshot: Snapshot, path: FieldPath): readonly ManagedFieldsEntry[] {
  const { live, kind } = snapshot;
  if (live.state !== "live") return [];
  const atomicAncestor = findAtomicAncestor(kind.type, path);
  const value = readStoredValue(snapshot, live.live.object, path);
  const isAtomic = isAtomicCollection(typeAtPath(kind.type, path), value) || (!isMap(value) && !isList(value));
  return isAtomic || atomicAncestor !== undefined
    ? live.live.managedFields.filter(({ fields }) => has(fields, atomicAncestor ?? path))
    : [];
}

function findCommittedBase(snapshot: Snapshot, path: FieldPath): FieldBase {
  const { candidates: manifests, successor, evidence, listAllVersions } = findBase(snapshot).files;
  const candidates = [
    ...manifests.map((manifest) => readStoredValue(snapshot, manifest, path)),
    ...listReplacedValues(snapshot, path),
  ];
  const oldest = manifests.at(-1);
  const kept = oldest && findKeptBase(snapshot, path, readStoredValue(snapshot, oldest, path));
  if (kept && findIgnoredField(snapshot, path) === undefined) {
    const { hasArrived, ...base } = kept;
    return hasArrived && evidence !== undefined
      ? { kind: "proven", ...base }
      : { kind: "unproven", candidates: [base.value, ...candidates], mayBeKept: true };
  }
  const [value = null] = candidates;
  const isAgreed =
    evidence !== undefined &&
    candidates.every((candidate) => isSameValue(snapshot, path, candidate, value)) &&
    (successor === undefined || isSameValue(snapshot, path, readStoredValue(snapshot, successor, path), value));
  // Commits prove nothing about an ignored field, since its edits may never have reached the cluster.
  if (isAgreed && !isLostThoughUnchanged(snapshot, path, value) && findIgnoredField(snapshot, path) === undefined)
    return { kind: "proven", value, manifest: manifests[0] ?? null, evidence };
  const fileValue = readStoredValue(snapshot, snapshot.object.value, path);
  const isAsInFile = (manifest: Value): boolean =>
    isSameValue(snapshot, path, readStoredValue(snapshot, manifest, path), fileValue);
  const hasNeverChanged = manifests.every(isAsInFile) && listAllVersions()?.every(isAsInFile) === true;
  return hasNeverChanged
    ? {
        kind: "proven",
        value: fileValue,
        manifest: snapshot.object.value,
        evidence: "every commit",
        ...(evidence === undefined && { mayBeUnapplied: true }),
      }
    : { kind: "unproven", candidates };
}

/**
 * Whether the applier does not own a field whose live value equals the candidate `base`. A server-side apply of that
 * value would own it, so either another value was applied, or another manager changed the field and changed it back.
 */
function isLostThoughUnchanged(snapshot: Snapshot, path: FieldPath, base: Value): boolean {
  const { live, object, kind } = snapshot;
  const entry = findLastWrite(snapshot)?.entry;
  // An apply of `stringData` never owns the keys of `data`.
  if (
    live.state !== "live" ||
    entry?.operation === "Update" ||
    base === null ||
    valueAt(object.value, "stringData") !== undefined
  )
    return false;
  if (entry !== undefined && hasAtOrBelow(entry.fields, findAtomicAncestor(kind.type, path) ?? path)) return false;
  const liveValue = readStoredValue(snapshot, live.live.object, path);
  // A custom resource is stored as it is sent, so another notation in a list or map explains the loss: it was rewritten.
  const causes =
    isBuiltInKind(object) || !isCollection(base) ? [] : findNotationDifferences(snapshot, path, liveValue, base);
  return !causes?.some((cause) => cause !== "defaults") && isSameValue(snapshot, path, base, liveValue);
}

/** The whole manifest of the last apply, if Git shows which it was. */
export function findCommittedManifest(snapshot: Snapshot): Value | undefined {
  const { candidates, successor, evidence } = findBase(snapshot).files;
  const [manifest = null] = candidates;
  return evidence !== undefined &&
    successor === undefined &&
    candidates.every((candidate) => equalValues(candidate, manifest))
    ? (manifest ?? undefined)
    : undefined;
}
