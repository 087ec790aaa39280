/** Command lines run in this process, with a fake cluster. */

import path from "node:path";
import type { CliEnvironment } from "../../server/cli/model.ts";
import { runCommandLine } from "../../server/cli/run.ts";
import { formatMenu } from "../../server/cli/terminal/menu.ts";
import type { Cluster, ObjectReadResult } from "../../server/io/cluster/ports.ts";
import { createFakeCluster } from "./cluster.ts";

const root = path.resolve(import.meta.dirname, "../..");

export interface Answer {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command line in a folder; `cluster` gives the live objects, one result for all or one per name. */
export async function cli(
  line: string,
  world: {
    cwd?: string;
    stdin?: string;
    cluster?: ObjectReadResult | Readonly<Record<string, ObjectReadResult>>;
    /** The whole cluster, instead of `cluster`. */
    client?: Cluster;
    terminal?: boolean;
    columns?: number | undefined;
    stderrTerminal?: boolean;
    docsFolder?: string;
    ask?: CliEnvironment["ask"];
    variables?: Readonly<Record<string, string>>;
  } = {},
): Promise<Answer> {
  const { ask } = world;
  const out = { stdout: "", stderr: "" };
  const code = await runCommandLine(line.split(" "), {
    cwd: world.cwd ?? root,
    variables: world.variables ?? {},
    columns: world.columns,
    isStdoutTerminal: world.terminal ?? false,
    isStdinTerminal: ask !== undefined,
    stderrTerminal: world.stderrTerminal ?? false,
    stdout: (text) => {
      out.stdout += text;
    },
    stderr: (text) => {
      out.stderr += text;
    },
    stdin: async () => Buffer.from(world.stdin ?? ""),
    ask:
      ask &&
      ((question, menu) => {
        if (menu !== undefined) out.stdout += formatMenu(menu, menu.initialIndex);
        return ask(question);
      }),
    now: () => Date.parse("2026-11-30T12:00:00Z"),
    cluster: async () => {
      if (world.client !== undefined) return world.client;
      if (world.cluster === undefined) throw new Error("no cluster was to be asked");
      return answering(world.cluster);
    },
    version: () => "1.2.3",
    findDocs: () => world.docsFolder,
  });
  return { code, ...out };
}

function answering(answers: ObjectReadResult | Readonly<Record<string, ObjectReadResult>>): Cluster {
  const { cluster } = createFakeCluster();
  const answerTo = (name: string): ObjectReadResult | undefined => (isOne(answers) ? answers : answers[name]);
  return {
    ...cluster,
    get: async (target, key, signal) =>
      (key.kind === "Namespace" ? undefined : answerTo(key.name)) ?? cluster.get(target, key, signal),
  };
}

function isOne(answers: ObjectReadResult | Readonly<Record<string, ObjectReadResult>>): answers is ObjectReadResult {
  return typeof answers.state === "string";
}
