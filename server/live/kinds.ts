/**
 * Resolves the schema of a kind. The cluster's schema wins, since the cluster does the merging; next comes the bundled schema or
 * a workspace CRD. Otherwise the schema is deduced and flagged as such.
 * Invariant: built-in kinds never block. The bundled schema is used until the server's arrives, which seldom differs.
 */
import { resetFieldsOf } from "../../shared/apply/resetFields.ts";
import type { KindInfo } from "../../shared/ownership/snapshot.ts";
import { findBundledKind } from "../../shared/schema/bundled.ts";
import { deducedType } from "../../shared/schema/deduced.ts";
import type { CustomKind } from "../../shared/schema/fromCrd.ts";
import type { SchemaType } from "../../shared/schema/model.ts";
import type { Cluster, ClusterKind, ClusterTarget, Log } from "../cluster/ports.ts";
import type { Derived, Graph } from "../common/graph.ts";
import { createLruCache } from "../common/lruCache.ts";
import { formatStackWithoutMessage } from "../common/safeStack.ts";

export interface Kinds {
  info(target: ClusterTarget, apiVersion: string, kind: string): KindInfo;
  /** The cluster's description of a custom kind; undefined if it was not requested or not received. */
  getClusterKind(target: ClusterTarget, apiVersion: string, kind: string): ClusterKind | undefined;
  /**
   * Requests a kind's schema; caching is left to the cluster client. Resolves once a schema is usable or after a short timeout,
   * and a late response arrives as a change. If a schema is already available, the request is delayed so that the first findings
   * come sooner.
   */
  request(cluster: Cluster, target: ClusterTarget, apiVersion: string, kind: string, signal: AbortSignal): Promise<void>;
  /** Requests the schemas of the kinds that are still used again. */
  revalidate(isUsed: (target: ClusterTarget, kind: string) => boolean): void;
  /** Resolves when all schema requests have completed. */
  settled(): Promise<void>;
  /** Drops cached schemas after the clusters or their schemas may have changed. */
  clear(): void;
}

export interface KindsOptions {
  /** Looks up a kind in the workspace's CRDs. */
  readonly custom: (apiVersion: string, kind: string) => CustomKind | undefined;
  /** Called when a cluster's schema for a kind arrives or changes. */
  readonly onChange: () => void;
  readonly log: Log;
  /** Schemas are read at once, beside the objects, since no first findings are waiting. */
  readonly isBatch?: boolean;
}

interface KindRequest {
  readonly cluster: Cluster;
  readonly target: ClusterTarget;
  readonly apiVersion: string;
  readonly kind: string;
}

/** How long a live object waits for the schema of its kind, which may be large. */
const schemaWaitMs = 1_500;
/** Schema requests are delayed because parsing a schema takes as long as computing an object's findings. */
const requestDelayMs = 300;
/** A generous cap on cached kinds, since each keystroke can name a new one. */
const maxKinds = 500;

