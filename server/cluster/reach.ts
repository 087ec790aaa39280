/**
 * Computes the programs, files and hosts that a target's requests involve, and a digest of them. Consent is tied to the digest,
 * so any change prompts again. Credentials are excluded, since they change at each sign-in.
 */
import { createHash } from "node:crypto";
import path from "node:path";
import { printJson } from "../../shared/fieldpath/json.ts";
import { findProgram } from "../files/findProgram.ts";
import type { ClusterEntry, ContextEntry, ExecSpec, UserEntry } from "./kubeconfigFile.ts";
import type { OrProblem } from "./model.ts";
import type { Reach } from "./ports.ts";
import { resolveRoute } from "./route.ts";

export interface ConsentTerms {
  readonly reach: Reach;
  readonly identity: string;
  /** The plugin's path, resolved once so that the approved program is the one that runs. Undefined without a plugin. */
  readonly program: OrProblem<string> | undefined;
}

interface Entries {
  readonly context: ContextEntry;
  readonly cluster: ClusterEntry;
  readonly user: UserEntry | undefined;
}

export function collectConsentTerms({ context, cluster, user }: Entries, env: NodeJS.ProcessEnv): ConsentTerms {
  const route = resolveRoute({ cluster, user }, env);
  const proxy = "value" in route ? route.value.proxy : undefined;
  const exec = user?.exec;
  // Don't access an absolute path before consent: on Windows that may send credentials to another machine.
  const program = exec && (path.isAbsolute(exec.command) ? { value: exec.command } : findProgram(exec.command, env));
  const command = program !== undefined && "value" in program ? program.value : exec?.command;
  const kubeconfigs = [...new Set([context, cluster, user].flatMap((entry) => entry?.file ?? []))];
  const digestInput = [kubeconfigs, selectClusterFields(cluster), user && selectUserFields(user), proxy?.href, command];
  return {
    program,
    identity: createHash("sha256").update(JSON.stringify(digestInput)).digest("hex"),
    reach: {
      proxy: proxy && `${proxy.protocol}//${proxy.host}`,
      checksCertificate: !cluster.insecure,
      runs: exec && command !== undefined ? { program: command, args: exec.args, env: exec.env.map(([name]) => name) } : undefined,
      reads: [cluster.authorityFile, user?.certificateFile, user?.keyFile, user?.tokenFile].filter((file): file is string => !!file),
      kubeconfigs,
    },
  };
}

/** Digests the whole entry, so that fields added later are covered too. */
function selectClusterFields({ identity: _identity, pluginConfig, ...rest }: ClusterEntry): object {
  return { ...rest, pluginConfig: pluginConfig === undefined ? "" : printJson(pluginConfig) };
}

/** The entry without its credentials. */
function selectUserFields(user: UserEntry): object {
  const { identity: _identity, token: _token, password: _password, certificateData: _certificate, keyData: _key, ...rest } = user;
  const { authProvider, exec } = user;
  const config = [...(authProvider?.config ?? [])].filter(([key]) => !renewedKeys.includes(key));
  return { ...rest, authProvider: authProvider && [authProvider.name, config], exec: exec && selectExecFields(exec) };
}

/** What kubectl writes back into the configuration of an auth-provider. */
const renewedKeys: readonly string[] = ["id-token", "refresh-token", "access-token", "expiry", "expires-in", "expires-on"];

function selectExecFields({ installHint: _hint, ...rest }: ExecSpec): object {
  return rest;
}
