/** Builds the commands that take fields out of managedFields entries, and change no value. */

import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import type { FieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import {
  fieldSetFromPaths,
  has,
  hasAtOrBelow,
  isEmpty,
  recursiveDifference,
} from "../../../../shared/fieldpath/set.ts";
import type { AdvisedCommand } from "../../../../shared/ownership/model/finding.ts";
import { isSimulated, type Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { isEntryAdoptedByApplier } from "../../../../shared/ownership/owners/deployers.ts";
import { findAppliersManagedFieldsEntry, isApplyEntryOf } from "../../../../shared/ownership/owners/owners.ts";
import { isManualEdit } from "../../../../shared/ownership/owners/roles.ts";
import { isHotfixOfOtherBranch } from "../../../../shared/ownership/prediction/history/fieldBase.ts";
import type { FieldConflict } from "../../../../shared/ownership/prediction/predict.ts";
import { buildPatchCommand, toKubectlObjectTarget } from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { pluralize } from "../../../../shared/util/text.ts";
import { simulateCommand } from "../commands/simulateCommand.ts";
import type { EntryChange } from "./patches.ts";
import { buildEntryPatch } from "./patches.ts";

/**
 * Takes the fields out of the entry that the applier has or adopts, so that a server-side apply does not remove them.
 * Undefined if that entry lacks one of them, or if `isSettled` rejects the snapshot after the patch.
 */
export function planDisowning(
  snapshot: Snapshot,
  paths: readonly FieldPath[],
  isSettled: (after: Snapshot) => boolean,
): AdvisedCommand | undefined {
  const { applier, live, object } = snapshot;
  const target = isSimulated(live) ? undefined : toKubectlObjectTarget(snapshot);
  if (target === undefined || !applier.decided || applier.with !== "server-side") return undefined;
  const entry = target.live.managedFields.find(
    (candidate) =>
      (isApplyEntryOf(applier.manager, candidate) || isEntryAdoptedByApplier(snapshot, candidate)) &&
      paths.every((path) => hasAtOrBelow(candidate.fields, path)),
  );
  if (entry?.apiVersion !== object.apiVersion) return undefined;
  const change = removeFields(entry, paths);
  const patch = change.kind === "remove" ? undefined : buildEntryPatch(snapshot, target.live, [change]);
  if (patch === undefined) return undefined;
  const after = simulateCommand(snapshot, { kind: "jsonPatch", operations: patch.operations });
  if (after === undefined || !isSettled(after)) return undefined;
  return buildPatchCommand(target, "give up ownership", patch.operations, patch.undoOperations);
}

/**
 * Takes the fields out of the entries of edits by hand. The next apply then owns them alone, so that the user can change
 * or remove them without a conflict.
 */
export function planFreeing(
  snapshot: Snapshot,
  paths: readonly FieldPath[],
  openPaths?: readonly FieldPath[],
): AdvisedCommand | undefined {
  const target = isSimulated(snapshot.live) ? undefined : toKubectlObjectTarget(snapshot);
  if (target === undefined) return undefined;
  const { managedFields } = target.live;
  const { entries, sharedPaths } = findManualOwnership(snapshot, paths);
  const changes = entries.map((entry) => removeFields(entry, paths));
  const leavesNoEntry = changes.filter(({ kind }) => kind === "remove").length === managedFields.length;
  const additions = leavesNoEntry ? entries.slice(0, 1).flatMap((entry) => copyToApplier(snapshot, entry)) : [];
  if (changes.length === 0 || (leavesNoEntry && additions.length === 0)) return undefined;
  const patch = buildEntryPatch(snapshot, target.live, [...changes, ...additions], openPaths);
  const purpose = `make the ${pluralize(paths.length, "field", "fields")} yours again`;
  const command = patch && buildPatchCommand(target, purpose, patch.operations);
  return command && { ...command, freedPaths: sharedPaths };
}

/**
 * The first apply to an object without any entry conflicts with `before-first-apply` on all fields. So the last entry's
 * fields go to the applier, as its next apply would have it.
 */
function copyToApplier({ applier, object }: Snapshot, entry: ManagedFieldsEntry): readonly EntryChange[] {
  if (!applier.decided || applier.with !== "server-side") return [];
  if (entry.apiVersion !== object.apiVersion || entry.subresource) return [];
  return [{ kind: "add", after: { ...entry, manager: applier.manager, operation: "Apply" } }];
}

/** Finds those of the fields that edits by hand own, and the entries of these edits. */
function findManualOwnership(
  snapshot: Snapshot,
  paths: readonly FieldPath[],
): { readonly entries: readonly ManagedFieldsEntry[]; readonly sharedPaths: readonly FieldPath[] } {
  const entries = ("live" in snapshot.live ? snapshot.live.live.managedFields : []).filter(
    (entry) => isManualEdit(snapshot, [entry]) && paths.some((path) => hasAtOrBelow(entry.fields, path)),
  );
  return { entries, sharedPaths: paths.filter((path) => entries.some(({ fields }) => hasAtOrBelow(fields, path))) };
}

function removeFields(before: ManagedFieldsEntry, paths: readonly FieldPath[]): EntryChange {
  const fields = recursiveDifference(before.fields, fieldSetFromPaths(paths));
  return isEmpty(fields) ? { kind: "remove", before } : { kind: "replace", before, after: { ...before, fields } };
}

/** Whether the applier has applied the live value from these files too, and otherwise only edits by hand own it. */
export function isKeptHotfix(
  snapshot: Snapshot,
  { path, managers }: Pick<FieldConflict, "path" | "managers">,
): boolean {
  const entry = findAppliersManagedFieldsEntry(snapshot);
  const isShared = entry?.operation === "Apply" && has(entry.fields, path) && isManualEdit(snapshot, managers);
  return isShared && !isHotfixOfOtherBranch(snapshot, path);
}
