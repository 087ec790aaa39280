/**
 * Logs each cluster request at debug level, and each distinct failure once as a warning.
 * Invariant: no bodies, headers or server text that could quote an object are logged, since the object may be a Secret.
 */
import { LRUCache } from "../../caching/lruCache.ts";
import type { ApiServerConnection } from "../connection.ts";
import type { ApiAnswer, ApiRequest } from "../model.ts";
import type { Log } from "../ports.ts";

/** Warnings are deduplicated so that polling doesn't repeat them. */
const maxRememberedWarnings = 100;

/**
 * Wraps a connection so that its requests are logged. `serverName` names the server and its kubeconfig cluster entry.
 */
export function withRequestLog(connection: ApiServerConnection, serverName: string, log: Log): ApiServerConnection {
  const loggedWarnings = new LRUCache<string, true>({ max: maxRememberedWarnings });

  async function logRequest(
    method: string,
    path: string,
    signal: AbortSignal,
    pendingResponse: Promise<ApiAnswer>,
  ): Promise<ApiAnswer> {
    const startedAt = performance.now();
    const response = await pendingResponse;
    // An aborted request says nothing about the cluster, so don't log it.
    if (signal.aborted) return response;
    const outcome = describeOutcome(response, method, serverName);
    const isNewFailure =
      response.state !== "ok" && response.state !== "notFound" && loggedWarnings.get(outcome) === undefined;
    if (isNewFailure) loggedWarnings.set(outcome, true);
    // Omit the query string, since the path identifies the resource.
    log(
      isNewFailure ? "warn" : "debug",
      `${method} ${path.split("?", 1)[0]}: ${outcome} (${Math.round(performance.now() - startedAt)} ms)`,
    );
    return response;
  }

  const send = (request: ApiRequest, signal: AbortSignal): Promise<ApiAnswer> =>
    logRequest(request.method ?? "GET", request.path, signal, connection.send(request, signal));
  return {
    ...connection,
    send,
    get: (path, signal, answers) => logRequest("GET", path, signal, connection.get(path, signal, answers)),
    streamWatch: (path, onLine, signal) =>
      logRequest("WATCH", path, signal, connection.streamWatch(path, onLine, signal)),
    resetBackoff() {
      loggedWarnings.clear();
      connection.resetBackoff();
    },
  };
}

function describeOutcome(response: ApiAnswer, method: string, serverName: string): string {
  if (response.state === "ok") return `answered by ${serverName}`;
  if (response.state === "notFound") return `not found at ${serverName}`;
  const mayQuoteObject = response.status !== undefined && (method === "PATCH" || response.state === "unreachable");
  if (mayQuoteObject) return `${serverName} answered HTTP ${response.status}`;
  return response.message.includes(serverName) ? response.message : `${serverName}: ${response.message}`;
}
