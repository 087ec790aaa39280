/**
 * An editor-style glob: `**` matches any folders, `*` and `?` match within a name, `{a,b}` lists alternatives. Paths
 * use forward slashes. Implemented here because `path.matchesGlob` is experimental in the oldest supported Node, and an
 * untrusted glob compiled to a regular expression could backtrack catastrophically.
 * Invariant: matching takes O(glob length × path length) time.
 */

export interface Glob {
  /** Whether a whole path matches. */
  test(path: string): boolean;
}

/** Limits for untrusted globs, far above realistic use. */
const maxGlobLength = 1_000;
const maxBraceAlternatives = 100;

/**
 * Returns the reason if a glob exceeds the limits and so matches nothing. The reason is phrased to follow the glob in a
 * message.
 */
export function findGlobLimitError(glob: string): string | undefined {
  if (glob.length > maxGlobLength) return `is longer than ${maxGlobLength} characters`;
  return expandBraces(glob).length > maxBraceAlternatives
    ? `has more than ${maxBraceAlternatives} alternatives`
    : undefined;
}

export function parseGlob(glob: string): Glob {
  if (findGlobLimitError(glob) !== undefined) return { test: () => false };
  const alternatives = expandBraces(glob).map((alternative) => alternative.replace(/(^|\/)\*\*$/, "$1**/*").split("/"));
  const literalEndings = alternatives.map((globSegments) => globSegments.at(-1)?.split(/[*?]/).at(-1) ?? "");
  const plainPrefixes = alternatives.map(findPlainSearchPrefix);
  return {
    test: (path) =>
      alternatives.some((globSegments, index) => {
        // Check the literal ending first: a search tests every file of a repository, and most paths fail on their last
        // characters.
        if (!path.endsWith(literalEndings[index] ?? "")) return false;
        const prefix = plainPrefixes[index];
        return prefix === undefined
          ? matchesWildcards(globSegments, path.split("/"), "**", matchesPathSegment)
          : path.startsWith(prefix);
      }),
  };
}

/**
 * Returns the fixed folder, with its trailing slash, of a glob that only searches that folder recursively for a file
 * name suffix such as `.yaml`. Returns undefined for any other glob.
 */
function findPlainSearchPrefix(globSegments: readonly string[]): string | undefined {
  const folders = globSegments.slice(0, -2);
  const [stars, name = ""] = globSegments.slice(-2);
  const isPlain = stars === "**" && /^\*[^*?]*$/.test(name) && !folders.some((folder) => /[*?]/.test(folder));
  return isPlain ? folders.map((folder) => `${folder}/`).join("") : undefined;
}

/** The folder below which every match lies: the part before the first wildcard. */
export function getGlobBaseFolder(glob: string): string {
  const firstWildcardIndex = glob.search(/[*?{]/);
  return firstWildcardIndex < 0 ? glob : glob.slice(0, glob.lastIndexOf("/", firstWildcardIndex) + 1);
}

function matchesPathSegment(pattern: string, name: string): boolean {
  return (
    pattern === name ||
    matchesWildcards(pattern, name, "*", (patternChar, character) => patternChar === "?" || patternChar === character)
  );
}

/** Wildcard matching that backtracks only to the most recent star, which is sufficient. */
function matchesWildcards<T>(
  pattern: ArrayLike<T>,
  items: ArrayLike<T>,
  star: T,
  isMatch: (patternItem: T, item: T) => boolean,
): boolean {
  let patternIndex = 0;
  let itemIndex = 0;
  let patternIndexAfterStar = -1;
  let retryItemIndex = 0;
  while (itemIndex < items.length) {
    const nextPatternItem = pattern[patternIndex];
    if (nextPatternItem === star) {
      patternIndexAfterStar = ++patternIndex;
      retryItemIndex = itemIndex;
    } else if (nextPatternItem !== undefined && isMatch(nextPatternItem, items[itemIndex] as T)) {
      patternIndex++;
      itemIndex++;
    } else if (patternIndexAfterStar >= 0) {
      patternIndex = patternIndexAfterStar;
      itemIndex = ++retryItemIndex;
    } else return false;
  }
  while (pattern[patternIndex] === star) patternIndex++;
  return patternIndex === pattern.length;
}

function expandBraces(glob: string): readonly string[] {
  return hasBalancedBraces(glob) ? expandBalancedBraces(glob) : [glob];
}

/** Expands brace alternatives, stopping at one more than the limit. */
function expandBalancedBraces(glob: string): readonly string[] {
  const openBraceIndex = glob.indexOf("{");
  if (openBraceIndex < 0) return [glob];
  let depth = 0;
  const delimiterIndexes = [openBraceIndex];
  for (let offset = openBraceIndex; ; offset++) {
    if (glob[offset] === "{") depth++;
    if (glob[offset] === "}") depth--;
    if (depth === 0 || (depth === 1 && glob[offset] === ",")) delimiterIndexes.push(offset);
    if (depth === 0) break;
  }
  const choices = delimiterIndexes
    .slice(1)
    .flatMap((delimiterIndex, index) =>
      expandBalancedBraces(glob.slice((delimiterIndexes[index] ?? 0) + 1, delimiterIndex)),
    );
  const suffixes = expandBalancedBraces(glob.slice((delimiterIndexes.at(-1) ?? 0) + 1));
  return choices
    .flatMap((choice) => suffixes.map((suffix) => glob.slice(0, openBraceIndex) + choice + suffix))
    .slice(0, maxBraceAlternatives + 1);
}

/** Whether the braces are balanced. Unbalanced braces match literally. */
function hasBalancedBraces(glob: string): boolean {
  let depth = 0;
  for (const character of glob) {
    if (character === "{") depth++;
    if (character === "}") depth--;
    if (depth < 0) return false;
  }
  return depth === 0;
}
