/**
 * The stand-ins that a chart gets for the values of a Secret that it looks up. A chart can print whatever it gets, in
 * any encoding. Invariant: a stand-in derives from the Secret's name and key, and shows only that the value is not empty.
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
export const secondStandInPrefix = "DummyText";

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
export function createSecondStandIn({ secretName, key }: SecretEntry): string {
  const digits = [...sha256(`${secretName}/${key}`).slice(0, 25)];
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

/** Replaces the stand-ins that are keys of `replacements`. */
export function replaceStandIns(text: string, replacements: ReadonlyMap<string, string>): string {
  return text.replace(standInPattern, (standIn) => replacements.get(standIn) ?? standIn);
}

export function containsStandIn(text: string): boolean {
  return text.search(standInPattern) >= 0;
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
