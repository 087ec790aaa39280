/**
 * Parses and matches versions and ranges as Helm, helmfile, Flux and Argo CD do. They use Masterminds/semver, whose
 * syntax and prerelease rule differ from npm's, so npm's `semver` only evaluates one constraint at a time.
 */

import compare from "semver/functions/compare.js";
import satisfies from "semver/functions/satisfies.js";
import valid from "semver/functions/valid.js";
import { groupBy } from "../../../shared/util/collections.ts";

interface VersionConstraint {
  readonly operator: string;
  /** The major, minor and patch numbers, up to the first wildcard. */
  readonly numbers: readonly number[];
  /** The prerelease suffix including its hyphen, such as `-rc.1`, or empty. */
  readonly prerelease: string;
}

const maxVersionTextLength = 256;
const npmOperatorsByAlias: Readonly<Record<string, string>> = { "=>": ">=", "=<": "<=", "~>": "~", "": "=" };

/** Completes a version such as `v1.2` to `1.2.0`, without build metadata. Undefined if the text is not a version. */
export function normalizeVersion(text: string): string | undefined {
  const match =
    text.length > maxVersionTextLength
      ? null
      : /^v?(\d+)(?:\.(\d+))?(?:\.(\d+))?(-[\da-zA-Z.-]+)?(?:\+[\da-zA-Z.-]+)?$/.exec(text);
  if (match === null) return undefined;
  const [, major, minor = 0, patch = 0, prerelease = ""] = match;
  return valid(`${Number(major)}.${Number(minor)}.${Number(patch)}${prerelease}`) ?? undefined;
}

/** Whether the text is a valid version range. A single version counts as a range. */
export function isVersionRange(text: string): boolean {
  return parseVersionRange(text) !== undefined;
}

/** Whether the version is in the range. False if either is invalid. */
export function isVersionInRange(version: string, range: string): boolean {
  return listHighestVersionsInRange([version], range).length > 0;
}

/** Returns the highest version in the range. Returns several if they differ only in spelling or build metadata. */
export function listHighestVersionsInRange(versions: readonly string[], range: string): readonly string[] {
  const alternatives = parseVersionRange(range) ?? [];
  const spellingsByVersion = groupBy(versions, normalizeVersion);
  const highestFirst = [...spellingsByVersion.keys()]
    .filter((version) => version !== undefined)
    .sort((a, b) => compare(b, a));
  const match = highestFirst.find((version) =>
    alternatives.some((constraints) => satisfiesAllConstraints(version, constraints)),
  );
  return match === undefined ? [] : (spellingsByVersion.get(match) ?? []);
}

function parseVersionRange(text: string): readonly (readonly VersionConstraint[])[] | undefined {
  if (text.length > maxVersionTextLength) return undefined;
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
        : [parseConstraint(words[index + 1] === "-" ? `>=${word}` : words[index - 1] === "-" ? `<=${word}` : word)],
    );
  });
  return alternatives.every((comparisons) => comparisons.every((constraint) => constraint !== undefined))
    ? alternatives
    : undefined;
}

function parseConstraint(word: string): VersionConstraint | undefined {
  const match =
    /^(!=|[<>]=?|=[<>]?|~>?|\^|)v?((?:\d+|[xX*])(?:\.(?:\d+|[xX*])){0,2})(-[\da-zA-Z.-]+)?(?:\+[\da-zA-Z.-]+)?$/.exec(
      word,
    );
  if (match === null) return undefined;
  const [, operator = "", versionCore = "", prerelease = ""] = match;
  const versionNumbers = [...versionCore.split(".").map(Number), Number.NaN];
  return {
    operator: npmOperatorsByAlias[operator] ?? operator,
    numbers: versionNumbers.slice(0, versionNumbers.findIndex(Number.isNaN)),
    prerelease,
  };
}

/**
 * Whether a version meets all constraints. If any constraint has a prerelease, prereleases of every version are
 * eligible, not only those of that constraint's version.
 */
function satisfiesAllConstraints(version: string, constraints: readonly VersionConstraint[]): boolean {
  if (version.includes("-") && constraints.every(({ prerelease }) => prerelease === "")) return false;
  return constraints.every((constraint) => satisfiesConstraint(version, constraint));
}

function satisfiesConstraint(version: string, constraint: VersionConstraint): boolean {
  const { operator, numbers, prerelease } = constraint;
  if (operator === "!=") return !satisfiesConstraint(version, { ...constraint, operator: "=" });
  const satisfiesNpmRange = (range: string): boolean => satisfies(version, range, { includePrerelease: true });
  const lowerBound = `${[0, 1, 2].map((index) => numbers[index] ?? 0).join(".")}${prerelease}`;
  if (operator === ">=" || operator === "<") return satisfiesNpmRange(operator + lowerBound);
  const range = operator + (numbers.length === 3 ? lowerBound : numbers.join(".") || "*");
  // npm lets a partial version such as `1.2` match the prereleases of 1.2.0, so check the lower bound separately.
  return satisfiesNpmRange(range) && (operator === "<=" || satisfiesNpmRange(`>=${lowerBound}`));
}
