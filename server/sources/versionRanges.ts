/**
 * Versions and ranges as Helm, helmfile, Flux and Argo CD read them. They use Masterminds/semver, whose syntax and rule for prereleases
 * differ from npm's, so `semver` is asked about one comparison at a time.
 */
import compare from "semver/functions/compare.js";
import satisfies from "semver/functions/satisfies.js";
import valid from "semver/functions/valid.js";

interface Comparison {
  readonly operator: string;
  /** The leading numbers, up to the first wildcard. */
  readonly numbers: readonly number[];
  /** Empty, or starting with its hyphen. */
  readonly prerelease: string;
}

const maxLength = 256;
const npmOperators: Readonly<Record<string, string>> = { "=>": ">=", "=<": "<=", "~>": "~", "": "=" };

/** Completes a version such as `v1.2` to `1.2.0`, without build metadata. Undefined if the text is not a version. */
export function normalizeVersion(text: string): string | undefined {
  const match = text.length > maxLength ? null : /^v?(\d+)(?:\.(\d+))?(?:\.(\d+))?(-[\da-zA-Z.-]+)?(?:\+[\da-zA-Z.-]+)?$/.exec(text);
  if (match === null) return undefined;
  const [, major, minor = 0, patch = 0, prerelease = ""] = match;
  return valid(`${Number(major)}.${Number(minor)}.${Number(patch)}${prerelease}`) ?? undefined;
}

/** A single version is a range too. */
export function isRange(text: string): boolean {
  return parseRange(text) !== undefined;
}

/** False if either text is not valid. */
export function isInRange(version: string, range: string): boolean {
  return listHighestInRange([version], range).length > 0;
}

/** Lists several versions where they differ only in spelling or build metadata. */
export function listHighestInRange(versions: readonly string[], range: string): readonly string[] {
  const alternatives = parseRange(range) ?? [];
  let highest: { readonly version: string; readonly spellings: string[] } | undefined;
  for (const written of versions) {
    const version = normalizeVersion(written);
    if (version === undefined) continue;
    const order = highest === undefined ? 1 : compare(version, highest.version);
    if (order === 0) highest?.spellings.push(written);
    else if (order > 0 && alternatives.some((comparisons) => meetsAll(version, comparisons))) highest = { version, spellings: [written] };
  }
  return highest?.spellings ?? [];
}

function parseRange(text: string): readonly (readonly Comparison[])[] | undefined {
  if (text.length > maxLength) return undefined;
  const alternatives = text.split("||").map((alternative) => {
    const words = alternative
      .trim()
      .split(/\s+/)
      .join(" ")
      .replace(/([=<>~^]) /g, "$1")
      .split(/ ?, ?| /);
    return words.flatMap((word, index) =>
      word === "-" && index > 0 && index < words.length - 1
        ? []
        : [parseComparison(words[index + 1] === "-" ? `>=${word}` : words[index - 1] === "-" ? `<=${word}` : word)],
    );
  });
  return alternatives.every((comparisons) => comparisons.every((one) => one !== undefined)) ? alternatives : undefined;
}

function parseComparison(word: string): Comparison | undefined {
  const match = /^(!=|[<>]=?|=[<>]?|~>?|\^|)v?((?:\d+|[xX*])(?:\.(?:\d+|[xX*])){0,2})(-[\da-zA-Z.-]+)?(?:\+[\da-zA-Z.-]+)?$/.exec(word);
  if (match === null) return undefined;
  const [, operator = "", core = "", prerelease = ""] = match;
  const parts = [...core.split(".").map(Number), Number.NaN];
  return { operator: npmOperators[operator] ?? operator, numbers: parts.slice(0, parts.findIndex(Number.isNaN)), prerelease };
}

/** One comparison with a prerelease admits the prereleases of every version, not only those of its own. */
function meetsAll(version: string, comparisons: readonly Comparison[]): boolean {
  if (version.includes("-") && comparisons.every(({ prerelease }) => prerelease === "")) return false;
  return comparisons.every((comparison) => meets(version, comparison));
}

function meets(version: string, comparison: Comparison): boolean {
  const { operator, numbers, prerelease } = comparison;
  if (operator === "!=") return !meets(version, { ...comparison, operator: "=" });
  const test = (range: string): boolean => satisfies(version, range, { includePrerelease: true });
  const lowest = `${[0, 1, 2].map((index) => numbers[index] ?? 0).join(".")}${prerelease}`;
  if (operator === ">=" || operator === "<") return test(operator + lowest);
  const range = operator + (numbers.length === 3 ? lowest : numbers.join(".") || "*");
  // npm starts a partial version at its first prerelease.
  return test(range) && (operator === "<=" || test(`>=${lowest}`));
}
