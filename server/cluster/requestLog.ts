/**
 * Logs each cluster request at debug level, and each distinct failure once as a warning.
 * Invariant: no bodies, headers or server text that could quote an object are logged, since the object may be a Secret.
 */
import { createLruCache } from "../common/lruCache.ts";
import type { Connection } from "./connection.ts";
import type { ApiAnswer, ApiRequest } from "./model.ts";
import type { Log } from "./ports.ts";

/** Warnings are deduplicated so that polling doesn't repeat them. */
const maxWarned = 100;

/** `serverName` names the server and the cluster entry of the kubeconfig. */
export function withRequestLog(connection: Connection, serverName: string, log: Log): Connection {
  const warned = createLruCache<string, true>(maxWarned);

  async function logRequest(method: string, path: string, signal: AbortSignal, answer: Promise<ApiAnswer>): Promise<ApiAnswer> {
    const start = performance.now();
    const response = await answer;
    // An aborted request says nothing about the cluster, so don't log it.
    if (signal.aborted) return response;
    const outcome = describeOutcome(response, method, serverName);
    const isNewFailure = response.state !== "ok" && response.state !== "notFound" && warned.get(outcome) === undefined;
    if (isNewFailure) warned.set(outcome, true);
    // Omit the query string, since the path identifies the resource.
    log(isNewFailure ? "warn" : "debug", `${method} ${path.split("?", 1)[0]}: ${outcome} (${Math.round(performance.now() - start)} ms)`);
    return response;
  }

  const send = (request: ApiRequest, signal: AbortSignal): Promise<ApiAnswer> =>
    logRequest(request.method ?? "GET", request.path, signal, connection.send(request, signal));
  return {
    ...connection,
    send,
    get: (path, signal, answers) => logRequest("GET", path, signal, connection.get(path, signal, answers)),
    stream: (path, onLine, signal) => logRequest("WATCH", path, signal, connection.stream(path, onLine, signal)),
    retry() {
      warned.clear();
      connection.retry();
    },
  };
}

function describeOutcome(response: ApiAnswer, method: string, serverName: string): string {
  if (response.state === "ok") return `answered by ${serverName}`;
  if (response.state === "notFound") return `not found at ${serverName}`;
  const mayQuote = response.status !== undefined && (method === "PATCH" || response.state === "unreachable");
  if (mayQuote) return `${serverName} answered HTTP ${response.status}`;
  return response.message.includes(serverName) ? response.message : `${serverName}: ${response.message}`;
}
