/** Translates the glob syntaxes of Flux and Argo CD to our own glob matcher, which runs in bounded time. */
import { findGlobLimitError, type Glob, parseGlob } from "../../../shared/manifest/glob.ts";
import { matchesGoRegexp } from "../../../shared/schema/pattern.ts";

/**
 * Parses a glob with character classes in which `*` does not match slashes. Undefined if it uses unsupported syntax.
 */
export function parsePathGlob(pattern: string): Glob | undefined {
  if (findGlobLimitError(pattern) !== undefined) return undefined;
  const expandedPattern = pattern.replace(
    /\[([\w.-]+)\]/g,
    (_, classMembers: string) => `{${[...classMembers.replace(/(.)-(.)/g, expandCharacterRange)].join(",")}}`,
  );
  return /[[\\]/.test(expandedPattern) || findGlobLimitError(expandedPattern) !== undefined
    ? undefined
    : parseGlob(expandedPattern);
}

/** Like `parsePathGlob`, but `*` also matches slashes. */
export function parseSlashMatchingGlob(pattern: string): Glob | undefined {
  const glob = parsePathGlob(pattern.replaceAll("/", "\0"));
  return glob && { test: (name) => glob.test(name.replaceAll("/", "\0")) };
}

/**
 * Matches a glob of an AppProject, an ignore rule or a resource filter. One that is malformed matches nothing, as in
 * Argo CD. Undefined if it is too large. Counterpart in Go: gobwas/glob, in which a class is one range or a list.
 */
export function matchesArgoGlob(glob: string, text: string, stopsAtSlashes = false): boolean | undefined {
  if (!/[*?[{\\]/.test(glob)) return glob === text;
  if (findGlobLimitError(glob) !== undefined) return undefined;
  const escapeText = (literal: string): string => literal.replace(/[!-/:-@[-^`{-~]/g, "\\$&");
  const anyCharacter = stopsAtSlashes ? "[^/]" : ".";
  let pattern = "";
  let depth = 0;
  for (const [token, negation, members] of glob.matchAll(/\[(!?)([^\]]{1,200})\]|\*\*|\\?./g)) {
    const isRange = members?.[1] === "-";
    if (token === "[" || (isRange && (members.length !== 3 || members.charAt(0) > members.charAt(2)))) return false;
    if (members !== undefined)
      pattern += `[${negation ? "^" : ""}${(isRange ? members.split("-") : [members]).map(escapeText).join("-")}]`;
    else if (token === "**") pattern += ".*";
    else if (token === "*" || token === "?") pattern += token === "*" ? `${anyCharacter}*` : anyCharacter;
    else if (token === "{") {
      pattern += "(";
      depth++;
    } else if (token === "}" && depth > 0) {
      pattern += ")";
      depth--;
    } else pattern += token === "," && depth > 0 ? "|" : escapeText(token.slice(-1));
  }
  return matchesGoRegexp(`^${pattern}${")".repeat(depth)}$`, text);
}

function expandCharacterRange(_: string, firstCharacter: string, lastCharacter: string): string {
  const firstCharCode = firstCharacter.charCodeAt(0);
  return Array.from({ length: lastCharacter.charCodeAt(0) - firstCharCode + 1 }, (_, index) =>
    String.fromCharCode(firstCharCode + index),
  ).join("");
}
