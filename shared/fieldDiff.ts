/**
 * A contested field as lines marked theirs and mine. The terminal, the hover, the live value at the end of a line and
 * the review all show these. `ownership/wording/buildFieldDiff.ts` makes them.
 *
 * Invariant: every text is one line, without control characters or Secret values. It is not escaped for any markup.
 */

import type { Intent } from "./intents.ts";

export interface FieldDiff {
  /** Their lines come first. */
  readonly lines: readonly DiffLine[];
  /** How many further lines differ. */
  readonly omittedCount: number;
}

export interface DiffLine {
  readonly side: "theirs" | "mine";
  /** `added`: only this side has the text. `removed`: this side deleted it. `changed`: this side's version of it. */
  readonly change: "added" | "removed" | "changed";
  /** The place within the field, such as `requests.memory`. Undefined for the field itself. */
  readonly label?: string | undefined;
  readonly text: string;
  /** For a list item or map that is too long for one line: the same value in YAML's block style. */
  readonly blockLines?: readonly string[] | undefined;
  /** The part of `text` that differs from the other side's version. */
  readonly highlight?: { readonly start: number; readonly end: number } | undefined;
  /** The short name of an added or removed list item, such as `/webhooks`. */
  readonly itemName?: string | undefined;
  /** The choices that discard this line. */
  readonly lostBy: readonly Intent[];
  /** The index of the line's hunk among those that the diff was built from. */
  readonly hunkIndex: number;
  /** Within a text of several lines: the line of the file's text that this one belongs to, counted from 1. */
  readonly textLine?: number | undefined;
}

/** A removal has a word, since a dash would read as an item of a YAML list. */
const signsByChange: Readonly<Record<DiffLine["change"], string>> = { added: "+ ", removed: "removed ", changed: "" };

/** What stands before a line's text, such as "+ " or "requests.memory: ". */
export function formatDiffLinePrefix({ change, label }: DiffLine): string {
  return `${signsByChange[change]}${label === undefined ? "" : `${label}: `}`;
}

/** A line without its side, such as "requests.memory: 1Gi". */
export function formatDiffLine(line: DiffLine): string {
  return formatDiffLinePrefix(line) + line.text;
}
