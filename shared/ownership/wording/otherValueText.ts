/** Words a value that a field had or will get, for a sentence beside its live value. */

import type { FieldPath } from "../../fieldpath/pathElement.ts";
import { isCollection, type Value } from "../../fieldpath/value.ts";
import { findDifferingTags } from "../../manifest/imageReference.ts";
import { maskLikelySecrets } from "../../masking/likelySecrets.ts";
import { containsMaskToken } from "../../masking/tokens.ts";
import { shortenDifferingValues } from "./differingText.ts";
import { formatShortValue } from "./words.ts";

const maxLength = 40;

/** "1.27", "256Mi", `"info"`. Undefined if either value is hidden, or if a short text would mislead. */
export function formatOtherValue(path: FieldPath, value: Value, live: Value): string | undefined {
  if (containsMaskToken([value, live].map((one) => maskLikelySecrets(one, path, () => "")))) return undefined;
  if (isCollection(value)) {
    const text = formatShortValue(value, maxLength + 1);
    return text.length > maxLength ? undefined : text;
  }
  if (typeof value !== "string") return formatShortValue(value);
  if (value.includes("\n")) return undefined;
  const text = findDifferingTags(path, value, live)?.[0] ?? value;
  if (text.length > maxLength) return shortenDifferingValues(value, live, maxLength)[0];
  // A plain word needs its quotes, or it reads as part of the sentence.
  return /^\S+$/.test(text) && /\d/.test(text) ? text : formatShortValue(text);
}
