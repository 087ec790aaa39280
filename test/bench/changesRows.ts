/** The language server's plan of the user's changes on a deployed Flux repository, against a whole `check` there. */
import { spawn } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { StreamMessageReader, StreamMessageWriter } from "vscode-languageserver/node";
import { getServerEnvironment, serverNodeFlags } from "../../shared/messages.ts";
import { type ChangesTree, changesTreeRequest } from "../../shared/protocol/units.ts";
import { startLspClient } from "../support/lspClient.ts";
import { percentile, type Row } from "./figures.ts";
import { type Bench, ratioRow } from "./plans.ts";

const editCount = 100;
const idleMs = 30_000;
const ticksPerSecond = 100;

/** `file` has an image tag that `tagPattern` precedes. The times include the pause after typing. */
export async function changesRows({ root, env }: Bench, file: string, tagPattern: RegExp, checkMs: number): Promise<readonly Row[]> {
  const bundle = path.join(import.meta.dirname, "../../dist/server.cjs");
  const [uri, text] = [pathToFileURL(file).href, readFileSync(file, "utf8")];
  const startedAt = performance.now();
  const child = spawn(process.execPath, [...serverNodeFlags, bundle, "--stdio"], {
    stdio: ["pipe", "pipe", "inherit"],
    env: { ...env, HOME: root, ...getServerEnvironment(bundle) },
  });
  const client = await startLspClient(new StreamMessageReader(child.stdout), new StreamMessageWriter(child.stdin), {
    folderUri: pathToFileURL(path.join(root, "flux")).href,
    connected: [],
    settings: { cluster: { connect: "auto" } },
  });
  const readProcess = (name: string): string => readFileSync(`/proc/${child.pid}/${name}`, "utf8");
  const readMegabytes = (): number => Number(/VmRSS:\s*(\d+)/.exec(readProcess("status"))?.[1]) / 1000;
  const readTicks = (): number =>
    readProcess("stat")
      .split(" ")
      .slice(13, 17)
      .reduce((sum, field) => sum + Number(field), 0);
  const getVerdict = async (): Promise<string> =>
    (await client.connection.sendRequest<ChangesTree>(changesTreeRequest, {})).nodes[0]?.label ?? "";
  async function timeEdit(number: number): Promise<number> {
    const start = performance.now();
    await client.change(uri, text.replace(tagPattern, `$1v${number}-`));
    await client.until(getVerdict, (verdict) => /\b1 to update/.test(verdict));
    return performance.now() - start;
  }
  async function timeKeystroke(number: number): Promise<number> {
    const start = performance.now();
    await client.change(uri, text.replace(tagPattern, `$1k${number}-`));
    await client.diagnostics(uri);
    return performance.now() - start;
  }

  await client.open(uri, text);
  await client.until(
    async () => client.statuses.get(uri)?.text ?? "",
    (status) => /unchanged|no change/.test(status),
  );
  const firstVerdictMs = performance.now() - startedAt;
  const [firstEditMs, editTimes, memory] = [await timeEdit(0), [] as number[], [] as number[]];
  for (let number = 1; number <= editCount; number++) {
    editTimes.push(await timeEdit(number));
    memory.push(readMegabytes());
  }
  const [quietKeys, busyKeys] = [[] as number[], [] as number[]];
  for (let number = 0; number < 30; number++) {
    await client.until(getVerdict, (verdict) => verdict !== "Checking…");
    quietKeys.push(await timeKeystroke(2 * number));
    // The plan starts 300 ms after a keystroke.
    await setTimeout(330);
    busyKeys.push(await timeKeystroke(2 * number + 1));
  }
  await client.until(getVerdict, (verdict) => verdict !== "Checking…");
  // V8 compacts its heap some seconds after work has ended.
  await setTimeout(idleMs);
  const ticksBefore = readTicks();
  await setTimeout(idleMs);
  const idlePercent = (100 * (readTicks() - ticksBefore)) / ticksPerSecond / (idleMs / 1000);
  const hasChild = readdirSync(`/proc/${child.pid}/task`).some((task) => readProcess(`task/${task}/children`) !== "");
  await client.stop();

  const [earlyMegabytes, megabytes] = [Math.max(...memory.slice(25, 50)), Math.max(...memory.slice(75))];
  const withoutTarget = (row: Row): Row => ({ ...row, target: "", ok: undefined });
  return [
    ratioRow("the editor's first verdict for an open file there / a whole check", firstVerdictMs, checkMs, 0.3),
    withoutTarget(ratioRow("the verdict of the commit after the first edit / that check", firstEditMs, checkMs, 1)),
    ratioRow("after a further edit, median / that check", percentile(editTimes, 0.5), checkMs, 0.1),
    withoutTarget(
      ratioRow("findings after a keystroke while that is planned / otherwise", percentile(busyKeys, 0.5), percentile(quietKeys, 0.5), 1),
    ),
    {
      name: `the server's memory after ${editCount} edits / after 50`,
      figures: { ours: megabytes, baseline: earlyMegabytes, ratio: megabytes / earlyMegabytes },
      target: "≤ 400 MB, ratio ≤ 1.1",
      ok: megabytes <= 400 && megabytes <= 1.1 * earlyMegabytes,
    },
    {
      name: "% of a core while idle",
      figures: { ours: idlePercent },
      target: "< 0.1, no child process",
      ok: idlePercent < 0.1 && !hasChild,
    },
  ];
}
