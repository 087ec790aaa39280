/**
 * The asynchronous pipeline shared by the language server and the CLI.
 * Invariants: results reflect the latest text and live object; only a hover waits for the network, for 250 ms; a closed file's
 * state is dropped.
 */

import { memoize } from "../../shared/ownership/memoize.ts";
import { createFileAnalyzer } from "../analysis/analysis.ts";
import { createChangeEvents } from "../analysis/changeEvents.ts";
import { listObjectsAtRisk } from "../analysis/reinstalls.ts";
import { listClassesOfGrowingClaims } from "../analysis/storageClasses.ts";
import { createGraph, isSameJson } from "../common/graph.ts";
import { createDiskScanner } from "../documents/diskScanner.ts";
import type { OpenFile } from "../documents/openFile.ts";
import type { SessionConfig } from "../documents/targets.ts";
import { createLiveObjectListCache } from "../live/objectLists.ts";
import type { Session, SessionOptions, UnitPlanner } from "../model/session.ts";
import { fetchOnce } from "../plan/unitLinks.ts";
import { createQueries } from "../queries/queries.ts";
import { createDryRuns } from "../queries/verifications.ts";
import { createBuilds, extendAnalysisWithBuilds } from "../units/builds.ts";
import { listChartCrds } from "../units/chartCrds.ts";
import { fetchReleaseRevisions, listReleaseReads } from "../units/preflight.ts";
import { listUnitFindings } from "../units/unitFindings.ts";
import { discardClusterData, evictUnusedObjects, revalidateSchemas } from "./clusterData.ts";
import { createOpenUnitPlacer } from "./placeOpenUnits.ts";
import { fetchPodPolicies } from "./podPolicyReads.ts";
import { createPollScheduler } from "./pollScheduler.ts";
import { createSessionState } from "./sessionState.ts";

/** The interval at which the schemas of visible kinds are revalidated. */
const schemaRevalidateIntervalMs = 30_000;
/** The clock's granularity. It can be coarse because ages are shown in minutes. */
const clockResolutionMs = 15_000;
/** The age in ms above which a live object is reread on edit, on becoming visible, and on save. */
const maxLiveAgeMs = { edit: 30_000, view: 5_000, save: 0 };

