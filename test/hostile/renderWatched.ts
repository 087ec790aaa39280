/** Renders a sandbox's workspace in a monitored process, and returns its output and accesses. */
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Sandbox } from "./sandbox.ts";
import { type Access, startWatched } from "./watched.ts";

/** Where globalSetup.ts bundles `render.ts`. */
export const rendererBundle: string = join(import.meta.dirname, "../../out/hostile/render.mjs");

export interface WatchedRendering {
  /** Why it did not end in time; undefined where it did. */
  readonly trouble: string | undefined;
  readonly said: string;
  readonly accesses: readonly Access[];
}

/**
 * `programs`: the folder of allowed programs; the workspace's own precede them in PATH. `options`: further arguments
 * for `render.ts`.
 */
export async function renderWatched(
  sandbox: Sandbox,
  programs: string,
  options: readonly string[],
): Promise<WatchedRendering> {
  const watched = startWatched(process.execPath, [rendererBundle, sandbox.workspace, sandbox.workspace, ...options], {
    folder: sandbox.workspace,
    env: { ...sandbox.env, PATH: [sandbox.workspace, programs, sandbox.env.PATH].join(":") },
    notes: join(sandbox.root, "notes"),
  });
  watched.child.stdin.end();
  const output = Promise.all([text(watched.child.stdout), text(watched.child.stderr)]);
  const trouble = await watched.until(new Promise((resolve) => watched.child.once("close", resolve)));
  return { trouble, said: (await output).join(""), accesses: watched.accesses() };
}
