/**
 * Resolves the schema of a kind. The cluster's schema wins, since the cluster does the merging; next comes the bundled
 * schema or a workspace CRD. Otherwise the schema is deduced and flagged as such.
 * Invariant: built-in kinds never block. The bundled schema is used until the server's arrives, which seldom differs.
 */

import { getResetFields } from "../../../shared/apply/resetFields.ts";
import type { KindInfo } from "../../../shared/ownership/model/snapshot.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { deducedType } from "../../../shared/schema/deduced.ts";
import type { SchemaType } from "../../../shared/schema/model.ts";
import { getOrCompute } from "../../../shared/util/collections.ts";
import { waitAtMost } from "../../io/async/public.ts";
import type { Derived } from "../../io/caching/graph.ts";
import { LRUCache } from "../../io/caching/lruCache.ts";
import type { Cluster, ClusterKind, ClusterTarget } from "../../io/cluster/ports.ts";
import { formatStackWithoutMessage } from "../../io/process/safeStack.ts";
import type { CrdLookup } from "./crds.ts";
import type { SessionEnvironment } from "./environment.ts";

export interface KindSchemaResolver {
  getKindInfo(target: ClusterTarget, apiVersion: string, kind: string): KindInfo;
  /** The cluster's description of a custom kind; undefined if it was not requested or not received. */
  getClusterKind(target: ClusterTarget, apiVersion: string, kind: string): ClusterKind | undefined;
  /**
   * Requests a kind's schema; caching is left to the cluster client. Resolves once a schema is usable or after a short
   * timeout, and a late response arrives as a change. If a schema is already available, the request is delayed so that
   * the first findings come sooner.
   */
  request(
    cluster: Cluster,
    target: ClusterTarget,
    apiVersion: string,
    kind: string,
    signal: AbortSignal,
  ): Promise<void>;
  /** Requests the schemas again for the kinds that are still in use. */
  refetchSchemasInUse(isUsed: (target: ClusterTarget, kind: string) => boolean): void;
  /** Resolves when all schema requests have completed. */
  whenRequestsFinish(): Promise<void>;
  /** Drops cached schemas after the clusters or their schemas may have changed. */
  clear(): void;
}

interface KindSchemaRequest {
  readonly cluster: Cluster;
  readonly target: ClusterTarget;
  readonly apiVersion: string;
  readonly kind: string;
}

/** How long a live object waits for the schema of its kind, which may be large. */
const schemaWaitMs = 1_500;
/** Schema requests are delayed because parsing a schema takes as long as computing an object's findings. */
const schemaRequestDelayMs = 300;
/** The maximum number of cached kinds, since each keystroke can name a new one. */
const maxCachedKinds = 500;

/**
 * In a batch run, schemas are requested at once, in parallel with the objects, because no editor is waiting for its
 * first findings.
 */
