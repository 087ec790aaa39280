/**
 * Finds what may be a credential among the values that Helm has stored with a release.
 * Invariant: only the last release decides. If a chart or values file had a say, its author could list guesses there.
 */
import { asMap, listScalars, mapChildren, type Value, valueAt } from "../../../../shared/fieldpath/value.ts";
import { listReferencedNames } from "../../../../shared/masking/chartSecrets.ts";
import { findLikelySecrets, mapTexts } from "../../../../shared/masking/likelySecrets.ts";
import { hasSecretKind } from "../../../../shared/masking/maskSecret.ts";
import { replaceRanges } from "../../../../shared/masking/ranges.ts";
import { minSecretLength } from "../../../../shared/masking/settingValues.ts";
import { listNestedMapKeys } from "../../../../shared/masking/storedValues.ts";

/** Replaces each text, or part of one, that may be a credential. White space around it stays. */
export type CredentialReplacer = (values: Value, replace: (credential: string) => string) => Value;

/** `supplied` are the values that the last release was given, and `lastObjects` what `lastTemplates` made of them. */
export function createCredentialReplacer(
  supplied: Value,
  lastObjects: readonly Value[],
  lastTemplates: readonly string[],
): CredentialReplacer {
  const { shownText, hiddenText, secretText } = sortTexts(lastObjects);
  const references = listReferencedNames(lastObjects);
  const isNeverShown = (text: string): boolean => {
    const unshownLines = text
      .split("\n")
      .map((line) => line.trim())
      .filter((line) => line.length >= minSecretLength && !occursIn(shownText, line));
    if (unshownLines.length === 0) return false;
    // A text that occurs nowhere may be a password that was hashed or is not used yet, so it is judged as if its name
    // said so. A word that a template quotes is one of the chart's choices, such as an architecture.
    const isChoice = lastTemplates.some((template) => template.includes(JSON.stringify(text)));
    return (
      unshownLines.some((line) => occursIn(hiddenText, line)) ||
      (!isChoice && findLikelySecrets(text, "credential").length > 0)
    );
  };
  const suppliedTexts = [...new Set(listScalars(supplied).filter(isTextOrNumber).map(String))];
  const isTooCostly = countLines(suppliedTexts) * (shownText.length + hiddenText.length) > maxSearchedCharacters;
  const wholeTexts = new Set(suppliedTexts.filter((text) => isTooCostly || isNeverShown(text)));
  // The value of `auth.existingPasswordSecret` names an object.
  const isReference = (text: string): boolean => references.has(text) && !secretText.includes(`\n${text}\n`);

  return (values, replace) => {
    const replaceTrimmed = (text: string): string =>
      text.replace(text.trim(), (trimmed) => trimmed && replace(trimmed));
    const replaceWholeTexts = (value: Value): Value =>
      isTextOrNumber(value) && wholeTexts.has(String(value))
        ? replaceTrimmed(String(value))
        : mapChildren(value, replaceWholeTexts);
    return replaceWholeTexts(
      mapTexts(values, "plain", (text, likely) =>
        wholeTexts.has(text) || isReference(text) ? text : replaceRanges(text, likely, replaceTrimmed),
      ),
    );
  };
}

/** If the search for the stored texts may take more, all of them count as credentials. */
const maxSearchedCharacters = 20_000_000_000;

function countLines(texts: readonly string[]): number {
  return texts.reduce((count, text) => count + text.split("\n").length, 0);
}

function isTextOrNumber(value: Value): boolean {
  return typeof value === "string" || typeof value === "number" || typeof value === "bigint";
}

/** Templates may print a line as JSON. */
function occursIn(text: string, line: string): boolean {
  const escaped = JSON.stringify(line).slice(1, -1);
  return text.includes(line) || (escaped !== line && text.includes(escaped));
}

/** Sorts the objects' texts by whether a report shows them. `secretText` is the part of `hiddenText` that Secrets hold. */
function sortTexts(objects: readonly Value[]): Record<"shownText" | "hiddenText" | "secretText", string> {
  const hiddenParts: string[] = [];
  const hide = (part: string): string => {
    hiddenParts.push(part);
    return "\n";
  };
  const shownObjects = objects.map((object) =>
    hasSecretKind(object)
      ? (valueAt(object, "metadata", "name") ?? null)
      : mapTexts(object, "plain", (text, likely) => replaceRanges(text, likely, hide)),
  );
  const secretTexts = objects.filter(hasSecretKind).flatMap((secret) => {
    const data = [...asMap(valueAt(secret, "data")).values()].map(String);
    const decoded = data.map((encoded) => Buffer.from(encoded, "base64").toString());
    return [...data, ...decoded, ...listScalars(valueAt(secret, "stringData") ?? null).map(String)];
  });
  const secretText = `\n${secretTexts.join("\n")}\n`;
  return {
    shownText: [...new Set(shownObjects.flatMap(listKeysAndTexts))].join("\n"),
    hiddenText: secretText + hiddenParts.join("\n"),
    secretText,
  };
}

function listKeysAndTexts(value: Value): readonly string[] {
  return [...listNestedMapKeys(value), ...listScalars(value).map(String)];
}
