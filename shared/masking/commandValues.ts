/** Decides which values of a deploy command may be printed. */

import { encodeUtf8 } from "../util/encoding.ts";
import { findLikelySecrets } from "./likelySecrets.ts";
import { judgeName, namesSecret, type Secrecy } from "./secretNames.ts";
import { isHarmless, minSecretLength } from "./settingValues.ts";
import { describeHiddenValue } from "./tokens.ts";

/** Judges the name of a chart value, such as `auth.rootPassword`, key by key. */
function judgeValueName(name: string): Secrecy {
  return name.split(/(?<!\\)\./).reduce(judgeName, "plain");
}

/**
 * Whether the value of a `--set` flag must be hidden. Like a stored value, it is shown only if it is too short to be a
 * secret, or if the release has it outside a Secret anyway. `publicTexts` are the scalars of those objects.
 */
export function mustHideSetValue(name: string, text: string, publicTexts: readonly string[]): boolean {
  if (isHarmless(text)) return false;
  if (mayBeCredential(name, text)) return true;
  return text.length >= minSecretLength && !publicTexts.some((publicText) => publicText.includes(text));
}

/** Whether the value of a `--set` flag must not be stored in a file: by its name, the keys inside it, or its looks. */
export function looksSecret(name: string, text: string): boolean {
  if (isHarmless(text)) return false;
  // JSON has keys of its own, and a list's item may be named by a value, as in `env[0].name=DB_PASSWORD`.
  const hasKeys = /[{=]/.test(text) || name.includes("[");
  const hasSecretKey = hasKeys && text.split(/[^\w.-]+/).some((word) => namesSecret(judgeName("plain", word)));
  return hasSecretKey || mayBeCredential(name, text);
}

function mayBeCredential(name: string, text: string): boolean {
  return findLikelySecrets(text, judgeValueName(name)).length > 0 || hideLogin(text) !== text;
}

export function describeHiddenText(text: string): string {
  return describeHiddenValue(encodeUtf8(text).length);
}

/** Removes the login and the query of an address, either of which may hold a token. Any other text stays as it is. */
export function hideLogin(text: string): string {
  const schemeEnd = text.indexOf("://") + 3;
  if (schemeEnd < 3) return text;
  const [address = ""] = text.slice(schemeEnd).split("?", 1);
  const [authority = ""] = address.split("/", 1);
  return text.slice(0, schemeEnd) + address.slice(authority.lastIndexOf("@") + 1);
}
