/**
 * Runs exec credential plugins. Credentials are cached until they expire or are rejected. Concurrent callers share one
 * run, which has no terminal and a time limit. Failures back off, so that a sign-in page doesn't open repeatedly.
 * Counterpart in Go: client-go plugin/pkg/client/auth/exec.
 */

import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import { parseJson, printJson } from "../../../../shared/fieldpath/json.ts";
import { isMap, stringAt, type Value, type ValueMap, valueAt } from "../../../../shared/fieldpath/value.ts";
import { redactCredentials } from "../../../../shared/masking/pluginOutput.ts";
import { createBackoff } from "../../async/backoff.ts";
import { findProgram } from "../../files/programs/findProgram.ts";
import { runProgram } from "../../files/programs/runProgram.ts";
import type { RequestFailure, RequestLimits, ValueOrErrorMessage } from "../model.ts";
import type { CachedFileReader } from "./fileContents.ts";
import type { ClusterEntry, ExecSpec } from "./kubeconfigFile.ts";
import { checkPluginPolicy } from "./pluginPolicy.ts";

export interface ExecPlugin {
  readonly spec: ExecSpec;
  /** The plugin's absolute path, or why it was not found. */
  readonly program: ValueOrErrorMessage<string>;
  /** The cluster information passed to the plugin; undefined without `provideClusterInfo`. */
  readonly cluster: ValueMap | undefined;
  readonly env: NodeJS.ProcessEnv;
}

/** The credentials that an exec plugin returned. */
export interface ExecPluginCredentials {
  readonly token: string;
  /** The client certificate in PEM format. */
  readonly certificate: string;
  readonly key: string;
  /** The expiry in milliseconds since the epoch. If undefined, the credentials last as long as this process. */
  readonly expiresAt: number | undefined;
}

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

/** Creates the credential cache of one exec plugin. `messagePrefix` names the program and user in error messages. */
export function createExecCredentialCache(
  plugin: ExecPlugin,
  messagePrefix: string,
  limits: RequestLimits,
): ExecCredentialCache {
  const backoff = createBackoff(limits.pluginBackoffMs, limits.maxPluginBackoffMs);
  const stopController = new AbortController();
  let cachedCredentials: ExecPluginCredentials | undefined;
  let lastFailure: RequestFailure | undefined;
  let pendingRun: Promise<ExecPluginCredentials | RequestFailure> | undefined;
  let lastRejectedAt = Number.NEGATIVE_INFINITY;

  async function refreshCredentials(): Promise<ExecPluginCredentials | RequestFailure> {
    const startedAt = performance.now();
    const result = await runPlugin(plugin, limits.pluginTimeoutMs, stopController.signal);
    pendingRun = undefined;
    if ("value" in result) {
      backoff.reset();
      cachedCredentials = result.value;
      return cachedCredentials;
    }
    lastFailure = { state: "signedOut", message: `${messagePrefix} ${result.problem}` };
    // A plugin that timed out may have opened a sign-in page, so back off for the maximum time.
    const timedOut = performance.now() - startedAt >= limits.pluginTimeoutMs;
    return { ...lastFailure, retryAfterMs: backoff.recordFailure(timedOut ? limits.maxPluginBackoffMs : 0) };
  }

  return {
    async get() {
      if (
        cachedCredentials !== undefined &&
        (cachedCredentials.expiresAt === undefined || cachedCredentials.expiresAt > Date.now())
      )
        return cachedCredentials;
      const remainingMs = backoff.remainingMs();
      if (lastFailure !== undefined && remainingMs > 0) return { ...lastFailure, retryAfterMs: remainingMs };
      pendingRun ??= refreshCredentials();
      return pendingRun;
    },
    invalidate(rejectedCredentials) {
      if (rejectedCredentials !== cachedCredentials || performance.now() - lastRejectedAt < minPluginRerunMs) return;
      lastRejectedAt = performance.now();
      cachedCredentials = undefined;
    },
    clearFailure: () => backoff.reset(),
    stop: () => stopController.abort(),
  };
}

/** The plugin's output limit, far above any real credential. */
const maxOutputBytes = 1024 * 1024;
const maxShownCharacters = 300;

/**
 * Runs the plugin. Error messages include none of its output except the end of stderr, with likely secrets redacted.
 */
