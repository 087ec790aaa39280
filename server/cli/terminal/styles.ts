import util from "node:util";

export type Style = "bold" | "dim" | "red" | "green" | "yellow" | "blue" | "cyan";

/** Styles a text whatever stdout is, since the caller has followed `--color`. */
export function styleText(style: Style, text: string): string {
  return util.styleText(style, text, { validateStream: false });
}
