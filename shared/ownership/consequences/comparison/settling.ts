/**
 * Predicts whether an object is in sync after an apply, which is called "settling". Runs the deployer's comparison
 * again on the predicted result, and gives the cause of each difference that remains.
 *
 * Invariant: if the status that the deployer reports for the live object contradicts this model, the status wins.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { equalValues } from "../../../fieldpath/compare.ts";
import { type FieldPath, field, isAtOrBelow } from "../../../fieldpath/pathElement.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { has } from "../../../fieldpath/set.ts";
import { isList, isMap, isTruthy, type Value } from "../../../fieldpath/value.ts";
import { typeAtPath, valueAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import { findScalarNotationDifference } from "../../model/compareValues.ts";
import type { ComparisonPolicy, DeployerComparison, FieldDifference } from "../../model/comparison.ts";
import { findListsWithLostEdits, listIgnoredPaths } from "../../model/ignoredFields.ts";
import { decodeLiveObject, type Snapshot } from "../../model/snapshot.ts";
import { isSetWriteBack } from "../../owners/managers.ts";
import { isEntryOfApplier } from "../../owners/owners.ts";
import { listContestedChanges } from "../../owners/ownershipChanges.ts";
import { classifyManager } from "../../owners/roles.ts";
import { findAdmissionChange } from "../../prediction/admission/changes.ts";
import { listOverwrittenFields } from "../../prediction/contestedFields.ts";
import { isEmptyGeneratorTemplate } from "../../prediction/generatorTemplates.ts";
import { findBase } from "../../prediction/history/base.ts";
import type { FieldConflict } from "../../prediction/predict.ts";
import { getDecisiveSnapshot } from "../../refusals/decisiveWrite.ts";
import { getFinalApplyOutcome } from "../../refusals/outcome.ts";
import { compareAsDeployer, compareWithObject } from "./compareAsDeployer.ts";
import { predictStoredObject } from "./storedObject.ts";

export interface RemainingDifference extends FieldDifference {
  /**
   * - `defaulted`: the server, or one of `managers`, adds a field that the manifest lacks.
   * - `filled`: the server replaces an empty value.
   * - `dropped`: the server does not store the field, or the deployer removes it.
   * - `converted`: the server stores another value.
   * - `kept`: the apply does not touch the live value.
   * - `mutated`: the last apply sent this value, and admission changed it.
   * - `rewritten`: other managers write their own value again.
   */
  readonly cause: "defaulted" | "filled" | "dropped" | "converted" | "kept" | "mutated" | "rewritten";
  readonly managers: readonly ManagedFieldsEntry[];
}

/**
 * The differences that the deployer still sees after it has applied the object. Empty if there are none, or if that
 * cannot be known.
 */
export const listRemainingDifferences: (snapshot: Snapshot) => readonly RemainingDifference[] = memoize((snapshot) => {
  const comparison = snapshot.policy?.comparison;
  if (comparison === undefined) return [];
  if (getDecisiveSnapshot(snapshot) !== snapshot) return listRemainingDifferences(getDecisiveSnapshot(snapshot));
  if (!["unchanged", "changes", "creates"].includes(getFinalApplyOutcome(snapshot).verdict)) return [];
  if (comparison.skipsEqualObjects && compareAsDeployer(snapshot)?.state === "same") return [];
  const mutatedFields = listMutatedFields(snapshot, comparison);
  const mutatedPaths = new Set(mutatedFields.map(({ path }) => printPath(path)));
  const differences = [
    ...listRewrittenFields(snapshot, comparison),
    ...mutatedFields,
    ...listGeneratorTemplates(snapshot, comparison),
    ...listDifferencesFromStored(snapshot, comparison).filter(({ path }) => !mutatedPaths.has(printPath(path))),
  ];
  if (differences.length === 0 || comparison.reportedState !== "same") return differences;
  // The deployer reports that the live object is in sync. If this model still finds a difference in the live object,
  // deployer options that were not read must be hiding it, so that difference is dropped.
  const currentPaths = new Set(getDifferences(compareAsDeployer(snapshot)).map(({ path }) => printPath(path)));
  // A field that another manager keeps rewriting is Synced for a moment after each apply, so a Synced status does not
  // disprove the difference. Keep such a difference if all ignore rules were read.
  return differences.filter(
    (difference) =>
      (difference.cause === "rewritten" && comparison.hasAllIgnoreRules) ||
      !currentPaths.has(printPath(difference.path)) ||
      isNewInManifest(snapshot, difference),
  );
});

/** A manifest field that still differs after the apply. It groups the differences that a single edit would fix. */
export interface UnsettledField extends Pick<RemainingDifference, "path" | "cause" | "managers"> {
  readonly differences: readonly FieldDifference[];
}

