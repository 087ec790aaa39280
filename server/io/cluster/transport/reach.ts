/**
 * Computes the programs, files and hosts that a target's requests involve, and a digest of them. Consent is tied to the
 * digest, so any change prompts again. Credentials are excluded, since they change at each sign-in.
 */
import { createHash } from "node:crypto";
import path from "node:path";
import { printJson } from "../../../../shared/fieldpath/json.ts";
import { findProgram } from "../../files/programs/findProgram.ts";
import type { ClusterEntry, ContextEntry, UserEntry } from "../config/kubeconfigFile.ts";
import type { ValueOrErrorMessage } from "../model.ts";
import type { ConnectionDetails } from "../ports.ts";
import { resolveRoute } from "./route.ts";

export interface ConsentTerms {
  readonly reach: ConnectionDetails;
  readonly identity: string;
  /** The plugin's path, resolved once so that the approved program is the one that runs. Undefined without a plugin. */
  readonly program: ValueOrErrorMessage<string> | undefined;
}

interface KubeconfigEntries {
  readonly context: ContextEntry;
  readonly cluster: ClusterEntry;
  readonly user: UserEntry | undefined;
}

export function collectConsentTerms(
  { context, cluster, user }: KubeconfigEntries,
  env: NodeJS.ProcessEnv,
): ConsentTerms {
  const route = resolveRoute({ cluster, user }, env);
  const proxy = "value" in route ? route.value.proxy : undefined;
  const execSpec = user?.exec;
  // Don't access an absolute path before consent: on Windows that may send credentials to another machine.
  const program =
    execSpec && (path.isAbsolute(execSpec.command) ? { value: execSpec.command } : findProgram(execSpec.command, env));
  const command = program !== undefined && "value" in program ? program.value : execSpec?.command;
  const kubeconfigFiles = [...new Set([context, cluster, user].flatMap((entry) => entry?.file ?? []))];
  const digestInput = [
    kubeconfigFiles,
    selectClusterDigestFields(cluster),
    user && selectUserDigestFields(user),
    proxy?.href,
    command,
  ];
  return {
    program,
    identity: createHash("sha256").update(JSON.stringify(digestInput)).digest("hex"),
    reach: {
      proxy: proxy && `${proxy.protocol}//${proxy.host}`,
      checksCertificate: !cluster.insecure,
      runs:
        execSpec && command !== undefined
          ? { program: command, args: execSpec.args, env: execSpec.env.map(([name]) => name) }
          : undefined,
      reads: [cluster.authorityFile, user?.certificateFile, user?.keyFile, user?.tokenFile].filter(
        (file): file is string => !!file,
      ),
      kubeconfigs: kubeconfigFiles,
    },
  };
}

/**
 * Selects the cluster entry's fields for the consent digest. Uses a rest spread so that fields added later are covered
 * too.
 */
function selectClusterDigestFields({ identity: _identity, pluginConfig, ...otherFields }: ClusterEntry): object {
  return { ...otherFields, pluginConfig: pluginConfig === undefined ? "" : printJson(pluginConfig) };
}

/** Selects the user entry's fields for the consent digest, leaving out the credentials. */
function selectUserDigestFields(user: UserEntry): object {
  const {
    identity: _identity,
    token: _token,
    password: _password,
    certificateData: _certificate,
    keyData: _key,
    ...otherFields
  } = user;
  const { authProvider, exec } = user;
  const stableProviderConfig = [...(authProvider?.config ?? [])].filter(([key]) => !renewedTokenKeys.includes(key));
  return {
    ...otherFields,
    authProvider: authProvider && [authProvider.name, stableProviderConfig],
    exec: exec && { ...exec, installHint: undefined },
  };
}

/** The auth-provider config keys that kubectl rewrites when it renews a token. */
const renewedTokenKeys: readonly string[] = [
  "id-token",
  "refresh-token",
  "access-token",
  "expiry",
  "expires-in",
  "expires-on",
];
