/** Fits the texts of lenses and of the status item into a narrow editor. */

import type { StatusBarState } from "../messages.ts";

export const maxLineLength = 80;

/** Leaves out the last words of a text that is too long, so that no name is cut unless it fills the line. */
export function fitWords(text: string, maxLength: number = maxLineLength): string {
  if (text.length <= maxLength) return text;
  const wordEnd = text.lastIndexOf(" ", maxLength - 1);
  return `${text.slice(0, wordEnd > 0 ? wordEnd : maxLength - 1).replace(/(?: ·|[,:])$/, "")}…`;
}

/** The tooltip of a status that is cut starts with its whole text. */
export function fitStatus(status: StatusBarState, maxLength: number = maxLineLength): StatusBarState {
  const { text, tooltip } = status;
  return text.length <= maxLength
    ? status
    : { ...status, text: fitWords(text, maxLength), tooltip: `${text}\n${tooltip}` };
}
