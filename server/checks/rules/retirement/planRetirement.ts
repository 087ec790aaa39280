/**
 * Plans a retirement, which gets rid of the managedFields entries of former deployers.
 *
 * If the current deployer applies server-side, the old entries' fields are merged into its own entry. That changes no
 * value, and its next apply deletes the fields that the file lacks. A client-side apply ignores managedFields, so for
 * such a deployer the values are removed from the live object instead.
 *
 * Invariant: a field whose removal does harm stays with the old entry, and the plan says why.
 */

import { lastAppliedPath } from "../../../../shared/apply/lastApplied.ts";
import { serializeManagerIdentity } from "../../../../shared/apply/managedFields.ts";
import type { ManagedFieldsEntry } from "../../../../shared/apply/model.ts";
import {
  equalPaths,
  type FieldPath,
  field,
  isAtOrBelow,
  pathsOverlap,
} from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import {
  difference,
  emptySet,
  type FieldSet,
  fieldSetFromPaths,
  has,
  hasAtOrBelow,
  isEmpty,
  iteratePaths,
  leaves,
  recursiveDifference,
  union,
} from "../../../../shared/fieldpath/set.ts";
import {
  type DecidedApplier,
  isSimulated,
  type LiveObject,
  type Snapshot,
} from "../../../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../../../shared/ownership/model/stringData.ts";
import { isMetadataAddedByManager } from "../../../../shared/ownership/owners/deployers.ts";
import { classifyManager, getManagerRole, hasDeployedManifest } from "../../../../shared/ownership/owners/roles.ts";
import { assumeCompleteManifest } from "../../../../shared/ownership/prediction/completeness.ts";
import { findConflict } from "../../../../shared/ownership/prediction/contestedFields.ts";
import type { RemovedField } from "../../../../shared/ownership/prediction/fields/droppedFields.ts";
import { listInjectedCertificates } from "../../../../shared/ownership/prediction/fields/injectedCertificates.ts";
import {
  findCurrentEntry,
  findDeployerLeftovers,
  findDeprecatedAlias,
  getEntryOutcome,
  isCurrentEntry,
  isNewerThanLastApply,
  isWholeObjectKnown,
  type Leftover,
} from "../../../../shared/ownership/prediction/fields/leftovers.ts";
import { findBase } from "../../../../shared/ownership/prediction/history/base.ts";
import { readStoredValue } from "../../../../shared/ownership/prediction/history/earlierVersions.ts";
import { isSameValue } from "../../../../shared/ownership/prediction/history/fieldBase.ts";
import { isLeftToItsManager } from "../../../../shared/ownership/prediction/history/handOver.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { listRefusedFields } from "../../../../shared/ownership/refusals/outcome.ts";
import {
  type KubectlObjectTarget,
  toKubectlObjectTarget,
} from "../../../../shared/ownership/wording/kubectlCommands.ts";
import { formatOwnerNames } from "../../../../shared/ownership/wording/words.ts";
import { valueAtPath } from "../../../../shared/typed/atPath.ts";
import { getOrCompute, memoize } from "../../../../shared/util/collections.ts";
import { describeForceDamage } from "../advice/force.ts";
import { isSecretData } from "../advice/secrets.ts";
import { simulatePatch } from "../commands/simulateCommand.ts";
import type { Consequence } from "../consequences/consequences.ts";
import {
  buildEntryPatch,
  buildRemovalPatch,
  type EntryChange,
  isUnrecordable,
  type ReversiblePatch,
} from "./patches.ts";
import { certificateHarm, describeRemovalHarm } from "./protectedFields.ts";
import { predictStepEffects, type StepEffects } from "./stepEffects.ts";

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
  /** The harm of handing the field over, phrased to follow "would": "drop a finalizer". */
  readonly harm: string;
}

export interface RetirementStep extends ReversiblePatch, StepEffects {
  readonly target: KubectlObjectTarget;
  /**
   * `merge`: the patch changes only managedFields, and the next apply deletes the leftover fields. `remove`: the patch
   * itself deletes them.
   */
  readonly method: "merge" | "remove";
  /** The fields that pass to the current deployer. */
  readonly passedPaths: readonly FieldPath[];
  /** The fields that make the API server refuse the patch. A step is offered to the user only if this list is empty. */
  readonly refusedPaths: readonly FieldPath[];
  /** The snapshot after the patch. */
  readonly after: Snapshot;
}

