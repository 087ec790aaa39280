/**
 * Builds a request's credentials: authorization and impersonation headers, and an agent with the client certificate. They can
 * change at run time, as files rotate and plugins issue new tokens.
 * Counterpart in Go: client-go rest.LoadTLSFiles, transport.NewCachedFileTokenSource, transport.HTTPWrappersForConfig.
 */
import type http from "node:http";
import { type Certificates, createAgent } from "./agent.ts";
import type { IssuedCredentials } from "./execPlugin.ts";
import type { FileContents } from "./fileContents.ts";
import type { UserEntry } from "./kubeconfigFile.ts";
import type { Route } from "./route.ts";

/** The headers and agent that authenticate a request. */
export interface Credentials {
  readonly headers: http.OutgoingHttpHeaders;
  readonly agent: http.Agent;
}

/** Raw credentials: the certificates and an optional bearer token. */
export interface CredentialData extends Certificates {
  readonly token: string;
}

/** Throws where a certificate cannot be used. */
export function createCredentials(data: CredentialData, route: Route): Credentials {
  const { user } = route;
  // Basic authentication takes precedence over a plugin's token.
  const basic = user?.username ? `Basic ${Buffer.from(`${user.username}:${user.password}`).toString("base64")}` : undefined;
  const authorization = basic ?? (data.token && `Bearer ${data.token}`);
  return {
    headers: { ...(authorization && { Authorization: authorization }), ...(user?.as && buildImpersonationHeaders(user)) },
    agent: createAgent(route, data),
  };
}

/** Builds the impersonation headers. Counterpart in Go: client-go transport.impersonatingRoundTripper. */
function buildImpersonationHeaders({ as, asUid, asGroups, asExtra }: UserEntry): http.OutgoingHttpHeaders {
  return {
    "Impersonate-User": as,
    ...(asUid === "" ? {} : { "Impersonate-Uid": asUid }),
    ...(asGroups.length === 0 ? {} : { "Impersonate-Group": [...asGroups] }),
    ...Object.fromEntries(asExtra.map(([key, values]) => [`Impersonate-Extra-${escapeHeaderKey(key)}`, [...values]])),
  };
}

/** Percent-encodes `%` and characters that are not allowed in header names. */
function escapeHeaderKey(key: string): string {
  return [...Buffer.from(key)]
    .map((byte) => {
      const character = String.fromCharCode(byte);
      return /[!#$&'*+.^_`|~0-9A-Za-z-]/.test(character) ? character : `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
    })
    .join("");
}

/** Rejects where a file cannot be read or a token cannot be had. */
export async function readCredentialData(
  { server, cluster, user }: Route,
  issued: IssuedCredentials | undefined,
  files: FileContents,
): Promise<CredentialData> {
  if (server.protocol === "http:") return { authority: "", certificate: "", key: "", token: "" };
  return {
    authority: await readPem(cluster.authorityData, cluster.authorityFile, files),
    certificate: issued?.certificate || (await readPem(user?.certificateData, user?.certificateFile, files)),
    key: issued?.key || (await readPem(user?.keyData, user?.keyFile, files)),
    token: (user && (await readToken(user, files))) || issued?.token || "",
  };
}

/** `data` is in base64, as kubeconfigs hold it. */
async function readPem(data = "", file = "", files: FileContents): Promise<string> {
  if (data !== "") return Buffer.from(data, "base64").toString("utf8");
  return file === "" ? "" : files.text(file);
}

/** Prefers the token file, which is fresher, and falls back to the inline token if the file is unreadable. */
async function readToken(user: UserEntry, files: FileContents): Promise<string> {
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
 * The id-token of the auth-provider "oidc"; throws where there is none that is valid. It is not renewed here: many issuers replace the
 * refresh token at each use, and since a kubeconfig is never written, kubectl would be left with a token that no longer works.
 * Counterpart in Go: client-go plugin/pkg/client/auth/oidc.
 */
function readOidcToken(user: string, config: ReadonlyMap<string, string>): string {
  const token = config.get("id-token") ?? "";
  const renew = "run any kubectl command with this context, which renews it and saves it in the kubeconfig";
  if (token === "") throw new Error(`user "${user}" has no id-token yet (auth-provider oidc): ${renew}`);
  const until = readExpiry(token);
  if (until === undefined) throw new Error(`the id-token of user "${user}" (auth-provider oidc) is no JSON web token`);
  if (until <= Date.now()) throw new Error(`the id-token of user "${user}" (auth-provider oidc) ran out: ${renew}`);
  return token;
}

function readExpiry(token: string): number | undefined {
  try {
    const claims: unknown = JSON.parse(Buffer.from(token.split(".")[1] ?? "", "base64url").toString("utf8"));
    const { exp } = claims as { readonly exp?: unknown };
    return typeof exp === "number" ? exp * 1000 : undefined;
  } catch {
    return undefined;
  }
}
