/** A field's hunks as JSON. Invariant: a Secret's value is replaced by its length. */

import { lastAppliedPath } from "../../../shared/apply/lastApplied.ts";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { equalPaths } from "../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../shared/fieldpath/printPath.ts";
import type { Value } from "../../../shared/fieldpath/value.ts";
import type { Hunk } from "../../../shared/hunks/hunks.ts";
import { replaceMaskedSecretValues } from "../../../shared/masking/tokens.ts";

export interface JsonHunk extends Pick<Hunk, "kind" | "changedBy"> {
  readonly path: string;
  readonly mine?: unknown;
  readonly theirs?: unknown;
  readonly line?: { readonly mine: number; readonly theirs: number };
}

/** The hunk's path must start at the object. */
export function toJsonHunk({ kind, path, changedBy, file, live, line }: Hunk): JsonHunk {
  // The last-applied annotation is a whole manifest, and an order's values would repeat the whole list.
  const showsValues = kind !== "order" && !equalPaths(path, lastAppliedPath);
  const toJson = (value: Value | undefined): unknown =>
    value === undefined || !showsValues ? undefined : JSON.parse(printJson(replaceMaskedSecretValues(value)));
  return {
    kind,
    path: printPath(path),
    changedBy,
    mine: toJson(file),
    theirs: toJson(live),
    ...(line && { line: { mine: line.file, theirs: line.live } }),
  };
}
