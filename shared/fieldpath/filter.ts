/**
 * Filters a field set by path patterns.
 * Invariant: a field is kept if it matches a pattern, or is a descendant or ancestor of a match. At each step, wildcard
 * patterns take precedence over exact ones.
 * Counterpart in Go: fieldpath `IncludeMatcher`, `Set.FilterIncludeMatches`.
 */
import { comparePathElements, type PathElement } from "./pathElement.ts";
import type { FieldSet } from "./set.ts";
import { FieldSetBuilder } from "./setBuilder.ts";

/** A field path from the root of the object, in which `*` matches any one path element. */
export type FieldPathPattern = readonly (PathElement | "*")[];

/** Keeps the fields that match a pattern, and the ancestors and descendants of matches. */
export function filterByPatterns(set: FieldSet, patterns: readonly FieldPathPattern[]): FieldSet {
  if (patterns.some((pattern) => pattern.length === 0)) return set;
  const builder = new FieldSetBuilder();
  for (const member of set.members)
    if (findPatternsBelowElement(patterns, member) !== undefined) builder.addMember(member);
  for (const { element, set: childSet } of set.children) {
    const childPatterns = findPatternsBelowElement(patterns, element);
    if (childPatterns !== undefined) builder.addChild(element, filterByPatterns(childSet, childPatterns));
  }
  return builder.build();
}

/** Returns the patterns whose first step matches `element`, without that step. Undefined if none matches. */
function findPatternsBelowElement(
  patterns: readonly FieldPathPattern[],
  element: PathElement,
): readonly FieldPathPattern[] | undefined {
  const wildcardPatterns = patterns.filter(([firstStep]) => firstStep === "*");
  const exactPatterns = patterns.filter(
    ([firstStep]) => firstStep !== undefined && firstStep !== "*" && comparePathElements(firstStep, element) === 0,
  );
  const matchingPatterns = wildcardPatterns.length > 0 ? wildcardPatterns : exactPatterns;
  return matchingPatterns.length === 0 ? undefined : matchingPatterns.map((pattern) => pattern.slice(1));
}
