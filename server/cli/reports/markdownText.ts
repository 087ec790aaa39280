/** The Markdown of a pull request comment: code for others' text, folds, and sections that fit GitHub's limit. */
import { sanitizeLine } from "../terminal/printable.ts";

export interface MarkdownSection {
  readonly title: string;
  readonly items: readonly string[];
  /**
   * Whether the section is a fold with the title as its summary. Otherwise it has a heading, and only its later items
   * are folded.
   */
  readonly isFolded?: boolean;
}

/**
 * GitHub limits a comment to 65,536 characters. The difference is left for headings and the notes about omitted items.
 */
const maxCommentBytes = 62_000;
const maxSpanLength = 1_000;
const maxVisibleItems = 10;

export function printSections(allSections: readonly MarkdownSection[]): readonly string[] {
  const sections = allSections.filter(({ items }) => items.length > 0);
  let remainingBytes = maxCommentBytes;
  return sections.map(({ title, items, isFolded }, index) => {
    // Reserve space for each later section, so that a long one cannot crowd them out.
    const reservedBytes = 4_000 * (sections.length - 1 - index);
    const includedItems = items.filter((item) => {
      const size = Buffer.byteLength(item) + 1;
      if (size > remainingBytes - reservedBytes) return false;
      remainingBytes -= size;
      return true;
    });
    const omittedCount = items.length - includedItems.length;
    const omission = omittedCount > 0 ? [`${omittedCount} more did not fit into a comment.`] : [];
    if (isFolded) return fold(title, [includedItems.join("\n"), ...omission].join("\n\n"));
    const visibleItems = includedItems.slice(0, maxVisibleItems);
    const laterItems = includedItems.slice(maxVisibleItems);
    const laterFold = laterItems.length > 0 ? [fold(`${laterItems.length} more`, laterItems.join("\n"))] : [];
    return [`#### ${title}`, visibleItems.join("\n").trimEnd(), ...laterFold, ...omission].join("\n\n");
  });
}

/** `summary` is HTML, and `body` is Markdown. */
export function fold(summary: string, body: string, isOpen = false): string {
  return `<details${isOpen ? " open" : ""}><summary>${summary}</summary>\n\n${body.trimEnd()}\n\n</details>`;
}

export function toCodeSpan(text: string): string {
  const line = sanitizeLine(text.length > maxSpanLength ? `${text.slice(0, maxSpanLength)}…` : text);
  const fence = chooseCodeFence(line, 1);
  return `${fence} ${line} ${fence}`;
}

/** Like `toCodeSpan`, for the summary of a fold, where Markdown is not parsed. */
export function toCodeElement(text: string): string {
  return `<code>${text.replace(/[^\w ./-]/gu, (character) => `&#${character.codePointAt(0)};`)}</code>`;
}

/** The lines must be sanitized. */
export function toCodeBlock(lines: readonly string[], language = ""): string {
  const text = lines
    .map((line) => (line.length > maxSpanLength ? `${line.slice(0, maxSpanLength)}…` : line))
    .join("\n");
  const fence = chooseCodeFence(text, 3);
  return `${fence}${language}\n${text}\n${fence}`;
}

/** Joins the first three texts, and counts the others. */
export function listFirst(texts: readonly string[], toCode: (text: string) => string = toCodeSpan): string {
  return texts.slice(0, 3).map(toCode).join(", ") + (texts.length > 3 ? ` and ${texts.length - 3} more` : "");
}

/** Returns a code fence that is longer than any run of backticks in the text. */
function chooseCodeFence(text: string, minLength: number): string {
  return "`".repeat(
    [...text.matchAll(/`+/g)].reduce((length, [backtickRun]) => Math.max(length, backtickRun.length + 1), minLength),
  );
}
