/** How the titles of fixes name fields and values: a menu shows about 60 characters, and the squiggle stands on the field anyway. */

import type { FieldPath } from "../../shared/fieldpath/pathElement.ts";
import type { Value } from "../../shared/fieldpath/value.ts";
import { shortenPair } from "../../shared/ownership/differingText.ts";
import { shortPath, shortValue } from "../../shared/ownership/words.ts";

export const maxTitle = 60;

/**
 * A title with as much of the field's name as there is room for, from its end: "livenessProbe.initialDelaySeconds". `remarks` follow in brackets
 * behind a whole name, the first ones only where there is room for all.
 */
export function withField(path: FieldPath, title: (name: string) => string, remarks: readonly string[] = []): string {
  const whole = title(nameOf(path));
  const remarked = remarks.map((_, from) => `${whole} (${remarks.slice(from).join("; ")})`).find(({ length }) => length <= maxTitle);
  if (remarked !== undefined) return remarked;
  const room = maxTitle - title("").length;
  const names = path.flatMap((step, from) => (from === 0 || step.kind === "field" ? [nameOf(path.slice(from))] : []));
  return title(names.find((name) => name.length <= room) ?? cut(nameOf(path.slice(-1)), room));
}

/** An item alone is called by its key: `LOG_LEVEL`, not `[LOG_LEVEL]`. */
function nameOf(path: FieldPath): string {
  return shortPath(path).replace(/^\[(.*?)\]/, "$1");
}

/** A title with as much of the text as there is room for, from its start. */
export function withText(text: string, title: (text: string) => string): string {
  return title(cut(text, maxTitle - title("").length));
}

/** A title with a value in it; of a long text the part in which it differs from the other value: "…:1.5.0". */
export function withValue(value: Value, other: Value | undefined, title: (value: string) => string): string {
  const room = maxTitle - title("").length;
  // Two characters are for the quotes or ellipses.
  return title(cut(other === undefined ? shortValue(value, room) : shortenPair(value, other, room - 2)[0], room));
}

function cut(text: string, room: number): string {
  return text.length <= room ? text : `${text.slice(0, room - 1)}…`;
}
