/**
 * An editor-style glob: `**` matches any folders, `*` and `?` match within a name, `{a,b}` lists alternatives. Paths use forward slashes.
 * Implemented here because `path.matchesGlob` is experimental in the oldest supported Node, and an untrusted glob compiled to a regular
 * expression could backtrack catastrophically.
 * Invariant: matching takes O(glob length × path length) time.
 */

export interface Glob {
  /** Whether a whole path matches. */
  test(path: string): boolean;
}

/** Limits for untrusted globs, far above realistic use. */
const maxLength = 1_000;
const maxAlternatives = 100;

/** Why a glob matches nothing, whatever the path; completes "`GLOB` …". */
export function checkGlob(glob: string): string | undefined {
  if (glob.length > maxLength) return `is longer than ${maxLength} characters`;
  return expandBraces(glob).length > maxAlternatives ? `has more than ${maxAlternatives} alternatives` : undefined;
}

export function parseGlob(glob: string): Glob {
  if (checkGlob(glob) !== undefined) return { test: () => false };
  const alternatives = expandBraces(glob).map((one) => one.replace(/(^|\/)\*\*$/, "$1**/*").split("/"));
  return {
    test(path) {
      const names = path.split("/");
      return alternatives.some((parts) => matches(parts, names, "**", matchesName));
    },
  };
}

/** The folder below which every match lies: the part before the first wildcard. */
export function getGlobBase(glob: string): string {
  const wild = glob.search(/[*?{]/);
  return wild < 0 ? glob : glob.slice(0, glob.lastIndexOf("/", wild) + 1);
}

function matchesName(pattern: string, name: string): boolean {
  return matches(pattern, name, "*", (wanted, character) => wanted === "?" || wanted === character);
}

/** Wildcard matching that backtracks only to the most recent star, which is sufficient. */
function matches<T>(pattern: Indexed<T>, items: Indexed<T>, star: T, isMatch: (wanted: T, item: T) => boolean): boolean {
  let [wanted, at] = [0, 0];
  let afterStar = -1;
  let retryAt = 0;
  while (at < items.length) {
    const next = pattern[wanted];
    if (next === star) {
      afterStar = ++wanted;
      retryAt = at;
    } else if (next !== undefined && isMatch(next, items[at] as T)) {
      wanted++;
      at++;
    } else if (afterStar >= 0) {
      wanted = afterStar;
      at = ++retryAt;
    } else return false;
  }
  while (pattern[wanted] === star) wanted++;
  return wanted === pattern.length;
}

interface Indexed<T> {
  readonly length: number;
  readonly [index: number]: T;
}

function expandBraces(glob: string): readonly string[] {
  return isBalanced(glob) ? expand(glob) : [glob];
}

/** Expands brace alternatives, stopping at one more than the limit. */
function expand(glob: string): readonly string[] {
  const open = glob.indexOf("{");
  if (open < 0) return [glob];
  let depth = 0;
  const cuts = [open];
  for (let at = open; ; at++) {
    if (glob[at] === "{") depth++;
    if (glob[at] === "}") depth--;
    if (depth === 0 || (depth === 1 && glob[at] === ",")) cuts.push(at);
    if (depth === 0) break;
  }
  const choices = cuts.slice(1).flatMap((cut, index) => expand(glob.slice((cuts[index] ?? 0) + 1, cut)));
  const rests = expand(glob.slice((cuts.at(-1) ?? 0) + 1));
  return choices.flatMap((choice) => rests.map((rest) => glob.slice(0, open) + choice + rest)).slice(0, maxAlternatives + 1);
}

/** Whether the braces are balanced. Unbalanced braces match literally. */
function isBalanced(glob: string): boolean {
  let depth = 0;
  for (const character of glob) {
    if (character === "{") depth++;
    if (character === "}") depth--;
    if (depth < 0) return false;
  }
  return depth === 0;
}
