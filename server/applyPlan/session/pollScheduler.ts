/**
 * Schedules cluster reads: for visible files, and after typing pauses. In a long file, the first and the edited
 * objects come first, and `remainingReads.ts` reads the others. Queries never wait for these reads. In interactive use,
 * objects are then watched, or polled if they can't be. `backgroundReads.ts` follows the files that are no longer visible.
 */

import type { LiveLookupResult } from "../../../shared/ownership/model/snapshot.ts";
import type { ObjectKey } from "../../io/cluster/ports.ts";
import { listObjectsOfFile } from "../analysis/fileObjects.ts";
import { listCrdsOfVersionedObjects } from "../analysis/liveCrds.ts";
import { readUntilNoNewObjects } from "../analysis/liveInventories.ts";
import { listOtherUnitReads } from "../analysis/otherUnits.ts";
import { findObjectsAtRisk } from "../analysis/reinstalls.ts";
import { listSecondOwnerReads } from "../analysis/secondOwners.ts";
import { listClassesOfGrowingClaims } from "../analysis/storageClasses.ts";
import type { AnalyzedFiles } from "../builds/buildAnalysis.ts";
import { fetchObjectsOfSkippedCrds, fetchReleaseRevisions, listReleaseReads } from "../builds/preflight.ts";
import { isComparedWithLive, maxBatchDocuments } from "../openFiles/documentCache.ts";
import type { ObjectSummary, OpenFile, YamlDocument } from "../openFiles/openFile.ts";
import { listDeployerKeys } from "../openFiles/openFiles.ts";
import { type ClusterObjectKey, getTargetId } from "../openFiles/targets.ts";
import { startBackgroundReads } from "./backgroundReads.ts";
import type { OpenUnitPlacer } from "./placeOpenUnits.ts";
import { fetchPodPolicies } from "./podPolicyReads.ts";
import { followRelease } from "./releaseReads.ts";
import { createRemainingReads, isClusterUnavailable } from "./remainingReads.ts";

export interface PollScheduler {
  /** Schedules a debounced read of the file's live objects whose cached copy is older than `ageMs`. */
  scheduleLiveReads(file: OpenFile, maxAgeMs: number): void;
  scheduleAllLiveReads(maxAgeMs: number): void;
  setVisible(uris: readonly string[]): void;
  setFocused(isFocused: boolean): void;
  /** Whether an editor shows the file, or a source of this build. */
  isVisible(file: OpenFile): boolean;
  /** Reads the schemas of the visible kinds again, since a CRD can change without any object changing. */
  revalidateVisibleSchemas(): void;
  /** Requests the file's own objects without waiting for them, in a batch run. Returns false if none needed a read. */
  startReads(file: OpenFile): boolean;
  /** Runs the scheduled reads now, or else reads all unread objects, and waits for the responses. */
  flushReads(file: OpenFile): Promise<void>;
  /**
   * Analyzes the file. If its live objects do not show which tool applies them, also reads the live objects of other
   * files as evidence.
   */
  consultNeighbours(file: OpenFile): Promise<void>;
  /** Cancels the file's scheduled reads. */
  cancel(file: OpenFile): void;
  dispose(): void;
}

/** The age in ms above which a live object is reread on edit, on becoming visible, and on save. */
export const maxLiveAgeMs = { edit: 30_000, view: 5_000, save: 0 } as const;
/** The poll interval for the schemas of visible kinds, and for objects that are not watched. */
const pollIntervalMs = 30_000;
/** How often to check for due reads. Shorter than `pollIntervalMs`, since first retries are due sooner. */
const dueCheckIntervalMs = 10_000;

/**
 * Creates the scheduler. Reads start once `waitUntilReady` resolves. After a file's live objects have been read,
 * `placer` checks whether its overlay is meant for another cluster.
 */
