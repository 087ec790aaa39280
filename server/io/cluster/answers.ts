/** Converts API server responses and network errors into states with user-facing messages. */
import { type IncomingMessage, STATUS_CODES } from "node:http";
import { isIP } from "node:net";
import { parseJson } from "../../../shared/fieldpath/json.ts";
import { tooManyValuesMessage } from "../../../shared/fieldpath/jsonReader.ts";
import { stringAt } from "../../../shared/fieldpath/value.ts";
import type { ApiAnswer, BodyParser } from "./model.ts";
import { ProxyTunnelRefusedError } from "./transport/agent.ts";
import type { ApiServerRoute } from "./transport/route.ts";

/** The length limit of a message from the API server. It is enough for an error message or a list of conflicts. */
const maxMessageLength = 4_000;

/**
 * Converts an HTTP response and its body to an `ApiAnswer`. `serverName` identifies the server and its kubeconfig
 * cluster entry in messages.
 */
export function parseApiResponse(
  response: Pick<IncomingMessage, "statusCode" | "headers">,
  text: string,
  serverName: string,
  maxValues: number,
  parseBody?: BodyParser,
): ApiAnswer {
  const status = response.statusCode ?? 0;
  const isSuccess = status >= 200 && status < 300;
  const { value, problem } =
    isSuccess && parseBody !== undefined ? parseBody(text, maxValues) : parseJson(text, "copies", maxValues);
  if (problem === tooManyValuesMessage)
    return { state: "unreachable", message: `${serverName} sent more than ${maxValues} values`, status };
  if (isSuccess) {
    if (problem === undefined) return { state: "ok", body: value, ...readWarnings(response.headers.warning) };
    return { state: "unreachable", message: `${serverName} sent no valid JSON${describeNonJson(response)}`, status };
  }
  const serverMessage = stringAt(value, "message")?.slice(0, maxMessageLength) ?? extractPlainError(response, text);
  const failureFields = problem === undefined ? { status, body: value } : { status };
  if (status === 401) {
    const message = `${serverName} does not accept the credentials (401${serverMessage ? ` ${serverMessage}` : ""}): they are wrong, expired or of another cluster`;
    return { state: "signedOut", message, ...failureFields };
  }
  if (status === 403)
    return { state: "denied", message: serverMessage ?? `${serverName} answered HTTP 403`, ...failureFields };
  if (status === 404)
    return { state: "notFound", name: stringAt(value, "details", "name"), message: serverMessage ?? "HTTP 404" };
  const redactedMessage = `${serverName} answered HTTP ${status}`;
  return {
    state: "unreachable",
    message: `${redactedMessage}${serverMessage ? `: ${serverMessage}` : describeRedirect(response)}`,
    redactedMessage,
    ...failureFields,
  };
}

/** Reads headers such as `299 - "text"`, which Node has joined with commas. */
function readWarnings(header: string | undefined): { readonly warnings?: readonly string[] } {
  if (header === undefined) return {};
  const texts = [
    ...Buffer.from(header, "latin1")
      .toString()
      .matchAll(/(?:^|, )299 - "((?:[^"\\]|\\.)*)"/g),
  ].map(([, text = ""]) => text);
  return {
    warnings: [...new Set(texts)].slice(0, 20).map((text) => text.replace(/\\(.)/g, "$1").slice(0, maxMessageLength)),
  };
}

/** Returns the `Retry-After` delay of a 429 or 5xx response, capped at ten minutes; undefined if there is none. */
export function readRetryAfterMs({
  headers,
  statusCode = 0,
}: Pick<IncomingMessage, "statusCode" | "headers">): number | undefined {
  const seconds = headers["retry-after"];
  if ((statusCode !== 429 && statusCode < 500) || seconds === undefined || !/^\d{1,9}$/.test(seconds)) return undefined;
  return Math.min(Number(seconds), 600) * 1000;
}

