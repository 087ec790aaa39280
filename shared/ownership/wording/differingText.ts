/**
 * Shortens two values for a message. Invariant: values that differ are never shortened to the same text, unless they
 * are hidden.
 */
import type { Value } from "../../fieldpath/value.ts";
import { computeSpanningEdit } from "../../manifest/applyEdits.ts";
import { containsMaskToken } from "../../masking/tokens.ts";
import { formatShortValue } from "./words.ts";

/** Strings up to this length are shown whole. */
const maxUnshortenedStringLength = 16;

/** The number of common characters shown before a difference in the middle of a long word. */
const commonCharsBeforeDifference = 4;

/** The length limit when lists and maps are printed in order to find where they differ. */
const maxPrintedLength = 1_000_000;

/**
 * Shortens two values to about `maxLength` characters each. Long values are cut to the part that differs: "…:1.4.1" and
 * "…:1.5.0".
 */
export function shortenDifferingValues(first: Value, second: Value, maxLength = 40): readonly [string, string] {
  const shortenedPair = [formatShortValue(first, maxLength), formatShortValue(second, maxLength)] as const;
  if (typeof first !== "string" || typeof second !== "string") {
    return shortenedPair[0] === shortenedPair[1]
      ? cutToDifference(
          formatShortValue(first, maxPrintedLength),
          formatShortValue(second, maxPrintedLength),
          maxLength,
          false,
        )
      : shortenedPair;
  }
  const isMasked = containsMaskToken(first) || containsMaskToken(second);
  const canShowWhole =
    Math.max(first.length, second.length) <= maxUnshortenedStringLength && shortenedPair[0] !== shortenedPair[1];
  return isMasked || canShowWhole ? shortenedPair : cutToDifference(first, second, maxLength, true);
}

function cutToDifference(
  first: string,
  second: string,
  maxLength: number,
  escapesAsJson: boolean,
): readonly [string, string] {
  const { start: firstDifferenceIndex, end } = computeSpanningEdit(first, second).range;
  let start = firstDifferenceIndex;
  let commonSuffixLength = first.length - end;
  // Extend the differing range to word boundaries, or to line boundaries in multi-line text.
  const boundaryPattern = first.includes("\n") || second.includes("\n") ? /\n/ : /[\s/:@,;]/;
  while (start > 0 && !boundaryPattern.test(first[start - 1] ?? "")) start--;
  if (start > 0 && /[:@]/.test(first[start - 1] ?? "")) start--;
  while (commonSuffixLength > 0 && !boundaryPattern.test(first.at(-commonSuffixLength) ?? "")) commonSuffixLength--;
  const isTooLong = Math.max(first.length, second.length) - commonSuffixLength - start > maxLength;
  if (isTooLong && firstDifferenceIndex - start > maxLength / 2)
    start = Math.max(start, firstDifferenceIndex - commonCharsBeforeDifference);
  const sliceDifference = (text: string): string => text.slice(start, text.length - commonSuffixLength);
  const differsOnlyInSpace =
    sliceDifference(first).trim().slice(0, maxLength) === sliceDifference(second).trim().slice(0, maxLength);
  const formatExcerpt = (text: string): string => {
    const excerptText = differsOnlyInSpace ? sliceDifference(text) : sliceDifference(text).trim();
    const leadingEllipsis = start > 0 ? "…" : "";
    const trailingEllipsis = commonSuffixLength > 0 || excerptText.length > maxLength ? "…" : "";
    if (!escapesAsJson) return `${leadingEllipsis}${excerptText.slice(0, maxLength)}${trailingEllipsis}`;
    const quotedText = JSON.stringify(excerptText.slice(0, maxLength));
    return `${leadingEllipsis}${differsOnlyInSpace || leadingEllipsis + trailingEllipsis === "" ? quotedText : quotedText.slice(1, -1)}${trailingEllipsis}`;
  };
  return [formatExcerpt(first), formatExcerpt(second)];
}
