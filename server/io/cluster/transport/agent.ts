/**
 * Creates the HTTP agent for one server and certificate set, with keep-alive, kubectl's TLS verification and proxy
 * support. Counterpart in Go: net/http.Transport, client-go transport.TLSConfigFor.
 */
import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import tls from "node:tls";
import { callbackify } from "node:util";
import { type ApiServerRoute, getHostWithoutBrackets } from "./route.ts";

/** TLS material in PEM format. An empty string means absent. */
export interface TlsCertificates {
  /** The CA that must have signed the server's certificate. */
  readonly certificateAuthority: string;
  /** The client certificate. */
  readonly clientCertificate: string;
  readonly key: string;
}

/** Keep-alive options. The timeout closes idle connections before load balancers do. */
const keepAliveOptions = { keepAlive: true, keepAliveMsecs: 30_000, timeout: 50_000 };
/** The timeout for opening a proxy tunnel. It is longer than any request waits for its connection. */
const maxTunnelMs = 50_000;

/** TLS verification options for the server and, as in Go, for an HTTPS proxy. */
type TlsTrustOptions = Pick<https.AgentOptions, "secureContext" | "rejectUnauthorized" | "checkServerIdentity">;

/** Go goes by a certificate's alternative names alone, whereas Node falls back to its Common Name. */
function checkServerIdentity(host: string, certificate: tls.PeerCertificate): Error | undefined {
  return tls.checkServerIdentity(host, { ...certificate, subject: { ...certificate.subject, CN: "" } });
}

/** Creates the HTTP agent for a route. Throws if the certificates are invalid. */
export function createAgent(route: ApiServerRoute, certificates: TlsCertificates): http.Agent {
  const { server, proxy, cluster } = route;
  const isHttps = server.protocol === "https:";
  const trustOptions = isHttps
    ? {
        secureContext: buildSecureContext(route, certificates),
        rejectUnauthorized: !cluster.insecure,
        checkServerIdentity,
      }
    : {};
  const servername = cluster.tlsServerName || getSniServerName(server);
  const agent = isHttps
    ? new https.Agent({ ...keepAliveOptions, ...trustOptions, servername })
    : new http.Agent(keepAliveOptions);
  if (proxy === undefined) return agent;
  // Node calls `agent.createConnection` for each new connection, so override it to tunnel through the proxy.
  const connect = callbackify(async (): Promise<Duplex> => {
    const socket = await openTunnel(proxy, server, trustOptions);
    if (!isHttps) return socket;
    const tlsSocket = tls.connect({ socket, host: getHostWithoutBrackets(server), servername, ...trustOptions });
    // Node refuses a socket that has unread bytes, and on a busy machine the server's part of the handshake is there
    // before the request takes the socket.
    await once(tlsSocket, "secureConnect", { signal: AbortSignal.timeout(maxTunnelMs) }).catch((error: unknown) => {
      tlsSocket.destroy();
      throw error;
    });
    return tlsSocket;
  });
  agent.createConnection = (_, callback = () => undefined) => void connect(callback);
  return agent;
}

/** The SNI server name: the host, or empty for an IP address. */
function getSniServerName(url: URL): string {
  const host = getHostWithoutBrackets(url);
  return isIP(host) === 0 ? host : "";
}

/** Drops the connections that no request uses now. */
export function dropIdleSockets({ freeSockets }: http.Agent): void {
  const idleSockets = Object.values(freeSockets).flatMap((sockets) => sockets ?? []);
  for (const socket of idleSockets) socket.destroy();
}

/** Thrown when a proxy rejects the CONNECT request. */
export class ProxyTunnelRefusedError extends Error {
  readonly status: number;

  constructor(status: number) {
    super(`the proxy answered HTTP ${status}`);
    this.status = status;
  }
}

/** Opens a tunnel through the proxy, which resolves the server's host name. */
async function openTunnel(proxy: URL, server: URL, trustOptions: TlsTrustOptions): Promise<Duplex> {
  const port = Number(server.port) || (server.protocol === "https:" ? 443 : 80);
  const userId = decodeURIComponent(proxy.username);
  const password = decodeURIComponent(proxy.password);
  if (proxy.protocol.startsWith("socks")) {
    // Loaded lazily, since SOCKS proxies are rare.
    const { SocksClient } = await import("socks");
    const { socket } = await SocksClient.createConnection({
      proxy: { host: getHostWithoutBrackets(proxy), port: Number(proxy.port) || 1080, type: 5, userId, password },
      command: "connect",
      destination: { host: getHostWithoutBrackets(server), port },
      timeout: maxTunnelMs,
    });
    return socket;
  }
  return new Promise((resolve, reject) => {
    const destination = `${server.hostname}:${port}`;
    const basicAuth = Buffer.from(`${userId}:${password}`).toString("base64");
    const request = (proxy.protocol === "https:" ? https : http).request(proxy, {
      method: "CONNECT",
      path: destination,
      headers: {
        host: destination,
        ...(proxy.username + proxy.password !== "" && { "proxy-authorization": `Basic ${basicAuth}` }),
      },
      auth: null,
      agent: false,
      signal: AbortSignal.timeout(maxTunnelMs),
      ...trustOptions,
      // Otherwise Node would verify the proxy's certificate against the Host header.
      servername: getSniServerName(proxy),
    });
    request.on("error", reject);
    request.on("connect", ({ statusCode = 0 }, socket) => {
      if (statusCode === 200) return resolve(socket);
      socket.destroy();
      reject(new ProxyTunnelRefusedError(statusCode));
    });
    request.end();
  });
}

/** Builds one TLS context for all connections, so that invalid certificates fail before the first request. */
function buildSecureContext(
  { cluster, user }: ApiServerRoute,
  { certificateAuthority, clientCertificate, key }: TlsCertificates,
): tls.SecureContext {
  if (certificateAuthority !== "" && !certificateAuthority.includes("-----BEGIN ")) {
    throw new Error(`certificate-authority of cluster "${cluster.name}" cannot be used: no PEM text`);
  }
  const ca = certificateAuthority === "" ? listSystemCaCertificates() : certificateAuthority;
  try {
    // Go trusts every certificate in the CA file, also an intermediate or the server's own. OpenSSL wants a root by
    // default.
    return tls.createSecureContext({
      ...(ca === undefined ? {} : { ca, allowPartialTrustChain: certificateAuthority !== "" }),
      ...(clientCertificate === "" ? {} : { cert: clientCertificate, key }),
    });
  } catch (error) {
    const subject =
      clientCertificate === ""
        ? `certificate-authority of cluster "${cluster.name}"`
        : `client-certificate and client-key of user "${user?.name}"`;
    throw new Error(`${subject} cannot be used: ${describeTlsProblem(error)}`);
  }
}

/**
 * Like kubectl, also trusts the operating system's CAs if Node exposes them. By default Node trusts only its bundled
 * list.
 */
function listSystemCaCertificates(): string[] | undefined {
  if (typeof tls.getCACertificates !== "function") return undefined;
  return [...tls.getCACertificates("default"), ...tls.getCACertificates("system")];
}

function describeTlsProblem(error: unknown): string {
  const { code = "", message } = error as NodeJS.ErrnoException;
  if (code.includes("KEY_VALUES_MISMATCH")) return "the certificate is of another key";
  if (code.includes("NO_START_LINE")) return "no PEM text";
  return message.replace(/^error:[0-9A-F]*:/, "");
}
