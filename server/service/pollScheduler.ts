/**
 * Schedules cluster reads: only for visible files, after typing pauses, and in a long file only for the first, edited and hovered
 * objects. Queries never wait for these reads. In interactive use, objects are then watched, or polled if they can't be.
 */
import type { LiveLookupResult } from "../../shared/ownership/snapshot.ts";
import type { FileAnalyzer } from "../analysis/analysis.ts";
import { readUntilNoNewObjects } from "../analysis/cascade.ts";
import type { PruneAnalyzer } from "../analysis/pruning.ts";
import { type DocumentCache, isComparedWithLive } from "../documents/documentCache.ts";
import type { ObjectSummary, OpenFile, YamlDocument } from "../documents/openFile.ts";
import { listDeployerObjects } from "../documents/openFiles.ts";
import type { ClusterObjectKey } from "../documents/targets.ts";
import type { LiveObjectStore } from "../live/liveStore.ts";
import type { NamespaceChecker } from "../live/namespaces.ts";

export interface PollScheduler {
  /** Schedules a debounced read of the file's live objects whose cached copy is older than `ageMs`. */
  scheduleLiveReads(file: OpenFile, maxAgeMs: number): void;
  /** Runs the scheduled reads now, or else reads all unread objects, and waits for the responses. */
  flushReads(file: OpenFile): Promise<void>;
  /** Cancels the file's scheduled reads. */
  cancel(file: OpenFile): void;
  dispose(): void;
}

export interface PollSchedulerOptions {
  readonly live: LiveObjectStore;
  readonly namespaces: NamespaceChecker;
  readonly pruning: PruneAnalyzer;
  /** Lists further objects that the file's plan depends on, once its own objects are known. */
  readonly listRelatedObjects: (file: OpenFile) => readonly Pick<ClusterObjectKey, "key">[];
  /** Called last, when the file's objects have been read. */
  readonly placeUnit: (file: OpenFile) => Promise<void> | undefined;
  readonly matchContext: (file: OpenFile) => Promise<void>;
  readonly fetchReleaseRevisions: (file: OpenFile) => Promise<void>;
  readonly fetchPodPolicies: (file: OpenFile, maxAgeMs: number) => Promise<void>;
  readonly documentCache: DocumentCache;
  readonly analysis: FileAnalyzer;
  readonly waitUntilReady: () => Promise<void>;
  readonly listOpenFiles: () => Iterable<OpenFile>;
  readonly isVisible: (file: OpenFile) => boolean;
  /** Returns a file's documents in priority order. */
  readonly listDocumentsByPriority: (file: OpenFile) => readonly YamlDocument[];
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
  function listEagerlyReadObjects(file: OpenFile): readonly ObjectSummary[] {
    const listComparedObjects = (document: YamlDocument): readonly ObjectSummary[] =>
      documentCache.summary(document).objects.filter((object) => isComparedWithLive(object, file.role));
    const editedObjects = file.parts.filter((document) => document.isEdited).flatMap(listComparedObjects);
    const priorityObjects: ObjectSummary[] = [];
    for (const document of options.listDocumentsByPriority(file)) {
      if (priorityObjects.length >= options.objectsPerFile) break;
      priorityObjects.push(...listComparedObjects(document));
    }
    const eagerObjects = [...editedObjects, ...priorityObjects.slice(0, options.objectsPerFile)];
    return [...new Map(eagerObjects.map((object) => [object.id, object])).values()];
  }

  async function readLiveObjects(
    file: OpenFile,
    ageMs: number,
    isWanted: (answer: LiveLookupResult) => boolean = () => true,
  ): Promise<void> {
    await options.waitUntilReady();
    if (!options.isBatch && options.isVisible(file)) await analysis.bringUpToDate(file);
    const fetchDueObjects = async (objects: readonly Pick<ClusterObjectKey, "key">[]): Promise<void> => {
      const dueObjects = objects.filter(({ key }) => live.needsRead(file.target, key, ageMs) && isWanted(live.answer(file.target, key)));
      await Promise.all(dueObjects.map(({ key }) => live.fetch(file.target, key)));
      await Promise.all(objects.map(({ key }) => live.getPendingRead(file.target, key)));
    };
    if (options.isVisible(file)) {
      await fetchDueObjects([...listEagerlyReadObjects(file), ...listDeployerObjects(file)]);
      await options.matchContext(file);
      await namespaces.fetch(listEagerReadKeys(file), ageMs);
      await Promise.all([pruning.render(file), options.fetchReleaseRevisions(file)]);
      await readUntilNoNewObjects(() => pruning.listPruneCandidates(file), fetchDueObjects);
      await fetchDueObjects(options.listRelatedObjects(file));
      await options.fetchPodPolicies(file, ageMs);
    }
    if (options.keepsFresh) updateWatches();
    if (options.isVisible(file)) await options.placeUnit(file);
  }

  function updateWatches(): void {
    const visibleFiles = [...options.listOpenFiles()].filter(options.isVisible);
    const visibleObjects = visibleFiles.flatMap(listEagerReadKeys);
    live.watchOnly([...visibleObjects, ...visibleFiles.flatMap(listDeployerObjects), ...visibleFiles.flatMap(pruning.listPruneCandidates)]);
    namespaces.watchOnly(visibleObjects);
  }

  function listEagerReadKeys(file: OpenFile): readonly ClusterObjectKey[] {
    return listEagerlyReadObjects(file).map(({ key }) => ({ target: file.target, key }));
  }

  function pollVisibleFiles(): void {
    options.advanceClock();
    for (const file of [...options.listOpenFiles()].filter(options.isVisible)) {
      if (!scheduledReadsByFile.has(file)) void readLiveObjects(file, pollIntervalMs, isWorthPolling);
    }
  }
  const pollTimer = options.keepsFresh ? setInterval(pollVisibleFiles, dueCheckIntervalMs) : undefined;

  return {
    cancel,
    scheduleLiveReads(file, maxAgeMs) {
      // However long a batch run takes, its answers do not expire.
      const ageMs = options.isBatch && maxAgeMs > 0 ? Number.POSITIVE_INFINITY : maxAgeMs;
      const minAgeMs = Math.min(ageMs, scheduledReadsByFile.get(file)?.ageMs ?? ageMs);
      cancel(file);
      const delayMs = Math.max(0, file.editedAt + options.debounceMs - performance.now());
      const timer = setTimeout(() => {
        scheduledReadsByFile.delete(file);
        lastReadByFile.set(file, readLiveObjects(file, minAgeMs));
      }, delayMs);
      scheduledReadsByFile.set(file, { timer, ageMs: minAgeMs });
    },
    async flushReads(file) {
      const ageMs = scheduledReadsByFile.get(file)?.ageMs ?? Number.POSITIVE_INFINITY;
      cancel(file);
      // Wait for the running read before starting another: in parallel, the slower read would refetch what the faster one has just fetched.
      await lastReadByFile.get(file);
      await readLiveObjects(file, ageMs);
      const pendingRequests = file.parts.flatMap((document) =>
        documentCache.summary(document).objects.map(({ key }) => live.getPendingRead(file.target, key)),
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
function isWorthPolling(answer: LiveLookupResult): boolean {
  const state = answer.state === "live" ? (answer.stale?.state ?? answer.state) : answer.state;
  return !["signedOut", "noSuchKind", "ownersNotTracked", "off"].includes(state);
}
