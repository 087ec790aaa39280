/**
 * A connection to one cluster as one user. Requests return parsed JSON or a failure state; at most four run at once, excluding
 * watches. After a connection failure or Retry-After, requests fail fast for a while, so that each object doesn't wait for its
 * own timeout.
 * It cannot write: the only requests besides GET are a dry-run PATCH and a SelfSubjectAccessReview.
 */

import type { IncomingMessage } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { createBackoff } from "../common/backoff.ts";
import { raceAbort } from "../common/orAborted.ts";
import { createSemaphore } from "../common/semaphore.ts";
import { describeNetworkError, readAnswer, readRetryAfterMs } from "./answers.ts";
import type { Credentials } from "./credentials.ts";
import type { Endpoint } from "./endpoint.ts";
import { readBody, readLines, sendRequest, TooLarge } from "./http.ts";
import { type ApiAnswer, type ApiRequest, abortedFailure, type Failed, type Limits } from "./model.ts";
import { findRedirect } from "./redirect.ts";
import { refuseWrites } from "./refuseWrites.ts";

export interface Connection {
  get(path: string, signal: AbortSignal, answers?: ApiRequest["answers"]): Promise<ApiAnswer>;
  send(request: ApiRequest, signal: AbortSignal): Promise<ApiAnswer>;
  /** Streams a watch line by line. Resolves to how it ended: "ok" if the server closed it. */
  stream(path: string, onLine: (line: string) => void, signal: AbortSignal): Promise<ApiAnswer>;
  /** Clears all backoff when the user asks to retry. */
  retry(): void;
  /** Closes pooled connections and stops running plugins. */
  close(): void;
}

interface OpenResponse {
  readonly response: IncomingMessage;
  readonly used: Credentials;
}

const maxRequests = 4;
/** Retries and redirects of one request, as in client-go. */
const maxRepeats = 10;

export function connect(endpoint: Endpoint, limits: Limits): Connection {
  const { server, serverName } = endpoint;
  const requestSlots = createSemaphore(maxRequests);
  const health = createHealth(limits);

  /** Sends a request, follows redirects, honours `Retry-After` for up to `retryMs`, and renews refused credentials once. */
  async function open(request: ApiRequest, encoding: string, stop: AbortSignal, retryMs = 0): Promise<OpenResponse | Failed> {
    const { method = "GET", path, body, contentType, accept = "application/json" } = request;
    let url = new URL(server.origin + server.pathname.replace(/\/$/, "") + path);
    // The User-Agent identifies us in the audit log.
    const userAgent = { "User-Agent": "kubernetes-field-ownership" };
    const type = contentType === undefined ? {} : { "Content-Type": contentType };
    let isRenewed = false;
    let waitedMs = 0;
    for (let repeats = 0; ; repeats++) {
      const used = await endpoint.credentials();
      if ("state" in used) return used;
      const cachedFailure = health.getActiveFailure(used);
      if (cachedFailure !== undefined) return cachedFailure;
      const headers = { ...userAgent, Accept: accept, "Accept-Encoding": encoding, ...type, ...used.headers };
      const response = await sendRequest({ method, url, body, ...used, headers }, stop);
      if (repeats >= maxRepeats) return { response, used };
      const redirect = findRedirect(response, url, request);
      const waitMs = readRetryAfterMs(response);
      if (redirect !== undefined) url = redirect;
      // `Retry-After: 0` uses up the budget too.
      else if (waitMs !== undefined && waitedMs + waitMs < retryMs) waitedMs += Math.max(waitMs, 1_000);
      else if (response.statusCode === 401 && !isRenewed && (await endpoint.renew(used))) isRenewed = true;
      else return { response, used };
      response.destroy();
      if (waitMs !== undefined) await sleep(waitMs, undefined, { signal: stop });
    }
  }

  /** Updates the connection's health from a response. */
  function onAnswer(answer: ApiAnswer, { response, used }: OpenResponse): ApiAnswer {
    if (answer.state === "signedOut")
      return health.recordRejection({ ...answer, message: `${answer.message}: ${endpoint.signInAdvice}` }, used);
    const wait = readRetryAfterMs(response);
    if (answer.state === "unreachable" && (response.statusCode === 429 || wait !== undefined)) return health.recordRetryAfter(answer, wait);
    health.recordSuccess();
    return answer;
  }

  function onFailure(error: unknown, isTimeout: boolean, ms: number): Failed {
    if (isTimeout) return health.recordTimeout({ state: "slow", message: `${serverName} did not answer within ${ms / 1000} s` });
    return health.recordUnreachable({
      state: "unreachable",
      message: `${serverName} cannot be reached: ${describeNetworkError(error, endpoint)}`,
    });
  }

  /** A truncated or oversized body fails only this request and starts no backoff. */
  function toBrokenResponseFailure(error: unknown): Failed {
    const what = error instanceof TooLarge ? error.message : `the answer broke off (${describeNetworkError(error, endpoint)})`;
    return { state: "unreachable", message: `${serverName}: ${what}` };
  }

  async function send(request: ApiRequest, signal: AbortSignal): Promise<ApiAnswer> {
    refuseWrites(request);
    const { answerMs: ms, signInMs = ms } = limits;
    // Wait for the plugin without holding a request slot. Its credentials may be replaced by the time a slot is free.
    const signInTimeout = AbortSignal.timeout(signInMs);
    const ready = await raceAbort(endpoint.credentials(), AbortSignal.any([signal, signInTimeout]));
    if (signal.aborted) return abortedFailure;
    if (ready === undefined)
      return { state: "slow", message: `${serverName} was not asked within ${signInMs / 1000} s: ${endpoint.waitsFor}` };
    if ("state" in ready) return ready;
    const release = await requestSlots.acquire(signal);
    if (release === undefined) return abortedFailure;
    const timeout = AbortSignal.timeout(ms);
    const stop = AbortSignal.any([signal, timeout]);
    let opened: OpenResponse | undefined;
    try {
      const answer = await raceAbort(open(request, endpoint.cluster.compress ? "gzip" : "identity", stop, limits.retryMs), stop);
      if (answer === undefined) throw stop.reason;
      if ("state" in answer) return answer;
      opened = answer;
      const max = request.answers === "object" ? limits.object : limits.body;
      const text = await readBody(opened.response, max.bytes);
      return onAnswer(readAnswer(opened.response, text, serverName, max.values, request.parse), opened);
    } catch (error) {
      if (signal.aborted) return abortedFailure;
      return opened === undefined || timeout.aborted ? onFailure(error, timeout.aborted, ms) : toBrokenResponseFailure(error);
    } finally {
      release();
    }
  }

  async function stream(path: string, onLine: (line: string) => void, signal: AbortSignal): Promise<ApiAnswer> {
    refuseWrites({ path });
    const silence = new AbortController();
    const stop = AbortSignal.any([signal, silence.signal]);
    let timer = setTimeout(() => silence.abort(), limits.answerMs);
    let opened: OpenResponse | undefined;
    try {
      const ready = await raceAbort(endpoint.credentials(), stop);
      if (ready === undefined) throw stop.reason;
      const answer = "state" in ready ? ready : await raceAbort(open({ path }, "identity", stop), stop);
      if (answer === undefined) throw stop.reason;
      if ("state" in answer) return answer;
      const { response } = answer;
      if (response.statusCode !== 200) {
        const { bytes, values } = limits.object;
        return onAnswer(readAnswer(response, await readBody(response, bytes), serverName, values), answer);
      }
      opened = answer;
      onAnswer({ state: "ok", body: null }, opened);
      const resetIdleTimer = (): void => {
        clearTimeout(timer);
        timer = setTimeout(() => silence.abort(), limits.watchIdleMs);
      };
      resetIdleTimer();
      response.on("data", resetIdleTimer);
      await readLines(response, limits.object.bytes, onLine);
      return { state: "ok", body: null };
    } catch (error) {
      if (signal.aborted) return abortedFailure;
      if (opened === undefined) return onFailure(error, silence.signal.aborted, limits.answerMs);
      if (!silence.signal.aborted) return toBrokenResponseFailure(error);
      return { state: "slow", message: `${serverName} said nothing for ${limits.watchIdleMs / 1000} s` };
    } finally {
      clearTimeout(timer);
    }
  }

  return {
    get: (path, signal, answers) => send({ path, ...(answers && { answers }) }, signal),
    send,
    stream,
    retry() {
      health.reset();
      endpoint.clearFailures();
    },
    close: () => endpoint.close(),
  };
}

