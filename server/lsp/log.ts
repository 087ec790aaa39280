/** The log that the user opens by "Field Ownership: Show Log", and whose level VS Code's "Set Log Level" sets. */
import type { Connection } from "vscode-languageserver";
import { sanitizeText } from "../../shared/ownership/words.ts";
import type { Log } from "../cluster/ports.ts";

export function logTo({ console }: Pick<Connection, "console">): Log {
  return (level, text) => {
    // Indent continuation lines, so that untrusted text can't forge a log entry.
    const lines = text.split(/\r?\n/).map(sanitizeText).join("\n    ");
    try {
      console[level](lines);
    } catch {
      // The connection is closed, so there is nowhere to log to.
    }
  };
}
