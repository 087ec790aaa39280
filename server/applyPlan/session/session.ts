/**
 * The asynchronous pipeline shared by the language server and the CLI.
 * Invariants: results reflect the latest text and live object; only a hover waits for the network, for 250 ms; a closed
 * file's state is dropped.
 *
 * The graph of `io/caching/graph.ts` tracks what depends on texts, live objects, schemas, settings and the time, which
 * moves in steps of 15 s. Whatever waits for the network or the disk is an input that arrives later. Rendering is
 * asynchronous and lies outside the graph, so the session invalidates builds and deletions itself.
 * `test/server/editor/session/randomWork.test.ts` plays random edits, and checks that every changed answer was
 * announced and equals that of a new session.
 *
 * A batch session reads only when its caller waits, in two rounds. Its clock stands still, so no answer expires.
 */

import { setImmediate } from "node:timers/promises";
import { isSameJson } from "../../io/caching/graph.ts";
import { projectConfigName } from "../../io/files/public.ts";
import { createFileAnalyzer } from "../analysis/analysis.ts";
import { type ChangeEvents, createChangeEvents } from "../analysis/changeEvents.ts";
import { shareDryRunFacts } from "../analysis/sharedDryRuns.ts";
import { createSnapshotDependencies } from "../analysis/snapshots.ts";
import { type AnalyzedFiles, extendAnalysisWithBuilds } from "../builds/buildAnalysis.ts";
import { createBuilds } from "../builds/builds.ts";
import { createChartTargets } from "../liveState/chartTargets.ts";
import type { SessionEnvironment } from "../liveState/environment.ts";
import { createSessionSources } from "../liveState/sources.ts";
import type { SessionConfig } from "../openFiles/targets.ts";
import { fetchOnce } from "../plan/unitLinks.ts";
import { createQueryContext, type QueryContext } from "../queries/context.ts";
import { createUnitQueries } from "../queries/unitQueries.ts";
import { createDryRuns, type DryRuns } from "../queries/verifications.ts";
import type { OwnershipService } from "../types/service.ts";
import type { ObjectQueries, PlanningSession, SessionHost, SessionOptions } from "../types/session.ts";
import { createOpenUnitPlacer } from "./placeOpenUnits.ts";
import { createPollScheduler, maxLiveAgeMs, type PollScheduler } from "./pollScheduler.ts";
import { createRefresher, evictUnusedObjects, type Refresher } from "./refresher.ts";
import { updateTexts } from "./updateTexts.ts";

interface SessionParts extends AnalyzedFiles, Pick<SessionHost, "filesChanged"> {
  readonly refresher: Refresher;
  readonly scheduler: PollScheduler;
  readonly changeEvents: ChangeEvents;
  readonly verifications: DryRuns;
}

export interface UnitSession extends SessionHost, PlanningSession, ObjectQueries {
  /** The context on which the editor builds its own queries. A batch run does not use it. */
  readonly queryContext: QueryContext;
}

