/** Notifies listeners of files whose results changed since they were last delivered. */

import type { Log } from "../../io/cluster/ports.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";
import type { SessionSources } from "../liveState/sources.ts";
import type { OpenFile } from "../openFiles/openFile.ts";
import type { FileAnalyzer } from "./analysis.ts";

export interface ChangeEvents {
  listen(listener: (uris: readonly string[]) => void): () => void;
  /** Records that the file's current results were delivered. */
  markDelivered(file: OpenFile): void;
  /** Call on edit. No event is needed, since the editor requests fresh results itself. */
  onFileEdited(file: OpenFile): void;
  /** Tells the editor to query a file again although its findings are the same, as after a dry run. */
  notify(uri: string): void;
  /** Like `notify`, but after a delay. Does nothing if one is already scheduled for the file. */
  notifyLater(uri: string, delayMs: number): void;
  dispose(): void;
}

/** Changes within this window are batched into one event. */
const batchMs = 15;

export function createChangeEvents(
  sources: SessionSources,
  analysis: FileAnalyzer,
  waitForDiskReads: () => Promise<void>,
  log: Log | undefined,
): ChangeEvents {
  const listeners = new Set<(uris: readonly string[]) => void>();
  /** The dependencies of each file's last delivered results. Files that were never queried need no event. */
  const deliveredDependencies = new WeakMap<OpenFile, unknown>();
  const changedUris = new Set<string>();
  const delayTimersByUri = new Map<string, ReturnType<typeof setTimeout>>();
  let batchTimer: ReturnType<typeof setTimeout> | undefined;
  let isEmitting = false;
  let isOutdated = false;
  let isDisposed = false;

  async function emitUntilCurrent(): Promise<void> {
    isEmitting = true;
    do {
      isOutdated = false;
      await emitChanges().catch((error: unknown) => log?.("error", formatStackWithoutMessage(error)));
    } while (isOutdated && !isDisposed);
    isEmitting = false;
  }

  async function emitChanges(): Promise<void> {
    await waitForDiskReads();
    for (const file of sources.openFiles.listAll()) {
      await analysis.bringUpToDate(file);
      if (!deliveredDependencies.has(file)) continue;
      const dependencies = analysis.dependencies(file);
      if (deliveredDependencies.get(file) !== dependencies) changedUris.add(file.uri);
      deliveredDependencies.set(file, dependencies);
    }
    const uris = [...changedUris];
    changedUris.clear();
    if (uris.length > 0) for (const listener of listeners) listener(uris);
  }

  function scheduleEmit(): void {
    isOutdated = true;
    if (listeners.size === 0 || isEmitting || isDisposed) return;
    batchTimer ??= setTimeout(() => {
      batchTimer = undefined;
      void emitUntilCurrent();
    }, batchMs);
  }
  const unsubscribe = sources.graph.onChange(scheduleEmit);

  function notify(uri: string): void {
    changedUris.add(uri);
    scheduleEmit();
  }

  return {
    notify,
    listen(listener) {
      listeners.add(listener);
      scheduleEmit();
      return () => listeners.delete(listener);
    },
    markDelivered(file) {
      const dependencies = analysis.dependencies(file);
      // Results delivered earlier for this file are now outdated.
      if (deliveredDependencies.has(file) && deliveredDependencies.get(file) !== dependencies) notify(file.uri);
      deliveredDependencies.set(file, dependencies);
    },
    onFileEdited: (file) => void deliveredDependencies.delete(file),
    notifyLater(uri, delayMs) {
      if (delayTimersByUri.has(uri)) return;
      const delayTimer = setTimeout(() => {
        delayTimersByUri.delete(uri);
        notify(uri);
      }, delayMs);
      delayTimersByUri.set(uri, delayTimer);
    },
    dispose() {
      isDisposed = true;
      unsubscribe();
      for (const pendingTimer of [batchTimer, ...delayTimersByUri.values()]) clearTimeout(pendingTimer);
      listeners.clear();
    },
  };
}
