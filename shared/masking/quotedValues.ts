/** Takes hidden values out of a finished sentence, however it quotes them: whole, escaped, or cut at an ellipsis. */

import type { Range } from "../manifest/model.ts";
import { binarySearch } from "../util/collections.ts";
import { describeHiddenText } from "./commandValues.ts";
import { joinRanges, replaceRanges } from "./ranges.ts";
import { createTextSearch, type SecretSearch } from "./secretSearch.ts";
import { minSecretLength } from "./settingValues.ts";
import { withBase64, withSpellings } from "./spellings.ts";

/** No sentence has a longer excerpt of a value. */
const maxExcerptLength = 300;

/** A word that is too short for `createTextSearch`, between spaces, quotes or punctuation. */
const shortWordPattern = /(?<![^\s"'=([])[^\s"']{1,3}?(?=[\s"',;)\]]|\.?$|\.\s)/g;

/** A command may quote a patch for a shell, whose JSON has JSON in a text. */
const maxQuotingDepth = 3;

/** Creates a search for the texts in each spelling, and for their excerpts. */
export function createQuoteSearch(hiddenTexts: readonly string[]): SecretSearch {
  if (hiddenTexts.length === 0) return () => [];
  const forms = new Set(hiddenTexts);
  const searchWhole = createTextSearch(hiddenTexts.flatMap(withBase64));
  const joinedForms = [...forms].join("\n");
  const measure = (cut: (length: number) => string, maxLength: number): number =>
    binarySearch(1, Math.min(maxLength, maxExcerptLength) + 1, (length) => !joinedForms.includes(cut(length))) - 1;
  return withSpellings((sentence) => {
    const excerpts = listEllipses(sentence).flatMap((index) => [
      { start: index - measure((length) => sentence.slice(index - length, index), index), end: index },
      {
        start: index + 1,
        end:
          index + 1 + measure((length) => sentence.slice(index + 1, index + 1 + length), sentence.length - index - 1),
      },
    ]);
    const shortTexts = [...sentence.matchAll(shortWordPattern)].flatMap(({ 0: text, index }) =>
      forms.has(text) && !isProse(sentence, text, index) ? { start: index, end: index + text.length } : [],
    );
    const longExcerpts = excerpts.filter(({ start, end }) => end - start >= minSecretLength);
    return [...searchWhole(sentence), ...longExcerpts, ...shortTexts];
  }, maxQuotingDepth);
}

/** Masking the "a" of a sentence would garble it, and tell the reader that this is the password. */
function isProse(sentence: string, word: string, index: number): boolean {
  return (
    /^(?:an?|the|and|or|as|at|be|by|for|has|i[fnst]|not?|o[fn]|so|to|you)$/.test(word) &&
    sentence.charAt(index - 1) === " "
  );
}

function listEllipses(sentence: string): readonly number[] {
  return [...sentence.matchAll(/…/g)].map(({ index }) => index);
}

/**
 * Finds the words at which a value was cut, unless they come from one of the cluster's `shownTexts`. Masking only those
 * that match a hidden value would confirm the start of a guess.
 */
export function createCutWordSearch(shownTexts: readonly string[]): SecretSearch {
  const isShown = (part: string): boolean => part === "" || shownTexts.some((text) => text.includes(part));
  return (sentence) =>
    !sentence.includes("…")
      ? []
      : [...sentence.matchAll(/[^\s"]+/g)].flatMap(({ 0: word, index }) => {
          const value = word.replace(/[),.;:]{1,3}$/, "");
          return value.includes("…") && !value.split("…").every(isShown)
            ? { start: index, end: index + value.length }
            : [];
        });
}

/** Puts a placeholder in place of each range and the quotes around it. That of an excerpt has no length. */
export function replaceQuotedValues(sentence: string, ranges: readonly Range[]): string {
  const widen = (range: Range, isEdge: (before: string, after: string) => readonly [boolean, boolean]): Range => {
    const [takesBefore, takesAfter] = isEdge(sentence.charAt(range.start - 1), sentence.charAt(range.end));
    return { start: range.start - Number(takesBefore), end: range.end + Number(takesAfter) };
  };
  const withEllipses = ranges.map((range) => widen(range, (before, after) => [before === "…", after === "…"]));
  const withQuotes = joinRanges(withEllipses).map((range) =>
    widen(range, (before, after) => [before + after === '""', before + after === '""']),
  );
  return replaceRanges(sentence, withQuotes, (part) =>
    part.includes("…") ? "(hidden)" : describeHiddenText(part.replace(/^"(.*)"$/s, "$1")),
  );
}
