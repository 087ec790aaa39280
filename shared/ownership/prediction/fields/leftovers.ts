/**
 * Sorts the rows of the three-way diff into leftovers: live fields that applying the same file to an empty cluster
 * would not create. Each leftover is classified by the role of its managers. Fields of a controller or of an unknown
 * manager are not leftovers. Neither are server defaults, nor values that no manager owns, such as those that admission
 * adds.
 *
 * Invariant: whether a leftover is deleted is decided from the predicted object and from all of the field's managers,
 * so a field that stays is never reported as deleted.
 */

import type { ManagedFieldsEntry } from "../../../apply/model.ts";
import { endsInMergeKey, type FieldPath, field } from "../../../fieldpath/pathElement.ts";
import { printPath } from "../../../fieldpath/printPath.ts";
import { has, hasAtOrBelow } from "../../../fieldpath/set.ts";
import { isCollection, isList, type Value } from "../../../fieldpath/value.ts";
import { findExistingPathPrefix, valueAtPath } from "../../../typed/atPath.ts";
import { memoize } from "../../../util/collections.ts";
import {
  compareLiveValueWithDefault,
  findDefaultOfLiveField,
  mayBeEarlierDefault,
  wasSentEmpty,
} from "../../model/defaults.ts";
import { withIgnoredFieldsFromLive } from "../../model/ignoredFields.ts";
import { getReleasedManifest } from "../../model/releaseState.ts";
import { type DecidedApplier, getUpToDateLiveObject, type LiveObject, type Snapshot } from "../../model/snapshot.ts";
import { mergeStringDataIntoData, renameStringDataToData } from "../../model/stringData.ts";
import {
  isBookkeepingField,
  isDeployerMetadata,
  isEntryAdoptedByApplier,
  isMetadataAddedByManager,
} from "../../owners/deployers.ts";
import { getForceConflictsOption, getManagerTool } from "../../owners/managers.ts";
import {
  findAppliersManagedFieldsEntry,
  isApplyEntryOf,
  ownsLastAppliedAnnotation,
  readLastAppliedObject,
} from "../../owners/owners.ts";
import { getManagerRole, hasDeployedManifest } from "../../owners/roles.ts";
import { getManifestCompleteness, isDecisiveCopy, isPartialManifest } from "../completeness.ts";
import { wasInFiles } from "../history/fieldBase.ts";
import { isLeftToItsManager } from "../history/handOver.ts";
import { predictObjectAfterApply, withoutFields } from "../predict.ts";
import type { DiffRow } from "../threeWayDiff/rows.ts";
import { listOmittedRows } from "../threeWayDiff/rows.ts";
import { isCertificateInjection, listInjectedCertificates } from "./injectedCertificates.ts";

/**
 * A live field, map or list item that the manifest lacks, and that is owned by a deployer or was set by a manual edit.
 */
export interface Leftover {
  readonly path: FieldPath;
  readonly live: Value;
  /**
   * Who left the field behind. `own` means this file's deployer, in an earlier apply under another manager name or
   * operation, or in a Helm upgrade that failed. `copy` is a program that only wrote back what the file had; see
   * `listCopiedRemovals`. `co-owner` is any other manager of a field that the file lacks,
   * or of a part of it.
   */
  readonly role: "own" | "deployer" | "hand" | "copy" | "co-owner";
  readonly owner: ManagedFieldsEntry;
  /** The other deployers' entries that keep the field too. */
  readonly otherHolders: readonly ManagedFieldsEntry[];
  /**
   * What the next apply does to the field. `adopted`: the deployer takes over the owner's managedFields entry, so its
   * apply deletes the field. `migrated`: the same, but in kubectl's second request. `mayBeAdopted`: the same, but
   * only if the tool finds something to update, so the predicted object keeps the field. `dropped`: the apply deletes
   * what the file no longer has, and the other manager's part goes with it. `findLeftovers` lists no such field.
   */
  readonly outcome: "stays" | "adopted" | "migrated" | "mayBeAdopted" | "dropped";
}

