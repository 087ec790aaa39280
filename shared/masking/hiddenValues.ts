/**
 * The one decision of what reports hide besides the values in a Secret: what `likelySecrets.ts` finds by its name or form, and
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
import type { Range } from "../manifest/model.ts";
import type { SchemaType } from "../schema/model.ts";
import { type KnownSettings, noSettingTexts } from "./chartValues.ts";
import { replaceFormerSecrets } from "./formerSecrets.ts";
import { isInArguments, judgePath, mapTexts, maskLikelySecrets } from "./likelySecrets.ts";
import { hasSecretKind } from "./maskSecret.ts";
import { joinRanges } from "./ranges.ts";
import { createTextSearch, createTokenSearch, type SecretSearch } from "./secretSearch.ts";
import type { LikelySecret } from "./secretsInText.ts";
import { isPlainText } from "./settingValues.ts";
import { withBase64, withSpellings } from "./spellings.ts";
import { type KeyedHashFunction, maskLine, maskText, readMaskedByteLength } from "./tokens.ts";

/** The secrets of some objects, each as its text or as its token. Not for output. */
export type Secrets = readonly {
  readonly text: string;
  /** Whether only its name or its form suggests that it is one. */
  readonly isSuspected: boolean;
  /** The text that ends with it, such as `-pWORD`. In `args`, only the program beside the list may give it away. */
  readonly argument?: string;
}[];

/** The secrets of some manifests, and those of their versions in the cluster. Not for output. */
export interface UnitSecrets extends Readonly<Record<"written" | "live", Secrets>> {
  /** These are public. Only live objects count, or a stranger could make a guess public by naming an object so. */
  readonly liveNames: readonly string[];
}

export interface ObjectSecrets extends UnitSecrets {
  /** What the object's findings may quote. `stored` are the live object and that of Helm's last release. */
  readonly versions?: { readonly written: Value; readonly stored: readonly Value[]; readonly type: SchemaType };
}

export interface MaskingOptions {
  /** Shows what is hidden only by its name or its form. */
  readonly showsHidden?: true | undefined;
}

export interface LiveMaskingOptions extends MaskingOptions {
  /** The values of the Secrets beside the objects. */
  readonly secrets: Secrets;
}

interface HiderOptions extends MaskingOptions {
  /** These are no secret although a Secret has them too, such as the name of a Service. */
  readonly publicTexts?: ReadonlySet<string>;
  /** Finds the secrets of other objects. */
  readonly alsoHidden?: SecretSearch | undefined;
  /** Without them, no value of a chart is known to stay out of its Secrets. */
  readonly settings?: KnownSettings | undefined;
}

/** Hides the values of one side. `path` leads from the object to the value. */
export interface ValueHider {
  /** Finds the secrets that are hidden wherever they occur. */
  readonly search: SecretSearch;
  /** Finds the password in an item of `args`, which a part of an object shows without its program. */
  findInArgument(text: string): readonly LikelySecret[];
  /** Tells which of a chart's values the text of a file may show. */
  readonly settings: KnownSettings;
  /** Replaces what is hidden with tokens. `alsoHidden` finds further texts. Returns the same instance if nothing is. */
  mask(value: Value, path: FieldPath, alsoHidden?: SecretSearch): Value;
  /** Lists the texts that `mask` hides, and the secrets within them. */
  list(value: Value | undefined, path: FieldPath): readonly string[];
  /** Whether what may be a credential in a text is hidden. */
  hides(secret: LikelySecret, text: string): boolean;
  /** Whether a text is the value of a Secret, or another that `showsHidden` does not show. */
  isCertain(text: string): boolean;
  /** Lists those of the hidden texts that `showsHidden` would show. */
  listSuspected(value: Value | undefined, path: FieldPath): readonly string[];
}

export interface Masking {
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
    const tokens = versions.flatMap((one) =>
      ["data", "stringData"].flatMap((key) => listScalarTexts(valueAt(one, key))),
    );
    return tokens.map((text) => ({ text, isSuspected: false }));
  }
  const secrets = new Map<string, Secrets[number]>();
  mapTexts(value, judgePath(path), (text, likely) => {
    for (const { word, isArgument } of likely)
      if (isArgument) secrets.set(`${word} in ${text}`, { text: word, isSuspected: true, argument: text });
      else secrets.set(word, { text: word, isSuspected: true });
    return text;
  });
  return [...secrets.values()];
}

/** What Helm's last release has may come from its stored values, which no flag shows. */
export function markAsStored(secrets: Secrets): Secrets {
  return secrets.map((secret) => ({ ...secret, isSuspected: false }));
}

/** Collects what `former` has where `current` takes a variable from a Secret, or has one of `secrets`. */
export function collectFormerSecrets(
  former: Value,
  current: Value,
  secrets: Secrets,
  digest: KeyedHashFunction,
): Secrets {
  const texts: string[] = [];
  const collect = (text: string): string => {
    texts.push(text);
    return text;
  };
  // Few fields differ, so the search is made only when one does.
  let search: SecretSearch | undefined;
  replaceFormerSecrets(former, current, collect, (text) => {
    search ??= createSearch(secrets, digest);
    return search(text);
  });
  return texts.map((text) => ({ text, isSuspected: false }));
}

/** Masks what an earlier pod template had where the live one takes a variable from a Secret, however plain it is. */
export function maskFormerTemplate(template: Value, live: Value, digest: KeyedHashFunction): Value {
  return replaceFormerSecrets(template, valueAt(live, "spec", "template"), (text) => maskLine(text, digest));
}

