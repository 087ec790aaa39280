/**
 * Runs an exec credential plugin once. Its stderr goes to the host as it comes, and it gets the terminal by its
 * `interactiveMode`.
 * Counterpart in Go: client-go plugin/pkg/client/auth/exec, isInteractive and refreshCredsLocked.
 */

import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { isMap, stringAt, type Value, type ValueMap, valueAt } from "../../../../shared/fieldpath/value.ts";
import { readDocumentValues } from "../../../../shared/manifest/kubectlValues.ts";
import { hideCredentials, isCredentialName, redactCredentials } from "../../../../shared/masking/pluginOutput.ts";
import { findProgram } from "../../files/programs/findProgram.ts";
import { type ProgramResult, runProgram } from "../../files/programs/runProgram.ts";
import type { ValueOrErrorMessage } from "../model.ts";
import type { ExecSpec } from "./kubeconfigFile.ts";
import { createPluginMessageFilter } from "./pluginMessages.ts";
import { checkPluginPolicy } from "./pluginPolicy.ts";
import { adviseOnMissingTerminal, adviseSigningIn, type SignInTarget } from "./signInAdvice.ts";
import type { SignInFailure, SignInHost } from "./signInHost.ts";

export interface ExecPlugin {
  readonly spec: ExecSpec;
  /** The plugin's absolute path, or why it was not found. */
  readonly program: ValueOrErrorMessage<string>;
  /** The cluster information passed to the plugin; undefined without `provideClusterInfo`. */
  readonly cluster: ValueMap | undefined;
  readonly env: NodeJS.ProcessEnv;
  readonly target: SignInTarget;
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

interface PluginRun {
  readonly terminal: ReturnType<SignInHost["getTerminal"]>;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly onText: (text: string) => void;
}

export type PluginResult = { readonly value: ExecPluginCredentials } | SignInFailure;

/** The plugin's output limit, far above any real credential. */
const maxOutputBytes = 1024 * 1024;
const maxShownCharacters = 300;

/** A failure includes none of the plugin's output except the end of stderr, with likely secrets redacted. */
export async function runPlugin(
  { spec, program: resolvedProgram, cluster, env, target }: ExecPlugin,
  { terminal, timeoutMs, signal, onText }: PluginRun,
): Promise<PluginResult> {
  const isInteractive = terminal === "input" && spec.interactiveMode !== "Never";
  if (spec.interactiveMode === "Always" && !isInteractive)
    return {
      problem: "has interactiveMode Always, which needs a terminal on stdin",
      ...adviseOnMissingTerminal(target),
    };
  const program = "value" in resolvedProgram ? findProgram(resolvedProgram.value, env) : resolvedProgram;
  if ("problem" in program) {
    const hint = spec.installHint === "" ? "" : `. Its install hint: ${redactAndTruncateOutput(spec.installHint)}`;
    return {
      problem: program.problem + hint,
      nextStep: "Install the plugin, or correct its command in the kubeconfig",
    };
  }
  const policyRefusal = checkPluginPolicy(program.value, env);
  if (policyRefusal !== undefined) return { problem: policyRefusal, nextStep: "Allow the plugin in your kuberc" };
  const execCredential = {
    apiVersion: spec.apiVersion,
    kind: "ExecCredential",
    spec: new Map<string, Value>([["interactive", isInteractive]]),
  };
  if (cluster !== undefined) execCredential.spec.set("cluster", cluster);
  const execInfoEnv = { KUBERNETES_EXEC_INFO: printJson(new Map<string, Value>(Object.entries(execCredential))) };
  const secrets = spec.env.flatMap(([name, value]) => (isCredentialName(name) ? value : []));
  const messages = createPluginMessageFilter(onText, secrets, isInteractive);
  // The editor sets this variable for our own process. It would turn a plugin or browser built on Electron into Node.js.
  const { ELECTRON_RUN_AS_NODE: _editorsOwn, ...inheritedEnv } = env;
  const run = await runProgram(program.value, spec.args, {
    // Run the plugin in its own folder. In the language server's working directory, the workspace, a Python plugin
    // would import the repository's modules.
    cwd: path.dirname(program.value),
    env: { ...inheritedEnv, ...Object.fromEntries(spec.env), ...execInfoEnv },
    maxMs: timeoutMs,
    maxBytes: maxOutputBytes,
    signal,
    terminal: isInteractive ? "input" : terminal && "session",
    onStderr: messages.write,
  });
  const result = readResult({ ...run, stderr: hideCredentials(run.stderr, secrets) }, spec.apiVersion, timeoutMs);
  messages.end("value" in result ? [result.value.token] : []);
  return "value" in result ? result : { problem: result.problem, ...adviseSigningIn(target) };
}

function readResult(
  { output, stderr, exitCode, failureCode }: ProgramResult,
  apiVersion: string,
  timeoutMs: number,
): ValueOrErrorMessage<ExecPluginCredentials> {
  if (failureCode === "ETIMEDOUT") return { problem: `did not end within ${timeoutMs / 1000} s and was stopped` };
  if (failureCode === "ABORT_ERR") return { problem: "was stopped" };
  if (failureCode === "EFBIG") return { problem: "printed more than 1 MB" };
  if (failureCode !== undefined && !failureCode.startsWith("SIG"))
    return { problem: `cannot be started (${failureCode})` };
  if (exitCode === 0) return parseExecCredential(output.toString("utf8"), apiVersion);
  const stderrSummary = redactAndTruncateOutput(stderr);
  return {
    problem: `ended with ${failureCode ?? `code ${exitCode}`}${stderrSummary === "" ? ", saying nothing" : `: ${stderrSummary}`}`,
  };
}

/** Parses a plugin's ExecCredential, which is JSON or YAML. Errors never quote the text, which may contain a token. */
function parseExecCredential(text: string, apiVersion: string): ValueOrErrorMessage<ExecPluginCredentials> {
  const syntaxErrors: string[] = [];
  const [value] = [...readDocumentValues(text, (message) => syntaxErrors.push(message))];
  if (syntaxErrors.length > 0 || !isMap(value))
    return { problem: "printed no JSON or YAML object: an ExecCredential was expected" };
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
