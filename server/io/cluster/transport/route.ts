/**
 * Resolves a cluster's API server URL and proxy as kubectl does.
 * Counterpart in Go: client-go rest.DefaultServerURL, clientcmd's parseProxyURL, http.ProxyFromEnvironment.
 */
import { BlockList, isIP } from "node:net";
import type { ClusterEntry, UserEntry } from "../config/kubeconfigFile.ts";
import type { ValueOrErrorMessage } from "../model.ts";

export interface ApiServerRoute {
  readonly server: URL;
  /** Undefined for a direct connection. */
  readonly proxy: URL | undefined;
  readonly cluster: ClusterEntry;
  /**
   * Undefined for anonymous access, which is always used without TLS so that credentials are never sent in clear text.
   */
  readonly user: UserEntry | undefined;
}

export function resolveRoute(
  { cluster, user }: Pick<ApiServerRoute, "cluster" | "user">,
  env: NodeJS.ProcessEnv,
): ValueOrErrorMessage<ApiServerRoute> {
  const server = parseServerUrl(cluster);
  if ("problem" in server) return server;
  const proxy = chooseProxy(cluster, server.value, env);
  if ("problem" in proxy) return proxy;
  const usesTls = server.value.protocol === "https:";
  return { value: { server: server.value, proxy: proxy.value, cluster, user: usesTls ? user : undefined } };
}

/** Parses a cluster entry's server address. A bare `HOST:PORT` means http, regardless of the entry's other fields. */
function parseServerUrl({ name, server }: ClusterEntry): ValueOrErrorMessage<URL> {
  if (server === "")
    return { problem: `Cluster "${name}" of the kubeconfig has no server address: add "server: https://HOST:PORT"` };
  const address = /^[a-z][a-z0-9+.-]*:\/\//i.test(server) ? server : `http://${server}`;
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url !== undefined && (url.protocol === "https:" || url.protocol === "http:") && url.host !== "")
    return { value: url };
  return {
    problem: `Cluster "${name}" of the kubeconfig has no valid server address: write https://HOST:PORT instead of "${server}"`,
  };
}

/**
 * Returns the cluster entry's proxy, else the environment's. The latter doesn't apply to loopback or NO_PROXY hosts.
 */
function chooseProxy(cluster: ClusterEntry, server: URL, env: NodeJS.ProcessEnv): ValueOrErrorMessage<URL | undefined> {
  if (cluster.proxyUrl !== "") return parseProxyUrl(cluster.proxyUrl, `proxy-url of cluster "${cluster.name}"`);
  const variableName = server.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
  const proxyAddress = env[variableName] || env[variableName.toLowerCase()];
  if (
    !proxyAddress ||
    isLoopback(getHostWithoutBrackets(server)) ||
    isInNoProxyList(server, env.NO_PROXY || env.no_proxy || "")
  )
    return { value: undefined };
  return parseProxyUrl(
    proxyAddress.includes("://") ? proxyAddress : `http://${proxyAddress}`,
    `the environment variable ${variableName}`,
  );
}

/** Parses a proxy URL. The error omits the URL, which may contain a password. */
function parseProxyUrl(text: string, settingLabel: string): ValueOrErrorMessage<URL> {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && url.hostname !== "" && ["http:", "https:", "socks5:", "socks5h:"].includes(url.protocol))
    return { value: url };
  return {
    problem: `${settingLabel} is no http://, https:// or socks5://HOST:PORT`,
    nextStep: `Correct ${settingLabel}`,
  };
}

/** The host without the brackets of an IPv6 address. */
export function getHostWithoutBrackets({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, "");
}

function isLoopback(host: string): boolean {
  return host === "localhost" || (isIP(host) === 4 && host.startsWith("127.")) || host === "::1";
}

function isInNoProxyList(server: URL, noProxyList: string): boolean {
  return noProxyList
    .toLowerCase()
    .split(",")
    .some((item) => item.trim() !== "" && matchesNoProxy(item.trim(), server));
}

/**
 * Matches a NO_PROXY item: `*`, an IP, a CIDR range, or a domain with its subdomains (only subdomains with a leading
 * dot). All but ranges may have a port.
 */
function matchesNoProxy(noProxyEntry: string, server: URL): boolean {
  if (noProxyEntry === "*") return true;
  const host = getHostWithoutBrackets(server);
  const [networkAddress = "", prefixLength] = noProxyEntry.split("/");
  if (prefixLength !== undefined)
    return (
      isIP(host) === isIP(networkAddress) &&
      isIP(host) !== 0 &&
      isInCidrRange(host, networkAddress, Number(prefixLength))
    );
  const [, hostPattern = noProxyEntry, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(noProxyEntry) ?? [];
  if (port !== undefined && port !== (server.port || (server.protocol === "https:" ? "443" : "80"))) return false;
  const domain = hostPattern.replace(/^\[|\]$/g, "").replace(/^\*\./, ".");
  if (domain.startsWith(".")) return host.endsWith(domain);
  return host === domain || (isIP(domain) === 0 && host.endsWith(`.${domain}`));
}

function isInCidrRange(host: string, networkAddress: string, prefixLength: number): boolean {
  const family = isIP(host) === 6 ? "ipv6" : "ipv4";
  if (!Number.isInteger(prefixLength) || prefixLength < 0 || prefixLength > (family === "ipv6" ? 128 : 32))
    return false;
  const subnet = new BlockList();
  subnet.addSubnet(networkAddress, prefixLength, family);
  return subnet.check(host, family);
}
