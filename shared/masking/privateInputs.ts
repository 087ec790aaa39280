/** Recognizes the values of an input that must stay out of Git, such as an ignored values file, in an edited text. */

import { listScalarTexts, type Value } from "../fieldpath/value.ts";
import { encodeBase64 } from "../util/encoding.ts";
import { minSecretLength } from "./settingValues.ts";

/** An input of a rendering whose values no edit may copy. It holds them in a function, so no report can print them. */
export interface PrivateInput {
  /** Names the input after "a value from": "secrets.yaml, which Git ignores". */
  readonly name: string;
  /** The input's own file, if edits may go into it. */
  readonly file?: string;
  /** A keyed hash of the input, which tells a cache that it has changed. */
  readonly digest: string;
  /** Whether an edit brings one of the input's values into a text that lacked it. */
  isCopiedBy(textBefore: string, textAfter: string): boolean;
}

/**
 * Creates the `isCopiedBy` of an input. A value that occurs in one of the public texts is no secret. Both callbacks run
 * only once an edit is judged.
 */
export function createCopyDetector(
  readValues: () => Value,
  listPublicTexts: () => readonly string[],
): PrivateInput["isCopiedBy"] {
  let secrets: readonly string[] | undefined;
  return (textBefore, textAfter) => {
    secrets ??= listSecretForms(readValues(), listPublicTexts());
    const before = removeQuoting(textBefore);
    const after = removeQuoting(textAfter);
    return secrets.some((secret) => after.includes(secret) && !before.includes(secret));
  };
}

/** Lists each line of a value, and its base64 form, since templates indent and encode values. */
function listSecretForms(values: Value, publicTexts: readonly string[]): readonly string[] {
  const publicText = publicTexts.map(removeQuoting).join("\n");
  const forms = listScalarTexts(values)
    .filter((text) => text.length >= minSecretLength && text !== "true" && text !== "false")
    .flatMap((text) => [...text.split("\n"), encodeBase64(text)])
    .map(removeQuoting);
  return [...new Set(forms)].filter((form) => form.length >= minSecretLength && !publicText.includes(form));
}

/** Removes the characters that YAML and JSON add or escape when they quote and fold a value. */
function removeQuoting(text: string): string {
  return text.replace(/\\u00(?:26|3c|3e)|[\s\\"'&<>]/g, "");
}
