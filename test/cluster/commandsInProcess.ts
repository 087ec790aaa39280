/**
 * Runs command lines in this process on one connection to the test server, which saves reading its schemas for each.
 */
import { runCommandLine } from "../../server/cli/run.ts";
import type { Cluster } from "../../server/io/cluster/ports.ts";
import type { ProgramResult } from "./runProgram.ts";

export async function runInProcess(
  connection: Cluster,
  args: readonly string[],
  stdin: string,
): Promise<ProgramResult> {
  const stdout: string[] = [];
  const stderr: string[] = [];
  const code = await runCommandLine(args, {
    cwd: import.meta.dirname,
    variables: {},
    isStdoutTerminal: false,
    stdout: (text) => stdout.push(text),
    stderr: (text) => stderr.push(text),
    stdin: async () => Buffer.from(stdin),
    now: Date.now,
    cluster: async () => ({ ...connection, dispose: () => undefined }),
    version: () => "0.0.0",
  });
  return { code, stdout: stdout.join(""), stderr: stderr.join("") };
}

/**
 * The lines that a unified diff of YAML adds (positive) or removes (negative), regardless of indentation, quotes and
 * order.
 */
export function countChangedLines(diff: string): Record<string, number> {
  const counts = new Map<string, number>();
  for (const line of diff.split("\n").filter((one) => /^[+-](?!--|\+\+)/.test(one))) {
    const text = line.slice(1).replace(/^ *(?:- )?| {2}# taken from .*|["']/g, "");
    counts.set(text, (counts.get(text) ?? 0) + (line.startsWith("+") ? 1 : -1));
  }
  return Object.fromEntries(
    [...counts].filter(([text, count]) => count !== 0 && !/^generation: |^\{apiVersion/.test(text)),
  );
}