export function createSession(options: SessionOptions): Session & UnitPlanner {
  const {
    files: disk,
    now,
    applySetMode,
    debounceMs = 300,
    diskTimeoutMs = 1_000,
    objectsPerFile = 50,
    keepsFresh = false,
    isBatch = false,
    log = () => undefined,
  } = options;
  let visibleUris: ReadonlySet<string> | undefined;
  let renderDebounceTimer: ReturnType<typeof setTimeout> | undefined;

  const graph = createGraph();
  const timeInput = graph.input(now(), (before, after) => Math.abs(after - before) < clockResolutionMs);
  const advanceClock = (): void => timeInput.set(now());
  const clock = (): number => timeInput.get();

  const configInput = graph.input<SessionConfig>({
    settings: options.settings,
    folders: options.folders ?? [],
    trusted: options.trusted,
    contexts: new Map(Object.entries(options.contexts ?? {})),
  });
  const getConfig = (): SessionConfig => configInput.get();

  const state = createSessionState(graph, options, {
    getConfig,
    clock,
    scanDisk: () => diskScanner.scan([]),
    onSchemaChange: () => scheduleAllLiveReads(maxLiveAgeMs.view),
    renderUnit: (file, deployer) => builds.appliedBy(file, deployer),
  });
  const { snapshotSources, targets, openFiles, clusters, inventories } = state;
  const {
    live: liveStore,
    kinds,
    documentCache,
    appliers: applierResolver,
    placements,
    namespaces,
    pruning,
    crds,
    releases,
  } = snapshotSources;
  // Memoized, because thousands of files may filter the same list.
  const withoutPartialBuilds = memoize((files: readonly OpenFile[]) => files.filter((file) => !builds.isPartial(file)));
  const analysis = createFileAnalyzer(graph, {
    ...snapshotSources,
    listFilesCheckedWith: (file) =>
      applySetMode === undefined || builds.isPartial(file) ? [file] : withoutPartialBuilds(openFiles.listInSameCluster(file)),
    areFilesAppliedTogether: applySetMode === "applied",
    keepsSnapshots: options.keepsSnapshots === true,
    debounceMs,
    log,
  });
  const builds = createBuilds(graph, openFiles, {
    renderings: options.renderings,
    onBuildUpdated: (file) => scheduler.scheduleLiveReads(file, maxLiveAgeMs.view),
    onBuildRemoved: applierResolver.removeApplierVote,
    getLiveAnswers: ({ parts, target }) =>
      parts.flatMap((part) => documentCache.summary(part).objects.map(({ key }) => liveStore.answer(target, key))),
    deploysToOtherCluster: (file) => placements.findOtherCluster(file) !== undefined,
  });
  const isVisibleInEditor = ({ uri }: OpenFile): boolean => visibleUris?.has(uri) ?? true;
  const isVisible = (file: OpenFile): boolean =>
    openFiles.get(file.uri) === file && (isVisibleInEditor(file) || builds.listSourceFiles(file).some(isVisibleInEditor));
  const refreshFilesFromDisk = async (): Promise<void> => {
    if (await disk.refresh(openFiles.listAll().flatMap(({ path = [] }) => path))) liveStore.onSavedObjectsChanged();
    openFiles.onFilesChanged();
  };
  const objectLists = createLiveObjectListCache(clusters, now, () => diskScanner.scan());
  const discoverUnits = (): Promise<boolean> | undefined =>
    options.renderings?.discover?.({
      open: new Map(
        openFiles
          .listAll()
          .flatMap((file) => (file.path === undefined || builds.listSourceFiles(file).length > 0 ? [] : [[file.path, file.text]])),
      ),
      listLiveObjects: (file, resource) => objectLists.getCachedAndRefresh(targets.resolve(file, disk.getRules(file)), resource),
    });
  const diskScanner = createDiskScanner(async () => {
    // Typing changes nothing on disk.
    if (!diskScanner.isInBackground()) {
      // Without the index, a file that Flux builds would be checked as written, in the wrong namespace.
      const maxWaitMs = disk.index.hasCompletedFirstScan() ? diskTimeoutMs / 2 : 10 * diskTimeoutMs;
      if (openFiles.listAll().some(({ path }) => path !== undefined)) await crds.scanDeployerObjects(maxWaitMs);
      await refreshFilesFromDisk();
      options.renderings?.forgetRenderings?.();
    }
    if (await discoverUnits()) await refreshFilesFromDisk();
    // A newly found kustomization may be outside the folders scanned so far.
    if (await builds.refresh()) await refreshFilesFromDisk();
    handleClusterTargetChange();
    if (pruning.invalidate()) scheduleAllLiveReads(maxLiveAgeMs.edit);
  });
  const waitForDiskScan = (): Promise<void> => diskScanner.whenIdleOrTimeout(diskTimeoutMs);
  const analysisWithBuilds = extendAnalysisWithBuilds(graph, analysis, builds, (build) => [
    ...listChartCrds(snapshotSources, build).map(({ key }) => liveStore.answer(build.file.target, key).state),
    ...listUnitFindings(snapshotSources, build).map(({ message }) => message),
  ]);
  const changeEvents = createChangeEvents(graph, {
    analysis: analysisWithBuilds,
    listFiles: openFiles.listAll,
    waitForDiskReads: waitForDiskScan,
  });
  const unitPlacer =
    isBatch || options.openService === undefined
      ? undefined
      : createOpenUnitPlacer({ builds, analysis, placements, createService: () => session.createService() });
  const scheduler = createPollScheduler({
    live: liveStore,
    namespaces,
    pruning,
    matchContext: placements.matchContext,
    placeUnit: (file) => unitPlacer?.place(file),
    fetchReleaseRevisions: (file) => fetchReleaseRevisions(snapshotSources, builds, file),
    fetchPodPolicies: (file, maxAgeMs) => fetchPodPolicies(snapshotSources, analysis, file, maxAgeMs),
    listRelatedObjects: (file) => [
      ...listReleaseReads(snapshotSources, builds, file),
      ...listObjectsAtRisk(liveStore, documentCache, file),
      ...listClassesOfGrowingClaims(snapshotSources, file),
    ],
    documentCache,
    analysis,
    waitUntilReady: diskScanner.whenIdle,
    listOpenFiles: openFiles.listAll,
    isVisible,
    listDocumentsByPriority: builds.listDocumentsByPriority,
    advanceClock,
    keepsFresh,
    isBatch,
    debounceMs,
    objectsPerFile,
  });
  const verifications = createDryRuns({
    facts: snapshotSources.dryRunFacts,
    analysis,
    live: liveStore,
    cluster: clusters.loadAllowed,
    isHeld: builds.isStaleBuildKeptWhileTyping,
    maxDryRunsPerFile: objectsPerFile,
    onChange: changeEvents.notify,
  });

  /** Renders once typing has paused. */
  function scheduleRender(): void {
    clearTimeout(renderDebounceTimer);
    // Wait only half of the debounce delay, because the render itself takes at least the other half.
    renderDebounceTimer = setTimeout(() => {
      renderDebounceTimer = undefined;
      diskScanner.scanInBackground();
    }, debounceMs / 2);
  }

  function renderNow(): void {
    clearTimeout(renderDebounceTimer);
    renderDebounceTimer = undefined;
    diskScanner.scan([]);
  }

  function scheduleAllLiveReads(ageMs: number): void {
    for (const file of openFiles.listAll()) scheduler.scheduleLiveReads(file, ageMs);
  }

  /** Handles a settings or file change that points an open file at another cluster. */
  function handleClusterTargetChange(): void {
    if (!openFiles.haveTargetsChanged()) return;
    evictUnusedObjects(state);
    scheduleChartRender();
    scheduleAllLiveReads(maxLiveAgeMs.view);
  }

  /** Schedules a render if any chart is open, because a chart's output depends on the cluster's capabilities. */
  function scheduleChartRender(): void {
    options.renderings?.forgetRenderings?.();
    if (openFiles.listAll().some(({ unit }) => unit?.source.kind === "chart")) scheduleRender();
  }

  const revalidateVisibleSchemas = (): void => revalidateSchemas(state, openFiles.listAll().filter(isVisible));
  const revalidateTimer = keepsFresh ? setInterval(revalidateVisibleSchemas, schemaRevalidateIntervalMs) : undefined;

  /** Allows an immediate retry of failed clusters, since the user may have signed in. */
  async function resetClusterBackoff(): Promise<void> {
    (await clusters.getClientIfLoaded()?.catch(() => undefined))?.refresh();
  }

  /** Discards all cluster data after the target changed or access was revoked. */
  function resetClusterData(): void {
    discardClusterData(state);
    scheduleChartRender();
    scheduleAllLiveReads(maxLiveAgeMs.save);
  }
  const stopWatchingClusters = keepsFresh
    ? clusters.watchKubeconfigChanges(() => openFiles.listAll().map(({ target }) => target), resetClusterData)
    : undefined;

  disk.configure({ liveGlobs: options.settings["live.files"], trusted: options.trusted });
  diskScanner.scan();

  const session: Session & UnitPlanner = {
    ...createQueries({
      openFiles,
      analysis: analysisWithBuilds,
      builds,
      sources: snapshotSources,
      releases,
      verifications,
      clusters,
      objectLists,
      changeEvents,
      files: disk,
      waitUntilReady: waitForDiskScan,
      waitUntilReadyWhileTyping: async () => (diskScanner.isInBackground() ? undefined : waitForDiskScan()),
      updateClock: advanceClock,
      isVisible,
      typingPauseMs: keepsFresh ? 2 * debounceMs : 0,
    }),
    open(source) {
      const file = openFiles.add(source);
      diskScanner.scan();
      scheduler.scheduleLiveReads(file, maxLiveAgeMs.view);
    },
    change(uri, text, version) {
      const file = openFiles.get(uri);
      if (file === undefined) return;
      file.updateText(text, version);
      documentCache.onEdit(file);
      builds.onEdit(file);
      pruning.invalidate();
      if (builds.isBuildSource(file)) scheduleRender();
      changeEvents.onFileEdited(file);
      scheduler.scheduleLiveReads(file, maxLiveAgeMs.edit);
    },
    save(uri) {
      const file = openFiles.get(uri);
      if (file === undefined) return;
      documentCache.onSave(file);
      file.save();
      applierResolver.forgetRemovedObjects(file);
      if (file.role.kind === "rules") this.filesChanged([]);
      // For a source file, the rendered output is what gets applied.
      const appliedFile = builds.getBuild(file)?.file ?? file;
      if (appliedFile !== file) appliedFile.save();
      if (builds.isBuildSource(file)) renderNow();
      scheduler.scheduleLiveReads(appliedFile, maxLiveAgeMs.save);
      if (getConfig().settings["verify.onSave"])
        void scheduler.flushReads(appliedFile).then(() => (openFiles.get(uri) === file ? verifications.sendAll(appliedFile) : undefined));
    },
    close(uri) {
      const file = openFiles.get(uri);
      if (file === undefined) return;
      // Closing discards unsaved edits, so render again.
      if (builds.isBuildSource(file) || !file.isSaved) scheduleRender();
      scheduler.cancel(file);
      openFiles.remove(uri);
      applierResolver.onFileClosed(file, openFiles.listAll());
      analysis.onFileClosed();
      evictUnusedObjects(state);
    },
    setVisible(uris) {
      visibleUris = new Set(uris);
      scheduleAllLiveReads(maxLiveAgeMs.view);
    },
    settings: () => getConfig().settings,
    configure(settings, folders = []) {
      const oldConfig = getConfig();
      const newConfig = { ...oldConfig, settings, folders };
      if (isSameJson(oldConfig, newConfig)) return;
      configInput.set(newConfig);
      const hasSameReadSettings = isSameJson(selectClusterReadSettings(oldConfig), selectClusterReadSettings(newConfig));
      handleClusterTargetChange();
      if (hasSameReadSettings) return;
      disk.configure({ liveGlobs: settings["live.files"] });
      clusters.configure(settings, folders);
      resetClusterData();
      this.filesChanged();
    },
    setRoots(roots) {
      disk.configure({ roots });
      this.filesChanged();
    },
    connect(identities) {
      clusters.connect(identities);
      diskScanner.scan();
      void resetClusterBackoff();
      resetClusterData();
    },
    setContextOverrides(contexts) {
      configInput.set({ ...getConfig(), contexts: new Map(Object.entries(contexts)) });
      handleClusterTargetChange();
    },
    markWorkspaceTrusted() {
      disk.configure({ trusted: true });
      clusters.markWorkspaceTrusted();
      configInput.set({ ...getConfig(), trusted: true });
      handleClusterTargetChange();
      inventories.expireSearches();
      this.filesChanged();
      scheduleAllLiveReads(maxLiveAgeMs.save);
    },
    filesChanged(changed) {
      unitPlacer?.recheck();
      diskScanner.scan();
      crds.onFilesChanged(changed);
    },
    openRenderedUnit(rendered, isWanted) {
      const { uri } = builds.openPrerenderedBuild(rendered, isWanted);
      diskScanner.scan([]);
      return uri;
    },
    listLiveObjects: (file, resource) => objectLists.listAccessibleObjects(targets.resolve(file, disk.getRules(file)), resource),
    fetchLiveObject: (file, key) => fetchOnce(liveStore, targets.resolve(file, disk.getRules(file)), key),
    createService() {
      if (options.openService === undefined) throw new Error("Only a session from openSession can create a service");
      return options.openService(session.getServiceOptions());
    },
    async hasLiveObjects(file, rules) {
      await diskScanner.whenIdle();
      if (disk.hasSavedLiveObjects()) return true;
      const target = await clusters.resolveTarget(targets.resolve(file, rules));
      return "connected" in target && target.connected;
    },
    async whenFilesAreRead() {
      await diskScanner.whenIdle();
      if (!disk.index.hasCompletedFirstScan()) await crds.whenScansFinish();
      await diskScanner.whenIdle();
    },
    holdsLiveObjects: (file) => disk.getRole(file).kind === "savedLive",
    getServiceOptions() {
      const { settings, contexts, ...remainingConfig } = getConfig();
      const { connected: _, cluster: __, renderings: ___, openService: ____, ...inheritedOptions } = options;
      const { loadClient } = clusters;
      return {
        ...inheritedOptions,
        ...remainingConfig,
        // This session enforces consent: the child session only gets the consent-gated cluster client.
        settings: { ...settings, "cluster.connect": settings["cluster.connect"] === "off" ? "off" : "auto" },
        contexts: Object.fromEntries(contexts),
        ...(loadClient && { cluster: async () => ({ ...(await loadClient()), dispose: () => undefined }) }),
        applySetMode: "found",
      };
    },
    pauseReleaseSearches: inventories.pauseSearches,
    async waitForLiveReads(uri) {
      if (renderDebounceTimer !== undefined) renderNow();
      // In a large workspace, a file's deployer may be discovered late.
      await diskScanner.whenIdle();
      await crds.whenScansFinish();
      const file = openFiles.get(uri);
      if (file !== undefined) await scheduler.flushReads(file);
      // A file's builds are known only after the disk scan and the reads above have finished.
      for (const build of file === undefined ? [] : builds.listAllBuilds(file)) await scheduler.flushReads(build.file);
      await kinds.whenRequestsFinish();
      await crds.whenScansFinish();
      if (file !== undefined) await analysisWithBuilds.bringUpToDate(file);
    },
    refresh() {
      void resetClusterBackoff().then(revalidateVisibleSchemas);
      this.filesChanged();
      scheduleAllLiveReads(maxLiveAgeMs.save);
    },
    onRefresh: changeEvents.listen,
    dispose() {
      inventories.clear();
      clearInterval(revalidateTimer);
      clearTimeout(renderDebounceTimer);
      stopWatchingClusters?.();
      kinds.clear();
      scheduler.dispose();
      verifications.dispose();
      changeEvents.dispose();
      namespaces.evictAllExcept([]);
      liveStore.dispose();
      openFiles.clear();
    },
  };
  return session;
}

/** Strips the settings whose change requires no new cluster reads: how objects are applied, checked and displayed. */
function selectClusterReadSettings(config: SessionConfig): unknown {
  return JSON.parse(
    JSON.stringify(config, (key, value: unknown) => (/^(apply|changes|verify|rules|owners)\./.test(key) ? undefined : value)),
  );
}