export function createKindSchemaResolver(
  { graph, log, isBatch }: Pick<SessionEnvironment, "graph" | "log" | "isBatch">,
  {
    findCustomKind: findWorkspaceCrdKind,
    findKindAppliedEarlier,
  }: Pick<CrdLookup, "findCustomKind" | "findKindAppliedEarlier">,
  onSchemaChange: () => void,
): KindSchemaResolver {
  const requestsByKey = new LRUCache<string, KindSchemaRequest>({ max: maxCachedKinds });
  const clusterKinds = graph.createInputTable<ClusterKind>(isSameKind);
  const kindInfoCache = new LRUCache<string, Derived<KindInfo>>({ max: maxCachedKinds });
  const fetchesInFlight = new Map<string, Promise<void>>();
  const delayedRequests = new Map<string, KindSchemaRequest>();
  let delayTimer: ReturnType<typeof setTimeout> | undefined;
  let abortController = new AbortController();

  function buildKindInfo(target: ClusterTarget, apiVersion: string, kind: string): KindInfo {
    const { type, source } = resolveSchema(target, apiVersion, kind);
    const earlierKind = findKindAppliedEarlier(apiVersion, kind);
    const clusterKind = clusterKinds.get(getKindKey(target, apiVersion, kind));
    const description =
      earlierKind ?? clusterKind ?? findBundledKind(apiVersion, kind) ?? findWorkspaceCrdKind(apiVersion, kind);
    const subresources = description?.subresources ?? [];
    const { served, type: clusterType } = clusterKind ?? {};
    const mayBeOutdated = !isBatch && source === "server" && findBundledKind(apiVersion, kind) === undefined;
    const workspaceKind = mayBeOutdated ? findWorkspaceCrdKind(apiVersion, kind) : undefined;
    return {
      type,
      ...(workspaceKind &&
        !workspaceKind.isExample &&
        workspaceKind.type !== deducedType && { workspaceType: workspaceKind.type }),
      ...(clusterType && earlierKind?.isOwn && { typeBeforeApply: clusterType }),
      schemaSource: source,
      typeAt: (version) => {
        const schema = resolveSchema(target, version, kind);
        return schema.source === "deduced" ? undefined : schema.type;
      },
      resetFields: getResetFields(apiVersion, kind, "", subresources.includes("status")),
      namespaced: description?.namespaced ?? true,
      subresources,
      ...(served !== undefined && { served }),
    };
  }

  function resolveSchema(
    target: ClusterTarget,
    apiVersion: string,
    kind: string,
  ): { type: SchemaType; source: KindInfo["schemaSource"] } {
    const serverType = (
      findKindAppliedEarlier(apiVersion, kind) ?? clusterKinds.get(getKindKey(target, apiVersion, kind))
    )?.type;
    const bundledType = findBundledKind(apiVersion, kind)?.type;
    if (serverType !== undefined) return { type: serverType, source: "server" };
    if (bundledType !== undefined) return { type: bundledType, source: "bundled" };
    const type = findWorkspaceCrdKind(apiVersion, kind)?.type;
    return type === undefined || type === deducedType
      ? { type: deducedType, source: "deduced" }
      : { type, source: "workspace" };
  }

  async function fetchKind(key: string, kindRequest: KindSchemaRequest, signal: AbortSignal): Promise<void> {
    const clusterKind = await kindRequest.cluster.kind(
      kindRequest.target,
      kindRequest.apiVersion,
      kindRequest.kind,
      signal,
    );
    const cachedKind = clusterKinds.get(key);
    if (
      signal.aborted ||
      clusterKind === undefined ||
      (cachedKind !== undefined && isSameKind(cachedKind, clusterKind))
    )
      return;
    clusterKinds.set(key, clusterKind);
    onSchemaChange();
  }

  function fetchKindDeduplicated(key: string, kindRequest: KindSchemaRequest): Promise<void> {
    const runningFetch = fetchesInFlight.get(key);
    if (runningFetch !== undefined) return runningFetch;
    const newFetch = fetchKind(key, kindRequest, abortController.signal)
      .catch((error: unknown) =>
        log("error", `The schema of ${kindRequest.kind} could not be read. ${formatStackWithoutMessage(error)}`),
      )
      .finally(() => {
        if (fetchesInFlight.get(key) === newFetch) fetchesInFlight.delete(key);
      });
    fetchesInFlight.set(key, newFetch);
    return newFetch;
  }

  function flushDelayedRequests(): void {
    clearTimeout(delayTimer);
    delayTimer = undefined;
    for (const [key, kindRequest] of delayedRequests) void fetchKindDeduplicated(key, kindRequest);
    delayedRequests.clear();
  }

  return {
    getKindInfo(target, apiVersion, kind) {
      const key = getKindKey(target, apiVersion, kind);
      return getOrCompute(kindInfoCache, key, () => graph.derived(() => buildKindInfo(target, apiVersion, kind))).get();
    },
    getClusterKind: (target, apiVersion, kind) =>
      findBundledKind(apiVersion, kind) === undefined
        ? clusterKinds.get(getKindKey(target, apiVersion, kind))
        : undefined,
    async request(cluster, target, apiVersion, kind, signal) {
      if (signal.aborted) return;
      const key = getKindKey(target, apiVersion, kind);
      const kindRequest = { cluster, target, apiVersion, kind };
      requestsByKey.set(key, kindRequest);
      const hasSchema = findBundledKind(apiVersion, kind) !== undefined || clusterKinds.get(key) !== undefined;
      if (hasSchema && isBatch) void fetchKindDeduplicated(key, kindRequest);
      else if (hasSchema) {
        delayedRequests.set(key, kindRequest);
        delayTimer ??= setTimeout(flushDelayedRequests, schemaRequestDelayMs);
      } else await waitAtMost(schemaWaitMs, signal, fetchKindDeduplicated(key, kindRequest));
    },
    refetchSchemasInUse(isUsed) {
      for (const kindRequest of [...requestsByKey.values()].reverse()) {
        if (isUsed(kindRequest.target, kindRequest.kind))
          void fetchKindDeduplicated(
            getKindKey(kindRequest.target, kindRequest.apiVersion, kindRequest.kind),
            kindRequest,
          );
      }
    },
    async whenRequestsFinish() {
      flushDelayedRequests();
      while (fetchesInFlight.size > 0) await Promise.all(fetchesInFlight.values());
    },
    clear() {
      abortController.abort();
      abortController = new AbortController();
      clearTimeout(delayTimer);
      delayTimer = undefined;
      for (const cache of [fetchesInFlight, delayedRequests, requestsByKey, clusterKinds]) cache.clear();
    },
  };
}

function isSameKind(a: ClusterKind, b: ClusterKind): boolean {
  const serializeWithoutType = ({ type, ...otherProperties }: ClusterKind): string => JSON.stringify(otherProperties);
  return a.type === b.type && serializeWithoutType(a) === serializeWithoutType(b);
}

/** Builds the cache key of a kind. It omits the namespace, because a kind's schema is the same throughout a cluster. */
function getKindKey({ kubeconfig, context }: ClusterTarget, apiVersion: string, kind: string): string {
  return [kubeconfig ?? "", context ?? "", apiVersion, kind].join("\n");
}
