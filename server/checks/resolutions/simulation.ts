/**
 * Simulates a resolution: the apply after its steps, the other manager's next write, a second apply, a later edit of
 * the field, and a creation on an empty cluster. `nextApply` and `laterEdit` are computed lazily.
 */

import { predictUpdate } from "../../../shared/apply/predictUpdate.ts";
import { equalValues } from "../../../shared/fieldpath/compare.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import type { FieldPath } from "../../../shared/fieldpath/pathElement.ts";
import { equalPaths, pathsOverlap } from "../../../shared/fieldpath/pathElement.ts";
import { hasAtOrBelow } from "../../../shared/fieldpath/set.ts";
import type { Value, ValueList } from "../../../shared/fieldpath/value.ts";
import {
  asMap,
  hasChildren,
  isCollection,
  isList,
  isMap,
  isTruthy,
  listAt,
  mapValues,
} from "../../../shared/fieldpath/value.ts";
import { toKeyPath } from "../../../shared/manifest/keyPaths.ts";
import { valueAtKeyPath, withValueAtKeyPath } from "../../../shared/manifest/setValue.ts";
import type { ObjectState } from "../../../shared/ownership/consequences/stateAfter.ts";
import { predictStateAfter } from "../../../shared/ownership/consequences/stateAfter.ts";
import { findIgnoredField, withLookedUpValues } from "../../../shared/ownership/model/ignoredFields.ts";
import { withReleasedManifest } from "../../../shared/ownership/model/releaseState.ts";
import type { Snapshot } from "../../../shared/ownership/model/snapshot.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { mergeStringDataIntoData } from "../../../shared/ownership/model/stringData.ts";
import { isHelmReleaseMetadata } from "../../../shared/ownership/owners/releaseOwnership.ts";
import { findConflict } from "../../../shared/ownership/prediction/contestedFields.ts";
import { isCurrentEntry } from "../../../shared/ownership/prediction/fields/leftovers.ts";
import { mayBeLeftAloneByNormalizer } from "../../../shared/ownership/prediction/history/normalization.ts";
import { isStoredAs } from "../../../shared/ownership/prediction/history/threeWayMerge.ts";
import {
  dropRefusedFields,
  predict,
  widenMergeKeyToListItem,
  withoutFields,
} from "../../../shared/ownership/prediction/predict.ts";
import { findMistypedPlaceholders } from "../../../shared/ownership/prediction/schemaProblems.ts";
import { findExclusiveFieldPairs, findReplacement } from "../../../shared/ownership/refusals/excludedFields.ts";
import { listCopiesAtPath, valueAtPath } from "../../../shared/typed/atPath.ts";
import { getOrCompute, memoize } from "../../../shared/util/collections.ts";
import { willBeWrittenBack } from "../rules/advice/filledFields.ts";
import { findOptOutAnnotation } from "../rules/advice/platforms.ts";
import { isSecondDeployer } from "../rules/threeWayDiff/rowRemarks.ts";
import { findDisputedKey } from "../rules/validity/changedKeys.ts";
import { passesDiffCheck } from "./diffCheck.ts";
import { onlyAddsTo, replacesOwnValueByLookup } from "./dispute.ts";
import type { Dispute, LaterEdit, NextApply, Proposal } from "./model.ts";
import { isImageSetAtRelease } from "./releasedImages.ts";
import { breaksObjectCreation, causesNewFailure } from "./simulateEdits.ts";
import { replaceLiveObject } from "./steps.ts";
import { toWrittenPath, withLiveValue } from "./writeLiveValue.ts";

export interface Outcome {
  readonly nextApply: NextApply;
  readonly laterEdit: LaterEdit;
  /** Set if the three-way diff rules out a recommendation. */
  readonly failsDiffCheck?: boolean | undefined;
}

/** Why a proposal failed the simulation, phrased to end a sentence. */
export interface SimulationFailure {
  readonly failure: string;
}

/**
 * Simulates the apply after a proposal's steps, and returns its outcome or why it fails. `edited` is the dispute's
 * snapshot after those steps, and possibly after the steps of other resolutions. The `jointDisputes` of one object
 * share the predictions of their next writes and of their later edits.
 */
