/**
 * The asynchronous pipeline shared by the language server and the CLI.
 * Invariants: results reflect the latest text and live object; only a hover waits for the network, for 250 ms; a closed file's
 * state is dropped.
 */

import { memoize } from "../../shared/ownership/memoize.ts";
import { createAnalysis } from "../analysis/analysis.ts";
import { createApplierResolver } from "../analysis/appliers.ts";
import { createChangeEvents } from "../analysis/changeEvents.ts";
import { createPruning } from "../analysis/pruning.ts";
import { createGraph, isSameJson } from "../common/graph.ts";
import { createDiskScanner } from "../documents/diskScanner.ts";
import { createDocumentCache } from "../documents/documentCache.ts";
import { createObjectHistory } from "../documents/history.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { createOpenFiles } from "../documents/openFiles.ts";
import { createTargetResolver, getTargetedObjectId, getTargetId, type SessionConfig } from "../documents/targets.ts";
import { createChartTargets } from "../live/chartTargets.ts";
import { createClusters } from "../live/clusters.ts";
import { createCrdLookup } from "../live/crds.ts";
import { createInventories } from "../live/inventories.ts";
import { createKinds } from "../live/kinds.ts";
import { createLiveStore } from "../live/liveStore.ts";
import { createNamespaces } from "../live/namespaces.ts";
import { createObjectLists } from "../live/objectLists.ts";
import { createReleases } from "../live/releases.ts";
import type { Session, SessionOptions } from "../model/session.ts";
import { createQueries } from "../queries/queries.ts";
import { createVerifications } from "../queries/verifications.ts";
import { createBuilds, withBuilds } from "../units/builds.ts";
import { listChartCrds, listChartCrdsOfFile } from "../units/chartCrds.ts";
import { createPollScheduler } from "./pollScheduler.ts";

/** The interval at which the schemas of visible kinds are revalidated. */
const revalidateIntervalMs = 30_000;
/** The clock's granularity. It can be coarse because ages are shown in minutes. */
const clockResolutionMs = 15_000;
/** The age in ms above which a live object is reread on edit, on becoming visible, and on save. */
const maxLiveAgeMs = { edit: 30_000, view: 5_000, save: 0 };

