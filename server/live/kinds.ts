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
  described(target: ClusterTarget, apiVersion: string, kind: string): ClusterKind | undefined;
  /**
   * Requests a kind's schema; caching is left to the cluster client. Resolves once a schema is usable or after a short timeout,
   * and a late response arrives as a change. If a schema is already available, the request is delayed so that the first findings
   * come sooner.
   */
  learn(cluster: Cluster, target: ClusterTarget, apiVersion: string, kind: string, signal: AbortSignal): Promise<void>;
  /** Asks again for the kinds that are still used. */
  relearn(isUsed: (target: ClusterTarget, kind: string) => boolean): void;
  /** Resolves when all schema requests have completed. */
  settled(): Promise<void>;
  /** Drops cached schemas after the clusters or their schemas may have changed. */
  forget(): void;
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
const patienceMs = 1_500;
/** Schema requests are delayed because parsing a schema takes as long as computing an object's findings. */
const laterMs = 300;
/** A generous cap on cached kinds, since each keystroke can name a new one. */
const maxKinds = 500;

export function createKinds(graph: Graph, { custom, onChange, log, isBatch = false }: KindsOptions): Kinds {
  const asked = createLruCache<string, KindRequest>(maxKinds);
  const learnt = graph.table<ClusterKind>(isSame);
  const infos = createLruCache<string, Derived<KindInfo>>(maxKinds);
  const flights = new Map<string, Promise<void>>();
  const waiting = new Map<string, KindRequest>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let abort = new AbortController();

  function make(target: ClusterTarget, apiVersion: string, kind: string): KindInfo {
    const { type, source } = schemaOf(target, apiVersion, kind);
    const known = learnt.get(getKindKey(target, apiVersion, kind)) ?? findBundledKind(apiVersion, kind) ?? custom(apiVersion, kind);
    const subresources = known?.subresources ?? [];
    const served = learnt.get(getKindKey(target, apiVersion, kind))?.served;
    return {
      type,
      schemaSource: source,
      typeAt: (version) => {
        const found = schemaOf(target, version, kind);
        return found.source === "deduced" ? undefined : found.type;
      },
      resetFields: resetFieldsOf(apiVersion, kind, "", subresources.includes("status")),
      namespaced: known?.namespaced ?? true,
      subresources,
      ...(served !== undefined && { served }),
    };
  }

  function schemaOf(target: ClusterTarget, apiVersion: string, kind: string): { type: SchemaType; source: KindInfo["schemaSource"] } {
    const server = learnt.get(getKindKey(target, apiVersion, kind))?.type;
    const bundled = findBundledKind(apiVersion, kind)?.type;
    if (server !== undefined) return { type: server, source: "server" };
    if (bundled !== undefined) return { type: bundled, source: "bundled" };
    const type = custom(apiVersion, kind)?.type;
    return type === undefined || type === deducedType ? { type: deducedType, source: "deduced" } : { type, source: "workspace" };
  }

  async function ask(key: string, one: KindRequest, signal: AbortSignal): Promise<void> {
    const found = await one.cluster.kind(one.target, one.apiVersion, one.kind, signal);
    const known = learnt.get(key);
    if (signal.aborted || found === undefined || (known !== undefined && isSame(known, found))) return;
    learnt.set(key, found);
    onChange();
  }

  function flightOf(key: string, one: KindRequest): Promise<void> {
    const under = flights.get(key);
    if (under !== undefined) return under;
    const flight = ask(key, one, abort.signal)
      .catch((error: unknown) => log("error", `The schema of ${one.kind} could not be read. ${formatStackWithoutMessage(error)}`))
      .finally(() => {
        if (flights.get(key) === flight) flights.delete(key);
      });
    flights.set(key, flight);
    return flight;
  }

  function askLater(key: string, one: KindRequest): void {
    waiting.set(key, one);
    timer ??= setTimeout(askWaiting, laterMs);
  }

  function askWaiting(): void {
    clearTimeout(timer);
    timer = undefined;
    for (const [key, one] of waiting) void flightOf(key, one);
    waiting.clear();
  }

  return {
    info(target, apiVersion, kind) {
      const key = getKindKey(target, apiVersion, kind);
      const info = infos.get(key) ?? graph.derived(() => make(target, apiVersion, kind));
      infos.set(key, info);
      return info.get();
    },
    described: (target, apiVersion, kind) =>
      findBundledKind(apiVersion, kind) === undefined ? learnt.get(getKindKey(target, apiVersion, kind)) : undefined,
    async learn(cluster, target, apiVersion, kind, signal) {
      if (signal.aborted) return;
      const key = getKindKey(target, apiVersion, kind);
      const one = { cluster, target, apiVersion, kind };
      asked.set(key, one);
      const isKnown = findBundledKind(apiVersion, kind) !== undefined || learnt.get(key) !== undefined;
      if (isKnown && isBatch) void flightOf(key, one);
      else if (isKnown) askLater(key, one);
      else await waitAtMost(patienceMs, flightOf(key, one), signal);
    },
    relearn(isUsed) {
      for (const one of asked.values()) {
        if (isUsed(one.target, one.kind)) void flightOf(getKindKey(one.target, one.apiVersion, one.kind), one);
      }
    },
    async settled() {
      askWaiting();
      while (flights.size > 0) await Promise.all(flights.values());
    },
    forget() {
      abort.abort();
      abort = new AbortController();
      clearTimeout(timer);
      timer = undefined;
      for (const known of [flights, waiting, asked, learnt]) known.clear();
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

function isSame(a: ClusterKind, b: ClusterKind): boolean {
  const rest = ({ type, ...others }: ClusterKind): string => JSON.stringify(others);
  return a.type === b.type && rest(a) === rest(b);
}

/** A cluster has one description of a kind, whatever the namespace. */
function getKindKey({ kubeconfig, context }: ClusterTarget, apiVersion: string, kind: string): string {
  return [kubeconfig ?? "", context ?? "", apiVersion, kind].join("\n");
}
