/** Implements the `Cluster` interface: one connection per cluster and user, read-only, returning failures as states instead of throwing. */

import { findBundledKind } from "../../shared/schema/bundled.ts";
import { createLruCache } from "../common/lruCache.ts";
import { createSemaphore, type Semaphore } from "../common/semaphore.ts";
import { createCapabilityReader } from "./capabilities.ts";
import { type Connection, connect } from "./connection.ts";
import { createDiscovery, type Discovery, type FoundResource } from "./discovery.ts";
import { createDryRuns, type DryRuns } from "./dryRun.ts";
import { resolveEndpoint } from "./endpoint.ts";
import { listHelmReleases, releasedManifest } from "./helmReleases.ts";
import { createKubeconfigs, type KubeconfigEnvironment, type UsableTarget } from "./kubeconfig.ts";
import { listObjects } from "./listObjects.ts";
import { createLiveObjects, type LiveObjects } from "./liveObjects.ts";
import { defaultLimits, type Limits, type OrProblem } from "./model.ts";
import { createOpenApi, type OpenApi } from "./openapi.ts";
import type { Cluster, ClusterAnswer, ClusterKind, ClusterTarget, Log, ObjectKey } from "./ports.ts";
import { createReleaseObjectFinder, type ReleaseObjectFinder } from "./releaseObjects.ts";
import { withRequestLog } from "./requestLog.ts";
import { abortedAnswer, type RestLocation, resolveRestLocation } from "./restLocation.ts";
import type { SchemaFiles } from "./schemaFiles.ts";
import { createSingleFlightCache, type SingleFlightCache } from "./singleFlightCache.ts";
import { createWatcher, type Watcher } from "./watching.ts";

interface ClusterLink {
  readonly connection: Connection;
  readonly discovery: Discovery;
  readonly readCapabilities: ReturnType<typeof createCapabilityReader>;
  readonly openApi: OpenApi;
  readonly objects: LiveObjects;
  readonly watching: Watcher;
  readonly dryRuns: DryRuns;
  readonly releaseObjects: ReleaseObjectFinder;
}

/** Caps cached connections, so that a kubeconfig rewritten with new tokens doesn't accumulate them. */
const maxLinks = 16;
const maxWatches = 32;

export interface ClusterOptions extends KubeconfigEnvironment {
  readonly limits: Limits;
  /** The on-disk schema cache. */
  readonly schemas?: SchemaFiles;
  readonly log?: Log | undefined;
}

/** The defaults come from the process environment. */
const defaults: ClusterOptions = {
  env: process.env,
  serviceAccount: "/var/run/secrets/kubernetes.io/serviceaccount",
  limits: defaultLimits,
};