export function createSession(options: SessionOptions): Session {
  const {
    files: disk,
    now,
    flags = false,
    together,
    debounceMs = 300,
    diskTimeoutMs = 1_000,
    objectsPerFile = 50,
    keepsFresh = false,
    isBatch = false,
    log = () => undefined,
  } = options;
  let visibleUris: ReadonlySet<string> | undefined;
  let renderTimer: ReturnType<typeof setTimeout> | undefined;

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

  const documentCache = createDocumentCache(graph, { recoversFromErrors: keepsFresh, isBatch });
  const crds = createCrdLookup(graph, disk, () => diskScanner.scan([]));
  // A kind that was missing may have been installed, so reread live objects when schemas change.
  const kinds = createKinds(graph, { custom: crds.kind, log, isBatch, onChange: () => scheduleAllReads(maxLiveAgeMs.view) });
  const targets = createTargetResolver(graph, { getSessionConfig: getConfig, isFromCliFlags: flags, clock });
  const openFiles = createOpenFiles(graph, disk, targets);
  const clusters = createClusters(options);
  options.renderings?.useChartTargets?.(createChartTargets({ files: disk, targets, clusters, given: options.capabilities }));
  const liveStore = createLiveStore(graph, {
    files: disk,
    kinds,
    loadCluster: clusters.load,
    configured: getConfig,
    now,
    clock,
    log,
  });
  const namespaces = createNamespaces(graph, {
    live: liveStore,
    cluster: () => clusters.load?.(),
    now,
    clock,
    log,
    scanWorkspace: crds.scanWorkspace,
  });
  const history = createObjectHistory(documentCache);
  // A namespace from settings or `.field-ownership.yaml` is only a default. Only the `-n` flag can conflict with an object's own namespace.
  const namespaceFlag = flags && options.anyNamespace !== true ? options.settings["cluster.namespace"] || undefined : undefined;
  const releases = createReleases(graph, {
    given: options.released ?? "",
    upgradeFlags: options.upgradeFlags,
    live: liveStore,
    cluster: clusters.loadAllowed,
    objects: openFiles.listObjectKeys,
  });
  const appliers = createApplierResolver(graph, { live: liveStore, kinds, releases, documentCache });
  const inventories = createInventories(graph, { live: liveStore, releases, cluster: clusters.loadAllowed, now });
  const pruning = createPruning(graph, {
    live: liveStore,
    inventories,
    documentCache,
    renderUnit: (file, deployer) => builds.appliedBy(file, deployer),
  });
  const snapshotSources = {
    live: liveStore,
    kinds,
    documentCache,
    appliers,
    namespaces,
    pruning,
    crds,
    history,
    releases,
    namespaceFlag,
    clock,
  };
  // Memoized, because thousands of files may filter the same list.
  const withoutPartialBuilds = memoize((files: readonly OpenFile[]) => files.filter((file) => !builds.isPartial(file)));
  const analysis = createAnalysis(graph, {
    ...snapshotSources,
    listCompanionFiles: (file) =>
      together === undefined || builds.isPartial(file) ? [file] : withoutPartialBuilds(openFiles.listInSameCluster(file)),
    isSingleCommand: together === "applied",
    keepsSnapshots: options.keepsSnapshots === true,
    debounceMs,
    log,
  });
  const builds = createBuilds(graph, openFiles, {
    renderings: options.renderings,
    onOpen: (file) => scheduler.schedule(file, maxLiveAgeMs.view),
    onRemove: appliers.removeVote,
    getLiveAnswers: ({ parts, target }) =>
      parts.flatMap((part) => documentCache.summary(part).objects.map(({ key }) => liveStore.answer(target, key))),
    deploysToOtherCluster: (file) => file.deployers.some((deployer) => appliers.appliesToOtherCluster(file, deployer)),
  });
  const isInView = ({ uri }: OpenFile): boolean => visibleUris?.has(uri) ?? true;
  const isVisible = (file: OpenFile): boolean =>
    openFiles.get(file.uri) === file && (isInView(file) || builds.listSourceFiles(file).some(isInView));
  const rereadDisk = async (): Promise<void> => {
    if (await disk.refresh(openFiles.listAll().flatMap(({ path = [] }) => path))) liveStore.filesChanged();
    openFiles.onFilesChanged();
  };
  const objectLists = createObjectLists(clusters, now, () => diskScanner.scan());
  const discoverUnits = (): Promise<boolean> | undefined =>
    options.renderings?.discover?.({
      open: new Map(
        openFiles
          .listAll()
          .flatMap((file) => (file.path === undefined || builds.listSourceFiles(file).length > 0 ? [] : [[file.path, file.text]])),
      ),
      listLiveObjects: (file, resource) => objectLists.peek(targets.resolve(file, disk.getRules(file)), resource),
    });
  const diskScanner = createDiskScanner(async () => {
    if (openFiles.listAll().some(({ path }) => path !== undefined)) await crds.scanGitOps(diskTimeoutMs / 2);
    await rereadDisk();
    if (await discoverUnits()) await rereadDisk();
    // A newly found kustomization may be outside the folders scanned so far.
    if (await builds.refresh()) await rereadDisk();
    handleTargetChange();
    if (pruning.invalidate()) scheduleAllReads(maxLiveAgeMs.edit);
  });
  const waitForDiskScan = (): Promise<void> => diskScanner.whenIdleOrTimeout(diskTimeoutMs);
  const analysisWithBuilds = withBuilds(graph, analysis, builds, (build) =>
    listChartCrds(snapshotSources, build).map(({ key }) => liveStore.answer(build.file.target, key).state),
  );
  const changeEvents = createChangeEvents(graph, {
    analysis: analysisWithBuilds,
    listFiles: openFiles.listAll,
    waitForDiskReads: waitForDiskScan,
  });
  const scheduler = createPollScheduler({
    live: liveStore,
    namespaces,
    pruning,
    listChartCrds: (file) => listChartCrdsOfFile(snapshotSources, builds, file),
    documentCache,
    analysis,
    waitUntilReady: diskScanner.whenIdle,
    listOpenFiles: openFiles.listAll,
    isVisible,
    listByPriority: builds.listByPriority,
    advanceClock,
    keepsFresh,
    isBatch,
    debounceMs,
    objectsPerFile,
  });
  const verifications = createVerifications({
    analysis,
    live: liveStore,
    cluster: clusters.loadAllowed,
    isHeld: builds.isKeptWhileTyping,
    maxObjects: objectsPerFile,
    onChange: changeEvents.notify,
  });

  /** Renders once typing has paused. */
  function scheduleRender(): void {
    clearTimeout(renderTimer);
    // Wait only half of the debounce delay, because the render itself takes at least the other half.
    renderTimer = setTimeout(() => {
      renderTimer = undefined;
      diskScanner.scanInBackground();
    }, debounceMs / 2);
  }

  function renderNow(): void {
    clearTimeout(renderTimer);
    renderTimer = undefined;
    diskScanner.scan([]);
  }

  function scheduleAllReads(ageMs: number): void {
    for (const file of openFiles.listAll()) scheduler.schedule(file, ageMs);
  }

  /** Handles a settings or file change that points an open file at another cluster. */
  function handleTargetChange(): void {
    if (!openFiles.haveTargetsChanged()) return;
    evictUnusedObjects();
    scheduleChartRender();
    scheduleAllReads(maxLiveAgeMs.view);
  }

  /** Schedules a render if any chart is open, because a chart's output depends on the cluster's capabilities. */
  function scheduleChartRender(): void {
    if (openFiles.listAll().some(({ unit }) => unit?.source.kind === "chart")) scheduleRender();
  }

  /** Evicts cached objects that no open file refers to. */
  function evictUnusedObjects(): void {
    const objects = openFiles.listObjectKeys();
    const usedObjectIds = new Set(
      [...objects, ...openFiles.listAll().flatMap(pruning.listMissingObjects)].map(({ target, key }) => getTargetedObjectId(target, key)),
    );
    namespaces.keepOnly(objects);
    releases.keepOnly(usedObjectIds);
    liveStore.keepOnly(usedObjectIds);
  }

  /** Revalidates the schemas of visible files, since a CRD can change without any object changing. */
  function revalidateSchemas(): void {
    const visibleFiles = openFiles.listAll().filter(isVisible);
    const hasKind = ({ parts }: OpenFile, kind: string): boolean =>
      parts.some(({ summary }) => summary?.objects.some(({ key }) => key.kind === kind));
    kinds.revalidate((target, kind) =>
      visibleFiles.some((file) => getTargetId(file.target) === getTargetId(target) && hasKind(file, kind)),
    );
  }
  const revalidateTimer = keepsFresh ? setInterval(revalidateSchemas, revalidateIntervalMs) : undefined;

  /** Allows an immediate retry of failed clusters, since the user may have signed in. */
  async function resetBackoff(): Promise<void> {
    (await clusters.loaded()?.catch(() => undefined))?.refresh();
  }

  /** Discards all cluster data after the target changed or access was revoked. */
  function resetClusterData(): void {
    kinds.clear();
    appliers.reset();
    namespaces.keepOnly([]);
    releases.keepOnly(new Set());
    inventories.clear();
    liveStore.keepOnly(new Set());
    scheduleChartRender();
    scheduleAllReads(maxLiveAgeMs.save);
  }
  const stopWatching = keepsFresh ? clusters.watch(() => openFiles.listAll().map(({ target }) => target), resetClusterData) : undefined;

  disk.configure({ liveGlobs: options.settings["live.files"], trusted: options.trusted });
  diskScanner.scan();

  return {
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
      tick: advanceClock,
      isVisible,
      typingPauseMs: keepsFresh ? 2 * debounceMs : 0,
    }),
    open(source) {
      const file = openFiles.add(source);
      diskScanner.scan();
      scheduler.schedule(file, maxLiveAgeMs.view);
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
      scheduler.schedule(file, maxLiveAgeMs.edit);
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
      scheduler.schedule(appliedFile, maxLiveAgeMs.save);
      if (getConfig().settings["verify.onSave"])
        void scheduler.flushReads(appliedFile).then(() => (openFiles.get(uri) === file ? verifications.runAll(appliedFile) : undefined));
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
      evictUnusedObjects();
    },
    setVisible(uris) {
      visibleUris = new Set(uris);
      scheduleAllReads(maxLiveAgeMs.view);
    },
    settings: () => getConfig().settings,
    configure(settings, folders = []) {
      const oldConfig = getConfig();
      const newConfig = { ...oldConfig, settings, folders };
      if (isSameJson(oldConfig, newConfig)) return;
      configInput.set(newConfig);
      const hasSameReadSettings = isSameJson(selectReadSettings(oldConfig), selectReadSettings(newConfig));
      handleTargetChange();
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
      void resetBackoff();
      resetClusterData();
    },
    chooseContexts(contexts) {
      configInput.set({ ...getConfig(), contexts: new Map(Object.entries(contexts)) });
      handleTargetChange();
    },
    trust() {
      disk.configure({ trusted: true });
      clusters.trust();
      configInput.set({ ...getConfig(), trusted: true });
      handleTargetChange();
      inventories.expire();
      this.filesChanged();
      scheduleAllReads(maxLiveAgeMs.save);
    },
    filesChanged(changed) {
      diskScanner.scan();
      crds.filesChanged(changed);
    },
    openRendered(rendered, isWanted) {
      const { uri } = builds.pinRenderedUnit(rendered, isWanted);
      diskScanner.scan([]);
      return uri;
    },
    listLiveObjects: (file, resource) => objectLists.search(targets.resolve(file, disk.getRules(file)), resource),
    createService() {
      const { settings, contexts, ...remainingConfig } = getConfig();
      const { connected: _, cluster: __, renderings: ___, openService, ...inheritedOptions } = options;
      if (openService === undefined) throw new Error("Only a session from openSession can create a service");
      const { load } = clusters;
      return openService({
        ...inheritedOptions,
        ...remainingConfig,
        // This session enforces consent: the child session only gets the consent-gated cluster client.
        settings: { ...settings, "cluster.connect": settings["cluster.connect"] === "off" ? "off" : "auto" },
        contexts: Object.fromEntries(contexts),
        ...(load && { cluster: async () => ({ ...(await load()), dispose: () => undefined }) }),
        together: "found",
      });
    },
    async settled(uri) {
      if (renderTimer !== undefined) renderNow();
      // In a large workspace, a file's deployer may be discovered late.
      await diskScanner.whenIdle();
      await crds.settled();
      const file = openFiles.get(uri);
      if (file !== undefined) await scheduler.flushReads(file);
      // A file's builds are known only after the disk scan and the reads above have finished.
      for (const { file: buildFile } of file === undefined ? [] : builds.listInnerBuilds(file)) await scheduler.flushReads(buildFile);
      const fileBuilds = file === undefined ? [] : (builds.getBuild(file) ?? builds.listCandidateBuilds(file));
      for (const { file: buildFile } of [fileBuilds, file === undefined ? [] : builds.listConfiguredBuilds(file)].flat())
        await scheduler.flushReads(buildFile);
      await kinds.settled();
      await crds.settled();
      if (file !== undefined) await analysisWithBuilds.bringUpToDate(file);
    },
    refresh() {
      void resetBackoff().then(revalidateSchemas);
      this.filesChanged();
      scheduleAllReads(maxLiveAgeMs.save);
    },
    onRefresh: changeEvents.listen,
    dispose() {
      inventories.clear();
      clearInterval(revalidateTimer);
      clearTimeout(renderTimer);
      stopWatching?.();
      kinds.clear();
      scheduler.dispose();
      verifications.dispose();
      changeEvents.dispose();
      namespaces.keepOnly([]);
      liveStore.dispose();
      openFiles.clear();
    },
  };
}

/** Strips the settings whose change requires no new cluster reads: how objects are applied, checked and displayed. */
function selectReadSettings(config: SessionConfig): unknown {
  return JSON.parse(JSON.stringify(config, (key, value: unknown) => (/^(apply|verify|rules|owners)\./.test(key) ? undefined : value)));
}