/**
 * Whether an entry can be retired: it is from an earlier apply of this manifest, by this deployer or by another that has
 * stopped, or it is anonymous.
 */
export function isRetirable(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  const { applier } = snapshot;
  if (!applier.decided || entry.subresource !== "" || isCurrentEntry(applier, entry)) return false;
  if (isStillWriting(snapshot, entry)) return false;
  const role = getManagerRole(snapshot, entry);
  // kubectl merges a client-side entry into its own automatically, but only after a server-side apply that does not
  // conflict with the entry. So such an entry may still need retiring.
  const isMergedByKubectl = role !== "hand" && getEntryOutcome(snapshot, entry) === "migrated";
  return role === "own" || isMergedByKubectl || hasDeployedManifest(snapshot, entry) || isAnonymous(snapshot, entry);
}

/** Whether another manager has written since this deployer's last apply. After a retirement it would only come back. */
export function isStillWriting(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  if (isSimulated(snapshot.live) || getManagerRole(snapshot, entry) === "own" || isAnonymous(snapshot, entry))
    return false;
  return isNewerThanLastApply(snapshot, entry) || getTakers(snapshot).has(entry);
}

/**
 * The managers that have replaced a value in the tool's record of its last apply. Times have whole seconds, so they do
 * not show a script that runs right after the apply.
 */
const getTakers = memoize((snapshot: Snapshot): ReadonlySet<ManagedFieldsEntry> => {
  const ownFields = findCurrentEntry(snapshot)?.fields;
  const { record } = findBase(snapshot);
  if (ownFields === undefined || record === undefined) return new Set();
  const taken = predict(snapshot).conflicts.filter(({ path, live = null }) => {
    const applied = readStoredValue(snapshot, record, path);
    return applied !== null && !has(ownFields, path) && !isSameValue(snapshot, path, applied, live);
  });
  return new Set(taken.flatMap(({ managers }) => managers));
});

/**
 * Whether an entry does not identify who set its fields, like that of a backup restore or `before-first-apply`. It may
 * hold any manager's fields, so a retirement drops the entry and deletes none of them.
 */
export function isAnonymous(snapshot: Snapshot, entry: ManagedFieldsEntry): boolean {
  return classifyManager(snapshot, entry).kind === "nobody";
}

/**
 * Plans the retirement of `owners` and of their managers' other retirable entries, since Helm and Argo CD have one
 * managedFields entry for client-side and one for server-side apply.
 */
export function planRetirement(snapshot: Snapshot, owners: readonly ManagedFieldsEntry[]): Retirement {
  const { live } = snapshot;
  const entries = (live.state === "live" ? live.live.managedFields : []).filter(
    (entry) =>
      owners.includes(entry) ||
      (owners.some(({ manager }) => manager === entry.manager) && isRetirable(snapshot, entry)),
  );
  return getOrCompute(getPlanCache(snapshot), entries.map(serializeManagerIdentity).join(), () =>
    computeRetirement(snapshot, entries),
  );
}

/** Caches retirement plans per snapshot, because one old managedFields entry usually causes many conflicts. */
const getPlanCache = memoize((_: Snapshot) => new Map<string, Retirement>());

function computeRetirement(snapshot: Snapshot, entries: readonly ManagedFieldsEntry[]): Retirement {
  const { applier, live } = snapshot;
  if (!applier.decided || live.state !== "live") return { entries, withheld: [], step: undefined };
  const withheld = entries.flatMap((entry) =>
    isAnonymous(snapshot, entry) ? [] : findWithheldFields(snapshot, live.live, entry),
  );
  const giveUp = (obstacle: string): Retirement => ({ entries, withheld, step: undefined, obstacle });
  // Offer no patch if the live object is simulated from a base revision, since no cluster has its managedFields
  // entries.
  const target = isSimulated(live) ? undefined : toKubectlObjectTarget(snapshot);
  if (target === undefined) return giveUp("the live object is not known exactly enough to guard a patch");
  const writer = entries.find((entry) => isStillWriting(snapshot, entry));
  if (writer !== undefined)
    return giveUp(
      `${formatOwnerNames(snapshot, [writer])} has written since your last apply, so it is no former deployer. Stop it, and choose with kubectl ownership resolve`,
    );
  if (!isWholeObjectKnown(snapshot))
    return giveUp(
      "what the next apply deletes is not known, because the file may be partial, is repeated, or has no schema",
    );
  const planStep = applier.with === "server-side" ? planMerge : planRemoval;
  if (planStep === planRemoval) withheld.push(...findUnrecordableLeftovers(snapshot, entries, withheld));
  return {
    entries,
    ...planHarmlessStep(snapshot, withheld, (kept) => planStep({ snapshot, applier, target, entries, withheld: kept })),
  };
}

