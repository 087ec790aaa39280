/**
 * Builds a request's credentials: authorization and impersonation headers, and an agent with the client certificate.
 * They can change at run time, as files rotate and plugins issue new tokens.
 * Counterpart in Go: client-go rest.LoadTLSFiles, transport.NewCachedFileTokenSource, transport.HTTPWrappersForConfig.
 */
import type http from "node:http";
import { createAgent, type TlsCertificates } from "../transport/agent.ts";
import type { ApiServerRoute } from "../transport/route.ts";
import type { CachedFileReader } from "./fileContents.ts";
import type { ExecSpec, UserEntry } from "./kubeconfigFile.ts";
import type { ExecPluginCredentials } from "./runPlugin.ts";

/** The headers and agent that authenticate a request. */
export interface RequestCredentials {
  readonly headers: http.OutgoingHttpHeaders;
  readonly agent: http.Agent;
}

/** Raw credentials: the certificates and an optional bearer token. */
export interface RawCredentials extends TlsCertificates {
  readonly token: string;
}

/**
 * Returns the user's exec plugin, unless the kubeconfig has credentials of its own, which win.
 * Counterpart in Go: client-go exec's UpdateTransportConfig.
 */
export function findPluginToRun(user: UserEntry | undefined): ExecSpec | undefined {
  if (user === undefined) return undefined;
  const ownCredentials = [user.token, user.tokenFile, user.username, user.certificateData, user.certificateFile];
  return ownCredentials.some((text) => text !== "") ? undefined : user.exec;
}

/** Builds the request headers and the HTTP agent from raw credentials. Throws if a certificate is unusable. */
export function createCredentials(data: RawCredentials, route: ApiServerRoute): RequestCredentials {
  const { user } = route;
  const basicAuthHeader = user?.username
    ? `Basic ${Buffer.from(`${user.username}:${user.password}`).toString("base64")}`
    : undefined;
  const authorization = basicAuthHeader ?? (data.token && `Bearer ${data.token}`);
  return {
    headers: {
      ...(authorization && { Authorization: authorization }),
      ...(user?.as && buildImpersonationHeaders(user)),
    },
    agent: createAgent(route, data),
  };
}

/** Builds the impersonation headers. Counterpart in Go: client-go transport.impersonatingRoundTripper. */
function buildImpersonationHeaders({ as, asUid, asGroups, asExtra }: UserEntry): http.OutgoingHttpHeaders {
  return {
    "Impersonate-User": toHeaderValue(as),
    ...(asUid === "" ? {} : { "Impersonate-Uid": toHeaderValue(asUid) }),
    ...(asGroups.length === 0 ? {} : { "Impersonate-Group": asGroups.map(toHeaderValue) }),
    ...Object.fromEntries(
      asExtra.map(([key, values]) => [`Impersonate-Extra-${escapeHeaderKey(key)}`, values.map(toHeaderValue)]),
    ),
  };
}

/** Go sends a value in UTF-8, and Node sends one byte for each character. */
function toHeaderValue(text: string): string {
  return Buffer.from(text).toString("latin1");
}

/** Percent-encodes `%` and characters that are not allowed in header names. */
function escapeHeaderKey(key: string): string {
  return [...Buffer.from(key)]
    .map((byte) => {
      const character = String.fromCharCode(byte);
      return /[!#$&'*+.^_`|~0-9A-Za-z-]/.test(character)
        ? character
        : `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
    })
    .join("");
}

/**
 * Loads the certificates and token from the kubeconfig, its files and the exec plugin's output. Rejects if a file is
 * unreadable or the token cannot be obtained.
 */
export async function readRawCredentials(
  { server, cluster, user }: ApiServerRoute,
  pluginCredentials: ExecPluginCredentials | undefined,
  files: CachedFileReader,
): Promise<RawCredentials> {
  if (server.protocol === "http:") return { certificateAuthority: "", clientCertificate: "", key: "", token: "" };
  return {
    certificateAuthority: await readPem(cluster.authorityData, cluster.authorityFile, files),
    clientCertificate:
      pluginCredentials?.certificate || (await readPem(user?.certificateData, user?.certificateFile, files)),
    key: pluginCredentials?.key || (await readPem(user?.keyData, user?.keyFile, files)),
    token: (user && (await readToken(user, files))) || pluginCredentials?.token || "",
  };
}

/** Returns PEM text from the kubeconfig's inline base64 data, or else from the file. */
async function readPem(base64Data = "", file = "", files: CachedFileReader): Promise<string> {
  if (base64Data !== "") return Buffer.from(base64Data, "base64").toString("utf8");
  return file === "" ? "" : files.text(file);
}

/** Prefers the token file, which is fresher, and falls back to the inline token if the file is unreadable. */
async function readToken(user: UserEntry, files: CachedFileReader): Promise<string> {
  if (user.authProvider !== undefined) return readOidcToken(user.name, user.authProvider.config);
  if (user.tokenFile === "") return user.token;
  try {
    const token = (await files.text(user.tokenFile)).trim();
    if (token === "") throw new Error(`${user.tokenFile}, the token file of user "${user.name}", is empty`);
    return token;
  } catch (error) {
    if (user.token !== "") return user.token;
    throw error;
  }
}

/**
 * Returns the id-token of the "oidc" auth-provider, and throws if it is missing or invalid. The token is not renewed
 * here: many issuers replace the refresh token at each use, and since we never write the kubeconfig, kubectl would be
 * left with a token that no longer works. Counterpart in Go: client-go plugin/pkg/client/auth/oidc.
 */
function readOidcToken(userName: string, config: ReadonlyMap<string, string>): string {
  const token = config.get("id-token") ?? "";
  const renewalAdvice = "run any kubectl command with this context, which renews it and saves it in the kubeconfig";
  if (token === "") throw new Error(`user "${userName}" has no id-token yet (auth-provider oidc): ${renewalAdvice}`);
  const expiresAt = readJwtExpiry(token);
  if (expiresAt === undefined)
    throw new Error(`the id-token of user "${userName}" (auth-provider oidc) is no JSON web token`);
  if (expiresAt <= Date.now())
    throw new Error(`the id-token of user "${userName}" (auth-provider oidc) ran out: ${renewalAdvice}`);
  return token;
}

function readJwtExpiry(token: string): number | undefined {
  try {
    const claims: unknown = JSON.parse(Buffer.from(token.split(".")[1] ?? "", "base64url").toString("utf8"));
    const { exp } = claims as { readonly exp?: unknown };
    return typeof exp === "number" ? exp * 1000 : undefined;
  } catch {
    return undefined;
  }
}
