/**
 * Implements the `Cluster` interface: one connection per cluster and user, read-only, returning failures as states
 * instead of throwing.
 */

import type { RefreshFailure } from "../../../shared/ownership/model/snapshot.ts";
import { findBundledKind } from "../../../shared/schema/bundled.ts";
import { memoize } from "../../../shared/util/collections.ts";
import { createSemaphore, type Semaphore } from "../async/semaphore.ts";
import { LRUCache } from "../caching/lruCache.ts";
import { createCapabilityReader } from "./capabilities.ts";
import { createKubeconfigResolver, type KubeconfigEnvironment, type PinnedClusterTarget } from "./config/kubeconfig.ts";
import { type ApiServerConnection, createApiServerConnection } from "./connection.ts";
import { createDryRunSender, type DryRunSender } from "./dryRun.ts";
import { findNamespaces } from "./findNamespaces.ts";
import { createListGate } from "./listGate.ts";
import { listObjects } from "./listObjects.ts";
import { createLiveObjectReader, type LiveObjectReader } from "./liveObjects.ts";
import { defaultLimits, type RequestLimits, type ValueOrErrorMessage } from "./model.ts";
import {
  type Cluster,
  type ClusterKind,
  type ClusterTarget,
  type Log,
  maxWatches,
  type ObjectKey,
  type ObjectReadResult,
  type Outage,
  type SignInHost,
  type TargetProblem,
  toOffAnswer,
} from "./ports.ts";
import { readStoredRelease } from "./releases/helmReleases.ts";
import { createReleaseExistenceReader, type ReleaseExistenceReader } from "./releases/releaseExistence.ts";
import { createReleaseObjectFinder, type ReleaseObjectFinder } from "./releases/releaseObjects.ts";
import { abortedAnswer, type KubeContext, type RestLocation, resolveRestLocation } from "./restLocation.ts";
import { createDiscoveryClient, type DiscoveryClient } from "./schemas/discovery.ts";
import { createOpenApiClient, type OpenApiClient } from "./schemas/openapi.ts";
import type { SchemaDiskCache } from "./schemas/schemaFiles.ts";
import { createSingleFlightCache, type SingleFlightCache } from "./singleFlightCache.ts";
import { listMetadata } from "./survey/listMetadata.ts";
import { discoverServedApis } from "./survey/servedApis.ts";
import { resolveEndpoint } from "./transport/endpoint.ts";
import { withRequestLog } from "./transport/requestLog.ts";
import { createWatcher, type Watcher } from "./watching.ts";

interface ClusterClient {
  readonly connection: ApiServerConnection;
  readonly discovery: DiscoveryClient;
  readonly readCapabilities: ReturnType<typeof createCapabilityReader>;
  readonly openApi: OpenApiClient;
  readonly liveObjectReader: LiveObjectReader;
  readonly watch: Watcher;
  readonly sendDryRun: DryRunSender;
  readonly releaseObjectFinder: ReleaseObjectFinder;
  readonly releaseExistence: ReleaseExistenceReader;
}

/** The client of a target's cluster and user, which other contexts may share. */
type TargetClient = ClusterClient & { readonly connectionKey: string; readonly context: KubeContext };

/** Caps cached connections, so that a kubeconfig rewritten with new tokens doesn't accumulate them. */
const maxCachedClients = 16;

export interface ClusterOptions extends KubeconfigEnvironment {
  readonly limits: RequestLimits;
  /** The on-disk schema cache. */
  readonly schemas?: SchemaDiskCache;
  readonly log?: Log | undefined;
  readonly signInHost?: SignInHost | undefined;
}

/** The defaults come from the process environment. */
const defaultOptions: ClusterOptions = {
  env: process.env,
  serviceAccount: "/var/run/secrets/kubernetes.io/serviceaccount",
  limits: defaultLimits,
};