export function listUnsettledFields(snapshot: Snapshot): readonly UnsettledField[] {
  return [...indexUnsettledFields(snapshot).values()];
}

export function findUnsettledField(snapshot: Snapshot, path: FieldPath): UnsettledField | undefined {
  return indexUnsettledFields(snapshot).get(printPath(path));
}

/**
 * Whether every field in the parent map of `path` has the cause `dropped`. If a fix removes all those fields from the
 * manifest, it must write the parent as `{}`, or YAML would read the parent as null.
 */
export function emptiesParent(snapshot: Snapshot, path: FieldPath): boolean {
  const parentPath = path.slice(0, -1);
  const parent =
    parentPath.at(-1)?.kind === "field"
      ? valueAtPath(snapshot.object.value, parentPath, snapshot.kind.type)
      : undefined;
  return (
    isMap(parent) &&
    [...parent.keys()].every((key) => findUnsettledField(snapshot, [...parentPath, field(key)])?.cause === "dropped")
  );
}

/**
 * Whether the deployer's own controller removes the field from the stored object. For example, Argo CD removes some
 * empty options from an Application when it syncs that Application.
 */
export function isDiscardedField({ policy }: Snapshot, path: FieldPath): boolean {
  const last = path.at(-1);
  return (
    last?.kind === "field" && (policy?.comparison?.discardedFields ?? []).some((keys) => keys.at(-1) === last.name)
  );
}

/**
 * Whether the object would stay out of sync if the field's other owners wrote their value again. This is true only if
 * all those owners are programs, and they are not already known to revert changes.
 */
export function mayBeRewritten(snapshot: Snapshot, { path, managers }: FieldConflict): boolean {
  if (snapshot.policy?.comparison === undefined || findUnsettledField(snapshot, path) !== undefined) return false;
  // Do not count the ApplicationSet controller. It owns an ApplicationSet's generators only because it once wrote them
  // back with empty defaults.
  const arePrograms = managers.every(
    (owner) => !isSetWriteBack(owner) && ["program", "platform"].includes(classifyManager(snapshot, owner).kind),
  );
  return (
    arePrograms && getDifferences(compareAsDeployer(snapshot)).some((difference) => isAtOrBelow(difference.path, path))
  );
}

const indexUnsettledFields = memoize((snapshot: Snapshot): ReadonlyMap<string, UnsettledField> => {
  const fieldsByPath = new Map<string, UnsettledField & { readonly differences: FieldDifference[] }>();
  for (const difference of listRemainingDifferences(snapshot)) {
    const { cause, managers } = difference;
    const path = locateCause(snapshot, difference);
    const unsettled = fieldsByPath.get(printPath(path)) ?? { path, cause, managers, differences: [] };
    if (unsettled.cause === cause) unsettled.differences.push(difference);
    fieldsByPath.set(printPath(path), unsettled);
  }
  return fieldsByPath;
});

/**
 * Returns the path at which a remaining difference is reported, so that related differences are grouped. All defaults
 * within one list get the same path. So do all differences within one field that another manager owns.
 */
function locateCause(snapshot: Snapshot, { path, cause }: RemainingDifference): FieldPath {
  if (cause === "defaulted") return getOutermostAtomicList(path) ?? path.slice(0, -1);
  const wholeFields =
    cause === "rewritten" ? listOverwrittenFields(snapshot) : cause === "kept" ? findListsWithLostEdits(snapshot) : [];
  return wholeFields.find((whole) => isAtOrBelow(path, whole.path))?.path ?? path;
}

function getDifferences(comparison: DeployerComparison | undefined): readonly FieldDifference[] {
  return comparison?.state === "differs" ? comparison.differences : [];
}

