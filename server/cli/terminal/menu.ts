/** A menu for the arrow keys. An answer can still be typed, and then counts in place of the selected item. */

import type { Readable, Writable } from "node:stream";

export interface Menu {
  /** `answer` is what one would type for the item. The lines are printable. */
  readonly items: readonly { readonly answer: string; readonly lines: readonly string[] }[];
  /** Undefined if no item is selected at first, so that Enter alone chooses nothing. */
  readonly initialIndex: number | undefined;
  readonly pointer: string;
}

export function formatMenu({ items, pointer }: Menu, selectedIndex: number | undefined): string {
  const lines = items.flatMap((item, index) =>
    item.lines.map((line, lineIndex) => `${index === selectedIndex && lineIndex === 0 ? pointer : " "} ${line}\n`),
  );
  return lines.join("");
}

/** Resolves to undefined if the user cancels, or the keys end. */
export async function runMenu(
  menu: Menu,
  question: string,
  keys: Readable,
  output: Writable,
): Promise<string | undefined> {
  // The library builds Unicode tables as it loads, which no other command should wait for.
  const { Prompt, isCancel } = await import("@clack/core");
  const { items } = menu;
  let selectedIndex = menu.initialIndex;
  const prompt = new Prompt<string>({
    input: keys,
    output,
    render() {
      const typedIndex = items.findIndex(({ answer }) => this.userInput.startsWith(answer));
      const isOpen = this.state !== "submit";
      return (
        formatMenu(menu, this.userInput === "" ? selectedIndex : typedIndex) + (isOpen ? question + this.userInput : "")
      );
    },
  });
  prompt.on("cursor", (key) => {
    if (key === "down") selectedIndex = ((selectedIndex ?? -1) + 1) % items.length;
    if (key === "up") selectedIndex = (selectedIndex || items.length) - 1;
  });
  if (isCancel(await prompt.prompt())) return undefined;
  return prompt.userInput || (items[selectedIndex ?? -1]?.answer ?? "");
}