export function simulateResolution(
  dispute: Dispute,
  proposal: Proposal,
  edited: Snapshot,
  jointDisputes: readonly Dispute[] = [dispute],
): Outcome | SimulationFailure {
  const { snapshot, field } = dispute;
  if (findConflict(edited, field.path) !== undefined) return { failure: "the field would still conflict" };
  const applied = setConflictsAside(edited);
  const state = predictResolvedState(applied);
  if (state === undefined) return { failure: "the result of the apply is not known" };
  if (causesNewFailure(snapshot, applied)) return { failure: "the apply would fail" };
  const changesCreation = edited.object !== snapshot.object && proposal.leaving !== "install-only";
  if (changesCreation && breaksObjectCreation(snapshot, edited))
    return { failure: "the object could not be created on an empty cluster" };
  if (!reachesIntent(dispute, proposal, applied, state.object))
    return { failure: "the apply would not end with that value" };
  const followUp = getOrCompute(getFollowUps(jointDisputes), applied, () =>
    createFollowUpApplies(jointDisputes, applied, state),
  );
  return {
    get failsDiffCheck() {
      return !passesDiffCheck(dispute, proposal, edited);
    },
    get nextApply() {
      return proposal.leaving === "lookup" || proposal.leaving === "create-only"
        ? "holds"
        : playNextApply(dispute, followUp);
    },
    get laterEdit() {
      const readsOwnValue = proposal.leaving === "lookup" && replacesOwnValueByLookup(dispute);
      return readsOwnValue || proposal.leaving === "create-only" ? "ignored" : playLaterEdit(dispute, followUp);
    },
  };
}

/**
 * Writes the live values of the remaining conflicts into the manifest, since the user resolves those separately. Does
 * the same for a placeholder in a numeric field, which would make the whole prediction undecided. Memoized.
 */
export const setConflictsAside: (snapshot: Snapshot) => Snapshot = memoize((snapshot) =>
  withLiveValues(snapshot, [
    ...predict(snapshot).conflicts.map(({ path }) => path),
    ...findMistypedPlaceholders(snapshot).map(widenMergeKeyToListItem),
  ]),
);

/** The snapshot whose manifest agrees with the live object at these paths, and has nothing that their values exclude. */
export function withLiveValues(snapshot: Snapshot, paths: readonly FieldPath[]): Snapshot {
  if (paths.length === 0) return snapshot;
  const { object, kind } = snapshot;
  let value = object.value;
  for (const path of paths) {
    const copies = listCopiesAtPath(getUpToDateLiveObject(snapshot.live), path, kind.type);
    // A server-side apply cannot send an item twice, so it leaves the copies alone only by omitting them.
    const live = copies.length === 1 ? copies[0] : undefined;
    const { added, removed } = findReplacement(snapshot, path) ?? {
      added: live === undefined ? [] : [{ path, value: live }],
      removed: live === undefined ? [path] : [],
    };
    for (const write of added) value = withLiveValue(value, { path: write.path, live: write.value }, kind.type);
    value = withoutFields(value, removed, kind.type);
  }
  return { ...snapshot, object: { ...object, value } };
}

/**
 * Predicts the object after the apply, leaving out fields that the server refuses. Such a field has its own finding,
 * and would otherwise hide the effect of the resolution. Memoized.
 */
export const predictResolvedState: (snapshot: Snapshot) => ObjectState | undefined = memoize((snapshot) => {
  const withoutRefusedFields = predict(snapshot).verdict === "refused" ? dropRefusedFields(snapshot) : undefined;
  return predictStateAfter(withoutRefusedFields ?? snapshot);
});

