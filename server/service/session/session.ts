/**
 * The asynchronous pipeline shared by the language server and the CLI.
 * Invariants: results reflect the latest text and live object; only a hover waits for the network, for 250 ms; a closed file's
 * state is dropped.
 */

import { createFileAnalyzer } from "../../analysis/analysis.ts";
import { createChangeEvents } from "../../analysis/changeEvents.ts";
import { createSnapshotDependencies } from "../../analysis/snapshots.ts";
import { isSameJson } from "../../common/graph.ts";
import { createDiskScanner } from "../../documents/diskScanner.ts";
import type { SessionConfig } from "../../documents/targets.ts";
import { createChartTargets } from "../../live/chartTargets.ts";
import { createSessionSources } from "../../live/sources.ts";
import type { Session, SessionOptions, UnitPlanner } from "../../model/session.ts";
import { fetchOnce } from "../../plan/unitLinks.ts";
import { createQueries } from "../../queries/queries.ts";
import { createDryRuns } from "../../queries/verifications.ts";
import { type AnalyzedFiles, extendAnalysisWithBuilds } from "../../units/buildAnalysis.ts";
import { createBuilds } from "../../units/builds.ts";
import { createOpenUnitPlacer } from "../placement/placeOpenUnits.ts";
import { discardClusterData, evictUnusedObjects } from "./clusterData.ts";
import { createPollScheduler, maxLiveAgeMs } from "./pollScheduler.ts";

