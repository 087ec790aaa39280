/**
 * Resolves a kubeconfig's cluster and user to an address and credentials. Certificate and token files are reread when
 * they change; plugins rerun when their credentials expire or are rejected.
 * Counterpart in Go: client-go clientcmd.ClientConfig.
 */

import {
  createCredentials,
  findPluginToRun,
  type RequestCredentials,
  readRawCredentials,
} from "../config/credentials.ts";
import { buildPluginClusterInfo, createExecCredentialCache, type ExecCredentialCache } from "../config/execPlugin.ts";
import { createCachedFileReader } from "../config/fileContents.ts";
import type { PinnedClusterTarget } from "../config/kubeconfig.ts";
import type { ClusterEntry, ExecSpec, UserEntry } from "../config/kubeconfigFile.ts";
import type { ExecPluginCredentials } from "../config/runPlugin.ts";
import { adviseSigningIn } from "../config/signInAdvice.ts";
import type { SignInHost } from "../config/signInHost.ts";
import type { RequestFailure, RequestLimits, ValueOrErrorMessage } from "../model.ts";
import { dropIdleSockets } from "./agent.ts";
import { type ApiServerRoute, resolveRoute } from "./route.ts";

/** Where a target's requests go, and with which credentials. */
export interface ApiServerEndpoint extends ApiServerRoute {
  /** The endpoint's name in messages. */
  readonly serverName: string;
  /** What to do when the server does not accept the credentials. */
  readonly signInAdvice: string;
  /** The same as a plan's next step. */
  readonly signInStep: string;
  /** Explains in a timeout message why the credentials are not ready yet. */
  readonly signInDelayReason: string;
  /**
   * Returns the current credentials, running the exec plugin if needed. Never rejects. Returns the same object until
   * they change.
   */
  getCredentials(): Promise<RequestCredentials | RequestFailure>;
  /** Tries to replace rejected credentials. Returns whether different ones are now available. */
  renewCredentials(rejectedCredentials: RequestCredentials): Promise<boolean>;
  /** Clears cached failures. */
  clearFailures(): void;
  close(): void;
}

export function resolveEndpoint(
  target: PinnedClusterTarget,
  env: NodeJS.ProcessEnv,
  limits: RequestLimits,
  signInHost?: SignInHost,
): ValueOrErrorMessage<ApiServerEndpoint> {
  const routeResult = resolveRoute(target, env);
  if ("problem" in routeResult) return routeResult;
  const route = routeResult.value;
  const { server, cluster, user } = route;
  const problem = validateKubeconfigEntries(cluster, user);
  if (problem !== undefined) return { problem };

  const plugin = findPluginToRun(user);
  const files = createCachedFileReader();
  let pluginCredentials: ExecCredentialCache | undefined;
  /** The current credentials and the plugin output that they include. */
  let credentialCache:
    | {
        readonly fingerprint: string;
        readonly credentials: RequestCredentials;
        issuedCredentials: ExecPluginCredentials | undefined;
      }
    | undefined;
  const serverName = `${server.host} (cluster "${cluster.name}")`;
  const signInTarget = { kubeconfig: target.namedKubeconfig, context: target.context };
  const credentialsStep = `Correct or renew the credentials of context ${target.context}`;

  /** Gets credentials from the user's exec plugin; undefined if none applies. */
  async function getPluginCredentials(): Promise<ExecPluginCredentials | RequestFailure | undefined> {
    if (user === undefined || plugin === undefined || target.program === undefined) return undefined;
    if (pluginCredentials === undefined) {
      const clusterInfo = plugin.provideClusterInfo ? await buildPluginClusterInfo(cluster, files) : undefined;
      const messagePrefix = `No credentials for ${serverName}: the exec plugin ${plugin.command} of user "${user.name}"`;
      pluginCredentials ??= createExecCredentialCache(
        { spec: plugin, program: target.program, cluster: clusterInfo, env, target: signInTarget },
        messagePrefix,
        limits,
        signInHost,
      );
    }
    return pluginCredentials.get();
  }

  async function getCredentials(): Promise<RequestCredentials | RequestFailure> {
    try {
      const issuedCredentials = await getPluginCredentials();
      if (issuedCredentials !== undefined && "state" in issuedCredentials) return issuedCredentials;
      const credentialData = await readRawCredentials(route, issuedCredentials, files);
      const fingerprint = JSON.stringify(credentialData);
      if (credentialCache?.fingerprint !== fingerprint) {
        const previousAgent = credentialCache?.credentials.agent;
        credentialCache = { fingerprint, credentials: createCredentials(credentialData, route), issuedCredentials };
        // In-flight requests finish on the old connections; idle ones are closed.
        if (previousAgent !== undefined) dropIdleSockets(previousAgent);
      }
      credentialCache.issuedCredentials = issuedCredentials;
      return credentialCache.credentials;
    } catch (error) {
      return {
        state: "signedOut",
        message: `No credentials for ${serverName}: ${describeFileProblem(error)}`,
        nextStep: credentialsStep,
      };
    }
  }

  return {
    value: {
      ...route,
      serverName,
      signInAdvice:
        user === undefined
          ? "the kubeconfig names no user"
          : buildSignInAdvice(user.name, plugin?.command, user.tokenFile),
      signInStep: plugin === undefined ? credentialsStep : adviseSigningIn(signInTarget).nextStep,
      signInDelayReason:
        user === undefined || plugin === undefined
          ? "reading its credentials takes long"
          : `the exec plugin ${plugin.command} of user "${user.name}" still runs`,
      getCredentials,
      async renewCredentials(rejectedCredentials) {
        files.clear();
        if (credentialCache?.credentials === rejectedCredentials && credentialCache.issuedCredentials !== undefined)
          pluginCredentials?.invalidate(credentialCache.issuedCredentials);
        const newCredentials = await getCredentials();
        return "state" in newCredentials || newCredentials !== rejectedCredentials;
      },
      clearFailures: () => pluginCredentials?.clearFailure(),
      close() {
        pluginCredentials?.stop();
        credentialCache?.credentials.agent.destroy();
      },
    },
  };
}