/** Holds the result against the choice's promise. The edits of other choices may have changed its field since. */
function reachesIntent(
  { snapshot, kind, field, leftovers }: Dispute,
  proposal: Proposal,
  applied: Snapshot,
  objectAfter: Value,
): boolean {
  const hasValue = (path: FieldPath, value: Value | undefined): boolean => {
    const copies = listCopiesAtPath(objectAfter, path, applied.kind.type);
    return value === undefined ? copies.length === 0 : copies.some((copy) => isStoredAs(applied, path, value, copy));
  };
  if (kind === "changed-key" && proposal.intent === "take-theirs") {
    const items = listAt(valueAtPath(objectAfter, field.path.slice(0, -1), applied.kind.type));
    // What the server has filled in may go, as a node port does if the same apply changes the Service's type.
    const keptFields = [...asMap(proposal.writes?.[0]?.value ?? field.live)].filter(([, value]) => value !== null);
    const isKept = (item: Value): boolean =>
      keptFields.every(([name, value]) => equalValues(asMap(item).get(name) ?? null, value));
    return hasValue(field.path, undefined) && items.some(isKept);
  }
  const theirFields = kind === "extra" ? leftovers : [field];
  // A chart may print the wanted value in another order or layout. The search for its edit has compared the texts.
  const isWanted = (wanted: Value | undefined, value: Value | undefined): boolean =>
    proposal.movesFlags === true && (!isList(wanted) || (isList(value) && haveSameItems(wanted, value)));
  const keepsTheirs = proposal.intent === "leave" || proposal.intent === "take-theirs" || proposal.intent === "merge";
  if (keepsTheirs && theirFields.some(({ path }) => losesCopy(snapshot, path, objectAfter))) return false;
  if (proposal.intent === "leave" || proposal.intent === "take-theirs")
    return (
      proposal.resetsOnce === true ||
      theirFields.every(({ path, live }) => hasValue(path, live) || isWanted(live, readSentValue(applied, path)))
    );
  const merged = proposal.writes?.find(({ path }) => proposal.intent === "merge" && equalPaths(path, field.path));
  if (merged !== undefined) {
    const sent = readSentValue(applied, field.path);
    if (!isStoredAs(applied, field.path, sent ?? null, merged.value) && !isWanted(merged.value, sent)) return false;
  }
  if (kind === "excluded") return !findExclusiveFieldPairs(applied).some(({ path }) => equalPaths(path, field.path));
  if (kind === "extra") return leftovers.some(({ path, live }) => !hasValue(path, live));
  if (kind === "lost-item" || kind === "changed-key")
    return valueAtPath(objectAfter, field.path, applied.kind.type) !== undefined;
  // The resolution succeeds if the apply replaces the other manager's value. It also succeeds if the live value is a Go
  // zero value, which the server may not store at all, or if it already equals the file's value, as happens with a
  // field whose owner keeps changing.
  return (
    !hasValue(field.path, field.live) || !isTruthy(field.live) || hasValue(field.path, merged?.value ?? field.sent)
  );
}

/** Whether the live object repeats a list item at or above `path`, and fewer copies of it remain. */
function losesCopy({ live, kind }: Snapshot, path: FieldPath, objectAfter: Value): boolean {
  return path.some((_, depth) => {
    const count = (object: Value | undefined): number =>
      listCopiesAtPath(object, path.slice(0, depth + 1), kind.type).length;
    const liveCount = count(getUpToDateLiveObject(live));
    return liveCount > 1 && count(objectAfter) < liveCount;
  });
}

function haveSameItems(list: ValueList, other: ValueList): boolean {
  const print = (items: ValueList): string =>
    items
      .map((item) => printJson(item))
      .sort()
      .join();
  return print(list) === print(other);
}

function readSentValue({ object, kind }: Snapshot, path: FieldPath): Value | undefined {
  return valueAtPath(mergeStringDataIntoData(object.value), path, kind.type);
}

/** What follows the apply of some resolutions. Each prediction covers all of their fields, and is made on demand. */
interface FollowUpApplies {
  readonly applied: Snapshot;
  readonly state: ObjectState;
  /** The snapshot of the next apply, if nothing else changes. */
  readonly next: Snapshot;
  /** The snapshot of the next apply, after a manager has written its disputed fields again. */
  getAfterRewrite(writer: Writer): Snapshot;
  /** The snapshot of the next apply, after the user has edited the disputed fields. */
  getAfterEdit(): Snapshot;
}

type Writer = Dispute["field"]["managers"][number];

const getFollowUps = memoize((_: readonly Dispute[]) => new Map<Snapshot, FollowUpApplies>());