export function decideMasking(
  secrets: Readonly<Record<"written" | "live", Secrets>>,
  digest: KeyedHashFunction,
  options: HiderOptions = {},
): Masking {
  const written = createHider(secrets.written, digest, options);
  const live = createHider([...secrets.written, ...secrets.live], digest, options);
  return {
    written,
    live,
    maskResult: (after, before, path) =>
      keepLiveMasks(after, written.mask(after, path), before, before && live.mask(before, path)),
  };
}

/**
 * The decision for objects of the cluster that are shown without any file. `stored` are the secrets of their releases
 * and namespaces.
 */
export function decideLiveMasking(
  objects: readonly (Value | undefined)[],
  digest: KeyedHashFunction,
  { stored = [], ...options }: Omit<HiderOptions, "publicTexts"> & { readonly stored?: Secrets } = {},
): ValueHider {
  const publicTexts = new Set(objects.flatMap(listLiveNames));
  const secrets = objects.flatMap((object) => collectSecrets(object));
  return createHider([...secrets, ...stored], digest, { ...options, publicTexts });
}

/** The name and the namespace of a live object are public, even if a Secret has them too. */
export function listLiveNames(object: Value | undefined): readonly string[] {
  return ["name", "namespace"].flatMap((key) => stringAt(object, "metadata", key) ?? []);
}

function createHider(secrets: Secrets, digest: KeyedHashFunction, options: HiderOptions): ValueHider {
  const {
    showsHidden = false,
    publicTexts,
    settings = { list: () => noSettingTexts, readsConfigMaps: false },
  } = options;
  const certainSecrets = secrets.filter(({ isSuspected }) => !isSuspected);
  const search = createSearch(showsHidden ? certainSecrets : secrets, digest, publicTexts);
  const certainTexts = new Set(certainSecrets.map(({ text }) => text));
  // The search passes over plain texts, such as a Secret's value that is one short word.
  const isCertain = (word: string): boolean =>
    certainTexts.size > 0 &&
    [word, maskText(word, digest), maskText(`${word}\n`, digest)].some((form) => certainTexts.has(form));
  function isOnlySuspected({ start, end, word }: LikelySecret, text: string): boolean {
    return ![word, ...(text.slice(start, end).match(/\w+/g) ?? [])].some(isCertain);
  }
  const hides: ValueHider["hides"] = (secret, text) => !showsHidden || !isOnlySuspected(secret, text);
  const findHidden = (text: string, likely: readonly LikelySecret[]): readonly Range[] => [
    ...likely.filter((secret) => hides(secret, text)),
    ...search(text),
    ...(options.alsoHidden?.(text) ?? []),
  ];
  const wordsByArgument = new Map(secrets.flatMap(({ text, argument }) => (argument ? [[argument, text]] : [])));
  function findInArgument(text: string): readonly LikelySecret[] {
    const word = wordsByArgument.get(text);
    return word === undefined ? [] : [{ start: text.length - word.length, end: text.length, word }];
  }
  const addArguments = (path: FieldPath, text: string, likely: readonly LikelySecret[]): readonly LikelySecret[] =>
    isInArguments(path) ? [...likely, ...findInArgument(text)] : likely;
  return {
    search,
    findInArgument,
    settings,
    hides,
    isCertain,
    mask: (value, path, alsoHidden) =>
      maskLikelySecrets(value, path, digest, (text, likely) => [
        ...findHidden(text, addArguments(path, text, likely)),
        ...(alsoHidden?.(text) ?? []),
      ]),
    list(value, path) {
      const hiddenTexts = new Set<string>();
      mapTexts(value ?? null, judgePath(path), (text, found) => {
        const likely = addArguments(path, text, found);
        for (const secret of likely) if (hides(secret, text)) hiddenTexts.add(secret.word);
        for (const { start, end } of joinRanges(findHidden(text, likely)))
          for (const line of text.slice(start, end).split("\n")) hiddenTexts.add(line.trim());
        return text;
      });
      hiddenTexts.delete("");
      return [...hiddenTexts];
    },
    listSuspected(value, path) {
      const parts: string[] = [];
      mapTexts(showsHidden ? null : (value ?? null), judgePath(path), (text, likely) => {
        for (const secret of addArguments(path, text, likely))
          if (isOnlySuspected(secret, text)) parts.push(text.slice(secret.start, secret.end));
        return text;
      });
      return parts.flatMap((part) => part.split("\n").map((line) => line.trim())).filter((line) => line !== "");
    },
  };
}

function createSearch(secrets: Secrets, digest: KeyedHashFunction, publicTexts?: ReadonlySet<string>): SecretSearch {
  const all = [...new Set(secrets.map(({ text }) => text))];
  if (all.length === 0) return () => [];
  const isToken = (secret: string): boolean => readMaskedByteLength(secret) !== undefined;
  const texts = all.filter((secret) => !isToken(secret) && !isPlainText(secret) && !publicTexts?.has(secret));
  const searchTexts = createTextSearch(texts.flatMap(withBase64));
  const searchTokens = createTokenSearch(all.filter(isToken), digest);
  return withSpellings((text) =>
    [...searchTexts(text), ...searchTokens(text)].filter(({ start, end }) => !publicTexts?.has(text.slice(start, end))),
  );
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