export function createPollScheduler(
  { sources, analysis, builds }: AnalyzedFiles,
  waitUntilReady: () => Promise<void>,
  placer: OpenUnitPlacer | undefined,
): PollScheduler {
  const { live, namespaces, pruning, documentCache, openFiles, keepsFresh, isBatch, objectsPerFile } = sources;
  const scheduledReadsByFile = new Map<
    OpenFile,
    { readonly timer: ReturnType<typeof setTimeout>; readonly ageMs: number }
  >();
  /** The most recently started read of each file. */
  const lastReadByFile = new WeakMap<OpenFile, Promise<void>>();
  let visibleUris: ReadonlySet<string> | undefined;
  let isLargeBatch: boolean | undefined;
  let isDisposed = false;

  const isVisibleInEditor = ({ uri }: OpenFile): boolean => visibleUris?.has(uri) ?? true;
  const isVisible = (file: OpenFile): boolean =>
    openFiles.get(file.uri) === file &&
    (isVisibleInEditor(file) || builds.listSourceFiles(file).some(isVisibleInEditor));
  const listVisibleFiles = (): readonly OpenFile[] => openFiles.listAll().filter(isVisible);

  const readRemaining = createRemainingReads(sources, {
    isWanted: (file) => !isDisposed && isVisible(file),
    batchIntervalMs: pollIntervalMs,
  });

  function cancel(file: OpenFile): void {
    clearTimeout(scheduledReadsByFile.get(file)?.timer);
    scheduledReadsByFile.delete(file);
  }

  function listComparedObjects(file: OpenFile, documents: readonly YamlDocument[]): readonly ObjectSummary[] {
    return documents.flatMap((document) =>
      documentCache.summary(document).objects.filter((object) => isComparedWithLive(object, file.role)),
    );
  }

  /** Lists the objects that are read eagerly, edited ones first. */
  function listEagerlyReadObjects(file: OpenFile): readonly ObjectSummary[] {
    const editedObjects = listComparedObjects(
      file,
      file.parts.filter((document) => document.isEdited),
    );
    const priorityObjects: ObjectSummary[] = [];
    for (const document of builds.listDocumentsByPriority(file)) {
      if (priorityObjects.length >= objectsPerFile) break;
      priorityObjects.push(...listComparedObjects(file, [document]));
    }
    const eagerObjects = [...editedObjects, ...priorityObjects.slice(0, objectsPerFile)];
    return [...new Map(eagerObjects.map((object) => [object.id, object])).values()];
  }

  const listOwnReadKeys = (file: OpenFile): readonly ObjectKey[] =>
    [...listEagerlyReadObjects(file), ...listDeployerKeys(file)].map(({ key }) => key);

  function startReads(file: OpenFile): boolean {
    const isFirstParse = file.parts.some(({ summary }) => summary === undefined);
    const dueKeys = listOwnReadKeys(file).filter((key) => live.needsRead(file.target, key, Number.POSITIVE_INFINITY));
    for (const key of dueKeys) void live.fetch(file.target, key);
    isLargeBatch ??= openFiles.listAll().reduce((count, { parts }) => count + parts.length, 0) > maxBatchDocuments;
    if (isLargeBatch && isFirstParse && file.rendered === undefined) {
      // In a large batch, this file's parse would be evicted from the cache before all files have their live objects.
      // So analyze the file now if it needs no read.
      if (dueKeys.length === 0) analysis.getFileAnalysis(file);
      // A parse that is dropped at once costs the garbage collector far less than one that is evicted later.
      documentCache.dropParses(file);
    }
    return dueKeys.length > 0;
  }

  async function readLiveObjects(
    file: OpenFile,
    ageMs: number,
    isWanted = (_: LiveLookupResult): boolean => true,
  ): Promise<void> {
    await waitUntilReady();
    if (!isBatch && isVisible(file)) await analysis.bringUpToDate(file);
    const fetchDueObjects = async (keys: readonly ObjectKey[]): Promise<void> => {
      const dueKeys = keys.filter(
        (key) => live.needsRead(file.target, key, ageMs) && isWanted(live.answer(file.target, key)),
      );
      await Promise.all(dueKeys.map((key) => live.fetch(file.target, key)));
      await Promise.all(keys.map((key) => live.getPendingRead(file.target, key)));
    };
    if (isVisible(file)) {
      await fetchDueObjects(listOwnReadKeys(file));
      await sources.placements.matchContext(file);
      await namespaces.fetch(listEagerReadKeys(file), ageMs);
      await followRelease({ sources, analysis, builds }, file);
      await Promise.all([pruning.render(file), fetchReleaseRevisions(sources, builds, file)]);
      await readUntilNoNewObjects(
        () => pruning.listPruneCandidates(file).map(({ key }) => key),
        async (keys) => {
          await fetchDueObjects(keys);
          await pruning.fetchOwnedClaims(file, ageMs);
        },
      );
      // The plan also depends on related objects, such as a StorageClass. These can be determined only after the reads
      // above have finished.
      const objectsAtRisk = await findObjectsAtRisk(sources, file);
      const otherUnits = listOtherUnitReads(sources, file, listObjectsOfFile(analysis, file));
      const readKeys = listComparedObjects(file, file.parts).map(({ key }) => key);
      file.relatedObjectKeys = [
        ...listReleaseReads(sources, builds, file),
        ...objectsAtRisk,
        ...listClassesOfGrowingClaims(sources, file),
        ...listCrdsOfVersionedObjects(sources, file, readKeys),
        ...listSecondOwnerReads(sources, file),
        ...otherUnits.keys,
      ];
      await Promise.all([
        fetchDueObjects(file.relatedObjectKeys),
        ...otherUnits.releases.map((release) => sources.releases.fetchRevisions(file.target, release)),
      ]);
      await fetchObjectsOfSkippedCrds(sources, builds, file, ageMs);
      await fetchPodPolicies(sources, analysis, file, ageMs);
    }
    if (keepsFresh) updateWatches();
    // A batch run analyzes a file only once all its reads have finished, and consults the neighbours then.
    if (!isBatch && isVisible(file)) await consultNeighbours(file);
    if (isVisible(file)) await placer?.place(file);
    if (!isBatch && isVisible(file)) void readToEnd(file, ageMs);
  }

  async function readToEnd(file: OpenFile, ageMs: number): Promise<void> {
    const eagerObjects = listEagerlyReadObjects(file);
    if (eagerObjects.every(({ key }) => isClusterUnavailable(live.answer(file.target, key)))) return;
    const eagerIds = new Set(eagerObjects.map(({ id }) => id));
    const listRemainingKeys = (documents: readonly YamlDocument[]): readonly ObjectKey[] =>
      listComparedObjects(file, documents).flatMap(({ id, key }) => (eagerIds.has(id) ? [] : key));
    const keys = listRemainingKeys(file.parts);
    if (keys.length === 0) return;
    // A finding must go soon after the apply that settles it, so its object is read as often as the first ones.
    const documentsWithFindings = file.parts.filter(
      (part) => analysis.getDocumentAnalysis(file, part).findings.length > 0,
    );
    await readRemaining(file, listRemainingKeys(documentsWithFindings).slice(0, objectsPerFile), ageMs);
    // The objects that were read for the first time may have related ones, such as a StorageClass.
    if ((await readRemaining(file, keys, ageMs)) && !isDisposed) scheduleLiveReads(file, Number.POSITIVE_INFINITY);
  }

  async function consultNeighbours(file: OpenFile): Promise<void> {
    await analysis.bringUpToDate(file);
    if (openFiles.get(file.uri) !== file) return;
    const outcomes = analysis.getFileAnalysis(file).flatMap((document) => document.outcomes);
    await sources.appliers.consultNeighbours(file, outcomes);
  }

  function updateWatches(): void {
    const visibleFiles = listVisibleFiles();
    const visibleObjects = visibleFiles.flatMap(listEagerReadKeys);
    live.watchOnly([
      ...visibleObjects,
      ...visibleFiles.flatMap(listDeployerKeys),
      ...visibleFiles.flatMap(pruning.listPruneCandidates),
    ]);
    namespaces.watchOnly(visibleObjects);
  }

  function listEagerReadKeys(file: OpenFile): readonly ClusterObjectKey[] {
    return listEagerlyReadObjects(file).map(({ key }) => ({ target: file.target, key }));
  }

  function pollVisibleFiles(): void {
    sources.updateClock();
    for (const file of listVisibleFiles())
      if (!scheduledReadsByFile.has(file)) void readLiveObjects(file, pollIntervalMs, isWorthPolling);
  }

  /** Lists what was read for the files that are not visible. A first read needs more, and waits until they are. */
  function listBackgroundObjects(): readonly ClusterObjectKey[] {
    const listObjects = (file: OpenFile): readonly ClusterObjectKey[] => [
      ...[...listComparedObjects(file, file.parts).map(({ key }) => key), ...file.relatedObjectKeys].map((key) => ({
        target: file.target,
        key,
      })),
      ...listDeployerKeys(file),
      ...pruning.listPruneCandidates(file),
    ];
    const wasRead = (answer: LiveLookupResult): boolean => answer.state !== "pending" && isWorthPolling(answer);
    return openFiles
      .listAll()
      .flatMap((file) => (isVisible(file) ? [] : listObjects(file)))
      .filter(({ target, key }) => wasRead(live.answer(target, key)));
  }
  const backgroundReads = keepsFresh ? startBackgroundReads(sources, listBackgroundObjects) : undefined;

  function revalidateVisibleSchemas(): void {
    const visibleFiles = listVisibleFiles();
    const hasKind = ({ parts }: OpenFile, kind: string): boolean =>
      parts.some(({ summary }) => summary?.objects.some(({ key }) => key.kind === kind));
    sources.kinds.refetchSchemasInUse((target, kind) =>
      visibleFiles.some((file) => getTargetId(file.target) === getTargetId(target) && hasKind(file, kind)),
    );
  }
  const timers = keepsFresh
    ? [setInterval(pollVisibleFiles, dueCheckIntervalMs), setInterval(revalidateVisibleSchemas, pollIntervalMs)]
    : [];

  function scheduleLiveReads(file: OpenFile, maxAgeMs: number): void {
    // A batch run schedules no background reads: it reads only when its caller waits for the results. Those results do
    // not expire, however long the run takes.
    if (isBatch) return;
    const minAgeMs = Math.min(maxAgeMs, scheduledReadsByFile.get(file)?.ageMs ?? maxAgeMs);
    cancel(file);
    const delayMs = Math.max(0, file.editedAt + sources.debounceMs - performance.now());
    const timer = setTimeout(() => {
      scheduledReadsByFile.delete(file);
      lastReadByFile.set(file, readLiveObjects(file, minAgeMs));
    }, delayMs);
    scheduledReadsByFile.set(file, { timer, ageMs: minAgeMs });
  }

  function scheduleAllLiveReads(maxAgeMs: number): void {
    for (const file of openFiles.listAll()) scheduleLiveReads(file, maxAgeMs);
  }

  return {
    cancel,
    consultNeighbours,
    startReads,
    scheduleLiveReads,
    scheduleAllLiveReads,
    isVisible,
    revalidateVisibleSchemas,
    setVisible(uris) {
      visibleUris = new Set(uris);
      scheduleAllLiveReads(maxLiveAgeMs.view);
    },
    setFocused: (isFocused) => backgroundReads?.setFocused(isFocused),
    async flushReads(file) {
      const ageMs = scheduledReadsByFile.get(file)?.ageMs ?? Number.POSITIVE_INFINITY;
      cancel(file);
      // Wait for the running read before starting another: in parallel, the slower read would refetch what the faster
      // one has just fetched.
      await lastReadByFile.get(file);
      await readLiveObjects(file, ageMs);
      await Promise.all(
        documentCache.listSummaries(file.parts).map(({ key }) => live.getPendingRead(file.target, key)),
      );
    },
    dispose() {
      isDisposed = true;
      timers.forEach(clearInterval);
      backgroundReads?.dispose();
      for (const file of scheduledReadsByFile.keys()) cancel(file);
    },
  };
}

/**
 * Whether to keep polling an object. Failures that only the user can fix are retried when the user returns instead,
 * because authenticating may run a program.
 */
function isWorthPolling(answer: LiveLookupResult): boolean {
  const state = answer.state === "live" ? (answer.stale?.state ?? answer.state) : answer.state;
  return !["signedOut", "noSuchKind", "ownersNotTracked", "off"].includes(state);
}
