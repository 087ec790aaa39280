/**
 * Runs exec credential plugins. Credentials are cached until they expire or are rejected. Concurrent callers share one run, which
 * has no terminal and a time limit. Failures back off, so that a sign-in page doesn't open repeatedly.
 * Counterpart in Go: client-go plugin/pkg/client/auth/exec.
 */

import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import { parseJson, printJson } from "../../shared/fieldpath/json.ts";
import { isMap, stringAt, type Value, type ValueMap, valueAt } from "../../shared/fieldpath/value.ts";
import { createBackoff } from "../common/backoff.ts";
import { findProgram } from "../files/findProgram.ts";
import { runProgram } from "../files/runProgram.ts";
import type { FileContents } from "./fileContents.ts";
import type { ClusterEntry, ExecSpec } from "./kubeconfigFile.ts";
import type { Failed, Limits, OrProblem } from "./model.ts";
import { checkPluginPolicy } from "./pluginPolicy.ts";

export interface Plugin {
  readonly spec: ExecSpec;
  /** The plugin's absolute path, or why it was not found. */
  readonly program: OrProblem<string>;
  /** The cluster information passed to the plugin; undefined without `provideClusterInfo`. */
  readonly cluster: ValueMap | undefined;
  readonly env: NodeJS.ProcessEnv;
}

/** Credentials of a plugin. */
export interface IssuedCredentials {
  readonly token: string;
  /** The client certificate in PEM format. */
  readonly certificate: string;
  readonly key: string;
  /** Milliseconds since the epoch; undefined: as long as the process lives. */
  readonly expires: number | undefined;
}

export interface PluginCredentials {
  get(): Promise<IssuedCredentials | Failed>;
  /** Invalidates rejected credentials so that the next `get` runs the plugin, unless they were just issued after another rejection. */
  invalidate(issued: IssuedCredentials): void;
  /** Clears the cached failure. */
  clearFailure(): void;
  stop(): void;
}

/** The minimum interval between runs of a plugin whose credentials keep being rejected. */
const minRerunMs = 5_000;

/** `messagePrefix` identifies the program and user. */
export function createPluginCredentials(plugin: Plugin, messagePrefix: string, limits: Limits): PluginCredentials {
  const backoff = createBackoff(limits.pluginBackoffMs, limits.maxPluginBackoffMs);
  const stopping = new AbortController();
  let cached: IssuedCredentials | undefined;
  let failure: Failed | undefined;
  let running: Promise<IssuedCredentials | Failed> | undefined;
  let refusedAt = Number.NEGATIVE_INFINITY;

  async function run(): Promise<IssuedCredentials | Failed> {
    const startedAt = performance.now();
    const result = await runPlugin(plugin, limits.pluginMs, stopping.signal);
    running = undefined;
    if ("value" in result) {
      backoff.reset();
      cached = result.value;
      return cached;
    }
    failure = { state: "signedOut", message: `${messagePrefix} ${result.problem}` };
    // A plugin that timed out may have opened a sign-in page, so back off for the maximum time.
    const timedOut = performance.now() - startedAt >= limits.pluginMs;
    return { ...failure, retryAfterMs: backoff.recordFailure(timedOut ? limits.maxPluginBackoffMs : 0) };
  }

  return {
    async get() {
      if (cached !== undefined && (cached.expires === undefined || cached.expires > Date.now())) return cached;
      const left = backoff.remainingMs();
      if (failure !== undefined && left > 0) return { ...failure, retryAfterMs: left };
      running ??= run();
      return running;
    },
    invalidate(issued) {
      if (issued !== cached || performance.now() - refusedAt < minRerunMs) return;
      refusedAt = performance.now();
      cached = undefined;
    },
    clearFailure: () => backoff.reset(),
    stop: () => stopping.abort(),
  };
}

/** The plugin's output limit, far above any real credential. */
const maxBytes = 1024 * 1024;

/** Runs the plugin. Error messages include none of its output except the end of stderr, with likely secrets redacted. */
async function runPlugin(
  { spec, program: resolved, cluster, env }: Plugin,
  limitMs: number,
  signal: AbortSignal,
): Promise<OrProblem<IssuedCredentials>> {
  const program = "value" in resolved ? findProgram(resolved.value, env) : resolved;
  if ("problem" in program)
    return { problem: program.problem + (spec.installHint === "" ? "" : `. Its install hint: ${summarizeOutput(spec.installHint, 300)}`) };
  const refusal = checkPluginPolicy(program.value, env);
  if (refusal !== undefined) return { problem: refusal };
  const info = { apiVersion: spec.apiVersion, kind: "ExecCredential", spec: new Map<string, Value>([["interactive", false]]) };
  if (cluster !== undefined) info.spec.set("cluster", cluster);
  const execInfo = { KUBERNETES_EXEC_INFO: printJson(new Map<string, Value>(Object.entries(info))) };
  const result = await run(program.value, spec.args, { ...env, ...Object.fromEntries(spec.env), ...execInfo }, limitMs, signal);
  return "problem" in result ? result : parseExecCredential(result.value, spec.apiVersion);
}

