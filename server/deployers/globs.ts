/** Translates the glob syntaxes of Flux and Argo CD to our own glob matcher, which runs in bounded time. */
import { findGlobLimitError, type Glob, parseGlob } from "../../shared/manifest/glob.ts";

/** Parses a glob with character classes in which `*` does not match slashes. Undefined if it uses unsupported syntax. */
export function parsePathGlob(pattern: string): Glob | undefined {
  if (findGlobLimitError(pattern) !== undefined) return undefined;
  const expandedPattern = pattern.replace(
    /\[([\w.-]+)\]/g,
    (_, classMembers: string) => `{${[...classMembers.replace(/(.)-(.)/g, expandCharacterRange)].join(",")}}`,
  );
  return /[[\\]/.test(expandedPattern) || findGlobLimitError(expandedPattern) !== undefined ? undefined : parseGlob(expandedPattern);
}

/** Like `parsePathGlob`, but `*` also matches slashes. */
export function parseSlashMatchingGlob(pattern: string): Glob | undefined {
  const glob = parsePathGlob(pattern.replaceAll("/", "\0"));
  return glob && { test: (name) => glob.test(name.replaceAll("/", "\0")) };
}

function expandCharacterRange(_: string, firstCharacter: string, lastCharacter: string): string {
  const firstCharCode = firstCharacter.charCodeAt(0);
  return Array.from({ length: lastCharacter.charCodeAt(0) - firstCharCode + 1 }, (_, index) =>
    String.fromCharCode(firstCharCode + index),
  ).join("");
}