function listDifferencesFromStored(snapshot: Snapshot, comparison: ComparisonPolicy): readonly RemainingDifference[] {
  const { applier, policy, object, kind } = snapshot;
  const isDryRun = comparison.method === "dry-run";
  const keptLists = findListsWithLostEdits(snapshot);
  // A comparison by dry run finds no difference after a server-side apply, because the dry run is a server-side apply
  // too. It also finds none after drift correction, which patches whatever the dry run shows.
  const agreesWithDryRun = (applier.decided && applier.with === "server-side") || policy?.correctsDrift;
  const discardsFields = (comparison.discardedFields ?? []).length > 0;
  if (isDryRun && agreesWithDryRun && keptLists.length === 0 && !discardsFields) return [];
  const compareWithStored = (state: Snapshot): readonly FieldDifference[] => {
    const stored = predictStoredObject(state);
    return getDifferences(stored && compareWithObject(state, stored, comparison));
  };
  let differences = compareWithStored(snapshot);
  if (differences.length > 0 && kind.workspaceType !== undefined) {
    // The same commit may apply the workspace's CRD first, so keep only the differences that remain under both schemas.
    const otherDifferences = compareWithStored({ ...snapshot, kind: { ...kind, type: kind.workspaceType } });
    const otherPaths = new Set(otherDifferences.map(({ path }) => printPath(path)));
    differences = differences.filter(({ path }) => otherPaths.has(printPath(path)));
  }
  return differences.flatMap((difference): RemainingDifference | readonly never[] => {
    // The deployer's dry run passes through admission too.
    if (findAdmissionChange(snapshot, difference.path)?.recurs)
      return isDryRun ? [] : { ...difference, cause: "mutated", managers: [] };
    const isKept = (isDryRun && !discardsFields) || keptLists.some(({ path }) => isAtOrBelow(difference.path, path));
    const written = valueAtPath(object.value, difference.path, kind.type);
    return { ...difference, cause: isKept ? "kept" : classifyDifference(difference, written), managers: [] };
  });
}

function classifyDifference(
  { path, live, expected }: FieldDifference,
  written: Value | undefined,
): RemainingDifference["cause"] {
  // The server neither drops nor reorders list items. So a difference in a list's items means that the apply's patch
  // failed to make the change, and kept the live value.
  if (path.at(-1)?.kind !== "field" || (isList(live) && isList(expected) && expected.length > 0)) return "kept";
  if (live === undefined) return "dropped";
  if (written === undefined) return expected === undefined ? "defaulted" : "converted";
  return isTruthy(written) ? "converted" : "filled";
}

/**
 * Whether an atomic list or map has ignored parts and also differs outside them. The ignore rules cover the other
 * manager's changes, so the remaining difference counts as the user's edit.
 */
export function hasEditBesideIgnoredFields(snapshot: Snapshot, path: FieldPath): boolean {
  return (
    listIgnoredPaths(snapshot).some(
      (ignoredPath) => ignoredPath.length > path.length && isAtOrBelow(ignoredPath, path),
    ) && getDifferences(compareAsDeployer(snapshot)).some((difference) => isAtOrBelow(difference.path, path))
  );
}

/**
 * Lists the current differences in fields that the apply overwrites, but that another manager will then change back.
 * That manager is either known to revert changes, or was seen to do so on this object.
 */
function listRewrittenFields(
  snapshot: Snapshot,
  { wasJustCorrected }: ComparisonPolicy,
): readonly RemainingDifference[] {
  const contestedPaths = new Set(listContestedChanges(snapshot).map(({ path }) => printPath(path)));
  const writesAgain = (owner: ManagedFieldsEntry): boolean => {
    const revertsChanges = classifyManager(snapshot, owner).revertsChanges;
    return revertsChanges === "yes" || (revertsChanges === "maybe" && wasJustCorrected === true);
  };
  const rewrittenFields = listOverwrittenFields(snapshot).filter(
    ({ path, managers }) =>
      (contestedPaths.has(printPath(path)) || managers.every(writesAgain)) &&
      !hasEditBesideIgnoredFields(snapshot, path),
  );
  if (rewrittenFields.length === 0) return [];
  return getDifferences(compareAsDeployer(snapshot)).flatMap((difference) => {
    const managers = rewrittenFields.find(({ path }) => isAtOrBelow(difference.path, path))?.managers;
    return managers === undefined ? [] : { ...difference, cause: "rewritten" as const, managers };
  });
}

/**
 * Lists the empty `template` fields that the ApplicationSet controller adds to generators. The controller adds them
 * when a Git webhook refreshes the ApplicationSet. So if it has added them once, they return after each push.
 */
function listGeneratorTemplates(snapshot: Snapshot, { method }: ComparisonPolicy): readonly RemainingDifference[] {
  const { live, object } = snapshot;
  if (object.kind !== "ApplicationSet" || method === "three-way" || live.state !== "live") return [];
  const managers = live.live.managedFields.filter(isSetWriteBack);
  if (managers.length === 0) return [];
  return getDifferences(compareAsDeployer(snapshot))
    .filter((difference) => isEmptyGeneratorTemplate(difference.live))
    .map((difference) => ({ ...difference, cause: "defaulted", managers }));
}

/**
 * Lists the fields in which admission changes the value that the manifest has now. The evidence is a dry run, or else
 * the result of the last apply.
 */