/** Planning takes several rounds, because withholding one field can reveal that removing another does harm. */
const maxPlanningRounds = 5;

/**
 * Plans a step repeatedly, each time withholding the fields that did harm in the previous round, until it does none.
 */
export function planHarmlessStep(
  snapshot: Snapshot,
  knownWithheld: readonly WithheldField[],
  planStep: (withheld: readonly WithheldField[]) => RetirementStep | undefined,
): Omit<Retirement, "entries"> {
  const withheld = [...knownWithheld];
  const giveUp = (obstacle: string): Omit<Retirement, "entries"> => ({
    withheld: knownWithheld,
    step: undefined,
    obstacle,
  });
  for (let round = 0; round < maxPlanningRounds; round++) {
    const step = planStep(withheld);
    if (step === undefined) return { withheld, step };
    if (step.method === "merge" && step.ofNextApply === undefined)
      return giveUp("what the next apply deletes cannot be predicted");
    const harmful = findHarmfulFields(snapshot, step);
    if (harmful.length === 0)
      return step.refusedPaths.length === 0 ? { withheld, step } : giveUp("the API server would refuse the patch");
    const isNew = ({ path }: WithheldField): boolean => !withheld.some((other) => equalPaths(other.path, path));
    if (!harmful.some(isNew)) return giveUp(`it would ${harmful[0]?.harm}`);
    for (const candidate of harmful) if (isNew(candidate)) withheld.push(candidate);
  }
  return giveUp("too many of its fields would do harm");
}

/**
 * Lists the fields to withhold because the step would destroy something, remove a storage or retention setting, or make
 * the server refuse the patch or the next apply. A change to a setting that the file states is the user's choice, and
 * is only shown in the preview.
 */
function findHarmfulFields(
  snapshot: Snapshot,
  { after, caused, removed, refusedPaths }: RetirementStep,
): readonly WithheldField[] {
  const isRemoved = (path: FieldPath): boolean => removed.some((other) => equalPaths(other.path, path));
  const losses = caused.filter(
    ({ category, isDestructive, path }) => isDestructive || (category === "data" && isRemoved(path)),
  );
  const knownRefusals = new Set(listRefusedFields(snapshot).map(printPath));
  const blameRemovals = (paths: readonly FieldPath[], harm: string): readonly WithheldField[] =>
    removed
      .filter((removal) => paths.some((path) => pathsOverlap(removal.path, path)))
      .map(({ path }) => ({ path, harm }));
  return [
    ...blameRemovals(listInjectedCertificates(snapshot), certificateHarm),
    ...blameRemovals(refusedPaths, "be refused by the API server"),
    ...blameRemovals(
      listRefusedFields(after).filter((path) => !knownRefusals.has(printPath(path))),
      "make the apply fail",
    ),
    ...losses.map((loss) => ({ path: loss.path, harm: describeLoss(snapshot, loss) })),
  ];
}

function describeLoss(snapshot: Snapshot, { path, change, text, isDestructive }: Consequence): string {
  if (!isDestructive) return "change how its data is stored or kept";
  if (isSecretData(snapshot, path) && change?.after !== undefined)
    return "overwrite a Secret's value, which may have no other copy";
  return `destroy data, since the apply then ${text}`;
}

function findWithheldFields(snapshot: Snapshot, live: LiveObject, entry: ManagedFieldsEntry): readonly WithheldField[] {
  const { object, kind } = snapshot;
  const manifest = mergeStringDataIntoData(object.value);
  const isAtOtherVersion = entry.apiVersion !== object.apiVersion;
  return [...iteratePaths(leaves(entry.fields))].flatMap((path) => {
    const isLive = valueAtPath(live.object, path, kind.type) !== undefined;
    const isSent = valueAtPath(manifest, path, kind.type) !== undefined;
    let harm: string | undefined;
    if (isSent) {
      const conflict = findConflict(snapshot, path);
      harm = conflict && describeForceDamage(snapshot, conflict);
    } else if (isAtOtherVersion && !isLive) {
      harm = `leave it without a manager, since only ${entry.apiVersion} has it`;
    } else {
      const isLeft = getManagerRole(snapshot, entry) === "deployer" && isLeftToItsManager(snapshot, path);
      harm = describeRemovalHarm(snapshot, path) ?? (isLeft ? "delete a field that your files leave to it" : undefined);
    }
    return harm === undefined ? [] : { path, harm };
  });
}

