/**
 * Caches the credentials of exec plugins until they expire or are rejected. Concurrent callers share one run. Failures
 * back off, so that a sign-in page doesn't open repeatedly.
 * Counterpart in Go: client-go plugin/pkg/client/auth/exec.
 */

import { printJson } from "../../../../shared/fieldpath/json.ts";
import type { Value, ValueMap } from "../../../../shared/fieldpath/value.ts";
import { getOrCompute } from "../../../../shared/util/collections.ts";
import { createBackoff } from "../../async/backoff.ts";
import { pauseDeadlinesDuring } from "../../async/deadline.ts";
import { createSemaphore, type Semaphore } from "../../async/semaphore.ts";
import { LRUCache } from "../../caching/lruCache.ts";
import type { RequestFailure, RequestLimits } from "../model.ts";
import type { CachedFileReader } from "./fileContents.ts";
import type { ClusterEntry } from "./kubeconfigFile.ts";
import { type ExecPlugin, type ExecPluginCredentials, type PluginResult, runPlugin } from "./runPlugin.ts";
import type { SignInHost } from "./signInHost.ts";

export interface ExecCredentialCache {
  get(): Promise<ExecPluginCredentials | RequestFailure>;
  /**
   * Drops credentials that the server has rejected, so that the next `get` runs the plugin again. Does nothing if
   * credentials were already dropped within the last `minPluginRerunMs`.
   */
  invalidate(rejectedCredentials: ExecPluginCredentials): void;
  /** Clears the cached failure. */
  clearFailure(): void;
  stop(): void;
}

/** The minimum interval between runs of a plugin whose credentials keep being rejected. */
const minPluginRerunMs = 5_000;

/** A device code is commonly valid for this long. */
const personTimeoutMs = 15 * 60_000;

interface SharedSignIn {
  /** Only its holder may run the plugin. */
  readonly turn: Semaphore;
  credentials?: ExecPluginCredentials | undefined;
}

/** What all clients of one host share, so that a person signs in once and is asked one question at a time. */
interface SharedSignIns {
  readonly byPlugin: LRUCache<string, SharedSignIn>;
  readonly terminalTurn: Semaphore;
}

const signInsByHost = new WeakMap<SignInHost, SharedSignIns>();
const maxSharedPlugins = 16;

function findSharedSignIn({ spec, program, cluster }: ExecPlugin, host: SignInHost): SharedSignIn {
  const { byPlugin, terminalTurn } = getOrCompute(signInsByHost, host, () => ({
    byPlugin: new LRUCache<string, SharedSignIn>({ max: maxSharedPlugins }),
    terminalTurn: createSemaphore(1),
  }));
  return getOrCompute(byPlugin, JSON.stringify([spec, program, printJson(cluster ?? null)]), () => ({
    turn: host.getTerminal() === undefined ? createSemaphore(1) : terminalTurn,
  }));
}

function createUnattendedHost(): SignInHost {
  const ignore = (): undefined => undefined;
  return { isAttended: false, getTerminal: ignore, observe: () => ({ onText: ignore, onEnd: ignore }) };
}

