/** A GET without credentials, through the same proxies and system certificate authorities as requests to a cluster. */
import type { IncomingMessage } from "node:http";
import { parseClusterEntry } from "../config/kubeconfigFile.ts";
import { createAgent } from "./agent.ts";
import { sendRequest } from "./http.ts";
import { resolveRoute } from "./route.ts";

/** Sends a GET without credentials and does not follow redirects. The caller must consume or destroy the response. */
export async function getAnonymously(url: URL, env: NodeJS.ProcessEnv, signal: AbortSignal): Promise<IncomingMessage> {
  const route = resolveRoute(
    { cluster: parseClusterEntry(url.host, new Map([["server", url.origin]]), "", []), user: undefined },
    env,
  );
  if ("problem" in route) throw new Error(route.problem);
  const agent = createAgent(route.value, { certificateAuthority: "", clientCertificate: "", key: "" });
  const headers = { "User-Agent": "kubernetes-field-ownership", Connection: "close" };
  return sendRequest({ method: "GET", url, body: undefined, agent, headers }, signal);
}
