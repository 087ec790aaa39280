/** Whole costs on a real API server: a keystroke beside yaml-language-server, and how each cost grows with its input. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { measureCost, measureKeystrokes, measureLongestWait } from "./editorCosts.ts";
import { type Row, readFlags } from "./figures.ts";
import { type DeployedScene, deployScene, openInOwnServer, openInPeer } from "./openScene.ts";
import { type Bench, cli } from "./plans.ts";
import { createGivenScene, shapes } from "./scenes.ts";

const { baseline, files } = readFlags();
const bundle = baseline ?? path.join(import.meta.dirname, "..", "..", "dist", "server.cjs");
const typedSizes = { objects: [50, 500], items: [200, 2_000], fields: [3_000] } as const;
/** Ten times the input may cost this many times as much. */
const maxGrowth = 12;
/** Below this, a ratio says more about the clock than about the code. */
const minCpuMs = 50;

export const typingParts: readonly string[] = [...Object.keys(typedSizes), "files"];

export async function typingRows(bench: Bench, parts: readonly string[]): Promise<readonly Row[]> {
  const rows: Row[] = [];
  for (const shape of ["objects", "items", "fields"] as const)
    for (const size of parts.includes(shape) ? typedSizes[shape] : []) {
      const scene = await deployScene(bench, `${shape}-${size}`, shapes[shape].create(size));
      rows.push(...(await compareWithPeer(bench, `${size} ${shape}`, scene)));
    }
  for (const [index, file] of (parts.includes("files") ? (files?.split(",") ?? []) : []).entries()) {
    const scene = await deployScene(bench, `file-${index}`, createGivenScene(readFileSync(file, "utf8")));
    rows.push(...(await compareWithPeer(bench, path.basename(file), scene)));
  }
  return rows;
}

async function compareWithPeer(bench: Bench, name: string, scene: DeployedScene): Promise<readonly Row[]> {
  const own = await openInOwnServer(bench, scene, bundle);
  const ownCost = await measureKeystrokes(own);
  const ownWait = await measureLongestWait(own, ownCost.busyMs);
  const fixes = await measureCost(own.pid, own.listQuickFixes);
  await own.stop();
  const peer = await openInPeer(scene);
  const peerCost = await measureKeystrokes(peer);
  const peerWait = await measureLongestWait(peer, peerCost.busyMs);
  await peer.stop();
  const toRow = (subject: string, ours: number, theirs: number, limit: number): Row => ({
    name: `${name}: ${subject}`,
    figures: { ours, peer: theirs },
    target: `≤ ${Math.round(limit)}`,
    ok: ours <= limit,
  });
  return [
    toRow("CPU of a keystroke", ownCost.cpuMs, peerCost.cpuMs, Math.max(peerCost.cpuMs, 100)),
    toRow("longest wait", ownWait, peerWait, Math.max(peerWait / 2, 50)),
    toRow("quick fixes", fixes.ms, peerWait, Math.max(peerWait, 200)),
  ];
}

export async function growthRows(bench: Bench, parts: readonly string[]): Promise<readonly Row[]> {
  const rows: Row[] = [];
  for (const [shape, { usualSize, create }] of Object.entries(shapes)) {
    if (!parts.includes(shape)) continue;
    const measure = async (size: number) =>
      measureCpu(bench, await deployScene(bench, `${shape}-${size}`, create(size)));
    const usualCosts = await measure(usualSize);
    for (const [subject, tenfold] of Object.entries(await measure(10 * usualSize))) {
      const usual = usualCosts[subject] ?? 0;
      const ratio = tenfold / Math.max(usual, minCpuMs);
      const name = `${usualSize} ${shape}: CPU of ${subject}`;
      rows.push({ name, figures: { usual, tenfold, ratio }, target: `ratio ≤ ${maxGrowth}`, ok: ratio <= maxGrowth });
    }
  }
  return rows;
}

async function measureCpu(bench: Bench, scene: DeployedScene): Promise<Readonly<Record<string, number>>> {
  const editor = await openInOwnServer(bench, scene, bundle);
  const editorCosts = {
    "a keystroke": (await measureKeystrokes(editor)).cpuMs,
    "the quick fixes": (await measureCost(editor.pid, editor.listQuickFixes)).cpuMs,
    "the review": (await measureCost(editor.pid, editor.review)).cpuMs,
  };
  await editor.stop();
  async function run(command: string): Promise<number> {
    const line = ["env", `KUBECONFIG=${scene.kubeconfig}`, ...cli, command, "-o", "json", ...scene.flags];
    return (await bench.time(scene.name, line, /apply-conflict/)).cpuMs;
  }
  return { ...editorCosts, check: await run("check"), resolve: await run("resolve") };
}