/** Creates the credential cache of one exec plugin. `messagePrefix` names the program and user in error messages. */
export function createExecCredentialCache(
  plugin: ExecPlugin,
  messagePrefix: string,
  limits: RequestLimits,
  host: SignInHost = createUnattendedHost(),
): ExecCredentialCache {
  const backoff = createBackoff(limits.pluginBackoffMs, limits.maxPluginBackoffMs);
  const stopController = new AbortController();
  const shared = findSharedSignIn(plugin, host);
  const timeoutMs = host.isAttended ? personTimeoutMs : limits.pluginTimeoutMs;
  let lastFailure: RequestFailure | undefined;
  let pendingRun: Promise<ExecPluginCredentials | RequestFailure> | undefined;
  let lastRejectedAt = Number.NEGATIVE_INFINITY;
  /** Set after the user has cancelled a sign-in, or let it run out. */
  let waitsForRetry = false;

  function findValidCredentials(): ExecPluginCredentials | undefined {
    const { credentials } = shared;
    return (credentials?.expiresAt ?? Number.POSITIVE_INFINITY) > Date.now() ? credentials : undefined;
  }

  async function signIn(): Promise<PluginResult> {
    const cancelController = new AbortController();
    const signal = AbortSignal.any([stopController.signal, cancelController.signal]);
    const observer = host.observe({ context: plugin.target.context, cancel: () => cancelController.abort() });
    const result = await runPlugin(plugin, {
      terminal: host.getTerminal(),
      timeoutMs,
      signal,
      onText: observer.onText,
    });
    waitsForRetry = cancelController.signal.aborted;
    if ("value" in result) {
      shared.credentials = result.value;
      observer.onEnd({ state: "signedIn" });
    } else observer.onEnd(signal.aborted ? { state: "stopped" } : { state: "failed", ...result });
    return result;
  }

  async function signInInTurn(): Promise<PluginResult> {
    const endTurn = await shared.turn.acquire(stopController.signal);
    const credentials = findValidCredentials();
    try {
      return credentials === undefined ? await signIn() : { value: credentials };
    } finally {
      endTurn?.();
    }
  }

  async function refreshCredentials(): Promise<ExecPluginCredentials | RequestFailure> {
    const startedAt = performance.now();
    const result = await (limits.waitsForSignIn ? pauseDeadlinesDuring(signInInTurn()) : signInInTurn());
    pendingRun = undefined;
    if ("value" in result) {
      backoff.reset();
      return result.value;
    }
    lastFailure = { state: "signedOut", message: `${messagePrefix} ${result.problem}`, nextStep: result.nextStep };
    // A plugin that ran this long may have opened a sign-in page, so back off for the maximum time.
    const hasWaited = performance.now() - startedAt >= limits.pluginTimeoutMs;
    waitsForRetry ||= hasWaited && host.isAttended;
    return { ...lastFailure, retryAfterMs: backoff.recordFailure(hasWaited ? limits.maxPluginBackoffMs : 0) };
  }

  return {
    async get() {
      const credentials = findValidCredentials();
      if (credentials !== undefined) return credentials;
      const retryAfterMs = waitsForRetry ? limits.maxPluginBackoffMs : backoff.remainingMs();
      if (lastFailure !== undefined && retryAfterMs > 0) return { ...lastFailure, retryAfterMs };
      pendingRun ??= refreshCredentials();
      return pendingRun;
    },
    invalidate(rejectedCredentials) {
      if (rejectedCredentials !== shared.credentials || performance.now() - lastRejectedAt < minPluginRerunMs) return;
      lastRejectedAt = performance.now();
      shared.credentials = undefined;
    },
    clearFailure() {
      waitsForRetry = false;
      backoff.reset();
    },
    stop: () => stopController.abort(),
  };
}

/**
 * Builds the cluster information for `provideClusterInfo`. Rejects if the CA file is unreadable.
 * Counterpart in Go: client-go rest.ConfigToExecCluster.
 */
export async function buildPluginClusterInfo(cluster: ClusterEntry, files: CachedFileReader): Promise<ValueMap> {
  const { authorityData, authorityFile } = cluster;
  const authorityFileBase64 =
    authorityData === "" && authorityFile !== "" ? Buffer.from(await files.text(authorityFile)).toString("base64") : "";
  const entries: readonly (readonly [string, Value | undefined])[] = [
    ["server", cluster.server],
    ["tls-server-name", cluster.tlsServerName || undefined],
    ["insecure-skip-tls-verify", cluster.insecure || undefined],
    ["certificate-authority-data", authorityData || authorityFileBase64 || undefined],
    ["proxy-url", cluster.proxyUrl || undefined],
    ["disable-compression", !cluster.compress || undefined],
    ["config", cluster.pluginConfig ?? null],
  ];
  return new Map(entries.filter((entry): entry is readonly [string, Value] => entry[1] !== undefined));
}
