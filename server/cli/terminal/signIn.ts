/** Lets a credential plugin prompt the user as it would under kubectl. */

import type { SignInHost } from "../../io/cluster/ports.ts";
import type { CliEnvironment } from "../model.ts";
import { isPersonPresent } from "./person.ts";
import { sanitizeLine } from "./printable.ts";
import { eraseProgressLine } from "./progress.ts";

export interface TerminalSignIn extends SignInHost {
  isRunning(): boolean;
}

/** `isStdinTaken` tells whether the command has read its input from stdin. */
export function createTerminalSignIn(
  environment: Pick<CliEnvironment, "isStdinTerminal" | "stderrTerminal" | "stderr" | "variables">,
  isStdinTaken: () => boolean,
): TerminalSignIn {
  const { isStdinTerminal, stderrTerminal, stderr } = environment;
  let runningCount = 0;
  return {
    isAttended: isPersonPresent(environment),
    isRunning: () => runningCount > 0,
    getTerminal() {
      if (isStdinTerminal && !isStdinTaken()) return "input";
      return isStdinTerminal || stderrTerminal ? "session" : undefined;
    },
    observe() {
      if (runningCount++ === 0) eraseProgressLine(environment);
      let isLineOpen = false;
      return {
        onText(text) {
          stderr(text.split("\n").map(sanitizeLine).join("\n"));
          isLineOpen = !text.endsWith("\n");
        },
        onEnd() {
          runningCount--;
          if (isLineOpen) stderr("\n");
        },
      };
    },
  };
}