export function createCluster(overrides: Partial<ClusterOptions> = {}): Cluster {
  const options = { ...defaults, ...overrides };
  const kubeconfigs = createKubeconfigs(options);
  const links = createLruCache<string, ClusterLink>(maxLinks, close);
  const inFlightReads: SingleFlightCache<ClusterAnswer> = createSingleFlightCache(() => 0, 0);
  const slots = createSemaphore(maxWatches);
  const watches = new Set<AbortController>();
  const neverAborted = new AbortController().signal;

  function open(target: ClusterTarget): OrProblem<{ readonly id: string; readonly resolved: UsableTarget; readonly link: ClusterLink }> {
    const resolved = kubeconfigs.resolve(target);
    if ("problem" in resolved) return resolved;
    if (target.identity !== undefined && target.identity !== resolved.value.identity) {
      return { problem: "The kubeconfig changed a moment ago: refresh to use it as it is now" };
    }
    const id = getConnectionKey(resolved.value);
    const cached = links.get(id);
    const link = cached === undefined ? openLink(resolved.value, options, slots) : { value: cached };
    if ("problem" in link) return link;
    links.set(id, link.value);
    return { value: { id, resolved: resolved.value, link: link.value } };
  }

  /** Resolves an object's REST path, or returns why it has none. */
  async function find(
    target: ClusterTarget,
    key: ObjectKey,
    signal: AbortSignal,
  ): Promise<{ readonly location: RestLocation; readonly link: ClusterLink } | { readonly answer: ClusterAnswer }> {
    const opened = open(target);
    if ("problem" in opened) return { answer: { state: "off", message: opened.problem } };
    const { resolved, link } = opened.value;
    const location = await resolveRestLocation(link.discovery, resolved, key, signal);
    return "answer" in location ? location : { location, link };
  }

  return {
    describe: (target) => kubeconfigs.describe(target),
    contexts: (kubeconfig) => kubeconfigs.contexts(kubeconfig),
    async get(target, key, signal) {
      const opened = open(target);
      if ("problem" in opened) return { state: "off", message: opened.problem };
      const { id, resolved, link } = opened.value;
      const readKey = [id, resolved.context, resolved.namespace, key.apiVersion, key.kind, key.namespace, key.name].join("\n");
      const answer = await inFlightReads.get(readKey, signal, async (stop) => {
        const location = await resolveRestLocation(link.discovery, resolved, key, stop);
        return "answer" in location ? location.answer : link.objects.get(location, stop);
      });
      return answer ?? abortedAnswer;
    },
    prioritize(target, key) {
      void find(target, key, neverAborted).then((found) => {
        if ("location" in found) found.link.objects.prioritize(found.location);
      });
    },
    watch(target, key, listener) {
      const stop = new AbortController();
      watches.add(stop);
      void find(target, key, stop.signal).then((found) => {
        if (stop.signal.aborted) return;
        if ("location" in found) found.link.watching.watch(found.location, listener, stop.signal);
        else listener.ended();
      });
      return () => {
        watches.delete(stop);
        stop.abort();
      };
    },
    async kind(target, apiVersion, kind, signal) {
      const opened = open(target);
      if ("problem" in opened) return undefined;
      return findKind(opened.value.link, apiVersion, kind, signal);
    },
    async findKindByName(target, name, signal) {
      const opened = open(target);
      return "problem" in opened ? undefined : opened.value.link.discovery.findByName(name, signal);
    },
    async capabilities(target, signal) {
      const opened = open(target);
      return "problem" in opened ? {} : opened.value.link.readCapabilities(signal);
    },
    async dryRun(target, key, request, signal) {
      const found = await find(target, key, signal);
      if ("location" in found) return found.link.dryRuns.run(found.location, request, signal);
      return "message" in found.answer ? found.answer : { state: "unreachable", message: "The kind of the object is not known" };
    },
    async listObjects(target, resource, signal) {
      const opened = open(target);
      return "problem" in opened ? [] : listObjects(opened.value.link.connection, resource, signal);
    },
    async helmReleases(target, signal) {
      const opened = open(target);
      if ("problem" in opened) return [];
      const { link, resolved } = opened.value;
      return listHelmReleases(link.connection, resolved.namespace, signal);
    },
    async releaseObjects(target, release, namespaces, signal) {
      const opened = open(target);
      return "problem" in opened ? opened : opened.value.link.releaseObjects.find(release, namespaces, signal);
    },
    async releasedManifest(target, release, signal) {
      const opened = open(target);
      if ("problem" in opened) return opened;
      return releasedManifest(opened.value.link.connection, release, options.limits.body, signal);
    },
    refresh() {
      for (const link of links.values()) {
        link.connection.retry();
        link.discovery.invalidate();
        link.openApi.refresh();
        link.releaseObjects.clear();
      }
    },
    dispose() {
      for (const watch of watches) watch.abort();
      watches.clear();
      inFlightReads.clear();
      for (const link of links.values()) close(link);
      links.clear();
    },
  };
}

function close({ connection }: ClusterLink): void {
  connection.close();
}

function openLink(target: UsableTarget, { env, limits, log, schemas }: ClusterOptions, slots: Semaphore): OrProblem<ClusterLink> {
  const endpoint = resolveEndpoint(target, env, limits);
  if ("problem" in endpoint) return endpoint;
  const { serverName } = endpoint.value;
  log?.("info", `Context ${target.context} is read from ${serverName}`);
  const connected = connect(endpoint.value, limits);
  const connection = log === undefined ? connected : withRequestLog(connected, serverName, log);
  const discovery = createDiscovery(connection);
  const openApi = createOpenApi(connection, { files: schemas, identity: target.identity, onChange: () => discovery.invalidate(), log });
  const objects = createLiveObjects(connection);
  return {
    value: {
      connection,
      discovery,
      readCapabilities: createCapabilityReader(connection, discovery),
      openApi,
      objects,
      watching: createWatcher(connection, objects, slots),
      releaseObjects: createReleaseObjectFinder(connection, discovery),
      dryRuns: createDryRuns(connection, openApi),
    },
  };
}

/** The connection cache key. It changes with the cluster entry, the user entry or the credential plugin. */
function getConnectionKey({ identity, cluster, user }: UsableTarget): string {
  return `${identity}\n${cluster.identity}\n${user?.identity ?? ""}`;
}

/** Built-in kinds have the same REST paths on every server, so they skip discovery and only fetch their schema. */
const allVerbs = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

/** Returns undefined if the server doesn't know the kind or is unavailable. */
async function findKind(
  link: { readonly discovery: Discovery; readonly openApi: OpenApi },
  apiVersion: string,
  kind: string,
  signal: AbortSignal,
): Promise<ClusterKind | undefined> {
  const bundled = findBundledKind(apiVersion, kind);
  const [found, type] = await Promise.all([
    bundled === undefined ? link.discovery.find(apiVersion, kind, signal) : toBuiltInResource(bundled),
    link.openApi.getType(apiVersion, kind, signal),
  ]);
  if (found?.state !== "found" || type === "unknown") return undefined;
  return { ...found.resource, type };
}

function toBuiltInResource({ resource, namespaced, subresources }: NonNullable<ReturnType<typeof findBundledKind>>): FoundResource {
  return { state: "found", resource: { resource, namespaced, subresources, verbs: allVerbs } };
}
