/** Types shared by the cluster module: API requests, responses and limits. */
import type { ParsedJson } from "../../../shared/fieldpath/json.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";

/** A request to the API server. */
export interface ApiRequest {
  /** Defaults to GET. PATCH requires `dryRun=All` and POST a review of own permissions; anything else throws. */
  readonly method?: "GET" | "PATCH" | "POST";
  /** The path from the API root, including the query. */
  readonly path: string;
  readonly body?: string;
  readonly contentType?: string;
  /** The Accept header. Defaults to JSON. */
  readonly accept?: string;
  /** Selects the smaller size limit for single-object responses. */
  readonly answers?: "object";
  /** A custom parser for a successful response, for when parsing the whole body would be wasteful. */
  readonly parse?: BodyParser;
}

export type BodyParser = (text: string, maxValues: number) => ParsedJson;

/** A response body or a failure state. */
export type ApiAnswer =
  | { readonly state: "ok"; readonly body: Value; readonly warnings?: readonly string[] }
  /**
   * `name` is the object that the server reports missing; undefined if the server doesn't know the request path at all.
   */
  | { readonly state: "notFound"; readonly name: string | undefined; readonly message: string }
  | RequestFailure;

/** Any unsuccessful result. */
export type UnsuccessfulAnswer = Exclude<ApiAnswer, { readonly state: "ok" }>;

export interface RequestFailure {
  readonly state: "denied" | "signedOut" | "unreachable" | "slow";
  readonly message: string;
  /** What cures this failure, if more is known than its state says. */
  readonly nextStep?: string;
  /**
   * Replaces `message` in an error about a Secret. Set if `message` has text from the server that may quote the
   * object.
   */
  readonly redactedMessage?: string;
  /** The HTTP status code; absent if the server did not respond. */
  readonly status?: number;
  /** The Status object that the server sent. */
  readonly body?: Value;
  /** Until this delay has passed, retries fail without sending a request. */
  readonly retryAfterMs?: number;
}

/** Describes a failed request for a Secret without the server's text, which may quote the Secret's content. */
export function describeSecretFailure(failure: UnsuccessfulAnswer): string {
  return ("redactedMessage" in failure ? failure.redactedMessage : undefined) ?? failure.message;
}

/** Whether the server began a successful response that could not be read to its end. */
export function mayBeTooLarge(answer: ApiAnswer): boolean {
  return answer.state === "unreachable" && answer.retryAfterMs === undefined && (answer.status ?? 200) === 200;
}

/** The result of an aborted request. */
export const abortedFailure: RequestFailure = { state: "unreachable", message: "No longer asked for" };

/** A value, or a user-facing error message (a sentence or a fragment). */
export type ValueOrErrorMessage<T> = { readonly value: T } | { readonly problem: string; readonly nextStep?: string };

/** Time and size limits for requests. */
export interface RequestLimits {
  /** How long a response may take, retries included. */
  readonly responseTimeoutMs: number;
  /**
   * Set if no read times out while an exec plugin runs. Otherwise a request gives up after `responseTimeoutMs`, and the
   * plugin keeps running for later requests.
   */
  readonly waitsForSignIn?: true;
  /** A read that its caller gives up after this long without any answer counts as timed out. */
  readonly silenceMs: number;
  /** How long a request may wait in total for `Retry-After`. */
  readonly retryBudgetMs: number;
  /** The idle timeout of a watch. The server sends a bookmark about every minute. */
  readonly watchIdleMs: number;
  /** The limit for one object or watch event. Objects are at most 3 MB; the largest CRDs have 50,000 values. */
  readonly object: SizeLimit;
  /** The limit for other responses. The largest OpenAPI documents and list pages are a few MB. */
  readonly body: SizeLimit;
  /** The initial and maximum backoff after a connection failure. */
  readonly backoffMs: number;
  readonly maxBackoffMs: number;
  /** An exec plugin's timeout if no person is present, and its initial and maximum backoff after a failure. */
  readonly pluginTimeoutMs: number;
  readonly pluginBackoffMs: number;
  readonly maxPluginBackoffMs: number;
}

/** Size limits for parsing a response. */
export interface SizeLimit {
  readonly bytes: number;
  /** The maximum number of values. Parsed values can take a hundred times the memory of their text. */
  readonly values: number;
}

export const defaultLimits: RequestLimits = {
  responseTimeoutMs: 30_000,
  silenceMs: 8_000,
  retryBudgetMs: 3_000,
  watchIdleMs: 150_000,
  object: { bytes: 8 * 1024 * 1024, values: 150_000 },
  body: { bytes: 32 * 1024 * 1024, values: 1_000_000 },
  backoffMs: 1_000,
  maxBackoffMs: 60_000,
  pluginTimeoutMs: 120_000,
  pluginBackoffMs: 5_000,
  maxPluginBackoffMs: 300_000,
};

/**
 * Returns the limits for the CLI. Unlike the editor, which retries later, a command has one attempt, so it waits out
 * sign-ins and throttling.
 */
export function createCliRequestLimits(responseTimeoutMs: number = defaultLimits.responseTimeoutMs): RequestLimits {
  return {
    ...defaultLimits,
    responseTimeoutMs,
    retryBudgetMs: responseTimeoutMs,
    waitsForSignIn: true,
  };
}
