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

/** `place` names the server and the cluster entry of the kubeconfig. */
export function withRequestLog(connection: Connection, place: string, log: Log): Connection {
  const warned = createLruCache<string, true>(maxWarned);

  async function logged(method: string, path: string, signal: AbortSignal, answer: Promise<ApiAnswer>): Promise<ApiAnswer> {
    const start = performance.now();
    const got = await answer;
    // An aborted request says nothing about the cluster, so don't log it.
    if (signal.aborted) return got;
    const outcome = describeOutcome(got, method, place);
    const isNews = got.state !== "ok" && got.state !== "notFound" && warned.get(outcome) === undefined;
    if (isNews) warned.set(outcome, true);
    // Omit the query string, since the path identifies the resource.
    log(isNews ? "warn" : "debug", `${method} ${path.split("?", 1)[0]}: ${outcome} (${Math.round(performance.now() - start)} ms)`);
    return got;
  }

  const send = (ask: ApiRequest, signal: AbortSignal): Promise<ApiAnswer> =>
    logged(ask.method ?? "GET", ask.path, signal, connection.send(ask, signal));
  return {
    ...connection,
    send,
    get: (path, signal, answers) => logged("GET", path, signal, connection.get(path, signal, answers)),
    stream: (path, onLine, signal) => logged("WATCH", path, signal, connection.stream(path, onLine, signal)),
    retry() {
      warned.clear();
      connection.retry();
    },
  };
}

function describeOutcome(got: ApiAnswer, method: string, place: string): string {
  if (got.state === "ok") return `answered by ${place}`;
  if (got.state === "notFound") return `not found at ${place}`;
  const mayQuote = got.status !== undefined && (method === "PATCH" || got.state === "unreachable");
  if (mayQuote) return `${place} answered HTTP ${got.status}`;
  return got.message.includes(place) ? got.message : `${place}: ${got.message}`;
}