function createFollowUpApplies(disputes: readonly Dispute[], applied: Snapshot, state: ObjectState): FollowUpApplies {
  const { type, resetFields } = applied.kind;
  const original = disputes[0]?.snapshot ?? applied;
  const next = toNextSnapshot(original, applied, state);
  const rewrittenByWriter = new Map<string, Snapshot>();
  let edited: Snapshot | undefined;

  function rewrite({ manager, subresource }: Writer): Snapshot {
    let { object } = state;
    for (const dispute of disputes) {
      const [writer] = dispute.field.managers;
      if (writer?.manager !== manager || writer.subresource !== subresource) continue;
      const keys = toKeyPath(state.object, dispute.field.path, type);
      if (keys !== undefined)
        object = withValueAtKeyPath(
          object,
          keys,
          predictNextValue(dispute, valueAtKeyPath(state.object, keys) ?? null),
        );
    }
    const live = { ...state, problems: [] };
    const managedFields = predictUpdate({ live, object, type, manager, subresource, resetFields });
    return toNextSnapshot(original, applied, { object, managedFields });
  }

  function edit(): Snapshot {
    let { value } = next.object;
    for (const path of disputes.map((dispute) => findPathAfterResolution(dispute, applied))) {
      const keys = toKeyPath(next.object.value, toWrittenPath(next, path), type);
      if (keys !== undefined && path.at(-1)?.kind === "field")
        value = withValueAtKeyPath(value, keys, varyValue(valueAtKeyPath(value, keys) ?? null));
    }
    return { ...next, object: { ...next.object, value } };
  }

  return {
    applied,
    state,
    next,
    getAfterRewrite: (writer) =>
      getOrCompute(rewrittenByWriter, `${writer.manager}\n${writer.subresource}`, () => rewrite(writer)),
    getAfterEdit: () => (edited ??= edit()),
  };
}

/**
 * Builds the snapshot for the apply that follows the resolution's. That apply drops the one-time force, and keeps the
 * other options.
 */
function toNextSnapshot(snapshot: Snapshot, applied: Snapshot, state: ObjectState): Snapshot {
  const { applier } = applied;
  const wasForced = snapshot.applier.decided && snapshot.applier.force === true;
  const next = {
    ...replaceLiveObject(applied, state),
    applier: applier.decided && applier.force === true ? { ...applier, force: wasForced } : applier,
  };
  return applied.policy?.release === undefined
    ? next
    : withReleasedManifest(next, "contains", withLookedUpValues(applied));
}

/** Whether nothing suggests that the other manager writes again: it was an edit by hand, or a deployer that has retired. */
export function looksLikeSingleWrite({ snapshot, field, behavior, authorship }: Dispute): boolean {
  if (behavior === "hand") return !isImageSetAtRelease(field);
  const isStillActive = field.managers.some((owner) => isSecondDeployer(snapshot, owner));
  return behavior === "former" && authorship.changedBy !== "them" && !isStillActive;
}

function playNextApply(dispute: Dispute, followUp: FollowUpApplies): NextApply {
  const { applied, state } = followUp;
  const { kind, field } = dispute;
  if (kind === "lost-item" || (kind === "excluded" && field.managers.length === 0)) return "holds";
  const hasOptedOut =
    findOptOutAnnotation(dispute.snapshot, field.managers) && !findOptOutAnnotation(applied, field.managers);
  // The annotation only asks the platform to stop.
  if (hasOptedOut) return "contestedIfRewritten";
  if (kind !== "excluded" && !isContestedAfterRewrite(dispute, followUp)) {
    // That the file has today's items of a program says nothing of those that it writes next.
    const isStillSent =
      readSentValue(applied, field.path) !== undefined && findIgnoredField(applied, field.path)?.isApplied !== false;
    return isStillSent && hasChildren(field.sent) ? "contestedIfRewritten" : "holds";
  }
  const storedValue = valueAtPath(state.object, field.path, applied.kind.type);
  if (mayBeLeftAloneByNormalizer(dispute.snapshot, field, storedValue)) return "contestedIfRewritten";
  if (looksLikeSingleWrite(dispute)) return "contestedIfRewritten";
  return willBeWrittenBack(dispute.snapshot, field) ? "contested" : "contestedIfRewritten";
}

