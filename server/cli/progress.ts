/** A progress line on stderr, only on a terminal and only for runs of several units. */
import type { CliEnvironment } from "./model.ts";

export interface ProgressLine {
  show(done: number, total: number): void;
  /** Erases the line before other output. */
  clear(): void;
}

const eraseLineSequence = "\r\u001b[K";

export function createProgressLine({
  stderr,
  stderrTerminal,
  variables,
}: Pick<CliEnvironment, "stderr" | "stderrTerminal" | "variables">): ProgressLine {
  let isShown = false;
  return {
    show(done, total) {
      if (stderrTerminal !== true || variables.TERM === "dumb" || total < 2) return;
      stderr(`${eraseLineSequence}Checked ${done} of ${total} apply units`);
      isShown = true;
    },
    clear() {
      if (isShown) stderr(eraseLineSequence);
      isShown = false;
    },
  };
}
