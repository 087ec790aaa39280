/** The elements that all parts of the review use. Parameters named `html` are markup, and all others are text. */

import type { ReviewAction } from "./model.ts";

/** `key` identifies the button across renders, so that it keeps the focus when the markup is replaced. */
export function renderButton(
  style: string,
  key: string,
  action: ReviewAction,
  html: string,
  attributes: Readonly<Record<string, string>> = {},
): string {
  const entries = Object.entries({ "data-key": key, "data-action": JSON.stringify(action), ...attributes });
  const attributesHtml = entries.map(([name, value]) => `${name}="${escapeHtml(value)}"`).join(" ");
  return `<button class="${style}" ${attributesHtml}>${html}</button>`;
}

interface Fold {
  readonly style: string;
  /** Identifies the fold across renders. */
  readonly key: string;
  readonly summary: string;
  readonly startsOpen?: boolean;
}

export function renderFold({ style, key, summary, startsOpen }: Fold, html: string): string {
  const summaryHtml = `<summary data-key="${escapeHtml(key)}">${escapeHtml(summary)}</summary>`;
  return `<details class="${style}"${startsOpen ? " open" : ""}>${summaryHtml}${html}</details>`;
}

export function renderList(lines: readonly string[]): string {
  return `<ul>${lines.map((line) => `<li>${escapeHtml(line)}</li>`).join("")}</ul>`;
}

/** Renders a symbol that a screen reader replaces with `meaning`. */
export function renderSymbol(symbol: string, meaning = ""): string {
  const meaningHtml = meaning === "" ? "" : `<span class="unseen">${meaning} </span>`;
  return `<span class="symbol" aria-hidden="true">${symbol}</span>${meaningHtml}`;
}

/** Escapes text, and wraps each `--flag` in a span so that the browser does not break the line after its dashes. */
export function renderWithFlags(text: string): string {
  return escapeHtml(text).replace(/--[a-z-]+/g, '<span class="flag">$&</span>');
}

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