export function createUnitSession(options: SessionOptions): UnitSession {
  const revisionListeners: (() => void)[] = [];
  const sessionSources = createSessionSources(options, {
    onGitOpsChange: () => refresher.scan([]),
    // A new schema may mean that a missing CRD was installed, so its objects can now be read.
    onSchemaChange: () => scheduler.scheduleAllLiveReads(maxLiveAgeMs.view),
    onObjectListChange: () => refresher.scan(),
    onNewRevision() {
      refresher.scheduleRender();
      for (const listener of revisionListeners) listener();
    },
  });
  const dependencies = createSnapshotDependencies(sessionSources, (file, deployer) =>
    builds.renderAvailableParts(file, deployer),
  );
  const dryRunFacts = shareDryRunFacts(dependencies.dryRunFacts, sessionSources, options.sharedDryRuns);
  const sources = { ...dependencies, dryRunFacts };
  const { files: disk, targets, openFiles, clusters, live, kinds, crds, inventories, objectLists } = sources;
  options.renderings?.setChartClusterLookup(createChartTargets(sources), sources.openReleases?.readForRendering);
  const builds = createBuilds(sources, (file) => scheduler.scheduleLiveReads(file, maxLiveAgeMs.view));
  const analyzedFiles: AnalyzedFiles = { sources, builds, analysis: createFileAnalyzer(sources, builds) };
  const analysis = extendAnalysisWithBuilds(analyzedFiles);
  const refresher = createRefresher(analyzedFiles, (maxAgeMs) => scheduler.scheduleAllLiveReads(maxAgeMs));
  const waitForDiskScan = (): Promise<void> => refresher.whenIdleOrTimeout(sources.diskTimeoutMs);
  const changeEvents = createChangeEvents(sources, analysis, waitForDiskScan, options.log);
  const unitPlacer =
    sources.isBatch || options.openService === undefined
      ? undefined
      : createOpenUnitPlacer(analyzedFiles, createService);
  const scheduler = createPollScheduler(analyzedFiles, refresher.whenIdle, unitPlacer);
  const verifications = createDryRuns(analyzedFiles, changeEvents.notify);
  const parts: SessionParts = {
    sources,
    analysis,
    builds,
    refresher,
    scheduler,
    changeEvents,
    verifications,
    filesChanged,
  };

  function filesChanged(changedPaths?: readonly string[]): void {
    if (changedPaths?.some((file) => file.endsWith(projectConfigName)) !== false) unitPlacer?.recheck();
    sources.commits.expire();
    refresher.scan();
    crds.onFilesChanged(changedPaths);
  }

  function createService(): OwnershipService {
    if (options.openService === undefined) throw new Error("Only a session from openSession can create a service");
    return options.openService(getServiceOptions(sources));
  }

  const kubeconfigListeners = [refresher.resetClusterData];
  function announceKubeconfigChange(): void {
    for (const listener of kubeconfigListeners) listener();
  }
  const stopWatchingClusters = sources.keepsFresh
    ? clusters.watchKubeconfigChanges(announceKubeconfigChange)
    : undefined;
  disk.configure({ liveGlobs: options.settings["live.files"], trusted: options.trusted });
  refresher.scan();

  const queryContext = createQueryContext({
    ...parts,
    waitUntilReady: waitForDiskScan,
    waitUntilReadyWhileTyping: async () => (refresher.isInBackground() ? undefined : waitForDiskScan()),
    isVisible: scheduler.isVisible,
    flushReads: scheduler.flushReads,
  });

  return {
    queryContext,
    ...createUnitQueries(queryContext),
    ...createFileHandlers(parts),
    ...createSettingHandlers(parts),
    ...createWaits(parts),
    filesChanged,
    createService,
    getServiceOptions: () => getServiceOptions(sources),
    setVisible: scheduler.setVisible,
    setFocused: scheduler.setFocused,
    settings: () => sources.config.get().settings,
    openRenderedUnit(rendered, isWanted) {
      const { uri } = builds.openPrerenderedBuild(rendered, isWanted);
      refresher.scan([]);
      return uri;
    },
    update(subject) {
      const update = updateTexts(analyzedFiles, subject);
      if (update !== "unusable") refresher.scan([]);
      return update;
    },
    listLiveObjects: (file, resource) =>
      objectLists.listAccessibleObjects(targets.resolve(file, disk.getRules(file)), resource),
    fetchLiveObject: (file, key) => fetchOnce(live, targets.resolve(file, disk.getRules(file)), key),
    holdsLiveObjects: (file) => disk.getRole(file).kind === "savedLive",
    pauseReleaseSearches: inventories.pauseSearches,
    onRefresh: changeEvents.listen,
    onKubeconfigChange: (listener) => void kubeconfigListeners.push(listener),
    onNewRevision: (listener) => void revisionListeners.push(listener),
    dispose() {
      inventories.clear();
      refresher.cancelRender();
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
}

function createFileHandlers(parts: SessionParts): Pick<SessionHost, "open" | "change" | "save" | "close"> {
  const { sources, analysis, builds, refresher, scheduler, changeEvents, verifications, filesChanged } = parts;
  const { config, openFiles, documentCache, appliers, pruning } = sources;
  return {
    open(source) {
      const file = openFiles.add(source);
      refresher.scan();
      scheduler.scheduleLiveReads(file, maxLiveAgeMs.view);
    },
    change(uri, text, version) {
      const file = openFiles.get(uri);
      if (file === undefined) return;
      file.updateText(text, version);
      documentCache.onEdit(file);
      builds.onEdit(file);
      sources.commits.onEdit(file);
      pruning.invalidate();
      if (builds.isBuildSource(file)) refresher.scheduleRender();
      changeEvents.onFileEdited(file);
      scheduler.scheduleLiveReads(file, maxLiveAgeMs.edit);
    },
    save(uri) {
      const file = openFiles.get(uri);
      if (file === undefined) return;
      documentCache.onSave(file);
      file.save();
      sources.commits.expire();
      appliers.forgetRemovedObjects(file);
      if (file.role.kind === "rules") filesChanged(file.path === undefined ? [] : [file.path]);
      // For a source file, the rendered output is what gets applied.
      const appliedFile = builds.getBuild(file)?.file ?? file;
      if (appliedFile !== file) appliedFile.save();
      if (builds.isBuildSource(file)) refresher.renderNow();
      scheduler.scheduleLiveReads(appliedFile, maxLiveAgeMs.save);
      if (config.get().settings["verify.onSave"])
        void scheduler
          .flushReads(appliedFile)
          .then(() => (openFiles.get(uri) === file ? verifications.sendAll(appliedFile) : undefined));
    },
    close(uri) {
      const file = openFiles.get(uri);
      if (file === undefined) return;
      // Closing discards unsaved edits, so render again.
      if (builds.isBuildSource(file) || !file.isSaved) refresher.scheduleRenderAfterClose();
      scheduler.cancel(file);
      openFiles.remove(uri);
      appliers.onFileClosed(file, openFiles.listAll());
      analysis.onFileClosed();
      evictUnusedObjects(sources);
    },
  };
}

type SettingHandlers = Pick<
  SessionHost,
  "configure" | "setRoots" | "connect" | "setContextOverrides" | "markWorkspaceTrusted" | "refresh"
>;

function createSettingHandlers({ sources, refresher, scheduler, filesChanged }: SessionParts): SettingHandlers {
  const { files: disk, config, clusters, inventories } = sources;

  /** Allows an immediate retry of failed clusters, since the user may have signed in. */
  async function resetClusterBackoff(): Promise<void> {
    (await clusters.getClientIfLoaded()?.catch(() => undefined))?.refresh();
  }

  return {
    configure(settings, folders = []) {
      const oldConfig = config.get();
      const newConfig = { ...oldConfig, settings, folders };
      if (isSameJson(oldConfig, newConfig)) return;
      config.set(newConfig);
      const hasSameReadSettings = isSameJson(
        selectClusterReadSettings(oldConfig),
        selectClusterReadSettings(newConfig),
      );
      refresher.handleClusterTargetChange();
      if (hasSameReadSettings) return;
      disk.configure({ liveGlobs: settings["live.files"] });
      refresher.resetClusterData();
      filesChanged();
    },
    setRoots(roots) {
      disk.configure({ roots });
      filesChanged();
    },
    connect(identities) {
      clusters.connect(identities);
      refresher.scan();
      void resetClusterBackoff();
      refresher.resetClusterData();
    },
    setContextOverrides(contexts) {
      config.set({ ...config.get(), contexts });
      refresher.handleClusterTargetChange();
    },
    markWorkspaceTrusted() {
      disk.configure({ trusted: true });
      config.set({ ...config.get(), trusted: true });
      refresher.handleClusterTargetChange();
      inventories.expireSearches();
      sources.openReleases?.clear();
      filesChanged();
      scheduler.scheduleAllLiveReads(maxLiveAgeMs.save);
    },
    refresh() {
      sources.rollouts.clear();
      sources.openReleases?.clear();
      sources.objectLists.expire();
      void resetClusterBackoff().then(scheduler.revalidateVisibleSchemas);
      filesChanged();
      scheduler.scheduleAllLiveReads(maxLiveAgeMs.save);
    },
  };
}

/**
 * Limits the files that wait for reads at once. Each holds several promises and closures, and garbage-collecting
 * thousands takes longer than the analysis.
 */
const maxWaitingFiles = 512;

type Waits = Pick<UnitSession, "hasLiveObjects" | "whenFilesAreRead" | "waitForLiveReads" | "waitForAllLiveReads">;

function createWaits(parts: SessionParts): Waits {
  const { sources, analysis, builds, refresher, scheduler } = parts;
  const { files: disk, targets, openFiles, clusters, kinds, crds } = sources;

  async function waitForLiveReads(uri: string): Promise<void> {
    if (refresher.isRenderScheduled()) refresher.renderNow();
    // In a large workspace, a file's deployer may be discovered late.
    await refresher.whenIdle();
    await crds.whenScansFinish();
    const file = openFiles.get(uri);
    if (file !== undefined) await scheduler.flushReads(file);
    // A file's builds are known only after the disk scan and the reads above have finished.
    for (const build of file === undefined ? [] : builds.listAllBuilds(file)) await scheduler.flushReads(build.file);
    await kinds.whenRequestsFinish();
    await crds.whenScansFinish();
    if (file === undefined) return;
    if (sources.isBatch) await scheduler.consultNeighbours(file);
    await analysis.bringUpToDate(file);
    // Only the editor's analysis reads the Git history in the background. Elsewhere, `bringUpToDate` has waited for it.
    if (sources.keepsFresh)
      for (const appliedFile of [file, ...builds.listAllBuilds(file).map((build) => build.file)])
        await analysis.waitForHistory(appliedFile);
  }

  return {
    waitForLiveReads,
    async waitForAllLiveReads(uris) {
      await refresher.whenIdle();
      const length = Math.ceil(uris.length / maxWaitingFiles);
      const groups = Array.from({ length }, (_, index) =>
        uris.slice(index * maxWaitingFiles, (index + 1) * maxWaitingFiles),
      );
      for (const group of groups) {
        const startedCount = group.flatMap((uri) => openFiles.get(uri) ?? []).filter(scheduler.startReads).length;
        // Reads are combined into one LIST request only if they start in the same turn of the event loop. So yield to
        // the event loop only if this group started no read.
        if (startedCount === 0 && groups.length > 1) await setImmediate();
      }
      for (const group of groups) await Promise.all(group.map(waitForLiveReads));
    },
    async hasLiveObjects(file, rules) {
      await refresher.whenIdle();
      if (disk.hasSavedLiveObjects()) return true;
      const target = await clusters.resolveTarget(targets.resolve(file, rules));
      return "connected" in target && target.connected;
    },
    async whenFilesAreRead() {
      if (refresher.isRenderScheduled()) refresher.renderNow();
      await refresher.whenIdle();
      if (!disk.index.hasCompletedFirstScan()) await crds.whenScansFinish();
      await refresher.whenIdle();
    },
  };
}

function getServiceOptions({ options, config, clusters: { loadClient } }: SessionEnvironment): SessionOptions {
  const { settings, ...remainingConfig } = config.get();
  const { connected: _, cluster: __, renderings: ___, openService: ____, ...inheritedOptions } = options;
  return {
    ...inheritedOptions,
    ...remainingConfig,
    // This session enforces consent: the child session only gets the consent-gated cluster client.
    settings: { ...settings, "cluster.connect": settings["cluster.connect"] === "off" ? "off" : "auto" },
    ...(loadClient && { cluster: async () => ({ ...(await loadClient()), dispose: () => undefined }) }),
    applySetMode: "found",
  };
}

/** Strips the settings whose change requires no new cluster reads: how objects are applied, checked and displayed. */
function selectClusterReadSettings(config: SessionConfig): unknown {
  return JSON.parse(
    JSON.stringify(config, (key, value: unknown) =>
      /^(apply|changes|verify|rules|owners)\./.test(key) ? undefined : value,
    ),
  );
}
