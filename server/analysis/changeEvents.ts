/** Notifies listeners of files whose results changed since they were last delivered. */

import type { Graph } from "../common/graph.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { Analysis } from "./analysis.ts";

export interface ChangeEvents {
  listen(listener: (uris: readonly string[]) => void): () => void;
  /** Records that the file's current results were delivered. */
  markDelivered(file: OpenFile): void;
  /** Call on edit. No event is needed, since the editor requests fresh results itself. */
  edited(file: OpenFile): void;
  /** Tells the editor to query a file again although its findings are the same, as after a dry run. */
  notify(uri: string): void;
  /** Like `notify`, but after a delay. Does nothing if one is already scheduled for the file. */
  notifyLater(uri: string, ms: number): void;
  dispose(): void;
}

export interface ChangeEventsOptions {
  readonly analysis: Pick<Analysis, "bringUpToDate" | "dependencies">;
  readonly files: () => readonly OpenFile[];
  /** Resolves when disk reads have finished or timed out. */
  readonly ready: () => Promise<void>;
}

/** Changes within this window are batched into one event. */
const batchMs = 15;

export function createChangeEvents(graph: Graph, { analysis, files, ready }: ChangeEventsOptions): ChangeEvents {
  const listeners = new Set<(uris: readonly string[]) => void>();
  /** The dependencies of each file's last delivered results. Files that were never queried need no event. */
  const delivered = new WeakMap<OpenFile, unknown>();
  const changedUris = new Set<string>();
  const delayedTimers = new Map<string, ReturnType<typeof setTimeout>>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let [isEmitting, isOutdated, isDisposed] = [false, false, false];

  async function emitChanges(): Promise<void> {
    isEmitting = true;
    do {
      isOutdated = false;
      await ready();
      for (const file of files()) {
        await analysis.bringUpToDate(file);
        if (!delivered.has(file)) continue;
        const dependencies = analysis.dependencies(file);
        if (delivered.get(file) !== dependencies) changedUris.add(file.uri);
        delivered.set(file, dependencies);
      }
      const uris = [...changedUris];
      changedUris.clear();
      if (uris.length > 0) for (const listener of listeners) listener(uris);
    } while (isOutdated && !isDisposed);
    isEmitting = false;
  }

  function schedule(): void {
    isOutdated = true;
    if (listeners.size === 0 || isEmitting || isDisposed) return;
    timer ??= setTimeout(() => {
      timer = undefined;
      void emitChanges();
    }, batchMs);
  }
  const stop = graph.onChange(schedule);

  function notify(uri: string): void {
    changedUris.add(uri);
    schedule();
  }

  return {
    notify,
    listen(listener) {
      listeners.add(listener);
      schedule();
      return () => listeners.delete(listener);
    },
    markDelivered(file) {
      const dependencies = analysis.dependencies(file);
      // Results delivered earlier for this file are now outdated.
      if (delivered.has(file) && delivered.get(file) !== dependencies) notify(file.uri);
      delivered.set(file, dependencies);
    },
    edited: (file) => void delivered.delete(file),
    notifyLater(uri, ms) {
      if (delayedTimers.has(uri)) return;
      const waiting = setTimeout(() => {
        delayedTimers.delete(uri);
        notify(uri);
      }, ms);
      delayedTimers.set(uri, waiting);
    },
    dispose() {
      isDisposed = true;
      stop();
      for (const waiting of [timer, ...delayedTimers.values()]) clearTimeout(waiting);
      listeners.clear();
    },
  };
}