interface Health {
  /** Returns the cached failure during backoff. Credentials other than the rejected ones get a new attempt. */
  getActiveFailure(using: Credentials): Failed | undefined;
  /** Records that the server responded. */
  recordSuccess(): void;
  /** Records a request from the server to back off. */
  recordRetryAfter(answer: Failed, ms: number | undefined): Failed;
  /** Records that the server rejected these credentials. */
  recordRejection(answer: Failed, used: Credentials): Failed;
  /** Records that the server is unreachable. */
  recordUnreachable(answer: Failed): Failed;
  /** Clears failures when the user asks to retry. */
  reset(): void;
  /** Records a timeout. One may be specific to the object; two in a row are attributed to the server. */
  recordTimeout(answer: Failed): Failed;
}

function createHealth(limits: Limits): Health {
  const backoff = createBackoff(limits.backoffMs, limits.maxBackoffMs);
  let failure: Failed | undefined;
  let rejectedCredentials: Credentials | undefined;
  let consecutiveTimeouts = 0;

  function startBackoff(answer: Failed, leastMs?: number): Failed {
    failure = answer;
    return { ...answer, retryAfterMs: backoff.recordFailure(leastMs) };
  }

  const recordSuccess = (): void => {
    consecutiveTimeouts = 0;
    failure = undefined;
    backoff.reset();
  };

  return {
    getActiveFailure(using) {
      const left = backoff.remainingMs();
      if (failure === undefined || left === 0 || (failure.state === "signedOut" && using !== rejectedCredentials)) return undefined;
      return { ...failure, retryAfterMs: left };
    },
    recordSuccess,
    reset: recordSuccess,
    recordRetryAfter(answer, ms) {
      consecutiveTimeouts = 0;
      return startBackoff(answer, ms);
    },
    recordRejection(answer, used) {
      consecutiveTimeouts = 0;
      rejectedCredentials = used;
      return startBackoff(answer);
    },
    recordUnreachable: (answer) => startBackoff(answer),
    recordTimeout: (answer) => (++consecutiveTimeouts > 1 ? startBackoff(answer) : answer),
  };
}