export function createCluster(overrides: Partial<ClusterOptions> = {}): Cluster {
  const options = { ...defaultOptions, ...overrides };
  const kubeconfigs = createKubeconfigResolver(options);
  const clientsByKey = new LRUCache<string, ClusterClient>({ max: maxCachedClients, dispose: closeClient });
  const inFlightReads: SingleFlightCache<ObjectReadResult> = createSingleFlightCache(() => 0, 1);
  const watchSlots = createSemaphore(maxWatches);
  const watchControllers = new Set<AbortController>();
  const neverAborted = new AbortController().signal;
  const outageListeners: ((outage: Outage) => void)[] = [];

  function announceOutage(connectionKey: string, failure: RefreshFailure): void {
    const affects = memoize((target: ClusterTarget): boolean => {
      const resolvedTarget = kubeconfigs.resolve(target);
      return "value" in resolvedTarget && getConnectionKey(resolvedTarget.value) === connectionKey;
    });
    for (const listener of outageListeners) listener({ failure, affects });
  }

  function getClient(target: ClusterTarget): ValueOrErrorMessage<TargetClient> {
    const resolvedTarget = kubeconfigs.resolve(target);
    if ("problem" in resolvedTarget) return resolvedTarget;
    if (target.identity !== undefined && target.identity !== resolvedTarget.value.identity) {
      return {
        problem: "The kubeconfig changed a moment ago: refresh to use it as it is now",
        nextStep: "Check it again",
      };
    }
    const connectionKey = getConnectionKey(resolvedTarget.value);
    const client =
      clientsByKey.get(connectionKey) ??
      createClient(resolvedTarget.value, options, watchSlots, (failure) => announceOutage(connectionKey, failure));
    if ("problem" in client) return client;
    clientsByKey.set(connectionKey, client);
    return { value: { ...client, connectionKey, context: resolvedTarget.value } };
  }

  /** Calls `read` with the target's client. If no client can be created, returns the result of `onProblem` instead. */
  async function withClient<T, Fallback>(
    target: ClusterTarget,
    onProblem: (problem: TargetProblem) => Fallback,
    read: (client: TargetClient) => Promise<T>,
  ): Promise<T | Fallback> {
    const client = getClient(target);
    return "problem" in client ? onProblem(client) : read(client.value);
  }

  /**
   * Resolves an object's REST path and the client for its cluster. On failure, returns a `ObjectReadResult` that says
   * why.
   */
  async function locateObject(
    target: ClusterTarget,
    key: ObjectKey,
    signal: AbortSignal,
  ): Promise<
    { readonly location: RestLocation; readonly client: ClusterClient } | { readonly answer: ObjectReadResult }
  > {
    const client = getClient(target);
    if ("problem" in client) return { answer: toOffAnswer(client) };
    const location = await resolveRestLocation(client.value.discovery, client.value.context, key, signal);
    return "answer" in location ? location : { location, client: client.value };
  }

  return {
    describe: (target) => kubeconfigs.describe(target),
    listContexts: (kubeconfig) => kubeconfigs.listContexts(kubeconfig),
    get: (target, key, signal) =>
      withClient(target, toOffAnswer, async ({ connectionKey, context, discovery, liveObjectReader }) => {
        const readKey = [
          connectionKey,
          context.context,
          context.namespace,
          key.apiVersion,
          key.kind,
          key.namespace,
          key.name,
        ].join("\n");
        const answer = await inFlightReads.get(readKey, signal, async (flightSignal) => {
          const location = await resolveRestLocation(discovery, context, key, flightSignal);
          return "answer" in location ? location.answer : liveObjectReader.get(location, flightSignal);
        });
        return answer ?? abortedAnswer;
      }),
    prioritize(target, key) {
      void locateObject(target, key, neverAborted).then((locateResult) => {
        if ("location" in locateResult) locateResult.client.liveObjectReader.prioritize(locateResult.location);
      });
    },
    watch(target, key, listener) {
      const watchController = new AbortController();
      watchControllers.add(watchController);
      void locateObject(target, key, watchController.signal).then((locateResult) => {
        if (watchController.signal.aborted) return;
        if ("location" in locateResult)
          locateResult.client.watch(locateResult.location, listener, watchController.signal);
        else listener.onEnded();
      });
      return () => {
        watchControllers.delete(watchController);
        watchController.abort();
      };
    },
    kind: (target, apiVersion, kind, signal) =>
      withClient(target, toUnknown, (client) => findKind(client, apiVersion, kind, signal)),
    findKindByName: (target, name, signal) =>
      withClient(target, toProblem, ({ discovery }) => discovery.findKindByName(name, signal)),
    getCapabilities: async (target, signal) =>
      (await withClient(target, toUnknown, (client) => client.readCapabilities(signal))) ?? {},
    async dryRun(target, key, request, signal) {
      const locateResult = await locateObject(target, key, signal);
      if ("location" in locateResult) return locateResult.client.sendDryRun(locateResult.location, request, signal);
      return "message" in locateResult.answer
        ? locateResult.answer
        : { state: "unreachable", message: "The kind of the object is not known" };
    },
    listObjects: (target, resource, namespace, signal) =>
      withClient(target, toProblem, ({ connection }) => listObjects(connection, resource, namespace, signal)),
    listHelmReleases: (target, signal) =>
      withClient(target, toUnknown, ({ releaseObjectFinder, context }) =>
        releaseObjectFinder.listReleases(context.namespace, signal),
      ),
    findReleaseObjects: (target, release, search, signal) =>
      withClient(target, toProblem, ({ releaseObjectFinder }) => releaseObjectFinder.find(release, search, signal)),
    hasRelease: (target, release, signal) =>
      withClient(target, toUnknown, (client) => client.releaseExistence.exists(release, signal)),
    listReleaseRevisions: (target, release, signal) =>
      withClient(target, toUnknown, (client) => client.releaseExistence.listRevisions(release, signal)),
    readStoredRelease: (target, release, signal) =>
      withClient(target, toProblem, ({ connection }) =>
        readStoredRelease(connection, release, options.limits.body, signal, options.env),
      ),
    async findNamespaces(target, key, signal) {
      const located = await locateObject(target, key, signal);
      if ("location" in located) return findNamespaces(located.client.connection, located.location, signal);
      return ["unreachable", "slow", "signedOut"].includes(located.answer.state) ? undefined : [];
    },
    openSurvey(target) {
      const client = getClient(target);
      if ("problem" in client) return client;
      const { connection } = client.value;
      // An audit must not take an untried kind for a forbidden one.
      const gate = createListGate(connection, Number.POSITIVE_INFINITY);
      return {
        discover: (signal) => discoverServedApis(connection, signal),
        listMetadata: (query, onPage, signal) => listMetadata(connection, gate, query, onPage, signal),
      };
    },
    onOutage: (listener) => void outageListeners.push(listener),
    refresh() {
      for (const client of clientsByKey.values()) {
        client.connection.resetBackoff();
        client.discovery.invalidate();
        client.openApi.refresh();
        client.releaseObjectFinder.clear();
        client.releaseExistence.clear();
      }
    },
    dispose() {
      for (const controller of watchControllers) controller.abort();
      watchControllers.clear();
      inFlightReads.clearAndAbort();
      clientsByKey.clear();
    },
  };
}

