/**
 * Plans the retirement of former managedFields entries. A server-side deployer gets their fields into its own entry, which changes no
 * value, and its next apply deletes those that the file lacks. A client-side deployer ignores entries, so the values are removed instead.
 * Invariant: a field whose removal does harm stays with the old entry, and the plan says why.
 */

import { lastAppliedPath } from "../../../../shared/apply/lastApplied.ts";
import { serializeManagerIdentity } from "../../../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import { getOrCompute, memoize } from "../../../../shared/fieldpath/collections.ts";
import { equalPaths, type FieldPath, isAtOrBelow, pathsOverlap } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import {
  difference,
  emptySet,
  fieldSetFromPaths,
  has,
  isEmpty,
  iteratePaths,
  leaves,
  recursiveDifference,
  union,
} from "../../../../shared/fieldpath/set.ts";
import { isMetadataAddedByManager } from "../../../../shared/ownership/deployers.ts";
import { findDroppedFields, predictObjectAfterApply, type RemovedField } from "../../../../shared/ownership/fields/droppedFields.ts";
import { findDeployerLeftovers, getEntryFate, isCurrentEntry, isWholeObjectKnown } from "../../../../shared/ownership/fields/leftovers.ts";
import { listRefusedFields } from "../../../../shared/ownership/outcome.ts";
import { findConflict } from "../../../../shared/ownership/predict.ts";
import { classifyManager, getManagerRole, hasDeployedManifest } from "../../../../shared/ownership/roles.ts";
import { mergeStringDataIntoData } from "../../../../shared/ownership/secrets.ts";
import { type DecidedApplier, isSimulated, type LiveObject, type Snapshot } from "../../../../shared/ownership/snapshot.ts";
import { type KubectlObjectTarget, toKubectlObjectTarget } from "../../../../shared/ownership/text/kubectlCommands.ts";
import { findDefaultOfLiveField } from "../../../../shared/ownership/writes/defaults.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { describeForceDamage } from "../advice/force.ts";
import { simulateCommand } from "../commands/simulateCommand.ts";
import { buildEntryPatch, buildRemovalPatch, type EntryChange, type ReversiblePatch } from "./patches.ts";
import { describeRemovalHarm } from "./protectedFields.ts";

export interface Retirement {
  readonly entries: readonly ManagedFieldsEntry[];
  /** The fields that stay with the old entries. */
  readonly withheld: readonly WithheldField[];
  /** Undefined if nothing can be handed over, or if no safe patch can be built. */
  readonly step: RetirementStep | undefined;
  /** Why no safe patch can be built. */
  readonly obstacle?: string;
}

export interface WithheldField {
  readonly path: FieldPath;
  /** What handing it over would do, to follow "would". */
  readonly harm: string;
}

export interface RetirementStep extends ReversiblePatch {
  readonly target: KubectlObjectTarget;
  /** `merge` changes only managedFields, and the next apply deletes. `remove` deletes at once. */
  readonly method: "merge" | "remove";
  /** The fields that pass to the current deployer. */
  readonly passedPaths: readonly FieldPath[];
  /** What is deleted or reset, beyond what the next apply does anyway. */
  readonly removed: readonly RemovedField[];
  /** The snapshot after the patch. */
  readonly after: Snapshot;
}

/** Whether an entry is the past of this manifest: an earlier apply by this deployer or another, or a record that names nobody. */
export function isRetirable(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  const { applier } = snapshot;
  if (!applier.decided || entry.subresource !== "" || isCurrentEntry(applier, entry)) return false;
  const role = getManagerRole(snapshot, entry);
  // kubectl merges a client-side entry by itself, but only after an apply that does not conflict with it.
  const isMergedByKubectl = role !== "hand" && getEntryFate(snapshot, entry) === "migrated";
  return role === "own" || isMergedByKubectl || hasDeployedManifest(snapshot, entry) || isAnonymous(snapshot, entry);
}

/** A restore's entry, or `before-first-apply`. It holds everybody's fields, so it is dropped, and none of them is deleted. */
export function isAnonymous(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  return classifyManager(snapshot, entry).kind === "nobody";
}