interface StepRequest extends Pick<Retirement, "entries" | "withheld"> {
  readonly snapshot: Snapshot;
  readonly applier: DecidedApplier;
  readonly target: KubectlObjectTarget;
  /** If set, only these fields and those below them are moved. */
  readonly only?: FieldSet;
}

/**
 * Plans the patch that passes these fields alone to a server-side applier, whose next apply then deletes them. Their
 * managers keep all other fields.
 */
export function planRemovalByApply(
  snapshot: Snapshot,
  target: KubectlObjectTarget,
  fields: readonly Pick<RemovedField, "path">[],
  withheld: readonly WithheldField[],
): RetirementStep | undefined {
  const { applier } = snapshot;
  if (!applier.decided || applier.with !== "server-side" || !isWholeObjectKnown(snapshot)) return undefined;
  const entries = target.live.managedFields.filter((entry) => !isCurrentEntry(applier, entry));
  const only = fieldSetFromPaths(fields.map(({ path }) => path));
  return planMerge({ snapshot, applier, target, entries, withheld, only });
}

/**
 * Plans the patch that moves the old entries' fields into the applier's entry. If an old entry has another apiVersion,
 * only its paths that also exist in the manifest's version are moved. Its other paths are listed in `withheld` and stay
 * with the old entry, so that no field loses its manager.
 */
function planMerge({ snapshot, applier, target, entries, withheld, only }: StepRequest): RetirementStep | undefined {
  const { object, policy } = snapshot;
  const ownEntry = findCurrentEntry(snapshot);
  const withheldFields = fieldSetFromPaths(withheld.flatMap(({ path }) => listOwnedSpellings(snapshot, path)));
  const changes: EntryChange[] = [];
  // A field that nobody owns, such as a default, needs no entry to be taken from.
  const isUnowned = (path: FieldPath): boolean =>
    !target.live.managedFields.some(({ fields }) => hasAtOrBelow(fields, path));
  let passedFields = recursiveDifference(
    fieldSetFromPaths([...iteratePaths(only ?? emptySet)].filter(isUnowned)),
    withheldFields,
  );
  for (const entry of entries) {
    if (only === undefined && isAnonymous(snapshot, entry)) {
      // Drop an anonymous entry (such as `before-first-apply`) only if the applier has an entry of its own, so that the
      // object is not left without managedFields. If the applier has no entry yet, its first apply must be forced
      // instead.
      if (ownEntry !== undefined) changes.push({ kind: "remove", before: entry });
      continue;
    }
    // The applier's tracking labels and annotations stay with the old entry unless the applier already owns them. It is
    // not known whether the applier sends them, so the next apply's effect on them cannot be predicted.
    const uncertainLabels = [...iteratePaths(entry.fields)].filter(
      (path) => ownEntry !== undefined && !has(ownEntry.fields, path) && isOwnTrackingKey(applier.manager, path),
    );
    const movable = only ? difference(entry.fields, recursiveDifference(entry.fields, only)) : entry.fields;
    const passed = difference(recursiveDifference(movable, withheldFields), fieldSetFromPaths(uncertainLabels));
    const remaining = difference(entry.fields, passed);
    if (isEmpty(passed)) continue;
    passedFields = union(passedFields, passed);
    if (isEmpty(remaining)) changes.push({ kind: "remove", before: entry });
    else changes.push({ kind: "replace", before: entry, after: { ...entry, fields: remaining } });
  }
  if (changes.length === 0 && isEmpty(passedFields)) return undefined;
  if (!isEmpty(passedFields)) {
    const identity = {
      manager: applier.manager,
      operation: "Apply",
      apiVersion: object.apiVersion,
      subresource: "",
    } as const;
    const fields = union(
      union(ownEntry?.fields ?? emptySet, passedFields),
      findAliasesToDelete(snapshot, passedFields),
    );
    const mergedEntry = { ...identity, time: (ownEntry ?? entries[0])?.time, fields };
    if (ownEntry === undefined) changes.push({ kind: "add", after: mergedEntry });
    else changes.push({ kind: "replace", before: ownEntry, after: mergedEntry });
  }
  const patch = buildEntryPatch(snapshot, target.live, changes);
  const outcome = patch && simulatePatch(snapshot, { kind: "jsonPatch", operations: patch.operations });
  if (patch === undefined || outcome === undefined) return undefined;
  // The merged entry owns more fields than the file has, which would otherwise suggest a partial manifest.
  const after = assumeCompleteManifest(outcome.after);
  const passedPaths = [...iteratePaths(leaves(passedFields))];
  return { ...patch, ...outcome, ...predictStepEffects(snapshot, after), target, method: "merge", passedPaths, after };

  function isOwnTrackingKey(manager: string, path: FieldPath): boolean {
    return path.length === 3 && !equalPaths(path, lastAppliedPath) && isMetadataAddedByManager(manager, path, policy);
  }
}

