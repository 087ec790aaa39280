/**
 * File reads for callers that continue after a read fails. The result is a tagged union, so each caller must decide
 * what each kind of failure means.
 */

import { maxFileBytes } from "../../../shared/inputLimits.ts";
import { isNoFileError } from "./readErrors.ts";
import { findReadRefusal } from "./readPolicy.ts";
import { readTextFile } from "./regularFile.ts";

export type TextRead =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "absent" }
  /** The read policy keeps builds from reading the path. */
  | { readonly kind: "refused" }
  /** The file's content is unknown, because the file is too large or the disk has failed. */
  | { readonly kind: "unreadable"; readonly error: unknown };

export async function tryReadText(file: string, maxBytes: number): Promise<TextRead> {
  try {
    return { kind: "text", text: await readTextFile(file, maxBytes) };
  } catch (error) {
    return toFailedRead(error);
  }
}

/** Like `tryReadText`, if a build in `root` may read the file. */
export async function readTextWithin(
  file: string,
  root: string,
  maxBytes: number = maxFileBytes.supportingFile,
): Promise<TextRead> {
  try {
    if ((await findReadRefusal(file, { root })) !== undefined) return { kind: "refused" };
  } catch (error) {
    return toFailedRead(error);
  }
  return tryReadText(file, maxBytes);
}

/** Returns one side's text for a comparison: empty if the file is absent there, and undefined if it was not read. */
export function toComparableText(read: TextRead): string | undefined {
  if (read.kind === "absent") return "";
  return read.kind === "text" ? read.text : undefined;
}

function toFailedRead(error: unknown): TextRead {
  return isNoFileError(error) ? { kind: "absent" } : { kind: "unreadable", error };
}
