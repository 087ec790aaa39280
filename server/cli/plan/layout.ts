/** Fits the lines of a plan to a terminal: its width, its colours and its character set. */

import type { CheckOptions } from "../flags/arguments.ts";
import type { CliEnvironment } from "../model.ts";
import { sanitizeLine, shouldUseColor } from "../terminal/printable.ts";
import { type Style, styleText } from "../terminal/styles.ts";
import { wrapAfter } from "../terminal/wrap.ts";

export interface Layout {
  readonly useColor: boolean;
  /** Undefined if no line is wrapped. */
  readonly columns?: number | undefined;
  readonly isAscii?: boolean | undefined;
  readonly isVerbose?: boolean | undefined;
}

export function chooseLayout(options: Pick<CheckOptions, "color" | "isVerbose">, environment: CliEnvironment): Layout {
  return {
    useColor: shouldUseColor(options, environment),
    columns: environment.columns,
    isAscii: lacksUnicode(environment.variables),
    isVerbose: options.isVerbose,
  };
}

/** A container often sets no locale although its terminal has Unicode, so only a locale that is set counts. */
function lacksUnicode({
  LC_ALL,
  LC_CTYPE,
  LANG,
  TERM,
  OS,
  WT_SESSION,
  TERM_PROGRAM,
}: CliEnvironment["variables"]): boolean {
  const locale = LC_ALL || LC_CTYPE || LANG;
  if (TERM === "linux" || TERM === "dumb") return true;
  return locale ? !/utf-?8/i.test(locale) : OS === "Windows_NT" && !WT_SESSION && !TERM_PROGRAM;
}

const asciiByGlyph: Readonly<Record<string, string>> = {
  "→": "->",
  "✗": "x",
  "±": "*",
  "·": "|",
  "…": "...",
  "❯": ">",
  "\ufffd": "?",
};

/** Replaces our own signs where the terminal cannot show them. */
export function toCharacterSet(text: string, { isAscii }: Layout): string {
  return isAscii ? text.replace(/[^ -~]/g, (glyph) => asciiByGlyph[glyph] ?? glyph) : text;
}

export function toPrintable(text: string, layout: Layout): string {
  return toCharacterSet(sanitizeLine(text), layout);
}

export function paint(style: Style | undefined, text: string, { useColor }: Layout): string {
  return useColor && style !== undefined && text !== "" ? styleText(style, text) : text;
}

export const stylesBySign: Readonly<Record<string, Style>> = {
  "✗": "red",
  "!": "yellow",
  "?": "yellow",
  "±": "red",
  "-": "red",
  "+": "green",
  "=": "dim",
};

/** Wraps a text after its lead, such as a sign or an indentation. */
export function formatProse(
  lead: string,
  text: string,
  layout: Layout,
  style: Style | undefined = stylesBySign[lead.trim()],
): readonly string[] {
  const lines = wrapAfter(toPrintable(lead, layout), toPrintable(text, layout), layout.columns);
  // A break may have moved `::` to the start of a line, where a CI runner reads it as a command.
  return lines.map((line) => paint(style, sanitizeLine(line), layout));
}
