/**
 * Splits env files and a chart's helper files into named entries, so that a diff can name what changed without showing
 * it.
 */

export const envNamePattern: RegExp = /\.env$|^\.env\.[\w-]+$/;
/** The key for the lines that have no name, or none that is safe to show. */
const otherLinesKey = "(other lines)";
/** A line of base64 or base32 also ends in "=", so a name needs a value. */
const variablePattern = /^(?:export )?([A-Za-z_][\w.-]{0,100}) ?=(?!=|$)/;
const definitionPattern = /\{\{-?\s{0,20}define\s{1,20}"([\w./-]{1,100})"/;

/** Reads the variables of an env file. SOPS's metadata changes with every value, and is left out. */
export function readVariables(text: string): ReadonlyMap<string, string> {
  const entries = new Map<string, string>();
  /** The variable whose quoted value goes on in the next line. */
  let unclosed: { readonly name: string; readonly quote: string } | undefined;
  for (const line of text.split("\n").map((rawLine) => rawLine.trim())) {
    if (unclosed !== undefined) {
      append(entries, unclosed.name, line);
      if (line.endsWith(unclosed.quote) && !line.endsWith(`\\${unclosed.quote}`)) unclosed = undefined;
    } else if (line !== "" && !line.startsWith("#") && !line.startsWith("sops_")) {
      const [assignment = "", name = otherLinesKey] = variablePattern.exec(line) ?? [];
      const value = line.slice(assignment.length).trimStart();
      append(entries, name, value);
      const quote = /^["'`]/.exec(value)?.[0];
      if (quote !== undefined && !value.slice(1).replaceAll(`\\${quote}`, "").includes(quote))
        unclosed = { name, quote };
    }
  }
  return entries;
}

/** Reads the named templates of a helper file, each with the text up to the next. */
export function readDefinitions(text: string): ReadonlyMap<string, string> {
  const entries = new Map<string, string>();
  const [start = "", ...namesAndBodies] = text.split(definitionPattern);
  if (start.trim() !== "") append(entries, otherLinesKey, start);
  for (let index = 0; index < namesAndBodies.length; index += 2)
    append(entries, `define "${namesAndBodies[index]}"`, namesAndBodies[index + 1]?.trim() ?? "");
  return entries;
}

function append(entries: Map<string, string>, name: string, text: string): void {
  entries.set(name, `${entries.get(name) ?? ""}${text}\n`);
}
