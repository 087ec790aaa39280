/**
 * Matches a pattern as Go's package regexp does, in time proportional to its size times the text's length. CRDs are
 * untrusted, and JavaScript's regular expressions can backtrack exponentially.
 * Invariant: an invalid pattern and an expensive match give no result.
 */

import { RE2JS, RE2JSSyntaxException } from "re2js";

const maxCachedPrograms = 500;
const maxPatternLength = 2_000;
const maxProgramSize = 5_000;
const maxMatchCost = 2_000_000;
const programsByPattern = new Map<string, RE2JS | "unknown">();

/** Returns undefined if the pattern is invalid or too expensive. */
export function matchesGoRegexp(pattern: string, text: string): boolean | undefined {
  const program = programsByPattern.get(pattern) ?? compilePattern(pattern);
  if (programsByPattern.size >= maxCachedPrograms) programsByPattern.clear();
  programsByPattern.set(pattern, program);
  return program === "unknown" || program.programSize() * text.length > maxMatchCost ? undefined : program.test(text);
}

function compilePattern(pattern: string): RE2JS | "unknown" {
  // To ignore case, the compiler visits each character of a range.
  const foldsWideRange = /\(\?[msU]*i/.test(pattern) && /-(?:\\x\{|\P{ASCII})/u.test(pattern);
  if (pattern.length > maxPatternLength || foldsWideRange || countExpandedTokens(pattern) > maxProgramSize)
    return "unknown";
  try {
    return RE2JS.compile(pattern);
  } catch (error) {
    if (error instanceof RE2JSSyntaxException) return "unknown";
    throw error;
  }
}

/** The compiler writes out each counted repetition, so a short pattern such as `(abc){1000}` can cost a second. */
function countExpandedTokens(pattern: string): number {
  const groupStarts: number[] = [];
  let count = 0;
  let atomStart = 0;
  for (const [token, min, max] of pattern.matchAll(/\\.|\[(?:\\.|[^\]\\])+\]?|\{(\d+)(?:,(\d*))?\}|./gs)) {
    if (min !== undefined) count += (count - atomStart) * Number(max || min);
    else if (token === "(") groupStarts.push(count);
    else atomStart = token === ")" ? (groupStarts.pop() ?? 0) : count++;
  }
  return count;
}