/** All leftovers, by entry. Empty if the live object or the applier is not known. */
export const findLeftovers: (snapshot: Snapshot) => readonly Leftover[] = memoize((snapshot) => {
  const { applier, live } = snapshot;
  if (!applier.decided || applier.with === "replace" || live.state !== "live" || live.stale !== undefined) return [];
  const holders = new Map<ManagedFieldsEntry, Leftover["role"]>();
  for (const entry of live.live.managedFields) {
    const role = classifyHolder(snapshot, applier, entry);
    if (role !== undefined) holders.set(entry, role);
  }
  if (holders.size === 0) return [];
  const context: LeftoverContext = {
    snapshot,
    live: live.live,
    manifest: mergeStringDataIntoData(withIgnoredFieldsFromLive(snapshot)),
    holders,
    coOwners: live.live.managedFields.filter((entry) => !holders.has(entry) && !isCurrentEntry(applier, entry)),
  };
  const leftoversByPath = new Map<string, Leftover>();
  // Visit deployers before edits by hand, so that a shared field is attributed to the deployer: retiring a deployer
  // removes many leftovers at once.
  for (const [owner, role] of [...holders].sort(([, a], [, b]) => Number(a === "hand") - Number(b === "hand")))
    for (const row of listOmittedRows(snapshot)) {
      const leftover = row.holders.includes(owner) ? toLeftover(context, row, owner, role) : undefined;
      if (leftover !== undefined && !leftoversByPath.has(printPath(leftover.path)))
        leftoversByPath.set(printPath(leftover.path), leftover);
    }
  const leftovers = [...leftoversByPath.values()];
  if (leftovers.every(({ role }) => role === "hand") || isWholeObjectKnown(snapshot)) return leftovers;
  // A deployer's leftover may be in another file, unless the applier's entry shows that it sends no such field.
  const hasEntryOfAllFiles =
    getManifestCompleteness(snapshot) === "unknown" &&
    snapshot.kind.schemaSource !== "deduced" &&
    isDecisiveCopy(snapshot);
  const sentFields = hasEntryOfAllFiles ? findAppliersManagedFieldsEntry(snapshot)?.fields : undefined;
  return leftovers.filter(
    ({ role, path }) =>
      role === "hand" || (sentFields !== undefined && !hasAtOrBelow(renameStringDataToData(sentFields), path)),
  );
});

/** The value to copy into a file to keep a leftover: the live value, without the injected certificates inside it. */
export function getValueToKeep(snapshot: Snapshot, { path, live }: Leftover): Value {
  const { type } = snapshot.kind;
  const liveObject = getUpToDateLiveObject(snapshot.live) ?? null;
  return valueAtPath(withoutFields(liveObject, listInjectedCertificates(snapshot, path), type), path, type) ?? live;
}

/** The leftovers of earlier applies, by this deployer or another. A field that the user has left to one is none. */
export function findDeployerLeftovers(snapshot: Snapshot): readonly Leftover[] {
  return findLeftovers(snapshot).filter(
    ({ role, outcome, path }) =>
      role !== "hand" && !(role === "deployer" && outcome === "stays" && isLeftToItsManager(snapshot, path)),
  );
}

/** Whether the manifest is known to be all that the applier sends, with a schema that tells its list items apart. */
export function isWholeObjectKnown(snapshot: Snapshot): boolean {
  return snapshot.kind.schemaSource !== "deduced" && isDecisiveCopy(snapshot) && !isPartialManifest(snapshot);
}

interface LeftoverContext {
  readonly snapshot: Snapshot;
  readonly live: LiveObject;
  readonly manifest: Value;
  /** The entries whose fields can be leftovers. */
  readonly holders: ReadonlyMap<ManagedFieldsEntry, Leftover["role"]>;
  /** The entries, other than the applier's, whose fields are never leftovers, such as those of controllers. */
  readonly coOwners: readonly ManagedFieldsEntry[];
}

/** The role of an entry whose fields can be leftovers; undefined for any other entry. */
function classifyHolder(
  snapshot: Snapshot,
  applier: DecidedApplier,
  entry: ManagedFieldsEntry,
): Leftover["role"] | undefined {
  // A write to a subresource leaves no leftover: if the manifest omits replicas, scaling is intended.
  if (entry.subresource !== "") return undefined;
  // The applier's current entry can hold leftovers only with Helm 3. Helm 3 removes only the fields that its last
  // deployed revision had, and its entry may own more, as after a failed upgrade.
  if (isCurrentEntry(applier, entry))
    return applier.with === "helm3" && getReleasedManifest(snapshot) !== undefined ? "own" : undefined;
  const role = getManagerRole(snapshot, entry);
  if (role === "own" || role === "hand") return role;
  const isTakenOver = getEntryOutcome(snapshot, entry) !== "stays";
  return isTakenOver || hasDeployedManifest(snapshot, entry) ? "deployer" : undefined;
}

/** Whether the applier's next write goes into this entry. */
export function isCurrentEntry({ manager, with: method }: DecidedApplier, entry: ManagedFieldsEntry): boolean {
  if (method === "server-side") return isApplyEntryOf(manager, entry);
  return entry.manager === manager && entry.operation === "Update" && entry.subresource === "";
}

/** The entry that the applier's next write goes into. Memoized, because each other entry is compared with it. */
export const findCurrentEntry: (snapshot: Snapshot) => ManagedFieldsEntry | undefined = memoize(({ applier, live }) =>
  applier.decided && live.state === "live"
    ? live.live.managedFields.find((entry) => isCurrentEntry(applier, entry))
    : undefined,
);

