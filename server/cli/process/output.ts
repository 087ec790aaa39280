/** Writes to stdout and stderr, and ends the process if that fails, as with a closed pipe (`… | head`) or a full disk. */

import { writeFileSync } from "node:fs";
import { Socket } from "node:net";
import { getErrorCode } from "../../io/files/public.ts";
import { exitCodes } from "../model.ts";

export function createWriter(stream: typeof process.stdout | typeof process.stderr): (text: string) => void {
  function exit(error: unknown): never {
    const code = getErrorCode(error);
    // A reader that has seen enough is nothing to report.
    if (stream === process.stdout && code !== "EPIPE")
      process.stderr.write(`error: cannot write the output (${code})\n`);
    return process.exit(exitCodes.unwritten);
  }
  stream.on("error", exit);
  const { fd } = stream;
  // A pipe or a terminal is a socket. `fstat` would tell too, but can fail for an inherited handle on Windows.
  if (stream instanceof Socket) return (text) => void stream.write(text);
  // Node's stream for a file takes a short write for a whole one.
  return (text) => {
    try {
      writeFileSync(fd, text);
    } catch (error) {
      exit(error);
    }
  };
}
