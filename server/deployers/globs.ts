/** The glob dialects of deployers, on top of our matcher, whose time is bounded. */
import { checkGlob, type Glob, parseGlob } from "../../shared/manifest/glob.ts";

/** A glob in which `*` stays within one name, with character classes. Undefined where it uses syntax that is not supported. */
export function parsePathGlob(pattern: string): Glob | undefined {
  if (checkGlob(pattern) !== undefined) return undefined;
  const expanded = pattern.replace(
    /\[([\w.-]+)\]/g,
    (_, members: string) => `{${[...members.replace(/(.)-(.)/g, expandRange)].join(",")}}`,
  );
  return /[[\\]/.test(expanded) || checkGlob(expanded) !== undefined ? undefined : parseGlob(expanded);
}

/** Like `parsePathGlob`, but `*` also matches slashes. */
export function parseFlatGlob(pattern: string): Glob | undefined {
  const glob = parsePathGlob(pattern.replaceAll("/", "\0"));
  return glob && { test: (name) => glob.test(name.replaceAll("/", "\0")) };
}

function expandRange(_: string, first: string, last: string): string {
  const start = first.charCodeAt(0);
  return Array.from({ length: last.charCodeAt(0) - start + 1 }, (_, index) => String.fromCharCode(start + index)).join("");
}
