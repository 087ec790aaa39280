/** Prints and edits the text of a kustomize patch. */

import { listScalars, type Value } from "../../../../shared/fieldpath/value.ts";
import { printYaml } from "../../../../shared/manifest/printYaml.ts";
import {
  type KeyPath,
  parseYamlDocumentAt,
  setValueInYamlText,
  valueAtKeyPath,
} from "../../../../shared/manifest/setValue.ts";

/**
 * Edits the text of a patch until it has the value, so that its comments stay. The patch is the document at `offset`,
 * or the string at `keys` in it.
 */
export function rewritePatch(fileText: string, offset: number, keys: KeyPath, value: Value): string | undefined {
  if (keys.length === 0) return setValueInYamlText(fileText, offset, [], value);
  const patchText = String(valueAtKeyPath(parseYamlDocumentAt(fileText, offset)?.value, keys));
  const edited = setValueInYamlText(patchText, patchText.length, [], value);
  return edited && setValueInYamlText(fileText, offset, keys, keepLastLineBreak(edited, value));
}

export function printPatch(patch: Value): string {
  const text = printYaml(patch, { indent: 2, indentSeq: true });
  return endsWithLineBreak(patch) ? keepLastLineBreak(text, patch) : text.trimEnd();
}

/**
 * Kustomize trims a patch, and with it the last line break of a block scalar at its end. A comment keeps that line
 * break inside.
 */
function keepLastLineBreak(text: string, patch: Value): string {
  if (!endsWithLineBreak(patch) || text.trimEnd().endsWith(lineBreakComment)) return text;
  return `${text}${text.endsWith("\n") ? "" : "\n"}${lineBreakComment}`;
}

const lineBreakComment = "# This line keeps the line break above.";

function endsWithLineBreak(patch: Value): boolean {
  return String(listScalars(patch).at(-1)).endsWith("\n");
}