/** Whether an entry was written after the applier's own last write. False if either time is unknown. */
export function isNewerThanLastApply(snapshot: Snapshot, { time }: ManagedFieldsEntry): boolean {
  const lastOwnWrite = findCurrentEntry(snapshot)?.time;
  return lastOwnWrite !== undefined && time !== undefined && time > lastOwnWrite;
}

/** What the next apply does to the fields that only this entry holds and the manifest lacks. */
export function getEntryOutcome(snapshot: Snapshot, entry: ManagedFieldsEntry): Leftover["outcome"] {
  const { applier } = snapshot;
  if (!applier.decided || applier.with !== "server-side") return "stays";
  if (isEntryAdoptedByApplier(snapshot, entry)) return "adopted";
  const tool = getForceConflictsOption(applier.manager)?.tool;
  if (tool === "kubectl") return ownsLastAppliedAnnotation(entry) && !snapshot.skippedMigration ? "migrated" : "stays";
  // Counterpart in Go: `fixCSAFieldManagers` of Pulumi's provider, which runs before each update.
  const entryTool = getManagerTool(entry.manager);
  const isTakenByPulumi = entryTool === "kubectl" || (entry.operation === "Update" && entryTool === "pulumi");
  return tool === "pulumi" && isTakenByPulumi ? "mayBeAdopted" : "stays";
}

/** Whether a field that the predicted object keeps is deleted after all if the tool takes over its holders' entries. */
export function mayGoWithAdoptedEntry(snapshot: Snapshot, { written, holders }: DiffRow): boolean {
  const mayBeAdopted = (holder: ManagedFieldsEntry): boolean => getEntryOutcome(snapshot, holder) === "mayBeAdopted";
  return written === undefined && holders.length > 0 && holders.every(mayBeAdopted);
}

function toLeftover(
  context: LeftoverContext,
  row: DiffRow,
  owner: ManagedFieldsEntry,
  role: Leftover["role"],
): Leftover | undefined {
  const { snapshot, live, holders, coOwners } = context;
  const { type } = snapshot.kind;
  const leaf = row.path;
  if (!isMissingFromManifest(context, leaf)) return undefined;
  if (coOwners.some(({ fields }) => has(fields, leaf)) || !wasChosenByOwner(context, row, owner, role))
    return undefined;
  const path = findOmittedAncestor(context, leaf, owner);
  const value = valueAtPath(live.object, path, type);
  if (value === undefined || value === null || endsInMergeKey(path)) return undefined;
  const outcome = getEntryOutcome(snapshot, owner);
  const isInjection = isCertificateInjection(snapshot.object.kind, owner, leaf, row.theirs);
  if (role === "hand" && outcome === "stays" && isInjection) return undefined;
  const objectAfter = predictObjectAfterApply(snapshot);
  const isInResult =
    objectAfter === undefined || valueAtPath(mergeStringDataIntoData(objectAfter), path, type) !== undefined;
  // A field that the apply deletes without adopting another entry is reported by the rule `removes-field` instead.
  if (outcome !== "adopted" && outcome !== "migrated" && !isInResult) return undefined;
  if (outcome === "migrated" && objectAfter !== undefined && !row.isChanged) return undefined;
  // If another entry that is not adopted also owns the field, the field stays, and is reported as that entry's leftover
  // instead.
  const keepers = [...holders.keys()].filter(
    (other) => other !== owner && has(other.fields, leaf) && getEntryOutcome(snapshot, other) === "stays",
  );
  if (outcome !== "stays" && keepers.length > 0) return undefined;
  return {
    path,
    live: value,
    role,
    owner,
    otherHolders: keepers.filter((other) => holders.get(other) !== "hand"),
    outcome,
  };
}

function isMissingFromManifest({ snapshot, manifest }: LeftoverContext, leaf: FieldPath): boolean {
  const existingPath = findExistingPathPrefix(manifest, leaf, snapshot.kind.type);
  if (existingPath.length === leaf.length) return false;
  // If the nearest existing ancestor is a scalar, such as a placeholder, it is unknown what will be sent below it. The
  // leaf then does not count as missing.
  const parent = valueAtPath(manifest, existingPath, snapshot.kind.type);
  return parent === null || isCollection(parent);
}

/**
 * Whether the manager meant to set the field. An Update entry also owns what the server filled in during that write.
 */
