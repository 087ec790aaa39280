/**
 * Schedules cluster reads: only for visible files, after typing pauses, and in a long file only for the first, edited and hovered
 * objects. Queries never wait for these reads. In interactive use, objects are then watched, or polled if they can't be.
 */
import type { LiveAnswer } from "../../shared/ownership/snapshot.ts";
import type { Analysis } from "../analysis/analysis.ts";
import { readInRounds } from "../analysis/cascade.ts";
import type { Pruning } from "../analysis/pruning.ts";
import { type DocumentCache, isCompared } from "../documents/documentCache.ts";
import type { ObjectSummary, OpenFile, YamlDocument } from "../documents/openFile.ts";
import { listDeployerObjects } from "../documents/openFiles.ts";
import type { TargetedKey } from "../documents/targets.ts";
import type { LiveStore } from "../live/liveStore.ts";
import type { Namespaces } from "../live/namespaces.ts";

export interface PollScheduler {
  /** Schedules a debounced read of the file's objects that are older than `ageMs`. */
  schedule(file: OpenFile, ageMs: number): void;
  /** Runs the scheduled reads now, or else reads all unread objects, and waits for the responses. */
  settle(file: OpenFile): Promise<void>;
  /** Cancels the file's scheduled reads. */
  cancel(file: OpenFile): void;
  dispose(): void;
}

export interface PollSchedulerOptions {
  readonly live: LiveStore;
  readonly namespaces: Namespaces;
  readonly pruning: Pruning;
  readonly listChartCrds: (file: OpenFile) => readonly Pick<TargetedKey, "key">[];
  readonly documentCache: DocumentCache;
  readonly analysis: Analysis;
  readonly ready: () => Promise<void>;
  readonly files: () => Iterable<OpenFile>;
  readonly isVisible: (file: OpenFile) => boolean;
  /** Returns a file's documents in priority order. */
  readonly listByPriority: (file: OpenFile) => readonly YamlDocument[];
  /** Advances the clock so that displayed ages update. */
  readonly tick: () => void;
  /** Whether to keep live objects current, for interactive use. */
  readonly keepsFresh: boolean;
  /** See `SessionOptions.isBatch`. */
  readonly isBatch: boolean;
  readonly debounceMs: number;
  readonly objectsPerFile: number;
}

/** The poll interval for objects that are not watched. */
const pollMs = 30_000;
/** How often to check for due reads. Shorter than `pollMs`, since first retries are due sooner. */
const dueCheckMs = 10_000;

export function createPollScheduler(options: PollSchedulerOptions): PollScheduler {
  const { live, namespaces, pruning, documentCache, analysis } = options;
  const scheduled = new Map<OpenFile, { readonly timer: ReturnType<typeof setTimeout>; readonly ageMs: number }>();
  /** The most recently started read of each file. */
  const startedReads = new WeakMap<OpenFile, Promise<void>>();

  function cancel(file: OpenFile): void {
    clearTimeout(scheduled.get(file)?.timer);
    scheduled.delete(file);
  }

  /** Lists the objects that are read eagerly, edited ones first. */
  function listEagerObjects(file: OpenFile): readonly ObjectSummary[] {
    const comparedIn = (part: YamlDocument): readonly ObjectSummary[] =>
      documentCache.summary(part).objects.filter((object) => isCompared(object, file.role));
    const edited = file.parts.filter((part) => part.edited).flatMap(comparedIn);
    const first: ObjectSummary[] = [];
    for (const part of options.listByPriority(file)) {
      if (first.length >= options.objectsPerFile) break;
      first.push(...comparedIn(part));
    }
    const all = [...edited, ...first.slice(0, options.objectsPerFile)];
    return [...new Map(all.map((object) => [object.id, object])).values()];
  }

  async function readObjects(file: OpenFile, ageMs: number, isWanted: (answer: LiveAnswer) => boolean = () => true): Promise<void> {
    await options.ready();
    if (!options.isBatch && options.isVisible(file)) await analysis.bringUpToDate(file);
    const read = async (objects: readonly Pick<TargetedKey, "key">[]): Promise<void> => {
      const due = objects.filter(({ key }) => live.needsRead(file.target, key, ageMs) && isWanted(live.answer(file.target, key)));
      await Promise.all(due.map(({ key }) => live.fetch(file.target, key)));
      await Promise.all(objects.map(({ key }) => live.inFlight(file.target, key)));
    };
    if (options.isVisible(file)) {
      await read([...listEagerObjects(file), ...listDeployerObjects(file)]);
      await namespaces.fetch(listTargetedKeys(file), ageMs);
      await pruning.render(file);
      await readInRounds(() => pruning.missing(file), read);
      await read(options.listChartCrds(file));
    }
    if (options.keepsFresh) updateWatches();
  }

  function updateWatches(): void {
    const visible = [...options.files()].filter(options.isVisible);
    const visibleObjects = visible.flatMap(listTargetedKeys);
    live.watchOnly([...visibleObjects, ...visible.flatMap(listDeployerObjects), ...visible.flatMap(pruning.missing)]);
    namespaces.watchOnly(visibleObjects);
  }

  function listTargetedKeys(file: OpenFile): readonly TargetedKey[] {
    return listEagerObjects(file).map(({ key }) => ({ target: file.target, key }));
  }

  function poll(): void {
    options.tick();
    for (const file of [...options.files()].filter(options.isVisible)) {
      if (!scheduled.has(file)) void readObjects(file, pollMs, isWorthPolling);
    }
  }
  const polling = options.keepsFresh ? setInterval(poll, dueCheckMs) : undefined;

  return {
    cancel,
    schedule(file, ageMs) {
      const minAgeMs = Math.min(ageMs, scheduled.get(file)?.ageMs ?? ageMs);
      cancel(file);
      const wait = Math.max(0, file.editedAt + options.debounceMs - performance.now());
      const timer = setTimeout(() => {
        scheduled.delete(file);
        startedReads.set(file, readObjects(file, minAgeMs));
      }, wait);
      scheduled.set(file, { timer, ageMs: minAgeMs });
    },
    async settle(file) {
      const ageMs = scheduled.get(file)?.ageMs ?? Number.POSITIVE_INFINITY;
      cancel(file);
      // Run the two in sequence: in parallel, the slower one would reread what the other has just read.
      await startedReads.get(file);
      await readObjects(file, ageMs);
      const inFlight = file.parts.flatMap((part) => documentCache.summary(part).objects.map(({ key }) => live.inFlight(file.target, key)));
      await Promise.all(inFlight);
    },
    dispose() {
      clearInterval(polling);
      for (const file of scheduled.keys()) cancel(file);
    },
  };
}

/** Failures that only the user can fix are retried when the user returns, not polled: authenticating may run a program. */
function isWorthPolling(answer: LiveAnswer): boolean {
  const state = answer.state === "live" ? (answer.stale?.state ?? answer.state) : answer.state;
  return !["signedOut", "noSuchKind", "ownersNotTracked", "off"].includes(state);
}
