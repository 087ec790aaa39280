/**
 * Keeps one watch open: resumes from the last resourceVersion, restarts if that expired, and reconnects with backoff.
 * Counterpart in Go: client-go RetryWatcher and the watch half of Reflector.
 */

import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { stringAt, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { computeBackoffMs } from "../../async/backoff.ts";
import { waitAtMost } from "../../async/orAborted.ts";
import type { ApiServerConnection } from "../connection.ts";
import { type ApiAnswer, defaultLimits } from "../model.ts";

export interface WatchStream {
  /** The path and query string of the watch request. */
  readonly path: string;
  /** Whether to restart from the current state after a disconnect instead of resuming. */
  readonly restartsOnDisconnect: boolean;
  /** Returns the resourceVersion to start from, initially and after expiry. Undefined gives up. */
  getStartResourceVersion(): Promise<string | undefined>;
  /** Whether an event line should be parsed. Bookmarks always are. */
  shouldParse(line: string): boolean;
  onObject(name: string, object: Value, isDeleted: boolean): void;
  /** Called on every watch event, including bookmarks. It means that the objects delivered so far are current. */
  onAnyEvent(): void;
  onInterrupted(interruption: WatchInterruption): void;
}

interface WatchInterruption {
  /** Whether the watch won't be retried. */
  readonly isPermanent: boolean;
  /** Why the watch ended, for the log. It has no text of the server, which could quote a Secret. */
  readonly reason: string;
}

/**
 * The resourceVersion that starts a watch from the state in the API server's watch cache, as the first request of a
 * client-go reflector does.
 *
 * Without a resourceVersion, the server waits for its cache to catch up with etcd, and responds with 504 if etcd sends
 * no progress notifications. The watched object's own resourceVersion is usually too old to start from.
 */
export const cachedStateVersion = "0";
/**
 * Without bookmarks a quiet watch looks like a dead connection, so the server is asked to end it before the idle
 * timeout.
 */
const watchSecondsWithoutBookmarks = 60;
/** A watch that ends sooner than this counts as failed, even if it closed normally. */
const minHealthyWatchMs = 1_000;
/**
 * A watch that lasts this long resets the failure count. A watch that exceeds `eventBudget` is closed before this time,
 * so the backoff keeps growing while a server floods us with events.
 */
const resetFailuresAfterMs = 10_000;
/**
 * The event budget per ten-second window. A skipped event costs 1 and a parsed one costs `parsedEventCost`. Even a busy
 * collection stays below it.
 */
const eventBudget = 5_000;
const parsedEventCost = 10;
const budgetWindowMs = 10_000;
/**
 * The maximum number of retries for a watch that worked before and is now refused. While an API server starts up, it
 * briefly denies requests that it normally allows.
 */
const maxRefusedWatchRetries = 5;

/** Runs until `signal` aborts or the watch fails permanently. */
export async function keepWatching(
  connection: ApiServerConnection,
  stream: WatchStream,
  signal: AbortSignal,
): Promise<void> {
  let resourceVersion: string | undefined;
  let hasReceivedEvent = false;
  let usesBookmarks = true;
  let failureCount = 0;
  let refusalCount = 0;
  while (!signal.aborted) {
    resourceVersion ??= await stream.getStartResourceVersion();
    if (resourceVersion === undefined)
      return stream.onInterrupted({ isPermanent: true, reason: "listing them again failed" });
    const attemptController = new AbortController();
    const stopSignal = AbortSignal.any([signal, attemptController.signal]);
    let streamFailure: string | undefined;
    const startedAt = performance.now();
    let spentBudget = 0;
    let windowStart = startedAt;
    const keepAliveOption = usesBookmarks
      ? "allowWatchBookmarks=true"
      : `timeoutSeconds=${watchSecondsWithoutBookmarks}`;
    const path = `${stream.path}&${keepAliveOption}&resourceVersion=${encodeURIComponent(resourceVersion)}`;
    const response = await connection.streamWatch(
      path,
      (line) => {
        if (stopSignal.aborted) return;
        const now = performance.now();
        if (now - windowStart > budgetWindowMs) {
          spentBudget = 0;
          windowStart = now;
        }
        const shouldParseLine =
          !/"type":"(?:ADDED|MODIFIED|DELETED)"/.test(line.slice(0, 40)) || stream.shouldParse(line);
        spentBudget += shouldParseLine ? parsedEventCost : 1;
        const event =
          spentBudget > eventBudget
            ? { failure: "the server sent too many events" }
            : dispatchWatchEvent(stream, shouldParseLine ? line : undefined);
        if ("failure" in event) {
          streamFailure = event.failure;
          attemptController.abort();
          return;
        }
        resourceVersion = event.resourceVersion ?? resourceVersion;
        hasReceivedEvent = true;
        refusalCount = 0;
      },
      stopSignal,
    );
    if (signal.aborted) return;
    // Retry without bookmarks. The API server treats a watch with initial events and bookmarks as a streaming list, and
    // refuses that if its etcd sends no progress notifications.
    if (usesBookmarks && !hasReceivedEvent && streamFailure !== undefined && resourceVersion === cachedStateVersion) {
      usesBookmarks = false;
      continue;
    }
    const reason = streamFailure ?? describeWatchEnd(response);
    if (streamFailure !== undefined || ("status" in response && response.status === 410)) resourceVersion = undefined;
    else if (isWatchRefused(response) && ++refusalCount > (hasReceivedEvent ? maxRefusedWatchRetries : 0))
      return stream.onInterrupted({ isPermanent: true, reason });
    // The server ends every watch after some minutes; that is no failure.
    const endedNormally =
      response.state === "ok" && streamFailure === undefined && performance.now() - startedAt > minHealthyWatchMs;
    if (performance.now() - startedAt > resetFailuresAfterMs) failureCount = 0;
    // Only bookmarks keep the last resourceVersion recent enough to resume from.
    if (!usesBookmarks && endedNormally) resourceVersion = undefined;
    if (endedNormally) continue;
    stream.onInterrupted({ isPermanent: false, reason });
    if (stream.restartsOnDisconnect) resourceVersion = undefined;
    // Wait out the connection's backoff, during which a retry would fail immediately.
    const backoffMs = "retryAfterMs" in response ? (response.retryAfterMs ?? 0) : 0;
    await waitAtMost(backoffMs > 0 ? backoffMs + computeBackoffMs(0) : computeBackoffMs(failureCount++), signal);
  }
}

/** Whether a retry would be pointless or would trigger a sign-in prompt. */
function isWatchRefused(response: ApiAnswer): boolean {
  return (
    response.state === "denied" ||
    response.state === "notFound" ||
    response.state === "signedOut" ||
    ("status" in response && response.status === 405)
  );
}

function describeWatchEnd(response: ApiAnswer): string {
  if (response.state === "ok") return "the server closed the watch at once";
  if (response.state === "denied") return "you may not watch objects of this kind";
  if (response.state === "signedOut") return "you are not signed in";
  if (response.state === "notFound") return "the server offers no watch for this kind";
  return response.status === undefined
    ? "the connection was lost"
    : `the server answered the watch with HTTP ${response.status}`;
}

/** Dispatches one watch event. Returns its resourceVersion, or why the watch can't continue. */
function dispatchWatchEvent(
  stream: WatchStream,
  line: string | undefined,
): { readonly resourceVersion: string | undefined } | { readonly failure: string } {
  const { value, problem } =
    line === undefined ? { value: undefined } : parseJson(line, "copies", defaultLimits.object.values);
  const eventType = stringAt(value, "type");
  if (problem !== undefined) return { failure: "the server sent an unreadable event" };
  const object = valueAt(value, "object");
  if (eventType === "ERROR") {
    const code = valueAt(object, "code");
    return { failure: `the server ended the watch with ${typeof code === "number" ? `error ${code}` : "an error"}` };
  }
  const name = stringAt(object, "metadata", "name");
  if (object !== undefined && name !== undefined && eventType !== "BOOKMARK")
    stream.onObject(name, object, eventType === "DELETED");
  stream.onAnyEvent();
  return { resourceVersion: stringAt(object, "metadata", "resourceVersion") };
}
