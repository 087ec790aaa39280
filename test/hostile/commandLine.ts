/** Runs the built command line to its end and watches it. */
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { type Connected, dist, forbidden } from "./allowed.ts";
import type { Sandbox } from "./sandbox.ts";
import { startWatched } from "./watched.ts";

export interface Outcome {
  readonly code: number | null;
  /** stdout and stderr. */
  readonly output: string;
  /** What went wrong, in words. */
  readonly troubles: readonly string[];
}

export async function runCommandLine(
  sandbox: Sandbox,
  args: readonly string[],
  connected: Connected = {},
): Promise<Outcome> {
  const watched = startWatched(process.execPath, [join(dist, "cli.cjs"), ...args], {
    folder: sandbox.workspace,
    env: sandbox.env,
    notes: join(sandbox.root, "notes"),
  });
  const { child } = watched;
  child.stdin.end();
  const output = Promise.all([text(child.stdout), text(child.stderr)]);
  const ended = new Promise<number | null>((resolve) => child.once("close", resolve));
  const broken = await watched.until(ended);
  const code = await ended;
  const said = (await output).join("");
  return {
    code,
    output: said,
    troubles: [
      ...(broken === undefined ? [] : [broken]),
      ...(code === 70 || /^ {4}at /m.test(said) ? [`fault of ours: ${said.slice(0, 300)}`] : []),
      ...forbidden(watched.accesses(), sandbox, "connected", connected),
    ],
  };
}
