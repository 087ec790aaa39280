/**
 * Asks questions on a terminal. It stays in its line mode, except while a menu is open. All input passes through one
 * buffer, so that what is typed ahead reaches the next question.
 */
import { PassThrough, type Readable, type Writable } from "node:stream";
import { onExit } from "../../io/process/exitHandlers.ts";
import { formatMenu, type Menu, runMenu } from "./menu.ts";

/** A terminal that can redraw a menu. */
interface Screen {
  readonly output: Writable;
  setRawMode(isRaw: boolean): void;
}

const ctrlC = "\u0003";
const ctrlD = "\u0004";
const showCursor = "\u001b[?25h";

/** Returns a function that asks one question. It resolves to undefined at the end of input, even within a line. */
export function createPrompt(
  input: Readable,
  print: (text: string) => void,
  screen?: Screen,
): (question: string, menu?: Menu) => Promise<string | undefined> {
  let unread = "";
  let hasEnded = false;
  let wake = (): void => undefined;
  const end = (): void => {
    hasEnded = true;
    wake();
  };
  input.setEncoding("utf8").pause().on("end", end).on("error", end);
  input.on("data", (text: string) => {
    unread += text.replace(/\r\n?/g, "\n");
    wake();
  });

  function waitForInput(): Promise<void> {
    return new Promise((resolve) => {
      wake = resolve;
      input.resume();
    });
  }

  /** Takes the input up to and including the first line break, or all of it. */
  function takeLine(): string {
    const line = unread.slice(0, unread.indexOf("\n") + 1) || unread;
    unread = unread.slice(line.length);
    return line;
  }

  async function askForLine(question: string): Promise<string | undefined> {
    print(question);
    while (!unread.includes("\n") && !hasEnded) await waitForInput();
    const line = takeLine();
    if (line.endsWith("\n")) return line.slice(0, -1);
    print("\n");
    return undefined;
  }

  /** Passes on the keys of one answer. In raw mode, the terminal no longer acts on Ctrl+C and Ctrl+D. */
  async function forwardKeys(keys: Writable): Promise<void> {
    for (let typed = ""; !typed.endsWith("\n");) {
      while (unread === "" && !hasEnded) await waitForInput();
      typed = takeLine();
      if (typed.includes(ctrlC)) return void process.emit("SIGINT", "SIGINT");
      if (typed === "" || typed.includes(ctrlD)) return void keys.end();
      keys.write(typed.replace("\n", "\r"));
    }
  }

  async function askWithMenu(
    question: string,
    menu: Menu,
    { output, setRawMode }: Screen,
  ): Promise<string | undefined> {
    const forgetRestoring = onExit(() => {
      setRawMode(false);
      print(`${showCursor}\n`);
    });
    setRawMode(true);
    try {
      const keys = new PassThrough();
      void forwardKeys(keys);
      return await runMenu(menu, question, keys, output);
    } finally {
      setRawMode(false);
      forgetRestoring();
    }
  }

  return async (question, menu) => {
    const answer = await (menu && screen
      ? askWithMenu(question, menu, screen)
      : askForLine((menu === undefined ? "" : formatMenu(menu, menu.initialIndex)) + question));
    // Between questions, the input belongs to others: a credential plugin, or the shell after the exit.
    input.pause();
    return answer;
  };
}

/** Enter means no. A typo is asked again, since a no may discard earlier answers. Undefined at the end of the input. */
export async function askForConfirmation(
  question: string,
  ask: (question: string) => Promise<string | undefined>,
): Promise<boolean | undefined> {
  for (let correction = ""; ; correction = "Type y or n.\n") {
    const answer = (await ask(`${correction}${question} [y/N]: `))?.trim().toLowerCase();
    if (answer === undefined) return undefined;
    if (["y", "yes"].includes(answer)) return true;
    if (["", "n", "no"].includes(answer)) return false;
  }
}
