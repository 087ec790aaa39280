/** Colours and weights for a terminal. Node has `util.styleText` only since 20.12. */

/** The codes that switch each style on and off. */
const codesByStyle = {
  bold: [1, 22],
  dim: [2, 22],
  red: [31, 39],
  green: [32, 39],
  yellow: [33, 39],
  blue: [34, 39],
  cyan: [36, 39],
} as const;

export type Style = keyof typeof codesByStyle;

export function styleText(style: Style, text: string): string {
  const [on, off] = codesByStyle[style];
  return `\u001b[${on}m${text}\u001b[${off}m`;
}
