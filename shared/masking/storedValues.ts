/** Hides the values that Helm has stored with a release, where a new rendering would reveal them. */
import { appendToPointer } from "../fieldpath/jsonPointer.ts";
import { isList, isMap, listScalars, type Value } from "../fieldpath/value.ts";
import { getOrCompute } from "../util/collections.ts";
import { hasSecretKind } from "./maskSecret.ts";
import { createTextSearch, type SecretSearch } from "./secretSearch.ts";
import { minSecretLength } from "./settingValues.ts";
import { withBase64, withSpellings } from "./spellings.ts";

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
  // Templates encode a value as a whole, and indent it line by line.
  const parts = listScalarTexts(storedValues).flatMap((text) => [text, ...text.split("\n").map((line) => line.trim())]);
  let searchedCharacters = 0;
  const verdicts = new Map<string, boolean>();
  const isPublic = (part: string): boolean =>
    getOrCompute(verdicts, part, () => {
      searchedCharacters += joinedPublicTexts.length;
      return searchedCharacters <= maxSearchedCharacters && joinedPublicTexts.includes(part);
    });
  const candidates = [...new Set(parts)].filter((part) => part.length >= minSecretLength && !publicTexts.has(part));
  const searchPlain = createTextSearch(candidates.flatMap(withBase64), true);
  const withoutPublic =
    (search: SecretSearch): SecretSearch =>
    (text) =>
      search(text).filter(({ start, end }) => !isPublic(text.slice(start, end)));
  // A value may be public as it is, or in the spelling that the text has.
  const search = withoutPublic(withSpellings(withoutPublic(searchPlain)));
  return (text) => candidates.length > 0 && !publicTexts.has(text) && search(text).length > 0;
}

function listScalarTexts(value: Value): readonly string[] {
  return listScalars(value).flatMap((scalar) => (typeof scalar === "boolean" ? [] : String(scalar)));
}

export function listNestedMapKeys(value: Value): readonly string[] {
  if (isMap(value)) return [...value].flatMap(([key, child]) => [key, ...listNestedMapKeys(child)]);
  return isList(value) ? value.flatMap(listNestedMapKeys) : [];
}
