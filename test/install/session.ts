/** Runs `kubectl ownership` with pipes or in a pseudo-terminal, and talks to it while it runs. */
import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { constants } from "node:os";
import { stripVTControlCharacters } from "node:util";

export interface Shell {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
}

export interface Outcome {
  /** As a shell reports it: 130 after SIGINT. */
  readonly exitCode: number;
  /** Both stdout and stderr, without colours and carriage returns. */
  readonly output: string;
  readonly hasColor: boolean;
}

export interface Session {
  /** Waits for a match in the output that follows the previous match. Throws if the command ends without one. */
  waitFor(pattern: RegExp): Promise<RegExpExecArray>;
  /** Writes to the pipe, or presses these keys. */
  type(keys: string): void;
  /** Delivers a text to the command unchanged and at once, which on a terminal takes control keys. */
  send(text: string): void;
  endInput(): void;
  interrupt(): void;
  /** Waits for the end. Throws if the command has left a terminal in another mode. */
  finish(): Promise<Outcome>;
}

export type SessionStarter = (args: readonly string[], shell: Shell) => Promise<Session>;

export const keys = {
  up: "\x1b[A",
  down: "\x1b[B",
  enter: "\r",
  backspace: "\x7f",
  ctrlC: "\x03",
  ctrlD: "\x04",
  ctrlV: "\x16",
} as const;

/** A command that hangs is ended before its test is, so that the failure shows its output. */
const patienceMs = 120_000;

function start(program: string, args: readonly string[], { cwd, env }: Shell) {
  const child = spawn(program, args, { cwd, env, timeout: patienceMs, killSignal: "SIGKILL" });
  const changes = new EventEmitter();
  let rawOutput = "";
  let matchedLength = 0;
  let hasEnded = false;
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      rawOutput += text;
      changes.emit("change");
    });
  }
  // If the command ends before it has read everything, its outcome shows that.
  child.stdin.on("error", () => undefined);
  const readOutput = (): string => stripVTControlCharacters(rawOutput).replaceAll("\r", "");
  const outcome = once(child, "close").then(([code, signal]): Outcome => {
    hasEnded = true;
    changes.emit("change");
    const exitCode = code ?? 128 + constants.signals[signal as NodeJS.Signals];
    return { exitCode, output: readOutput(), hasColor: rawOutput.includes("\x1b[1m") };
  });
  async function waitFor(pattern: RegExp): Promise<RegExpExecArray> {
    for (;;) {
      const match = pattern.exec(readOutput().slice(matchedLength));
      if (match !== null) {
        matchedLength += match.index + match[0].length;
        return match;
      }
      if (hasEnded) throw new Error(`the command ended before ${pattern}:\n${readOutput()}`);
      await once(changes, "change");
    }
  }
  return { child, outcome, waitFor, type: (text: string): void => void child.stdin.write(text) };
}

export const startWithPipes: SessionStarter = async (args, shell) => {
  const { child, outcome, waitFor, type } = start("kubectl", ["ownership", ...args], shell);
  return {
    waitFor,
    type,
    send: type,
    endInput: () => void child.stdin.end(),
    interrupt: () => void child.kill("SIGINT"),
    finish: () => outcome,
  };
};

/** The terminal is that of util-linux's `script`. A shell in it prints the terminal's mode before and after. */
export const startInTerminal: SessionStarter = async (args, { cwd, env }) => {
  const words = args.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");
  const printMode = 'echo "[mode $(stty -g)]"';
  // The trap lets the shell outlive Ctrl+C.
  const script = `trap : INT; stty cols 120 rows 40; ${printMode}; kubectl ownership ${words}; code=$?; ${printMode}; exit $code`;
  const shell = { cwd, env: { ...env, SHELL: "/bin/sh", TERM: "xterm-256color" } };
  const { outcome, waitFor, type } = start("script", ["--quiet", "--return", "--command", script, "/dev/null"], shell);
  const [modeLine] = await waitFor(/\[mode \S+\]\n/);
  return {
    waitFor,
    type,
    // Ctrl+V quotes a carriage return, and Ctrl+D delivers an unfinished line.
    send: (text) => type(text.replaceAll("\r", `${keys.ctrlV}\r`) + (text.endsWith("\n") ? "" : keys.ctrlD)),
    endInput: () => type(keys.ctrlD),
    interrupt: () => type(keys.ctrlC),
    async finish() {
      const { output, ...rest } = await outcome;
      if (!output.slice(modeLine.length).endsWith(modeLine))
        throw new Error(`the terminal's mode was not restored:\n${output}`);
      return { ...rest, output: output.replaceAll(modeLine, "") };
    },
  };
};
