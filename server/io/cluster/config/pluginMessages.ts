/** Passes on a credential plugin's stderr as it comes, as plain text and without credentials. */

import { stripVTControlCharacters } from "node:util";
import { hiddenCredential, hideCredentials, redactSignInLine } from "../../../../shared/masking/pluginOutput.ts";
import { replaceUnsafeCharacters } from "../../../../shared/util/text.ts";

export interface PluginMessageFilter {
  write(chunk: string): void;
  /** Passes on the rest. `secrets` are those that the plugin has issued, which it may also have logged. */
  end(secrets: readonly string[]): void;
}

/** Text is held back this long, so that a credential that arrives in pieces is still recognized. */
const quietMs = 100;
const maxCharacters = 64 * 1024;

/** `isInteractive`: the user's answer ends a prompt's line, so what follows is not the value of a `Password:`. */
export function createPluginMessageFilter(
  onText: (text: string) => void,
  knownSecrets: readonly string[],
  isInteractive: boolean,
): PluginMessageFilter {
  let remainingCharacters = maxCharacters;
  let unfinishedLine = "";
  let shownPart = "";
  let isInPrivateKey = false;
  let timer: ReturnType<typeof setTimeout> | undefined;

  /** Returns the part of the line that has not been passed on yet. */
  function takeNewPart(line: string, secrets: readonly string[]): string {
    const hidesKey = isInPrivateKey || /BEGIN [A-Z ]{0,20}PRIVATE KEY/.test(line);
    isInPrivateKey = hidesKey && !/END [A-Z ]{0,20}PRIVATE KEY/.test(line);
    const plainLine = replaceUnsafeCharacters(stripVTControlCharacters(line).replaceAll("\t", "  "));
    const safeLine = hidesKey && line !== "" ? hiddenCredential : redactSignInLine(hideCredentials(plainLine, secrets));
    let sameLength = 0;
    while (sameLength < shownPart.length && safeLine[sameLength] === shownPart[sameLength]) sameLength++;
    shownPart = safeLine;
    return safeLine.slice(sameLength);
  }

  function flush(secrets: readonly string[]): void {
    const lines = unfinishedLine.split(/\r\n|\r|\n/);
    const parts = lines.map((line, index) => {
      if (index > 0) shownPart = "";
      return takeNewPart(line, secrets);
    });
    unfinishedLine = isInteractive ? "" : (lines.at(-1) ?? "");
    if (isInteractive) shownPart = "";
    const text = parts.join("\n");
    if (text !== "") onText(text);
  }

  return {
    write(chunk) {
      if (remainingCharacters <= 0) return;
      remainingCharacters -= chunk.length;
      unfinishedLine += chunk;
      // Only an unfinished line prolongs the wait, so that a plugin that never pauses is shown too.
      if (!chunk.endsWith("\n")) timer?.refresh();
      timer ??= setTimeout(() => {
        timer = undefined;
        flush(knownSecrets);
      }, quietMs);
    },
    end(secrets) {
      clearTimeout(timer);
      flush([...knownSecrets, ...secrets]);
    },
  };
}
