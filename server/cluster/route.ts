/**
 * Resolves a cluster's API server URL and proxy as kubectl does.
 * Counterpart in Go: client-go rest.DefaultServerURL, clientcmd's parseProxyURL, http.ProxyFromEnvironment.
 */
import { BlockList, isIP } from "node:net";
import type { ClusterEntry, UserEntry } from "./kubeconfigFile.ts";
import type { OrProblem } from "./model.ts";

export interface Route {
  readonly server: URL;
  /** Undefined for a direct connection. */
  readonly proxy: URL | undefined;
  readonly cluster: ClusterEntry;
  /** Undefined for anonymous access, which is always used without TLS so that credentials are never sent in clear text. */
  readonly user: UserEntry | undefined;
}

export function resolveRoute({ cluster, user }: Pick<Route, "cluster" | "user">, env: NodeJS.ProcessEnv): OrProblem<Route> {
  const server = parseServerUrl(cluster);
  if ("problem" in server) return server;
  const proxy = chooseProxy(cluster, server.value, env);
  if ("problem" in proxy) return proxy;
  const secure = server.value.protocol === "https:";
  return { value: { server: server.value, proxy: proxy.value, cluster, user: secure ? user : undefined } };
}

/** A bare `HOST:PORT` means http, regardless of the entry's other fields. */
function parseServerUrl({ name, server }: ClusterEntry): OrProblem<URL> {
  if (server === "") return { problem: `Cluster "${name}" of the kubeconfig has no server address: add "server: https://HOST:PORT"` };
  const address = /^[a-z][a-z0-9+.-]*:\/\//i.test(server) ? server : `http://${server}`;
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url !== undefined && (url.protocol === "https:" || url.protocol === "http:") && url.host !== "") return { value: url };
  return { problem: `Cluster "${name}" of the kubeconfig has no valid server address: write https://HOST:PORT instead of "${server}"` };
}

/** Returns the cluster entry's proxy, else the environment's. The latter doesn't apply to loopback or NO_PROXY hosts. */
function chooseProxy(cluster: ClusterEntry, server: URL, env: NodeJS.ProcessEnv): OrProblem<URL | undefined> {
  if (cluster.proxyUrl !== "") return parseProxyUrl(cluster.proxyUrl, `proxy-url of cluster "${cluster.name}"`);
  const name = server.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
  const setting = env[name] || env[name.toLowerCase()];
  if (!setting || isLoopback(getBareHost(server)) || isExcepted(server, env.NO_PROXY || env.no_proxy || "")) return { value: undefined };
  return parseProxyUrl(setting.includes("://") ? setting : `http://${setting}`, `the environment variable ${name}`);
}

/** Parses a proxy URL. The error omits the URL, which may contain a password. */
function parseProxyUrl(text: string, where: string): OrProblem<URL> {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && url.hostname !== "" && ["http:", "https:", "socks5:", "socks5h:"].includes(url.protocol)) return { value: url };
  return { problem: `${where} is no http://, https:// or socks5://HOST:PORT` };
}

/** The host without the brackets of an IPv6 address. */
export function getBareHost({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, "");
}

function isLoopback(host: string): boolean {
  return host === "localhost" || /^127\./.test(host) || host === "::1";
}

function isExcepted(server: URL, list: string): boolean {
  return list
    .toLowerCase()
    .split(",")
    .some((item) => item.trim() !== "" && matchesNoProxy(item.trim(), server));
}

/**
 * Matches a NO_PROXY item: `*`, an IP, a CIDR range, or a domain with its subdomains (only subdomains with a leading dot). All
 * but ranges may have a port.
 */
function matchesNoProxy(item: string, server: URL): boolean {
  if (item === "*") return true;
  const host = getBareHost(server);
  const [range = "", bits] = item.split("/");
  if (bits !== undefined) return isIP(host) === isIP(range) && isIP(host) !== 0 && isInCidrRange(host, range, Number(bits));
  const [, name = item, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(item) ?? [];
  if (port !== undefined && port !== (server.port || (server.protocol === "https:" ? "443" : "80"))) return false;
  const domain = name.replace(/^\[|\]$/g, "").replace(/^\*\./, ".");
  if (domain.startsWith(".")) return host.endsWith(domain);
  return host === domain || (isIP(domain) === 0 && host.endsWith(`.${domain}`));
}

function isInCidrRange(host: string, range: string, bits: number): boolean {
  const family = isIP(host) === 6 ? "ipv6" : "ipv4";
  if (!Number.isInteger(bits) || bits < 0 || bits > (family === "ipv6" ? 128 : 32)) return false;
  const list = new BlockList();
  list.addSubnet(range, bits, family);
  return list.check(host, family);
}
