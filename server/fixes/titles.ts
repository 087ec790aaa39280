/** Shortens field names and values for fix titles. A menu shows about 60 characters, and the diagnostic already marks the field. */

import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import { shortenPair } from "../../shared/ownership/differingText.ts";
import { shortenPath, shortenValue } from "../../shared/ownership/words.ts";

export const maxTitle = 60;

/**
 * Builds a title with the longest suffix of the field name that fits: "livenessProbe.initialDelaySeconds". `remarks` follow a complete name
 * in parentheses; the first ones are included only if all fit.
 */
export function fitFieldIntoTitle(path: FieldPath, title: (name: string) => string, remarks: readonly string[] = []): string {
  const fullTitle = title(formatFieldName(path));
  const withRemarks = remarks.map((_, from) => `${fullTitle} (${remarks.slice(from).join("; ")})`).find(({ length }) => length <= maxTitle);
  if (withRemarks !== undefined) return withRemarks;
  const available = maxTitle - title("").length;
  const names = path.flatMap((step, from) => (from === 0 || step.kind === "field" ? [formatFieldName(path.slice(from))] : []));
  return title(names.find((name) => name.length <= available) ?? truncate(formatFieldName(path.slice(-1)), available));
}

/** A list item is named by its bare key: `LOG_LEVEL`, not `[LOG_LEVEL]`. */
function formatFieldName(path: FieldPath): string {
  return shortenPath(path).replace(/^\[(.*?)\]/, "$1");
}

/** Builds a title with the longest prefix of the text that fits. */
export function fitTextIntoTitle(text: string, title: (text: string) => string): string {
  return title(truncate(text, maxTitle - title("").length));
}

/** Builds a title with a value. A long string is cut to the part that differs from the other value: "…:1.5.0". */
export function fitValueIntoTitle(value: Value, other: Value | undefined, title: (value: string) => string): string {
  const available = maxTitle - title("").length;
  // Two characters are for the quotes or ellipses.
  return title(truncate(other === undefined ? shortenValue(value, available) : shortenPair(value, other, available - 2)[0], available));
}

function truncate(text: string, available: number): string {
  return text.length <= available ? text : `${text.slice(0, available - 1)}…`;
}
