/**
 * The asynchronous pipeline shared by the language server and the CLI.
 * Invariants: results reflect the latest text and live object; only a hover waits for the network, for 250 ms; a closed file's
 * state is dropped.
 */

import { memoize } from "../../shared/ownership/memoize.ts";
import { createAnalysis } from "../analysis/analysis.ts";
import { createAppliers } from "../analysis/appliers.ts";
import { createChangeEvents } from "../analysis/changeEvents.ts";
import { createPruning } from "../analysis/pruning.ts";
import { createGraph, isSameText } from "../common/graph.ts";
import { createDiskScanner } from "../documents/diskScanner.ts";
import { createDocumentCache } from "../documents/documentCache.ts";
import { createHistory } from "../documents/history.ts";
import type { OpenFile } from "../documents/openFile.ts";
import { createOpenFiles } from "../documents/openFiles.ts";
import { createTargets, getTargetedObjectId, type SessionConfig, targetId } from "../documents/targets.ts";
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
import { listChartCrdsOfFile } from "../units/chartCrds.ts";
import { createPollScheduler } from "./pollScheduler.ts";

/** The interval at which the schemas of visible kinds are revalidated. */
const revalidateMs = 30_000;
/** The clock's granularity. It can be coarse because ages are shown in minutes. */
const tickMs = 15_000;
/** The age in ms above which a live object is reread on edit, on becoming visible, and on save. */
const maxAge = { edit: 30_000, view: 5_000, save: 0 };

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
  let visible: ReadonlySet<string> | undefined;
  let renderTimer: ReturnType<typeof setTimeout> | undefined;

  const graph = createGraph();
  const time = graph.input(now(), (before, after) => Math.abs(after - before) < tickMs);
  const tick = (): void => time.set(now());
  const clock = (): number => time.get();

  const config = graph.input<SessionConfig>({
    settings: options.settings,
    folders: options.folders ?? [],
    trusted: options.trusted,
    contexts: new Map(Object.entries(options.contexts ?? {})),
  });
  const configured = (): SessionConfig => config.get();

  const documentCache = createDocumentCache(graph, { recovers: keepsFresh, isBatch });
  const crds = createCrdLookup(graph, disk, () => diskScanner.scan([]));
  // A missing kind may have been installed, so reread objects when schemas change.
  const kinds = createKinds(graph, { custom: crds.kind, log, isBatch, onChange: () => scheduleAll(maxAge.view) });
  const targets = createTargets(graph, { configured, flags, clock });
  const open = createOpenFiles(graph, disk, targets);
  const clusters = createClusters(options);
  options.renderings?.useChartTargets?.(createChartTargets({ files: disk, targets, clusters, given: options.capabilities }));
  const live = createLiveStore(graph, {
    files: disk,
    kinds,
    loadCluster: clusters.load,
    configured,
    now,
    clock,
    log,
  });
  const namespaces = createNamespaces(graph, {
    live,
    cluster: () => clusters.load?.(),
    now,
    clock,
    log,
    scanWorkspace: crds.scanWorkspace,
  });
  const history = createHistory(documentCache);
  // A namespace from settings or `.field-ownership.yaml` is only a default. Only the flag can conflict with an object's own.
  const namespaceFlag = flags && options.anyNamespace !== true ? options.settings["cluster.namespace"] || undefined : undefined;
  const releases = createReleases(graph, {
    given: options.released ?? "",
    upgradeFlags: options.upgradeFlags,
    live,
    cluster: clusters.loadAllowed,
    objects: open.objects,
  });
  const appliers = createAppliers(graph, { live, kinds, releases, documentCache });
  const inventories = createInventories(graph, { live, releases, cluster: clusters.loadAllowed, now });
  const pruning = createPruning(graph, {
    live,
    inventories,
    documentCache,
    renderUnit: (file, deployer) => builds.appliedBy(file, deployer),
  });
  const sources = { live, kinds, documentCache, appliers, namespaces, pruning, crds, history, releases, namespaceFlag, clock };
  // Thousands of files ask for the same list.
  const withoutPartialBuilds = memoize((files: readonly OpenFile[]) => files.filter((file) => !builds.isPartial(file)));
  const analysis = createAnalysis(graph, {
    ...sources,
    companions: (file) => (together === undefined || builds.isPartial(file) ? [file] : withoutPartialBuilds(open.listInSameCluster(file))),
    oneCommand: together === "applied",
    keepsSnapshots: options.keepsSnapshots === true,
    debounceMs,
    log,
  });
  const builds = createBuilds(graph, open, {
    renderings: options.renderings,
    onOpen: (file) => scheduler.schedule(file, maxAge.view),
    onRemove: appliers.removeVote,
    getLiveAnswers: ({ parts, target }) =>
      parts.flatMap((part) => documentCache.summary(part).objects.map(({ key }) => live.answer(target, key))),
    deploysToOtherCluster: (file) => file.deployers.some((deployer) => appliers.appliesToOtherCluster(file, deployer)),
  });
  const isInView = ({ uri }: OpenFile): boolean => visible?.has(uri) ?? true;
  const isVisible = (file: OpenFile): boolean =>
    open.get(file.uri) === file && (isInView(file) || builds.listSourceFiles(file).some(isInView));
  const rereadDisk = async (): Promise<void> => {
    if (await disk.refresh(open.all().flatMap(({ path = [] }) => path))) live.filesChanged();
    open.filesChanged();
  };
  const objectLists = createObjectLists(clusters, now, () => diskScanner.scan());
  const discoverUnits = (): Promise<boolean> | undefined =>
    options.renderings?.discover?.({
      open: new Map(
        open.all().flatMap((file) => (file.path === undefined || builds.listSourceFiles(file).length > 0 ? [] : [[file.path, file.text]])),
      ),
      listLiveObjects: (file, resource) => objectLists.peek(targets.resolve(file, disk.getRules(file)), resource),
    });
  const diskScanner = createDiskScanner(async () => {
    if (open.all().some(({ path }) => path !== undefined)) await crds.scanGitOps(diskTimeoutMs / 2);
    await rereadDisk();
    if (await discoverUnits()) await rereadDisk();
    // A newly found kustomization may be outside the folders scanned so far.
    if (await builds.refresh()) await rereadDisk();
    handleTargetChange();
    if (pruning.invalidate()) scheduleAll(maxAge.edit);
  });
  const ready = (): Promise<void> => diskScanner.whenIdleOrTimeout(diskTimeoutMs);
  const analysisWithBuilds = withBuilds(graph, analysis, builds);
  const changeEvents = createChangeEvents(graph, { analysis: analysisWithBuilds, files: open.all, ready });
  const scheduler = createPollScheduler({
    live,
    namespaces,
    pruning,
    listChartCrds: (file) => listChartCrdsOfFile(sources, builds, file),
    documentCache,
    analysis,
    ready: diskScanner.whenIdle,
    files: open.all,
    isVisible,
    listByPriority: builds.listByPriority,
    tick,
    keepsFresh,
    isBatch,
    debounceMs,
    objectsPerFile,
  });
  const verifications = createVerifications({
    analysis,
    live,
    cluster: clusters.loadAllowed,
    isHeld: builds.isHeld,
    maxObjects: objectsPerFile,
    onChange: changeEvents.notify,
  });

  /** Renders once typing has paused. */
  function scheduleRender(): void {
    clearTimeout(renderTimer);
    // The render itself takes at least the rest of the debounce delay.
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

  function scheduleAll(ageMs: number): void {
    for (const file of open.all()) scheduler.schedule(file, ageMs);
  }

  /** Handles a settings or file change that points an open file at another cluster. */
  function handleTargetChange(): void {
    if (!open.haveTargetsChanged()) return;
    evictUnused();
    renderChartsAgain();
    scheduleAll(maxAge.view);
  }

  /** Charts render by the capabilities of their cluster. */
  function renderChartsAgain(): void {
    if (open.all().some(({ unit }) => unit?.source.kind === "chart")) scheduleRender();
  }

  /** Evicts cached objects that no open file refers to. */
  function evictUnused(): void {
    const objects = open.objects();
    const ids = new Set([...objects, ...open.all().flatMap(pruning.missing)].map(({ target, key }) => getTargetedObjectId(target, key)));
    namespaces.keepOnly(objects);
    releases.keepOnly(ids);
    live.keepOnly(ids);
  }

  /** Revalidates the schemas of visible files, since a CRD can change without any object changing. */
  function revalidateSchemas(): void {
    const visibleFiles = open.all().filter(isVisible);
    const hasKind = ({ parts }: OpenFile, kind: string): boolean =>
      parts.some(({ summary }) => summary?.objects.some(({ key }) => key.kind === kind));
    kinds.revalidate((target, kind) => visibleFiles.some((file) => targetId(file.target) === targetId(target) && hasKind(file, kind)));
  }
  const revalidateTimer = keepsFresh ? setInterval(revalidateSchemas, revalidateMs) : undefined;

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
    live.keepOnly(new Set());
    renderChartsAgain();
    scheduleAll(maxAge.save);
  }
  const stopWatching = keepsFresh ? clusters.watch(() => open.all().map(({ target }) => target), resetClusterData) : undefined;

  disk.configure({ liveGlobs: options.settings["live.files"], trusted: options.trusted });
  diskScanner.scan();

  return {
    ...createQueries({
      open,
      analysis: analysisWithBuilds,
      builds,
      sources,
      releases,
      verifications,
      clusters,
      objectLists,
      changeEvents,
      files: disk,
      ready,
      readyWhileTyping: async () => (diskScanner.isInBackground() ? undefined : ready()),
      tick,
      isVisible,
      typingPauseMs: keepsFresh ? 2 * debounceMs : 0,
    }),
    open(source) {
      const file = open.add(source);
      diskScanner.scan();
      scheduler.schedule(file, maxAge.view);
    },
    change(uri, text, version) {
      const file = open.get(uri);
      if (file === undefined) return;
      file.change(text, version);
      documentCache.onEdit(file);
      builds.onEdit(file);
      pruning.invalidate();
      if (builds.isBuilt(file)) scheduleRender();
      changeEvents.edited(file);
      scheduler.schedule(file, maxAge.edit);
    },
    save(uri) {
      const file = open.get(uri);
      if (file === undefined) return;
      documentCache.onSave(file);
      file.save();
      appliers.forgetRemovedObjects(file);
      if (file.role.kind === "rules") this.filesChanged([]);
      // For a source file, the rendered output is what gets applied.
      const applied = builds.getBuild(file)?.file ?? file;
      if (applied !== file) applied.save();
      if (builds.isBuilt(file)) renderNow();
      scheduler.schedule(applied, maxAge.save);
      if (configured().settings["verify.onSave"])
        void scheduler.settle(applied).then(() => (open.get(uri) === file ? verifications.runAll(applied) : undefined));
    },
    close(uri) {
      const file = open.get(uri);
      if (file === undefined) return;
      // Closing discards unsaved edits, so render again.
      if (builds.isBuilt(file) || !file.isSaved) scheduleRender();
      scheduler.cancel(file);
      open.remove(uri);
      appliers.closed(file, open.all());
      analysis.closed();
      evictUnused();
    },
    setVisible(uris) {
      visible = new Set(uris);
      scheduleAll(maxAge.view);
    },
    settings: () => configured().settings,
    configure(settings, folders = []) {
      const before = configured();
      const next = { ...before, settings, folders };
      if (isSameText(before, next)) return;
      config.set(next);
      const sameReads = isSameText(selectReadSettings(before), selectReadSettings(next));
      handleTargetChange();
      if (sameReads) return;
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
      config.set({ ...configured(), contexts: new Map(Object.entries(contexts)) });
      handleTargetChange();
    },
    trust() {
      disk.configure({ trusted: true });
      clusters.trust();
      config.set({ ...configured(), trusted: true });
      handleTargetChange();
      inventories.expire();
      this.filesChanged();
      scheduleAll(maxAge.save);
    },
    filesChanged(changed) {
      diskScanner.scan();
      crds.filesChanged(changed);
    },
    openRendered(rendered, isWanted) {
      const { uri } = builds.pin(rendered, isWanted);
      diskScanner.scan([]);
      return uri;
    },
    listLiveObjects: (file, resource) => objectLists.read(targets.resolve(file, disk.getRules(file)), resource),
    createService() {
      const { settings, contexts, ...now } = configured();
      const { connected: _, cluster: __, renderings: ___, openService, ...others } = options;
      if (openService === undefined) throw new Error("Only a session from openSession can create a service");
      const { load } = clusters;
      return openService({
        ...others,
        ...now,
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
      const file = open.get(uri);
      if (file !== undefined) await scheduler.settle(file);
      // The file's builds are only known at this point.
      const built = file === undefined ? [] : (builds.getBuild(file) ?? builds.listCandidates(file));
      for (const { file: one } of [built, file === undefined ? [] : builds.listConfiguredBy(file)].flat()) await scheduler.settle(one);
      await kinds.settled();
      await crds.settled();
      if (file !== undefined) await analysisWithBuilds.bringUpToDate(file);
    },
    refresh() {
      void resetBackoff().then(revalidateSchemas);
      this.filesChanged();
      scheduleAll(maxAge.save);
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
      live.dispose();
      open.clear();
    },
  };
}

/** Strips the settings whose change requires no new cluster reads: how objects are applied, checked and displayed. */
function selectReadSettings(analysisWithBuilds: SessionConfig): unknown {
  return JSON.parse(
    JSON.stringify(analysisWithBuilds, (key, value: unknown) => (/^(apply|verify|rules|owners)\./.test(key) ? undefined : value)),
  );
}
