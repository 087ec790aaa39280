/**
 * Splits a message into sentences at each ". ". A period inside quotes or parentheses is part of a quoted value and
 * does not end a sentence. After a quote or parenthesis that is never closed, the rest of the text stays in one piece.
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

/**
 * Whether the period at `periodIndex` does not end a sentence. Error messages of other programs contain "e.g." and
 * "...", and a command may end in the path ".".
 */
function endsInAbbreviation(text: string, periodIndex: number): boolean {
  return /(?:e\.g|i\.e|[. ])$/.test(text.slice(Math.max(0, periodIndex - 3), periodIndex));
}