function isContestedAfterRewrite(dispute: Dispute, { applied, state, getAfterRewrite }: FollowUpApplies): boolean {
  const { path, managers } = dispute.field;
  const { type } = applied.kind;
  const [writer] = managers;
  const keys = toKeyPath(state.object, path, type);
  if (readSentValue(applied, path) === undefined) return isHelmReleaseMetadata(applied, path);
  // A write that leaves no owner cannot be simulated, and the next apply undoes it unless it ignores the field.
  if (writer === undefined) return findIgnoredField(applied, path)?.isApplied !== false;
  // The file sends the field but the server did not store it, so the file's value is a Go zero value. Any value that
  // the other manager writes differs from it, so the field is contested again.
  if (keys === undefined) return true;
  const storedValue = valueAtKeyPath(state.object, keys) ?? null;
  const nextValue = predictNextValue(dispute, storedValue);
  if (equalValues(nextValue, storedValue)) return false;
  const valueAfter = valueAtPath(predict(getAfterRewrite(writer)).result?.object, path, type);
  return valueAfter === undefined || !equalValues(valueAfter, nextValue);
}

/**
 * Predicts the value that the other manager writes next. A manager that only adds items to a list changes nothing while
 * its items are present, unless it applies the whole list server-side. Any other manager restores its earlier value, or
 * writes a different value if the earlier value is still in place.
 */
function predictNextValue(
  { field: { live = null, sent, managers }, authorship: { merged, changedBy } }: Dispute,
  storedValue: Value,
): Value {
  const theirVersion = changedBy === "both-apart" ? merged : live;
  const onlyAdds = isCollection(sent) && hasChildren(sent) && onlyAddsTo(sent, theirVersion);
  if (onlyAdds && managers.some(({ operation }) => operation === "Apply")) return live;
  if (onlyAdds && onlyAddsTo(theirVersion, storedValue)) return storedValue;
  return equalValues(storedValue, live) ? varyValue(live) : live;
}

function playLaterEdit(dispute: Dispute, { applied, next, getAfterEdit }: FollowUpApplies): LaterEdit {
  const path = findPathAfterResolution(dispute, applied);
  const { object, kind } = next;
  const keys = toKeyPath(object.value, toWrittenPath(next, path), kind.type);
  if (keys === undefined) return "notInFile";
  // An edit of a whole list item cannot be simulated, since changing its merge keys would make it a different item.
  // Assume that an edit inside the item conflicts if another manager owns any part of the item.
  if (path.at(-1)?.kind !== "field") return isSharedUnderUnforcedApply(next, path) ? "conflicts" : "arrives";
  const edited = getAfterEdit();
  if (predict(edited).conflicts.some((conflict) => pathsOverlap(conflict.path, path))) return "conflicts";
  return findIgnoredField(edited, path)?.isApplied === false ? "ignored" : "arrives";
}

/** An item that takes the live merge key moves to the live item's path. */
function findPathAfterResolution({ snapshot, kind, field: { path } }: Dispute, applied: Snapshot): FieldPath {
  const hasMoved = kind === "changed-key" && readSentValue(applied, path) === undefined;
  return (hasMoved ? findDisputedKey(snapshot, path)?.liveItem.path : undefined) ?? path;
}

function isSharedUnderUnforcedApply({ applier, live }: Snapshot, path: FieldPath): boolean {
  if (!applier.decided || applier.force !== false || live.state !== "live") return false;
  return live.live.managedFields.some((entry) => !isCurrentEntry(applier, entry) && hasAtOrBelow(entry.fields, path));
}

/** Returns another value of the same type. In a list or map, the last scalar changes. */
function varyValue(value: Value): Value {
  if (isList(value)) {
    const lastIndex = value.findLastIndex(hasScalar);
    return value.map((item, index) => (index === lastIndex ? varyValue(item) : item));
  }
  if (isMap(value)) {
    const lastKey = [...value].findLast(([, child]) => hasScalar(child))?.[0];
    return mapValues(value, (child, key) => (key === lastKey ? varyValue(child) : child));
  }
  if (typeof value === "boolean") return !value;
  if (typeof value === "number" || typeof value === "bigint") return Number(value) + 1;
  return `1${value ?? ""}`;
}

function hasScalar(value: Value): boolean {
  return !isCollection(value) || [...value.values()].some(hasScalar);
}
