/**
 * A connection to one cluster as one user. Requests return parsed JSON or a failure state; at most four run at once,
 * excluding watches and dry runs. After a connection failure or Retry-After, requests fail fast for a while, so that
 * each object doesn't wait for its own timeout.
 * It cannot write: the only requests besides GET are a dry-run PATCH and the reviews of the user's own permissions.
 */

import type { IncomingMessage } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import type { RefreshFailure } from "../../../shared/ownership/model/snapshot.ts";
import { createBackoff } from "../async/backoff.ts";
import { createDeadline } from "../async/deadline.ts";
import { raceAbort } from "../async/orAborted.ts";
import { createSemaphore } from "../async/semaphore.ts";
import { adviseOnProxy, describeNetworkError, parseApiResponse, readRetryAfterMs } from "./answers.ts";
import type { RequestCredentials } from "./config/credentials.ts";
import { type ApiAnswer, type ApiRequest, abortedFailure, type RequestFailure, type RequestLimits } from "./model.ts";
import { refuseWrites } from "./refuseWrites.ts";
import type { ApiServerEndpoint } from "./transport/endpoint.ts";
import { ResponseTooLargeError, readBody, readLines, sendRequest } from "./transport/http.ts";

export interface ApiServerConnection {
  get(path: string, signal: AbortSignal, responseKind?: ApiRequest["answers"]): Promise<ApiAnswer>;
  send(request: ApiRequest, signal: AbortSignal): Promise<ApiAnswer>;
  /** Streams a watch line by line. Resolves to how it ended: "ok" if the server closed it. */
  streamWatch(path: string, onLine: (line: string) => void, signal: AbortSignal): Promise<ApiAnswer>;
  /** Clears all backoff when the user asks to retry. */
  resetBackoff(): void;
  /** Closes pooled connections and stops running plugins. */
  close(): void;
}

interface OpenResponse {
  readonly response: IncomingMessage;
  readonly credentials: RequestCredentials;
}

const maxConcurrentRequests = 4;
/** Dry runs cannot be batched as reads are, and wait for webhooks. With slots of their own they hold up no read. */
const maxConcurrentDryRuns = 16;
/** The limit on retries and redirects of one request, as in client-go. */
const maxRetriesAndRedirects = 10;