function listMutatedFields(snapshot: Snapshot, comparison: ComparisonPolicy): readonly RemainingDifference[] {
  const { dryRun } = snapshot;
  const differences =
    dryRun === undefined || comparison.method === "dry-run"
      ? listSuspectedMutations(snapshot).flatMap(({ difference, isSameValue }) => (isSameValue ? difference : []))
      : getDifferences(compareWithObject(snapshot, decodeLiveObject(dryRun.object), comparison)).filter(({ path }) =>
          dryRun.changedPaths.some((changedPath) => isAtOrBelow(path, changedPath)),
        );
  return differences.map((difference) => ({ ...difference, cause: "mutated", managers: [] }));
}

/**
 * Lists the differences that a mutating webhook seems to have caused. Admission runs after ownership is recorded. So if
 * only the applier owns a field, but did not send its live value, a webhook must have set that value. `isSameValue` is
 * true if the manifest is known to still have the value that the last apply sent.
 */
export function listSuspectedMutations(
  snapshot: Snapshot,
): readonly { readonly difference: FieldDifference; readonly isSameValue: boolean }[] {
  const { live, applier, kind, object, policy } = snapshot;
  const { reportedState, method, unsettledApply } = policy?.comparison ?? {};
  // `reportedState` is unset if the commit changes the deployer's comparison options, but `unsettledApply` is still
  // valid evidence then.
  if (
    (reportedState !== "differs" && unsettledApply === undefined) ||
    method === "dry-run" ||
    live.state !== "live" ||
    !applier.decided
  )
    return [];
  const lastApplied = findBase(snapshot).record;
  const differences = getDifferences(compareAsDeployer(snapshot));
  const ownDifferences = differences.filter(({ path, live: liveValue, expected }) => {
    const owners = live.live.managedFields.filter((entry) => ownsField(entry, path));
    // Match the manager's name too, since the last apply may have used another apply method.
    const isOwn = (entry: ManagedFieldsEntry): boolean =>
      isEntryOfApplier(snapshot, entry) || entry.manager === applier.manager;
    return liveValue !== undefined && expected !== undefined && owners.length > 0 && owners.every(isOwn);
  });
  return ownDifferences.flatMap((difference) => {
    const { path, live: liveValue = null, expected = null } = difference;
    const sent = valueAtPath(lastApplied, path, kind.type);
    if (sent !== undefined && equalValues(sent, expected)) return { difference, isSameValue: true };
    if (typeof liveValue === "object" || object.hasMaskedValues) return [];
    if (lastApplied !== undefined) {
      const isRewritten =
        sent !== undefined &&
        sent !== liveValue &&
        !findScalarNotationDifference(sent, liveValue, typeAtPath(kind.type, path));
      return isRewritten ? { difference, isSameValue: false } : [];
    }
    if (unsettledApply === undefined) return [];
    const { images } = unsettledApply;
    if (images.length > 0 && printPath(path.slice(-1)) === ".image")
      return images.includes(`${liveValue}`) ? [] : { difference, isSameValue: images.includes(`${expected}`) };
    // No annotation records what a server-side apply sent. But the object was out of sync right after that apply, so if
    // only one field differs, that field must be the cause.
    return differences.length === 1 && reportedState === "differs" && applier.with === "server-side"
      ? { difference, isSameValue: false }
      : [];
  });
}

/** Whether the entry owns the field, or the atomic list that holds it. */
function ownsField({ fields }: ManagedFieldsEntry, path: FieldPath): boolean {
  return has(fields, getOutermostAtomicList(path) ?? path);
}

/** The path of the outermost list on the path whose items have no key. */
function getOutermostAtomicList(path: FieldPath): FieldPath | undefined {
  const depth = path.findIndex(({ kind }) => kind === "index");
  return depth < 0 ? undefined : path.slice(0, depth);
}

/** Whether the manifest's value at the difference is not what the deployer last applied. */
function isNewInManifest(snapshot: Snapshot, { path, cause }: RemainingDifference): boolean {
  const { live, applier, object, kind } = snapshot;
  if (live.state !== "live" || !applier.decided) return true;
  const differsFrom = (other: Value): boolean => {
    const value = valueAtPath(object.value, path, kind.type);
    const otherValue = valueAtPath(other, path, kind.type);
    return value === undefined || otherValue === undefined ? value !== otherValue : !equalValues(value, otherValue);
  };
  const lastApplied = findBase(snapshot).record;
  if (lastApplied !== undefined) return differsFrom(lastApplied);
  const isOwned = live.live.managedFields.some((entry) => isEntryOfApplier(snapshot, entry) && ownsField(entry, path));
  // If the applier still co-owns the field, it last applied the live value, so the manifest's different value is new.
  if (cause === "rewritten") return isOwned;
  return (applier.with === "server-side" && !isOwned) || findBase(snapshot).files.candidates.some(differsFrom);
}
