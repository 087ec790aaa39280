/**
 * The one decision of what reports hide besides the values in a Secret: what `likelySecrets.ts` finds by its name, and
 * the same text wherever else it occurs in the release or overlay, as well as the value of one of its Secrets.
 *
 * Invariant: a secret of the cluster decides only what is hidden of the cluster's values. Otherwise the author of a
 * pull request could list guesses in a ConfigMap, and read from the comment which of them is hidden.
 */

import { lastAppliedAnnotation } from "../apply/lastApplied.ts";
import { equalValues } from "../fieldpath/compare.ts";
import { parseJson, printJson } from "../fieldpath/json.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import {
  isList,
  isMap,
  listScalarTexts,
  mapItems,
  mapValues,
  stringAt,
  type Value,
  valueAt,
} from "../fieldpath/value.ts";
import { encodeBase64 } from "../util/encoding.ts";
import { judgePath, mapTexts, maskLikelySecrets } from "./likelySecrets.ts";
import { hasSecretKind } from "./maskSecret.ts";
import { joinRanges } from "./ranges.ts";
import { createTextSearch, createTokenSearch, type SecretSearch, withUrlDecoding } from "./secretSearch.ts";
import { isPlainText } from "./settingValues.ts";
import { type KeyedHashFunction, readMaskedByteLength } from "./tokens.ts";

/** The secrets of some objects: texts whose names suggest one, and the tokens of Secrets' values. Not for output. */
export type Secrets = readonly string[];

/** Hides the values of one side. `path` leads from the object to the value. */
export interface ValueHider {
  /** Finds the secrets that are hidden wherever they occur. */
  readonly search: SecretSearch;
  /** Replaces what is hidden with tokens. `alsoHidden` finds further texts. Returns the same instance if nothing is. */
  mask(value: Value, path: FieldPath, alsoHidden?: SecretSearch): Value;
  /** Lists the texts that `mask` hides, and the secrets within them. */
  list(value: Value | undefined, path: FieldPath): readonly string[];
}

export interface Hiding {
  /** For the values of files and renderings. */
  readonly written: ValueHider;
  /** For the values that were read from the cluster. */
  readonly live: ValueHider;
  /** Masks what an apply makes of `before`. What it leaves as it is, is the cluster's. */
  maskResult(after: Value, before: Value | undefined, path: FieldPath): Value;
}

export function collectSecrets(value: Value | undefined, path: FieldPath = []): Secrets {
  if (value === undefined) return [];
  if (hasSecretKind(value)) {
    // The annotation has the values of the last apply, which other objects' records may still repeat.
    const lastApplied = stringAt(value, "metadata", "annotations", lastAppliedAnnotation) ?? "";
    const versions = [value, parseJson(lastApplied).value];
    return versions.flatMap((one) => ["data", "stringData"].flatMap((key) => listScalarTexts(valueAt(one, key))));
  }
  const words = new Set<string>();
  mapTexts(value, judgePath(path), (text, likely) => {
    for (const secret of likely) for (const word of secret.words) if (!isPlainText(word)) words.add(word);
    return text;
  });
  return [...words];
}

/** `publicTexts` are no secret although a Secret has them too, such as the name of a Service. */
export function decideHiding(
  secrets: Readonly<Record<"written" | "live", Secrets>>,
  digest: KeyedHashFunction,
  publicTexts: ReadonlySet<string> = new Set(),
): Hiding {
  const written = createHider(secrets.written, digest, publicTexts);
  const live = createHider([...secrets.written, ...secrets.live], digest, publicTexts);
  return {
    written,
    live,
    maskResult: (after, before, path) =>
      keepLiveMasks(after, written.mask(after, path), before, before && live.mask(before, path)),
  };
}

/** The decision for objects of the cluster that are shown without any file. */
export function decideLiveHiding(objects: readonly (Value | undefined)[], digest: KeyedHashFunction): ValueHider {
  const names = new Set(objects.flatMap((object) => stringAt(object, "metadata", "name") ?? []));
  const secrets = objects.flatMap((object) => collectSecrets(object));
  return createHider(secrets, digest, names);
}

function createHider(secrets: Secrets, digest: KeyedHashFunction, publicTexts: ReadonlySet<string>): ValueHider {
  const isToken = (secret: string): boolean => readMaskedByteLength(secret) !== undefined;
  const texts = secrets.filter((secret) => !isToken(secret) && !publicTexts.has(secret));
  const searchTexts = createTextSearch(texts.flatMap((text) => [text, encodeBase64(text)]));
  const searchTokens = createTokenSearch(secrets.filter(isToken), digest);
  const search = withUrlDecoding((text) =>
    [...searchTexts(text), ...searchTokens(text)].filter(({ start, end }) => !publicTexts.has(text.slice(start, end))),
  );
  return {
    search,
    mask: (value, path, alsoHidden) =>
      maskLikelySecrets(value, path, digest, (text) => [...search(text), ...(alsoHidden?.(text) ?? [])]),
    list(value, path) {
      const hiddenTexts = new Set<string>();
      mapTexts(value ?? null, judgePath(path), (text, likely) => {
        for (const { words } of likely) for (const word of words) hiddenTexts.add(word);
        for (const { start, end } of joinRanges([...likely, ...search(text)]))
          for (const line of text.slice(start, end).split("\n")) hiddenTexts.add(line.trim());
        return text;
      });
      hiddenTexts.delete("");
      return [...hiddenTexts];
    },
  };
}

/** Takes the masked live value for each part of `after` that equals the same part of `before`. */
function keepLiveMasks(after: Value, maskedAfter: Value, before?: Value, maskedBefore?: Value): Value {
  if (before === undefined || maskedBefore === undefined || maskedBefore === before) return maskedAfter;
  if (equalValues(after, before)) return maskedBefore;
  if (isMap(maskedAfter))
    return mapValues(maskedAfter, (child, key) =>
      keepLiveMasks(valueAt(after, key) ?? null, child, valueAt(before, key), valueAt(maskedBefore, key)),
    );
  if (!isList(maskedAfter) || !isList(after) || !isList(before) || !isList(maskedBefore)) return maskedAfter;
  // A scalar has only its position, so that a list of guesses is not compared with one live argument.
  const identify = (item: Value, index: number): string | number =>
    isMap(item) ? (stringAt(item, "name") ?? printJson(item)) : index;
  const liveIndexes = new Map(before.map((item, index) => [identify(item, index), index]));
  return mapItems(maskedAfter, (maskedItem, index) => {
    const item = after[index] ?? null;
    const liveIndex = liveIndexes.get(identify(item, index)) ?? -1;
    return keepLiveMasks(item, maskedItem, before[liveIndex], maskedBefore[liveIndex]);
  });
}