export function createKinds(graph: Graph, { custom, onChange, log, isBatch = false }: KindsOptions): Kinds {
  const requested = createLruCache<string, KindRequest>(maxKinds);
  const clusterKinds = graph.table<ClusterKind>(isSameKind);
  const infos = createLruCache<string, Derived<KindInfo>>(maxKinds);
  const inFlight = new Map<string, Promise<void>>();
  const delayed = new Map<string, KindRequest>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let abort = new AbortController();

  function buildInfo(target: ClusterTarget, apiVersion: string, kind: string): KindInfo {
    const { type, source } = resolveSchema(target, apiVersion, kind);
    const description =
      clusterKinds.get(getKindKey(target, apiVersion, kind)) ?? findBundledKind(apiVersion, kind) ?? custom(apiVersion, kind);
    const subresources = description?.subresources ?? [];
    const served = clusterKinds.get(getKindKey(target, apiVersion, kind))?.served;
    return {
      type,
      schemaSource: source,
      typeAt: (version) => {
        const found = resolveSchema(target, version, kind);
        return found.source === "deduced" ? undefined : found.type;
      },
      resetFields: resetFieldsOf(apiVersion, kind, "", subresources.includes("status")),
      namespaced: description?.namespaced ?? true,
      subresources,
      ...(served !== undefined && { served }),
    };
  }

  function resolveSchema(target: ClusterTarget, apiVersion: string, kind: string): { type: SchemaType; source: KindInfo["schemaSource"] } {
    const server = clusterKinds.get(getKindKey(target, apiVersion, kind))?.type;
    const bundled = findBundledKind(apiVersion, kind)?.type;
    if (server !== undefined) return { type: server, source: "server" };
    if (bundled !== undefined) return { type: bundled, source: "bundled" };
    const type = custom(apiVersion, kind)?.type;
    return type === undefined || type === deducedType ? { type: deducedType, source: "deduced" } : { type, source: "workspace" };
  }

  async function fetchKind(key: string, kindRequest: KindRequest, signal: AbortSignal): Promise<void> {
    const found = await kindRequest.cluster.kind(kindRequest.target, kindRequest.apiVersion, kindRequest.kind, signal);
    const cached = clusterKinds.get(key);
    if (signal.aborted || found === undefined || (cached !== undefined && isSameKind(cached, found))) return;
    clusterKinds.set(key, found);
    onChange();
  }

  function fetchOnce(key: string, kindRequest: KindRequest): Promise<void> {
    const running = inFlight.get(key);
    if (running !== undefined) return running;
    const fetching = fetchKind(key, kindRequest, abort.signal)
      .catch((error: unknown) => log("error", `The schema of ${kindRequest.kind} could not be read. ${formatStackWithoutMessage(error)}`))
      .finally(() => {
        if (inFlight.get(key) === fetching) inFlight.delete(key);
      });
    inFlight.set(key, fetching);
    return fetching;
  }

  function fetchLater(key: string, kindRequest: KindRequest): void {
    delayed.set(key, kindRequest);
    timer ??= setTimeout(flushDelayed, requestDelayMs);
  }

  function flushDelayed(): void {
    clearTimeout(timer);
    timer = undefined;
    for (const [key, kindRequest] of delayed) void fetchOnce(key, kindRequest);
    delayed.clear();
  }

  return {
    info(target, apiVersion, kind) {
      const key = getKindKey(target, apiVersion, kind);
      const info = infos.get(key) ?? graph.derived(() => buildInfo(target, apiVersion, kind));
      infos.set(key, info);
      return info.get();
    },
    getClusterKind: (target, apiVersion, kind) =>
      findBundledKind(apiVersion, kind) === undefined ? clusterKinds.get(getKindKey(target, apiVersion, kind)) : undefined,
    async request(cluster, target, apiVersion, kind, signal) {
      if (signal.aborted) return;
      const key = getKindKey(target, apiVersion, kind);
      const kindRequest = { cluster, target, apiVersion, kind };
      requested.set(key, kindRequest);
      const isKnown = findBundledKind(apiVersion, kind) !== undefined || clusterKinds.get(key) !== undefined;
      if (isKnown && isBatch) void fetchOnce(key, kindRequest);
      else if (isKnown) fetchLater(key, kindRequest);
      else await waitAtMost(schemaWaitMs, fetchOnce(key, kindRequest), signal);
    },
    revalidate(isUsed) {
      for (const kindRequest of requested.values()) {
        if (isUsed(kindRequest.target, kindRequest.kind))
          void fetchOnce(getKindKey(kindRequest.target, kindRequest.apiVersion, kindRequest.kind), kindRequest);
      }
    },
    async settled() {
      flushDelayed();
      while (inFlight.size > 0) await Promise.all(inFlight.values());
    },
    clear() {
      abort.abort();
      abort = new AbortController();
      clearTimeout(timer);
      timer = undefined;
      for (const cache of [inFlight, delayed, requested, clusterKinds]) cache.clear();
    },
  };
}

/** Resolves when `done` does, the signal aborts, or `ms` elapse. */
function waitAtMost(ms: number, done: Promise<void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal.addEventListener("abort", end);
    void done.then(end);
  });
}

function isSameKind(a: ClusterKind, b: ClusterKind): boolean {
  const serializeWithoutType = ({ type, ...others }: ClusterKind): string => JSON.stringify(others);
  return a.type === b.type && serializeWithoutType(a) === serializeWithoutType(b);
}

/** A cluster has one description of a kind, whatever the namespace. */
function getKindKey({ kubeconfig, context }: ClusterTarget, apiVersion: string, kind: string): string {
  return [kubeconfig ?? "", context ?? "", apiVersion, kind].join("\n");
}
