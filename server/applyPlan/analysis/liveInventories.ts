/** Reads the inventories of deleted deployer objects from the cluster, for `followCascade`. */

import { stringAt } from "../../../shared/fieldpath/value.ts";
import { isFailedRead } from "../../../shared/manifest/gapCause.ts";
import { mayBeDeleted, toOutline } from "../../../shared/ownership/model/deletion.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../shared/util/text.ts";
import {
  findCascadingDeletion,
  indexObjectKeys,
  isGenerator,
  type NotCheckedReason,
} from "../../desiredState/deployers/public.ts";
import type { ClusterTarget, ObjectKey } from "../../io/cluster/ports.ts";
import { getGapCauseOfRead } from "../liveState/liveAnswers.ts";
import type { SessionSources } from "../liveState/sources.ts";
import { followCascade, type InventoryEntry, type OwnerInventory } from "./cascade.ts";
import { listTrackedClaims } from "./dataEvidence.ts";
import type { RemovedObject } from "./removalFindings.ts";
import { listManagedObjects } from "./uninstalledReleases.ts";
import { describeUnreadRemovals, doubtUnreadRemoval, type UnreadRemoval } from "./unreadRemovals.ts";

export interface CascadedRemovals {
  /** The objects that go by cascade, or may. Each has the source location of the removal that causes it. */
  readonly objects: readonly RemovedObject[];
  /**
   * The keys of the objects that the caller must read from the cluster. Their live state may reveal more cascaded
   * objects.
   */
  readonly keysToRead: readonly ObjectKey[];
  readonly gaps: readonly NotCheckedReason[];
}

type LiveEntry = InventoryEntry & Pick<RemovedObject, "file" | "range" | "successor" | "source">;

/** Limits on following a cascade, since every object in it is read from the cluster. */
const maxObjects = 5_000;
const maxRounds = 10;

/**
 * Finds the objects that `removals` delete by cascade. `renderedKeys` are the unit's current objects. The deployer
 * adopts those objects before it prunes, which can keep them out of the cascade.
 */
export function findCascadedRemovals(
  sources: SessionSources,
  target: ClusterTarget,
  removals: readonly RemovedObject[],
  renderedKeys: readonly ObjectKey[],
): CascadedRemovals {
  const deletions = removals.filter(mayBeDeleted);
  const adoptedKeys = indexObjectKeys(deletions.length === 0 ? [] : renderedKeys);
  const keysToRead: ObjectKey[] = [];
  const incompleteOwners = new Set<string>();
  const unreadRemovals: UnreadRemoval[] = [];
  const unlistedGenerators: { name: string; managedCount: number }[] = [];
  const claimGaps: NotCheckedReason[] = [];

  /** Undefined if the object is gone, or if the answer is still to come or has a gap of its own. */
  function readEntry(key: ObjectKey, { key: owner, file, range }: RemovedObject): LiveEntry | undefined {
    const entry = { key, file, ...(range && { range }), successor: undefined };
    if (keysToRead.length >= maxObjects) {
      const doubt = doubtUnreadRemoval({ key, answer: { state: "off", message: "there are too many" } });
      return { ...entry, live: toOutline(key), doubt };
    }
    keysToRead.push(key);
    const answer = sources.live.answer(target, key);
    if (answer.state === "absent" || answer.state === "noSuchKind") return undefined;
    if (isFailedRead(getGapCauseOfRead(answer))) {
      unreadRemovals.push({ key, answer });
      return undefined;
    }
    const live = getUpToDateLiveObject(answer);
    if (live !== undefined && "source" in answer) {
      const isTerminating = stringAt(live, "metadata", "deletionTimestamp") !== undefined;
      // A release's manifest does not say which of its objects have no namespace.
      const namespace = stringAt(live, "metadata", "namespace") && key.namespace;
      return isTerminating ? undefined : { ...entry, key: { ...key, namespace }, live, source: answer.source };
    }
    incompleteOwners.add(formatObjectKey(owner));
    if (answer.state === "pending") return undefined;
    return { ...entry, live: toOutline(key), doubt: doubtUnreadRemoval({ key, answer }) };
  }

  function readInventories(
    owner: RemovedObject,
    hasRow: (key: ObjectKey) => boolean,
  ): readonly OwnerInventory<LiveEntry>[] {
    const cascade = findCascadingDeletion(owner.live);
    if (cascade === undefined) return [];
    const { keys } = listManagedObjects(sources, target, owner);
    if (keys === undefined) {
      incompleteOwners.add(formatObjectKey(owner.key));
      if (isGenerator(owner.live))
        unlistedGenerators.push({ name: owner.key.name, managedCount: cascade.managedCount ?? 0 });
    }
    const members = keys === undefined ? listTrackedClaims(sources, target, owner) : { keys, gap: undefined };
    if (members.gap !== undefined) claimGaps.push(members.gap);
    const entries = members.keys
      .filter((key) => !hasRow(key) && (cascade.ignoresTracking || !adoptedKeys.has(key)))
      .flatMap((key) => readEntry(key, owner) ?? []);
    return [{ owner: owner.key, cascade, entries }];
  }

  const objects = followCascade(deletions, readInventories);
  for (const { outcome, owner } of objects)
    if (outcome.kind === "unknown") incompleteOwners.add(formatObjectKey(owner));
  const gap: NotCheckedReason = {
    cause: "unknown-input",
    reason: `not all objects that go with ${formatList([...incompleteOwners])} are known`,
    nextStep: "Look for volumes and other data among them before you apply",
    ...(unlistedGenerators.length === incompleteOwners.size && { unlistedGenerators }),
  };
  const readGaps = [...describeUnreadRemovals(unreadRemovals, "deployed by a deleted object"), ...claimGaps];
  return { objects, keysToRead, gaps: incompleteOwners.size === 0 ? readGaps : [...readGaps, gap] };
}

/** Alternates between listing objects and reading the new ones, until no more appear or `maxRounds` is reached. */
export async function readUntilNoNewObjects<T>(
  listObjects: () => readonly T[],
  readObjects: (objects: readonly T[]) => Promise<unknown>,
): Promise<void> {
  const readIds = new Set<string>();
  for (let round = 0; round < maxRounds; round++) {
    const unreadObjects = listObjects().filter((object) => !readIds.has(JSON.stringify(object)));
    if (unreadObjects.length === 0) return;
    for (const object of unreadObjects) readIds.add(JSON.stringify(object));
    await readObjects(unreadObjects);
  }
}
