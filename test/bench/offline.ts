/** The benchmarks that need no cluster: the language server on files with saved live objects. */

import { spawn } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import {
  type Diagnostic,
  DidChangeTextDocumentNotification,
  type Hover,
  StreamMessageReader,
  StreamMessageWriter,
} from "vscode-languageserver/node";
import { type LspClient, startLspClient } from "../support/lspClient.ts";
import { baselineRow, percentile, type Row, readFlags, sampled, takeTurns } from "./figures.ts";
import { deployment } from "./inputs.ts";
import { getEnvironmentOf, getNodeFlagsOf } from "./nodeFlags.ts";
import { builtPrograms } from "./programs.ts";
import { refreshViews, requestPreview } from "./views.ts";
import { openInYamlServer, type StartedServer } from "./yamlPeer.ts";

const warmUp = 100;
const samples = 400;
const longEdits = 30;
const startCount = 21;
const root = join(import.meta.dirname, "..", "..");
const { baseline: baselineBundle } = readFlags();
const ownBundle = join(root, "dist", "server.cjs");
/** Our language server, and the one that it is compared with. */
const bundles = [ownBundle, ...(baselineBundle === undefined ? [] : [resolve(baselineBundle)])];
const workspace = mkdtempSync(join(tmpdir(), "field-ownership-bench-"));
process.once("exit", () => rmSync(workspace, { recursive: true }));
cpSync(join(root, "examples"), workspace, { recursive: true });
const manifest = join(workspace, "shop", "storefront.yaml");

interface Server {
  readonly client: LspClient;
  readonly pid: number;
  /** From the spawn to the answer to `initialize`. */
  readonly initialized: number;
  readonly spawnedAt: number;
}

async function startServer(bundle: string, env: NodeJS.ProcessEnv = process.env): Promise<Server> {
  const spawnedAt = performance.now();
  const child = spawn(process.execPath, [...getNodeFlagsOf(bundle), bundle, "--stdio"], {
    stdio: ["pipe", "pipe", "inherit"],
    env: { ...env, ...getEnvironmentOf(bundle) },
  });
  const client = await startLspClient(new StreamMessageReader(child.stdout), new StreamMessageWriter(child.stdin), {
    folderUri: pathToFileURL(workspace).href,
    settings: { live: { files: ["live/*.yaml"] }, cluster: { connect: "off" } },
  });
  return { client, pid: child.pid ?? 0, initialized: performance.now() - spawnedAt, spawnedAt };
}

/** The row of our times, and with `--baseline` that of the ratio of the medians. */
function compareTimes(
  name: string,
  [ours = [], baseline]: readonly (readonly number[])[],
  limits: Parameters<typeof sampled>[3],
): readonly Row[] {
  const row = sampled(name, ours, "ms", limits);
  return baseline === undefined
    ? [row]
    : [row, baselineRow("the same / with --baseline", percentile(ours, 0.5), percentile(baseline, 0.5))];
}

function pickTimes<Key extends string>(
  runs: readonly (readonly Readonly<Record<Key, number>>[])[],
  key: Key,
): readonly (readonly number[])[] {
  return runs.map((samples) => samples.map((sample) => sample[key]));
}

async function openInEachServer(
  file: string,
  text?: string,
): Promise<readonly (Server & { readonly document: OpenDocument })[]> {
  return Promise.all(
    bundles.map(async (bundle) => {
      const server = await startServer(bundle);
      return { ...server, document: await openDocument(server.client, file, text) };
    }),
  );
}

async function openInOwnServer(bundle: string): Promise<StartedServer> {
  const { client, pid, initialized, spawnedAt } = await startServer(bundle);
  await (await openDocument(client, manifest)).untilFindings();
  return { pid, initialized, first: performance.now() - spawnedAt, stop: () => client.stop() };
}

async function measureStart(
  starting: Promise<StartedServer>,
): Promise<Record<"initialized" | "first" | "memory", number>> {
  const { pid, initialized, first, stop } = await starting;
  const memory = residentMiB(pid);
  await stop();
  return { initialized, first, memory };
}

