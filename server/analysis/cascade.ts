/** Follows deletions further: a deployer's object may take along all that it deployed, including other such objects. */
import { stringAt } from "../../shared/fieldpath/value.ts";
import { getCurrentObject } from "../../shared/ownership/snapshot.ts";
import { formatList, formatObjectKey } from "../../shared/ownership/words.ts";
import type { ClusterTarget, ObjectKey } from "../cluster/ports.ts";
import type { NotChecked } from "../deployers/applyUnit.ts";
import { getGroupKind, indexKeys } from "../deployers/inventory.ts";
import { findCascade, hasCascade } from "../deployers/registry.ts";
import type { LiveStore } from "../live/liveStore.ts";
import type { Removal } from "./removalFindings.ts";

export interface CascadedRemovals {
  /** Each is located at the removal that causes it. */
  readonly objects: readonly Removal[];
  /** The objects that the caller has to read. Their answers may add more. */
  readonly keys: readonly ObjectKey[];
  readonly gap: NotChecked | undefined;
}

/** Each object is read from the cluster. */
const [maxObjects, maxRounds] = [5_000, 10];

/** `rendered`: the objects of the unit, which it takes over before it prunes. */
export function followCascades(
  live: Pick<LiveStore, "answer">,
  target: ClusterTarget,
  removals: readonly Removal[],
  rendered: readonly ObjectKey[],
): CascadedRemovals {
  const deleted = removals.filter(({ keptBecause }) => keptBecause === undefined);
  const directCount = deleted.length;
  const seen = new Set(deleted.map(({ key }) => identify(key)));
  const takenOver = indexKeys(directCount === 0 ? [] : rendered);
  const keys: ObjectKey[] = [];
  const incomplete = new Set<string>();
  for (const { key: ownerKey, live: owner, file, range } of deleted) {
    const cascade = findCascade(owner);
    if (cascade === undefined) continue;
    const name = formatObjectKey(ownerKey);
    if (cascade.keys === undefined) incomplete.add(name);
    for (const key of cascade.keys ?? []) {
      if (seen.has(identify(key)) || (!cascade.ignoresTracking && takenOver.has(key))) continue;
      const answer = keys.length < maxObjects ? live.answer(target, key) : undefined;
      if (answer !== undefined) keys.push(key);
      const object = answer && getCurrentObject(answer);
      if (object === undefined && answer?.state !== "absent" && answer?.state !== "noSuchKind") incomplete.add(name);
      if (object === undefined || answer === undefined || !("source" in answer)) continue;
      if (stringAt(object, "metadata", "deletionTimestamp") !== undefined || !cascade.deletes(object)) continue;
      seen.add(identify(key));
      deleted.push({
        ...cascade.policy,
        unit: name,
        keptBecause: undefined,
        cause: `it goes with ${name}`,
        cascades: hasCascade(object),
        ...{ key, live: object, source: answer.source, successor: undefined, file, ...(range && { range }) },
      });
    }
  }
  const gap = {
    reason: `not all objects that go with ${formatList([...incomplete])} are known`,
    nextStep: "Look for volumes and other data among them before you apply",
  };
  return { objects: deleted.slice(directCount), keys, gap: incomplete.size === 0 ? undefined : gap };
}

/** Reads objects until their answers name no further ones. */
export async function readInRounds<T>(list: () => readonly T[], read: (objects: readonly T[]) => Promise<unknown>): Promise<void> {
  const done = new Set<string>();
  for (let round = 0; round < maxRounds; round++) {
    const added = list().filter((one) => !done.has(JSON.stringify(one)));
    if (added.length === 0) return;
    for (const one of added) done.add(JSON.stringify(one));
    await read(added);
  }
}

function identify(key: ObjectKey): string {
  return [getGroupKind(key), key.namespace, key.name].join("\n");
}
