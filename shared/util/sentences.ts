/**
 * Splits a message into the sentences that ". " joins. A period inside quotes or parentheses belongs to a quoted value
 * and ends nothing, so after an unclosed one the rest stays in one piece.
 */
export function splitSentences(text: string): readonly string[] {
  const sentences: string[] = [];
  let start = 0;
  let depth = 0;
  let quote: string | undefined;
  for (let index = 0; index < text.length; index++) {
    const character = text[index];
    if (quote !== undefined) {
      if (character === "\\") index++;
      else if (character === quote) quote = undefined;
    } else if (character === '"' || character === "`") quote = character;
    else if (character === "(") depth++;
    else if (character === ")") depth = Math.max(0, depth - 1);
    else if (depth === 0 && text.startsWith(". ", index) && !endsInAbbreviation(text, index)) {
      sentences.push(text.slice(start, index));
      start = index + 2;
    }
  }
  if (start < text.length) sentences.push(text.slice(start));
  return sentences;
}

/** The errors of other programs have "e.g." and "...", and a command may end in the path ".". */
function endsInAbbreviation(text: string, periodIndex: number): boolean {
  return /(?:e\.g|i\.e|[. ])$/.test(text.slice(Math.max(0, periodIndex - 3), periodIndex));
}
