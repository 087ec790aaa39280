/**
 * The stand-ins that a chart gets for the values of a Secret that it looks up, and for stored credentials. A chart can
 * print whatever it gets, in any encoding.
 * Invariant: a stand-in derives from where its value is kept, and shows only that the value is not empty.
 */

import { asMap, mapValues, stringAt, type Value, type ValueMap, valueAt } from "../../../../shared/fieldpath/value.ts";
import { sha256 } from "../../../io/remoteSources/public.ts";

/** Names a value of a Secret in the release's namespace. */
export interface SecretEntry {
  readonly secretName: string;
  /** A key of `data`, or an annotation's name after "annotations/". */
  readonly key: string;
}

// Each prefix has nine bytes, so that it is a prefix in base64 too.
const standInPrefix = "StandInAa";
const secondStandInPrefix = "DummyText";

/** A text that holds a second stand-in has one of these, also if it is encoded as a whole in base64. */
export const secondStandInMarks: readonly string[] = [
  secondStandInPrefix,
  ...["", "x", "xx"].map((lead) => btoa(lead + secondStandInPrefix).slice(4, 12)),
];

const standInPattern = new RegExp(
  [
    `${standInPrefix}\\w{22}`,
    `${secondStandInPrefix}\\w{25}`,
    `${btoa(standInPrefix)}[\\w+/]{30}==`,
    `${btoa(secondStandInPrefix)}[\\w+/]{34}==`,
  ].join("|"),
  "g",
);

export function createStandIn({ secretName, key }: SecretEntry): string {
  return standInPrefix + sha256(`${secretName}/${key}`).slice(0, 22);
}

/** The stand-in for a second rendering. It differs from the first one in its length and in every character. */
export function createSecondStandIn(standIn: string): string {
  const digits = [...sha256(standIn).slice(0, 25)];
  return secondStandInPrefix + digits.map((digit) => (Number.parseInt(digit, 16) + 16).toString(32)).join("");
}

const publicFields: ReadonlySet<string> = new Set(["apiVersion", "kind", "type", "immutable"]);

/** Gives a Secret stand-ins for its values, and for its annotations, which may hold copies of them. */
export function insertStandIns(secret: ValueMap): { readonly secret: Value; readonly entries: readonly SecretEntry[] } {
  const secretName = stringAt(secret, "metadata", "name") ?? "";
  const entries: SecretEntry[] = [];

  function replaceValue(value: Value, key: string): string {
    if (value === "" || value === null) return "";
    entries.push({ secretName, key });
    return createStandIn({ secretName, key });
  }

  const replaceAnnotations = (annotations: Value): Value =>
    mapValues(asMap(annotations), (value, name) => replaceValue(value, `annotations/${name}`));
  const secretWithStandIns = mapValues(secret, (field, name) => {
    if (name === "data") return mapValues(asMap(field), (value, key) => btoa(replaceValue(value, key)));
    if (name === "metadata")
      return mapValues(asMap(field), (value, key) => (key === "annotations" ? replaceAnnotations(value) : value));
    return publicFields.has(name) ? field : undefined;
  });
  return { secret: secretWithStandIns, entries };
}

/** Replaces the stand-ins that are keys of `replacements`, also within a text that is encoded in base64. */
export function replaceStandIns(text: string, replacements: ReadonlyMap<string, string>): string {
  const replaceIn = (plainText: string): string =>
    plainText.replace(standInPattern, (standIn) => replacements.get(standIn) ?? standIn);
  return replaceIn(text).replace(encodedTextPattern, (encoded) => {
    const decoded = decodeBase64Text(encoded);
    const replaced = replaceIn(decoded);
    return replaced === decoded ? encoded : Buffer.from(replaced).toString("base64");
  });
}

/** Replaces only the stand-ins that were encoded by themselves, where no template can have quoted or indented them. */
export function replaceEncodedStandIns(text: string, replacements: ReadonlyMap<string, string>): string {
  return text.replace(encodedTextPattern, (encoded) => replacements.get(encoded) ?? encoded);
}

export function containsStandIn(text: string): boolean {
  const decodedTexts = (text.match(encodedTextPattern) ?? []).map(decodeBase64Text);
  return [text, ...decodedTexts].some((one) => one.search(standInPattern) >= 0);
}

const encodedTextPattern = /[A-Za-z\d+/]{40,}={0,2}/g;

function decodeBase64Text(encoded: string): string {
  return Buffer.from(encoded, "base64").toString();
}

/**
 * Lists the fields of a rendered Secret that hold the stand-in of their own key, and so keep their live value. Pass
 * `mask` for a masked Secret.
 */
export function listKeptFields(
  object: Value,
  mask?: (text: string) => string,
): readonly (readonly [section: string, key: string])[] {
  if (stringAt(object, "kind") !== "Secret") return [];
  const secretName = stringAt(object, "metadata", "name") ?? "";
  return ["data", "stringData"].flatMap((section) => {
    const encode = mask ?? (section === "data" ? btoa : String);
    return [...asMap(valueAt(object, section))]
      .filter(([key, value]) => value === encode(createStandIn({ secretName, key })))
      .map(([key]) => [section, key] as const);
  });
}