function wasChosenByOwner(
  context: LeftoverContext,
  { path: leaf, isChanged, theirs = null }: DiffRow,
  owner: ManagedFieldsEntry,
  role: Leftover["role"],
): boolean {
  const { snapshot, live } = context;
  const { applier, kind, policy } = snapshot;
  if (wasSentEmpty(snapshot, leaf)) return false;
  const isAddedByTool =
    role === "hand"
      ? isDeployerMetadata(leaf)
      : isMetadataAddedByManager(owner.manager, leaf) ||
        (applier.decided && isMetadataAddedByManager(applier.manager, leaf, policy));
  // No file is expected to have bookkeeping, so it matters only where the apply deletes what somebody set by hand.
  if ((isAddedByTool || isBookkeepingField(leaf)) && !(role === "hand" && isChanged)) return false;
  if (
    role !== "hand" &&
    ownsLastAppliedAnnotation(owner) &&
    valueAtPath(readLastAppliedObject(live), leaf, kind.type) === undefined
  )
    return false;
  const alias = findDeprecatedAlias(snapshot, leaf);
  // The server fills in `serviceAccountName` and its deprecated alias from each other, so an apply deletes the field
  // only if the adopted entry owns both.
  if (alias !== undefined)
    return (
      isMissingFromManifest(context, alias) &&
      (has(owner.fields, alias) || getEntryOutcome(snapshot, owner) === "stays")
    );
  const mayOwnDefaults = role !== "hand" && owner.operation === "Update" && !ownsLastAppliedAnnotation(owner);
  if (mayOwnDefaults && mayBeEarlierDefault(snapshot, leaf, theirs) && !wasInFiles(snapshot, leaf, theirs))
    return false;
  const comparison = compareLiveValueWithDefault(snapshot, leaf);
  // A list, item or struct that the server does not fill in was added, whatever the defaults of its own fields are.
  const addedPath = leaf.slice(0, findExistingPathPrefix(context.manifest, leaf, kind.type).length + 1);
  if (comparison === "unknown" && role === "hand" && compareLiveValueWithDefault(snapshot, addedPath) === "other")
    return true;
  return (
    comparison === "other" ||
    (comparison === "unknown" && (owner.operation === "Apply" || kind.schemaSource === "deduced"))
  );
}

/**
 * Maps a pod's `serviceAccountName` to its deprecated alias `serviceAccount`. The server fills in each of the two from
 * the other, so both look like defaults, and they can only be removed together. The mapping is reversed if managers own
 * only `serviceAccount`.
 */
export function findDeprecatedAlias(snapshot: Snapshot, path: FieldPath): FieldPath | undefined {
  const element = path.at(-1);
  if (element?.kind !== "field" || !["serviceAccountName", "serviceAccount"].includes(element.name)) return undefined;
  const currentPath = [...path.slice(0, -1), field("serviceAccountName")];
  const fieldDefault = findDefaultOfLiveField(snapshot, currentPath);
  if (typeof fieldDefault === "string" || fieldDefault.from === undefined) return undefined;
  const deprecatedPath = [...path.slice(0, -1), field(fieldDefault.from)];
  const entries = snapshot.live.state === "live" ? snapshot.live.live.managedFields : [];
  const isOwned = (candidate: FieldPath): boolean => entries.some(({ fields }) => has(fields, candidate));
  const isOnlyDeprecatedSent = isOwned(deprecatedPath) && !isOwned(currentPath);
  if (element.name === fieldDefault.from) return isOnlyDeprecatedSent ? currentPath : undefined;
  return isOnlyDeprecatedSent ? undefined : deprecatedPath;
}

/**
 * Finds the path at which to report a leftover leaf: its outermost enclosing list item or map that the manifest omits
 * and that belongs to `owner` as a whole. Returns the leaf itself if there is none.
 */
function findOmittedAncestor(
  { snapshot, live, manifest, coOwners }: LeftoverContext,
  leaf: FieldPath,
  owner: ManagedFieldsEntry,
): FieldPath {
  const { applier, kind } = snapshot;
  const others = live.managedFields.filter(
    (entry) => entry !== owner && !(applier.decided && isCurrentEntry(applier, entry)),
  );
  for (
    let length = Math.max(2, findExistingPathPrefix(manifest, leaf, kind.type).length + 1);
    length < leaf.length;
    length++
  ) {
    const path = leaf.slice(0, length);
    const element = leaf[length - 1];
    // Report list items, labels and annotations one by one, which is more informative than naming their container.
    if (
      isList(valueAtPath(live.object, path, kind.type)) ||
      (element?.kind === "field" && metadataKeys.includes(element.name))
    )
      continue;
    const ownsItem =
      element?.kind === "key" && has(owner.fields, path) && !coOwners.some(({ fields }) => has(fields, path));
    if (ownsItem || !others.some(({ fields }) => hasAtOrBelow(fields, path))) return path;
  }
  return leaf;
}

const metadataKeys: readonly string[] = ["metadata", "labels", "annotations"];
