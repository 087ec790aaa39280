/** Shortens two values for a message. Invariant: values that differ are never shortened to the same text, unless they are hidden. */
import type { Value } from "../fieldpath/value.ts";
import { readMaskedLength } from "./secrets.ts";
import { shortenValue } from "./words.ts";

/** Strings up to this length are shown whole. */
const maxWhole = 16;

/** The equal characters that are kept before a difference in the middle of a long word. */
const contextLength = 4;

/** Lists and maps are compared in their printed form, up to this length. */
const maxPrinted = 1_000_000;

/** Both values in about `max` characters each; of long ones the part that differs: "…:1.4.1" and "…:1.5.0". */
export function shortenPair(first: Value, second: Value, max = 40): readonly [string, string] {
  const short = [shortenValue(first, max), shortenValue(second, max)] as const;
  if (typeof first !== "string" || typeof second !== "string") {
    return short[0] === short[1] ? cutToDifference(shortenValue(first, maxPrinted), shortenValue(second, maxPrinted), max, false) : short;
  }
  const isHidden = readMaskedLength(first) !== undefined || readMaskedLength(second) !== undefined;
  const fits = Math.max(first.length, second.length) <= maxWhole && short[0] !== short[1];
  return isHidden || fits ? short : cutToDifference(first, second, max, true);
}

function cutToDifference(first: string, second: string, max: number, escapes: boolean): readonly [string, string] {
  let difference = 0;
  while (difference < first.length && first[difference] === second[difference]) difference++;
  let [start, end] = [difference, 0];
  while (end < Math.min(first.length, second.length) - start && first.at(-end - 1) === second.at(-end - 1)) end++;
  // The part grows to whole words, or to whole lines if there are several.
  const border = first.includes("\n") || second.includes("\n") ? /\n/ : /[\s/:@,;]/;
  while (start > 0 && !border.test(first[start - 1] ?? "")) start--;
  if (start > 0 && /[:@]/.test(first[start - 1] ?? "")) start--;
  while (end > 0 && !border.test(first.at(-end) ?? "")) end--;
  const isTooLong = Math.max(first.length, second.length) - end - start > max;
  if (isTooLong && difference - start > max / 2) start = Math.max(start, difference - contextLength);
  const sliceDifference = (text: string): string => text.slice(start, text.length - end);
  const differsInSpace = sliceDifference(first).trim().slice(0, max) === sliceDifference(second).trim().slice(0, max);
  const show = (text: string): string => {
    const part = differsInSpace ? sliceDifference(text) : sliceDifference(text).trim();
    const [before, after] = [start > 0 ? "…" : "", end > 0 || part.length > max ? "…" : ""];
    if (!escapes) return `${before}${part.slice(0, max)}${after}`;
    const quoted = JSON.stringify(part.slice(0, max));
    return `${before}${differsInSpace || before + after === "" ? quoted : quoted.slice(1, -1)}${after}`;
  };
  return [show(first), show(second)];
}