/**
 * The paths under which an entry may own a field: a Secret's key is recorded under `stringData` if it was applied
 * there.
 */
function listOwnedSpellings(snapshot: Snapshot, path: FieldPath): readonly FieldPath[] {
  return isSecretData(snapshot, path) ? [path, [field("stringData"), ...path.slice(1)]] : [path];
}

/**
 * Finds the deprecated aliases of the passed leftovers, such as `serviceAccount` for `serviceAccountName`. The applier
 * must own an alias too, or the server would restore the deleted field from it.
 */
function findAliasesToDelete(snapshot: Snapshot, passedFields: FieldSet): FieldSet {
  const leftovers = findDeployerLeftovers(snapshot).filter(({ path }) => has(passedFields, path));
  return fieldSetFromPaths(
    leftovers.map(({ path }) => findDeprecatedAlias(snapshot, path)).filter((alias) => alias !== undefined),
  );
}

function planRemoval({ snapshot, target, entries, withheld }: StepRequest): RetirementStep | undefined {
  const removal = planValueRemoval(snapshot, target, listLeftoversOf(snapshot, entries), withheld);
  // A retirement promises that it can be undone.
  return removal?.undoOperations === undefined ? undefined : removal;
}

function listLeftoversOf(snapshot: Snapshot, entries: readonly ManagedFieldsEntry[]): readonly Leftover[] {
  return findDeployerLeftovers(snapshot).filter(({ owner }) => entries.includes(owner));
}

/** The leftovers whose values no undo file may hold. They stay, so that the others can still be removed. */
function findUnrecordableLeftovers(
  snapshot: Snapshot,
  entries: readonly ManagedFieldsEntry[],
  withheld: readonly WithheldField[],
): readonly WithheldField[] {
  return listLeftoversOf(snapshot, entries)
    .filter(({ path }) => isUnrecordable(snapshot, path) && !withheld.some((kept) => pathsOverlap(kept.path, path)))
    .map(({ path }) => ({ path, harm: "write a possible credential into the undo file" }));
}

/** Plans the patch that removes these fields from the live object, apart from the withheld ones. */
export function planValueRemoval(
  snapshot: Snapshot,
  target: KubectlObjectTarget,
  fields: readonly Pick<RemovedField, "path">[],
  withheld: readonly WithheldField[],
): RetirementStep | undefined {
  const paths = fields
    .map(({ path }) => path)
    .filter((path) => !withheld.some((kept) => pathsOverlap(kept.path, path)));
  const outermostPaths = paths.filter(
    (path) => !paths.some((other) => other.length < path.length && isAtOrBelow(path, other)),
  );
  const aliases = outermostPaths
    .map((path) => findDeprecatedAlias(snapshot, path))
    .filter((alias) => alias !== undefined);
  const patch = buildRemovalPatch(snapshot, target.live, [...outermostPaths, ...aliases]);
  const outcome = patch && simulatePatch(snapshot, { kind: "jsonPatch", operations: patch.operations });
  if (patch === undefined || outcome === undefined) return undefined;
  return {
    ...patch,
    ...outcome,
    ...predictStepEffects(snapshot, outcome.after),
    target,
    method: "remove",
    passedPaths: [],
  };
}
