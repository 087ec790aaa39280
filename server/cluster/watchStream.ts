/**
 * Keeps one watch open: resumes from the last resourceVersion, restarts if that expired, and reconnects with backoff.
 * Counterpart in Go: client-go RetryWatcher and the watch half of Reflector.
 */
import { parseJson } from "../../shared/fieldpath/json.ts";
import { stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { computeBackoffMs } from "../common/backoff.ts";
import type { Connection } from "./connection.ts";
import { type ApiAnswer, defaultLimits } from "./model.ts";

export interface WatchStream {
  /** Path and query of what is watched. */
  readonly path: string;
  /** Whether to restart from the current state after a disconnect instead of resuming. */
  readonly restartsOnDisconnect: boolean;
  /** Returns the resourceVersion to start from, initially and after expiry. "now" starts from the current state; undefined gives up. */
  getStartVersion(): Promise<string | undefined>;
  /** Whether an event line should be parsed. Bookmarks always are. */
  shouldParse(line: string): boolean;
  onObject(name: string, object: Value, deleted: boolean): void;
  /** Called on any sign of life from the server: all delivered state is current. */
  onAlive(): void;
  /** Called when the watch is interrupted. `isPermanent`: it won't be retried. */
  onLost(isPermanent: boolean): void;
}

/** A watch that ends sooner than this counts as failed, even if it closed normally. */
const minHealthyMs = 1_000;
/** A watch that lasts this long resets the failure count. A flooding server is cut off sooner, so its backoff keeps growing. */
const resetFailuresMs = 10_000;
/** The event budget per ten seconds; a parsed event counts tenfold. Even a busy collection stays below it. */
const maxEvents = 5_000;
const readCost = 10;
const budgetWindowMs = 10_000;
/** Retry a few refusals, since a starting server briefly denies what it allowed before. */
const maxRefusals = 5;

/** Runs until `signal` aborts or the watch fails permanently. */
export async function keepWatching(connection: Connection, stream: WatchStream, signal: AbortSignal): Promise<void> {
  let version: string | undefined;
  let worked = false;
  let failures = 0;
  let refusals = 0;
  while (!signal.aborted) {
    version ??= await stream.getStartVersion();
    if (version === undefined) return stream.onLost(true);
    const attempt = new AbortController();
    const stop = AbortSignal.any([signal, attempt.signal]);
    let expired = false;
    const start = performance.now();
    let events = 0;
    let windowStart = start;
    const path = `${stream.path}&allowWatchBookmarks=true${version === "now" ? "" : `&resourceVersion=${encodeURIComponent(version)}`}`;
    const response = await connection.stream(
      path,
      (line) => {
        if (stop.aborted) return;
        const now = performance.now();
        if (now - windowStart > budgetWindowMs) [events, windowStart] = [0, now];
        const isParsed = !/"type":"(?:ADDED|MODIFIED|DELETED)"/.test(line.slice(0, 40)) || stream.shouldParse(line);
        events += isParsed ? readCost : 1;
        const seen = events > maxEvents ? "failed" : onWatchEvent(stream, isParsed ? line : undefined);
        if (seen === "failed") {
          expired = true;
          attempt.abort();
          return;
        }
        version = seen ?? version;
        worked = true;
        refusals = 0;
      },
      stop,
    );
    if (signal.aborted) return;
    if (expired || ("status" in response && response.status === 410)) version = undefined;
    else if (isRefusal(response) && ++refusals > (worked ? maxRefusals : 0)) return stream.onLost(true);
    // The server ends every watch after some minutes; that is no failure.
    const endedNormally = response.state === "ok" && !expired && performance.now() - start > minHealthyMs;
    if (performance.now() - start > resetFailuresMs) failures = 0;
    if (endedNormally) continue;
    stream.onLost(false);
    if (stream.restartsOnDisconnect) version = undefined;
    // Wait out the connection's backoff, during which a retry would fail immediately.
    const backoffMs = "retryAfterMs" in response ? (response.retryAfterMs ?? 0) : 0;
    await pause(backoffMs > 0 ? backoffMs + computeBackoffMs(0) : computeBackoffMs(failures++), signal);
  }
}

/** Whether a retry would be pointless or would trigger a sign-in prompt. */
function isRefusal(response: ApiAnswer): boolean {
  return (
    response.state === "denied" ||
    response.state === "notFound" ||
    response.state === "signedOut" ||
    ("status" in response && response.status === 405)
  );
}

/** Dispatches one watch event. Returns its resourceVersion, or "failed" if the watch can't continue. */
function onWatchEvent(stream: WatchStream, line: string | undefined): string | undefined | "failed" {
  const { value, problem } = line === undefined ? { value: undefined } : parseJson(line, "copies", defaultLimits.object.values);
  const type = stringAt(value, "type");
  if (type === "ERROR" || problem !== undefined) return "failed";
  const object = valueAt(value, "object");
  const name = stringAt(object, "metadata", "name");
  if (object !== undefined && name !== undefined && type !== "BOOKMARK") stream.onObject(name, object, type === "DELETED");
  stream.onAlive();
  return stringAt(object, "metadata", "resourceVersion");
}

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(done, ms);
    signal.addEventListener("abort", done, { once: true });
    function done(): void {
      clearTimeout(timer);
      signal.removeEventListener("abort", done);
      resolve();
    }
  });
}
