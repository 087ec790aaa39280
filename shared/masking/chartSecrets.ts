/**
 * Collects a chart's values whose name suggests a secret, such as `auth.password`. A template may put one anywhere, so
 * they count among the secrets of the release. Only their tokens are kept.
 */

import { isList, isMap, stringAt, type Value } from "../fieldpath/value.ts";
import { collectSecrets, type Secrets } from "./hiddenValues.ts";
import { isPlainText } from "./settingValues.ts";
import { type KeyedHashFunction, maskText } from "./tokens.ts";

export function collectChartSecrets(values: readonly Value[], digest: KeyedHashFunction): Secrets {
  // In a list, a map of values is not taken for a Secret.
  return collectSecrets(values).flatMap(({ text, isSuspected }) =>
    isPlainText(text) ? [] : { text: maskText(text, digest), isSuspected },
  );
}

/** Drops those that name an object or one of its keys, as the value of `auth.existingPasswordSecret` does. */
export function withoutReferences(secrets: Secrets, objects: readonly Value[], digest: KeyedHashFunction): Secrets {
  if (secrets.length === 0) return secrets;
  const tokens = new Set([...listReferencedNames(objects)].map((text) => maskText(text, digest)));
  return secrets.filter(({ text }) => !tokens.has(text));
}

/** Lists the names of objects and of their keys. */
export function listReferencedNames(objects: readonly Value[]): ReadonlySet<string> {
  const references = new Set<string>();
  function visit(value: Value): void {
    if (isList(value)) value.forEach(visit);
    if (!isMap(value)) return;
    for (const [key, child] of value) {
      const isReference = /^(?:name|secretName)$/.test(key) || (key === "key" && stringAt(value, "name") !== undefined);
      if (isReference && typeof child === "string") references.add(child);
      else visit(child);
    }
  }
  visit(objects);
  return references;
}
