/**
 * Decides what may be a credential outside a Secret. A value counts by its name, as the variable `DB_PASSWORD` does, or
 * by its form, as a long random run does. `secretNames.ts` judges a name, `settingValues.ts` the value under it,
 * `secretsInText.ts` the names in a text, and `secretForms.ts` the forms.
 */

import { lastAppliedAnnotation } from "../apply/lastApplied.ts";
import { parseJson, printJson } from "../fieldpath/json.ts";
import type { FieldPath } from "../fieldpath/pathElement.ts";
import { isList, isMap, listAt, mapItems, mapValues, stringAt, type Value } from "../fieldpath/value.ts";
import type { Range } from "../manifest/model.ts";
import { binarySearch } from "../util/collections.ts";
import { withoutScheme } from "./namesInLine.ts";
import { findCiphertexts } from "./objectDiffs.ts";
import { findPasswordsInItems } from "./passwordArguments.ts";
import { findPublicForms, isPublicForm } from "./publicForms.ts";
import { replaceRanges } from "./ranges.ts";
import { findSecretForms } from "./secretForms.ts";
import { judgeEntry, judgeItem, judgeName, type Secrecy, suggestsSecret } from "./secretNames.ts";
import { findSecretsInText, type LikelySecret } from "./secretsInText.ts";
import { isHarmless, isSettingValue } from "./settingValues.ts";
import { hasKeyedLines } from "./textLines.ts";
import { containsMaskToken, type KeyedHashFunction, maskLine, maskText, readMaskedByteLength } from "./tokens.ts";

/**
 * Replaces what may be a credential with tokens, or what `findHidden` makes of that. Returns the same instance if that is
 * nothing.
 */
export function maskLikelySecrets(
  value: Value,
  path: FieldPath,
  digest: KeyedHashFunction,
  findHidden: (text: string, likely: readonly LikelySecret[]) => readonly Range[] = (_, likely) => likely,
): Value {
  return mapTexts(value, judgePath(path), (text, likely) =>
    replaceRanges(text, findHidden(text, likely), (part) => (part === text ? maskText : maskLine)(part, digest)),
  );
}

/**
 * Replaces each text and number that may be hidden. `likely` has the parts of it that may be a credential. `command` is
 * the program of which a list holds the arguments.
 */
export function mapTexts(
  value: Value,
  secrecy: Secrecy,
  replace: (text: string, likely: readonly LikelySecret[]) => string,
  command: readonly Value[] = [],
): Value {
  if (isMap(value))
    return mapValues(value, (child, key) => {
      if (key === "managedFields") return child;
      if (key === lastAppliedAnnotation && typeof child === "string") return mapJsonTexts(child, replace);
      return mapTexts(
        child,
        judgeEntry(secrecy, key, (other) => stringAt(value, other)),
        replace,
        key === "args" ? [value.get("image") ?? "", ...listAt(value, "command")] : [],
      );
    });
  if (isList(value)) {
    const passwords = findPasswordsInItems(command, value);
    return mapItems(value, (item, index) =>
      mapTexts(item, judgeItem(secrecy, value[index - 1]), (text, likely) => {
        const found = withWords(text, passwords[index] ?? []).map((secret) => ({ ...secret, isArgument: true }));
        return replace(text, [...likely, ...found]);
      }),
    );
  }
  if (value === null || typeof value === "boolean" || secrecy === "reference" || secrecy === "opaque") return value;
  const text = String(value);
  if (readMaskedByteLength(text) !== undefined && !/\s./.test(text)) return value;
  const replaced = replace(text, findLikelySecrets(text, secrecy));
  return replaced === text ? value : replaced;
}

function mapJsonTexts(json: string, replace: Parameters<typeof mapTexts>[2]): Value {
  const { value, problem } = parseJson(json);
  if (problem !== undefined) return mapTexts(json, "plain", replace);
  const replaced = mapTexts(value, "plain", replace);
  return replaced === value ? json : printJson(replaced);
}

export function isInArguments(path: FieldPath): boolean {
  return path.findLast((step) => step.kind === "field")?.name === "args";
}

export function judgePath(path: FieldPath): Secrecy {
  const names = path.flatMap((step, index) => {
    if (step.kind !== "field") return [];
    const item = path[index - 1];
    return step.name === "value" && item?.kind === "key" ? item.keys.map((key) => String(key.value)) : step.name;
  });
  return names.reduce(judgeName, "plain");
}

export function findLikelySecrets(text: string, secrecy: Secrecy): readonly LikelySecret[] {
  if (secrecy === "reference" || secrecy === "opaque" || isHarmless(text)) return [];
  const isByLine = !suggestsSecret(secrecy) || secrecy === "user" || hasKeyedLines(text);
  const parts = withoutPublicForms(text, [
    ...findSecretsInText(text, isByLine ? secrecy : "plain"),
    ...withWords(text, findSecretForms(text, secrecy === "identifier")),
  ]);
  const ciphertexts = isByLine && parts.length === 0 ? [] : findCiphertexts(text);
  if (ciphertexts.length > 0) return parts.filter((secret) => !startsInOne(secret, ciphertexts));
  if (isByLine || containsMaskToken(text) || isSettingValue(secrecy, text)) return parts;
  return [{ start: 0, end: text.length, word: withoutScheme(text.trim()) }, ...parts];
}

export function withWords(text: string, ranges: readonly Range[]): readonly LikelySecret[] {
  return ranges.map(({ start, end }) => ({ start, end, word: text.slice(start, end) }));
}

/** A secret that starts with a public form may go on after it. One that starts inside it only took a name from it. */
function withoutPublicForms(text: string, secrets: readonly LikelySecret[]): readonly LikelySecret[] {
  const forms = secrets.length === 0 ? [] : findPublicForms(text);
  return secrets.filter(({ start, end }) => {
    const form = findNextRange(start, forms);
    if (form === undefined || form.start > start) return true;
    return form.start === start && form.end < end && !isPublicForm(text.slice(start, end));
  });
}

/** Whether a secret starts in one of the sorted ranges, or at the quote before it. */
function startsInOne({ start }: Range, ranges: readonly Range[]): boolean {
  return (findNextRange(start, ranges)?.start ?? Number.POSITIVE_INFINITY) <= start + 1;
}

/** Finds the first of the sorted ranges that ends after an offset. */
function findNextRange(offset: number, ranges: readonly Range[]): Range | undefined {
  return ranges[binarySearch(0, ranges.length, (index) => (ranges[index]?.end ?? 0) > offset)];
}
