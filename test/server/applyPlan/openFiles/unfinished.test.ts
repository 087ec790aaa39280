/** During typing, the rest of the document keeps its results, and the unfinished part gets no findings. */

import { afterEach, expect, test, vi } from "vitest";
import type { Cluster } from "../../../../server/io/cluster/ports.ts";
import { parseJson } from "../../../../shared/fieldpath/json.ts";
import { createFakeCluster } from "../../../support/cluster.ts";
import { countCalls } from "../../../support/countCalls.ts";
import { listMenu } from "../../../support/menu.ts";
import { startSession } from "../../../support/session.ts";
import { liveObject, manifest } from "../../../support/shop.ts";

afterEach(() => void vi.useRealTimers());

const now = Date.parse("2026-01-02T00:00:00Z");

async function start(text = manifest) {
  const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;
  const body = parseJson(JSON.stringify(liveObject())).value;
  const cluster: Cluster = {
    ...createFakeCluster().cluster,
    get: async () => ({ state: "live", object: body, source, readAt: now }),
  };
  const { session, open } = startSession({}, { cluster, keepsFresh: true, now: () => now });
  open("web.yaml", text);
  await session.waitForLiveReads("web.yaml");
  let current = text;
  let version = 1;
  const at = (word: string): number => current.indexOf(word);
  return {
    session,
    at,
    change(from: string, to: string) {
      current = current.replace(from, to);
      session.change("web.yaml", current, ++version);
    },
    /** Each finding's code and underlined text. */
    async marked() {
      const findings = await session.getDiagnostics("web.yaml");
      return findings.map(({ code, range }) => `${code} ${current.slice(range.start, range.end)}`);
    },
    identities: async () => (await session.getDiagnostics("web.yaml")).map(({ identity }) => identity),
    hoverAt: async (word: string) => (await session.hoverAt("web.yaml", at(word)))?.markdown,
    fixes: () => listMenu(session, "web.yaml", { start: 0, end: current.length }),
    status: async () => (await session.getStatus("web.yaml"))?.tooltip,
  };
}

test.each([
  ["a lone key", "  selector:", "  minRead\n  selector:"],
  ["a new key without value", "  selector:", "  minReadySeconds: \n  selector:"],
  ["a parent whose children are still to come", "  selector:", "  strategy:\n    \n  selector:"],
  ["an open quote", "image: registry", 'image: "registry'],
  ["an open bracket", "      - name: web", "      - args: [a,\n        name: web"],
  ["a lone dash", "      - name: web", "      - \n      - name: web"],
  ["a tab", "  selector:", "\tselector:"],
  ["no space after the colon", "kind: Deployment", "kind:Deployment"],
  ["no name", "  name: web\n  namespace", "  name: \n  namespace"],
  ["no kind", "kind: Deployment", "kind: "],
  ["half the word apiVersion", "apiVersion: apps", "apiVers"],
  ["a template", "  selector:", "  {{\n  selector:"],
])("%s: findings, hovers and status stay, with no fixes", async (_, from, to) => {
  const one = await start();
  expect(await one.marked()).toEqual(["apply-conflict replicas"]);
  const hover = await one.hoverAt("replicas");
  const status = await one.status();
  expect(await one.fixes()).not.toEqual([]);
  one.change(from, to);
  expect(await one.marked()).toEqual(["apply-conflict replicas"]);
  expect(await one.hoverAt("replicas")).toBe(hover);
  expect(await one.status()).toBe(status);
  expect(await one.fixes()).toEqual([]);
  expect(await one.session.getFixAll("web.yaml", true)).toBeUndefined();
  expect(await one.session.verifyPlanAt("web.yaml", 0)).toHaveProperty("problem");
  one.session.dispose();
});

test("edits elsewhere in a broken document still update findings and their ranges", async () => {
  const one = await start();
  one.change("  selector:", "  minRea\n  selector:");
  one.change("replicas: 3", "replicas: 5");
  expect(await one.marked()).toEqual([]);
  one.change("replicas: 5", "replicas: 4");
  one.change("      - name: web", "      - name: api");
  expect(await one.marked()).toContain("apply-conflict replicas");
  one.change("  minRea\n", "");
  expect(await one.marked()).toContain("apply-conflict replicas");
  expect(await one.fixes()).not.toEqual([]);
  one.session.dispose();
});

test("a document that never parsed has findings for its readable fields, and none for missing ones", async () => {
  const one = await start(manifest.replace("  selector:\n    matchLabels: {app: web}", '  sel\n  minReadySeconds: "5'));
  expect(await one.marked()).toEqual(["apply-conflict replicas"]);
  expect(await one.hoverAt("replicas")).toContain("kube-controller-manager");
  expect(await one.hoverAt("kind")).toContain("does not parse");
  expect(await one.fixes()).toEqual([]);
  expect((await one.session.getStatus("web.yaml"))?.text).toBe("does not parse");
  one.session.dispose();
});

test("an empty value counts as null once the file is saved", async () => {
  const one = await start();
  one.change("replicas: 3", "replicas: ");
  expect(await one.identities()).toEqual([expect.stringContaining("file 3")]);
  one.session.save("web.yaml");
  expect(await one.identities()).toEqual([expect.stringContaining("null")]);
  one.session.dispose();
});

test.each([
  ["a name", "  replicas: 3\n", "  repli: 3\n", "unknown-field"],
  ["an item", "containers:\n", "containers:\n      - nam\n", "missing-merge-key"],
  ["a word", "spec:\n      containers", "spec:\n      hostNetwork: tru\n      containers", "wrong-type"],
])("%s that is half typed gives no error until typing pauses", async (_, from, to, code) => {
  vi.useFakeTimers({ toFake: ["performance", "setTimeout", "clearTimeout"] });
  const one = await start();
  one.change(from, to);
  const codes = async () => (await one.session.getDiagnostics("web.yaml")).map((finding) => finding.code);
  expect(await codes()).toEqual(["apply-conflict"]);
  const announced = new Promise((resolve) => one.session.onRefresh(resolve));
  await vi.advanceTimersByTimeAsync(1_000);
  await announced;
  expect(await codes()).toContain(code);
  one.session.dispose();
});

test("a long document is analyzed once for a run of keystrokes", async () => {
  vi.useFakeTimers({ toFake: ["performance", "setTimeout", "clearTimeout"] });
  const one = await start(manifest + "# A line that makes the document long.\n".repeat(2_000));
  const answers: Promise<unknown>[] = [];
  const analysisCount = await countCalls("analyzeDocument", async () => {
    for (const [from, to] of [
      [3, 6],
      [6, 7],
      [7, 8],
    ]) {
      one.change(`replicas: ${from}`, `replicas: ${to}`);
      answers.push(one.identities());
      await vi.advanceTimersByTimeAsync(5);
    }
    await vi.advanceTimersByTimeAsync(20);
    await Promise.all(answers);
  });
  expect(analysisCount).toBe(1);
  expect(await Promise.all(answers)).toEqual(Array(3).fill([expect.stringContaining("file 8")]));
  one.session.dispose();
});
