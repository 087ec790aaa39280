/**
 * Creates the HTTP agent for one server and certificate set, with keep-alive, kubectl's TLS verification and proxy support.
 * Counterpart in Go: net/http.Transport, client-go transport.TLSConfigFor.
 */
import http from "node:http";
import https from "node:https";
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import tls from "node:tls";
import { callbackify } from "node:util";
import { getBareHost, type Route } from "./route.ts";

/** TLS material in PEM format. An empty string means absent. */
export interface Certificates {
  /** The CA that must have signed the server's certificate. */
  readonly authority: string;
  /** The client certificate. */
  readonly certificate: string;
  readonly key: string;
}

/** Idle connections are dropped before load balancers drop them. */
const keepAliveOptions = { keepAlive: true, keepAliveMsecs: 30_000, timeout: 50_000 };
/** Longer than any request waits for its connection. */
const maxTunnelMs = 50_000;

/** TLS verification options for the server and, as in Go, for an HTTPS proxy. */
type Trust = Pick<https.AgentOptions, "secureContext" | "rejectUnauthorized">;

/** Throws where the certificates cannot be used. */
export function createAgent(route: Route, certificates: Certificates): http.Agent {
  const { server, proxy, cluster } = route;
  const secure = server.protocol === "https:";
  const trust = secure ? { secureContext: buildSecureContext(route, certificates), rejectUnauthorized: !cluster.insecure } : {};
  const servername = cluster.tlsServerName || getServerName(server);
  const agent = secure ? new https.Agent({ ...keepAliveOptions, ...trust, servername }) : new http.Agent(keepAliveOptions);
  if (proxy === undefined) return agent;
  // Node asks the agent for each new connection.
  const connect = callbackify(async (): Promise<Duplex> => {
    const socket = await openTunnel(proxy, server, trust);
    return secure ? tls.connect({ socket, host: getBareHost(server), servername, ...trust }) : socket;
  });
  agent.createConnection = (_, callback = () => undefined) => void connect(callback);
  return agent;
}

/** The SNI server name: the host, or empty for an IP address. */
function getServerName(url: URL): string {
  const host = getBareHost(url);
  return isIP(host) === 0 ? host : "";
}

/** Drops the connections that no request uses now. */
export function dropIdleSockets({ freeSockets }: http.Agent): void {
  const idle = Object.values(freeSockets).flatMap((sockets) => sockets ?? []);
  for (const socket of idle) socket.destroy();
}

/** Thrown when a proxy rejects the CONNECT request. */
export class TunnelRefused extends Error {
  readonly status: number;

  constructor(status: number) {
    super(`the proxy answered HTTP ${status}`);
    this.status = status;
  }
}

/** Opens a tunnel through the proxy, which resolves the server's host name. */
async function openTunnel(proxy: URL, server: URL, trust: Trust): Promise<Duplex> {
  const port = Number(server.port) || (server.protocol === "https:" ? 443 : 80);
  const [userId = "", password = ""] = [proxy.username, proxy.password].map(decodeURIComponent);
  if (proxy.protocol.startsWith("socks")) {
    // Loaded lazily, since SOCKS proxies are rare.
    const { SocksClient } = await import("socks");
    const { socket } = await SocksClient.createConnection({
      proxy: { host: getBareHost(proxy), port: Number(proxy.port) || 1080, type: 5, userId, password },
      command: "connect",
      destination: { host: getBareHost(server), port },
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
      headers: { host: destination, ...(proxy.username + proxy.password !== "" && { "proxy-authorization": `Basic ${basicAuth}` }) },
      auth: null,
      agent: false,
      signal: AbortSignal.timeout(maxTunnelMs),
      ...trust,
      // Otherwise Node would verify the proxy's certificate against the Host header.
      servername: getServerName(proxy),
    });
    request.on("error", reject);
    request.on("connect", ({ statusCode = 0 }, socket) => {
      if (statusCode === 200) return resolve(socket);
      socket.destroy();
      reject(new TunnelRefused(statusCode));
    });
    request.end();
  });
}

/** Builds one TLS context for all connections, so that invalid certificates fail before the first request. */
function buildSecureContext({ cluster, user }: Route, { authority, certificate, key }: Certificates): tls.SecureContext {
  if (authority !== "" && !authority.includes("-----BEGIN ")) {
    throw new Error(`certificate-authority of cluster "${cluster.name}" cannot be used: no PEM text`);
  }
  const ca = authority === "" ? listSystemAuthorities() : authority;
  try {
    // Go trusts every certificate in the CA file, also an intermediate or the server's own. OpenSSL wants a root by default.
    return tls.createSecureContext({
      ...(ca === undefined ? {} : { ca, allowPartialTrustChain: authority !== "" }),
      ...(certificate === "" ? {} : { cert: certificate, key }),
    });
  } catch (error) {
    const subject =
      certificate === ""
        ? `certificate-authority of cluster "${cluster.name}"`
        : `client-certificate and client-key of user "${user?.name}"`;
    throw new Error(`${subject} cannot be used: ${describeTlsProblem(error)}`);
  }
}

/** Like kubectl, also trusts the operating system's CAs if Node exposes them. By default Node trusts only its bundled list. */
function listSystemAuthorities(): string[] | undefined {
  if (typeof tls.getCACertificates !== "function") return undefined;
  return [...tls.getCACertificates("default"), ...tls.getCACertificates("system")];
}

function describeTlsProblem(error: unknown): string {
  const { code = "", message } = error as NodeJS.ErrnoException;
  if (code.includes("KEY_VALUES_MISMATCH")) return "the certificate is of another key";
  if (code.includes("NO_START_LINE")) return "no PEM text";
  return message.replace(/^error:[0-9A-F]*:/, "");
}
