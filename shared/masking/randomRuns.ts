/**
 * Finds the long runs of characters that look generated, as keys and tokens do. Digests, commits, uids, generated names
 * and the tags of images look so too, and are told apart by their alphabet and by what stands around them.
 */

import type { Range } from "../manifest/model.ts";
import { namesIdentifier } from "./secretNames.ts";

/** The letters and digits between two separators of a run, such as one segment of a path. */
interface Piece extends Range {
  readonly text: string;
  readonly looksRandom: boolean;
}

/** The parts of a uid and the suffixes of generated names are shorter. */
const minLength = 16;

/** Below this length, letters of one case may be words that are run together, and hexadecimal digits a cloud's id. */
const minUnambiguousLength = 20;

/** A random text has a word of this length by chance, so such a word does not end it. */
const maxChanceWordLength = 4;

/**
 * Letters, digits, and what base64, percent-encoding and password generators put between them.
 * A longer run is taken in parts: a repetition without a bound can overflow the stack on a huge text.
 */
const runPattern = /[\w+/.~%!#$^*-]{16,65536}={0,2}/g;

const uidPattern = /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/gi;

/** A digest in base64, behind its algorithm: `sha384-…`, the `h1:…` of Go, the id of an ApplySet. */
const labelledDigestPattern = /\b(?:sha(?:1|256|384|512)[:-]|h1:|applyset-)[\w+/-]{27,128}/gi;

/** `isIdentifier`: the name of the whole text says that it is a digest, a version or the like. */
export function findRandomRuns(text: string, isIdentifier: boolean): readonly Range[] {
  const blank = (match: string): string => " ".repeat(match.length);
  const searchedText = text.replace(uidPattern, blank).replace(labelledDigestPattern, blank);
  return [...searchedText.matchAll(runPattern)].flatMap(({ 0: run, index: runStart }) => {
    const pieces = [...run.matchAll(/([A-Za-z\d]+)=*/g)].map(({ 0: padded, 1: piece = "", index }): Piece => {
      const range = { start: runStart + index, end: runStart + index + padded.length };
      return { ...range, text: piece, looksRandom: !isWords(piece) && !isKnownId(text, range, isIdentifier) };
    });
    return splitAtWords(pieces).flatMap(selectSecretParts);
  });
}

/** Groups the random pieces that follow each other. */
function splitAtWords(pieces: readonly Piece[]): readonly (readonly Piece[])[] {
  const groups: Piece[][] = [[]];
  for (const piece of pieces) {
    if (piece.looksRandom) groups.at(-1)?.push(piece);
    else if (piece.text.length > maxChanceWordLength) groups.push([]);
  }
  return groups;
}

/** Separators are part of a token in base64. Between pieces of one case, they join the parts of a name. */
function selectSecretParts(group: readonly Piece[]): readonly Range[] {
  const isMixedCase = group.some(({ text }) => /[a-z]/.test(text) && /[A-Z]/.test(text));
  if (!isMixedCase)
    return group.filter(({ text }) => text.length >= (/\d/.test(text) ? minLength : minUnambiguousLength));
  const length = group.reduce((sum, { text }) => sum + text.length, 0);
  return length < minLength ? [] : [{ start: group[0]?.start ?? 0, end: group.at(-1)?.end ?? 0 }];
}

/** Whether a piece is a number, or mostly words: `8080`, `persistentvolumeclaims`, `Http2ProtocolOptions`. */
function isWords(piece: string): boolean {
  const withoutFiller = piece.replace(fillerPattern, "");
  if (withoutFiller !== piece && withoutFiller.length < minLength) return true;
  const rest = withoutFiller.replace(datePattern, "");
  if (/^(?:\d*|[A-Z]?[a-z]{1,7}|[A-Z]{1,7})$/.test(rest)) return true;
  if (/\d{5}/.test(rest)) return false;
  const segments = rest.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g) ?? [];
  const spokenLength = segments.filter(canBeSpoken).join("").length;
  // Random letters change their case about every third character, and few of their segments can be spoken.
  return rest.length >= segments.length * 3.2 && spokenLength >= rest.length * 0.6;
}

const datePattern = /20\d\d[01]\d[0-3]\d(?:T?\d{4,6}Z?)?/;

/** One letter many times, as an example writes `xxxxxxxx` for a token. */
const fillerPattern = /([a-z])\1{7,1000}/gi;

function canBeSpoken(segment: string): boolean {
  const vowelCount = segment.replace(/[^aeiouy]/gi, "").length;
  return segment.length >= 3 && vowelCount * 6 >= segment.length && !/[^aeiouy]{6}|q[^ul]|[jvx][jkqxz]/i.test(segment);
}

/** Whether the piece in this range is a digest, a commit, the id of a resource, or part of an image or of a host's name. */
function isKnownId(text: string, { start, end }: Range, isIdentifier: boolean): boolean {
  if (end - start < minLength) return false;
  const piece = text.slice(start, end);
  const isHex = /^(?:g?[\da-f]+|[\dA-F]+)$/.test(piece);
  if (!isHex && /[A-Z]/.test(piece)) return false;
  const before = text.slice(Math.max(0, start - maxContextLength), start);
  const word = before.slice(before.search(/(?<=^|[\s"'=])[^\s"'=]*$/));
  const isImageTag = !word.includes("://") && /\/[\w.-]+:[\w.-]*$/.test(word);
  const isHostLabel =
    /^(?:\w+:\/\/)?[a-z\d.-]*$/.test(word) &&
    /^[a-z\d-]*(?:\.[a-z\d-]+){2}/.test(text.slice(end, end + maxContextLength));
  if (isImageTag || isHostLabel) return true;
  if (!isHex) return false;
  // The id of a resource in a cloud follows its type: `subnet-0123456789abcdef0`.
  if (piece.length < minUnambiguousLength && /\w[-_/]$/.test(before)) return true;
  const name = /(?<![\w./-])([\w./-]+)["']? ?[:=] ?["']?[\w.+-]*$/.exec(before)?.[1];
  if (name === undefined ? isIdentifier && !word.includes("://") : namesIdentifier(name)) return true;
  // As many digits are a token behind a prefix such as `sgp_`, and a signature in a query.
  return /^g?[\da-f]{40}$/.test(piece) && !/(?:_|[?&]\w+=)$/.test(before);
}

const maxContextLength = 100;
