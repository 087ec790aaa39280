/**
 * Finds the secrets that a value would bring into a file.
 *
 * Invariant: a secret is compared only with the one in its own place in the file. Otherwise the author of a pull request
 * could list guesses, and read from the choices that are offered whether one is right.
 */

import type { FieldPath } from "../fieldpath/pathElement.ts";
import type { Value } from "../fieldpath/value.ts";
import { isInArguments, maskLikelySecrets } from "./likelySecrets.ts";
import { replaceMaskedParts } from "./maskedParts.ts";
import { joinRanges } from "./ranges.ts";
import type { SecretSearch } from "./secretSearch.ts";
import { type KeyedHashFunction, listMaskTokens, maskLine, maskText, replaceMaskTokens } from "./tokens.ts";

/** `search` finds what is hidden on that side besides what its name or form gives away. */
interface Side<Content> {
  readonly value: Content;
  readonly search: SecretSearch;
  readonly findInArgument: SecretSearch;
}

/** Lists the hidden texts of `theirs` that the file's item or line in their place lacks. They are not for output. */
export function listNewSecrets(
  path: FieldPath,
  theirs: Side<Value>,
  own: Side<Value | undefined>,
  digest: KeyedHashFunction,
): readonly string[] {
  const textsByToken = new Map<string, string>();
  const mask = (value: Value, { search, findInArgument }: Side<unknown>): Value =>
    maskLikelySecrets(value, path, digest, (text, likely) => {
      const ranges = joinRanges([...likely, ...search(text), ...(isInArguments(path) ? findInArgument(text) : [])]);
      for (const part of ranges.map(({ start, end }) => text.slice(start, end)))
        textsByToken.set(maskLine(part, digest), part).set(maskText(part, digest), part);
      return ranges;
    });
  const reveal = (token: string): string => textsByToken.get(token) ?? token;
  const unmask = (text: string): string => textsByToken.get(text) ?? replaceMaskTokens(text, (_, one) => reveal(one));

  const masked = mask(theirs.value, theirs);
  if (masked === theirs.value) return [];
  const secrets: string[] = [];
  replaceMaskedParts(masked, own.value && mask(own.value, own), (part, ownPart) => {
    const ownText = String(ownPart ?? "");
    const ownSecrets = listMaskTokens(ownText).map(reveal);
    if (unmask(part) !== unmask(ownText))
      secrets.push(
        ...listMaskTokens(part)
          .map(reveal)
          .filter((secret, index) => secret !== ownSecrets[index]),
      );
    return part;
  });
  return secrets;
}