/** Plans for all entries of these owners' field managers, since Helm and Argo CD have one for each way of applying. */
export function planRetirement(snapshot: Snapshot, owners: readonly ManagedFieldsEntry[]): Retirement {
  const { live } = snapshot;
  const entries = (live.state === "live" ? live.live.managedFields : []).filter(
    (entry) => owners.includes(entry) || (owners.some(({ manager }) => manager === entry.manager) && isRetirable(snapshot, entry)),
  );
  return getOrCompute(getPlanCache(snapshot), entries.map(serializeManagerIdentity).join(), () => computeRetirement(snapshot, entries));
}

/** One old entry usually causes many conflicts, which share a plan. */
const getPlanCache = memoize((_: Snapshot) => new Map<string, Retirement>());

function computeRetirement(snapshot: Snapshot, entries: readonly ManagedFieldsEntry[]): Retirement {
  const { applier, live } = snapshot;
  if (!applier.decided || live.state !== "live") return { entries, withheld: [], step: undefined };
  const withheld = entries.flatMap((entry) => (isAnonymous(snapshot, entry) ? [] : findWithheldFields(snapshot, live.live, entry)));
  const giveUp = (obstacle: string): Retirement => ({ entries, withheld, step: undefined, obstacle });
  // The entries of a simulated base are not those of any cluster.
  const target = isSimulated(live) ? undefined : toKubectlObjectTarget(snapshot);
  if (target === undefined) return giveUp("the live object is not known exactly enough to guard a patch");
  if (!isWholeObjectKnown(snapshot))
    return giveUp("what the next apply deletes is not known, because the file may be partial, is repeated, or has no schema");
  const planStep = (kept: readonly WithheldField[]): RetirementStep | undefined =>
    (applier.with === "server-side" ? planMerge : planRemoval)({ snapshot, applier, target, entries, withheld: kept });
  const step = planStep(withheld);
  const refused = step === undefined ? [] : findRefusedRemovals(snapshot, step);
  if (refused.length === 0) return { entries, withheld, step };
  const secondStep = planStep([...withheld, ...refused]);
  const isAccepted = secondStep !== undefined && findRefusedRemovals(snapshot, secondStep).length === 0;
  if (secondStep !== undefined && !isAccepted) return giveUp("the next apply would fail afterwards");
  return { entries, withheld: [...withheld, ...refused], step: secondStep };
}

function findWithheldFields(snapshot: Snapshot, live: LiveObject, entry: ManagedFieldsEntry): readonly WithheldField[] {
  const { object, kind } = snapshot;
  const manifest = mergeStringDataIntoData(object.value);
  const isAtOtherVersion = entry.apiVersion !== object.apiVersion;
  return [...iteratePaths(leaves(entry.fields))].flatMap((path) => {
    const [isLive, isSent] = [live.object, manifest].map((value) => valueAtPath(value, path, kind.type) !== undefined);
    const conflict = isSent ? findConflict(snapshot, path) : undefined;
    const harm = isSent
      ? conflict && describeForceDamage(snapshot, conflict)
      : isAtOtherVersion && !isLive
        ? `leave it without a manager, since only ${entry.apiVersion} has it`
        : describeRemovalHarm(snapshot, path);
    return harm === undefined ? [] : { path, harm };
  });
}

/** The removals that the API server would refuse, such as that of an immutable field. */
export function findRefusedRemovals(snapshot: Snapshot, { after, removed }: RetirementStep): readonly WithheldField[] {
  const knownRefusals = new Set(listRefusedFields(snapshot).map(printPath));
  return listRefusedFields(after)
    .filter((path) => !knownRefusals.has(printPath(path)))
    .flatMap((path) => removed.filter((field) => pathsOverlap(field.path, path)))
    .map(({ path }) => ({ path, harm: "make the apply fail" }));
}

interface StepRequest extends Pick<Retirement, "entries" | "withheld"> {
  readonly snapshot: Snapshot;
  readonly applier: DecidedApplier;
  readonly target: KubectlObjectTarget;
}

