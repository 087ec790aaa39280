import stringWidth from "fast-string-width";
import { replaceUnsafeCharacters } from "../../../shared/util/text.ts";
import { escapeInvisibleCharacters } from "../../checks/printers/public.ts";
import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";

/**
 * Sanitizes untrusted text for one line of terminal output. Also defuses `##[` anywhere and a leading `::`, which CI
 * runners interpret as commands.
 */
export function sanitizeLine(text: string): string {
  return replaceUnsafeCharacters(text.replaceAll("\t", "  "))
    .replaceAll("##[", "#\ufffd[")
    .replace(/^(\s*):(?=:[a-z])/i, "$1\ufffd");
}

/**
 * Prints one sanitized line. All stderr messages go through here, since file names and flags may contain control
 * characters.
 */
export function printLine(print: (text: string) => void, text: string): void {
  print(`${sanitizeLine(text)}\n`);
}

/** Serializes JSON with terminal control characters escaped. */
export function printSafeJson(value: unknown): string {
  return escapeInvisibleCharacters(JSON.stringify(value, null, 2));
}

/** How many columns of a terminal a printable text takes. */
export function countColumns(text: string): number {
  return stringWidth(text);
}

export function shouldUseColor(
  { color }: Pick<CheckOptions, "color">,
  { isStdoutTerminal, variables }: CliEnvironment,
): boolean {
  if (color !== "auto") return color === "always";
  return isStdoutTerminal && !variables.NO_COLOR && variables.TERM !== "dumb";
}
