/**
 * Finds cascading deletions: deleting a deployer's object can delete everything that it deployed, including further
 * deployer objects.
 */

import { stringAt, type Value } from "../../../shared/fieldpath/value.ts";
import { isFailedRead } from "../../../shared/manifest/gapCause.ts";
import {
  type DeletionDoubt,
  mayBeDeleted,
  toDeletionRow,
  toOutline,
} from "../../../shared/ownership/model/deletion.ts";
import { getUpToDateLiveObject } from "../../../shared/ownership/model/snapshot.ts";
import { formatObjectKey } from "../../../shared/ownership/wording/words.ts";
import { formatList } from "../../../shared/util/text.ts";
import {
  findCascadingDeletion,
  getObjectId,
  hasCascadingDeletion,
  indexObjectKeys,
  isGenerator,
  type NotCheckedReason,
} from "../../desiredState/deployers/public.ts";
import type { ClusterTarget, ObjectKey } from "../../io/cluster/ports.ts";
import { getGapCauseOfRead } from "../liveState/liveAnswers.ts";
import type { SessionSources } from "../liveState/sources.ts";
import { listTrackedClaims } from "./dataEvidence.ts";
import type { RemovedObject } from "./removalFindings.ts";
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

/** Limits on following a cascade, since every object in it is read from the cluster. */
const maxObjects = 5_000;
const maxRounds = 10;

const undecidedCascade: DeletionDoubt = {
  gap: { cause: "unknown-input", reason: "its live object does not show whether it goes with what deployed it" },
  condition: "Its live object does not show whether it stays",
  isSignOfChange: true,
};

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
  const directCount = deletions.length;
  const seenIds = new Set(deletions.map(({ key }) => getObjectId(key)));
  const adoptedKeys = indexObjectKeys(directCount === 0 ? [] : renderedKeys);
  const keysToRead: ObjectKey[] = [];
  const incompleteOwners = new Set<string>();
  const unreadRemovals: UnreadRemoval[] = [];
  const unknown: RemovedObject[] = [];
  const unlistedGenerators: { name: string; managedCount: number }[] = [];
  const claimGaps: NotCheckedReason[] = [];
  for (const deletion of deletions) {
    const { key: ownerKey, live: owner, file, range, outcome } = deletion;
    const cascade = findCascadingDeletion(owner);
    if (cascade === undefined) continue;
    const ownerName = formatObjectKey(ownerKey);
    if (cascade.managedObjectKeys === undefined) incompleteOwners.add(ownerName);
    if (cascade.managedObjectKeys === undefined && isGenerator(owner))
      unlistedGenerators.push({ name: ownerKey.name, managedCount: cascade.managedCount ?? 0 });
    const claims = listTrackedClaims(sources, target, deletion);
    if (claims.gap !== undefined) claimGaps.push(claims.gap);
    for (const key of cascade.managedObjectKeys ?? claims.keys) {
      if (seenIds.has(getObjectId(key)) || (!cascade.ignoresTracking && adoptedKeys.has(key))) continue;
      const answer = keysToRead.length < maxObjects ? sources.live.answer(target, key) : undefined;
      if (answer !== undefined) keysToRead.push(key);
      const object = answer && getUpToDateLiveObject(answer);
      if (answer?.state === "absent" || answer?.state === "noSuchKind") continue;
      const toRemoval = (live: Value, doubt?: DeletionDoubt): RemovedObject => {
        const origin = { unit: ownerName, cause: `it goes with ${ownerName}`, notPrunedReason: undefined };
        const row = toDeletionRow({ ...cascade.policy, ...origin, live, cascades: hasCascadingDeletion(live) }, doubt);
        // What goes with an object in doubt is in the same doubt.
        const isInherited = outcome.kind === "deleted" ? !outcome.isCertain && doubt === undefined : true;
        return {
          ...row,
          ...(isInherited && { outcome }),
          key,
          owner: ownerKey,
          successor: undefined,
          file,
          ...(range && { range }),
        };
      };
      if (answer !== undefined && isFailedRead(getGapCauseOfRead(answer))) {
        unreadRemovals.push({ key, answer });
        continue;
      }
      if (object === undefined || answer === undefined || !("source" in answer)) {
        incompleteOwners.add(ownerName);
        const doubt = doubtUnreadRemoval({ key, answer: answer ?? { state: "off", message: "there are too many" } });
        if (answer?.state !== "pending") unknown.push(toRemoval(toOutline(key), doubt));
        continue;
      }
      if (stringAt(object, "metadata", "deletionTimestamp") !== undefined) continue;
      const isDeleted = cascade.deletesObject(object);
      if (isDeleted === undefined) {
        incompleteOwners.add(ownerName);
        unknown.push({ ...toRemoval(object, undecidedCascade), source: answer.source });
      }
      if (!isDeleted) continue;
      seenIds.add(getObjectId(key));
      deletions.push({ ...toRemoval(object), source: answer.source });
    }
  }
  const gap: NotCheckedReason = {
    cause: "unknown-input",
    reason: `not all objects that go with ${formatList([...incompleteOwners])} are known`,
    nextStep: "Look for volumes and other data among them before you apply",
    ...(unlistedGenerators.length === incompleteOwners.size && { unlistedGenerators }),
  };
  const readGaps = [...describeUnreadRemovals(unreadRemovals, "deployed by a deleted object"), ...claimGaps];
  return {
    objects: [...deletions.slice(directCount), ...unknown],
    keysToRead,
    gaps: incompleteOwners.size === 0 ? readGaps : [...readGaps, gap],
  };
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