async function runPlugin(
  { spec, program: resolvedProgram, cluster, env }: ExecPlugin,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<ValueOrErrorMessage<ExecPluginCredentials>> {
  const program = "value" in resolvedProgram ? findProgram(resolvedProgram.value, env) : resolvedProgram;
  if ("problem" in program)
    return {
      problem:
        program.problem +
        (spec.installHint === "" ? "" : `. Its install hint: ${redactAndTruncateOutput(spec.installHint)}`),
    };
  const policyRefusal = checkPluginPolicy(program.value, env);
  if (policyRefusal !== undefined) return { problem: policyRefusal };
  const execCredential = {
    apiVersion: spec.apiVersion,
    kind: "ExecCredential",
    spec: new Map<string, Value>([["interactive", false]]),
  };
  if (cluster !== undefined) execCredential.spec.set("cluster", cluster);
  const execInfoEnv = { KUBERNETES_EXEC_INFO: printJson(new Map<string, Value>(Object.entries(execCredential))) };
  const pluginEnv = { ...env, ...Object.fromEntries(spec.env), ...execInfoEnv };
  // Run the plugin in its own folder. In the language server's working directory, the workspace, a Python plugin would
  // import the repository's modules.
  const options = {
    cwd: path.dirname(program.value),
    env: pluginEnv,
    maxMs: timeoutMs,
    maxBytes: maxOutputBytes,
    signal,
  };
  const { output, stderr, exitCode, failureCode } = await runProgram(program.value, spec.args, options);
  if (failureCode === "ETIMEDOUT") return { problem: describeTimeout(timeoutMs) };
  if (failureCode === "ABORT_ERR") return { problem: "was stopped" };
  if (failureCode === "EFBIG") return { problem: "printed more than 1 MB" };
  if (failureCode !== undefined && !failureCode.startsWith("SIG"))
    return { problem: `cannot be started (${failureCode})` };
  if (exitCode === 0) return parseExecCredential(output.toString("utf8"), spec.apiVersion);
  const stderrSummary = redactAndTruncateOutput(stderr);
  return {
    problem: `ended with ${failureCode ?? `code ${exitCode}`}${stderrSummary === "" ? ", saying nothing" : `: ${stderrSummary}`}`,
  };
}

function describeTimeout(timeoutMs: number): string {
  return `did not end within ${timeoutMs / 1000} s and was stopped. If it waits for a sign-in, sign in from a terminal (run kubectl there once), then try again`;
}

/** Parses a plugin's ExecCredential. Errors never quote the text, which may contain a token. */
function parseExecCredential(text: string, apiVersion: string): ValueOrErrorMessage<ExecPluginCredentials> {
  const { value, problem } = parseJson(text);
  if (problem !== undefined) return { problem: "printed no JSON: an ExecCredential was expected" };
  const kind = stringAt(value, "kind") ?? "";
  if (kind !== "ExecCredential")
    return { problem: `printed ${kind === "" ? "no ExecCredential" : "another kind than ExecCredential"}` };
  const printedApiVersion = stringAt(value, "apiVersion") ?? "";
  if (printedApiVersion !== apiVersion)
    return { problem: `printed version ${printedApiVersion.slice(0, 60)}, but the kubeconfig asks for ${apiVersion}` };
  if (!isMap(valueAt(value, "status"))) return { problem: "printed no status: no credentials" };
  const token = stringAt(value, "status", "token") ?? "";
  const certificate = stringAt(value, "status", "clientCertificateData") ?? "";
  const key = stringAt(value, "status", "clientKeyData") ?? "";
  if ((certificate === "") !== (key === "")) return { problem: "printed only one of certificate and key" };
  if (token === "" && certificate === "") return { problem: "printed neither a token nor a certificate" };
  const expirationTimestamp = stringAt(value, "status", "expirationTimestamp");
  const expiresAt = expirationTimestamp === undefined ? undefined : Date.parse(expirationTimestamp);
  if (Number.isNaN(expiresAt)) return { problem: "printed an expirationTimestamp that is no time" };
  return { value: { token, certificate, key, expiresAt } };
}

/**
 * Reduces a program's output to one short line for display: keeps the end, strips control characters and redacts likely
 * secrets.
 */
function redactAndTruncateOutput(text: string): string {
  const line = redactCredentials(stripVTControlCharacters(text).replace(/\p{Cc}+/gu, " ")).trim();
  return line.length <= maxShownCharacters ? line : `… ${line.slice(-maxShownCharacters)}`;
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
