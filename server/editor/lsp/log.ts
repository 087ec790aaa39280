/** Writes to the log shown by "Field Ownership: Show Log". Its level is set with VS Code's "Set Log Level". */
import type { Connection } from "vscode-languageserver";
import { replaceUnsafeCharacters } from "../../../shared/util/text.ts";
import type { Log } from "../../io/cluster/ports.ts";

export function createConnectionLog({ console }: Pick<Connection, "console">): Log {
  return (level, text) => {
    // Indent continuation lines, so that untrusted text can't forge a log entry.
    const indentedText = text.split(/\r?\n/).map(replaceUnsafeCharacters).join("\n    ");
    try {
      console[level](indentedText);
    } catch {
      // The connection is closed, so there is nowhere to log to.
    }
  };
}