function describeNonJson({ headers }: Pick<IncomingMessage, "headers">): string {
  const contentType = headers["content-type"] ?? "";
  return contentType.includes("json") || contentType === ""
    ? ""
    : ` but ${contentType.split(";", 1)[0]}: is this the address of an API server?`;
}

/** Extracts a plain-text error, as sent by load balancers and Go's HTTP server. */
function extractPlainError({ headers }: Pick<IncomingMessage, "headers">, text: string): string | undefined {
  const line = text.trim();
  return headers["content-type"]?.startsWith("text/plain") && line !== "" && line.length < 200 && !line.includes("\n")
    ? line
    : undefined;
}

/** Describes a response that came from a sign-in page or proxy instead of the API server. */
function describeRedirect({ statusCode = 0, headers }: Pick<IncomingMessage, "statusCode" | "headers">): string {
  const redirectUrl = headers.location;
  if (statusCode < 300 || statusCode >= 400 || redirectUrl === undefined || !URL.canParse(redirectUrl)) return "";
  return ` and sends to ${new URL(redirectUrl).host}: is this the address of an API server?`;
}

/** Explains why a server is unreachable and what to do, without exposing Node or OpenSSL error codes. */
export function describeNetworkError(error: unknown, route: ApiServerRoute): string {
  const cause = unwrapCause(error);
  const description = (route.proxy && describeProxyError(cause, route.proxy)) ?? describeErrorCode(cause, route);
  if (description !== undefined) return description;
  return (cause.message ?? "").trim().split("\n", 1)[0]?.slice(0, 300) || cause.code || "unknown reason";
}

/** Names the setting that chose the proxy, if the error is the proxy's. */
export function adviseOnProxy(error: unknown, { proxy, cluster, server }: ApiServerRoute): { nextStep?: string } {
  if (proxy === undefined || describeProxyError(unwrapCause(error), proxy) === undefined) return {};
  if (cluster.proxyUrl !== "") return { nextStep: `Check the proxy, and proxy-url of cluster "${cluster.name}"` };
  const variableName = server.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
  return { nextStep: `Check the proxy and ${variableName}, or add ${server.hostname} to NO_PROXY` };
}

interface NodeError {
  readonly code?: string;
  readonly message?: string;
  /** The host name that the TLS certificate was expected to match. */
  readonly host?: string;
  readonly cert?: { readonly subjectaltname?: string };
}

/** Unwraps the first error of an AggregateError from trying several addresses. */
function unwrapCause(error: unknown): NodeError {
  if (error instanceof AggregateError && error.errors.length > 0) return unwrapCause(error.errors[0]);
  if (error instanceof Error && error.cause instanceof Error) return unwrapCause(error.cause);
  return error as NodeError;
}

/**
 * Describes a proxy failure; undefined if the error concerns the server. `socks` errors can only be recognized by their
 * message.
 */
function describeProxyError(error: NodeError, { host }: URL): string | undefined {
  if (error instanceof ProxyTunnelRefusedError) {
    const { status } = error;
    const advice = status === 407 ? ": put user and password into its address" : "";
    return `the proxy ${host} answered ${status} ${STATUS_CODES[status] ?? ""}${advice}`;
  }
  const { code = "", message = "" } = error;
  const matchingEntry = proxyErrorDescriptions.find(
    ([errorPattern]) => code === errorPattern || message.includes(errorPattern),
  );
  return matchingEntry && `the proxy ${host} ${matchingEntry[1]}`;
}

