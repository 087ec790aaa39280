/** What the files of this room share: requests to an API server, what comes of them, and what they may cost. */
import type { Value } from "../../shared/fieldpath/value.ts";

/** What is asked. */
export interface ApiRequest {
  /** GET unless said. PATCH only with `dryRun=All`, POST only a SelfSubjectAccessReview: anything else throws. */
  readonly method?: "GET" | "PATCH" | "POST";
  /** With its query, from the root of the API. */
  readonly path: string;
  readonly body?: string;
  readonly contentType?: string;
  /** JSON unless said. */
  readonly accept?: string;
  /** One object is never as large as a list of them. */
  readonly answers?: "object";
}

/** An answer, or the state that stands for none. */
export type ApiAnswer =
  | { readonly state: "ok"; readonly body: Value }
  /** `name`: the object that the server says is missing; undefined where it does not know the path at all. */
  | { readonly state: "notFound"; readonly name: string | undefined; readonly message: string }
  | Failed;

/** Whatever stands for no answer. */
export type NotOk = Exclude<ApiAnswer, { readonly state: "ok" }>;

export interface Failed {
  readonly state: "denied" | "signedOut" | "unreachable" | "slow";
  readonly message: string;
  /** HTTP status; absent where there was no answer. */
  readonly status?: number;
  /** The Status object that the server sent. */
  readonly body?: Value;
  /** Asking again earlier is answered without a request. */
  readonly retryAfterMs?: number;
}

/** Who asked does not wait any more. */
export const notWaitedFor: Failed = { state: "unreachable", message: "No longer asked for" };

/** A problem is a sentence, or the rest of one, that the user reads. */
export type OrProblem<T> = { readonly value: T } | { readonly problem: string };

/** What a request may cost. */
export interface Limits {
  /** How long a response may take, retries included. */
  readonly answerMs: number;
  /** How long a request waits for the exec plugin. Defaults to `answerMs`; the plugin keeps running for later requests. */
  readonly signInMs?: number;
  /** How long a request may wait in total for `Retry-After`. */
  readonly retryMs: number;
  /** How long a stream may say nothing: the server sends a bookmark about every minute. */
  readonly silentMs: number;
  /** An answer about one object, or one event of a watch. Objects are at most 3 MB, the largest definitions have 50,000 values. */
  readonly object: Size;
  /** Any other answer: the largest OpenAPI documents and pages of lists are some MB. */
  readonly body: Size;
  /** The first rest after a failure to reach the server, and the longest. */
  readonly restMs: number;
  readonly maxRestMs: number;
  /** How long an exec plugin may run, and the first and the longest rest after it failed. */
  readonly pluginMs: number;
  readonly pluginRestMs: number;
  readonly maxPluginRestMs: number;
}

/** What is read of a text. */
export interface Size {
  readonly bytes: number;
  /** Small texts can hold many, which take a hundred times the memory. */
  readonly values: number;
}

export const defaultLimits: Limits = {
  answerMs: 30_000,
  retryMs: 3_000,
  silentMs: 150_000,
  object: { bytes: 8 * 1024 * 1024, values: 150_000 },
  body: { bytes: 32 * 1024 * 1024, values: 1_000_000 },
  restMs: 1_000,
  maxRestMs: 60_000,
  pluginMs: 120_000,
  pluginRestMs: 5_000,
  maxPluginRestMs: 300_000,
};

/** The editor shows a delay and retries later. A command has only one attempt, so it waits for sign-ins and throttling. */
export function createBatchLimits(answerMs: number = defaultLimits.answerMs): Limits {
  return { ...defaultLimits, answerMs, retryMs: answerMs, signInMs: 2 * defaultLimits.pluginMs };
}
