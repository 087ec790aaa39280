/**
 * Takes the secrets that a file lacks out of a value that is to be written into it.
 *
 * Invariant: a secret is compared only with the one in its own place in the file. Otherwise the author of a pull request
 * could list guesses, and read from the choices that are offered whether one is right.
 */

import type { FieldPath } from "../fieldpath/pathElement.ts";
import { listScalars, mapChildren, type Value } from "../fieldpath/value.ts";
import { maskLikelySecrets } from "./likelySecrets.ts";
import { replaceMaskedParts } from "./maskedParts.ts";
import { joinRanges } from "./ranges.ts";
import type { SecretSearch } from "./secretSearch.ts";
import { type KeyedHashFunction, listMaskTokens, maskLine, maskText, replaceMaskTokens } from "./tokens.ts";

/** `search` finds what is hidden on that side besides what its name or form gives away. */
interface Side<Content> {
  readonly value: Content;
  readonly search: SecretSearch;
}

/** Puts the file's own item or line in place of each that has another secret. Undefined if nothing is left. */
export function replaceNewSecrets(
  path: FieldPath,
  theirs: Side<Value>,
  own: Side<Value | undefined>,
  digest: KeyedHashFunction,
): Value | undefined {
  const originalsByToken = new Map<string, Value>();

  function mask(value: Value, search: SecretSearch): Value {
    let numbers: ReadonlyMap<string, Value> | undefined;
    return maskLikelySecrets(value, path, digest, (text, likely) => {
      const ranges = joinRanges([...likely, ...search(text)]);
      for (const { start, end } of ranges) {
        const part = text.slice(start, end);
        numbers ??= new Map(listScalars(value).flatMap((one) => (typeof one === "string" ? [] : [[String(one), one]])));
        originalsByToken.set(maskLine(part, digest), part).set(maskText(part, digest), numbers.get(part) ?? part);
      }
      return ranges;
    });
  }

  function unmask(value: Value): Value {
    if (typeof value !== "string") return mapChildren(value, unmask);
    return (
      originalsByToken.get(value) ??
      replaceMaskTokens(value, (_, token) => String(originalsByToken.get(token) ?? token))
    );
  }

  const masked = mask(theirs.value, theirs.search);
  if (masked === theirs.value) return masked;
  const kept = replaceMaskedParts(masked, own.value && mask(own.value, own.search), (part, ownPart) =>
    typeof ownPart === "string" && listMaskTokens(part).join() === listMaskTokens(ownPart).join() ? part : ownPart,
  );
  return kept && unmask(kept);
}