export function createSession(options: SessionOptions): Session & UnitPlanner {
  const { files: disk, diskTimeoutMs = 1_000 } = options;
  let renderDebounceTimer: ReturnType<typeof setTimeout> | undefined;

  const sessionSources = createSessionSources(options, {
    onGitOpsChange: () => diskScanner.scan([]),
    // A kind that was missing may have been installed.
    onSchemaChange: () => scheduleAllLiveReads(maxLiveAgeMs.view),
    onObjectListChange: () => diskScanner.scan(),
  });
  const sources = createSnapshotDependencies(sessionSources, (file, deployer) => builds.appliedBy(file, deployer));
  const { config, targets, openFiles, documentCache, clusters, live, kinds, crds, inventories, objectLists, appliers, pruning } = sources;
  options.renderings?.setChartClusterLookup?.(createChartTargets(sources));
  const builds = createBuilds(sources, (file) => scheduler.scheduleLiveReads(file, maxLiveAgeMs.view));
  const analyzedFiles: AnalyzedFiles = { sources, builds, analysis: createFileAnalyzer(sources, builds.isPartial) };
  const analysis = extendAnalysisWithBuilds(analyzedFiles);
  const refreshFilesFromDisk = async (): Promise<void> => {
    if (await disk.refresh(openFiles.listAll().flatMap(({ path = [] }) => path))) live.onSavedObjectsChanged();
    openFiles.onFilesChanged();
  };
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
  const changeEvents = createChangeEvents(sources, analysis, waitForDiskScan);
  const unitPlacer =
    sources.isBatch || options.openService === undefined ? undefined : createOpenUnitPlacer(analyzedFiles, () => session.createService());
  const scheduler = createPollScheduler(analyzedFiles, diskScanner.whenIdle, unitPlacer);
  const { scheduleAllLiveReads } = scheduler;
  const verifications = createDryRuns(analyzedFiles, changeEvents.notify);

  /** Renders once typing has paused. */
  function scheduleRender(): void {
    clearTimeout(renderDebounceTimer);
    // Wait only half of the debounce delay, because the render itself takes at least the other half.
    renderDebounceTimer = setTimeout(() => {
      renderDebounceTimer = undefined;
      diskScanner.scanInBackground();
    }, sources.debounceMs / 2);
  }

  function renderNow(): void {
    clearTimeout(renderDebounceTimer);
    renderDebounceTimer = undefined;
    diskScanner.scan([]);
  }

  /** Handles a settings or file change that points an open file at another cluster. */
  function handleClusterTargetChange(): void {
    if (!openFiles.haveTargetsChanged()) return;
    evictUnusedObjects(sources);
    scheduleChartRender();
    scheduleAllLiveReads(maxLiveAgeMs.view);
  }

  /** Schedules a render if any chart is open, because a chart's output depends on the cluster's capabilities. */
  function scheduleChartRender(): void {
    options.renderings?.forgetRenderings?.();
    if (openFiles.listAll().some(({ unit }) => unit?.source.kind === "chart")) scheduleRender();
  }

  /** Allows an immediate retry of failed clusters, since the user may have signed in. */
  async function resetClusterBackoff(): Promise<void> {
    (await clusters.getClientIfLoaded()?.catch(() => undefined))?.refresh();
  }

  /** Discards all cluster data after the target changed or access was revoked. */
  function resetClusterData(): void {
    discardClusterData(sources);
    scheduleChartRender();
    scheduleAllLiveReads(maxLiveAgeMs.save);
  }
  const stopWatchingClusters = sources.keepsFresh
    ? clusters.watchKubeconfigChanges(() => openFiles.listAll().map(({ target }) => target), resetClusterData)
    : undefined;

  disk.configure({ liveGlobs: options.settings["live.files"], trusted: options.trusted });
  diskScanner.scan();

  const session: Session & UnitPlanner = {
    ...createQueries({
      sources,
      analysis,
      builds,
      verifications,
      changeEvents,
      waitUntilReady: waitForDiskScan,
      waitUntilReadyWhileTyping: async () => (diskScanner.isInBackground() ? undefined : waitForDiskScan()),
      isVisible: scheduler.isVisible,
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
      appliers.forgetRemovedObjects(file);
      if (file.role.kind === "rules") this.filesChanged([]);
      // For a source file, the rendered output is what gets applied.
      const appliedFile = builds.getBuild(file)?.file ?? file;
      if (appliedFile !== file) appliedFile.save();
      if (builds.isBuildSource(file)) renderNow();
      scheduler.scheduleLiveReads(appliedFile, maxLiveAgeMs.save);
      if (config.get().settings["verify.onSave"])
        void scheduler.flushReads(appliedFile).then(() => (openFiles.get(uri) === file ? verifications.sendAll(appliedFile) : undefined));
    },
    close(uri) {
      const file = openFiles.get(uri);
      if (file === undefined) return;
      // Closing discards unsaved edits, so render again.
      if (builds.isBuildSource(file) || !file.isSaved) scheduleRender();
      scheduler.cancel(file);
      openFiles.remove(uri);
      appliers.onFileClosed(file, openFiles.listAll());
      analysis.onFileClosed();
      evictUnusedObjects(sources);
    },
    setVisible: scheduler.setVisible,
    settings: () => config.get().settings,
    configure(settings, folders = []) {
      const oldConfig = config.get();
      const newConfig = { ...oldConfig, settings, folders };
      if (isSameJson(oldConfig, newConfig)) return;
      config.set(newConfig);
      const hasSameReadSettings = isSameJson(selectClusterReadSettings(oldConfig), selectClusterReadSettings(newConfig));
      handleClusterTargetChange();
      if (hasSameReadSettings) return;
      disk.configure({ liveGlobs: settings["live.files"] });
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
      config.set({ ...config.get(), contexts });
      handleClusterTargetChange();
    },
    markWorkspaceTrusted() {
      disk.configure({ trusted: true });
      config.set({ ...config.get(), trusted: true });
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
    fetchLiveObject: (file, key) => fetchOnce(live, targets.resolve(file, disk.getRules(file)), key),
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
      const { settings, ...remainingConfig } = config.get();
      const { connected: _, cluster: __, renderings: ___, openService: ____, ...inheritedOptions } = options;
      const { loadClient } = clusters;
      return {
        ...inheritedOptions,
        ...remainingConfig,
        // This session enforces consent: the child session only gets the consent-gated cluster client.
        settings: { ...settings, "cluster.connect": settings["cluster.connect"] === "off" ? "off" : "auto" },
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
      if (file !== undefined) await analysis.bringUpToDate(file);
    },
    refresh() {
      void resetClusterBackoff().then(scheduler.revalidateVisibleSchemas);
      this.filesChanged();
      scheduleAllLiveReads(maxLiveAgeMs.save);
    },
    onRefresh: changeEvents.listen,
    dispose() {
      inventories.clear();
      clearTimeout(renderDebounceTimer);
      stopWatchingClusters?.();
      kinds.clear();
      scheduler.dispose();
      verifications.dispose();
      changeEvents.dispose();
      sources.namespaces.evictAllExcept([]);
      live.dispose();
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
