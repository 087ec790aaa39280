/**
 * Whether an apply settles: runs the deployer's comparison again on the predicted result, and says why a difference
 * remains. Invariant: what the deployer reports about the live object outweighs this model of it.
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
import { isEntryOfApplier, readLastAppliedObject } from "../../owners/owners.ts";
import { listContestedChanges } from "../../owners/ownershipChanges.ts";
import { classifyManager } from "../../owners/roles.ts";
import { isEmptyGeneratorTemplate } from "../../prediction/generatorTemplates.ts";
import { type FieldConflict, listOverwrittenFields } from "../../prediction/predict.ts";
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
  const differences = [
    ...listRewrittenFields(snapshot, comparison),
    ...listMutatedFields(snapshot, comparison),
    ...listGeneratorTemplates(snapshot, comparison),
    ...listDifferencesFromStored(snapshot, comparison),
  ];
  if (differences.length === 0 || comparison.reportedState !== "same") return differences;
  // The deployer reports no difference now, so a difference that is computed for the current live object must be hidden
  // by deployer options that were not read. Such differences are dropped.
  const currentPaths = new Set(getDifferences(compareAsDeployer(snapshot)).map(({ path }) => printPath(path)));
  // A rewritten field is Synced for a moment after each apply, so the report does not contradict it. Keep such a field
  // if all ignore rules were read.
  return differences.filter(
    (difference) =>
      (difference.cause === "rewritten" && comparison.hasAllIgnoreRules) ||
      !currentPaths.has(printPath(difference.path)) ||
      isNewInManifest(snapshot, difference),
  );
});

/** A field of the manifest, with the remaining differences in it that one edit cures. */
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
 * Whether all fields of the map that holds this one are dropped. Without them it must be written as `{}`, or it would
 * be null.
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

/** Whether the deployer itself removes the field, when it applies the unit that the object declares. */
export function isDiscardedField({ policy }: Snapshot, path: FieldPath): boolean {
  const last = path.at(-1);
  return (
    last?.kind === "field" && (policy?.comparison?.discardedFields ?? []).some((keys) => keys.at(-1) === last.name)
  );
}

/**
 * Whether the object would stay out of sync if the field's owners wrote it again. Only for owners that are programs not
 * known to revert changes.
 */
export function mayBeRewritten(snapshot: Snapshot, { path, managers }: FieldConflict): boolean {
  if (snapshot.policy?.comparison === undefined || findUnsettledField(snapshot, path) !== undefined) return false;
  // The ApplicationSet controller owns a set's generators only because it once wrote them back with empty defaults.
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
 * The path under which a remaining difference is reported. Defaults in one list share a path, as do the parts of one
 * field that another manager owns.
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
  // The apply leaves nothing for a dry run to find if it is server-side, like the dry run, or if drift correction
  // patches whatever the dry run shows.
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
  return differences.map((difference) => {
    const isKept = (isDryRun && !discardsFields) || keptLists.some(({ path }) => isAtOrBelow(difference.path, path));
    const written = valueAtPath(object.value, difference.path, kind.type);
    return { ...difference, cause: isKept ? "kept" : classifyDifference(difference, written), managers: [] };
  });
}

function classifyDifference(
  { path, live, expected }: FieldDifference,
  written: Value | undefined,
): RemainingDifference["cause"] {
  // The server neither drops list items nor reorders them, but a patch can fail to do what the manifest says.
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
 * The present differences in fields that the apply takes from a manager that is known, or was seen, to take them back.
 */
function listRewrittenFields(
  snapshot: Snapshot,
  { wasJustCorrected }: ComparisonPolicy,
): readonly RemainingDifference[] {
  const contestedPaths = new Set(listContestedChanges(snapshot.live).map(({ path }) => printPath(path)));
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
 * Lists the empty `template` fields that the ApplicationSet controller adds to generators. If it has done so once, a
 * webhook refreshes the set, so the templates return after each push.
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

/** The fields in which admission changes the manifest's present value, as a dry run or the last apply has shown. */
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
 * Admission runs after ownership is recorded. So a value that only the applier owns, and that it did not send, comes
 * from a webhook. `isSameValue` is set if the manifest is known to still have the value that was sent.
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
  const lastApplied = applier.with === "client-side" ? readLastAppliedObject(live.live) : undefined;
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
    // No annotation records what a server-side apply sent. But the object differed after that apply, so a single
    // difference must be the cause.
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
  const lastApplied = applier.with === "server-side" ? undefined : readLastAppliedObject(live.live);
  if (lastApplied !== undefined) return differsFrom(lastApplied);
  const isOwned = live.live.managedFields.some((entry) => isEntryOfApplier(snapshot, entry) && ownsField(entry, path));
  // If the applier still co-owns the field, it last applied the live value, so the manifest's different value is new.
  if (cause === "rewritten") return isOwned;
  return (applier.with === "server-side" && !isOwned) || (snapshot.earlier?.() ?? []).some(differsFrom);
}
