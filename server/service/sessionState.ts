import { createApplierResolver } from "../analysis/appliers.ts";
import { createDryRunFactStore } from "../analysis/dryRunFacts.ts";
import { createPlacementResolver } from "../analysis/placements.ts";
import { createPruneAnalyzer } from "../analysis/pruning.ts";
import type { SnapshotDependencies } from "../analysis/snapshots.ts";
import type { IncrementalGraph } from "../common/graph.ts";
import { createDocumentCache } from "../documents/documentCache.ts";
import { createObjectHistory } from "../documents/history.ts";
import { createOpenFiles, type OpenFiles } from "../documents/openFiles.ts";
import { createTargetResolver, type SessionConfig, type TargetResolver } from "../documents/targets.ts";
import { readCommittedTexts } from "../files/gitHistory.ts";
import { createChartTargets } from "../live/chartTargets.ts";
import { type ClusterAccess, createClusterAccess } from "../live/clusters.ts";
import { createCrdLookup } from "../live/crds.ts";
import { createInventoryLookup, type InventoryLookup } from "../live/inventories.ts";
import { createKindSchemaResolver } from "../live/kinds.ts";
import { createLiveObjectStore } from "../live/liveStore.ts";
import { createNamespaceChecker } from "../live/namespaces.ts";
import { createHelmReleaseStore, type HelmReleaseStore } from "../live/releases.ts";
import { createResourcePolicyStore } from "../live/resourcePolicies.ts";
import type { SessionOptions } from "../model/session.ts";

interface SessionHooks {
  getConfig(): SessionConfig;
  /** The approximate time, as a graph input. */
  clock(): number;
  scanDisk: Parameters<typeof createCrdLookup>[2];
  onSchemaChange(): void;
  renderUnit: Parameters<typeof createPruneAnalyzer>[1]["renderUnit"];
}

export interface SessionState {
  readonly snapshotSources: SnapshotDependencies & { readonly releases: HelmReleaseStore };
  readonly targets: TargetResolver;
  readonly openFiles: OpenFiles;
  readonly clusters: ClusterAccess;
  readonly inventories: InventoryLookup;
}

export function createSessionState(graph: IncrementalGraph, options: SessionOptions, hooks: SessionHooks): SessionState {
  const { files: disk, now, flags = false, keepsFresh = false, isBatch = false, log = () => undefined } = options;
  const { getConfig, clock } = hooks;
  const documentCache = createDocumentCache(graph, { recoversFromSyntaxErrors: keepsFresh, isBatch });
  const crds = createCrdLookup(graph, disk, hooks.scanDisk, options.commit);
  // A kind that was missing may have been installed, so reread live objects when schemas change.
  const kinds = createKindSchemaResolver(graph, {
    findWorkspaceCrdKind: crds.findCustomKind,
    findKindAppliedEarlier: crds.findKindAppliedEarlier,
    log,
    isBatch,
    onSchemaChange: hooks.onSchemaChange,
  });
  const targets = createTargetResolver(graph, { getSessionConfig: getConfig, isFromCliFlags: flags, clock });
  const openFiles = createOpenFiles(graph, disk, targets);
  const clusters = createClusterAccess(options);
  options.renderings?.setChartClusterLookup?.(createChartTargets({ files: disk, targets, clusters, given: options.capabilities }));
  const liveStore = createLiveObjectStore(graph, {
    files: disk,
    kinds,
    loadCluster: clusters.loadClient,
    getSessionConfig: getConfig,
    now,
    clock,
    log,
  });
  const namespaces = createNamespaceChecker(graph, {
    live: liveStore,
    cluster: clusters.loadAllowed,
    now,
    clock,
    log,
    scanWorkspace: crds.scanWorkspace,
  });
  const objectHistory = createObjectHistory(graph, documentCache, (file) => {
    const { trusted, folders } = getConfig();
    const roots = folders.map((folder) => folder.path);
    return trusted ? readCommittedTexts(file, roots, process.env) : undefined;
  });
  // A namespace from settings or `.field-ownership.yaml` is only a default. Only the `-n` flag can conflict with an object's own namespace.
  const namespaceFlag = flags && options.allowsAnyNamespace !== true ? options.settings["cluster.namespace"] || undefined : undefined;
  const releases = createHelmReleaseStore(graph, {
    given: options.released ?? "",
    upgradeFlags: options.upgradeFlags,
    live: liveStore,
    cluster: clusters.loadAllowed,
    listOpenObjects: openFiles.listObjectKeys,
  });
  const placements = createPlacementResolver(graph, {
    live: liveStore,
    documentCache,
    files: disk,
    listOpenFiles: openFiles.listAll,
    cluster: clusters.loadAllowed,
    runsHere: options.runsHere === true,
  });
  const applierResolver = createApplierResolver(graph, { placements, live: liveStore, kinds, releases, documentCache });
  const inventories = createInventoryLookup(graph, { live: liveStore, releases, cluster: clusters.loadAllowed, now });
  const pruning = createPruneAnalyzer(graph, {
    live: liveStore,
    inventories,
    documentCache,
    placements,
    renderUnit: hooks.renderUnit,
  });
  const snapshotSources = {
    live: liveStore,
    kinds,
    documentCache,
    appliers: applierResolver,
    placements,
    namespaces,
    resourcePolicies: createResourcePolicyStore(graph, async () => clusters.loadAllowed(), now),
    earlierPodPolicies: [...(options.commit?.podPolicies ?? []), ...(options.podPolicies ?? [])],
    pruning,
    crds,
    history: objectHistory,
    dryRunFacts: createDryRunFactStore(graph),
    releases,
    namespaceFlag,
    clock,
  };
  return { snapshotSources, targets, openFiles, clusters, inventories };
}
