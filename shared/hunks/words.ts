/** Merges single lines by their words, as `lines.ts` merges texts by their lines. */

import { mergeLines } from "./lines.ts";

/** Undefined if both sides changed the same words, or adjacent ones. */
export function mergeWords(base: string, file: string, live: string): string | undefined {
  if ([base, file, live].some((text) => text.includes("\n"))) return undefined;
  const toLines = (text: string): string => text.replace(/[\w.-]+|./gsu, "$&\n");
  const merge = mergeLines(toLines(base), toLines(file), toLines(live));
  return "text" in merge ? merge.text.replaceAll("\n", "") : undefined;
}
