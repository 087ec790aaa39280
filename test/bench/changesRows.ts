/** The language server's plan of the user's changes on a deployed Flux repository, against a whole `check` there. */

import { spawn } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { StreamMessageReader, StreamMessageWriter } from "vscode-languageserver/node";
import { type ChangesTree, changesTreeRequest } from "../../shared/protocol/units.ts";
import { startLspClient } from "../support/lspClient.ts";
import { baselineRow, percentile, type Row, readFlags } from "./figures.ts";
import { getEnvironmentOf, getNodeFlagsOf } from "./nodeFlags.ts";
import { type Bench, ratioRow } from "./plans.ts";

const editCount = 300;
/** How long the user reads a file before the first edit. */
const readingMs = 5_000;
const idleMs = 30_000;

/** Starts a server, opens the file and waits for its verdict. `file` has an image tag that `tagPattern` precedes. */
async function openEditor({ root, env }: Bench, bundle: string, file: string, tagPattern: RegExp) {
  const uri = pathToFileURL(file).href;
  const text = readFileSync(file, "utf8");
  const startedAt = performance.now();
  const child = spawn(process.execPath, [...getNodeFlagsOf(bundle), bundle, "--stdio"], {
    stdio: ["pipe", "pipe", "inherit"],
    env: { ...env, HOME: root, ...getEnvironmentOf(bundle) },
  });
  const client = await startLspClient(new StreamMessageReader(child.stdout), new StreamMessageWriter(child.stdin), {
    folderUri: pathToFileURL(path.join(root, "flux")).href,
    connected: [],
    settings: { cluster: { connect: "auto" } },
  });
  await client.open(uri, text);
  const statuses = new Set<string>();
  await client.until(
    async () => client.statuses.get(uri)?.text ?? "",
    (status) => /unchanged|no change/.test(status) || !statuses.add(status),
  );
  const firstVerdictMs = performance.now() - startedAt;
  let editNumber = 0;
  /** Changes the tag, and returns the time until `wait` has its answer. */
  async function timeEdit(wait: () => Promise<unknown> = () => client.diagnostics(uri)): Promise<number> {
    const start = performance.now();
    await client.change(uri, text.replace(tagPattern, `$1v${editNumber++}-`));
    await wait();
    return performance.now() - start;
  }
  const wrongStatuses = [...statuses].filter((status) => !/^$|checking|reading/.test(status));
  return { client, pid: child.pid, firstVerdictMs, wrongStatuses, timeEdit };
}

/** The medians within a word, and after pauses that are long enough for rendering and planning to start. */
async function timeKeystrokes({
  timeEdit,
}: Awaited<ReturnType<typeof openEditor>>): Promise<readonly [number, number]> {
  const inWord = [] as number[];
  const afterPause = [] as number[];
  for (let key = 0; key < 400; key++) inWord.push(await timeEdit());
  for (let key = 0; key < 40; key++) afterPause.push(await setTimeout(310 + 5 * key).then(() => timeEdit()));
  return [percentile(inWord.slice(200), 0.5), percentile(afterPause, 0.5)];
}

async function keystrokeRows(
  open: (bundle: string) => ReturnType<typeof openEditor>,
  bundles: readonly string[],
): Promise<readonly Row[]> {
  const times: (readonly [number, number])[] = [];
  for (const bundle of bundles) {
    const editor = await open(bundle);
    await setTimeout(readingMs);
    times.push(await timeKeystrokes(editor));
    await editor.client.stop();
  }
  return ["findings after a keystroke / with --baseline", "the same while the plan runs"].map((name, index) => {
    const [ours = 0, baseline] = times.map((medians) => medians[index]);
    return baseline === undefined
      ? { name, figures: { ours }, target: "", ok: undefined }
      : baselineRow(name, ours, baseline);
  });
}

/** The times of verdicts include the pause after typing. */
export async function changesRows(
  bench: Bench,
  file: string,
  tagPattern: RegExp,
  checkMs: number,
): Promise<readonly Row[]> {
  const open = (bundle: string) => openEditor(bench, path.resolve(bundle), file, tagPattern);
  const bundle = path.join(import.meta.dirname, "../../dist/server.cjs");
  const keystrokes = await keystrokeRows(open, [bundle, readFlags().baseline ?? []].flat());
  const { client, pid, firstVerdictMs, wrongStatuses, timeEdit } = await open(bundle);
  const readProcess = (name: string): string => readFileSync(`/proc/${pid}/${name}`, "utf8");
  const readMegabytes = (): number => Number(/VmRSS:\s*(\d+)/.exec(readProcess("status"))?.[1]) / 1000;
  const readThreads = (name: string): string[] =>
    readdirSync(`/proc/${pid}/task`).map((task) => readProcess(`task/${task}/${name}`));
  const readCpuMs = (): number =>
    readThreads("schedstat").reduce((sum, text) => sum + Number.parseInt(text, 10), 0) / 1e6;
  const getTree = (): Promise<ChangesTree> => client.connection.sendRequest<ChangesTree>(changesTreeRequest, {});
  const hasVerdict = ({ header, nodes }: ChangesTree): boolean =>
    !header.includes("Checking…") && nodes[0]?.outcome === "update";
  const timeVerdict = (): Promise<number> => timeEdit(() => client.until(getTree, hasVerdict));

  await setTimeout(readingMs);
  const firstEditMs = await timeVerdict();
  const editTimes = [] as number[];
  const memory = [] as number[];
  for (let number = 1; number <= editCount; number++) {
    editTimes.push(await timeVerdict());
    memory.push(readMegabytes());
  }
  // V8 compacts its heap some seconds after work has ended.
  await setTimeout(idleMs);
  const cpuMsBefore = readCpuMs();
  await setTimeout(idleMs);
  const idlePercent = (100 * (readCpuMs() - cpuMsBefore)) / idleMs;
  const hasChild = readThreads("children").join("") !== "";
  await client.stop();

  const earlyMegabytes = Math.max(...memory.slice(25, 50));
  const megabytes = Math.max(...memory.slice(75));
  return [
    ratioRow("the editor's first verdict for an open file there / a whole check", firstVerdictMs, checkMs, 0.3),
    {
      name: `other verdicts before it ${wrongStatuses.join("; ")}`,
      figures: { ours: wrongStatuses.length },
      target: "0",
      ok: wrongStatuses.length === 0,
    },
    ratioRow("the verdict of the commit after the first edit / that check", firstEditMs, checkMs, 0.1),
    ratioRow("after a further edit, median / that check", percentile(editTimes, 0.5), checkMs, 0.1),
    ...keystrokes,
    {
      name: `the server's memory after ${editCount} edits / after 50`,
      figures: { ours: megabytes, baseline: earlyMegabytes, ratio: megabytes / earlyMegabytes },
      target: "≤ 350 MB, ratio ≤ 1.1",
      ok: megabytes <= 350 && megabytes <= 1.1 * earlyMegabytes,
    },
    {
      name: "% of a core while idle",
      figures: { ours: idlePercent },
      target: "< 0.1, no child process",
      ok: idlePercent < 0.1 && !hasChild,
    },
  ];
}
