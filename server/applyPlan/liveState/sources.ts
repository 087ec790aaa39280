/**
 * Everything that a session reads besides its open texts: from the cluster, from saved objects and from the workspace.
 */

import { createObjectHistory, type ObjectHistory } from "../openFiles/history.ts";
import type { SessionOptions } from "../types/session.ts";
import { type CommitStore, createCommitStore } from "./commitStore.ts";
import { type CrdLookup, createCrdLookup } from "./crds.ts";
import { createSessionEnvironment, type SessionEnvironment } from "./environment.ts";
import { createInventoryLookup, type InventoryLookup } from "./inventories.ts";
import { createKindSchemaResolver, type KindSchemaResolver } from "./kinds.ts";
import { createLiveObjectStore, type LiveObjectStore } from "./liveStore.ts";
import { createNamespaceChecker, type NamespaceChecker } from "./namespaces.ts";
import { createLiveObjectListCache, type LiveObjectListCache } from "./objectLists.ts";
import { createOpenReleases, type OpenReleases } from "./openReleases.ts";
import { createHelmReleaseStore, type HelmReleaseStore } from "./releases.ts";
import { createResourcePolicyStore, type ResourcePolicyStore } from "./resourcePolicies.ts";
import { createRolloutStore, type RolloutStore } from "./rollouts.ts";

export interface SessionSources extends SessionEnvironment {
  readonly crds: CrdLookup;
  readonly kinds: KindSchemaResolver;
  readonly live: LiveObjectStore;
  readonly namespaces: NamespaceChecker;
  readonly releases: HelmReleaseStore;
  /** Only the editor follows releases. */
  readonly openReleases: OpenReleases | undefined;
  readonly inventories: InventoryLookup;
  readonly resourcePolicies: ResourcePolicyStore;
  readonly objectLists: LiveObjectListCache;
  readonly rollouts: RolloutStore;
  readonly history: ObjectHistory;
  readonly commits: CommitStore;
}

export interface SourceListeners {
  /** The Flux or Argo CD objects in the workspace have changed. */
  onGitOpsChange(): void;
  /** A cluster's schema for a kind has arrived or changed. */
  onSchemaChange(): void;
  onObjectListChange(): void;
  onNewRevision(): void;
}

export function createSessionSources(options: SessionOptions, listeners: SourceListeners): SessionSources {
  const environment = createSessionEnvironment(options);
  const crds = createCrdLookup(environment, listeners.onGitOpsChange);
  const kinds = createKindSchemaResolver(environment, crds, listeners.onSchemaChange);
  const live = createLiveObjectStore(environment, kinds);
  const releases = createHelmReleaseStore(environment, live);
  const objectLists = createLiveObjectListCache(environment, listeners.onObjectListChange);
  return {
    ...environment,
    crds,
    kinds,
    live,
    namespaces: createNamespaceChecker(environment, live, crds.scanWorkspace),
    releases,
    openReleases:
      options.readsReleases && !options.isBatch
        ? createOpenReleases(environment, releases, listeners.onNewRevision)
        : undefined,
    inventories: createInventoryLookup(environment, live, releases),
    resourcePolicies: createResourcePolicyStore(environment),
    objectLists,
    rollouts: createRolloutStore(environment, objectLists),
    history: createObjectHistory(environment.documentCache),
    commits: createCommitStore(environment),
  };
}