const toUnknown = (): undefined => undefined;
const toProblem = ({ problem }: TargetProblem): { readonly problem: string } => ({ problem });

function closeClient({ connection }: ClusterClient): void {
  connection.close();
}

function createClient(
  target: PinnedClusterTarget,
  { env, limits, log, schemas, signInHost }: ClusterOptions,
  watchSlots: Semaphore,
  onOutage: (failure: RefreshFailure) => void,
): ClusterClient | TargetProblem {
  const endpoint = resolveEndpoint(target, env, limits, signInHost);
  if ("problem" in endpoint) return endpoint;
  const { serverName } = endpoint.value;
  log?.("info", `Context ${target.context} is read from ${serverName}`);
  const unloggedConnection = createApiServerConnection(endpoint.value, limits, onOutage);
  const connection = log === undefined ? unloggedConnection : withRequestLog(unloggedConnection, serverName, log);
  const discovery = createDiscoveryClient(connection);
  const openApi = createOpenApiClient(connection, {
    files: schemas,
    identity: target.identity,
    onIndexChange: () => discovery.invalidate(),
    log,
  });
  const liveObjects = createLiveObjectReader(connection);
  const releaseObjects = createReleaseObjectFinder(connection, discovery);
  return {
    connection,
    discovery,
    readCapabilities: createCapabilityReader(connection, discovery),
    openApi,
    liveObjectReader: liveObjects,
    watch: createWatcher(connection, liveObjects, watchSlots, log),
    releaseObjectFinder: releaseObjects,
    releaseExistence: createReleaseExistenceReader(connection, releaseObjects, env),
    sendDryRun: createDryRunSender(connection, openApi),
  };
}

/** The connection cache key. It changes with the cluster entry, the user entry or the credential plugin. */
function getConnectionKey({ identity, cluster, user }: PinnedClusterTarget): string {
  return `${identity}\n${cluster.identity}\n${user?.identity ?? ""}`;
}

/**
 * The verbs assumed for built-in kinds. Those kinds skip discovery, since their REST paths are the same on every
 * server.
 */
const allVerbs = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

/**
 * Looks up a kind's REST resource and schema. Returns undefined if the server doesn't know the kind or is unavailable.
 */
async function findKind(
  client: ClusterClient,
  apiVersion: string,
  kind: string,
  signal: AbortSignal,
): Promise<ClusterKind | undefined> {
  const bundledKind = findBundledKind(apiVersion, kind);
  const [resourceLookup, type] = await Promise.all([
    bundledKind === undefined ? client.discovery.findResource(apiVersion, kind, signal) : undefined,
    client.openApi.getSchemaType(apiVersion, kind, signal),
  ]);
  if (type === "unknown") return undefined;
  if (bundledKind === undefined)
    return resourceLookup?.state === "found" ? { ...resourceLookup.resource, type } : undefined;
  const { resource, namespaced, subresources } = bundledKind;
  return { resource, namespaced, subresources, verbs: allVerbs, type };
}