function buildSignInAdvice(userName: string, command: string | undefined, tokenFile: string): string {
  if (command !== undefined)
    return `sign in again as the plugin ${command} of user "${userName}" wants it, for example by running kubectl in a terminal`;
  if (tokenFile !== "") return `user "${userName}" takes its token from ${tokenFile}`;
  return `renew the credentials of user "${userName}" in the kubeconfig`;
}

function describeFileProblem(error: unknown): string {
  const { code, message, path } = error as NodeJS.ErrnoException;
  if (path === undefined) return message;
  return code === "ENOENT" ? `${path} does not exist` : `${path} cannot be read (${code})`;
}

/**
 * Validates the entries as kubectl does before any request. Returns the error, or undefined if they are usable.
 * Counterpart in Go: client-go clientcmd.ConfirmUsable, transport.TLSConfigFor, exec.
 */
function validateKubeconfigEntries(cluster: ClusterEntry, user: UserEntry | undefined): string | undefined {
  const clusterProblem = validateClusterEntry(cluster);
  if (clusterProblem !== undefined) return `Cluster "${cluster.name}" of the kubeconfig ${clusterProblem}`;
  const userProblem = user && validateUserEntry(user);
  return userProblem === undefined ? undefined : `User "${user?.name}" of the kubeconfig ${userProblem}`;
}

function validateClusterEntry({ authorityData, authorityFile, insecure }: ClusterEntry): string | undefined {
  const hasAuthority = authorityData !== "" || authorityFile !== "";
  if (insecure && hasAuthority) return "has insecure-skip-tls-verify and a certificate authority: keep one of both";
  if (authorityData !== "" && authorityFile !== "")
    return "has certificate-authority and certificate-authority-data: keep one of both";
  return undefined;
}

function validateUserEntry(user: UserEntry): string | undefined {
  const hasToken = user.token !== "" || user.tokenFile !== "";
  const hasBasicAuth = user.username !== "" || user.password !== "";
  if (hasToken && hasBasicAuth) return "has a token and a user name with password: keep one of both";
  if (user.certificateData !== "" && user.certificateFile !== "")
    return "has client-certificate and client-certificate-data: keep one of both";
  if (user.keyData !== "" && user.keyFile !== "") return "has client-key and client-key-data: keep one of both";
  const hasCertificate = user.certificateData !== "" || user.certificateFile !== "";
  const hasKey = user.keyData !== "" || user.keyFile !== "";
  if (hasCertificate !== hasKey)
    return hasCertificate ? "has a client-certificate but no client-key" : "has a client-key but no client-certificate";
  if (user.as === "" && (user.asUid !== "" || user.asGroups.length > 0 || user.asExtra.length > 0))
    return "impersonates groups, uid or extra without a user (as)";
  if (user.authProvider !== undefined) return validateAuthProvider(user.authProvider.name, user.exec);
  return user.exec && validateExecSpec(user.exec);
}

function validateAuthProvider(name: string, exec: ExecSpec | undefined): string | undefined {
  if (exec !== undefined) return "has an auth-provider and an exec plugin: keep one of both";
  if (name === "oidc") return undefined;
  if (name === "azure")
    return 'uses the auth-provider "azure", which kubectl removed: use the exec plugin kubelogin instead (https://github.com/Azure/kubelogin)';
  if (name === "gcp")
    return 'uses the auth-provider "gcp", which kubectl removed: use the exec plugin gke-gcloud-auth-plugin instead';
  return `uses the auth-provider "${name}", which kubectl does not know`;
}

const execApiGroup = "client.authentication.k8s.io";

const interactiveModes = ["Never", "IfAvailable", "Always"];

function validateExecSpec({ command, apiVersion, env, interactiveMode }: ExecSpec): string | undefined {
  if (command === "") return "has an exec plugin without command";
  if (apiVersion === "") return "has an exec plugin without apiVersion";
  if (apiVersion === `${execApiGroup}/v1alpha1`)
    return `has an exec plugin of version ${execApiGroup}/v1alpha1, which kubectl removed: set apiVersion to ${execApiGroup}/v1 if the plugin can do it`;
  if (apiVersion !== `${execApiGroup}/v1` && apiVersion !== `${execApiGroup}/v1beta1`)
    return `has an exec plugin of unknown apiVersion "${apiVersion}"`;
  if (env.some(([name]) => name === "")) return "has an exec plugin with an env entry without name";
  if (interactiveMode === "" && apiVersion === `${execApiGroup}/v1`)
    return "has an exec plugin without interactiveMode: set Never, IfAvailable or Always";
  if (interactiveMode !== "" && !interactiveModes.includes(interactiveMode))
    return `has an exec plugin with unknown interactiveMode "${interactiveMode}"`;
  return undefined;
}
