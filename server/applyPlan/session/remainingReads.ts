/**
 * Reads the objects of a long file that come after its eagerly read ones, one batch at a time.
 *
 * Invariant: after the first pass, a file costs about one batch per interval, however long it is.
 */

import type { LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import type { OpenFile } from "../openFiles/openFile.ts";

interface RemainingReadOptions {
  /** Is asked before each batch. */
  isWanted(file: OpenFile): boolean;
  /** Each batch after the first lets all objects get older by this much before they are read again. */
  readonly batchIntervalMs: number;
}

/**
 * Resolves to whether an object was read for the first time. While another call reads the file, a call does nothing,
 * unless it wants fresh answers, as after a save.
 */
type RemainingReader = (file: OpenFile, keys: readonly ObjectKey[], maxAgeMs: number) => Promise<boolean>;

export function createRemainingReads(
  { live, namespaces, objectsPerFile: batchSize }: SnapshotDependencies,
  { isWanted, batchIntervalMs }: RemainingReadOptions,
): RemainingReader {
  const runningReads = new WeakMap<OpenFile, Promise<boolean>>();

  async function readBatches(file: OpenFile, keys: readonly ObjectKey[], maxAgeMs: number): Promise<boolean> {
    const { target } = file;
    const ageMs = maxAgeMs + (Math.ceil(keys.length / batchSize) - 1) * batchIntervalMs;
    const dueKeys = keys.filter((key) => live.needsRead(target, key, ageMs));
    let hasNewObjects = false;
    for (let start = 0; start < dueKeys.length && isWanted(file) && file.target === target; start += batchSize) {
      const batch = dueKeys.slice(start, start + batchSize);
      hasNewObjects ||= batch.some((key) => live.answer(target, key).state === "pending");
      await Promise.all(batch.map((key) => live.fetch(target, key)));
      if (batch.every((key) => isClusterUnavailable(live.answer(target, key)))) return false;
      await namespaces.fetch(
        batch.map((key) => ({ target, key })),
        ageMs,
      );
    }
    return hasNewObjects;
  }

  return async (file, keys, maxAgeMs) => {
    while (maxAgeMs === 0 && runningReads.has(file)) await runningReads.get(file);
    if (runningReads.has(file)) return false;
    const read = readBatches(file, keys, maxAgeMs).finally(() => runningReads.delete(file));
    runningReads.set(file, read);
    return read;
  };
}

/** Whether the answer shows that any other object would fail to be read too. */
export function isClusterUnavailable(answer: LiveLookupResult): boolean {
  const state = answer.state === "live" ? answer.stale?.state : answer.state;
  return state === "unreachable" || state === "slow" || state === "signedOut" || state === "off";
}
