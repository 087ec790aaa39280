/** Messages for the commands that need no manifest: Explain Apply Error, and Open Live Object by name. */
import type { LiveObjectAnswer } from "../messages.ts";
import type { FileLocation } from "./preview.ts";
import type { RequestType } from "./request.ts";

/** `uris`: the files in which to look for the source lines. */
export const explainErrorRequest: RequestType<
  { readonly text: string; readonly uris: readonly string[] },
  { readonly errors: readonly ExplainedError[] } | { readonly problem: string }
> = { method: "fieldOwnership/explainError" };

export interface ExplainedError {
  readonly summary: string;
  readonly advice: string;
  readonly path?: string;
  readonly manager?: string;
  readonly sources: readonly ErrorSource[];
}

export interface ErrorSource extends FileLocation {
  readonly object: string;
  /** False if the object merely has the field. */
  readonly isCertain: boolean;
}

/** Afterwards `uri` stands for the object in other requests, as a manifest's URI would. */
export const namedObjectRequest: RequestType<NamedObjectParams, LiveObjectAnswer> = { method: "fieldOwnership/namedObject" };

export interface NamedObjectParams {
  readonly uri: string;
  /** As kubectl takes it: "deploy", "widgets.example.org". */
  readonly type: string;
  readonly name: string;
  readonly namespace: string | undefined;
}