/** With a proxy, DNS and connection errors always concern the proxy's own address. */
const proxyErrorDescriptions: readonly (readonly [part: string, words: string])[] = [
  ["ECONNREFUSED", "refuses connections"],
  ["ENOTFOUND", "is an unknown host"],
  ["EAI_AGAIN", "cannot be looked up now: is this computer online?"],
  ["ETIMEDOUT", "does not answer"],
  ["EHOSTUNREACH", "cannot be reached"],
  ["ENETUNREACH", "cannot be reached"],
  ["Proxy connection timed out", "does not answer"],
  ["Socket closed", "closed the connection"],
  ["no accepted authentication type", "wants a user and password: put them into its address"],
  ["Socks5 Authentication failed", "does not accept user and password"],
  ["rejected connection - NotAllowed", "does not allow this connection"],
  ["rejected connection - NetworkUnreachable", "has no way to the network"],
  ["rejected connection - HostUnreachable", "cannot reach the host"],
  ["rejected connection - ConnectionRefused", "says that the server refuses connections"],
  ["rejected connection - TTLExpired", "found no way to the host in time"],
  ["rejected connection", "refuses this connection"],
  ["Received invalid Socks5", "does not speak SOCKS5"],
];

function describeErrorCode(
  { code, message = "", host, cert }: NodeError,
  { server, proxy, cluster, user }: ApiServerRoute,
): string | undefined {
  const possessive = proxy?.protocol === "https:" ? "its or its proxy's" : "its";
  switch (code) {
    case "ECONNREFUSED":
      return "connection refused: is the cluster running, and its address right?";
    case "ENOTFOUND":
      return `unknown host ${server.hostname}: is the address right, and a VPN needed?`;
    case "EAI_AGAIN":
      return `the name ${server.hostname} cannot be looked up now: is this computer online?`;
    case "ETIMEDOUT":
    case "EHOSTUNREACH":
    case "ENETUNREACH":
      return "no way to the host: is a VPN needed?";
    case "ECONNRESET":
    case "EPIPE":
      return `the connection was cut${server.protocol === "http:" ? `: is server of cluster "${cluster.name}" meant to be https://${server.host}?` : ""}`;
    case "HPE_HEADER_OVERFLOW":
      return "it sent more headers than any API server does: is the address right?";
    case "DEPTH_ZERO_SELF_SIGNED_CERT":
    case "SELF_SIGNED_CERT_IN_CHAIN":
    case "UNABLE_TO_VERIFY_LEAF_SIGNATURE":
    case "UNABLE_TO_GET_ISSUER_CERT":
    case "UNABLE_TO_GET_ISSUER_CERT_LOCALLY":
    case "CERT_SIGNATURE_FAILURE":
    case "INVALID_CA":
      return `${possessive} certificate is signed by an unknown authority: check certificate-authority of cluster "${cluster.name}"`;
    case "ERR_TLS_CERT_ALTNAME_INVALID":
      return `${possessive} certificate is not for ${host ?? server.hostname} but for ${listCertificateNames(cert?.subjectaltname)}: check server and tls-server-name of cluster "${cluster.name}"`;
    case "CERT_HAS_EXPIRED":
      return `${possessive} certificate expired: renew it, or check this computer's clock`;
    case "CERT_NOT_YET_VALID":
      return `${possessive} certificate is not valid yet: check this computer's clock`;
  }
  // Match OpenSSL's message, since the error code differs between Node versions.
  if (/wrong version number|packet length too long|http request/.test(message)) {
    return `it does not speak TLS: is server of cluster "${cluster.name}" meant to be http://${server.host}?`;
  }
  const alert = /alert[ _](?:number|certificate|[a-z ]+)/i.exec(message)?.[0];
  return alert && `it refused the TLS connection (${alert}): check client-certificate of user "${user?.name ?? ""}"`;
}

function listCertificateNames(subjectAltNames: string | undefined): string {
  const certificateNames = (subjectAltNames ?? "")
    .split(", ")
    .map((name) => name.replace(/^(DNS|IP Address):/, ""))
    .filter((name) => name !== "");
  if (certificateNames.length === 0) return "no name (a Common Name does not count)";
  const preferredNames = certificateNames.filter((name) => isIP(name) === 0 || certificateNames.length < 4);
  return (preferredNames.length > 0 ? preferredNames : certificateNames).slice(0, 5).join(", ");
}
