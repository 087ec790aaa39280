/** Messages for the commands that need no manifest: Explain Apply Error, and Open Live Object by name. */
import type { LiveObjectResponse, RequestType } from "../messages.ts";
import type { FileLocation } from "./preview.ts";

/**
 * Asks the server to explain the text of an apply error. `uris`: the files in which to look for the manifest lines that
 * caused it.
 */
export const explainErrorRequest: RequestType<
  { readonly text: string; readonly uris: readonly string[] },
  { readonly errors: readonly ExplainedError[] } | { readonly problem: string }
> = "fieldOwnership/explainError";

export interface ExplainedError {
  readonly summary: string;
  readonly advice: string;
  readonly path?: string;
  readonly manager?: string;
  /** The summary without its subject: "is immutable". */
  readonly predicate: string;
  readonly sources: readonly ApplyErrorSourceLocation[];
}

export interface ApplyErrorSourceLocation extends FileLocation {
  readonly object: string;
  /** False if the error text names no object, and this object matches only because it has the field in question. */
  readonly isCertain: boolean;
}

/**
 * Reads a live object by type and name. Afterwards `uri` identifies it in other requests, as a manifest's URI would.
 */
export const liveObjectByNameRequest: RequestType<LiveObjectByNameParams, LiveObjectResponse> =
  "fieldOwnership/namedObject";

export interface LiveObjectByNameParams {
  readonly uri: string;
  /** The resource type as kubectl takes it: "deploy", "widgets.example.org". */
  readonly type: string;
  readonly name: string;
  readonly namespace: string | undefined;
}