async function run(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  limitMs: number,
  signal: AbortSignal,
): Promise<OrProblem<string>> {
  // The language server runs in the workspace, from where a Python plugin would import a repository's modules.
  const cwd = path.dirname(program);
  const { output, stderr, exitCode, failure } = await runProgram(program, args, { cwd, env, maxMs: limitMs, maxBytes, signal });
  if (failure === "ETIMEDOUT") return { problem: describeTimeout(limitMs) };
  if (failure === "ABORT_ERR") return { problem: "was stopped" };
  if (failure === "EFBIG") return { problem: "printed more than 1 MB" };
  if (failure !== undefined && !failure.startsWith("SIG")) return { problem: `cannot be started (${failure})` };
  if (exitCode === 0) return { value: output.toString("utf8") };
  const message = summarizeOutput(stderr, 300);
  return { problem: `ended with ${failure ?? `code ${exitCode}`}${message === "" ? ", saying nothing" : `: ${message}`}` };
}

function describeTimeout(limitMs: number): string {
  return `did not end within ${limitMs / 1000} s and was stopped. If it waits for a sign-in, sign in from a terminal (run kubectl there once), then try again`;
}

/** Parses a plugin's ExecCredential. Errors never quote the text, which may contain a token. */
function parseExecCredential(text: string, apiVersion: string): OrProblem<IssuedCredentials> {
  const { value, problem } = parseJson(text);
  if (problem !== undefined) return { problem: "printed no JSON: an ExecCredential was expected" };
  const kind = stringAt(value, "kind") ?? "";
  if (kind !== "ExecCredential") return { problem: `printed ${kind === "" ? "no ExecCredential" : "another kind than ExecCredential"}` };
  const printed = stringAt(value, "apiVersion") ?? "";
  if (printed !== apiVersion) return { problem: `printed version ${printed.slice(0, 60)}, but the kubeconfig asks for ${apiVersion}` };
  if (!isMap(valueAt(value, "status"))) return { problem: "printed no status: no credentials" };
  const token = stringAt(value, "status", "token") ?? "";
  const certificate = stringAt(value, "status", "clientCertificateData") ?? "";
  const key = stringAt(value, "status", "clientKeyData") ?? "";
  if ((certificate === "") !== (key === "")) return { problem: "printed only one of certificate and key" };
  if (token === "" && certificate === "") return { problem: "printed neither a token nor a certificate" };
  const until = stringAt(value, "status", "expirationTimestamp");
  const expires = until === undefined ? undefined : Date.parse(until);
  if (Number.isNaN(expires)) return { problem: "printed an expirationTimestamp that is no time" };
  return { value: { token, certificate, key, expires } };
}

/** The end of what a program printed as one short line that can be shown: no control characters, nothing that looks like a secret. */
function summarizeOutput(text: string, maxCharacters: number): string {
  const line = stripVTControlCharacters(text)
    .replace(/\p{Cc}+/gu, " ")
    .replace(/\b(bearer\s+|(?:token|secret|password|assertion|code)["']?\s*[:=]\s*["']?)[^\s"']+/gi, "$1[hidden]")
    .replace(/[A-Za-z0-9+=_-][A-Za-z0-9+=_.-]{39,}/g, "[hidden]")
    .trim();
  return line.length <= maxCharacters ? line : `… ${line.slice(-maxCharacters)}`;
}

/**
 * Builds the cluster information for `provideClusterInfo`. Rejects if the CA file is unreadable.
 * Counterpart in Go: client-go rest.ConfigToExecCluster.
 */
export async function buildPluginClusterInfo(cluster: ClusterEntry, files: FileContents): Promise<ValueMap> {
  const { authorityData, authorityFile } = cluster;
  const file = authorityData === "" && authorityFile !== "" ? Buffer.from(await files.text(authorityFile)).toString("base64") : "";
  const entries: readonly (readonly [string, Value | undefined])[] = [
    ["server", cluster.server],
    ["tls-server-name", cluster.tlsServerName || undefined],
    ["insecure-skip-tls-verify", cluster.insecure || undefined],
    ["certificate-authority-data", authorityData || file || undefined],
    ["proxy-url", cluster.proxyUrl || undefined],
    ["disable-compression", !cluster.compress || undefined],
    ["config", cluster.pluginConfig ?? null],
  ];
  return new Map(entries.filter((entry): entry is readonly [string, Value] => entry[1] !== undefined));
}
