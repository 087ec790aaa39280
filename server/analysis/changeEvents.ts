/** Tells listeners which files have other answers now than those that were given last. */

import type { Graph } from "../common/graph.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { Analysis } from "./analysis.ts";

export interface ChangeEvents {
  listen(listener: (uris: readonly string[]) => void): () => void;
  /** Somebody was told what is known of a file now. */
  told(file: OpenFile): void;
  /** Its text changed: the editor asks for everything anew by itself. */
  edited(file: OpenFile): void;
  /** Something that no finding rests on is to be asked for again. */
  note(uri: string): void;
  /** The same in a while, unless that was said of the file already. */
  noteLater(uri: string, ms: number): void;
  dispose(): void;
}

export interface ChangeEventsOptions {
  readonly analysis: Pick<Analysis, "bringUpToDate" | "dependencies">;
  readonly files: () => readonly OpenFile[];
  /** Until nothing on disk is being read, or for as long as an answer may wait for that. */
  readonly ready: () => Promise<void>;
}

/** So that fifty arrivals are one message. */
const gatherMs = 15;

export function createChangeEvents(graph: Graph, { analysis, files, ready }: ChangeEventsOptions): ChangeEvents {
  const listeners = new Set<(uris: readonly string[]) => void>();
  /** What the last answers rest on. What nobody asked for needs no telling. */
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
      // What was told of it before rests on something else.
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