/** `onOutage` is called for the first read without an answer after each answer. */
export function createApiServerConnection(
  endpoint: ApiServerEndpoint,
  limits: RequestLimits,
  onOutage?: (failure: RefreshFailure) => void,
): ApiServerConnection {
  const { server, serverName } = endpoint;
  const requestSlots = createSemaphore(maxConcurrentRequests);
  const dryRunSlots = createSemaphore(maxConcurrentDryRuns);
  const backoff = createBackoff(limits.backoffMs, limits.maxBackoffMs);
  let lastFailure: RequestFailure | undefined;
  let rejectedCredentials: RequestCredentials | undefined;
  let consecutiveTimeouts = 0;
  /** Undefined before the first answer, and during an outage. */
  let answeredAt: number | undefined;

  function reportOutage(failure: RefreshFailure): void {
    if (answeredAt === undefined) return;
    answeredAt = undefined;
    onOutage?.(failure);
  }

  const toTimeout = (waitedMs: number): RefreshFailure => ({
    state: "slow",
    message: `${serverName} did not answer within ${waitedMs / 1000} s`,
  });

  /** Most callers have a deadline of their own, which runs out before the connection's. */
  function recordAbandonedRead(sentAt: number): void {
    const waitedMs = performance.now() - sentAt;
    if (waitedMs >= limits.silenceMs && (answeredAt ?? 0) < sentAt)
      reportOutage(toTimeout(Math.round(waitedMs / 1000) * 1000));
  }

  function startBackoff(failure: RequestFailure, minDelayMs?: number): RequestFailure {
    lastFailure = failure;
    return { ...failure, retryAfterMs: backoff.recordFailure(minDelayMs) };
  }

  /** Returns the cached failure during backoff. Credentials other than the rejected ones get a new attempt. */
  function getActiveFailure(credentials: RequestCredentials): RequestFailure | undefined {
    const retryAfterMs = backoff.remainingMs();
    if (retryAfterMs === 0 || (lastFailure?.state === "signedOut" && credentials !== rejectedCredentials))
      return undefined;
    return lastFailure && { ...lastFailure, retryAfterMs };
  }

  /**
   * Sends a request, follows redirects, honours `Retry-After` for up to `retryMs`, and renews refused credentials once.
   */
  async function openResponse(
    request: ApiRequest,
    encoding: string,
    signal: AbortSignal,
    retryMs = 0,
  ): Promise<OpenResponse | RequestFailure> {
    const { method = "GET", path, body, contentType, accept = "application/json" } = request;
    let url = new URL(server.origin + server.pathname.replace(/\/$/, "") + path);
    // The User-Agent identifies us in the audit log.
    const userAgent = { "User-Agent": "kubernetes-field-ownership" };
    const contentTypeHeader = contentType === undefined ? {} : { "Content-Type": contentType };
    let hasRenewedCredentials = false;
    let waitedMs = 0;
    for (let repeats = 0; ; repeats++) {
      const credentials = await endpoint.getCredentials();
      if ("state" in credentials) return credentials;
      const cachedFailure = getActiveFailure(credentials);
      if (cachedFailure !== undefined) return cachedFailure;
      const headers = {
        ...userAgent,
        Accept: accept,
        "Accept-Encoding": encoding,
        ...contentTypeHeader,
        ...credentials.headers,
      };
      const response = await sendRequest({ method, url, body, ...credentials, headers }, signal);
      if (repeats >= maxRetriesAndRedirects) return { response, credentials };
      const redirectUrl = findSafeRedirectUrl(response, url, request);
      const waitMs = readRetryAfterMs(response);
      if (redirectUrl !== undefined) url = redirectUrl;
      // Count each retry as at least one second, so that `Retry-After: 0` also uses up the `retryMs` budget.
      else if (waitMs !== undefined && waitedMs + waitMs < retryMs) waitedMs += Math.max(waitMs, 1_000);
      else if (response.statusCode === 401 && !hasRenewedCredentials && (await endpoint.renewCredentials(credentials)))
        hasRenewedCredentials = true;
      else return { response, credentials };
      response.destroy();
      if (waitMs !== undefined) await sleep(waitMs, undefined, { signal });
    }
  }

  /**
   * Starts a backoff if the server rejects the credentials or asks for one (HTTP 429 or `Retry-After`), and otherwise
   * ends it.
   */
  function updateHealth(answer: ApiAnswer, { response, credentials }: OpenResponse): ApiAnswer {
    consecutiveTimeouts = 0;
    answeredAt = performance.now();
    if (answer.state === "signedOut") {
      rejectedCredentials = credentials;
      return startBackoff({
        ...answer,
        message: `${answer.message}: ${endpoint.signInAdvice}`,
        nextStep: endpoint.signInStep,
      });
    }
    const retryAfterMs = readRetryAfterMs(response);
    if (answer.state === "unreachable" && (response.statusCode === 429 || retryAfterMs !== undefined))
      return startBackoff(answer, retryAfterMs);
    backoff.reset();
    return answer;
  }

  function recordConnectionFailure(error: unknown, isTimeout: boolean, timeoutMs: number): RequestFailure {
    const failure: RefreshFailure = isTimeout
      ? toTimeout(timeoutMs)
      : { state: "unreachable", message: `${serverName} cannot be reached: ${describeNetworkError(error, endpoint)}` };
    reportOutage(failure);
    if (!isTimeout) return startBackoff({ ...failure, ...adviseOnProxy(error, endpoint) });
    // A single timeout may be specific to the requested object, so only the second in a row starts a backoff.
    return ++consecutiveTimeouts > 1 ? startBackoff(failure) : failure;
  }

  /** A truncated or oversized body fails only this request and starts no backoff. */
  function toBrokenResponseFailure(error: unknown): RequestFailure {
    const reason =
      error instanceof ResponseTooLargeError
        ? error.message
        : `the answer broke off (${describeNetworkError(error, endpoint)})`;
    return { state: "unreachable", message: `${serverName}: ${reason}` };
  }

  async function send(request: ApiRequest, signal: AbortSignal): Promise<ApiAnswer> {
    refuseWrites(request);
    const { responseTimeoutMs: timeoutMs } = limits;
    // Wait for the exec credential plugin first, so that the wait does not occupy a request slot. These credentials are
    // not passed on, because they may have been replaced by the time a slot is free.
    const signInTimeout = createDeadline(timeoutMs);
    const credentials = await raceAbort(endpoint.getCredentials(), AbortSignal.any([signal, signInTimeout]));
    if (signal.aborted) return abortedFailure;
    if (credentials === undefined)
      return {
        state: "slow",
        message: `${serverName} was not asked within ${timeoutMs / 1000} s: ${endpoint.signInDelayReason}`,
      };
    if ("state" in credentials) return credentials;
    const isDryRun = request.method === "PATCH";
    const releaseSlot = await (isDryRun ? dryRunSlots : requestSlots).acquire(signal);
    if (releaseSlot === undefined) return abortedFailure;
    const sentAt = performance.now();
    const timeoutSignal = createDeadline(timeoutMs);
    const stopSignal = AbortSignal.any([signal, timeoutSignal]);
    let openedResponse: OpenResponse | undefined;
    try {
      const encoding = endpoint.cluster.compress ? "gzip" : "identity";
      const answer = await raceAbort(openResponse(request, encoding, stopSignal, limits.retryBudgetMs), stopSignal);
      if (answer === undefined) throw stopSignal.reason;
      if ("state" in answer) return answer;
      openedResponse = answer;
      const sizeLimit = request.answers === "object" ? limits.object : limits.body;
      const text = await readBody(openedResponse.response, sizeLimit.bytes);
      return updateHealth(
        parseApiResponse(openedResponse.response, text, serverName, sizeLimit.values, request.parse),
        openedResponse,
      );
    } catch (error) {
      if (signal.aborted) {
        if (!isDryRun && openedResponse === undefined) recordAbandonedRead(sentAt);
        return abortedFailure;
      }
      // A webhook that hangs says nothing about the server, so other objects are still tried.
      if (isDryRun && timeoutSignal.aborted)
        return {
          state: "slow",
          message: `${serverName} did not answer within ${timeoutMs / 1000} s: an admission webhook may be slow`,
        };
      return openedResponse === undefined || timeoutSignal.aborted
        ? recordConnectionFailure(error, timeoutSignal.aborted, timeoutMs)
        : toBrokenResponseFailure(error);
    } finally {
      releaseSlot();
    }
  }

  async function streamWatch(path: string, onLine: (line: string) => void, signal: AbortSignal): Promise<ApiAnswer> {
    refuseWrites({ path });
    const idleController = new AbortController();
    const stopSignal = AbortSignal.any([signal, idleController.signal]);
    if (limits.waitsForSignIn) await raceAbort(endpoint.getCredentials(), signal);
    let idleTimer = setTimeout(() => idleController.abort(), limits.responseTimeoutMs);
    let openedResponse: OpenResponse | undefined;
    try {
      const credentials = await raceAbort(endpoint.getCredentials(), stopSignal);
      if (credentials === undefined) throw stopSignal.reason;
      const answer =
        "state" in credentials
          ? credentials
          : await raceAbort(openResponse({ path }, "identity", stopSignal), stopSignal);
      if (answer === undefined) throw stopSignal.reason;
      if ("state" in answer) return answer;
      const { response } = answer;
      if (response.statusCode !== 200) {
        const { bytes, values } = limits.object;
        return updateHealth(parseApiResponse(response, await readBody(response, bytes), serverName, values), answer);
      }
      openedResponse = answer;
      updateHealth({ state: "ok", body: null }, openedResponse);
      const resetIdleTimer = (): void => {
        clearTimeout(idleTimer);
        idleTimer = setTimeout(() => idleController.abort(), limits.watchIdleMs);
      };
      resetIdleTimer();
      response.on("data", resetIdleTimer);
      await readLines(response, limits.object.bytes, onLine);
      return { state: "ok", body: null };
    } catch (error) {
      if (signal.aborted) return abortedFailure;
      if (openedResponse === undefined)
        return recordConnectionFailure(error, idleController.signal.aborted, limits.responseTimeoutMs);
      if (!idleController.signal.aborted) return toBrokenResponseFailure(error);
      return { state: "slow", message: `${serverName} said nothing for ${limits.watchIdleMs / 1000} s` };
    } finally {
      clearTimeout(idleTimer);
    }
  }

  return {
    get: (path, signal, answers) => send({ path, ...(answers && { answers }) }, signal),
    send,
    streamWatch,
    resetBackoff() {
      consecutiveTimeouts = 0;
      backoff.reset();
      endpoint.clearFailures();
    },
    close: () => endpoint.close(),
  };
}

/**
 * Returns the URL of a redirect that is safe to follow. It must have the same origin, to protect the credentials, and
 * must not turn a dry run into a different request.
 */
function findSafeRedirectUrl(
  { statusCode = 0, headers }: IncomingMessage,
  requestUrl: URL,
  { method = "GET", path }: ApiRequest,
): URL | undefined {
  const redirectCodes = method === "GET" ? [301, 302, 303, 307, 308] : [307, 308];
  if (
    !redirectCodes.includes(statusCode) ||
    headers.location === undefined ||
    !URL.canParse(headers.location, requestUrl.href)
  )
    return undefined;
  const redirectUrl = new URL(headers.location, requestUrl);
  if (redirectUrl.origin !== requestUrl.origin || redirectUrl.username !== "" || redirectUrl.password !== "")
    return undefined;
  const isSameRequest =
    redirectUrl.search === requestUrl.search && redirectUrl.pathname.endsWith(new URL(path, requestUrl).pathname);
  return method === "GET" || isSameRequest ? redirectUrl : undefined;
}
