/** Hides the values that Helm has stored with a release, where a new rendering would reveal them. */
import { appendToPointer } from "../fieldpath/jsonPointer.ts";
import { isList, isMap, listScalars, type Value } from "../fieldpath/value.ts";
import { encodeBase64 } from "../util/encoding.ts";
import { hasSecretKind } from "./maskSecret.ts";

/** Shorter values are not treated as secret, since they match other text by chance. */
export const minSecretLength = 4;

/**
 * The most characters that are searched for a release's stored values. Once this limit is exceeded, a text counts as
 * secret unless the last release already had it outside a Secret.
 */
const maxSearchedCharacters = 1_000_000_000;

interface MaskedObject {
  readonly value: Value;
  /** The JSON pointers of the placeholders. */
  readonly hiddenPointers: readonly string[];
  /** The JSON pointers of the maps that lost entries. */
  readonly incompletePointers: readonly string[];
}

/**
 * Creates a function that hides a release's stored values in a newly rendered object. A stored value counts as secret
 * if the last release had it only in Secrets, or did not render it at all.
 *
 * A field that would reveal such a value is replaced with `placeholder`. Map entries whose keys would reveal such a
 * value are replaced with a single placeholder entry, so that the object does not count as unchanged.
 */
export function createStoredValueMask(
  storedValues: Value,
  lastObjects: readonly Value[],
  placeholder: string,
): (object: Value) => MaskedObject {
  const publicValues = lastObjects.flatMap((object) => (hasSecretKind(object) ? [] : listScalarTexts(object)));
  const revealsSecret = createRevealsSecretPredicate(storedValues, publicValues);
  const isSecretKey = createRevealsSecretPredicate(storedValues, [
    ...publicValues,
    ...lastObjects.flatMap(listNestedMapKeys),
  ]);
  return (object) => {
    const hiddenPointers: string[] = [];
    const incompletePointers: string[] = [];
    function hideSecrets(value: Value, pointer: string): Value {
      if (isMap(value)) {
        const shownEntries = [...value].filter(([key]) => !isSecretKey(key));
        const map = new Map(
          shownEntries.map(([key, child]) => [key, hideSecrets(child, appendToPointer(pointer, key))]),
        );
        if (map.size === value.size) return map;
        incompletePointers.push(pointer);
        hiddenPointers.push(appendToPointer(pointer, placeholder));
        return map.set(placeholder, placeholder);
      }
      if (isList(value)) return value.map((item, index) => hideSecrets(item, `${pointer}/${index}`));
      if (!listScalarTexts(value).some(revealsSecret)) return value;
      hiddenPointers.push(pointer);
      return placeholder;
    }
    const value = hasSecretKind(object) ? object : hideSecrets(object, "");
    return { value, hiddenPointers, incompletePointers };
  };
}

/**
 * Creates a predicate for whether a text contains one of the release's stored values that is not public yet.
 * `shownTexts` are the public texts: anyone who may read the last release's objects can already see them.
 */
function createRevealsSecretPredicate(storedValues: Value, shownTexts: readonly string[]): (text: string) => boolean {
  const publicTexts = new Set(shownTexts);
  const joinedPublicTexts = [...publicTexts].join("\n");
  // Also search for each value's lines, JSON escape and base64 form, since templates indent, quote and encode values.
  const encodedForms = listScalarTexts(storedValues).flatMap((text) =>
    text.length < minSecretLength ? [] : [...text.split("\n"), JSON.stringify(text).slice(1, -1), encodeBase64(text)],
  );
  const candidates = [...new Set(encodedForms.map((form) => form.trim()))].filter(
    (form) => form.length >= minSecretLength && !publicTexts.has(form),
  );
  let searchedCharacters = 0;
  const isOverLimit = (text: string): boolean => {
    searchedCharacters += text.length;
    return searchedCharacters > maxSearchedCharacters;
  };
  return (text) =>
    !publicTexts.has(text) &&
    candidates.some(
      (candidate) =>
        isOverLimit(text) ||
        (text.includes(candidate) && (isOverLimit(joinedPublicTexts) || !joinedPublicTexts.includes(candidate))),
    );
}

function listScalarTexts(value: Value): readonly string[] {
  return listScalars(value).flatMap((scalar) => (typeof scalar === "boolean" ? [] : String(scalar)));
}

export function listNestedMapKeys(value: Value): readonly string[] {
  if (isMap(value)) return [...value].flatMap(([key, child]) => [key, ...listNestedMapKeys(child)]);
  return isList(value) ? value.flatMap(listNestedMapKeys) : [];
}