/** A path of another apiVersion passes if the manifest's version has it too. Otherwise it is withheld, so no field loses its manager. */
function planMerge({ snapshot, applier, target, entries, withheld }: StepRequest): RetirementStep | undefined {
  const { object, policy } = snapshot;
  const ownEntry = target.live.managedFields.find((entry) => isCurrentEntry(applier, entry));
  const withheldFields = fieldSetFromPaths(withheld.map(({ path }) => path));
  const changes: EntryChange[] = [];
  let passedFields = emptySet;
  for (const entry of entries) {
    if (isAnonymous(snapshot, entry)) {
      // Without an entry of the applier, the object would have none, and the first apply must be forced instead.
      if (ownEntry !== undefined) changes.push({ before: entry });
      continue;
    }
    // Whether the deployer sends a tracking label that it does not own yet is not known, so neither is what becomes of it.
    const uncertainLabels = [...iteratePaths(entry.fields)].filter(
      (path) => ownEntry !== undefined && !has(ownEntry.fields, path) && isOwnTrackingKey(applier.manager, path),
    );
    const passed = difference(recursiveDifference(entry.fields, withheldFields), fieldSetFromPaths(uncertainLabels));
    const remaining = difference(entry.fields, passed);
    if (isEmpty(passed)) continue;
    passedFields = union(passedFields, passed);
    changes.push({ before: entry, after: isEmpty(remaining) ? undefined : { ...entry, fields: remaining } });
  }
  if (changes.length === 0) return undefined;
  if (!isEmpty(passedFields)) {
    const identity = { manager: applier.manager, operation: "Apply", apiVersion: object.apiVersion, subresource: "" } as const;
    const fields = union(ownEntry?.fields ?? emptySet, passedFields);
    changes.push({ before: ownEntry, after: { ...identity, time: (ownEntry ?? entries[0])?.time, fields } });
  }
  const patch = buildEntryPatch(snapshot, target.live, changes);
  const patched = patch && simulateCommand(snapshot, { kind: "jsonPatch", operations: patch.operations });
  if (patch === undefined || patched === undefined) return undefined;
  // The merged entry has more than the file, which would suggest a partial file.
  const after = { ...patched, applier: { ...applier, partial: false } };
  const passedPaths = [...iteratePaths(leaves(passedFields))];
  return { ...patch, target, method: "merge", passedPaths, removed: listNewRemovals(snapshot, after, target.live), after };

  function isOwnTrackingKey(manager: string, path: FieldPath): boolean {
    return path.length === 3 && !equalPaths(path, lastAppliedPath) && isMetadataAddedByManager(manager, path, policy);
  }
}

function listNewRemovals(before: Snapshot, after: Snapshot, live: LiveObject): readonly RemovedField[] {
  const { type } = before.kind;
  const knownRemovals = findDroppedFields(before).removed;
  const removed = findDroppedFields(after).removed.filter(({ path }) => !knownRemovals.some((known) => isAtOrBelow(path, known.path)));
  // `findDroppedFields` leaves out the last-applied annotation, which no file has.
  const [annotation, annotationBefore, annotationAfter] = [live.object, ...[before, after].map(predictObjectAfterApply)].map((object) =>
    valueAtPath(object, lastAppliedPath, type),
  );
  const isListed = removed.some(({ path }) => isAtOrBelow(lastAppliedPath, path));
  if (annotation === undefined || annotationBefore === undefined || annotationAfter !== undefined || isListed) return removed;
  return [...removed, { path: lastAppliedPath, live: new Map(), becomes: "none", others: [] }];
}

function planRemoval({ snapshot, target, entries, withheld }: StepRequest): RetirementStep | undefined {
  const leftovers = findDeployerLeftovers(snapshot).filter(
    ({ owner, path }) => entries.includes(owner) && !withheld.some((field) => pathsOverlap(field.path, path)),
  );
  return planValueRemoval(snapshot, target, leftovers);
}

/** Plans the patch that removes these fields from the live object. */
export function planValueRemoval(
  snapshot: Snapshot,
  target: KubectlObjectTarget,
  fields: readonly Pick<RemovedField, "path" | "live">[],
): RetirementStep | undefined {
  const outermostFields = fields.filter(
    ({ path }) => !fields.some((other) => other.path.length < path.length && isAtOrBelow(path, other.path)),
  );
  const patch = buildRemovalPatch(
    snapshot,
    target.live,
    outermostFields.map(({ path }) => path),
  );
  const after = patch && simulateCommand(snapshot, { kind: "jsonPatch", operations: patch.operations });
  if (patch === undefined || after === undefined) return undefined;
  const removed = outermostFields.map(({ path, live }) => ({ path, live, becomes: findDefaultOfLiveField(snapshot, path), others: [] }));
  return { ...patch, target, method: "remove", passedPaths: [], removed, after };
}