export async function compareWithYamlServer(): Promise<readonly Row[]> {
  const openers = [() => openInOwnServer(ownBundle), () => openInYamlServer(manifest)];
  const runs = await takeTurns(openers, startCount, (open) => measureStart(open()));
  return (
    [
      ["initialized", "initialize answered"],
      ["first", "first diagnostics"],
      ["memory", "MiB by then"],
    ] as const
  ).map(([key, name]) => {
    const [ours = [], peer = []] = pickTimes(runs, key);
    return baselineRow(`${name} / yaml-language-server`, percentile(ours, 0.5), percentile(peer, 0.5));
  });
}

export async function starts(): Promise<readonly Row[]> {
  const runs = await takeTurns(bundles, startCount, (bundle) => measureStart(openInOwnServer(bundle)));
  return [
    ...compareTimes("initialize answered after spawn", pickTimes(runs, "initialized"), { p50: 250 }),
    ...compareTimes("first diagnostics after spawn", pickTimes(runs, "first"), { p50: 400 }),
  ];
}

export async function smallFile(): Promise<readonly Row[]> {
  const editors = await openInEachServer(manifest);
  for (const { document } of editors) await document.untilFindings();
  const runs = await takeTurns(editors, warmUp + samples, async ({ document }) => ({
    diagnostics: await measureDuration(() => document.diagnosticsAfterKeystroke()),
    hover: await measureDuration(() => document.hoverAfterKeystroke()),
  }));
  for (const { client } of editors) await client.stop();
  const warmRuns = runs.map((times) => times.slice(warmUp));
  const lines = readFileSync(manifest, "utf8").split("\n").length - 1;
  const limits = { p50: 3, p95: 8 };
  return [
    ...compareTimes(
      `diagnostics after a keystroke, file of ${lines} lines with live object`,
      pickTimes(warmRuns, "diagnostics"),
      limits,
    ),
    ...compareTimes("hover after a keystroke, same file", pickTimes(warmRuns, "hover"), limits),
  ];
}

export async function longFile(): Promise<readonly Row[]> {
  const editors = await openInEachServer(join(workspace, "shop", "long.yaml"), longText());
  for (const { document } of editors) await document.diagnostics();
  const type = (count: number) =>
    takeTurns(editors, count, ({ document }) => measureDuration(() => document.diagnosticsAfterKeystroke()));
  const firstTimes = await type(longEdits);
  const memory = editors.slice(0, 1).map(({ pid }) => residentMiB(pid));
  // The median of so few keystrokes varies by more than the allowed slowdown.
  const times = (await type(4 * longEdits)).map((laterTimes, index) => [...(firstTimes[index] ?? []), ...laterTimes]);
  for (const { client } of editors) await client.stop();
  return [
    ...compareTimes("diagnostics after a keystroke in the last of 2,500 documents, 50,000 lines", times, { p95: 20 }),
    sampled(`memory of the server after ${longEdits} such keystrokes`, memory, "MiB", { p50: 250 }),
  ];
}

/** The preview's first answer includes loading its code. The views are refreshed as in a pause between keystrokes. */
export async function previewAndViews(): Promise<readonly Row[]> {
  const opening = await takeTurns(bundles, startCount, async (bundle) => {
    const { client } = await startServer(bundle);
    await (await openDocument(client, manifest)).untilFindings();
    const time = await measureDuration(() => requestPreview(client, pathToFileURL(manifest).href));
    await client.stop();
    return time;
  });
  const file = join(workspace, "shop", "long.yaml");
  const editors = await openInEachServer(file, `${longText()}---\n${readFileSync(manifest, "utf8")}`);
  for (const { document } of editors) await document.untilFindings();
  const [without = []] = await takeTurns(editors, 2 * longEdits, ({ document }) =>
    measureDuration(() => document.diagnosticsAfterKeystroke()),
  );
  const withViews = await takeTurns(editors, longEdits, async ({ client, document }) => ({
    refresh: await measureDuration(() => refreshViews(client, pathToFileURL(file).href, 50_000)),
    keystroke: await measureDuration(() => document.diagnosticsAfterKeystroke()),
  }));
  for (const { client } of editors) await client.stop();
  const ratio = percentile(pickTimes(withViews, "keystroke")[0] ?? [], 0.5) / percentile(without.slice(longEdits), 0.5);
  return [
    ...compareTimes("first preview once the live object is known", opening, { p50: 150 }),
    sampled("keystroke in 50,000 lines with owners, preview and view on, beside all off", [ratio], "times", {
      p50: 1.5,
    }),
    ...compareTimes("refreshing all three there once typing pauses", pickTimes(withViews, "refresh"), { p50: 300 }),
  ];
}

