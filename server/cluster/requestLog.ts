/**
 * Says in the log what a cluster is asked and how it answers: each request at level debug, a failure as a warning once.
 * Invariant: the log holds no body and no header, and nothing that a server may have quoted from an object, which may be a Secret.
 */
import { createLruCache } from "../common/lruCache.ts";
import type { Connection } from "./connection.ts";
import type { ApiAnswer, ApiRequest } from "./model.ts";
import type { Log } from "./ports.ts";

/** Remembered, so that what is asked every 30 s does not warn every 30 s. */
const maxWarned = 100;

/** `place` names the server and the cluster entry of the kubeconfig. */
export function withRequestLog(connection: Connection, place: string, log: Log): Connection {
  const warned = createLruCache<string, true>(maxWarned);

  async function logged(method: string, path: string, signal: AbortSignal, answer: Promise<ApiAnswer>): Promise<ApiAnswer> {
    const start = performance.now();
    const got = await answer;
    // Nobody waits for it any more, so the answer says nothing of the cluster.
    if (signal.aborted) return got;
    const outcome = outcomeOf(got, method, place);
    const isNews = got.state !== "ok" && got.state !== "notFound" && warned.get(outcome) === undefined;
    if (isNews) warned.set(outcome, true);
    // What follows the path is how much is asked for, not what.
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

function outcomeOf(got: ApiAnswer, method: string, place: string): string {
  if (got.state === "ok") return `answered by ${place}`;
  if (got.state === "notFound") return `not found at ${place}`;
  const mayQuote = got.status !== undefined && (method === "PATCH" || got.state === "unreachable");
  if (mayQuote) return `${place} answered HTTP ${got.status}`;
  return got.message.includes(place) ? got.message : `${place}: ${got.message}`;
}
