/**
 * Asks questions on a terminal, which stays in its line mode. The terminal itself then echoes and edits the answer,
 * keeps what is typed ahead and turns Ctrl+C into a signal, and there is nothing to restore.
 */
import type { Readable } from "node:stream";

/** Returns a function that asks one question. It resolves to undefined at the end of input, even within a line. */
export function createPrompt(
  input: Readable,
  print: (text: string) => void,
): (question: string) => Promise<string | undefined> {
  let unread = "";
  let hasEnded = false;
  let wake = (): void => undefined;
  const end = (): void => {
    hasEnded = true;
    wake();
  };
  input.setEncoding("utf8").pause().on("end", end).on("error", end);
  input.on("data", (text: string) => {
    unread += text;
    wake();
  });
  return async (question) => {
    print(question);
    while (!unread.includes("\n") && !hasEnded) {
      await new Promise<void>((resolve) => {
        wake = resolve;
        input.resume();
      });
    }
    // Between questions, the input belongs to others: a credential plugin, or the shell after the exit.
    input.pause();
    const lineEnd = unread.indexOf("\n");
    if (lineEnd < 0) {
      print("\n");
      return undefined;
    }
    const answer = unread.slice(0, lineEnd).replace(/\r$/, "");
    unread = unread.slice(lineEnd + 1);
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