/** A base of 100 files with an overlay that patches them: kubectl has to build it before anything is known. */
export async function overlay(): Promise<readonly Row[]> {
  const programs = builtPrograms();
  if (programs === undefined) return [];
  const base = join(workspace, "kustomize", "base");
  const names = Array.from({ length: 100 }, (_, index) => `web-${index}`);
  mkdirSync(base, { recursive: true });
  for (const name of names) writeFileSync(join(base, `${name}.yaml`), deployment(name));
  writeFileSync(join(base, "kustomization.yaml"), JSON.stringify({ resources: names.map((name) => `${name}.yaml`) }));
  mkdirSync(join(base, "..", "overlay"));
  const patches = [
    { target: { kind: "Deployment" }, patch: '[{"op": "add", "path": "/spec/minReadySeconds", "value": 3}]' },
  ];
  writeFileSync(join(base, "..", "overlay", "kustomization.yaml"), JSON.stringify({ resources: ["../base"], patches }));
  const owner = {
    manager: "kube-controller-manager",
    operation: "Update",
    subresource: "scale",
    apiVersion: "apps/v1",
  };
  const managedFields = [{ ...owner, fieldsType: "FieldsV1", fieldsV1: { "f:spec": { "f:replicas": {} } } }];
  const live = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web-50", namespace: "shop", managedFields },
    spec: { replicas: 5 },
  };
  writeFileSync(join(workspace, "live", "web-50.yaml"), JSON.stringify(live));
  const runs = await takeTurns(bundles, 9, async (bundle) => {
    const { client } = await startServer(bundle, { ...process.env, PATH: programs });
    const start = performance.now();
    const document = await openDocument(
      client,
      join(base, "web-50.yaml"),
      `# field-manager: ci\n${deployment("web-50")}`,
    );
    await document.untilFindings();
    const first = performance.now() - start;
    const keys: number[] = [];
    for (let key = 0; key < 30; key++) keys.push(await measureDuration(() => document.diagnosticsAfterKeystroke()));
    await client.stop();
    return { first, keys };
  });
  const keyTimes = runs.map((samples) => samples.flatMap(({ keys }) => keys));
  return [
    ...compareTimes("first finding in a base of 100 files whose overlay patches them", pickTimes(runs, "first"), {
      p50: 600,
    }),
    ...compareTimes("diagnostics after a keystroke there", keyTimes, { p50: 10 }),
  ];
}

interface OpenDocument {
  diagnostics(): Promise<readonly Diagnostic[]>;
  untilFindings(): Promise<unknown>;
  /** Changes the last `replicas` to a new value, so that no cached answer fits, and asks at once, as an editor does. */
  diagnosticsAfterKeystroke(): Promise<readonly Diagnostic[]>;
  hoverAfterKeystroke(): Promise<Hover | null>;
}

async function openDocument(
  client: LspClient,
  file: string,
  text: string = readFileSync(file, "utf8"),
): Promise<OpenDocument> {
  const uri = pathToFileURL(file).href;
  await client.open(uri, text);
  const lines = text.split("\n");
  const line = lines.findLastIndex((content) => content.startsWith("  replicas: "));
  const character = "  replicas: ".length;
  let version = 1;
  let typed = "2";
  const type = (): void => {
    const range = { start: { line, character }, end: { line, character: character + typed.length } };
    typed = String(1000 + version++);
    const contentChanges = [{ range, text: typed }];
    void client.connection.sendNotification(DidChangeTextDocumentNotification.type, {
      textDocument: { uri, version },
      contentChanges,
    });
  };
  return {
    diagnostics: () => client.diagnostics(uri),
    untilFindings: () =>
      client.until(
        () => client.diagnostics(uri),
        (found) => found.length > 0,
      ),
    diagnosticsAfterKeystroke() {
      type();
      return client.diagnostics(uri);
    },
    hoverAfterKeystroke() {
      type();
      return client.hover(uri, { line, character: 4 });
    },
  };
}

async function measureDuration(action: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await action();
  return performance.now() - start;
}

function residentMiB(pid: number): number {
  const kibibytes = /VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  return Number(kibibytes) / 1024;
}

/** 2,500 Deployments of 20 lines each. */
function longText(): string {
  return Array.from({ length: 2500 }, (_, index) => deployment(`web-${index}`)).join("");
}
