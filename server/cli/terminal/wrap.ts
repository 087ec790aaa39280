/** Breaks prose between words, since a terminal would break it inside one. */

import { countColumns } from "./printable.ts";

/** A word that is longer than `width` stays whole. */
function wrapWords(text: string, width: number): readonly string[] {
  const [first = "", ...words] = text.split(" ");
  const lines: string[] = [];
  let line = first;
  let lineWidth = countColumns(first);
  for (const word of words) {
    const wordWidth = countColumns(word);
    if (lineWidth + 1 + wordWidth <= width || line === "") {
      line += ` ${word}`;
      lineWidth += 1 + wordWidth;
    } else {
      lines.push(line);
      line = word;
      lineWidth = wordWidth;
    }
  }
  return [...lines, line];
}

/** Prints `text` after `lead`, and indents its further lines to match. Without `columns`, it stays one line. */
export function wrapAfter(lead: string, text: string, columns: number | undefined): readonly string[] {
  const indentation = " ".repeat(lead.length);
  const lines = columns === undefined ? [text] : wrapWords(text, columns - lead.length);
  return lines.map((line, index) => (index === 0 ? lead : indentation) + line);
}
