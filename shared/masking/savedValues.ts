/**
 * The hidden values in a file that `save` wrote. Their tokens have no hash, so nothing can be compared with them: each
 * is taken to be what the manifest has, and is reported as not checked.
 */

import { lastAppliedAnnotation } from "../apply/lastApplied.ts";
import { parseJson, printJson } from "../fieldpath/json.ts";
import { mapChildren, someString, stringAt, type Value } from "../fieldpath/value.ts";
import { withValueAtKeyPath } from "../manifest/setValue.ts";
import { fitsMask, replaceMaskedParts } from "./maskedParts.ts";
import { hasUnhashedToken, removeTokenHashes } from "./tokens.ts";

/** A hash is of no use in another process, and would let a reader tell equal values. */
export function toSavedForm(masked: Value): Value {
  return typeof masked === "string" ? removeTokenHashes(masked) : mapChildren(masked, toSavedForm);
}

interface FilledObject {
  readonly object: Value;
  /** The keys and variables whose values were taken from the manifest. */
  readonly uncheckedNames: readonly string[];
}

const lastAppliedKeys = ["metadata", "annotations", lastAppliedAnnotation];

/** Undefined if the object has no hidden value of a saved file. A part whose visible text differs stays masked. */
export function fillSavedValues(saved: Value, manifest: Value): FilledObject | undefined {
  if (!someString(saved, hasUnhashedToken)) return undefined;
  const names = new Set<string>();
  const fill = (masked: Value): Value =>
    replaceMaskedParts(masked, manifest, (part, own, name) => {
      if (!hasUnhashedToken(part) || !fitsMask(part, own)) return part;
      names.add(name);
      return own;
    }) ?? masked;
  const object = fill(saved);
  const lastApplied = stringAt(saved, ...lastAppliedKeys);
  const { value, problem } = parseJson(lastApplied ?? "");
  return {
    // kubectl ends the annotation with a line break.
    object: problem === undefined ? withValueAtKeyPath(object, lastAppliedKeys, `${printJson(fill(value))}\n`) : object,
    uncheckedNames: [...names],
  };
}
