/**
 * Reads the objects of background tabs again, since the Problems panel still lists their findings.
 *
 * Invariant: this costs at most one batch in each half minute, and nothing while the window lacks the focus.
 */

import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import { type ClusterObjectKey, getClusterObjectId } from "../openFiles/targets.ts";

export interface BackgroundReads {
  setFocused(isFocused: boolean): void;
  dispose(): void;
}

const batchSize = 30;
const batchIntervalMs = 30_000;
/** Below the interval, so that an object of the last batch is due again although its answer came late. */
const maxAgeMs = 20_000;

/** `listObjects` lists the objects that are worth another read. */
export function startBackgroundReads(
  { live, namespaces }: SnapshotDependencies,
  listObjects: () => readonly ClusterObjectKey[],
): BackgroundReads {
  let isFocused = true;
  let timer: ReturnType<typeof setTimeout> | undefined = setTimeout(readBatch, batchIntervalMs);
  /** The objects by their id, those that have waited longest first. */
  const queue = new Map<string, ClusterObjectKey>();

  function takeBatch(): readonly ClusterObjectKey[] {
    const objects = new Map<string, ClusterObjectKey>(
      listObjects().map((object) => [getClusterObjectId(object.target, object.key), object]),
    );
    for (const id of queue.keys()) if (!objects.has(id)) queue.delete(id);
    for (const [id, object] of objects) queue.set(id, object);
    const batch = [...queue].filter(([, { target, key }]) => live.needsRead(target, key, maxAgeMs)).slice(0, batchSize);
    for (const [id] of batch) queue.delete(id);
    return batch.map(([, object]) => object);
  }

  function readBatch(): void {
    timer = undefined;
    if (!isFocused) return;
    timer = setTimeout(readBatch, batchIntervalMs);
    const batch = takeBatch();
    for (const { target, key } of batch) void live.fetch(target, key);
    void namespaces.fetch(batch, maxAgeMs);
  }

  return {
    setFocused(isNowFocused) {
      isFocused = isNowFocused;
      if (timer === undefined) readBatch();
    },
    dispose() {
      isFocused = false;
      clearTimeout(timer);
    },
  };
}
