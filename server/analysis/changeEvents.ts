/** Notifies listeners of files whose results changed since they were last delivered. */

import type { Graph } from "../common/graph.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { Analysis } from "./analysis.ts";

export interface ChangeEvents {
  listen(listener: (uris: readonly string[]) => void): () => void;
  /** Records that the file's current results were delivered. */
  told(file: OpenFile): void;
  /** Call on edit. No event is needed, since the editor requests fresh results itself. */
  edited(file: OpenFile): void;
  /** Queues an event for a change that findings do not depend on. */
  note(uri: string): void;
  /** Like `note`, but after a delay. Does nothing if one is already scheduled for the file. */
  noteLater(uri: string, ms: number): void;
  dispose(): void;
}

export interface ChangeEventsOptions {
  readonly analysis: Pick<Analysis, "bringUpToDate" | "dependencies">;
  readonly files: () => readonly OpenFile[];
  /** Resolves when disk reads have finished or timed out. */
  readonly ready: () => Promise<void>;
}

/** Changes within this window are batched into one event. */
const gatherMs = 15;

export function createChangeEvents(graph: Graph, { analysis, files, ready }: ChangeEventsOptions): ChangeEvents {
  const listeners = new Set<(uris: readonly string[]) => void>();
  /** The dependencies of each file's last delivered results. Files that were never queried need no event. */
  const given = new WeakMap<OpenFile, unknown>();
  const noted = new Set<string>();
  const later = new Map<string, ReturnType<typeof setTimeout>>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let [isLooking, isOutdated, isDisposed] = [false, false, false];

  async function look(): Promise<void> {
    isLooking = true;
    do {
      isOutdated = false;
      await ready();
      for (const file of files()) {
        await analysis.bringUpToDate(file);
        if (!given.has(file)) continue;
        const dependencies = analysis.dependencies(file);
        if (given.get(file) !== dependencies) noted.add(file.uri);
        given.set(file, dependencies);
      }
      const uris = [...noted];
      noted.clear();
      if (uris.length > 0) for (const listener of listeners) listener(uris);
    } while (isOutdated && !isDisposed);
    isLooking = false;
  }

  function plan(): void {
    isOutdated = true;
    if (listeners.size === 0 || isLooking || isDisposed) return;
    timer ??= setTimeout(() => {
      timer = undefined;
      void look();
    }, gatherMs);
  }
  const stop = graph.onChange(plan);

  function note(uri: string): void {
    noted.add(uri);
    plan();
  }

  return {
    note,
    listen(listener) {
      listeners.add(listener);
      plan();
      return () => listeners.delete(listener);
    },
    told(file) {
      const dependencies = analysis.dependencies(file);
      // Results delivered earlier for this file are now outdated.
      if (given.has(file) && given.get(file) !== dependencies) note(file.uri);
      given.set(file, dependencies);
    },
    edited: (file) => void given.delete(file),
    noteLater(uri, ms) {
      if (later.has(uri)) return;
      const waiting = setTimeout(() => {
        later.delete(uri);
        note(uri);
      }, ms);
      later.set(uri, waiting);
    },
    dispose() {
      isDisposed = true;
      stop();
      for (const waiting of [timer, ...later.values()]) clearTimeout(waiting);
      listeners.clear();
    },
  };
}
