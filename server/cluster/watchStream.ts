/**
 * Keeps one watch open: resumes from the last resourceVersion, restarts if that expired, and reconnects with backoff.
 * Counterpart in Go: client-go RetryWatcher and the watch half of Reflector.
 */
import { parseJson } from "../../shared/fieldpath/json.ts";
import { stringAt, type Value, valueAt } from "../../shared/fieldpath/value.ts";
import { computeBackoffMs } from "../common/backoff.ts";
import type { ApiServerConnection } from "./connection.ts";
import { type ApiAnswer, defaultLimits } from "./model.ts";

export interface WatchStream {
  /** The path and query string of the watch request. */
  readonly path: string;
  /** Whether to restart from the current state after a disconnect instead of resuming. */
  readonly restartsOnDisconnect: boolean;
  /** Returns the resourceVersion to start from, initially and after expiry. "now" starts from the current state; undefined gives up. */
  getStartResourceVersion(): Promise<string | undefined>;
  /** Whether an event line should be parsed. Bookmarks always are. */
  shouldParse(line: string): boolean;
  onObject(name: string, object: Value, isDeleted: boolean): void;
  /** Called on every watch event, including bookmarks. It means that the objects delivered so far are current. */
  onAnyEvent(): void;
  /** Called when the watch is interrupted. `isPermanent`: it won't be retried. */
  onInterrupted(isPermanent: boolean): void;
}

/** A watch that ends sooner than this counts as failed, even if it closed normally. */
const minHealthyWatchMs = 1_000;
/** A watch that lasts this long resets the failure count. A flooding server is cut off sooner, so its backoff keeps growing. */
const resetFailuresAfterMs = 10_000;
/**
 * The event budget per ten-second window. A skipped event costs 1 and a parsed one costs `parsedEventCost`. Even a busy collection stays
 * below it.
 */
const eventBudget = 5_000;
const parsedEventCost = 10;
const budgetWindowMs = 10_000;
/** How often a refused watch that worked before is retried. An API server that is starting up briefly denies what it allowed before. */
const maxRefusedWatchRetries = 5;

/** Runs until `signal` aborts or the watch fails permanently. */
export async function keepWatching(connection: ApiServerConnection, stream: WatchStream, signal: AbortSignal): Promise<void> {
  let resourceVersion: string | undefined;
  let hasReceivedEvent = false;
  let failureCount = 0;
  let refusalCount = 0;
  while (!signal.aborted) {
    resourceVersion ??= await stream.getStartResourceVersion();
    if (resourceVersion === undefined) return stream.onInterrupted(true);
    const attemptController = new AbortController();
    const stopSignal = AbortSignal.any([signal, attemptController.signal]);
    let needsRestart = false;
    const startedAt = performance.now();
    let spentBudget = 0;
    let windowStart = startedAt;
    const path = `${stream.path}&allowWatchBookmarks=true${resourceVersion === "now" ? "" : `&resourceVersion=${encodeURIComponent(resourceVersion)}`}`;
    const response = await connection.streamWatch(
      path,
      (line) => {
        if (stopSignal.aborted) return;
        const now = performance.now();
        if (now - windowStart > budgetWindowMs) [spentBudget, windowStart] = [0, now];
        const shouldParseLine = !/"type":"(?:ADDED|MODIFIED|DELETED)"/.test(line.slice(0, 40)) || stream.shouldParse(line);
        spentBudget += shouldParseLine ? parsedEventCost : 1;
        const eventVersion = spentBudget > eventBudget ? "failed" : dispatchWatchEvent(stream, shouldParseLine ? line : undefined);
        if (eventVersion === "failed") {
          needsRestart = true;
          attemptController.abort();
          return;
        }
        resourceVersion = eventVersion ?? resourceVersion;
        hasReceivedEvent = true;
        refusalCount = 0;
      },
      stopSignal,
    );
    if (signal.aborted) return;
    if (needsRestart || ("status" in response && response.status === 410)) resourceVersion = undefined;
    else if (isWatchRefused(response) && ++refusalCount > (hasReceivedEvent ? maxRefusedWatchRetries : 0))
      return stream.onInterrupted(true);
    // The server ends every watch after some minutes; that is no failure.
    const endedNormally = response.state === "ok" && !needsRestart && performance.now() - startedAt > minHealthyWatchMs;
    if (performance.now() - startedAt > resetFailuresAfterMs) failureCount = 0;
    if (endedNormally) continue;
    stream.onInterrupted(false);
    if (stream.restartsOnDisconnect) resourceVersion = undefined;
    // Wait out the connection's backoff, during which a retry would fail immediately.
    const backoffMs = "retryAfterMs" in response ? (response.retryAfterMs ?? 0) : 0;
    await sleepUnlessAborted(backoffMs > 0 ? backoffMs + computeBackoffMs(0) : computeBackoffMs(failureCount++), signal);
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

/** Dispatches one watch event. Returns its resourceVersion, or "failed" if the watch can't continue. */
function dispatchWatchEvent(stream: WatchStream, line: string | undefined): string | undefined | "failed" {
  const { value, problem } = line === undefined ? { value: undefined } : parseJson(line, "copies", defaultLimits.object.values);
  const eventType = stringAt(value, "type");
  if (eventType === "ERROR" || problem !== undefined) return "failed";
  const object = valueAt(value, "object");
  const name = stringAt(object, "metadata", "name");
  if (object !== undefined && name !== undefined && eventType !== "BOOKMARK") stream.onObject(name, object, eventType === "DELETED");
  stream.onAnyEvent();
  return stringAt(object, "metadata", "resourceVersion");
}

function sleepUnlessAborted(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(finishSleep, ms);
    signal.addEventListener("abort", finishSleep, { once: true });
    function finishSleep(): void {
      clearTimeout(timer);
      signal.removeEventListener("abort", finishSleep);
      resolve();
    }
  });
}
