/**
 * Schedules cluster reads: only for visible files, after typing pauses, and in a long file only for the first, edited and hovered
 * objects. Queries never wait for these reads. In interactive use, objects are then watched, or polled if they can't be.
 */
import type { LiveAnswer } from "../../shared/ownership/snapshot.ts";
import type { Analysis } from "../analysis/analysis.ts";
import { readInRounds } from "../analysis/cascade.ts";
import type { Pruning } from "../analysis/pruning.ts";
import { type DocumentCache, isComparedWithLive } from "../documents/documentCache.ts";
import type { ObjectSummary, OpenFile, YamlDocument } from "../documents/openFile.ts";
import { listDeployerObjects } from "../documents/openFiles.ts";
import type { TargetedKey } from "../documents/targets.ts";
import type { LiveStore } from "../live/liveStore.ts";
import type { Namespaces } from "../live/namespaces.ts";

export interface PollScheduler {
  /** Schedules a debounced read of the file's live objects whose cached copy is older than `ageMs`. */
  schedule(file: OpenFile, ageMs: number): void;
  /** Runs the scheduled reads now, or else reads all unread objects, and waits for the responses. */
  flushReads(file: OpenFile): Promise<void>;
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
  readonly waitUntilReady: () => Promise<void>;
  readonly listOpenFiles: () => Iterable<OpenFile>;
  readonly isVisible: (file: OpenFile) => boolean;
  /** Returns a file's documents in priority order. */
  readonly listByPriority: (file: OpenFile) => readonly YamlDocument[];
  /** Advances the clock so that displayed ages update. */
  readonly advanceClock: () => void;
  /** Whether to keep live objects current, for interactive use. */
  readonly keepsFresh: boolean;
  /** See `SessionOptions.isBatch`. */
  readonly isBatch: boolean;
  readonly debounceMs: number;
  readonly objectsPerFile: number;
}

/** The poll interval for objects that are not watched. */
const pollIntervalMs = 30_000;
/** How often to check for due reads. Shorter than `pollIntervalMs`, since first retries are due sooner. */
const dueCheckIntervalMs = 10_000;

export function createPollScheduler(options: PollSchedulerOptions): PollScheduler {
  const { live, namespaces, pruning, documentCache, analysis } = options;
  const scheduledReadsByFile = new Map<OpenFile, { readonly timer: ReturnType<typeof setTimeout>; readonly ageMs: number }>();
  /** The most recently started read of each file. */
  const lastReadByFile = new WeakMap<OpenFile, Promise<void>>();

  function cancel(file: OpenFile): void {
    clearTimeout(scheduledReadsByFile.get(file)?.timer);
    scheduledReadsByFile.delete(file);
  }

  /** Lists the objects that are read eagerly, edited ones first. */
  function listEagerObjects(file: OpenFile): readonly ObjectSummary[] {
    const listComparedObjects = (document: YamlDocument): readonly ObjectSummary[] =>
      documentCache.summary(document).objects.filter((object) => isComparedWithLive(object, file.role));
    const editedObjects = file.parts.filter((document) => document.isEdited).flatMap(listComparedObjects);
    const priorityObjects: ObjectSummary[] = [];
    for (const document of options.listByPriority(file)) {
      if (priorityObjects.length >= options.objectsPerFile) break;
      priorityObjects.push(...listComparedObjects(document));
    }
    const eagerObjects = [...editedObjects, ...priorityObjects.slice(0, options.objectsPerFile)];
    return [...new Map(eagerObjects.map((object) => [object.id, object])).values()];
  }

  async function readObjects(file: OpenFile, ageMs: number, isWanted: (answer: LiveAnswer) => boolean = () => true): Promise<void> {
    await options.waitUntilReady();
    if (!options.isBatch && options.isVisible(file)) await analysis.bringUpToDate(file);
    const fetchDueObjects = async (objects: readonly Pick<TargetedKey, "key">[]): Promise<void> => {
      const dueObjects = objects.filter(({ key }) => live.needsRead(file.target, key, ageMs) && isWanted(live.answer(file.target, key)));
      await Promise.all(dueObjects.map(({ key }) => live.fetch(file.target, key)));
      await Promise.all(objects.map(({ key }) => live.inFlight(file.target, key)));
    };
    if (options.isVisible(file)) {
      await fetchDueObjects([...listEagerObjects(file), ...listDeployerObjects(file)]);
      await namespaces.fetch(listTargetedKeys(file), ageMs);
      await pruning.render(file);
      await readInRounds(() => pruning.listMissingObjects(file), fetchDueObjects);
      await fetchDueObjects(options.listChartCrds(file));
    }
    if (options.keepsFresh) updateWatches();
  }

  function updateWatches(): void {
    const visibleFiles = [...options.listOpenFiles()].filter(options.isVisible);
    const visibleObjects = visibleFiles.flatMap(listTargetedKeys);
    live.watchOnly([...visibleObjects, ...visibleFiles.flatMap(listDeployerObjects), ...visibleFiles.flatMap(pruning.listMissingObjects)]);
    namespaces.watchOnly(visibleObjects);
  }

  function listTargetedKeys(file: OpenFile): readonly TargetedKey[] {
    return listEagerObjects(file).map(({ key }) => ({ target: file.target, key }));
  }

  function poll(): void {
    options.advanceClock();
    for (const file of [...options.listOpenFiles()].filter(options.isVisible)) {
      if (!scheduledReadsByFile.has(file)) void readObjects(file, pollIntervalMs, isWorthPolling);
    }
  }
  const pollTimer = options.keepsFresh ? setInterval(poll, dueCheckIntervalMs) : undefined;

  return {
    cancel,
    schedule(file, ageMs) {
      const minAgeMs = Math.min(ageMs, scheduledReadsByFile.get(file)?.ageMs ?? ageMs);
      cancel(file);
      const delayMs = Math.max(0, file.editedAt + options.debounceMs - performance.now());
      const timer = setTimeout(() => {
        scheduledReadsByFile.delete(file);
        lastReadByFile.set(file, readObjects(file, minAgeMs));
      }, delayMs);
      scheduledReadsByFile.set(file, { timer, ageMs: minAgeMs });
    },
    async flushReads(file) {
      const ageMs = scheduledReadsByFile.get(file)?.ageMs ?? Number.POSITIVE_INFINITY;
      cancel(file);
      // Wait for the running read before starting another: in parallel, the slower read would refetch what the faster one has just fetched.
      await lastReadByFile.get(file);
      await readObjects(file, ageMs);
      const pendingRequests = file.parts.flatMap((document) =>
        documentCache.summary(document).objects.map(({ key }) => live.inFlight(file.target, key)),
      );
      await Promise.all(pendingRequests);
    },
    dispose() {
      clearInterval(pollTimer);
      for (const file of scheduledReadsByFile.keys()) cancel(file);
    },
  };
}

/**
 * Whether to keep polling an object. Failures that only the user can fix are retried when the user returns instead, because authenticating
 * may run a program.
 */
function isWorthPolling(answer: LiveAnswer): boolean {
  const state = answer.state === "live" ? (answer.stale?.state ?? answer.state) : answer.state;
  return !["signedOut", "noSuchKind", "ownersNotTracked", "off"].includes(state);
}
