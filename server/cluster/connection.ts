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
import { type ApiAnswer, type ApiRequest, type Failed, type Limits, notWaitedFor } from "./model.ts";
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
  const { server, place } = endpoint;
  const turns = createSemaphore(maxRequests);
  const health = createHealth(limits);

  /** Sends a request, follows redirects, honours `Retry-After` for up to `retryMs`, and renews refused credentials once. */
  async function open(request: ApiRequest, encoding: string, stop: AbortSignal, retryMs = 0): Promise<OpenResponse | Failed> {
    const { method = "GET", path, body, contentType, accept = "application/json" } = request;
    let url = new URL(server.origin + server.pathname.replace(/\/$/, "") + path);
    // The User-Agent identifies us in the audit log.
    const named = { "User-Agent": "kubernetes-field-ownership" };
    const type = contentType === undefined ? {} : { "Content-Type": contentType };
    let isRenewed = false;
    let waitedMs = 0;
    for (let repeats = 0; ; repeats++) {
      const used = await endpoint.credentials();
      if ("state" in used) return used;
      const kept = health.resting(used);
      if (kept !== undefined) return kept;
      const headers = { ...named, Accept: accept, "Accept-Encoding": encoding, ...type, ...used.headers };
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
  function onAnswer(got: ApiAnswer, { response, used }: OpenResponse): ApiAnswer {
    if (got.state === "signedOut") return health.refused({ ...got, message: `${got.message}: ${endpoint.signIn}` }, used);
    const wait = readRetryAfterMs(response);
    if (got.state === "unreachable" && (response.statusCode === 429 || wait !== undefined)) return health.asksToWait(got, wait);
    health.answered();
    return got;
  }

  function onFailure(error: unknown, late: boolean, ms: number): Failed {
    if (late) return health.late({ state: "slow", message: `${place} did not answer within ${ms / 1000} s` });
    return health.unreached({ state: "unreachable", message: `${place} cannot be reached: ${describeNetworkError(error, endpoint)}` });
  }

  /** A truncated or oversized body fails only this request and starts no backoff. */
  function brokenOff(error: unknown): Failed {
    const what = error instanceof TooLarge ? error.message : `the answer broke off (${describeNetworkError(error, endpoint)})`;
    return { state: "unreachable", message: `${place}: ${what}` };
  }

  async function send(request: ApiRequest, signal: AbortSignal): Promise<ApiAnswer> {
    refuseWrites(request);
    const { answerMs: ms, signInMs = ms } = limits;
    // Wait for the plugin without holding a request slot. Its credentials may be replaced by the time a slot is free.
    const waited = AbortSignal.timeout(signInMs);
    const ready = await raceAbort(endpoint.credentials(), AbortSignal.any([signal, waited]));
    if (signal.aborted) return notWaitedFor;
    if (ready === undefined) return { state: "slow", message: `${place} was not asked within ${signInMs / 1000} s: ${endpoint.waitsFor}` };
    if ("state" in ready) return ready;
    const end = await turns.acquire(signal);
    if (end === undefined) return notWaitedFor;
    const late = AbortSignal.timeout(ms);
    const stop = AbortSignal.any([signal, late]);
    let opened: OpenResponse | undefined;
    try {
      const answer = await raceAbort(open(request, endpoint.cluster.compress ? "gzip" : "identity", stop, limits.retryMs), stop);
      if (answer === undefined) throw stop.reason;
      if ("state" in answer) return answer;
      opened = answer;
      const max = request.answers === "object" ? limits.object : limits.body;
      const text = await readBody(opened.response, max.bytes);
      return onAnswer(readAnswer(opened.response, text, place, max.values, request.parse), opened);
    } catch (error) {
      if (signal.aborted) return notWaitedFor;
      return opened === undefined || late.aborted ? onFailure(error, late.aborted, ms) : brokenOff(error);
    } finally {
      end();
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
        return onAnswer(readAnswer(response, await readBody(response, bytes), place, values), answer);
      }
      opened = answer;
      onAnswer({ state: "ok", body: null }, opened);
      const alive = (): void => {
        clearTimeout(timer);
        timer = setTimeout(() => silence.abort(), limits.silentMs);
      };
      alive();
      response.on("data", alive);
      await readLines(response, limits.object.bytes, onLine);
      return { state: "ok", body: null };
    } catch (error) {
      if (signal.aborted) return notWaitedFor;
      if (opened === undefined) return onFailure(error, silence.signal.aborted, limits.answerMs);
      if (!silence.signal.aborted) return brokenOff(error);
      return { state: "slow", message: `${place} said nothing for ${limits.silentMs / 1000} s` };
    } finally {
      clearTimeout(timer);
    }
  }

  return {
    get: (path, signal, answers) => send({ path, ...(answers && { answers }) }, signal),
    send,
    stream,
    retry() {
      health.forget();
      endpoint.forget();
    },
    close: () => endpoint.close(),
  };
}

interface Health {
  /** Returns the cached failure during backoff. Credentials other than the rejected ones get a new attempt. */
  resting(using: Credentials): Failed | undefined;
  /** Records that the server responded. */
  answered(): void;
  /** Records a request from the server to back off. */
  asksToWait(answer: Failed, ms: number | undefined): Failed;
  /** Records that the server rejected these credentials. */
  refused(answer: Failed, used: Credentials): Failed;
  /** Records that the server is unreachable. */
  unreached(answer: Failed): Failed;
  /** Clears failures when the user asks to retry. */
  forget(): void;
  /** Records a timeout. One may be specific to the object; two in a row are attributed to the server. */
  late(answer: Failed): Failed;
}

function createHealth(limits: Limits): Health {
  const backoff = createBackoff(limits.restMs, limits.maxRestMs);
  let failure: Failed | undefined;
  let refusedOnes: Credentials | undefined;
  let lateInARow = 0;

  function rest(answer: Failed, leastMs?: number): Failed {
    failure = answer;
    return { ...answer, retryAfterMs: backoff.recordFailure(leastMs) };
  }

  const answered = (): void => {
    lateInARow = 0;
    failure = undefined;
    backoff.reset();
  };

  return {
    resting(using) {
      const left = backoff.remainingMs();
      if (failure === undefined || left === 0 || (failure.state === "signedOut" && using !== refusedOnes)) return undefined;
      return { ...failure, retryAfterMs: left };
    },
    answered,
    forget: answered,
    asksToWait(answer, ms) {
      lateInARow = 0;
      return rest(answer, ms);
    },
    refused(answer, used) {
      lateInARow = 0;
      refusedOnes = used;
      return rest(answer);
    },
    unreached: (answer) => rest(answer),
    late: (answer) => (++lateInARow > 1 ? rest(answer) : answer),
  };
}
